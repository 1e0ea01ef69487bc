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
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// toy stands in for the drills. A cluster passes if its brokers have enough cores together.
type toy struct {
	cores int64
	// failure replaces that rule for every cluster, unless it is empty. undecided does too.
	failure   capacity.Failure
	undecided bool
	// isOnlySlow keeps the failure to the drills with a limit on the p99.
	isOnlySlow bool
	// work is the events of each drill.
	work      uint64
	stopAfter int
	// unlucky is a seed with which a rebuild needs twice the cores, unless it is 0. outbound is the use of the network.
	unlucky    uint64
	outbound   float64
	roundTrips map[capacity.Drill]string
	asked      []capacity.Options
	scenarios  []*spec.Scenario
}

func (y *toy) assessSeeds(s *spec.Scenario, o capacity.Options, seeds []uint64) (all []*capacity.Assessment, _ error) {
	for _, o.Seed = range seeds {
		all = append(all, y.assess(s, o))
	}
	return all, nil
}

func (y *toy) assess(s *spec.Scenario, o capacity.Options) *capacity.Assessment {
	y.asked, y.scenarios = append(y.asked, o), append(y.scenarios, s)
	brokers := brokersOf(s)
	used := 100 * o.Headroom / 1.3 * float64(y.cores) / float64(int64(wholeBrokers(s))*s.Cluster.Machine(brokers[0]).Cores)
	if y.unlucky > 0 && o.Seed == y.unlucky && o.Drills[0] == capacity.Rebuild {
		used *= 2
	}
	r := capacity.Result{Drill: o.Drills[0], Title: "a drill runs", Status: capacity.Passed, KeepsUp: true, Scale: 1, Seconds: 60}
	r.BytesPerSecond = 1e6
	r.Resources = []reports.ResourceUse{{Resource: reports.ResourceNetworkOut, Node: "broker-1", UsedPercent: y.outbound}}
	switch {
	case y.undecided || y.isStopped():
		r.Status, r.Why = capacity.Undecided, "It is open."
	case y.failure != "" && (!y.isOnlySlow || o.MaxP99 > 0):
		r.Status, r.Failure, r.Why = capacity.Failed, y.failure, "It fails."
	case used > 100.001:
		r.Status, r.Failure, r.Why = capacity.Failed, capacity.FallsBehind, "Producers fall behind."
		r.Resources = []reports.ResourceUse{{Resource: reports.ResourceCores, Node: "broker-1", UsedPercent: 100}}
	}
	load := capacity.LoadOf(s)
	traffic := &capacity.CrossZone{Clients: load.Written, Replication: load.Stored - load.Written}
	if len(s.Workload.Consumers) > 0 && !s.Workload.Consumers[0].Racks {
		traffic.Clients += load.Read
	}
	if r.Drill != capacity.Peak {
		traffic = nil
	}
	return &capacity.Assessment{Results: []capacity.Result{r}, CrossZone: traffic, RoomToGrow: 130 / max(used, 10)}
}

// wholeBrokers counts the brokers for which a scenario stands.
func wholeBrokers(s *spec.Scenario) int {
	brokers := len(brokersOf(s))
	_, _ = fmt.Sscanf(s.Description, sliceDescription, &brokers) // a whole cluster has no such description
	return brokers
}

func (y *toy) roundTripNote(_ *spec.Scenario, _ capacity.Options, r *capacity.Result) string {
	return y.roundTrips[r.Drill]
}

func (y *toy) events() uint64  { return y.work * uint64(len(y.asked)) }
func (y *toy) isStopped() bool { return y.stopAfter > 0 && len(y.asked) > y.stopAfter }

// small is 1 MB/s for a day on three brokers.
const small = `name: small
duration: 1m
cluster:
  zones: [a, b, c]
  controllers: 3
  brokers: { per_zone: 1, machine: kafka.m5.large }
  disks: { capacity: 200GiB }
topics:
  events: { partitions: 12, replication.factor: 3, config: { retention.ms: 86400000, segment.bytes: 1048576 } }
workload:
  producers: [{ name: app, count: 3, topic: events, rate: 1000/s, message_size: 1000B, config: { linger.ms: 100 } }]
  consumers: [{ name: a, group: a, count: 3, topic: events }]
`

