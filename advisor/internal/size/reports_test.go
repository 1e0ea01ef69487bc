package size

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// reported is a scripted cluster that also shows the use of its cores, and that may not carry compressed records.
type reported struct{ scripted }

func (c *reported) assessSeeds(s *spec.Scenario, o capacity.Options, seeds []uint64) ([]*capacity.Assessment, error) {
	all, err := c.scripted.assessSeeds(s, o, seeds)
	cores := int64(wholeBrokers(s)) * s.Cluster.Machine(brokersOf(s)[0]).Cores
	for _, a := range all {
		r := &a.Results[0]
		if r.Status == capacity.Passed {
			r.Resources = append(r.Resources, reports.ResourceUse{Resource: reports.ResourceCores, UsedPercent: float64(50 * c.cores / cores)})
		}
		if r.Drill == capacity.StoreOutage {
			r.Outage = &capacity.Disk{FullInSeconds: new((13 * time.Hour).Seconds())}
		}
		if c.HasArg("compression-fails") && compresses(s) {
			r.Status, r.Failure, r.Why = capacity.Failed, capacity.FallsBehind, "Producers fall behind."
		}
	}
	return all, err
}

// Goal: the whole answer that a user reads: its headline, its table, its savings and its notes. The arguments script the simulator,
// and stand for the flags. With write (in MB/s) the load is a stated one; otherwise the input changes the scenario small.
func TestReports(t *testing.T) {
	datadriven.RunTest(t, "testdata/reports.txt", func(t *testing.T, d *datadriven.TestData) string {
		c := &reported{scripted{TestData: d}}
		c.cores, c.outbound = max(c.number("cores"), 1), float64(c.number("outbound"))
		o := quickly(Options{IsNew: d.Cmd == "new", OnlyEstimate: d.HasArg("estimate")})
		o.NoSavings, o.NoTiering = !d.HasArg("savings"), !d.HasArg("tiering")
		d.MaybeScanArgs(t, "service", &o.Service)
		d.MaybeScanArgs(t, "machine", &o.Machines)
		d.MaybeScanArgs(t, "max-brokers", &o.MaxBrokers)
		s := smallWith(strings.FieldsFunc(d.Input, func(r rune) bool { return r == '\n' })...)
		if d.HasArg("write") {
			s = stated(Load{Bytes: 1e6 * float64(c.number("write")), Retention: time.Duration(c.number("days")) * 24 * time.Hour})
			o.SpreadsPartitions, o.AssumesClients = true, true
		}
		r, err := find(c, s, o)
		if err != nil {
			return err.Error()
		}
		return strings.ReplaceAll(fmt.Sprintf("%s\n%s", r.Verdict, r), "\n\n", "\n")
	})
}
