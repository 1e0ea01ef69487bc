package advice

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: every safeguard of the table has the code that finds its settings, and all such code has a safeguard.
func TestEverySafeguardHasAFinder(t *testing.T) {
	unused := maps.Clone(finders)
	for _, r := range remedies() {
		delete(unused, r.ID)
		if (r.Order > 0) != (r.find != nil) || r.Order > 0 && r.Value == "" || !slices.Contains([]string{"", "cluster", "topic"}, r.Raises) {
			t.Errorf("%s needs an order, a value and either raises or a finder, or else none of them", r.ID)
		}
	}
	s := newFixture(t, "").base.Scenario
	numbers := map[string]func(string) (int64, bool){"cluster": s.Cluster.Brokers.Settings.Number, "topic": s.Topics[0].Settings.Number}
	for _, row := range tuning.Documented() {
		for _, r := range row.Remedies {
			if number := numbers[r.Raises]; number != nil {
				if _, has := number(row.Names[0]); !has {
					t.Errorf("%s raises %s, which is no whole-number property of a %s", r.Rule, row.Names[0], r.Raises)
				}
			}
		}
	}
	for id := range unused {
		t.Errorf("no row has the remedy %s", id)
	}
}

// Goal: a scenario gets exactly the safeguards that it lacks, each with the value that Kafka's manual advises.
func TestSafeguards(t *testing.T) {
	const (
		brokers, orders = "cluster.brokers.", "topics.orders."
		reader          = "workload.consumers=[{\"name\":\"r\",\"group\":\"g\",\"topic\":\"orders\"}] " +
			"workload.consumers.r.config.auto.offset.reset="
		twoBrokers = brokers + "count=2 " + orders + "replication.factor=2 " + brokers + "config.offsets.topic.replication.factor=2"
	)
	for base, want := range map[string]string{
		"": "",
		twoBrokers: "brokers from 2 to 3; zones from 2 to 3; replication-factor replication.factor=3; " +
			"offsets-replication-factor offsets.topic.replication.factor=3",
		"cluster.zones=1": "zones from 1 to 3; controller-zones from 1 to 3",
		"cluster.zones=1 cluster.managed_by=compose": "",
		"cluster.controllers.count=1":                "controllers from 1 to 3",
		"cluster.controllers.nodes=[a,a,b,b]":        "controller-zones from 2 to 3",
		brokers + "racks=false":                      "racks racks=true",
		brokers + "ephemeral=true":                   "ephemeral-storage ephemeral=false",
		"cluster.controllers.ephemeral=true":         "ephemeral-storage ephemeral=false",
		"cluster.managed_by=statefulset":             "roll-waits-for-ready managed_by=null",
		orders + "replication.factor=2":              "replication-factor replication.factor=3",
		orders + "config.min.insync.replicas=1":      "min-insync-replicas min.insync.replicas=2",
		orders + "config.min.insync.replicas=3":      "no-spare-replica min.insync.replicas=2",
		shop + "one_bootstrap=true":                  "bootstrap-servers one_bootstrap=false",
		shop + "new_clients.rate=5/s":                "new-clients new_clients=null",
		shop + "config.acks=1":                       "acks acks=all",
		shop + "config.enable.idempotence=false":     "idempotence enable.idempotence=true",
		shop + "config.retries=999":                  "retries retries=2147483647",
		shop + "config.retries=1000":                 "",
		shop + "client=kafkajs":                      "retries retry.retries=15",
		reader + "latest":                            "offset-reset auto.offset.reset=earliest",

		brokers + "count=6 " + orders + "replicas=[[1,4,2]]":         "placement replicas=null",
		orders + "config.unclean.leader.election.enable=true":        "unclean-election unclean.leader.election.enable=false",
		reader + "earliest " + orders + "config.retention.ms=600000": "retention retention.ms=86400000",
		reader + "earliest " + orders + "config.retention.ms=600001": "",
		brokers + "config.transaction.state.log.min.isr=3":           "no-spare-replica transaction.state.log.min.isr=2",
		brokers + "config.transaction.state.log.replication.factor=2": "transactions-replication-factor " +
			"transaction.state.log.replication.factor=3",
		brokers + "config.rlmm.config.remote.log.metadata.topic.replication.factor=2": "remote-metadata-replication-factor " +
			"rlmm.config.remote.log.metadata.topic.replication.factor=3",
	} {
		f := newFixture(t, base)
		var got []string
		for _, treatment := range f.Safeguards(f.base, true).Treatments {
			first := treatment.Changes()[0]
			change := reports.PropertyOf(first.Path) + "=" + first.Value
			if strings.HasPrefix(change, "nodes=") { // package setting tests how a number becomes a layout
				change = "from " + treatment.Settings[0].Value + " to " + treatment.remedy.Value
			}
			got = append(got, treatment.Rule+" "+change)
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%s: got %q, want %s", base, got, want)
		}
	}
	if f := newFixture(t, "cluster.controllers.count=1"); len(f.Safeguards(f.base, false).Treatments) > 0 {
		t.Error("more machines are a safeguard although the search may add no capacity")
	}
}

// Goal: a part of a treatment changes only its own topic, whatever dots the names have.
func TestPartOfATreatment(t *testing.T) {
	f := newFixture(t, `topics={"orders":{"partitions":1,"replication.factor":2},`+
		`"app.config":{"partitions":1,"replication.factor":2,"replicas":[[1,2]]}}`)
	whole := f.Safeguards(f.base, true).Treatments[0]
	for i, want := range []string{
		"[topics.orders.replication.factor=3]", "[topics.app.config.replication.factor=3 topics.app.config.replicas=null]",
	} {
		if got := fmt.Sprint(whole.Part(whole.Settings[i : i+1]).Changes()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
