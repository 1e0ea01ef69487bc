package size

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

func stated(l Load, settings ...yamltree.Setting) *spec.Scenario {
	text, _, err := l.Scenario(nil, "load")
	return must(spec.Load(must(spec.Apply(must(text, err), "load", settings)), "load"))
}

func ofNew(o Options) Options {
	o.IsNew, o.SpreadsPartitions, o.AssumesClients = true, true, true
	return quickly(o)
}

// Goal: the recommended cluster has the fewest brokers within 5 % of the cheapest, which is shown too, and the limits move both.
// 100 MB/s for a week is 238 TB with replicas and headroom, or 14 volumes of 16 TiB.
func TestFewestBrokers(t *testing.T) {
	s := stated(Load{Bytes: 100e6, Groups: new(3)})
	r := must(find(&toy{cores: 1}, s, ofNew(Options{Service: "ec2"})))
	cheapest := lists.First(r.Clusters, func(c *Cluster) bool { return c.IsCheapest })
	if best := r.Recommended; best.Brokers != 15 || cheapest.Brokers <= 15 || best.Bill.Total > 1.05*cheapest.Bill.Total {
		t.Error(r)
	}
	wantText(t, r.String(), "rebuild time", "cheapest", "a slice of 6 brokers", "also on the whole recommended cluster")
	y := &toy{cores: 1}
	r = must(find(y, s, ofNew(Options{Service: "ec2", MaxBrokers: 21, MaxRebuild: 12 * time.Hour})))
	for _, c := range r.Clusters {
		if copied := float64(c.ProvisionedBytesPerSecond) * 12 * 3600; c.Brokers > 21 || copied < float64(c.DiskBytes) {
			t.Error(r)
		}
	}
	if y.asked[0].RebuildMax != 12*time.Hour {
		t.Errorf("the drills have %+v", y.asked[0])
	}
}

// Goal: the estimate comes before any run, is never a pass, and a far higher size says why.
func TestEstimate(t *testing.T) {
	y := &toy{cores: 24}
	r := must(find(y, smallWith(), quickly(Options{OnlyEstimate: true})))
	if len(y.asked) > 0 || r.Verdict != reports.Inconclusive || r.Recommended != nil {
		t.Error(r)
	}
	// Two thirds of 1.01 MB/s in and out, for 730 hours at $0.02 a GiB.
	wantText(t, r.String(), "ESTIMATE 3 × kafka.m7g.large", "not a simulation", "replicas $447 $33 $66")
	wantText(t, string(must(r.HTML())), "Nothing was simulated.")
	runsBefore := -1
	r = must(find(y, smallWith(), quickly(Options{IsNew: true, Estimated: func(*Estimate) { runsBefore = len(y.asked) }})))
	if runsBefore != 0 {
		t.Errorf("the estimate came after %d runs", runsBefore)
	}
	wantText(t, r.String(), "times the estimate, because", "The limit is broker-1's cores.")
}

// Goal: no estimate is more than 5 % cheaper for more load, retention or groups.
func TestEstimateGrowsWithTheLoad(t *testing.T) {
	testtier.Long(t)
	rapid.Check(t, func(t *rapid.T) {
		pair := loadPairs.Draw(t, "loads")
		o := ofNew(Options{Service: pair.service, OnlyEstimate: true})
		more, err := find(&toy{}, stated(pair.more), o)
		if err != nil {
			return
		}
		less := must(find(&toy{}, stated(pair.less), o))
		if more.Estimate.Clusters[0].Bill.Total < 0.95*less.Estimate.Clusters[0].Bill.Total {
			t.Fatal(less, more)
		}
	})
}

