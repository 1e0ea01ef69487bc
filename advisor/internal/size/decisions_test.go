package size

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

func searchOf(y simulator, s *spec.Scenario, o Options) *search {
	return must(newSizer(y, s, o)).firstSearch()
}

func failedFor(drill capacity.Drill, resource reports.Resource, percent float64) capacity.Assessment {
	use := []reports.ResourceUse{{Resource: resource, UsedPercent: percent}}
	return capacity.Assessment{Results: []capacity.Result{{Drill: drill, Status: capacity.Failed, BytesPerSecond: 1, Resources: use}}}
}

// Goal: uploads and a backfill from the store load the network, and a lone zone loses exactly one broker.
func TestNetworkOfATieredCluster(t *testing.T) {
	d := newDemand(tieredToday("topics.events.partitions=72"))
	d.Load, d.written["events"], d.retained["events"] = capacity.Load{Written: 60, Stored: 180, Read: 1200}, 60, 0
	n := d.needOf(6, 1)
	if want := (1200 + 60 + 60) / 6.0 * 20.6 / 12; math.Abs(n.sent-want) > 0.1 || n.downloaded != 12.5 {
		t.Errorf("a broker sends %g, want %g, and downloads %g", n.sent, want, n.downloaded)
	}
	m := &price.Machine{Network: 800, Disks: &price.Disks{Count: 1, Capacity: 1e12, Bandwidth: 1e9}}
	if worst := worstShortage(nil, m, need{appended: 50, downloaded: 40}); worst.limit != byNetwork || worst.ratio() <= 1 {
		t.Errorf("%+v", worst)
	}
}

// Goal: a broker that is rebuilt copies from at most four peers, however many there are.
func TestPeersOfARebuild(t *testing.T) {
	d := newDemand(smallWith("topics.events.partitions=1200"))
	d.Load, d.written["events"], d.retained["events"], d.rebuildMax = capacity.Load{}, 0, 86e9, 10_000*time.Second
	if n := d.needOf(12, 1); n.sent != n.copied/4 {
		t.Errorf("%+v", n)
	}
}

// Goal: a cluster holds the replicas of tiered storage's own topic, and a load with one partition still gets a size.
func TestFewestBrokersOfALayout(t *testing.T) {
	s := tieredToday("cluster.brokers.per_zone=2", brokerConfig+metadataTopic+"replication.factor=4")
	if got := newDemand(s).brokersMin(); got != 6 {
		t.Errorf("%d brokers for a topic with four replicas", got)
	}
	x := searchOf(&toy{}, smallWith("topics.events.partitions=1", "topics.events.replication.factor=2"), quickly(Options{}))
	if len(x.candidates) == 0 || slices.ContainsFunc(x.candidates, func(c *candidate) bool { return c.Brokers != 3 }) {
		t.Errorf("%d candidates", len(x.candidates))
	}
}

// Goal: a change that every size needs reaches the tiered clusters too, and only assumed producers get a larger buffer.
func TestDemandsStayInStep(t *testing.T) {
	d := tieringSizer(smallWith("topics.events.config.retention.ms=30d"), "ec2").firstSearch().demand
	cured := d.needing(Prerequisite{Changes: changeList{{Path: "workload.consumers.a.count", Value: "12"}}})
	if cured.tiered.scenario.Workload.Consumers[0].Count != 12 || len(cured.tiered.needed) != 1 {
		t.Errorf("the tiered demand needs %v", cured.tiered.needed)
	}
	before := d.scenario.Workload.Producers[0].Settings.BufferMemoryBytes
	d.spreadsPartitions = true
	for _, d.assumesClients = range []bool{true, false} {
		after := d.on(600).scenario.Workload.Producers[0].Settings.BufferMemoryBytes
		if (after > before) != d.assumesClients || d.scenario.Workload.Producers[0].Settings.BufferMemoryBytes != before {
			t.Errorf("assumed clients: %t, and the buffer grows from %d to %d", d.assumesClients, before, after)
		}
	}
}