func smallWith(settings ...string) *spec.Scenario {
	var list []yamltree.Setting
	for _, text := range settings {
		list = append(list, must(yamltree.ParseSetting(text)))
	}
	return must(spec.Load(must(spec.Apply([]byte(small), "small.yaml", list)), "small.yaml"))
}

func quickly(o Options) Options {
	o.Prices, o.NoSavings, o.Compressibility = price.BuiltIn(), true, DefaultCompressibility
	o.NoTiering = o.LocalRetention == 0
	return o
}

func wantText(t *testing.T, text string, pieces ...string) {
	t.Helper()
	for _, piece := range pieces {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), piece) {
			t.Errorf("%q is missing from:\n%s", piece, text)
		}
	}
}

// Goal: the search recommends the cheapest cluster that the drills pass, and no cluster that they have not passed.
// MSK's cheapest core is one of an m7g, so the answer is the fewest such cores on the fewest volumes.
func TestCheapest(t *testing.T) {
	for cores, want := range map[int64]string{
		6: "3 × kafka.m7g.large", 7: "3 × kafka.m7g.xlarge", 13: "9 × kafka.m7g.large", 90: "3 × kafka.m7g.8xlarge",
	} {
		y := &toy{cores: cores}
		r := must(find(y, smallWith(), quickly(Options{IsNew: true})))
		c := r.Recommended
		if c == nil || r.Verdict != reports.Pass {
			t.Fatalf("%d cores:\n%s", cores, r)
		}
		wantCost := price.BuiltIn().Services[0].Machine(want[strings.LastIndex(want, " ")+1:]).Hourly.Amount * 730 * float64(want[0]-'0')
		if got := int64(c.Brokers) * knownSize(c.Machine).Cores; got < cores || len(c.Drills) != 4 {
			t.Errorf("%d cores: the recommended cluster has %d, and %d drills", cores, got, len(c.Drills))
		}
		if c.Bill.Machines > wantCost+0.01 && r.Search.Untested == 0 {
			t.Errorf("%d cores: %s is cheaper, and the report does not admit it:\n%s", cores, want, r)
		}
		if cores < 90 && math.Abs(c.Bill.Machines-wantCost) > 0.01 {
			t.Errorf("%d cores: want the cost of %s:\n%s", cores, want, r)
		}
		for i, o := range y.asked {
			if o.Headroom != 1.3 || float64(o.Retained["events"]) < 86400*capacity.LoadOf(y.scenarios[i]).Written*0.99 {
				t.Fatalf("a drill ran with %+v", o)
			}
		}
	}
}

// Goal: a cluster that fails with a later seed is not recommended, and one near a limit gets more seeds.
func TestSeeds(t *testing.T) {
	for _, c := range []struct {
		toy   toy
		cores int64
		seeds int
	}{{toy{unlucky: 2}, 12, 3}, {toy{unlucky: 7, outbound: 59}, 6, 3}, {toy{unlucky: 7, outbound: 60}, 12, 8}} {
		c.toy.cores = 6
		r := must(find(&c.toy, smallWith(), quickly(Options{IsNew: true})))
		if best := r.Recommended; int64(best.Brokers)*knownSize(best.Machine).Cores != c.cores || best.Seeds != c.seeds {
			t.Errorf("want %d cores after %d seeds:\n%s", c.cores, c.seeds, r)
		}
	}
}

// Goal: without a pass there is no size, and a failure without an exhausted resource buys no larger machine.
func TestNothingPasses(t *testing.T) {
	for _, c := range []struct {
		toy       toy
		verdict   reports.Verdict
		simulated int
	}{
		{toy{failure: capacity.Stops}, reports.Fail, 1},
		{toy{failure: capacity.TooSlow}, reports.Fail, 1},
		{toy{failure: capacity.FallsBehind}, reports.Fail, 1},
		{toy{undecided: true}, reports.Inconclusive, 1},
		{toy{stopAfter: 2}, reports.Inconclusive, 1},
	} {
		r := must(find(&c.toy, smallWith(), quickly(Options{IsNew: true})))
		if r.Recommended != nil || r.Text != nil || r.Verdict != c.verdict || r.Search.Simulated != c.simulated {
			t.Errorf("want %s after %d clusters:\n%s", c.verdict, c.simulated, r)
		}
		must(r.HTML())
	}
}

