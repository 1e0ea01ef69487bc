package check

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

const soundStandby = `
name: standby
duration: 1m
clusters:
  main: &small { zones: 3, controllers: 1, brokers: { count: 3, config: { offsets.topic.num.partitions: 1 } } }
  standby: *small
topics: { orders: { partitions: 1, replication.factor: 3 }, other: { partitions: 1, replication.factor: 3 } }
mirrors: [{ name: mm2, from: main, to: standby, topics: [orders], config: { sync.group.offsets.enabled: true } }]
workload:
  producers: [{ name: shop, topic: orders, rate: 10/s }]
  consumers: [{ name: billing, group: billing, topic: orders }]
`

// A sound standby passes the drills of a region, and each weakness of its mirror gives one finding with a cure.
func TestWeaknessesOfAMirror(t *testing.T) {
	for rule, edit := range map[string][2]string{
		"none":               {"", ""},
		"sync-group-offsets": {"enabled: true", "enabled: false"},
		"groups":             {"[orders]", `[orders], groups: ["billing-.*"]`},
		"topics":             {"[orders]", "[other]"},
	} {
		t.Run(rule, func(t *testing.T) {
			testtier.LongUnless(t, rule == "sync-group-offsets")
			s := must(spec.Load([]byte(strings.Replace(soundStandby, edit[0], edit[1], 1)), "standby.yaml"))
			r := &findRisks(s, optionsFor(1, "region-lost", "regions-cut-off")).Report
			cured := r.Verdict == reports.Fail && len(r.Findings) == 1 && strings.HasSuffix(r.Findings[0].Rule, rule) && r.Findings[0].Cure != nil
			if rule == "none" && r.Verdict != reports.Pass || rule != "none" && !cured {
				t.Error(textOf(r))
			}
		})
	}
}

// Goal: a check fails if the worker's release never copies a topic, or if the checkpoint connector's filter leaves a topic out.
func TestTopicsThatAMirrorLeavesOut(t *testing.T) {
	testtier.Long(t)
	const sync = "sync.group.offsets.enabled: true"
	internal := strings.NewReplacer("[orders]", `[".*"]`, "orders", "orders-internal").Replace(soundStandby)
	for text, want := range map[string]reports.Verdict{
		internal: reports.Pass,
		strings.Replace(internal, sync, sync+", windtunnel.kafka.release: 3.9", 1):                     reports.Fail,
		strings.Replace(soundStandby, sync, sync+", windtunnel.checkpoints.topics.exclude: other", 1):  reports.Pass,
		strings.Replace(soundStandby, sync, sync+", windtunnel.checkpoints.topics.exclude: orders", 1): reports.Fail,
	} {
		if r := &findRisks(must(spec.Load([]byte(text), "standby.yaml")), optionsFor(1, "region-lost")).Report; r.Verdict != want {
			t.Errorf("%s\n%s", text, textOf(r))
		}
	}
}