// Goal: a saving is tried under the limits, the cures and the tiering of the search that it belongs to.
func TestSavingKeepsTheQuestion(t *testing.T) {
	d := newDemand(smallWith("topics.idle={ partitions: 1, replication.factor: 3, history: 5GB }"))
	d.rebuildMax, d.assumesClients, d.needed, d.tieringChanges = time.Hour, true, []Prerequisite{{}}, changeList{{}}
	got := must(d.with(nil))
	if got.rebuildMax != time.Hour || !got.assumesClients || len(got.needed) != 1 || len(got.tieringChanges) != 1 {
		t.Errorf("%+v", got)
	}
	if got.retained["idle"] < 5e9 {
		t.Errorf("a topic without producers keeps %d bytes", got.retained["idle"])
	}
}

// batchingToy is a toy whose clusters need so many cores with small batches, and so many with large ones.
type batchingToy struct {
	toy
	small, large int64
}

func (y *batchingToy) assessSeeds(s *spec.Scenario, o capacity.Options, seeds []uint64) ([]*capacity.Assessment, error) {
	y.cores = y.small
	if s.Workload.Producers[0].Settings.BatchSizeBytes > 100_000 {
		y.cores = y.large
	}
	return y.toy.assessSeeds(s, o, seeds)
}

// Goal: larger batches save money only on a smaller cluster that has passed all drills with them.
func TestSavingOfLargerBatches(t *testing.T) {
	o := quickly(Options{IsNew: true, Machines: []string{"m7g.large"}})
	o.NoSavings = false
	for large, wantBrokers := range map[int64]int{6: 3, 18: 9} {
		r := must(find(&batchingToy{small: 18, large: large}, smallWith(), o))
		s := r.Savings[2]
		isSmaller := wantBrokers < r.Recommended.Brokers
		if s.Status != capacity.Passed || s.Cluster.Brokers != wantBrokers || (s.Saved > 0) != isSmaller || s.OnlyAtPeak == isSmaller {
			t.Errorf("with %d cores for large batches:\n%s", large, r)
		}
		if drills := len(s.Cluster.Drills); (drills == 1) != s.OnlyAtPeak || r.Together.Cluster.Brokers != wantBrokers {
			t.Errorf("%d drills:\n%s", drills, r)
		}
	}
}

// Goal: a failure says nothing about clusters with another storage if it may come from the store, and a plain one rules out no tiering.
func TestFailureAndTiering(t *testing.T) {
	m := &price.Machine{Cores: 2, Network: 1}
	cluster := func(isTiered bool) *candidate {
		return &candidate{Usage: price.Usage{Machine: m, Brokers: 3}, addsTiering: isTiered, need: need{appended: 1, copied: 3}}
	}
	for drill, crosses := range map[capacity.Drill]bool{capacity.Peak: true, capacity.Backfill: false, capacity.StoreOutage: false} {
		failed := &trial{candidate: cluster(true), Assessment: failedFor(drill, reports.ResourceCores, 100)}
		if !failed.rulesOut(cluster(true)) || failed.rulesOut(cluster(false)) != crosses {
			t.Errorf("%s rules out the plain cluster: %t", drill, !crosses)
		}
	}
	plain := &trial{candidate: cluster(false), Assessment: failedFor(capacity.Peak, reports.ResourceCores, 10)}
	if plain.rulesOut(cluster(true)) {
		t.Error("a plain cluster's failure without an exhausted resource rules out tiering")
	}
	slow, lighter := &trial{candidate: cluster(false), Assessment: failedFor(capacity.Rebuild, reports.ResourceCores, 10)}, cluster(false)
	if lighter.need.copied = 2; slow.rulesOut(lighter) {
		t.Error("a slow rebuild rules out brokers that copy a third less")
	}
}

