package fidelity_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/fidelity"
	"github.com/windtunnel/windtunnel/internal/check/history/historytest"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/reports"
)

func isDoubtedFor(id string, s *plan.Cluster, r *reports.Result) bool {
	return slices.ContainsFunc(fidelity.Doubts(s, r), func(d reports.Reason) bool { return strings.Contains(d.Text, "add "+id+" to") })
}

// Goal: history that a mirror is taken to have copied is a doubt exactly if its three replicas exceed the three brokers' disks.
func TestHistoryThatCannotFit(t *testing.T) {
	for _, c := range []struct {
		size, disks, startAt string
		want                 bool
	}{
		{"11GB", "capacity: 10GB", "null", true},
		{"10GB", "capacity: 10GB", "null", false},
		{"11GB", "capacity: 10GB, count: 2", "null", false},
		{"11GB", "", "null", false},
		{"11GB", "capacity: 10GB", "0s", false},
	} {
		s := historytest.NewMirrored(t, "topics.orders.history={ age: 1h, size: "+c.size+" }", "clusters.standby.disks={ "+c.disks+" }",
			"mirrors.mm2.start_at="+c.startAt).Standby.Plan
		if isDoubtedFor("copied-history", s, new(reports.Result)) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

// Goal: the doubts that follow from a scenario's keys need all of those keys.
func TestDoubtsByKeys(t *testing.T) {
	const (
		shop, reader = "workload.producers.shop.", "workload.consumers.reader."
		perRecord    = shop + "new_clients={ per: record }"
		latency      = "expect.thresholds.produce_latency="
		pause        = "timeline=[{ at: 1s, for: 1s, fault: pause, target: one }]"
		lowQuota     = "timeline=[{ at: 1s, operator: alter_quota, quota: { client: reader, consumer_byte_rate: 1kB } }]"
	)
	for _, c := range []struct {
		id      string
		changes []string
		want    bool
	}{
		{"client-start", []string{perRecord, latency + "p99<50ms"}, true},
		{"client-start", []string{perRecord, pause, "expect.during_fault.produce_latency=p99<50ms"}, true},
		{"client-start", []string{perRecord, latency + "p99>50ms"}, false},
		{"client-start", []string{perRecord, `expect.thresholds.produce_errors="<5"`}, false},
		{"client-start", []string{shop + "new_clients={ rate: 1/s }", latency + "p99<50ms"}, false},
		{"kafkajs-codecs", []string{reader + "client=kafkajs", reader + "config={}", shop + "config.compression.type=lz4"}, true},
		{"fetch-above-quota", []string{lowQuota}, true},
		{"fetch-above-quota", []string{lowQuota, "cluster.brokers.config.quota.window.size.seconds=2"}, false},
		{"fetch-above-quota", []string{lowQuota, "cluster.behavior=windtunnel"}, false},
		{"fetch-above-quota", []string{pause, "quotas=[{ client: reader, consumer_byte_rate: 1MB }]"}, false},
		{"failed-logins", []string{
			"timeline=[{ at: 1s, for: 1s, fault: auth, target: { clients: [shop] } }, { at: 5s, for: 1s, fault: pause, target: one }]",
		}, false},
	} {
		if isDoubtedFor(c.id, historytest.New(t, c.changes...).Plan, new(reports.Result)) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

// Goal: only the exit of the application itself shows that Kafka Streams has noticed its new partitions.
func TestExitOfAnotherProcess(t *testing.T) {
	s := historytest.New(t, "timeline=[{ at: 1s, operator: add_partitions, topic: orders, partitions: 3 }]",
		"workload.consumers=[{ name: plain, group: p, topic: orders }, "+
			"{ name: app, client: kafka-streams, group: g, topic: orders, state: 1MB }]")
	for node, want := range map[string]bool{"broker-1": true, "plain-1": true, "app-1": false} {
		if isDoubtedFor("unnoticed-partitions", s.Plan, &reports.Result{Halts: []reports.Halt{{Node: node}}}) != want {
			t.Errorf("after an exit of %s, want a doubt: %v", node, want)
		}
	}
}
