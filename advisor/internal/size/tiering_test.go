package size

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func withTiering(o Options) Options {
	o.NoTiering = false
	return o
}

// Goal: 5 MB/s for 30 days are 12,070 GiB in the store, and 12 hours with their headroom on the disks. Each drill passes that cluster.
func TestTieredSize(t *testing.T) {
	for service, want := range map[string]float64{"msk": 0.06 * 12_070, "ec2": 0.023*12_070 + 14.5} {
		r := must(find(&toy{cores: 1}, stated(Load{Bytes: 5e6, Retention: month}), withTiering(ofNew(Options{Service: service}))))
		c := r.Recommended
		if c.Tiering == nil || c.DiskBytes != 280<<30 || math.Abs(c.Bill.ObjectStore/want-1.01) > 0.01 || len(c.Drills) != 5 {
			t.Fatalf("%s:\n%s", service, r)
		}
		wantText(t, r.String(), ", tiered", "The brokers keep 12 h", "remote.storage.enable=true, local.retention.ms=43200000", "--no-tiering")
		if !capacity.HasUploads(must(spec.Load(r.Text, "size.yaml"))) {
			t.Errorf("the scenario is not tiered:\n%s", r.Text)
		}
	}
}

// Goal: a short local retention still leaves room for six hours without the store.
func TestRoomForAnOutage(t *testing.T) {
	r := must(find(&toy{cores: 1}, stated(Load{Bytes: 5e6, Retention: month}), ofNew(Options{LocalRetention: time.Hour})))
	if c := r.Recommended; c.Tiering.LocalSeconds != 3600 || c.DiskBytes != 150<<30 {
		t.Error(r)
	}
}

// Goal: no tiered cluster is simulated where Kafka or the platform refuses tiering, or where it saves nothing.
func TestWhereTieringIsTried(t *testing.T) {
	const of = "topics.events.config."
	for _, c := range []struct {
		setting, service, release string
		want                      bool
	}{
		{of + "retention.ms=3d", "msk", "3.6.0", true},
		{of + "retention.ms=-1", "msk", "2.8.2.tiered", true},
		{of + "retention.ms=71h", "msk", "", false},
		{of + "retention.ms=71h", "ec2", "", true},
		{of + "retention.ms=12h", "ec2", "", false},
		{of + "retention.ms=30d", "msk", "3.5.1", false},
		{of + "retention.bytes=1000000", "msk", "", false},
		{of + "segment.ms=9m", "msk", "", false},
		{of + "segment.ms=10m", "msk", "", true},
		{of + "cleanup.policy=compact,delete", "ec2", "", false},
		{"cluster.release=3.8", "ec2", "", false},
		{"cluster.release=3.9", "ec2", "", true},
		{"cluster.release=3.6", "msk", "", true},
		{of + "retention.ms=30d", "ec2", "3.5.1", true},
		{"workload.producers.app.rate=1/s", "msk", "", false},
	} {
		y, o := &toy{cores: 1}, withTiering(quickly(Options{IsNew: true, Service: c.service, Release: c.release}))
		r := must(find(y, smallWith(of+"retention.ms=30d", "workload.producers.app.keys=uniform", c.setting), o))
		if slices.ContainsFunc(y.scenarios, capacity.HasUploads) != c.want {
			t.Errorf("%+v:\n%s", c, r)
		}
		if at := slices.IndexFunc(y.scenarios, capacity.HasUploads); at >= 0 && c.service == "msk" {
			if bytes := y.scenarios[at].Topics[0].Settings.SegmentBytes; bytes < 48<<20 {
				t.Errorf("MSK refuses segments of %d bytes", bytes)
			}
		}
	}
}

// storeFails is a toy whose tiered clusters fail without an exhausted resource.
type storeFails struct{ toy }

func (y *storeFails) assessSeeds(s *spec.Scenario, o capacity.Options, seeds []uint64) ([]*capacity.Assessment, error) {
	y.failure = map[bool]capacity.Failure{true: capacity.UploadsBehind}[o.Drills[0] == capacity.StoreOutage]
	return y.toy.assessSeeds(s, o, seeds)
}

// Goal: if tiering fails for a reason that no size cures, the search goes on without tiering.
func TestFailedTieringLeavesThePlainSize(t *testing.T) {
	r := must(find(&storeFails{toy{cores: 1}}, stated(Load{Bytes: 5e6}), withTiering(ofNew(Options{}))))
	if r.Recommended == nil || r.Recommended.Tiering != nil || len(r.Clusters) != 2 {
		t.Error(r)
	}
}

