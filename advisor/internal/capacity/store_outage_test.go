package capacity

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

const (
	ofBrokers = "cluster.brokers.config."
	ofOrders  = "topics.orders.config."
)

// tieredShop keeps one hour of its 30 days on the brokers. Each broker receives 36 GB in an hour.
func tieredShop(t *testing.T, settings ...string) *spec.Scenario {
	t.Helper()
	return load(t, shop, append([]string{
		ofBrokers + TieringSwitch + "=true", "topics.orders.history=null", ofOrders + "remote.storage.enable=true",
		ofOrders + "retention.ms=30d", ofOrders + "local.retention.ms=1h", ofOrders + "segment.bytes=100000000", "cluster.disks.capacity=360GB",
	}, settings...)...)
}

// uploading is a cluster whose uploads gain so many bytes a second once the store is back.
func uploading(gain float64) formula {
	return formula{sample: func(s *spec.Scenario, second int) runner.Sample {
		left := float64(s.Topics[0].History.Size) - gain*float64(max(0, second-groupsReady-loadReady))
		return runner.Sample{PendingUploadBytes: int64(max(0, left)) / int64(max(s.Scale, 1))}
	}}
}

func isAbout(got, want float64) bool { return math.Abs(got-want) <= 0.03*want }

func curesText(s *spec.Scenario, r *Result) (text string) {
	for _, cure := range Cures(s, r) {
		text += strings.NewReplacer(ofBrokers, "", ofOrders, "").Replace(fmt.Sprint(cure.Changes))
	}
	return text
}

// Goal: the disks of a tiered topic hold its local retention, with six minutes until the next deletion, and the store holds the rest.
func TestTieredBytes(t *testing.T) {
	for settings, want := range map[string]struct{ localGB, remoteGB float64 }{
		"":                     {40, 25_920},
		"workload.average=25%": {40, 6480}, // the hour may lie in the peak
		"workload.average=25% " + ofOrders + "local.retention.ms=36h":             {432, 6480},
		ofOrders + "local.retention.bytes=1000000000":                             {10.2, 25_920},
		ofOrders + "local.retention.ms=1s":                                        {4.5, 25_920}, // a segment waits 30 s for its upload
		ofOrders + "retention.ms=-1":                                              {40, 155_520},
		"topics.orders.history={size:5TB,age:5d} " + ofOrders + "retention.ms=5d": {42, 5000},
	} {
		fields := strings.Fields(settings)
		for i := range fields {
			fields[i] = strings.ReplaceAll(fields[i], ":", ": ")
		}
		s := tieredShop(t, fields...)
		local, remote := float64(Kept(s)["orders"])/1e9, TierOf(s, &s.Topics[0]).Remote/1e9
		if !isAbout(local, want.localGB) || !isAbout(remote, want.remoteGB) {
			t.Errorf("%q: %g GB are local, and %g GB remote", settings, local, remote)
		}
	}
}

