package size

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// scripted is a toy with the further weaknesses that the arguments of a transcript's command name.
type scripted struct {
	toy
	*datadriven.TestData
	log []string
	// seen has the runs so far, which a lab would not repeat.
	seen []string
}

func (c *scripted) number(key string) int64 {
	arg, _ := c.Arg(key)
	n, _ := strconv.ParseInt(strings.Join(arg.Vals, ""), 10, 64)
	return n
}

func (c *scripted) assessSeeds(s *spec.Scenario, o capacity.Options, seeds []uint64) ([]*capacity.Assessment, error) {
	all, _ := c.toy.assessSeeds(s, o, seeds)
	b, d := &s.Cluster.Brokers.Settings, o.Drills[0]
	for i, a := range all {
		r := &a.Results[0]
		fallBehind := func(resources ...reports.ResourceUse) {
			r.Status, r.Failure, r.KeepsUp, r.BytesPerSecond = capacity.Failed, capacity.FallsBehind, false, 80e6
			r.Why, r.Resources = "Producers fall behind.", resources
		}
		r.Group, r.P99Millis, a.RoomToGrow = "a", float64(c.number("p99")), a.RoomToGrow-float64(seeds[i])/10
		if c.HasArg("narrow") && d.LosesBrokers() { // a zone is hardest with the highest seed, and a rebuild with the lowest
			r.NeedsRepeat, r.Seconds, r.P99Millis = o.Models == capacity.OnlySmall, float64(seeds[i]), r.P99Millis-float64(seeds[i])
		}
		switch throttle := b.FollowerThrottledRate; {
		case d == capacity.Rebuild && c.HasArg("throttle") && (throttle > c.number("throttle")*1e6 || throttle <= 0):
			fallBehind(reports.ResourceUse{Resource: reports.ResourceDisk, Node: "broker-1", UsedPercent: 100})
		case c.HasArg("large-fails") && o.Models == capacity.OnlyLarge && seeds[i] == uint64(c.number("large-fails")) && len(brokersOf(s)) == 3:
			fallBehind(reports.ResourceUse{Resource: reports.ResourceNetworkOut, UsedPercent: 100})
		case d == capacity.Rebuild && throttle > 0 && throttle < c.number("too-long")*1e6:
			r.Status, r.Failure = capacity.Failed, capacity.TooLong
		case d == capacity.Rebuild && c.HasArg("slow-network"):
			fallBehind(reports.ResourceUse{Resource: reports.ResourceNetworkOut, Node: "broker-2", UsedPercent: 100})
		case d == capacity.Backfill && c.HasArg("no-group"):
			r.Status = capacity.Skipped
		case d == capacity.Backfill && c.HasArg("quota") && len(s.Quotas) == 0:
			fallBehind(reports.ResourceUse{Resource: reports.ResourceNetworkOut, UsedPercent: 100})
		case d == capacity.ZoneLost && len(s.Quotas) > 0 && int64(len(brokersOf(s))) == c.number("quota-starves"):
			fallBehind()
			r.SlowGroup = "a"
		case s.Workload.Producers[0].Settings.BatchSizeBytes < c.number("batch"):
			fallBehind()
		case s.Workload.Consumers[0].Count < c.number("members"):
			fallBehind()
			r.SlowGroup = "a"
		case int64(len(brokersOf(s))) == c.number("whole-fails"):
			fallBehind(reports.ResourceUse{Resource: reports.ResourceCores, UsedPercent: 100})
		case b.ReplicaFetchers < c.number("fetchers"):
			fallBehind()
		case b.NetworkThreads < c.number("threads"):
			fallBehind(reports.ResourceUse{Resource: reports.ResourceNetworkThreads, UsedPercent: 100})
		case c.HasArg("full-disk"):
			r.Resources = []reports.ResourceUse{{Resource: reports.ResourceDisk, UsedPercent: 80}}
		}
	}
	run := fmt.Sprint(string(spec.Marshal(s)), d, o.Models, o.Headroom, seeds)
	if slices.Contains(c.seen, run) {
		return all, nil
	}
	c.seen = append(c.seen, run)
	cluster := fmt.Sprintf("\n%d × %s at %g:", wholeBrokers(s), s.Cluster.Brokers.Machine, o.Headroom)
	if s.Description != "" {
		cluster += " (slice)"
	}
	if at := slices.IndexFunc(reversed(c.log), func(entry string) bool { return entry[0] == '\n' }); at < 0 || reversed(c.log)[at] != cluster {
		c.log = append(c.log, cluster)
	}
	name, _, _ := strings.Cut(string(d), "-")
	if o.Models == capacity.OnlyLarge {
		name = strings.ToUpper(name)
	}
	var runs []string
	for i, a := range all {
		runs = append(runs, fmt.Sprint(seeds[i])+map[capacity.Status]string{capacity.Failed: "!"}[a.Status()])
	}
	c.log = append(c.log, " "+name+":"+strings.Join(runs, ","))
	return all, nil
}

func reversed(list []string) []string {
	list = slices.Clone(list)
	slices.Reverse(list)
	return list
}

// Goal: which clusters a search tries with which drills and seeds (! marks a failure, and capitals a large model),
// and what it then changes. The arguments script the simulator, and the input changes the scenario small.
func TestTranscripts(t *testing.T) {
	datadriven.RunTest(t, "testdata/searches.txt", func(t *testing.T, d *datadriven.TestData) string {
		c := &scripted{TestData: d}
		c.cores = max(c.number("cores"), 1)
		c.unlucky = uint64(c.number("unlucky"))
		o := quickly(Options{IsNew: d.Cmd == "new"})
		d.MaybeScanArgs(t, "service", &o.Service)
		d.MaybeScanArgs(t, "machine", &o.Machines)
		r, err := find(c, smallWith(slices.DeleteFunc(strings.Split(d.Input, "\n"), func(line string) bool { return line == "" })...), o)
		if err != nil {
			return err.Error()
		}
		text := r.Headline() + strings.Join(c.log, "") + "\n"
		if today := r.Clusters[0]; today.IsToday {
			text += strings.TrimSpace(fmt.Sprintln("today:", today.text(), today.Status, today.Why)) + "\n"
		}
		if r.Recommended == nil {
			text += strings.TrimSpace(r.Clusters[0].Why) + "\n"
		}
		if best := r.Recommended; best != nil {
			text += fmt.Sprintf("room %g, changes %v\n", best.RoomToGrow, best.Changes)
			for _, throttle := range best.Throttles {
				text += throttle.Text + "\n"
			}
		}
		return text
	})
}
