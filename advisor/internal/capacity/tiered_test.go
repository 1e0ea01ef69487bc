package capacity

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: the total retention of a tiered cluster neither fails nor passes a drill, and leads to no cure.
func TestTieredRetentionDecidesNothing(t *testing.T) {
	for _, disk := range []string{"1GB", "100TB"} {
		s := load(t, shop, "cluster.tiered=true", "cluster.disks.capacity="+disk, "topics.orders={ partitions: 6, replication.factor: 3 }")
		for _, d := range []Drill{DiskSpace, Rebuild, Backfill, StoreOutage} {
			r := assess(t, nil, s, Options{Drills: []Drill{d}}).Results[0]
			if r.Status != Undecided || r.Title == "" || !strings.Contains(r.Why, "tiered storage") || Cures(s, &r) != nil {
				t.Errorf("%s on %s: %+v", d, disk, r)
			}
		}
	}
}

// Goal: a history is what the brokers hold, so a tiered cluster is still rebuilt with it.
func TestTieredHistoryIsLocal(t *testing.T) {
	s := load(t, shop, "cluster.tiered=true", "topics.orders={ partitions: 6, replication.factor: 3, history: 10GB }")
	bytes, _, err := (&assessor{stated: s}).retainedLocally()
	if err != nil || bytes["orders"] != 10e9 {
		t.Error(bytes, err)
	}
}

// Goal: an empty follower skips the uploaded segments only in a release that has KIP-1023.
func TestOlderFollowerCopiesTheLocalLog(t *testing.T) {
	for release, skips := range map[string]bool{"4.2": false, "4.3": true} {
		s := tieredShop(t, ofBrokers+"follower.fetch.last.tiered.offset.enable=true", "cluster.release="+release)
		bytes, _, err := (&assessor{Options: Options{Headroom: 1}, stated: s}).copiedByFollower()
		if err != nil || (bytes["orders"] < 30e9) != skips {
			t.Errorf("Kafka %s copies %g bytes: %v", release, bytes["orders"], err)
		}
	}
}

// Goal: without a selection, only a tiered cluster gets the drill of the store.
func TestOnlyTieredClustersLoseTheirStore(t *testing.T) {
	for s, want := range map[*spec.Scenario]bool{load(t, shop): false, load(t, shop, "cluster.tiered=true"): true, tieredShop(t): true} {
		if a := assess(t, formula{sample: calm}.run, s, Options{}); (a.Of(StoreOutage) != nil) != want || a.Of(Reassign) != nil {
			t.Errorf("want the drill: %t, got %+v", want, a.Results)
		}
	}
}

// Goal: 10 MB/s close a segment of 100 MB every ten seconds, and a topic without tiering has nothing in the store.
func TestRateOfUploads(t *testing.T) {
	tiered, local := tieredShop(t), load(t, shop)
	if got := TierOf(tiered, &tiered.Topics[0]).Segments; !isAbout(got, 0.1) {
		t.Errorf("%g uploads a second", got)
	}
	if got := TierOf(local, &local.Topics[0]); got != (Tier{}) {
		t.Errorf("%+v", got)
	}
}

// Goal: every drill is known as a loss of brokers, as long work, as both or as neither. That decides its seeds.
func TestKindOfEveryDrill(t *testing.T) {
	want := map[Drill][2]bool{
		DiskSpace: {}, Peak: {}, Growth: {}, ZoneLost: {true, false}, Rebuild: {true, true},
		Backfill: {false, true}, Reassign: {false, true}, StoreOutage: {false, true},
	}
	for _, d := range Drills() {
		if kind, isListed := want[d]; !isListed || kind != [2]bool{d.LosesBrokers(), d.IsWork()} {
			t.Errorf("%s loses brokers: %t, is work: %t", d, d.LosesBrokers(), d.IsWork())
		}
	}
}

// Goal: a retention counts in full, however long it takes to fill, on the disks, in their cure and in the store. A day has 864 GB.
func TestLongRetention(t *testing.T) {
	const forEver = "retention.ms=-1 " + ofOrders
	for retention, days := range map[string]float64{
		"retention.ms=730d": 730, "retention.ms=7300d": 7300, "retention.ms=7301d": 180, "retention.ms=-1": 180,
		forEver + "retention.bytes=144TB": 1000, forEver + "retention.bytes=288TB": 180,
	} {
		settings, want := strings.Fields(ofOrders+retention), days*864e9
		local, tiered := load(t, shop, append(settings, "cluster.disks.capacity=1TB")...), tieredShop(t, settings...)
		disk := assess(t, nil, local, Options{Drills: []Drill{DiskSpace}}).Results[0].Disk
		for _, got := range []float64{float64(Kept(local)["orders"]), float64(disk.NeededBytes), TierOf(tiered, &tiered.Topics[0]).Remote} {
			if !isAbout(got, want) || GrowsForEver(tiered, &tiered.Topics[0]) != (days == 180) {
				t.Errorf("%s: got %g bytes, want %g", retention, got, want)
			}
		}
	}
}
