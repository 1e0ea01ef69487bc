package cause_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

func candidatesOf(t *testing.T, text string) []reports.Candidate {
	t.Helper()
	out, err := runner.Run(scenariotest.Parse(t, text), runner.Options{Seed: 1})
	if err != nil || out.Result.Verdict != reports.Fail {
		t.Fatalf("%v, %+v", err, out)
	}
	return out.Candidates
}

// Goal: the loader accepts every step of every candidate, with each kind of client.
func TestEveryCandidateLoads(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	text := apply(t, base, "duration=15s", "cluster.zones=[a, b, c]", producer+"transaction=1s", during+"produce_unavailability=max<=1s",
		"workload.consumers=[{ name: old, group: old, topic: orders, processing_time: 1ms }, "+
			"{ name: new, group: new, topic: orders, config: { group.protocol: consumer } }, { name: queue, group: queue, topic: orders, share: true }]",
		"timeline=[{ at: 5s, for: 3s, fault: power_loss, target: { node: broker-1 } }]")
	candidates := candidatesOf(t, text)
	if len(candidates) < 40 {
		t.Errorf("only %d candidates", len(candidates))
	}
	for _, c := range candidates {
		for _, step := range c.Steps {
			var settings []yamltree.Setting
			for _, change := range step.Changes {
				settings = append(settings, yamltree.Setting(change))
			}
			if _, err := spec.Apply([]byte(text), "candidate.yaml", settings); err != nil {
				t.Errorf("%v: %v", step.Changes, err)
			}
		}
	}
}

// Goal: a timeout that expired during the symptom comes before those that were only consulted.
func TestCandidatesComeFromTheRun(t *testing.T) {
	t.Parallel()
	candidates := candidatesOf(t, apply(t, base, producer+"config={ request.timeout.ms: 1000, delivery.timeout.ms: 3000 }", during+"produce_errors=\"==0\"",
		"timeline=[{ at: 2s, for: 6s, fault: pause, target: { node: broker-1 } }]"))
	groundsOf := func(name string) reports.Grounds {
		i := slices.IndexFunc(candidates, func(c reports.Candidate) bool { return c.Name == name })
		if i < 0 {
			t.Fatalf("%s is no candidate", name)
		}
		return candidates[i].Grounds
	}
	if met, consulted := groundsOf("delivery.timeout.ms"), groundsOf("num.replica.fetchers"); met > reports.GroundsMet || consulted != reports.GroundsConsulted {
		t.Errorf("grounds %d and %d", met, consulted)
	}
	if slices.ContainsFunc(candidates, func(c reports.Candidate) bool { return c.Name == "buffer.memory" }) {
		t.Error("buffer.memory is a candidate, although it never bound")
	}
}

// Goal: franz-go waits for the sum of two timeouts, so a cause that names one of them blames both.
func TestBothPartsOfATimeoutAreBlamed(t *testing.T) {
	t.Parallel()
	candidates := candidatesOf(t, apply(t, base, "duration=40s", producer+"client=franz-go",
		during+"produce_unavailability=max<=12s", "timeline=[{ at: 5s, for: 30s, fault: power_loss, target: { leader_of: orders/0 } }]"))
	for _, name := range []string{"RequestTimeoutOverhead", "ProduceRequestTimeout"} {
		if !slices.ContainsFunc(candidates, func(c reports.Candidate) bool { return c.Name == name && c.Grounds == reports.GroundsBlamed }) {
			t.Errorf("%s is not blamed", name)
		}
	}
}

// Goal: more brokers are no cure for a crash. They would only move the partitions away from the broker that crashes.
func TestMoreBrokersNeedAShortage(t *testing.T) {
	t.Parallel()
	text := apply(t, base, during+"produce_unavailability=max<=1s", "timeline=[{ at: 2s, for: 6s, fault: kill, target: { node: broker-1 } }]")
	candidates := candidatesOf(t, text)
	addsBrokers := func(c reports.Candidate) bool {
		return c.Name == "count" && strings.HasPrefix(c.Steps[0].Changes[0].Path, "cluster.")
	}
	if len(candidates) == 0 || slices.ContainsFunc(candidates, addsBrokers) {
		t.Errorf("%+v", candidates)
	}
}