// Goal: only a group that falls behind under its own backfill's quota, with nothing exhausted, makes that backfill the failure.
func TestBlameQuota(t *testing.T) {
	quota, full := []reports.Change{{Path: "quotas"}}, failedFor(capacity.Peak, reports.ResourceDisk, 100).Results[0].Resources
	for name, c := range map[string]struct {
		change func(failed, throttled *exam)
		blames bool
	}{
		"its group":            {func(_, _ *exam) {}, true},
		"another group":        {func(failed, _ *exam) { failed.end.SlowGroup = "b" }, false},
		"an exhausted disk":    {func(failed, _ *exam) { failed.end.Resources = full }, false},
		"before the quota":     {func(failed, _ *exam) { failed.otherThrottles = nil }, false},
		"no quota":             {func(_, throttled *exam) { throttled.throttle = nil }, false},
		"a rebuild's throttle": {func(_, throttled *exam) { throttled.options.Drills[0] = capacity.Rebuild }, false},
	} {
		of := func(d capacity.Drill) capacity.Options { return capacity.Options{Drills: []capacity.Drill{d}} }
		failed := &exam{options: of(capacity.ZoneLost), otherThrottles: quota, passes: []*pass{{}}}
		failed.end = &capacity.Result{Status: capacity.Failed, SlowGroup: "a", Title: "a zone is lost"}
		throttled := &exam{options: of(capacity.Backfill), throttle: quota, unthrottled: &capacity.Result{Status: capacity.Failed, Group: "a"}}
		c.change(failed, throttled)
		if got := blameQuota(failed, []*exam{failed, throttled}); (got == throttled) != c.blames || got.end.Status != capacity.Failed {
			t.Errorf("%s: the blame goes to %s", name, got.drill())
		} else if c.blames && (failed.result() != nil || !strings.Contains(got.end.Why, "falls behind when a zone is lost")) {
			t.Errorf("%s: %s", name, got.end.Why)
		}
	}
}

// Goal: a drill begins again for the throttles of the other drills, but neither for its own nor after it has ended.
func TestThrottlesOfOtherDrills(t *testing.T) {
	s := smallWith()
	own := []reports.Change{{Path: brokerConfig + capacity.ThrottleRate, Value: "1000000"}}
	throttled, other := &exam{subject: subject{scenario: s}, throttle: own, passes: []*pass{{}}}, &exam{subject: subject{scenario: s}}
	ended := &exam{end: &capacity.Result{Status: capacity.Skipped}}
	all := []*exam{throttled, other, ended}
	must(0, throttled.adoptThrottles(all))
	if len(throttled.passes) != 1 || !other.lacksThrottles(all) || ended.lacksThrottles(all) {
		t.Errorf("%+v, %+v, %+v", throttled, other, ended)
	}
}

// Goal: the scenario of a recommended cluster has the throttle that it has passed with.
func TestRecommendedScenarioHasItsThrottle(t *testing.T) {
	passed := &trial{scenario: smallWith()}
	passed.throttles = []Throttle{{Changes: changeList{{Path: brokerConfig + capacity.ThrottleRate, Value: "7000000"}}}}
	wantText(t, string(passed.text()), "7000000")
}

// Goal: a slice that has failed stays failed, and does not run as a whole. The uploads of a slice count for the whole cluster.
func TestSliceAndWhole(t *testing.T) {
	s := tieredToday("cluster.brokers={ count: 12, machine: m7g.large, config: { " + capacity.TieringSwitch + ": true } }")
	if today := searchOf(&toy{cores: 25}, s, quickly(Options{})).assessToday(); today.passes() || today.ranWhole {
		t.Errorf("a failed slice: %s, ran whole: %t", today.Status(), today.ranWhole)
	}
	f := &fixed{result: capacity.Result{Status: capacity.Passed, Bytes: 1000}}
	x := searchOf(f, s, quickly(Options{}))
	half := x.sizer.try(x.todaysCandidate(x.demand, nil), x.demand, oneSeed)
	for drill, want := range map[capacity.Drill]int64{capacity.StoreOutage: 2000, capacity.Backfill: 2000, capacity.Rebuild: 1000} {
		if got := half.Of(drill).Bytes; math.Abs(float64(got-want)) > 10 {
			t.Errorf("%s has %d bytes, want %d", drill, got, want)
		}
	}
}

