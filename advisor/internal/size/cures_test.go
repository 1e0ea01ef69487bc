package size

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: each failure gets the cures of the clients that are to blame, the mildest first, and no cure twice.
func TestCuresOfClients(t *testing.T) {
	const (
		many   = "topics.events.partitions=200"
		config = "workload.producers.app.config="
		groups = "workload.consumers=[{ name: a, group: a, count: 3, topic: events }, { name: b, group: b, count: 12, topic: events }]"
		all    = "buffer.memory=67108864, batch.size=131072, linger.ms=10"
	)
	behind, slow := capacity.Result{Failure: capacity.FallsBehind}, capacity.Result{Failure: capacity.TooSlow}
	for _, c := range []struct {
		failed         capacity.Result
		settings, want []string
	}{
		{behind, []string{many, config + "{ linger.ms: 5 }"}, []string{"buffer.memory=67108864", all, "count=12", all + ", count=12"}},
		{behind, []string{config + "{ linger.ms: 10, batch.size: 131072 }"}, []string{"count=12"}},
		{slow, nil, []string{"linger.ms=1", "linger.ms=1, count=12"}},
		{slow, []string{config + "{ linger.ms: 1 }"}, []string{"count=12"}},
		{capacity.Result{Failure: capacity.NeverEnds, Group: "a"}, []string{many, groups}, []string{"a.count=12", "a.count=200"}},
		{capacity.Result{Failure: capacity.FallsBehind, SlowGroup: "b"}, []string{groups}, nil},
	} {
		var got []string
		short := strings.NewReplacer("workload.producers.app.", "", "workload.consumers.", "", "config.", "")
		for _, cure := range clientCures(smallWith(c.settings...), &c.failed) {
			_, changes, _ := strings.Cut(strings.TrimSuffix(cure.Text, "."), "and need ")
			got = append(got, short.Replace(changes))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s with %q: %s", c.failed.Failure, c.settings, diff)
		}
	}
}

// fixed ends every drill in one way.
type fixed struct {
	toy
	result capacity.Result
}

func (f *fixed) assessSeeds(s *spec.Scenario, o capacity.Options, _ []uint64) ([]*capacity.Assessment, error) {
	f.asked, f.scenarios = append(f.asked, o), append(f.scenarios, s)
	r := f.result
	r.Drill = o.Drills[0]
	return []*capacity.Assessment{{Results: []capacity.Result{r}}}, nil
}

// Goal: a cure of a group is kept if the brokers or another group are then the limit. It is tried on the slice that has failed.
func TestCureThatMovesTheLimit(t *testing.T) {
	behind := func(group string, used float64) capacity.Result {
		use := []reports.ResourceUse{{Resource: reports.ResourceCores, UsedPercent: used}}
		return capacity.Result{Status: capacity.Failed, Failure: capacity.FallsBehind, SlowGroup: group, Resources: use}
	}
	for _, c := range []struct {
		next  capacity.Result
		helps bool
	}{{behind("a", 10), false}, {behind("", 10), false}, {behind("b", 10), true}, {behind("a", 100), true}} {
		f := &fixed{result: behind("a", 10)}
		x := must(newSizer(f, smallWith(), quickly(Options{}))).firstSearch()
		large := *x.candidates[0]
		large.Brokers = 12
		failed := x.sizer.try(&large, x.demand, oneSeed)
		f.result = c.next
		if x.cureClients(failed) != c.helps || len(brokersOf(f.scenarios[len(f.scenarios)-1])) != 6 {
			t.Errorf("%+v", c)
		}
	}
}

