package size

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

var simrun = flag.String("simrun", "", "the program with which TestRandomLoads checks each size")

// loadPair is a load, and the same with more bytes, retention or groups.
type loadPair struct {
	less, more Load
	service    string
}

// drawPair spreads the loads evenly over the orders of magnitude from 100 kB/s to 2 GiB/s.
func drawPair(seed uint64) loadPair {
	random := rand.New(rand.NewPCG(seed, 0))
	l := Load{Bytes: 1e5 * math.Pow((2<<30)/1e5, random.Float64()), Groups: new(1 + random.IntN(5))}
	l.Retention, l.RecordBytes = time.Duration(24+random.IntN(145))*time.Hour, []int64{200, 1000, 5000}[random.IntN(3)]
	pair := loadPair{less: l, more: l, service: []string{"msk", "ec2"}[random.IntN(2)]}
	switch factor := 1 + random.Float64()/4; random.IntN(3) {
	case 0:
		pair.more.Bytes *= factor
	case 1:
		pair.more.Retention = time.Duration(factor * float64(l.Retention))
	default:
		pair.more.Groups = new(*l.Groups + 1)
	}
	return pair
}

var loadPairs = rapid.Map(rapid.Uint64(), drawPair)

func realSimulator() labSimulator {
	never := func() bool { return false }
	return labSimulator{lab.New(lab.Options{Engine: runner.Run, File: "load", Parallel: runtime.GOMAXPROCS(0), Stopped: never})}
}

// drawOfferedPair moves a pair to EC2 if it is beyond MSK's quota, so that every load of a test is simulated.
func drawOfferedPair(seed uint64) loadPair {
	pair := drawPair(seed)
	if _, err := find(&toy{}, stated(pair.more), ofNew(Options{Service: pair.service, OnlyEstimate: true})); err != nil {
		pair.service = "ec2"
	}
	return pair
}

// finishedSearch fails a test unless the load gets a size, and no cheaper cluster is left untested.
func finishedSearch(t *testing.T, l Load, o Options) (*search, *Report) {
	t.Helper()
	x := must(newSizer(realSimulator(), stated(l), o)).firstSearch()
	if len(x.candidates) == 0 {
		t.Fatal(x.explainNoCandidate(x.demand))
	}
	x.run()
	r := x.newReport(x.estimate(), nil)
	t.Logf("%s/s in records of %d B, %d groups, %s: %s (%d million events)",
		bytesText(l.Bytes), x.scenario.Workload.Producers[0].MessageSize, *l.Groups, l.Retention, r.Headline(), r.Search.Events/1e6)
	if r.Recommended == nil || r.Search.Untested > 0 {
		t.Fatalf("the search has not finished:\n%s", r)
	}
	return x, r
}

// Goal: simrun check passes a recommended cluster with fresh seeds, the next larger machine of its family passes too,
// and more load, retention or groups is never more than 5 % cheaper.
func TestRandomLoads(t *testing.T) {
	if *freshSeed == 0 {
		t.Skip("it takes hours; make size-random runs it")
	}
	t.Logf("to run some of these loads again: make size-random FRESH_SEED=%d LOADS='0|1'", *freshSeed)
	for i := range uint64(40) {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			pair := drawOfferedPair(*freshSeed + i)
			o := withTiering(ofNew(Options{Seed: 1, Service: pair.service}))
			x, r := finishedSearch(t, pair.less, o)
			file := filepath.Join(t.TempDir(), "size.yaml")
			must(0, os.WriteFile(file, r.Text, 0o600))
			check := exec.CommandContext(t.Context(), *simrun, "check", file, "--quiet", "--no-cache", "--seed", fmt.Sprint(*freshSeed+i))
			if out, err := check.CombinedOutput(); err != nil {
				t.Errorf("simrun check: %v\n%s", err, out)
			}
			t.Logf("simrun check took %s of CPU time", check.ProcessState.UserTime().Round(time.Second))
			if larger := new(knownSize(x.best.Machine.Name)).Larger(); len(larger) > 0 {
				c := *x.best.candidate
				c.Machine = x.service.Machine(larger[0].Name)
				if trial := x.sizer.try(&c, x.demand, severalSeeds); !trial.passes() {
					t.Errorf("%s does not pass: %s", c.name(), trial.why())
				}
			}
			if _, more := finishedSearch(t, pair.more, o); more.Recommended.Bill.Total < 0.95*r.Recommended.Bill.Total {
				t.Error("the larger load is cheaper")
			}
		})
	}
}

// Goal: a cluster that has passed as a slice passes each drill as a whole. The log has the slice's error.
func TestSlicesAgainstWholeRuns(t *testing.T) {
	if *freshSeed == 0 {
		t.Skip("it takes minutes for each case; make size-slices runs it")
	}
	const day = 24 * time.Hour
	for _, c := range []loadPair{
		{service: "ec2", less: Load{Bytes: 100e6, Groups: new(3), Retention: 7 * day}},
		{service: "msk", less: Load{Bytes: 300e6, Groups: new(6), Retention: day}},
		{service: "ec2", less: Load{Bytes: 500e6, Groups: new(3), Retention: 7 * day}},
		{service: "msk", less: Load{Bytes: 2e9, Groups: new(1), Retention: day}},
	} {
		t.Run(bytesText(c.less.Bytes), func(t *testing.T) {
			x, _ := finishedSearch(t, c.less, ofNew(Options{Seed: 1, Service: c.service}))
			best := x.best
			for _, sliced := range best.Results {
				throttle := lists.First(best.throttles, func(t Throttle) bool { return t.Drill == sliced.Drill })
				o := capacity.Options{Drills: []capacity.Drill{sliced.Drill}, Headroom: x.factor, Retained: best.demand.retained}
				o.Models, o.Gain = capacity.OnlySmall, sliced.BytesPerSecond
				whole := must(x.simulator.assessSeeds(must(withChanges(best.scenario, throttle.Changes)), o, []uint64{*freshSeed}))[0].Results[0]
				t.Logf("%s, slice and whole: %.0f and %.0f s; %v and %v",
					sliced.Drill, sliced.Seconds, whole.Seconds, sliced.Resources[:2], whole.Resources[:min(2, len(whole.Resources))])
				if whole.Status != capacity.Passed {
					t.Errorf("the whole cluster: %s", whole.Why)
				}
			}
		})
	}
}