// Goal: a consumer of a slice is never faster than the user's own.
func TestConsumersOfASlice(t *testing.T) {
	s := smallWith("workload.consumers.a.count=48", "workload.consumers.a.processing_time=1ms")
	c := &s.Workload.Consumers[0]
	if sliceConsumers(s, c, 0.5); c.Count != 12 || c.ProcessingTime != time.Millisecond || c.CPUSpeed != 100 {
		t.Errorf("%+v", c)
	}
}

// Goal: a search ends after its most trials, and after a tiered failure that no size cures it goes on without tiering.
func TestEndOfASearch(t *testing.T) {
	x := tieringSizer(smallWith("topics.events.config.retention.ms=30d"), "ec2").firstSearch()
	small := &trial{candidate: x.candidates[0], Assessment: failedFor(capacity.Peak, reports.ResourceCores, 100)}
	for trials, want := range map[int]bool{trialsMax - 1: true, trialsMax: false} {
		if x.trials = slices.Repeat([]*trial{small}, trials); x.canGoOn() != want {
			t.Errorf("after %d trials, the search goes on: %t", trials, !want)
		}
	}
	x.trials = []*trial{small, {candidate: x.candidates[1], Assessment: failedFor(capacity.Peak, reports.ResourceCores, 10)}}
	if next := x.nextCheaper(); !x.candidates[1].addsTiering || next == nil || next.addsTiering {
		t.Errorf("the next candidate is %+v", next)
	}
}

// Goal: a candidate that is slow to prove gives way only to a quick one of the same cost, and never with --exact.
func TestQuickestOfTheSameCost(t *testing.T) {
	x := searchOf(&toy{}, stated(Load{Bytes: 2e9, Retention: time.Hour}), ofNew(Options{Service: "ec2"}))
	cluster := func(brokers int, cost float64) *candidate {
		return &candidate{Usage: price.Usage{Machine: x.machines[0], Brokers: brokers}, cost: cost}
	}
	slow, alsoSlow := cluster(3, 1000), cluster(6, 1001)
	for cost, want := range map[float64]int{1004: 300, 1006: 3} {
		if x.candidates = []*candidate{slow, alsoSlow, cluster(300, cost)}; x.quickestAtCostOf(slow).Brokers != want {
			t.Errorf("at a cost of %g, the search tries %d brokers", cost, x.quickestAtCostOf(slow).Brokers)
		}
	}
	if x.Exact = true; !x.isQuickToProve(slow) {
		t.Error("--exact skips a candidate")
	}
}

// Goal: what limits a row is the failure of the same machine with one broker less in each zone, and not that of another cluster.
func TestLimitOfARow(t *testing.T) {
	x := searchOf(&toy{}, smallWith(), quickly(Options{Machines: []string{"m7g.large", "m7g.4xlarge"}}))
	cluster := func(machine string, brokers int) *candidate {
		return lists.First(x.candidates, func(c *candidate) bool { return c.Machine.Name == machine && c.Brokers == brokers })
	}
	x.trials = []*trial{{candidate: cluster("kafka.m7g.large", 3), Assessment: failedFor(capacity.Peak, reports.ResourceCores, 100)}}
	for c, want := range map[*candidate]Limit{
		cluster("kafka.m7g.large", 3): byReplicas, cluster("kafka.m7g.large", 6): byProcessors,
		cluster("kafka.m7g.large", 9): byChoice, cluster("kafka.m7g.4xlarge", 6): byChoice,
	} {
		if got := x.limitOf(c); got != want {
			t.Errorf("%s is limited by %s, want %s", c.name(), got, want)
		}
	}
}