// Goal: a search that runs out of work says which cheaper clusters it has not tested, and still proves the one that it recommends.
func TestBudget(t *testing.T) {
	o := quickly(Options{IsNew: true})
	o.NoSavings = false
	r := must(find(&toy{cores: 30, work: refineEventsMax / 6}, smallWith(), o))
	wantText(t, r.String(), "A cheaper cluster may pass too.", "simrun has no result for")
	if r.Recommended.Seeds != seedsUsual || !r.Together.OnlyAtPeak {
		t.Error(r)
	}
	if r := must(find(&toy{cores: 30, work: firstPassEventsMax}, smallWith(), o)); r.Search.Simulated != 2 {
		t.Error(r)
	}
}

// Goal: today's cluster is no answer for another service, although it passes and is cheaper.
func TestTodayOnAnotherService(t *testing.T) {
	r := must(find(&toy{cores: 6}, smallWith("cluster.brokers.machine=ec2.m7g.large"), quickly(Options{Service: "msk"})))
	if today := r.Clusters[0]; today.Status != capacity.Passed || today.Bill.Total >= r.Recommended.Bill.Total {
		t.Error(r)
	}
}

// Goal: an interrupt during a throttled run leaves the cluster undecided, and not failed.
func TestInterruptedThrottle(t *testing.T) {
	unthrottled := &capacity.Result{Drill: capacity.Rebuild, Status: capacity.Failed}
	open := &capacity.Result{Drill: capacity.Rebuild, Status: capacity.Undecided}
	for stopAfter, want := range []*capacity.Result{unthrottled, open} {
		z := &sizer{simulator: &toy{stopAfter: stopAfter, asked: make([]capacity.Options, 2)}}
		if got := z.endOf(&exam{unthrottled: unthrottled}, open); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

// Goal: a seed that has passed without a throttle does not count for the throttle. The drill begins again with its first seed.
func TestThrottleForgetsEarlierPasses(t *testing.T) {
	s := smallWith()
	e := &exam{subject: subject{scenario: s}, scenario: s, seeds: []uint64{7, 8, 9}}
	e.keep([]uint64{8}, []*capacity.Assessment{{Results: []capacity.Result{{P99Millis: 2000}}}})
	starved := &capacity.Result{Drill: capacity.Rebuild, Status: capacity.Failed, Failure: capacity.FallsBehind, BytesPerSecond: 100e6}
	z := &sizer{simulator: &toy{}}
	if err := z.lowerThrottle(e, starved); err != nil {
		t.Fatal(err)
	}
	if rate := e.scenario.Cluster.Brokers.Settings.FollowerThrottledRate; rate != 50e6 {
		t.Errorf("the throttle is %d, want half of the rebuild's rate", rate)
	}
	seeds, _ := e.nextRuns(allSeeds)
	if !slices.Equal(seeds, []uint64{7}) || e.result() != nil || e.isNearLimit {
		t.Errorf("the next seeds are %v, and the drill still has %+v", seeds, e)
	}
}

// Goal: one seed near a limit is enough for more seeds, and the further seeds of long work begin with the first one's gain.
func TestFurtherSeeds(t *testing.T) {
	e := &exam{}
	for seed, millis := range []float64{2000, 10} {
		e.keep([]uint64{uint64(seed)}, []*capacity.Assessment{{Results: []capacity.Result{{P99Millis: millis}}}})
	}
	if !e.isNearLimit {
		t.Error("a later seed hides that the first was near a limit")
	}
	y := &toy{cores: 1}
	must(find(y, smallWith(), quickly(Options{IsNew: true})))
	for _, o := range y.asked {
		if (o.Gain > 0) != (o.Seed > 0) {
			t.Errorf("seed %d begins with a gain of %g", o.Seed, o.Gain)
		}
	}
}

// Goal: today's cluster is in the table, is kept if nothing cheaper passes, and is never passed on machines that are unknown.
func TestToday(t *testing.T) {
	for _, c := range []struct {
		cores    int64
		settings []string
		want     []string
	}{
		{6, []string{"cluster.brokers.machine=m7g.large", "cluster.disks.capacity=110GiB"}, []string{"Keep today's 3 × kafka.m7g.large"}},
		{6, nil, []string{"KEEP Your 3 brokers can carry this load without a change. To save $40 a month, move to 3 × kafka.m7g.large"}},
		{6, []string{"cluster.disks.capacity=110GiB"}, []string{"Keep today's 3 × kafka.m5.large", "$579 cheapest"}},
		{7, nil, []string{"SIZE Your 3 brokers can carry this load, but not the headroom.", "The limit is broker-1's cores."}},
		{12, nil, []string{"SIZE Your 3 brokers cannot carry", "It fails without the headroom too."}},
		{6, []string{"cluster.disks.capacity=100GiB"}, []string{"Each volume needs 110 GiB.", "A broker must hold 114 GB, and has 107 GB."}},
		{6, []string{"cluster.disks={ count: 2, capacity: 50GiB }"}, []string{"has 107 GB. It passes without the headroom."}},
		{6, []string{"cluster.disks=null", "topics.events.config.retention.ms=180d"}, []string{"must hold 20.5 TB, and has 17.6 TB"}},
		{6, []string{"cluster.managed_by=msk", "cluster.brokers.machine=m5.xlarge"},
			[]string{"move to 3 × kafka.m7g.large with 200 GiB", "needs only 110 GiB for each broker, and costs $27"}},
		{6, []string{"cluster.brokers.machine=null", "cluster.managed_by=strimzi"},
			[]string{"cannot decide", "no price undecided", "Its machines are unknown.", "Recommended: 3 × ec2.m7g.large"}},
		{6, []string{"cluster.brokers.machine=t3.small"}, []string{"Recommended: 3 × kafka.m7g.large", "t3.small does not set the share"}},
		{6, []string{"cluster.brokers.machine=m7g.large", "cluster.disks=null"}, []string{"Keep today's 3 × kafka.m7g.large with 110 GiB"}},
		{6, []string{"cluster.brokers.machine=m7g.large", "cluster.disks.capacity=110GiB",
			"cluster.brokers.overrides=[{ zone: a, machine: m7g.16xlarge }]"}, []string{"Recommended: 3 × kafka.m7g.large", "no price passed"}},
		{6, []string{"workload.growth=10%"}, []string{"78% headroom", "the headroom lasts 6 months"}},
		{6, []string{"workload.average=50%"}, []string{"3 × kafka.m7g.large with 60 GiB", "traffic between zones $50 "}},
	} {
		wantText(t, must(find(&toy{cores: c.cores}, smallWith(c.settings...), quickly(Options{}))).String(), c.want...)
	}
}

// Goal: the limit on the p99 leaves room for the model's error, in the drills of a lasting state.
func TestP99(t *testing.T) {
	y := &toy{cores: 1}
	must(find(y, smallWith(), quickly(Options{IsNew: true, MaxP99: 150 * time.Millisecond, P99Error: 1.5})))
	for _, o := range y.asked {
		isLasting := o.Drills[0] == capacity.Peak || o.Drills[0] == capacity.ZoneLost
		if isLasting != (o.MaxP99 == 100*time.Millisecond) {
			t.Errorf("%s has the limit %s", o.Drills[0], o.MaxP99)
		}
	}
}

// Goal: each saving is simulated with its settings, and is the difference between two bills.
func TestSavings(t *testing.T) {
	o := quickly(Options{IsNew: true})
	o.NoSavings = false
	y := &toy{cores: 6}
	r := must(find(y, smallWith(), o))
	// 1.01 MB/s for 730 hours is 2,475 GiB, at $0.02. Compression halves that in both directions, and 50 GiB of each volume.
	for i, want := range []float64{49.5, 49.5 + 15, 0} {
		if s := r.Savings[i]; s.Status != capacity.Passed || math.Abs(s.Saved-want) > 1.5 {
			t.Errorf("%s saves %.2f, want %.2f:\n%s", s.Name, s.Saved, want, r)
		}
	}
	if saved := r.Together.Saved; math.Abs(saved-(49.5*1.5+15)) > 1.5 || len(r.Together.Cluster.Drills) != 4 {
		t.Errorf("together they save %.2f:\n%s", saved, r)
	}
	for _, setting := range []string{"RackAwareReplicaSelector", "compression.type: lz4", "batch.size: 262144"} {
		hasSetting := func(s *spec.Scenario) bool { return strings.Contains(string(spec.Marshal(s)), setting) }
		if !slices.ContainsFunc(y.scenarios, hasSetting) {
			t.Errorf("no run has %s", setting)
		}
	}
	done := smallWith("workload.producers.app.config={ compression.type: zstd, linger.ms: 50, batch.size: 262144 }",
		"workload.consumers.a.racks=true",
		"cluster.brokers.config.replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector")
	if r := must(find(y, done, o)); len(r.Savings) > 0 {
		t.Errorf("savings that the clients have already: %+v", r.Savings)
	}
}

// Goal: the needs of a broker are those of the usual formulas: it appends its replicas, and serves the groups and the followers.
func TestNeed(t *testing.T) {
	d := newDemand(smallWith("topics.events.partitions=72"))
	d.Load, d.written["events"], d.retained["events"] = capacity.Load{Written: 60, Stored: 180, Read: 120}, 60, 86_000*6
	d.rebuildMax = 10_000 * time.Second
	// Each of four peers has 12 leaders, and inherits 3 with a standard deviation of 1.5.
	want := need{replicas: 36, held: 2 * 86_000 * 3, appended: 2 * 30, copied: 2 * 30, reread: 2 * 12.5, sent: 2*40*17.25/12 + 60/4}
	if got := d.needOf(6, 2); fmt.Sprintf("%.2f", got) != fmt.Sprintf("%.2f", want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	d.Read = 1200 // without a zone, a broker inherits 6 leaders with a standard deviation of 1.73
	if got := d.needOf(6, 2).sent; math.Abs(got-2*(1200+60)/6*20.6/12) > 0.1 {
		t.Errorf("without a zone, a broker sends %v", got)
	}
	if got := d.needOf(144, 1).held; math.Abs(got-2*86_000*6/72.0) > 0.1 { // 216 replicas on 144 brokers
		t.Errorf("the fullest of 144 brokers holds %v", got)
	}
}

// Goal: a load that no machine carries is refused without a run, with the resource that is short.
func TestNoMachine(t *testing.T) {
	for want, settings := range map[string][]string{
		"one would have to hold": {"workload.producers.app.rate=3000000/s"},
		"one would have to send": {"workload.producers.app.rate=15000000/s", "topics.events.config.retention.ms=1000",
			"topics.events.partitions=600",
			"workload.consumers=[{ name: 'g{1..10}', group: 'g{1..10}', topic: events }]"},
		"the load is unknown": {"guessed=[load]"},
	} {
		y := &toy{}
		if _, err := find(y, smallWith(settings...), quickly(Options{})); err == nil || !strings.Contains(err.Error(), want) || len(y.asked) > 0 {
			t.Errorf("got %v after %d drills, want %q", err, len(y.asked), want)
		}
	}
}

const ownPrices = `name: <b>ours</b>
date: 2026-09-01
currency: EUR
services:
  racks:
    volume: { gib_month: 0.05, bandwidth: 200MB/s }
    machines:
      - { name: vm, hourly: 0.12, cores: 4, memory: 16GiB, network: 1Gbit, volume_bandwidth: 150MB }
      - { name: <i>metal, monthly: 410, cores: 16, memory: 64GiB, network: 10Gbit, disks: { count: 2, capacity: 3840GB, bandwidth: 900MB } }
`

// Goal: the brokers of a simulated candidate have the hardware that is billed, whatever today's cluster states.
func TestEveryMachineIsSimulatedAsPriced(t *testing.T) {
	todays := []*spec.Scenario{
		smallWith("cluster.brokers.machine=null"),
		smallWith("cluster.brokers={ nodes: [a, b, a, b], machine: ec2.m5.4xlarge, cores: 3, memory: 60GiB, heap: 20GiB, cpu_speed: 2, "+
			"overrides: [{ zone: a, machine: ec2.m5.large, memory: 50GiB }] }", "cluster.network.interface=100Mbit",
			"cluster.disks={ count: 3, capacity: 50GiB, bandwidth: 300MiB, iops: 500, page_cache: 1GiB }"),
	}
	for i, s := range slices.Concat(price.BuiltIn().Services, must(price.Parse([]byte(ownPrices), "own.yaml")).Services) {
		for _, today := range todays {
			z := must(newSizer(nil, today, Options{Prices: &price.List{Services: []price.Service{s}}}))
			d := newDemand(today)
			for j, m := range z.machines {
				if i < 2 && j%7 != 0 { // the built-in families are alike
					continue
				}
				for _, u := range z.withDisks(price.Usage{Machine: m, Brokers: 6}, d.needOf(6, 1)) {
					c := &candidate{Usage: u}
					simulated := must(withChanges(d.scenario, z.changesTo(c, d)))
					brokers := brokersOf(simulated)
					has := simulated.Cluster.Machine(brokers[0])
					got := fmt.Sprint(len(brokers), has.Cores, has.CPUSpeed, int64(has.Memory), int64(has.Interface),
						has.Disks.Count*int64(has.Disks.Capacity), has.Disks.Count*int64(has.Disks.Bandwidth),
						has.Disks.PageCache+has.Heap == has.Memory)
					want := fmt.Sprint(6, m.Cores, spec.Hundredths(100), m.Memory, m.Network, c.Capacity, c.diskBandwidth(), true)
					if got != want {
						t.Errorf("%s: got %s, want %s", m.Name, got, want)
					}
				}
			}
		}
	}
}

// Goal: a user's prices decide the machines, the currency and the date, and their text stays text on the page.
func TestOwnPrices(t *testing.T) {
	prices := must(price.Parse([]byte(ownPrices), "own.yaml"))
	r := must(find(&toy{cores: 40}, smallWith(), Options{Prices: prices, NoSavings: true}))
	wantText(t, r.String(), "Recommended: 12 × vm", "EUR a month", "as of 2026-09-01",
		"(today) 200 GiB lag grows", "none for traffic between zones")
	page := string(must(r.HTML()))
	wantText(t, page, "&lt;b&gt;ours", `class="dot good" style="left:`)
	if strings.Contains(page, "<i>") || strings.Contains(page, "ZgotmplZ") {
		t.Error(page)
	}
}

// Goal: a stated load becomes the same scenario however it is stated, and each assumption is named.
func TestStatedLoad(t *testing.T) {
	text, assumed, err := Load{Bytes: 50e6}.Scenario(nil, "load")
	wantText(t, strings.Join(assumed, ";"), "records of 1 kB", "--average",
		"3 zones", "1 consumer group", "7 days", "3 replicas", "36 partitions")
	same, fewer, _ := Load{Records: 50_000, RecordBytes: 1000, AverageBytes: 50e6, Groups: new(1), Retention: 168 * time.Hour, Partitions: 36,
		ReplicationFactor: 3, Zones: 3}.Scenario(nil, "load")
	if string(same) != string(must(text, err)) || len(fewer) != 2 {
		t.Errorf("%s\n%s\n%q", text, same, fewer)
	}
	for zones, want := range map[int]string{1: "3 3 2", 2: "2 2 1", 3: "3 3 2"} {
		text, _, err := Load{Bytes: 1e6, AverageRecords: 250, Zones: zones, Groups: new(4)}.Scenario(nil, "load")
		s := must(spec.Load(must(text, err), "load"))
		d := newDemand(s)
		if got := fmt.Sprint(d.brokersMin(), s.Topics[0].ReplicationFactor, s.MinInsyncReplicas(&s.Topics[0])); got != want {
			t.Errorf("%d zones: got %s, want %s", zones, got, want)
		}
		if d.Read != 4*d.Written || d.Written < 1e6 || d.Written > 1.05e6 || *s.Workload.Average != 250_000 {
			t.Errorf("the load is %+v", d.Load)
		}
	}
	for flag, l := range map[string]Load{
		"--write": {}, "--record-size": {Bytes: 1, RecordBytes: 8}, "--average": {Bytes: 1e6, AverageBytes: 2e6},
		"--groups": {Bytes: 1, Groups: new(101)}, "--zones": {Bytes: 1, Zones: 7}, "--retention": {Bytes: 1, Retention: time.Second},
	} {
		if _, _, err := l.Scenario(nil, "load"); err == nil || !strings.Contains(err.Error(), flag) {
			t.Errorf("%+v: got %v, want a word on %s", l, err, flag)
		}
	}
}

// Goal: each simulated cluster, also today's and that of a saving, has a multiple of its brokers as its assumed partitions.
func TestAssumedPartitionsFollowTheBrokers(t *testing.T) {
	y, o := &toy{cores: 30}, quickly(Options{SpreadsPartitions: true, Machines: []string{"m7g.large"}})
	o.NoSavings = false
	r := must(find(y, smallWith("cluster.brokers.per_zone=3"), o))
	wantText(t, r.String(), "Recommended: 15 × kafka.m7g.large")
	for _, s := range y.scenarios {
		if partitions, brokers := int(s.Topics[0].Partitions), len(brokersOf(s)); partitions != leadersMin*brokers {
			t.Errorf("%d partitions on %d brokers", partitions, brokers)
		}
	}
	d := newDemand(smallWith())
	d.spreadsPartitions = true
	if more := d.on(3).retained["events"] - d.retained["events"]; more != 6<<20 {
		t.Errorf("six more partitions keep %d bytes more, and should keep a segment each", more)
	}
}

// Goal: a failure rules out the clusters with hardly more of what ran out, and no others.
func TestRulesOut(t *testing.T) {
	cluster := func(cores, network, disk int64) *candidate {
		m := &price.Machine{Cores: cores, Network: price.Bits(network)}
		return &candidate{Usage: price.Usage{Machine: m, Brokers: 3, Bandwidth: price.Bytes(disk)}, need: need{appended: 1, sent: 1}}
	}
	for resource, with := range map[reports.Resource]func(int64) *candidate{
		reports.ResourceCores:      func(n int64) *candidate { return cluster(n, 999, 999) },
		reports.ResourceNetworkIn:  func(n int64) *candidate { return cluster(999, n, 999) },
		reports.ResourceNetworkOut: func(n int64) *candidate { return cluster(999, n, 999) },
		reports.ResourceDisk:       func(n int64) *candidate { return cluster(999, 999, n) },
	} {
		for enough, r := range map[int64]capacity.Result{116: {Status: capacity.Failed}, 106: {Status: capacity.Undecided, Narrow: true}} {
			r.Resources = []reports.ResourceUse{{Resource: resource, UsedPercent: 100}}
			failed := &trial{candidate: cluster(100, 100, 100), Assessment: capacity.Assessment{Results: []capacity.Result{r}}}
			if !failed.rulesOut(with(enough-2)) || failed.rulesOut(with(enough)) {
				t.Errorf("%s, %s: %d%% must be enough", resource, r.Status, enough)
			}
		}
	}
}

// Goal: the result is that of the slowest seed in its largest model, and keeps the close call of any seed.
func TestResultOfSeveralSeeds(t *testing.T) {
	e := &exam{}
	for seed, r := range []capacity.Result{{Seconds: 9, NeedsRepeat: true}, {Seconds: 5, CloseCall: true}, {Seconds: 7}} {
		e.keep([]uint64{uint64(seed)}, []*capacity.Assessment{{Results: []capacity.Result{r}}})
	}
	if r := e.result(); r.Seconds != 7 || !r.CloseCall {
		t.Errorf("%+v", r)
	}
}

// Goal: controllers that fail with a zone do not keep a load from getting a size, and the report says that they were replaced.
func TestQuorumIsAssumed(t *testing.T) {
	for controllers, want := range map[string]bool{"1": true, "3": false} {
		y := &toy{cores: 6}
		r := must(find(y, smallWith("cluster.controllers="+controllers), quickly(Options{})))
		isAssumed := y.scenarios[len(y.scenarios)-1].Cluster.HasManagedQuorum()
		if isAssumed != want || strings.Contains(r.String(), "lose their majority") != want || r.Recommended == nil {
			t.Errorf("%s controllers:\n%s", controllers, r)
		}
	}
}

// Goal: the assumed clients are not the limit of tiny records, or of partitions that do not divide evenly among a group.
func TestAssumedClients(t *testing.T) {
	for want, l := range map[string]Load{
		"3 3":   {Bytes: 50e6},
		"21 24": {Records: 6e6, RecordBytes: 40, Partitions: 24},
		"9 12":  {Bytes: 260e6, Partitions: 24},
		"9 4":   {Bytes: 260e6, Partitions: 4},
	} {
		text, _, err := l.Scenario(nil, "load")
		w := must(spec.Load(must(text, err), "load")).Workload
		if got := fmt.Sprint(w.Producers[0].Count, w.Consumers[0].Count); got != want {
			t.Errorf("%+v: got %s producers and consumers, want %s", l, got, want)
		}
	}
}

// Goal: a tiered cluster gets no size from its total retention, and the error says how to state the local retention.
func TestTieredClusterGetsNoSize(t *testing.T) {
	r, err := find(&toy{cores: 1}, smallWith("cluster.tiered=true"), quickly(Options{}))
	if r != nil || err == nil {
		t.Fatal(r)
	}
	wantText(t, err.Error(), "has tiered storage", "--set cluster.tiered=false", "local.retention.ms")
}
