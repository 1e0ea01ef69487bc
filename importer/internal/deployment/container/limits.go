package container

import (
	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// WorkloadLimits is for pods that no operator manages.
func WorkloadLimits(c *inventory.Cluster, change inventory.Change) inventory.Limit {
	manual := func(text string) inventory.Limit { return inventory.Limit{Verdict: inventory.Manual, Text: text} }
	switch change.Name {
	case inventory.SettingBrokers: // a manifest for one pod often has a fixed node.id or address
		return manual("Each new broker needs its own ID, advertised address and volume.")
	case inventory.SettingControllers:
		if c.ZooKeeper { // "Dynamic Reconfiguration" in ZooKeeper's manual
			return manual("Add one server at a time, because two empty servers could outvote the server that has the data.")
		}
		// KIP-853
		return manual("More pods do not enlarge the quorum. Add each voter with kafka-metadata-quorum add-controller, which needs a " +
			"dynamic quorum. A static quorum needs a new cluster.")
	case inventory.SettingCapacity:
		return manual("Kubernetes refuses a change of volumeClaimTemplates. Enlarge each PersistentVolumeClaim, delete the StatefulSet " +
			"with --cascade=orphan, and deploy it with the new size.")
	case inventory.SettingZones:
		return kube.ZonesLimit(change)
	case inventory.SettingStorage:
		hasVolume := func(n inventory.Node) bool { return n.BetterLogDirectory != "" && (n.Controller || !change.OfQuorum) }
		if n := lists.First(c.Nodes, hasVolume); n.BetterLogDirectory != "" {
			return manual("The pods have a volume, so use log.dirs=" + n.BetterLogDirectory + ". " + change.StorageSteps())
		}
		return manual(change.StorageSteps() + volumeStep(c, change))
	}
	return inventory.Limit{}
}

// volumeStep says how a workload gets volumes. The steps of the quorum follow those of the brokers, and do not repeat them.
func volumeStep(c *inventory.Cluster, change inventory.Change) string {
	broker := lists.First(c.Nodes, func(n inventory.Node) bool { return n.Ephemeral.Value && n.Broker })
	changed := broker
	if change.OfQuorum {
		changed = lists.First(c.Nodes, func(n inventory.Node) bool { return n.Ephemeral.Value && n.Controller })
	}
	switch {
	case change.OfQuorum && broker.Broker && !broker.Controller && broker.HasNoClaimTemplates == changed.HasNoClaimTemplates:
		return ""
	case changed.HasNoClaimTemplates:
		return " Each pod needs a PersistentVolumeClaim of its own, which a StatefulSet would create."
	}
	// ValidateStatefulSetUpdate in Kubernetes' pkg/apis/apps/validation
	return " A StatefulSet takes new volumeClaimTemplates only if you delete it with --cascade=orphan."
}

// unmountedLimits is for an installation in Compose with a broker whose logs are on no volume. After any edit of a service,
// docker compose up replaces the container, and keeps only its volumes.
func unmountedLimits(_ *inventory.Cluster, change inventory.Change) inventory.Limit {
	if change.OfTopic || !change.IsProperty {
		return inventory.Limit{}
	}
	return inventory.Limit{Verdict: inventory.AfterStep, Text: "Compose replaces an edited container, and a broker's logs are on no volume. " +
		"First stop that broker, and copy its log directory to a volume."}
}
