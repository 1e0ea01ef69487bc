package model

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

func isEphemeral(n node) bool { return n.declared.Ephemeral.Value }

// storageFrom records why the disks of the brokers or of the controllers outlive their pods, or do not.
func (m *model) storageFrom(role string, nodes []node) {
	at := origin{}.DefaultOf("simrun")
	if i := slices.IndexFunc(nodes, isEphemeral); i >= 0 {
		at = nodes[i].declared.Ephemeral.At
		if slices.ContainsFunc(nodes, func(n node) bool { return !isEphemeral(n) }) {
			m.Warn(at, "only some %s have ephemeral storage. In the scenario all of them have it.", role)
		}
	}
	m.from("cluster."+role+".ephemeral", at)
}

// bootstrapFrom records the origin of one_bootstrap for the entry of clients at a path.
func (m *model) bootstrapFrom(path string, at origin) {
	if at.InDoubt() {
		m.from(path+".config.bootstrap.servers", at)
	}
	m.from(path+".one_bootstrap", cmp.Or(at, origin{}.DefaultOf("simrun")))
}

var hostOfMSK = regexp.MustCompile(`\.kafka\.[\w-]+\.amazonaws\.com(\.cn)?$`)

func (m *model) managedBy() string {
	if m.isLive() && hostOfMSK.MatchString(m.After.Metadata.Brokers[0].Host) {
		return inventory.ByMSK
	}
	return m.files.Cluster.ManagedBy
}

// lifecycle returns the shortest grace period and probe of any broker.
func (m *model) lifecycle() (grace, liveness fact.Fact[int]) {
	keepShorter := func(kept *fact.Fact[int], other fact.Fact[int]) {
		if other.Known() && (!kept.Known() || other.Value < kept.Value) {
			*kept = other
		}
	}
	for _, n := range m.nodes {
		keepShorter(&grace, n.declared.GraceSeconds)
		keepShorter(&liveness, n.declared.ProbeSeconds)
	}
	return grace, liveness
}

const (
	gracePeriodKey = "termination_grace_period"
	probeKey       = "kill_unless_serving_after"
)

func (m *model) lifecycleFrom() {
	grace, liveness := m.lifecycle()
	if grace.Known() {
		m.from("cluster.brokers."+gracePeriodKey, grace.At)
	}
	if liveness.Known() {
		m.from("cluster.brokers.liveness_probe."+probeKey, liveness.At)
	}
}

// addSeconds adds a time that a file states, within the bounds of a scenario.
func addSeconds(to *yamltree.Node, key string, seconds fact.Fact[int]) *yamltree.Node {
	const day = 24 * 3600
	if seconds.Known() {
		to.Add(key, textf("%ds", min(max(seconds.Value, 1), day)))
	}
	return to
}