// Goal: with tiering too, more load, retention or groups is never more than 5 % cheaper, also across MSK's minimum of three days.
func TestTieredEstimatesAreMonotonic(t *testing.T) {
	estimate := func(l Load, service string) *Report {
		r, _ := find(&toy{}, stated(l), withTiering(ofNew(Options{Service: service, OnlyEstimate: true}))) // nil beyond the quota
		return r
	}
	wantText(t, estimate(Load{Bytes: 50e6, Retention: 71 * time.Hour}, "msk").String(), "at least 3 days", "retention.ms=259200000")
	testtier.QuickChecks(t, 10)
	rapid.Check(t, func(t *rapid.T) {
		pair := loadPairs.Draw(t, "loads")
		less, more := estimate(pair.less, pair.service), estimate(pair.more, pair.service)
		if less != nil && more != nil && more.Estimate.Clusters[0].Bill.Total < 0.95*less.Estimate.Clusters[0].Bill.Total {
			t.Errorf("%s\n%s", less, more)
		}
	})
}

// Goal: the row of Express brokers agrees with AWS's sizing script, which has $2,549 and $71,589, and is never simulated.
func TestExpressRow(t *testing.T) {
	for bytes, want := range map[float64]float64{5e6: 2549, 200e6: 71_589} {
		r := must(find(&toy{cores: 1}, stated(Load{Bytes: bytes, Retention: month}), withTiering(ofNew(Options{}))))
		if math.Abs(r.Express.Bill.Total/want-1) > 0.015 || r.Recommended.Tiering == nil || !strings.Contains(r.String(), "not simulated") {
			t.Error(r)
		}
	}
}

// Goal: today's Express brokers are compared with the published limits, here 31.25 MiB/s in for each, and are never passed.
func TestTodaysExpress(t *testing.T) {
	for rate, want := range map[int]string{50_000: "are within AWS's published limits (67%", 90_000: "exceed AWS's published limits (121%"} {
		s := smallWith("cluster.brokers.machine=express.m7g.xlarge", fmt.Sprintf("workload.producers.app.rate=%d/s", rate))
		r := must(find(&toy{cores: 1}, s, quickly(Options{})))
		wantText(t, r.Headline(), "cannot simulate your 3 Express brokers", want)
		if today := r.today(); today.Status != capacity.Undecided || today.Bill.Machines != 1787.04 || r.withheld == "" {
			t.Error(r)
		}
	}
}

// Goal: files get no smaller cluster before they have the tiered storage that it needs.
func TestPatchWaitsForTiering(t *testing.T) {
	for _, isOn := range []bool{false, true} {
		s := smallWith("topics.events.config.retention.ms=30d", "cluster.brokers.machine=kafka.m5.4xlarge",
			fmt.Sprint(brokerConfig, capacity.TieringSwitch, "=", isOn))
		r := must(find(&toy{cores: 1}, s, withTiering(quickly(Options{}))))
		if r.Recommended.Tiering == nil || (r.withheld == "") != isOn || !strings.Contains(r.later["cluster.brokers.machine"], "uploaded") {
			t.Errorf("withheld: %q, later: %v\n%s", r.withheld, r.later, r)
		}
	}
}

// Goal: a stated load on tiered brokers gets their default local retention, unless a flag has another.
func TestLocalRetentionOfTheBrokers(t *testing.T) {
	s := smallWith(brokerConfig+capacity.TieringSwitch+"=true", brokerConfig+"log.local.retention.ms=24h", "cluster.tiered=true")
	for flag, want := range map[time.Duration]string{0: "86400000", time.Hour: "3600000"} {
		st := statement{Load: Load{Retention: month, LocalRetention: flag}}
		wantText(t, st.tieredProperties(s), "local.retention.ms: "+want+",")
	}
}

// Goal: the estimate holds two years in full, and says that it cannot hold a topic for ever.
func TestYearsOfRetention(t *testing.T) {
	for retention, want := range map[string]string{"730d": "Retention keeps 6", "-1": "180 days of the topics without a retention: events"} {
		s := smallWith("topics.events.config.retention.ms=" + retention) // 1 MB/s is 63 TB in two years
		wantText(t, must(find(&toy{}, s, withTiering(quickly(Options{IsNew: true, OnlyEstimate: true})))).String(), want)
	}
}

func tieredToday(settings ...string) *spec.Scenario {
	const of = "topics.events.config."
	return smallWith(append([]string{
		brokerConfig + capacity.TieringSwitch + "=true", "cluster.brokers.machine=kafka.m7g.large", "cluster.disks.capacity=500GiB",
		of + "remote.storage.enable=true", of + "retention.ms=30d", of + "local.retention.ms=48h",
	}, settings...)...)
}