// Goal: __consumer_offsets gets three replicas if a zone would leave too few, and a topic with too few is named.
func TestTooFewReplicas(t *testing.T) {
	for _, c := range []struct {
		zones, replicas, minInSync int
		needs                      string
		isFragile                  bool
	}{{3, 2, 1, "", false}, {3, 2, 2, "3", false}, {3, 3, 3, "", true}, {1, 1, 1, "3", false}, {2, 3, 2, "", true}} {
		d := newDemand(smallWith(fmt.Sprint("cluster.zones=", c.zones), "cluster.brokers.per_zone=4", fmt.Sprintf(
			"cluster.brokers.config={ offsets.topic.replication.factor: %d, min.insync.replicas: %d }", c.replicas, c.minInSync)))
		needs := ""
		if len(d.needed) > 0 {
			needs = d.needed[0].Changes[0].Value
		}
		if needs != c.needs || (len(d.fragileTopics()) > 0) != c.isFragile {
			t.Errorf("%+v: %+v, and the fragile topics %q", c, d.needed, d.fragileTopics())
		}
	}
}

// Goal: a consumer's traffic stays in its zone only if both the consumer and the brokers ask for that.
func TestTrafficOfNearReaders(t *testing.T) {
	const nearest = "cluster.brokers.config." + selector + "=org.apache.kafka.common.replica.RackAwareReplicaSelector"
	for setting, crossings := range map[string]float64{nearest: 1, "name=plain": 2} {
		d := newDemand(smallWith("workload.consumers.a.racks=true", setting))
		if got := d.traffic().Clients; math.Abs(got-crossings*d.Written*2/3) > 1 {
			t.Errorf("%s: %g bytes a second", setting, got)
		}
	}
}

// Goal: a single zone loses only one broker, a single replica is not rebuilt, and a slow network limits a rebuild.
func TestNeedsOfSmallLayouts(t *testing.T) {
	d := newDemand(smallWith("cluster.zones=1", "cluster.brokers.per_zone=12", "topics.events.partitions=1200",
		"topics.events.replication.factor=1"))
	if n := d.needOf(12, 1); n.copied != 0 || n.sent > 1.4*d.Read/12 || math.IsNaN(n.sent) {
		t.Errorf("%+v", n)
	}
	m := &price.Machine{Network: 80e6, Disks: &price.Disks{Count: 1, Capacity: 1e12, Bandwidth: 1e9}}
	if worst := worstShortage(nil, m, need{copied: 10e6}); worst.limit != byRebuild || worst.ratio() <= 1 {
		t.Errorf("%+v", worst)
	}
}

// Goal: a refusal names the brokers or the retention that would fit. 500 MB/s for a week is 1,190 TB, and 60 volumes hold 1,056 TB.
func TestRefusalNamesWhatFits(t *testing.T) {
	_, err := find(&toy{}, stated(Load{Bytes: 500e6}), ofNew(Options{Service: "msk"}))
	wantText(t, fmt.Sprint(err), "about 69 brokers", "lower the retention by at least 12%")
}

// Goal: the user's own settings outlast the platform's defaults and a change of the machine.
func TestStatedValuesStay(t *testing.T) {
	s := smallWith("cluster.brokers.config.num.replica.fetchers=1", "cluster.disks.sync_latency=9ms")
	x := must(newSizer(&toy{}, s, quickly(Options{TodaysMachine: "kafka.m5.large", Service: "ec2", Machines: []string{"i3en"}}))).firstSearch()
	c := must(withChanges(x.demand.scenario, x.changesTo(x.candidates[0], x.demand))).Cluster
	if c.Brokers.Settings.ReplicaFetchers != 1 || c.Disks.SyncLatency != s.Cluster.Disks.SyncLatency {
		t.Errorf("%d fetchers, and %+v", c.Brokers.Settings.ReplicaFetchers, c.Disks)
	}
}

// Goal: a rebuild that a throttle brings too near its limit stays undecided, and is blamed on what ran out without the throttle.
func TestNarrowUnderAThrottle(t *testing.T) {
	full := []reports.ResourceUse{{Resource: reports.ResourceDisk, UsedPercent: 100}}
	e := &exam{unthrottled: &capacity.Result{Status: capacity.Failed, Resources: full}}
	end := (&sizer{simulator: &toy{}}).endOf(e, &capacity.Result{Status: capacity.Undecided, Narrow: true})
	if end.Status != capacity.Undecided || exhaustedIn(end) != &disks {
		t.Errorf("%+v", end)
	}
}
