package advice

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// variantOf loads the source with some changes.
func variantOf(t *testing.T, changes string) *spec.Scenario {
	t.Helper()
	var settings []yamltree.Setting
	for _, change := range changesOf(changes) {
		settings = append(settings, yamltree.Setting(change))
	}
	text, err := spec.Apply([]byte(source), "shop.yaml", settings)
	if err != nil {
		t.Fatal(err)
	}
	s, err := spec.Load(text, "shop.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Goal: each weakness is found by its own safeguard and by no other, with the value that the user has now.
func TestEachWeaknessHasOneSafeguard(t *testing.T) {
	const (
		zooKeeper  = "cluster.release=3.6 cluster.metadata=zookeeper "
		oldPython  = shop + "client=kafka-python@2.0 " + shop + "config.acks=all "
		sixBrokers = "cluster.brokers.count=6 "
	)
	for base, want := range map[string]string{
		"":                "",
		"cluster.zones=2": "few-zones=2 controller-zones=2",
		"cluster.zones=1": "one-zone=1",
		"cluster.zones=1 cluster.brokers.racks=false":     "one-zone=1", // racks cannot help in one zone
		"cluster.controllers.nodes=[a,b]":                 "controllers=2 controller-zones=2",
		zooKeeper:                                         "",
		zooKeeper + "cluster.controllers.nodes=[a,b]":     "zookeeper-servers=2 controller-zones=2",
		sixBrokers + "cluster.offsets_replicas=[[1,2,3]]": "",
		sixBrokers + "cluster.offsets_replicas=[[1,4,2]]": "placement=",
		shop + "config.enable.idempotence=false":          "idempotence=false",
		oldPython + shop + "config.retries=3":             "in-flight=5",
		oldPython + shop + "config.retries=0":             "",
		oldPython + shop + "config.retries=3 " + shop + "config.max_in_flight_requests_per_connection=1": "",
		shop + "client=kafkajs": "",
		"topics.orders.config.unclean.leader.election.enable=true": "unclean-election=true",
	} {
		s := variantOf(t, base)
		var got []string
		for id, find := range finders {
			for _, found := range find(&setting.Files{Source: s}, s) {
				got = append(got, id+"="+found.Value)
			}
		}
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(strings.FieldsSeq(want))) {
			t.Errorf("%s: got %q, want %s", base, got, want)
		}
	}
}

// Goal: a producer with too few retries gets the values of its own library only, the mildest first and each once.
func TestRetriesFollowTheLibrary(t *testing.T) {
	for base, want := range map[string]string{
		shop + "config.retries=3": "[[2147483647]]",
		shop + "client=kafkajs":   "[[5 10 15]]",
		shop + "client=sarama":    "[[10 20 50 100 200 500 1000]]",
	} {
		s := variantOf(t, base)
		var got [][]string
		for _, r := range remedies() {
			if r.ID == "retries" && len(r.find(nil, s)) > 0 {
				got = append(got, append(slices.Clip(r.milder), r.Value))
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", base, got, want)
		}
	}
}

// Goal: the cure for an operator's action has the rule and the value of its own remedy.
func TestRemedyNamed(t *testing.T) {
	if r := remedyNamed("wait_for"); r.Rule != "wait_for" || r.Value != spec.WaitForInSync {
		t.Errorf("%+v", r.Remedy)
	}
}