// Goal: each service has its own limit on brokers, and MSK's lower limit with ZooKeeper is only for a cluster that stays.
func TestMostBrokers(t *testing.T) {
	const zooKeeper = "cluster.metadata=zookeeper"
	for _, c := range []struct {
		settings []string
		quota    int64
		want     int
	}{
		{[]string{zooKeeper}, 60, 30}, {[]string{zooKeeper}, 90, 90},
		{[]string{zooKeeper, "cluster.managed_by=strimzi", "cluster.brokers.machine=null"}, 60, 60},
	} {
		z := must(newSizer(&toy{}, smallWith(append(c.settings, "cluster.release=3.9")...), quickly(Options{Service: "msk"})))
		z.service = new(*z.service)
		z.service.BrokersMax = c.quota
		if got, _ := z.brokersMax(); got != c.want {
			t.Errorf("%+v: %d brokers", c, got)
		}
	}
}

// Goal: MSK's defaults go to a new cluster, and to the successor of Express brokers. Brokers that files describe keep Kafka's.
func TestDefaultsOfThePlatform(t *testing.T) {
	for want, options := range map[int64][]Options{1: {{}}, 2: {{IsNew: true}, {TodaysMachine: "express.m7g.large"}}} {
		for _, o := range options {
			o.Service = "msk"
			z := must(newSizer(&toy{}, smallWith("cluster.brokers.machine=null"), quickly(o)))
			if got := z.scenario.Cluster.Brokers.Settings.ReplicaFetchers; got != want {
				t.Errorf("new: %t, today %q: %d fetchers", o.IsNew, o.TodaysMachine, got)
			}
		}
	}
}

// Goal: --today finds a machine under its short name in the chosen service, and describes one that only the prices know.
func TestTodaySettings(t *testing.T) {
	own := must(price.Parse([]byte(ownPrices), "own.yaml"))
	for want, o := range map[string]Options{
		"machine kafka.m5.large": {TodaysMachine: "m5.large", Prices: price.BuiltIn()},
		"machine ec2.m5.large":   {TodaysMachine: "m5.large", Service: "ec2", Prices: price.BuiltIn()},
		"machine ec2.r5.large":   {TodaysMachine: "r5.large", Prices: price.BuiltIn()},
		"bandwidth 150MB":        {TodaysMachine: "vm", Service: "other", Prices: own},
		"bandwidth 900MB":        {TodaysMachine: "<i>metal", Prices: own},
	} {
		var got []string
		for _, s := range TodaySettings(o, 3) {
			got = append(got, s.Path+" "+s.Value)
		}
		wantText(t, strings.Join(got, ", "), want)
	}
}