// Goal: a pass within the model's error of a limit is undecided.
func TestNarrowPass(t *testing.T) {
	for _, c := range []struct {
		drill          capacity.Drill
		hours, percent float64
		want           bool
	}{
		{capacity.Rebuild, 8.5, 100, false}, {capacity.Rebuild, 8.7, 0, true}, {capacity.Backfill, 9, 100, false},
		{capacity.ZoneLost, 0, 84, false}, {capacity.ZoneLost, 0, 85, true}, {capacity.Peak, 0, 85, true},
	} {
		r := capacity.Result{Drill: c.drill, Status: capacity.Passed, Seconds: 3600 * c.hours}
		r.Resources = []reports.ResourceUse{{UsedPercent: c.percent}}
		doubtNarrowPass(&r, 10*time.Hour)
		if r.Narrow != c.want || (r.Status == capacity.Passed) == c.want {
			t.Errorf("%+v: %s", c, r.Status)
		}
	}
	if r := must(find(&toy{cores: 1, outbound: 90}, smallWith(), quickly(Options{}))); r.Recommended != nil {
		t.Error(r)
	}
}

// Goal: only what MSK offers is recommended, and an error names the limit that forbids a size.
func TestPlatform(t *testing.T) {
	zooKeeper := []yamltree.Setting{{Path: "cluster.release", Value: "3.6"}, {Path: "cluster.metadata", Value: "zookeeper"}}
	for want, c := range map[string]struct {
		s *spec.Scenario
		o Options
	}{
		"ESTIMATE 3 × kafka.m5.large": {stated(Load{Bytes: 1e6}), Options{Release: "2.8.1"}},
		"ESTIMATE 3 × ec2.m7g.large":  {stated(Load{Bytes: 1e6, Zones: 1}), Options{}},
		"ESTIMATE 2 × kafka.m7g":      {stated(Load{Bytes: 1e6, Zones: 2}), Options{}},
		"has 2 or 3 zones":            {stated(Load{Bytes: 1e6, Zones: 4}), Options{Service: "msk"}},
		"this cluster is 30 brokers":  {stated(Load{Bytes: 300e6}, zooKeeper...), Options{}},
		"this cluster is 60 brokers":  {stated(Load{Bytes: 500e6}), Options{MaxBrokers: 90}},
		"but --max-brokers is 2":      {stated(Load{Bytes: 1e6}), Options{MaxBrokers: 2}},
		"ESTIMATE 294 × ec2":          {stated(Load{Bytes: 2 << 30}), Options{Service: "ec2"}},
	} {
		c.o.OnlyEstimate = true
		wantText(t, fmt.Sprint(find(&toy{}, c.s, ofNew(c.o))), want)
	}
}