// Goal: two settings that help only together are one candidate, which a search may try.
func TestPairsOfSettings(t *testing.T) {
	t.Parallel()
	const mirrored = `{ name: large, duration: 5s, mirrors: [{ name: mm, from: a, to: b }], clusters: {
  a: { zones: 1, controllers: 1, brokers: { count: 3, config: { message.max.bytes: 2097152 } } },
  b: { zones: 1, controllers: 1, brokers: 3 } }, topics: { t: { cluster: a, partitions: 1, replication.factor: 3 } },
  workload: { producers: [{ name: app, topic: t, rate: 20/min, message_size: 1100KB, config: { max.request.size: 2097152 } }] } }`
	stateful := withMembers(t, "client: kafka-streams, state: { size: 1MB, restore_rate: 100KB/s }",
		restartOfMember, during+"fetch_unavailability=max<3s")
	for text, pair := range map[string][2]string{
		mirrored: {"mirrors.mm.config.producer.max.request.size", "clusters.b.brokers.config.message.max.bytes"},
		stateful: {"workload.consumers.c.state.volume", "workload.consumers.c.instance_ids"},
	} {
		if !slices.ContainsFunc(candidatesOf(t, text), func(c reports.Candidate) bool {
			return c.Class == reports.ClassSetting && c.Grounds == reports.GroundsBlamed && c.Touches(pair[0]) && c.Touches(pair[1])
		}) {
			t.Errorf("no candidate has %v", pair)
		}
	}
}

// Goal: neither more brokers nor more replicas are a cure for disks that a fault fills.
func TestNoCandidateDodgesFullDisks(t *testing.T) {
	t.Parallel()
	for _, c := range candidatesOf(t, apply(t, base, "cluster.brokers.count=4", during+"produce_unavailability=max<=1s",
		"timeline=[{ at: 2s, for: 15s, fault: disk, full: true, target: { nodes: [broker-1, broker-2] } }]")) {
		if c.Name == "count" || c.Name == "replication.factor" {
			t.Errorf("%+v", c)
		}
	}
}

// Goal: more brokers are a candidate only if the load saturates a resource, or if no fault explains the failure.
func TestMoreBrokersAsACandidate(t *testing.T) {
	t.Parallel()
	const reset = "timeline=[{ at: 7s, fault: reset_connections, target: brokers }]"
	const pause = "timeline=[{ at: 2s, for: 4s, fault: pause, target: { node: broker-1 } }]"
	for _, c := range []struct {
		offered bool
		changes []string
	}{
		{true, []string{always + "produce_latency=max<10us"}},
		{true, []string{always + "produce_latency=max<100ms", "cluster.network.interface=10Mbit", heavy, reset}},
		{false, []string{during + "produce_unavailability=max<=1s", pause}},
	} {
		candidates := candidatesOf(t, apply(t, base, append(c.changes, "duration=8s")...))
		if slices.ContainsFunc(candidates, func(one reports.Candidate) bool { return one.Name == "count" }) != c.offered {
			t.Errorf("%+v", c)
		}
	}
}

// Goal: a kafkajs producer that waits for a frozen leader points to a short metadata age, and only together with a short timeout.
func TestRefreshIsShorterThanTheWait(t *testing.T) {
	t.Parallel()
	candidates := candidatesOf(t, apply(t, base, "duration=60s", producer+"client=kafkajs",
		during+"produce_unavailability=max<=20s", "timeline=[{ at: 5s, for: 50s, fault: pause, target: { leader_of: orders/0 } }]"))
	var values []string
	for _, c := range candidates {
		for _, step := range c.Steps {
			if c.Name == "metadataMaxAge" && c.Grounds == reports.GroundsBlamed {
				values = append(values, step.Changes[0].Value+"/"+step.Changes[len(step.Changes)-1].Value)
			}
		}
	}
	if got := strings.Join(slices.Compact(slices.Sorted(slices.Values(values))), " "); got != "10000/5000 15000/5000 20000/5000" {
		t.Errorf("the values are %q", got)
	}
}
