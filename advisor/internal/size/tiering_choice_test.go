package size

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func tieringSizer(s *spec.Scenario, service string) *sizer {
	return must(newSizer(&toy{}, s, withTiering(quickly(Options{IsNew: true, Service: service}))))
}

// Goal: a topic is tiered if that frees more than its share of 1 % of all data. The first topic holds 720 hours of 1 MB/s, so that
// share is 3.6 hours, and the brokers keep 12 hours.
func TestWhichTopicsAreTiered(t *testing.T) {
	for settings, want := range map[string]bool{
		"retention.ms=12h": false, "retention.ms=15h": false, "retention.ms=17h": true, "cleanup.policy=compact": false,
	} {
		for _, average := range []string{"100%", "99%"} {
			s := smallWith("topics.events.config.retention.ms=30d", "workload.average="+average,
				"topics.other={ partitions: 3, replication.factor: 3, config: { segment.bytes: 1048576 } }", "topics.other.config."+settings,
				"workload.producers=[{ name: p, topic: events, rate: 1000/s, message_size: 1000B }, "+
					"{ name: q, topic: other, rate: 1000/s, message_size: 1000B, keys: uniform }]")
			tiered := tieringSizer(s, "ec2").firstSearch().demand.tiered.scenario
			if !tiered.Topic("events").Settings.Uploads() || tiered.Topic("other").Settings.Uploads() != want {
				t.Errorf("%s at a mean load of %s: the small topic is tiered: %t", settings, average, !want)
			}
		}
	}
	if d := tieringSizer(smallWith("topics.events.config.retention.ms=12h"), "ec2").firstSearch().demand; d.tiered != nil {
		t.Errorf("no topic is worth tiering, and yet: %v", d.tiered.tieringChanges)
	}
}

// Goal: a cluster that has tiered storage keeps its brokers' properties, whatever its release. Prices without a store tier nothing.
func TestPlatformsWithTiering(t *testing.T) {
	s := smallWith("topics.events.config.retention.ms=30d", "cluster.release=3.8", brokerConfig+capacity.TieringSwitch+"=true")
	z := tieringSizer(s, "ec2")
	if changes := fmt.Sprint(z.firstSearch().demand.tiered.tieringChanges); strings.Contains(changes, brokerConfig) {
		t.Error(changes)
	}
	z.service = &price.Service{}
	wantText(t, z.whyNoTiering(), "object_store")
}

// Goal: the store holds what a measured topic has beyond its load's arithmetic, and the demand without tiering stays as it was.
func TestMeasuredHistoryMovesToTheStore(t *testing.T) {
	remoteOf := func(history string) float64 {
		s := smallWith("topics.events.config={ retention.ms: 10d }", "cluster.disks.capacity=4TB", "topics.events.history="+history)
		d := tieringSizer(s, "ec2").firstSearch().demand
		if d.remote["events"] != 0 {
			t.Errorf("%g bytes are remote without tiering", d.remote["events"])
		}
		return d.tiered.remote["events"]
	}
	if plain, measured := remoteOf("null"), remoteOf("{ size: 2TB, age: 10d }"); plain > 1e12 || measured < 1.9e12 {
		t.Errorf("the store holds %g bytes, and %g with a history of 2 TB", plain, measured)
	}
}

// Goal: the requests to the store are one for each 5 MiB of the mean load, and four more for each segment.
func TestPutsOfTheStore(t *testing.T) {
	s := tieredToday("workload.average=50%")
	d := newDemand(s)
	want := 4*capacity.TierOf(s, &s.Topics[0]).Segments + d.written["events"]/2/(5<<20)
	if got := tieringSizer(s, "msk").storeUsage(d).Puts; math.Abs(got/want-1) > 0.001 {
		t.Errorf("%g puts a second, want %g", got, want)
	}
}

// Goal: tiered clusters become candidates exactly if the cheapest of them saves 2 %.
func TestTieringMustSaveTwoPercent(t *testing.T) {
	x := tieringSizer(smallWith("topics.events.config.retention.ms=30d"), "ec2").firstSearch()
	for factor, want := range map[float64]bool{1.01: false, 1.03: true} {
		other := &search{sizer: x.sizer, demand: x.demand, candidates: []*candidate{{cost: factor * x.candidates[0].cost}}}
		if other.addTieredCandidates(); slices.ContainsFunc(other.candidates, func(c *candidate) bool { return c.addsTiering }) != want {
			t.Errorf("if the plain cluster costs %g times as much, tiering is tried: %t", factor, !want)
		}
	}
}

// Goal: the row of Express brokers keeps to the most brokers that the user allows, and says what limits three brokers.
func TestMostExpressBrokers(t *testing.T) {
	express := func(l Load, most int) *Cluster {
		return must(find(&toy{}, stated(l), quickly(Options{IsNew: true, OnlyEstimate: true, MaxBrokers: most}))).Express
	}
	for most, want := range map[int]int{6: 6, 5: 3} {
		if c := express(Load{Bytes: 1e6, Partitions: 1500}, most); c.Brokers != want {
			t.Errorf("at most %d brokers: %+v", most, c)
		}
	}
	if c := express(Load{Bytes: 1e6}, 0); c.LimitedBy != byReplicas {
		t.Errorf("%+v", c)
	}
}

// Goal: the mean load decides what a topic would keep on the brokers. At half of the peak, 15 hours less 12 are worth tiering
// beside a topic of 10 days.
func TestMeanLoadDecidesTiering(t *testing.T) {
	s := smallWith("topics.events.config.retention.ms=10d", "workload.average=50%",
		"topics.other={ partitions: 3, replication.factor: 3, config: { segment.bytes: 1048576, retention.ms: 15h } }",
		"workload.producers=[{ name: p, topic: events, rate: 1000/s, message_size: 1000B }, "+
			"{ name: q, topic: other, rate: 1000/s, message_size: 1000B, keys: uniform }]")
	if !tieringSizer(s, "ec2").firstSearch().demand.tiered.scenario.Topic("other").Settings.Uploads() {
		t.Error("the small topic is not tiered")
	}
}

// Goal: a topic gets no properties if it is shorter than the local retention, and a compacted topic is never named as tiered.
func TestTopicsThatCannotBeTiered(t *testing.T) {
	s := smallWith("topics.events.config.retention.ms=12h")
	if got := tieringSizer(s, "ec2").tieringOf(s.Topic("events")); got != nil {
		t.Errorf("a topic of 12 hours gets %v", got)
	}
	s = smallWith("topics.events.config={ cleanup.policy: compact }", "topics.events.history={ size: 100GB, age: 30d }",
		"cluster.disks.capacity=4TB", "workload.producers.0.keys=uniform")
	if d := tieringSizer(s, "ec2").firstSearch().demand; d.tiered != nil {
		t.Errorf("a compacted topic is tiered with %v", d.tiered.tieringChanges)
	}
}

// Goal: today's release does not rule tiering out for a cluster that has to be built again on another service.
func TestMigrationMayUseTiering(t *testing.T) {
	s := smallWith("cluster.release=3.7", "cluster.managed_by=msk")
	z := must(newSizer(&toy{}, s, withTiering(quickly(Options{Service: "ec2"}))))
	if why := z.whyNoTiering(); why != "" || !z.isMigration() {
		t.Error(why)
	}
}