// Goal: today's machine may be any of the prices, and one of MSK starts from MSK's defaults.
func TestTodaysMachine(t *testing.T) {
	own := must(price.Parse([]byte(ownPrices), "own.yaml"))
	for want, o := range map[string]Options{
		"vm 4 1000000000 150000000 1":               {Prices: own, TodaysMachine: "vm"},
		"<i>metal 16 10000000000 900000000 1":       {Prices: own, TodaysMachine: "<i>metal"},
		"kafka.m5.2xlarge 8 2500000000 262144000 2": {Prices: price.BuiltIn(), TodaysMachine: "m5.2xlarge"},
		"ec2.m5.2xlarge 8 2500000000 131072000 1":   {Prices: price.BuiltIn(), TodaysMachine: "m5.2xlarge", Service: "ec2"},
	} {
		y := &toy{cores: 1}
		o.NoSavings = true
		r := must(find(y, stated(Load{Bytes: 1e6}, TodaySettings(o, 3)...), o))
		c := &y.scenarios[0].Cluster
		m := c.Machine(brokersOf(y.scenarios[0])[0])
		got := fmt.Sprintf("%s %d %d %d %d", r.today().Machine, m.Cores, m.Interface, m.Disks.Bandwidth, c.Brokers.Settings.ReplicaFetchers)
		if got != want || r.today().Bill == nil {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// Goal: pods count as a machine, missing racks are a needed change, and guessed zones can be replaced.
func TestPodsWithoutRacks(t *testing.T) {
	imported := must(importer.ReadEach([]string{"testdata/strimzi-without-rack.yaml"}, importer.Options{})).Deployments[0].Scenario
	for zones, needsRacks := range map[int]bool{0: true, 1: false} {
		text, _, err := Load{Bytes: 1e6, Zones: zones}.Scenario(imported, "imported")
		s, y := must(spec.Load(must(text, err), "imported")), &toy{cores: 21}
		r := must(find(y, s, quickly(Options{})))
		wantText(t, r.String(), "KEEP Your 3 brokers can carry", "price of ec2.m7g.2xlarge", "Each volume needs 8")
		hasChange := slices.Contains(r.Recommended.Changes, reports.Change{Path: "cluster.brokers.racks", Value: "true"})
		if hasChange != needsRacks || y.scenarios[0].Cluster.HasRacks() != needsRacks {
			t.Errorf("%d zones:\n%s", zones, r)
		}
		if r := must(find(&toy{cores: 22}, s, quickly(Options{}))); r.today().Status != capacity.Failed {
			t.Errorf("a pod has only its own cores:\n%s", r)
		}
	}
}

// Goal: the assumptions have the values that ran.
func TestAssumedFollowsTheScenario(t *testing.T) {
	l := Load{Bytes: 500e6}
	s := stated(l, yamltree.Setting{Path: "workload.producers.app.config.batch.size", Value: "65536"},
		yamltree.Setting{Path: "topics.events.config.retention.ms", Value: "3d"})
	wantText(t, strings.Join(l.Assumed(s, false), "; "), "batch.size=65536", "retention of 3 days")
}

// Goal: each broker of a slice has the load, the partitions and the data of one in the whole cluster, and batches keep their size.
// A cluster that is small or uneven is not sliced.
func TestSlice(t *testing.T) {
	const app = "workload.producers.app."
	for setting, want := range map[string]string{
		"name=even": "6 brokers, 12 partitions, 4 producers, 12 consumers at 50% and 2ms, 0.2 load, 0.2 data",

		app + "keys=uniform":                                "6 brokers, 12 partitions, 20 producers",
		"topics.events.partitions=13":                       "9 brokers, 4 partitions",
		"cluster.brokers.per_zone=3":                        "6 brokers, 40 partitions",
		"cluster.brokers.per_zone=2":                        "6 brokers, 60 partitions",
		app + "keys=hot":                                    "30 brokers",
		app + "keys=zipf":                                   "30 brokers",
		"cluster.brokers={ count: 31 }":                     "31 brokers",
		"cluster.brokers.overrides=[{ zone: a, cores: 1 }]": "30 brokers",
		"topics.old={ partitions: 1, replication.factor: 3, history: 100GB }":  "30 brokers",
		"topics.old={ partitions: 1, replication.factor: 1, replicas: [[1]] }": "30 brokers",
	} {
		d := newDemand(smallWith("cluster.brokers.per_zone=10", "topics.events.partitions=60", app+"count=20",
			"workload.consumers.a.count=30", "workload.consumers.a.processing_time=1ms", setting))
		part := sliceOf(subject{scenario: d.scenario, retained: d.retained, share: 1}, d)
		s, c := part.scenario, part.scenario.Workload.Consumers[0]
		got := fmt.Sprintf("%d brokers, %d partitions, %d producers, %d consumers at %d%% and %s, %.2g load, %.2g data",
			len(brokersOf(s)), s.Topics[0].Partitions, s.Workload.Producers[0].Count, c.Count, c.CPUSpeed, c.ProcessingTime,
			part.share, float64(part.retained["events"])/float64(d.retained["events"]))
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", setting, got, want)
		}
	}
}

// Goal: only a large cluster under assumed clients is recommended without a run of the whole.
func TestWholeRun(t *testing.T) {
	for _, l := range []Load{{Bytes: 1e9}, {Bytes: 4e9, Retention: time.Hour}} {
		o := ofNew(Options{Service: "ec2", Machines: []string{"m7g"}})
		for _, o.AssumesClients = range []bool{true, false} {
			y := &toy{cores: 1}
			best := must(find(y, stated(l), o)).Recommended
			hasRun := slices.ContainsFunc(y.scenarios, func(s *spec.Scenario) bool { return len(brokersOf(s)) == best.Brokers })
			if best.RanWhole != hasRun || hasRun == o.AssumesClients {
				t.Errorf("%s, assumed clients %t: %t", best.name(), o.AssumesClients, hasRun)
			}
		}
	}
}

// Goal: a verdict that turns on an assumed round trip says so, for a pass and for a failure.
func TestRoundTripNotes(t *testing.T) {
	y := &toy{cores: 12, roundTrips: map[capacity.Drill]string{capacity.ZoneLost: "It turns."}}
	wantText(t, must(find(y, smallWith(), quickly(Options{}))).String(), "Today's cluster. It turns.", "m7g.xlarge. It turns.")
}

// Goal: every warning of the import is shown, and a size from partial metrics is no pass.
func TestPartialMetrics(t *testing.T) {
	for note, want := range map[string]reports.Verdict{
		"severity: warning": reports.Pass, "severity: gap, affects: restarts": reports.Pass,
		"severity: gap, affects: capacity": reports.Inconclusive,
	} {
		r := must(find(&toy{cores: 1}, smallWith("notes=[{ "+note+", text: A store is down }]"), quickly(Options{})))
		wantText(t, r.String(), "Warning A store is down")
		if r.Verdict != want || strings.HasPrefix(r.String(), "KEEP") != (want == reports.Pass) {
			t.Errorf("%s:\n%s", note, r)
		}
	}
}

// Goal: an assumed producer has room for two batches of each partition, however many partitions the brokers call for.
func TestAssumedBufferFollowsThePartitions(t *testing.T) {
	r := must(find(&toy{cores: 1}, stated(Load{Bytes: 500e6}), ofNew(Options{Service: "ec2"})))
	s := must(spec.Load(r.Text, "size"))
	if p := s.Workload.Producers[0].Settings; p.BufferMemoryBytes < 2*s.Topics[0].Partitions*p.BatchSizeBytes {
		t.Errorf("%d bytes for %d partitions", p.BufferMemoryBytes, s.Topics[0].Partitions)
	}
}

// Goal: no default of the brokers shortens a stated retention, and a single replica of the offsets is a needed change.
func TestDefaultsOfAChart(t *testing.T) {
	chart := smallWith("cluster.brokers.config={ log.retention.bytes: 1GiB, offsets.topic.replication.factor: 1 }")
	text, assumed, err := Load{Bytes: 10e6, Retention: 24 * time.Hour}.Scenario(spec.Marshal(chart), "chart")
	y := &toy{cores: 1}
	r := must(find(y, must(spec.Load(must(text, err), "chart")), quickly(Options{})))
	wantText(t, fmt.Sprint(r, assumed), "keeps only 1.07 GB of a partition", "__consumer_offsets needs 3 replicas, and has 1")
	wantText(t, string(spec.Marshal(y.scenarios[0])), "offsets.topic.replication.factor: 3")
	if r.Load.KeptBytes < 864e9 {
		t.Error(r)
	}
}

// Goal: a result without a size says what stands in the way.
func TestWhyThereIsNoSize(t *testing.T) {
	r := must(find(&toy{failure: capacity.Stops}, smallWith("topics.events.config.min.insync.replicas=3"), quickly(Options{})))
	wantText(t, r.String(), "raise their replication factor: events")
	slow := &toy{cores: 1, failure: capacity.TooSlow, isOnlySlow: true}
	r = must(find(slow, smallWith(), quickly(Options{IsNew: true, MaxP99: time.Millisecond})))
	wantText(t, r.String(), "NO SIZE", "Without --max-p99: 3 × kafka.m7g.large")
}

// Goal: one partition gets no more brokers than it has replicas.
func TestOnePartition(t *testing.T) {
	r := must(find(&toy{cores: 24}, stated(Load{Bytes: 17e6, Partitions: 1, Retention: time.Hour}), quickly(Options{IsNew: true})))
	wantText(t, r.Estimate.Text+r.String(), "3 × kafka.m7g.large with", "SIZE 3 × kafka.m7g.2xlarge", "so add partitions")
}

// Goal: a load without replicas gets a size and a warning, and no drill that loses brokers is shown as passed.
func TestUnreplicated(t *testing.T) {
	r := must(find(&toy{cores: 1}, stated(Load{Bytes: 1e5, ReplicationFactor: 1, Zones: 1}), ofNew(Options{})))
	wantText(t, r.Headline(), "With one replica")
	if slices.ContainsFunc(r.Recommended.Drills, func(r capacity.Result) bool { return r.Drill.LosesBrokers() }) {
		t.Error(r)
	}
}

// Goal: the first lines say that a part of the files was not read, whichever key of the scenario records that part.
func TestUnreadInput(t *testing.T) {
	for setting, want := range map[string]bool{
		"notes=[{ severity: warning, text: kafka.tf }]": false,
		"notes=[{ severity: gap, text: kafka.tf }]":     true,
		"not_read=[{ what: kafka.tf }]":                 true,
	} {
		r := must(find(&toy{cores: 1}, smallWith(setting), quickly(Options{})))
		wantText(t, r.String(), "Warning kafka.tf")
		if strings.Contains(r.Headline(), "could not read") != want {
			t.Errorf("%s: %s", setting, r.Headline())
		}
	}
}

// Goal: a candidate has its own disks and network, whichever machine today's cluster has.
func TestCandidatesInheritNothing(t *testing.T) {
	machineOf := func(today, service, machine string) spec.Machine {
		s := stated(Load{Bytes: 1e6}, yamltree.Setting{Path: "cluster.brokers.machine", Value: today})
		x := must(newSizer(&toy{}, s, quickly(Options{Service: service, Machines: []string{machine}}))).firstSearch()
		s = must(withChanges(x.demand.scenario, x.changesTo(x.candidates[0], x.demand)))
		return s.Cluster.Machine(brokersOf(s)[0])
	}
	machines := map[string]string{"kafka.m5.4xlarge": "msk", "ec2.m7g.4xlarge": "ec2", "ec2.i3en.6xlarge": "ec2"}
	for machine, service := range machines {
		want := machineOf(removed, service, machine)
		for today := range machines {
			if got := machineOf(today, service, machine); got.Disks != want.Disks || got.Interface != want.Interface {
				t.Errorf("%s after %s has %+v; want %+v", machine, today, got.Disks, want.Disks)
			}
		}
	}
}

// Goal: brokers that are too large to prove quickly are named and not simulated, unless the user's limits leave no others.
func TestVeryLargeBrokers(t *testing.T) {
	s, o := stated(Load{Bytes: 2e9, Groups: new(3), Retention: 72 * time.Hour}), Options{Service: "ec2", Machines: []string{"i3en"}}
	r := must(find(&toy{cores: 1}, s, withTiering(ofNew(o))))
	if slices.ContainsFunc(r.Clusters, func(c *Cluster) bool { return c.Brokers < 24 }) || r.Search.Untested > 0 {
		t.Error(r)
	}
	wantText(t, r.String(), "SIZE 24 × ec2.i3en.6xlarge", "12 × ec2.i3en.12xlarge may do too", "--max-brokers 12 tries them")
	o.MaxBrokers = 12
	wantText(t, must(find(&toy{cores: 1}, s, withTiering(ofNew(o)))).String(), "SIZE 12 × ec2.i3en.12xlarge")
}