// Goal: the store can be down until the records of the outage fill the disks, and the uploads must then gain on the load.
func TestStoreOutage(t *testing.T) {
	const quota, bandwidth = ofBrokers + CopyQuota + "=", "cluster.object_store.bandwidth="
	for settings, want := range map[string]struct {
		failure        Failure
		hours, catchUp float64
		cures          string
	}{
		"":                                 {hours: 9.9, catchUp: 2160},
		ofOrders + "local.retention.ms=9h": {hours: 9.9, catchUp: 2160}, // the uploaded hours leave the disks meanwhile
		ofOrders + "remote.copy.lag.ms=1h": {hours: 8.9, catchUp: 2160},
		"workload.average=25%":             {hours: 27.9, catchUp: 2160},
		"cluster.disks.capacity=230GB":     {hours: 6.3, catchUp: 2160},
		"cluster.disks.capacity=210GB":     {OutageFills, 5.7, 0, "[cluster.disks.capacity=260GiB]"},
		quota + "5000000":                  {hours: 9.9, catchUp: 43_200},
		quota + "3000000":                  {UploadsBehind, 9.9, 0, "[" + CopyQuota + "=6700000][" + CopyQuota + "=14000000]"},
		quota + "3000000 cluster.brokers.machine=kafka.m5.large":            {UploadsBehind, 9.9, 0, ""},
		quota + "9000000 topics.orders.partitions=1 cluster.managed_by=msk": {UploadsBehind, 9.9, 0, ""},
		bandwidth + "1500kB": {UploadsBehind, 9.9, 0, ""},
		bandwidth + "3MB " + ofBrokers + copierThreads + "=1": {UploadsBehind, 9.9, 0, "[" + copierThreads + "=3][" + copierThreads + "=5]"},
		"cluster.disks.bandwidth=13MB":                        {NeverEnds, 9.9, 0, ""},
	} {
		s := tieredShop(t, strings.Fields(settings)...)
		r := assess(t, uploading(100e6).run, s, Options{Drills: []Drill{StoreOutage}, Gain: 100e6}).Results[0]
		hours := *r.Outage.FullInSeconds / 3600
		hasVerdict := r.Failure == want.failure && (r.Status == Passed) == (want.failure == "")
		if !hasVerdict || !isAbout(hours, want.hours) || !isAbout(r.Seconds, want.catchUp) || curesText(s, &r) != want.cures {
			t.Errorf("%q: %s after %g h, caught up in %g s, with the cures %s. %s", settings, r.Status, hours, r.Seconds, curesText(s, &r), r.Why)
		}
	}
	if r := assess(t, uploading(0).run, tieredShop(t), Options{Drills: []Drill{StoreOutage}}).Results[0]; r.Failure != NeverEnds {
		t.Errorf("uploads that gain nothing: %s", r.Status)
	}
}

// Goal: uploads that a run has simulated whole take the time of that run, and disks that never fill have no time.
func TestStoreOutageWithoutProjection(t *testing.T) {
	s := tieredShop(t, "cluster.disks.bandwidth=13MB", "cluster.disks.capacity=400TB", "workload.average=10%")
	r := assess(t, uploading(10e9).run, s, Options{Drills: []Drill{StoreOutage}, Gain: 10e9}).Results[0]
	const want = "After an outage of 6 h, the uploads catch up in "
	if text := r.OutageText(); r.Status != Passed || r.Seconds > 30 || !strings.HasPrefix(text, want) || !strings.Contains(text, "simulated") {
		t.Errorf("%s after %g s. %s %s", r.Status, r.Seconds, r.Why, text)
	}
}

// Goal: a quota on the uploads is a cure that an operator sets while the brokers run, so simrun size tries it before larger machines.
func TestCopyQuotaIsDynamic(t *testing.T) {
	cures := copyQuotas(tieredShop(t), &Result{Bytes: 1e11, BytesPerSecond: 100e6, inflow: 10e6})
	if len(cures) == 0 || !cures[0].IsDynamic {
		t.Errorf("%+v", cures)
	}
}

// Goal: a quota that only the grown load exceeds fails the drill of growth.
func TestUploadsLimitGrowth(t *testing.T) {
	for quota, want := range map[string]Failure{"3500000": UploadsBehind, "4100000": ""} {
		s := tieredShop(t, ofBrokers+CopyQuota+"="+quota)
		if r := assess(t, formula{sample: calm}.run, s, Options{Drills: []Drill{Growth}}).Results[0]; r.Failure != want {
			t.Errorf("%s: %s %s", quota, r.Status, r.Why)
		}
	}
}

// Goal: no cure enlarges the disks for the total retention of a tiered topic.
func TestTieredDisksAreCuredLocally(t *testing.T) {
	const keepsAll, grows = ofOrders + "local.retention.ms=null", " cluster.disks.capacity=500GB workload.growth=10%"
	for settings, want := range map[string]string{
		keepsAll + " cluster.disks.capacity=1TB": "[local.retention.ms=43200000]",
		keepsAll:                                 "[local.retention.ms=43200000 cluster.disks.capacity=510GiB]",
		keepsAll + grows:                         "[local.retention.ms=43200000 cluster.disks.capacity=900GiB]",
		ofOrders + "local.retention.ms=1d":       "[cluster.disks.capacity=1020GiB]",
		"cluster.disks.capacity=30GB":            "[cluster.disks.capacity=260GiB]",
	} {
		s := tieredShop(t, strings.Fields(settings)...)
		a := assess(t, uploading(100e6).run, s, Options{Drills: []Drill{DiskSpace, StoreOutage}})
		if got := curesText(s, a.Of(DiskSpace)); got != want || a.Of(StoreOutage).Status != Undecided {
			t.Errorf("%q: the cures are %s, and the outage is %s", settings, got, a.Of(StoreOutage).Status)
		}
	}
}