// Goal: without a candidate, today's cluster runs only if arithmetic leaves it a chance, and an estimate is refused.
func TestTodayWithoutACandidate(t *testing.T) {
	const busy = "workload.producers.app.rate=100000/s"
	for name, c := range map[string]struct {
		settings []string
		o        Options
		runs     bool
	}{
		"today":              {nil, Options{}, true},
		"a new cluster":      {nil, Options{IsNew: true}, false},
		"an estimate":        {nil, Options{OnlyEstimate: true}, false},
		"an unknown machine": {[]string{"cluster.brokers.machine=null"}, Options{}, false},
		"far too small":      {[]string{busy}, Options{}, false},
	} {
		c.o.MaxBrokers = 2
		if _, err := find(&toy{cores: 1}, smallWith(c.settings...), quickly(c.o)); (err == nil) != c.runs {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Goal: today's own disks decide whether it has room, and a broker with other hardware leaves the cluster without a price.
func TestHardwareOfToday(t *testing.T) {
	small := smallWith("cluster.brokers.overrides=[{ zone: c, disks: { capacity: 50GiB } }]")
	if today := searchOf(&toy{cores: 1}, small, quickly(Options{})).assessToday(); today.passes() {
		t.Error("a broker with a small disk passes")
	}
	x := searchOf(&toy{}, smallWith("cluster.brokers.overrides=[{ zone: c, memory: 32GiB }]"), quickly(Options{}))
	if c := x.todaysCandidate(x.demand, nil); c != nil {
		t.Errorf("unequal brokers cost %g", c.cost)
	}
	x = searchOf(&toy{}, smallWith("cluster.brokers.machine=ec2.i3en.2xlarge", "cluster.disks=null"), quickly(Options{}))
	if c := x.todaysCandidate(x.demand, nil); c.Bandwidth != 2*c.Machine.Disks.Bandwidth {
		t.Errorf("two local disks of %d move %d", c.Machine.Disks.Bandwidth, c.Bandwidth)
	}
}

// Goal: a tiered cluster gets no machine with several disks before Kafka 3.8, which refuses them.
func TestMachinesOfATieredCluster(t *testing.T) {
	o := quickly(Options{Service: "ec2", Machines: []string{"i3en.large", "i3en.2xlarge", "m7g.large"}})
	var names []string
	for _, m := range must(newSizer(&toy{}, tieredToday("cluster.release=3.7"), o)).machines {
		names = append(names, m.Name)
	}
	if slices.Sort(names); !slices.Equal(names, []string{"ec2.i3en.large", "ec2.m7g.large"}) {
		t.Error(names)
	}
}

// Goal: a gap in the metrics keeps a size from passing and from being patched, also if other warnings follow it.
func TestPartialLoadIsNoSize(t *testing.T) {
	r := must(find(&toy{cores: 18}, smallWith(), quickly(Options{})))
	r.hasPartialLoad, r.hasUnreadInput = true, true
	r.addWarnings(smallWith("notes=[{ severity: warning, text: a warning }, { severity: info, text: a remark }]"))
	r.MakePatch(importer.PatchSource{Scenario: smallWith(), Root: t.TempDir()})
	if r.verdict() != reports.Inconclusive || !r.hasUnreadInput || len(r.Warnings) != 1 || r.withheld == "" {
		t.Errorf("%s, with the patch withheld for %q", r.verdict(), r.withheld)
	}
	wantText(t, r.Headline(), "The metrics are incomplete")
}

// Goal: a stated load with many replicas still asks for two in sync, and one of less than a record an hour is refused.
func TestEdgesOfAStatedLoad(t *testing.T) {
	s := stated(Load{Bytes: 1e6, ReplicationFactor: 6})
	if got := s.MinInsyncReplicas(&s.Topics[0]); got != 2 {
		t.Errorf("min.insync.replicas is %d", got)
	}
	_, _, err := Load{Records: 1.0 / 86_400}.Scenario(nil, "load")
	wantText(t, fmt.Sprint(err), "less than one record an hour")
}

// Goal: --zones replaces only zones that an import has guessed, and keeps the nodes and the other guesses.
func TestZonesOfAStatedLoad(t *testing.T) {
	if _, err := withZones([]byte(small), "small.yaml", 2); err == nil {
		t.Error("the files' zones are replaced")
	}
	if got := must(withZones([]byte(small), "small.yaml", 3)); string(got) != small {
		t.Errorf("%s", got)
	}
	s := must(spec.Load(must(withZones([]byte(small+"guessed: [zones, racks]\n"), "small.yaml", 1)), "small.yaml"))
	if len(s.Cluster.Zones) != 1 || len(s.Cluster.Nodes()) != 6 || !slices.Equal(s.Guessed, []string{"racks"}) {
		t.Errorf("%d zones, %d nodes, and the guesses %q", len(s.Cluster.Zones), len(s.Cluster.Nodes()), s.Guessed)
	}
}

// Goal: the mean load pays for all traffic between zones, an estimate is undecided, and a tiered size has tiering among its changes.
func TestFiguresOfAnEstimate(t *testing.T) {
	estimate := func(average string) *Cluster {
		s := smallWith("topics.events.config.retention.ms=30d", "workload.average="+average)
		return must(find(&toy{}, s, withTiering(quickly(Options{OnlyEstimate: true, Service: "ec2"})))).Estimate.Clusters[0]
	}
	full, half := estimate("100%"), estimate("50%")
	if math.Abs(half.Bill.Traffic-full.Bill.Traffic/2) > 0.1 || full.Status != capacity.Undecided {
		t.Errorf("%s, with traffic for %g and %g", full.Status, full.Bill.Traffic, half.Bill.Traffic)
	}
	wantText(t, fmt.Sprint(full.Changes), "remote.storage.enable=true")
}

// Goal: a search that is interrupted between two clusters is no failure.
func TestInterruptBetweenClusters(t *testing.T) {
	x := searchOf(&toy{stopAfter: 1, asked: make([]capacity.Options, 2)}, smallWith(), quickly(Options{IsNew: true}))
	if r := x.newReport(x.estimate(), nil); !r.Interrupted || r.Verdict != reports.Inconclusive {
		t.Error(r)
	}
}

// Goal: more than 100 brokers in a zone are stated as a count, and a load's readers count towards its need for wide paths.
func TestChangesOfALargeCluster(t *testing.T) {
	x := searchOf(&toy{}, smallWith("cluster.zones=2", "cluster.brokers.per_zone=2", "workload.producers.app.rate=26000/s"),
		quickly(Options{Service: "ec2"}))
	huge := *x.candidates[0]
	huge.Brokers = 202
	c := must(withChanges(x.demand.scenario, x.changesTo(&huge, x.demand)))
	if len(brokersOf(c)) != 202 || c.Cluster.Brokers.Settings.ReplicaFetchers != capacity.WideFetchers {
		t.Errorf("%d brokers with %d fetchers", len(brokersOf(c)), c.Cluster.Brokers.Settings.ReplicaFetchers)
	}
}

// Goal: today's brokers get a thread for each core only if their processors have run out.
func TestThreadsOfToday(t *testing.T) {
	s := smallWith("cluster.brokers.machine=m7g.4xlarge")
	for y, want := range map[*toy]bool{{cores: 100}: true, {failure: capacity.FallsBehind, outbound: 100}: false} {
		if got := fmt.Sprint(searchOf(y, s, quickly(Options{})).assessToday().changes); strings.Contains(got, "num.io.threads=16") != want {
			t.Error(got)
		}
	}
}

// Goal: today's release does not rule out a machine for a cluster that is built again on another service.
func TestMachinesOfAMigration(t *testing.T) {
	o := quickly(Options{Service: "msk", Release: "2.7.0", Machines: []string{"m7g"}})
	for manager, isOffered := range map[string]bool{"strimzi": true, "msk": false} {
		if _, err := newSizer(&toy{}, smallWith("cluster.brokers.machine=null", "cluster.managed_by="+manager), o); (err == nil) != isOffered {
			t.Errorf("%s: %v", manager, err)
		}
	}
}

// Goal: more replicas of __consumer_offsets replace their stated placement, which the loader would otherwise refuse.
func TestPlacedOffsetsGetMoreReplicas(t *testing.T) {
	d := newDemand(smallWith("cluster.offsets_replicas=[[1]]",
		"cluster.brokers.config={ offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1 }"))
	if c := &d.scenario.Cluster; c.OffsetsReplicas != nil || c.Brokers.Settings.OffsetsTopicReplicationFactor != 3 {
		t.Errorf("%d replicas, placed as %v", c.Brokers.Settings.OffsetsTopicReplicationFactor, c.OffsetsReplicas)
	}
}