// Goal: a topic that is tiered today keeps its local retention, and its 2,440 GiB in the store are in each bill. Compression halves them.
func TestTieredToday(t *testing.T) {
	o := withTiering(quickly(Options{Compressibility: 0.5}))
	o.NoSavings = false
	r := must(find(&toy{cores: 1}, tieredToday(), o))
	for _, c := range slices.Concat(r.Clusters, r.Estimate.Clusters) {
		if c.Tiering.LocalSeconds != 48*3600 || math.Abs(c.Bill.ObjectStore/(0.06*2440)-1) > 0.03 {
			t.Errorf("%+v in\n%s", c.Bill, r)
		}
	}
	compressed := lists.First(r.Savings, func(s Saving) bool { return s.Name == "compression" }).Cluster
	if math.Abs(compressed.Bill.ObjectStore/(0.06*1220)-1) > 0.06 {
		t.Errorf("%+v", compressed.Bill)
	}
}

// Goal: a stated load gets the longest local retention of the files, unless its retention is too short for that, or for MSK.
func TestStatedLoadOnTieredTopics(t *testing.T) {
	for _, c := range []struct {
		hours    time.Duration
		settings []string
		want     bool
	}{
		{49, nil, true}, {48, nil, false}, {71, []string{"cluster.managed_by=msk"}, false}, {72, []string{"cluster.managed_by=msk"}, true},
		{72, []string{"topics.events.config.remote.storage.enable=false"}, false},
	} {
		got := (&statement{Load: Load{Retention: c.hours * time.Hour}}).tieredProperties(tieredToday(c.settings...))
		if strings.Contains(got, "local.retention.ms: 172800000,") != c.want || !c.want && got != "" {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

// Goal: tiering adds one copy of the load to what the brokers send, and a backfill comes in through their network.
func TestNetworkOfTieredBrokers(t *testing.T) {
	tiered, local := newDemand(tieredToday()), newDemand(tieredToday("topics.events.config={ retention.ms: 1s }"))
	tiered.retained = local.retained
	with, without := tiered.needOf(3, 2), local.needOf(3, 2)
	if got, want := with.sent/without.sent, 4.0/3; math.Abs(got/want-1) > 0.03 { // two followers and a group
		t.Errorf("the brokers send %g times as much", got)
	}
	if got, want := with.received(), 2*tiered.Written*(1+1.25/3); math.Abs(got/want-1) > 0.001 {
		t.Errorf("a broker receives %g bytes a second, want %g", got, want)
	}
}

// Goal: the metadata topic that simrun proposes takes writes without a zone, and has two copies of each write where it can.
func TestMetadataTopicOutlastsAZone(t *testing.T) {
	for zones, want := range map[int]int64{2: 1, 3: 2} {
		d := newDemand(stated(Load{Bytes: 1e6, Zones: zones}))
		if got := must(withChanges(d.scenario, d.switchOn())).Cluster.Brokers.Settings.Tiering.TopicMinISR; got != want {
			t.Errorf("%d zones: min.isr is %d", zones, got)
		}
	}
}

// Goal: tiering is recommended only if it saves more than 5 %.
func TestSmallSavingBuysNoTiering(t *testing.T) {
	for cost, want := range map[float64]bool{104: false, 106: true} {
		if got := mostCompact([]*candidate{{cost: 100, addsTiering: true}, {cost: cost}}, 100).addsTiering; got != want {
			t.Errorf("at %g without tiering, tiering is chosen: %t", cost, got)
		}
	}
}

// Goal: partitions can decide the row of Express brokers, its traffic follows the mean load, and it needs three zones.
func TestLimitsOfExpress(t *testing.T) {
	express := func(l Load) *Cluster {
		return must(find(&toy{}, stated(l), quickly(Options{IsNew: true, OnlyEstimate: true}))).Express
	}
	// A broker of the smallest size takes 1,000 replicas.
	if c := express(Load{Bytes: 1e6, Partitions: 1500}); c.Brokers != 6 || c.LimitedBy != byPartitions || c.LimitPercent != 75 {
		t.Errorf("%+v", c)
	}
	whole, half := express(Load{Bytes: 20e6}).Bill, express(Load{Bytes: 20e6, AverageShare: 0.5}).Bill
	if math.Abs(2*half.Traffic/whole.Traffic-1) > 0.01 || math.Abs(2*half.Storage/whole.Storage-1) > 0.01 {
		t.Errorf("%+v is not half of %+v", half, whole)
	}
	if c := express(Load{Bytes: 1e6, Zones: 2}); c != nil {
		t.Errorf("%+v", c)
	}
}

// Goal: a tiered cluster before Kafka 3.8 gets no machine with several disks, on which its brokers would not start.
func TestOldTieredClusterGetsOneDisk(t *testing.T) {
	for release, isOffered := range map[string]bool{"3.7": false, "3.8": true} {
		s := tieredToday("cluster.brokers.machine=ec2.m5.large", "cluster.release="+release)
		if _, err := newSizer(&toy{}, s, quickly(Options{Service: "ec2", Machines: []string{"i3en.6xlarge"}})); (err == nil) != isOffered {
			t.Errorf("Kafka %s: %v", release, err)
		}
	}
}