// Goal: in the simulator, an empty broker copies only the local hour, and the other drills feel the limits of the store.
func TestTieredDrillsInTheSimulator(t *testing.T) {
	run := func(d Drill, settings ...string) Result {
		return assess(t, runner.Run, tieredShop(t, settings...), Options{Drills: []Drill{d}, Models: OnlySmall}).Results[0]
	}
	// Six partitions upload at most 60 MB/s, of which the load takes 10.
	r := run(StoreOutage, "cluster.object_store.bandwidth=10MB")
	if r.Status != Passed || r.BytesPerSecond < 40e6 || r.BytesPerSecond > 55e6 {
		t.Errorf("the uploads gain %g bytes a second: %s %s", r.BytesPerSecond, r.Status, r.Why)
	}
	t.Run("old records", func(t *testing.T) {
		testtier.Long(t)
		if r := run(Rebuild); r.Status != Passed || !isAbout(float64(r.Bytes), 36.3e9) {
			t.Errorf("the rebuild copies %d bytes: %s %s", r.Bytes, r.Status, r.Why)
		}
		if r := run(Rebuild, ofBrokers+"follower.fetch.last.tiered.offset.enable=true"); r.Status != Passed || r.Bytes > 1e9 {
			t.Errorf("with KIP-1023 the rebuild copies %d bytes: %s %s", r.Bytes, r.Status, r.Why)
		}
		if r := run(Backfill); r.Status != Passed || !r.FromStore || !isAbout(float64(r.Bytes), 108e9) {
			t.Errorf("the backfill reads %d bytes: %s %s", r.Bytes, r.Status, r.Why)
		}
		const slow = ofBrokers + fetchQuota + "=2000000"
		if r := run(Backfill, slow); r.Failure != NeverEnds || !strings.HasPrefix(curesText(tieredShop(t, slow), &r), "["+fetchQuota+"=14") {
			t.Errorf("a backfill below a quota: %s %s", r.Status, r.Why)
		}
	})
}

// Goal: the disks need room for a whole segment of each partition beyond its retention, with and without tiering.
func TestPartitionsRollTogether(t *testing.T) {
	const want = 6*(4e9+1e9) + 3.6e9 // the last is written between two deletions
	const bySize = "retention.bytes=4000000000"
	for _, limit := range []string{"local." + bySize, "remote.storage.enable=false " + ofOrders + bySize} {
		s := tieredShop(t, strings.Fields(ofOrders+"segment.bytes=1000000000 "+ofOrders+limit)...)
		if got := float64(Kept(s)["orders"]); !isAbout(got, want) {
			t.Errorf("%s: %g bytes", limit, got)
		}
	}
}

// Goal: in a drill, leaders upload at once, and an empty follower copies the whole history, also with KIP-1023.
func TestDrillUploadsOften(t *testing.T) {
	s := tieredShop(t, ofBrokers+"follower.fetch.last.tiered.offset.enable=true")
	uploadOften(s)
	reloaded, err := spec.Load(spec.Marshal(s), "drill.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []*spec.Scenario{s, reloaded} {
		if tiering := s.Cluster.Brokers.Settings.Tiering; tiering.FollowerSkipsUploaded || tiering.TaskIntervalMillis != 1000 {
			t.Errorf("%+v", tiering)
		}
	}
}

// Goal: the cure for full disks takes the drill's figure without tiering, and leaves room for an outage of the store with tiering.
func TestMoreSpaceDependsOnTiering(t *testing.T) {
	const needed = 50e12
	full := &Result{Disk: &Disk{NeededBytes: needed}}
	plain, tiered := load(t, shop), tieredShop(t)
	if got, want := fmt.Sprint(moreSpace(plain, full)[0].Changes), fmt.Sprint(largerDisks(plain, needed)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := fmt.Sprint(moreSpace(tiered, full)[0].Changes); got == fmt.Sprint(largerDisks(tiered, needed)) {
		t.Errorf("the tiered cluster gets %s", got)
	}
}
