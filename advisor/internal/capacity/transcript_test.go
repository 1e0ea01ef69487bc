package capacity

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// scripted is a cluster that behaves as the arguments of a transcript's command say, and writes down each run that it gets.
type scripted struct {
	*datadriven.TestData
	base *spec.Scenario
	log  strings.Builder
}

func (c *scripted) values(key string) []string {
	arg, _ := c.Arg(key)
	return arg.Vals
}

func number(text string) float64 {
	n, _ := strconv.ParseFloat(text, 64)
	return n
}

func (c *scripted) number(key string) float64 { return number(strings.Join(c.values(key), "")) }

// curve joins the points of an argument, such as (10:0, 20:5), with lines. It is level before and after them.
func (c *scripted) curve(key string, second int) (value float64) {
	from := 0.0
	for i, point := range c.values(key) {
		at, height, _ := strings.Cut(point, ":")
		if to := number(at); i > 0 && float64(second) < to {
			return value + (number(height)-value)*max(0, float64(second)-from)/(to-from)
		}
		from, value = number(at), number(height)
	}
	return value
}

func (c *scripted) sample(s *spec.Scenario, second int) runner.Sample {
	scale, written := float64(max(s.Scale, 1)), s.WrittenTo("orders")
	sample := runner.Sample{
		ProducerDelay: seconds(c.curve("producers", second)), Acked: 1000 * int64(second), Failed: int64(c.curve("failed", second)),
		Unread:      map[string]int64{"billing": int64(c.curve("group", second) * written.Records / scale)},
		Unavailable: int(c.curve("unavailable", second)), Latencies: map[int64]int64{1000: 9, int64(1000 * c.curve("millis", second)): 1},
	}
	gained := c.number("gain") * 1e6 * max(0, float64(second)-c.number("begins"))
	switch Drill(s.Name) {
	case Rebuild, Reassign:
		sample.MissingBytes = int64(max(0, float64(s.Topics[0].History.Size)+2*written.Bytes-gained) / scale)
	case StoreOutage:
		sample.PendingUploadBytes = int64(max(0, float64(s.Topics[0].History.Size)+2*written.Bytes-gained) / scale)
	case Backfill:
		for _, consumer := range s.Workload.Consumers {
			var records float64
			for _, lag := range consumer.Lag {
				records += float64(lag.Records)
			}
			if records > 0 {
				sample.Unread[consumer.Group] = int64(max(0, records+2*written.Records-gained*written.Records/written.Bytes) / scale)
			}
		}
	default:
	}
	return sample
}

func (c *scripted) run(s *spec.Scenario, o runner.Options) (*runner.Outcome, error) {
	w := &runner.Watched{}
	for second := 0; !w.Ended && second <= int(s.Duration.Seconds()); second++ {
		w.Samples = append(w.Samples, c.sample(s, second))
		w.Ended = !o.Watch(w.Samples)
	}
	for _, use := range c.values("use") { // node/resource/percent
		parts := strings.Split(use, "/")
		w.Usage = append(w.Usage, reports.Utilisation{
			Node: parts[0], Resource: reports.Resource(parts[1]), StepSeconds: 2,
			Percent: slices.Repeat([]int{int(number(parts[2]))}, len(w.Samples)/2),
		})
	}
	if len(w.Usage) > 0 { // the start does not count
		w.Usage[0].Percent[0] = 1000
	}
	fmt.Fprintf(&c.log, "run of %d s:", len(w.Samples)-1)
	known := c.base.Settings()
	for _, setting := range s.Settings() {
		isDetail := strings.Contains(setting.Path, ".lag.") && !strings.Contains(setting.Path, ".lag.0.") || setting.Path == "name" ||
			strings.HasPrefix(setting.Path, "expect") || setting.Path == "description" || strings.HasSuffix(setting.Path, "committed")
		if !isDetail && !slices.Contains(known, setting) {
			path := strings.NewReplacer("workload.producers.", "", "workload.consumers.", "", "topics.", "", "cluster.", "").Replace(setting.Path)
			fmt.Fprintf(&c.log, " %s=%s", path, setting.Value)
		}
	}
	c.log.WriteString("\n")
	result := &reports.Result{VirtualSeconds: 1, Partial: true}
	if c.HasArg("cut-short") {
		w.Ended = false
	}
	return &runner.Outcome{Result: result, Watched: w}, nil
}

// Goal: what each drill asks the simulator to run, when it ends that run, what it concludes, and which cures it proposes.
// A command names a drill, its arguments script the cluster, and its input changes the scenario shop.
func TestTranscripts(t *testing.T) {
	datadriven.RunTest(t, "testdata/drills.txt", func(t *testing.T, d *datadriven.TestData) string {
		var settings []string
		for line := range strings.Lines(d.Input) {
			settings = append(settings, strings.TrimSpace(line))
		}
		c := &scripted{TestData: d}
		if d.HasArg("tiered") {
			c.base = tieredShop(t, settings...)
		} else {
			c.base = load(t, shop, settings...)
		}
		o := Options{Drills: []Drill{Drill(d.Cmd)}, Exact: d.HasArg("exact"), MaxP99: seconds(c.number("max-p99") / 1000)}
		o.Headroom, o.SmallPeak = c.number("headroom"), d.HasArg("small")
		if d.HasArg("retained") {
			o.Retained = map[string]int64{"orders": int64(c.number("retained") * 1e9)}
		}
		r := assess(t, c.run, c.base, o).Results[0]
		c.writeResult(&r)
		return c.log.String()
	})
}

func (c *scripted) writeResult(r *Result) {
	fmt.Fprintf(&c.log, "%s: %s\n", r.Title, strings.TrimSpace(fmt.Sprint(cmp.Or(string(r.Failure), string(r.Status)), " ", r.Why)))
	if r.Status == Passed || r.Status == Failed {
		fmt.Fprintf(&c.log, "keeps up %t, %g s (projected %t), %d bytes (assumed %t), p99 %g ms, close call %t, %v\n",
			r.KeepsUp, r.Seconds, r.Projected, r.Bytes, r.BytesAssumed, r.P99Millis, r.CloseCall, r.Resources)
	}
	if disk := cmp.Or(r.Disk, r.Outage); disk != nil {
		fmt.Fprintf(&c.log, "%s needs %d bytes, most for %s, and is full %s\n",
			disk.Node, disk.NeededBytes, disk.Topic, cmp.Or(disk.When(), "never"))
	}
	if r.Drill == StoreOutage && r.OutageText() != "" {
		fmt.Fprintln(&c.log, r.OutageText())
	}
	for _, cure := range Cures(c.base, r) {
		if cure.MoveThrottle > 0 {
			fmt.Fprintf(&c.log, "cure --throttle %d\n", cure.MoveThrottle)
			continue
		}
		fmt.Fprintf(&c.log, "cure %s\n", strings.ReplaceAll(fmt.Sprint(cure.Changes), "cluster.brokers.config.", ""))
	}
}
