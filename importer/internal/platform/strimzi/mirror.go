package strimzi

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/platform/mirrormaker"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
)

const (
	mirrorMakerKeys = `version replicas image connectCluster clusters target mirrors resources livenessProbe readinessProbe jvmOptions
	jmxOptions logging clientRackInitImage metricsConfig metrics tracing template externalConfiguration`
	mirrorEntryKeys = `source sourceCluster targetCluster sourceConnector checkpointConnector heartbeatConnector topicsPattern
	topicsExcludePattern topicsBlacklistPattern groupsPattern groupsExcludePattern groupsBlacklistPattern`
	connectorKeys = "tasksMax config state pause autoRestart listOffsets alterOffsets version"
)

// ofBothConnectors are the properties on which the source connector and the checkpoint connector must agree.
var ofBothConnectors = []string{mirrorconfig.PolicyClass, "replication.policy.separator", "offset-syncs.topic.location"}

// readStrimziMirrors reads both forms of KafkaMirrorMaker2: v1beta2 lists its clusters, and v1 has a target and a source for each mirror.
func (r reader) readStrimziMirrors() {
	for _, resource := range r.OfKind(isOfStrimzi, "KafkaMirrorMaker2") {
		spec := resource.Get("spec")
		r.checkKeys(spec, mirrorMakerKeys)
		workers := r.Number(spec.Get("replicas"), "replicas", 0)
		entries := spec.Get("mirrors").Items()
		if len(entries) == 0 || workers.Known() && workers.Value == 0 {
			r.Gap(resource.At, 0, "this KafkaMirrorMaker2 has no mirrors or no replicas, so it is left out.")
			continue
		}
		if workers.Value > 1 {
			r.Warn(workers.At, "the scenario runs each mirror on one worker, so no other replica takes over its tasks.")
		}
		for _, entry := range entries {
			r.readStrimziMirror(resource, cmp.Or(entry, spec))
		}
	}
}

func (r reader) readStrimziMirror(resource, entry *tree.Node) {
	r.checkKeys(entry, mirrorEntryKeys)
	spec := resource.Get("spec")
	source := cmp.Or(entry.Get("source"), listedCluster(spec, entry.Get("sourceCluster")))
	target := cmp.Or(spec.Get("target"), listedCluster(spec, entry.Get("targetCluster")))
	m := &inventory.Mirror{At: entry.At, InManifest: true, SourceEnd: r.strimziEndpoint(resource, source),
		TargetEnd: r.strimziEndpoint(resource, target)}
	m.Flow = mirrorconfig.Flow{Source: m.SourceEnd.Alias, Target: m.TargetEnd.Alias}
	switch {
	case !fact.IsTopicName(m.Source) || !fact.IsTopicName(m.Target):
		r.Gap(entry.At, 0, "this mirror is left out, because the resource lacks its source or its target. "+
			"Check the aliases, and set any variable with --var.")
		return
	case !isRunning(entry.Get("sourceConnector")):
		r.Gap(entry.At, 0, "this mirror has no running sourceConnector, so it copies nothing and is left out.")
		return
	}
	worker := cmp.Or(listedCluster(spec, spec.Get("connectCluster")), target)
	if worker.Get("alias").String() != target.Get("alias").String() {
		r.Gap(spec.Get("connectCluster").At, fact.InFailovers,
			"connectCluster must be the target of each mirror. The scenario has the worker there.")
	}
	m.Release = r.releaseOfMirror(resource)
	m.KeyOf = func(name string) inventory.Key { return mirrorKey(entry.At, target.At, name) }
	r.configureStrimziMirror(m, entry, tree.ConfigOf(target.Get("config")))
	for _, p := range tree.ConfigOf(source.Get("config")) {
		r.mirrors.NameUnusedProperty(m, p)
	}
	r.Flows = append(r.Flows, m)
}

// kafkaInTag matches the end of the tag of Strimzi's images, such as 0.45.0-kafka-3.9.0.
var kafkaInTag = regexp.MustCompile(`-kafka-(\d\.\d+)\.\d+(@.*)?$`)

// releaseOf lets an image win over the version, which otherwise only selects the image.
func (r reader) releaseOf(image, version *tree.Node) fact.Fact[string] {
	if parts := kafkaInTag.FindStringSubmatch(image.String()); parts != nil {
		return fact.Of(parts[1], image.At)
	}
	return r.Word(version, "version")
}

func (r reader) releaseOfMirror(resource *tree.Node) fact.Fact[string] {
	spec := resource.Get("spec")
	release := r.releaseOf(spec.Get("image"), spec.Get("version"))
	isUnstated := release.Value == "" && spec.Get("version") == nil
	if isUnstated && spec.Get("target") != nil { // the operators that know this key run only Kafka 4
		return fact.Of("4.0", resource.At.DefaultOf("Strimzi"))
	}
	return release
}

func listedCluster(spec, alias *tree.Node) *tree.Node {
	hasAlias := func(cluster *tree.Node) bool { return alias != nil && cluster.Get("alias").String() == alias.String() }
	return lists.First(spec.Get("clusters").Items(), hasAlias)
}

func (r reader) strimziEndpoint(resource, cluster *tree.Node) inventory.Endpoint {
	return inventory.Endpoint{
		Alias:     r.Word(cluster.Get("alias"), "alias").Value,
		Addresses: inventory.AddressesIn(r.Word(cluster.Get("bootstrapServers"), "bootstrapServers").Value),
		Namespace: kubernetes.NamespaceOf(resource),
	}
}

// isRunning is false also for a connector that the entry lacks, because Strimzi then creates none.
func isRunning(connector *tree.Node) bool {
	if state := connector.Get("state").String(); state != "" {
		return state != "paused" && state != "stopped"
	}
	return connector != nil && !connector.Get("pause").IsTrue()
}

func (r reader) configureStrimziMirror(m *inventory.Mirror, entry *tree.Node, ofWorker []fact.Property) {
	copier, checkpointer := entry.Get("sourceConnector"), entry.Get("checkpointConnector")
	r.checkKeys(copier, connectorKeys)
	r.checkKeys(checkpointer, connectorKeys)
	ofCopier, ofCheckpointer := tree.ConfigOf(copier.Get("config")), tree.ConfigOf(checkpointer.Get("config"))
	fields := copier.Get("tasksMax").Flatten(mirrorconfig.TasksMax)
	for _, filter := range []string{"topics", "groups"} {
		excluded := cmp.Or(entry.Get(filter+"ExcludePattern"), entry.Get(filter+"BlacklistPattern"))
		fields = slices.Concat(fields, entry.Get(filter+"Pattern").Flatten(filter), excluded.Flatten(filter+".exclude"))
	}
	if isRunning(checkpointer) {
		r.compareConnectors(ofCopier, ofCheckpointer)
	} else {
		at := entry.At.DefaultOf("Strimzi, without a running checkpointConnector")
		fields = append(fields, fact.Prop(mirrorconfig.CheckpointsEnabled, "false", at))
	}
	used := map[fact.Property]bool{}
	m.Config = r.mirrors.MirrorConfig([]mirrormaker.MirrorLayer{
		{Written: ofWorker, Parts: mirrormaker.ByWorker},
		{Written: ofCopier, Parts: []mirrormaker.MirrorPart{mirrormaker.SourceConnector, mirrormaker.TaskConsumer}},
		{Written: ofCopier, Prefix: "source.", Parts: mirrormaker.ByConsumer},
		{Written: ofCopier, Prefix: "producer.override.", Replacement: "producer.", Parts: mirrormaker.ByProducer},
		{Written: ofCheckpointer, Parts: []mirrormaker.MirrorPart{mirrormaker.CheckpointConnector}},
		{Written: fields, Parts: mirrormaker.ByConnectors},
	}, used)
	if isRunning(checkpointer) {
		filter := lists.Filter(slices.Concat(ofCheckpointer, fields), mirrormaker.IsTopicFilter)
		layers := []mirrormaker.MirrorLayer{{Written: filter, Parts: mirrormaker.ByConnectors}}
		m.Config = append(m.Config, r.mirrors.CheckpointFilter(m.Config, layers, used)...)
	}
	for _, connector := range []*tree.Node{copier, checkpointer} {
		if restart := connector.Get("autoRestart"); restart != nil && restart.Get("enabled").String() != "false" {
			r.Warn(restart.At, "autoRestart is not simulated. A task that fails stays down in the scenario, "+
				"whereas Strimzi restarts it after up to an hour.")
		}
	}
	for _, p := range slices.Concat(ofWorker, ofCopier, ofCheckpointer, tree.ConfigOf(entry.Get("heartbeatConnector", "config"))) {
		effective, isSet := fact.Find(m.Config, m.Canonical(p.Name))
		if isRepeated := isSet && effective.Value == p.Value; !used[p] && !isRepeated {
			r.mirrors.NameUnusedProperty(m, p)
		}
	}
}

// compareConnectors notes a gap, so that a check cannot pass a mirror that works only in the scenario.
func (r reader) compareConnectors(ofCopier, ofCheckpointer []fact.Property) {
	for _, name := range ofBothConnectors {
		first, second := fact.Last(ofCopier, name), fact.Last(ofCheckpointer, name)
		a, b := settingsWith(first), settingsWith(second)
		if a.Identity != b.Identity || a.Separator != b.Separator || a.SyncsOnTarget != b.SyncsOnTarget {
			r.Gap(cmp.Or(first.At, second.At), fact.InFailovers, "%s differs between sourceConnector and checkpointConnector, which breaks the "+
				"translation of offsets. Give both the same value. The scenario runs as if you had.", name)
		}
	}
}

func settingsWith(p fact.Property) mirrorconfig.Settings {
	s := mirrorconfig.Defaults(mirrorconfig.Flow{})
	_ = s.Set(mirrorconfig.Property{Name: p.Name, Value: p.Value}) // the importer reports a wrong value
	return s
}

// mirrorKey takes the places of the mirror's entry, and of the cluster's entry that configures the worker.
func mirrorKey(entry, worker fact.Origin, name string) inventory.Key {
	switch part := mirrormaker.PartOf(name); {
	case name == "topics" || name == "groups":
		return inventory.Key{At: entry, Name: name + "Pattern"}
	case name == mirrorconfig.TasksMax:
		return inventory.Key{At: entry, Section: "sourceConnector", Name: "tasksMax"}
	case part == mirrormaker.ConnectWorker:
		return inventory.Key{At: worker, Section: "config", Name: name}
	case part == mirrormaker.CheckpointConnector:
		return inventory.Key{At: entry, Section: "checkpointConnector.config", Name: name}
	case part == mirrormaker.TaskProducer:
		name = strings.Replace(name, ".", ".override.", 1)
	}
	return inventory.Key{At: entry, Section: "sourceConnector.config", Name: name}
}

// externalAddresses returns the hosts under which a Kafka resource is reached from outside Kubernetes.
func externalAddresses(kafka *tree.Node) (addresses []string) {
	for _, listener := range kafka.Get("spec", "kafka", "listeners").Items() {
		bootstrap := listener.Get("configuration", "bootstrap")
		addresses = slices.Concat(addresses, bootstrap.Get("host").Words(), bootstrap.Get("alternativeNames").Words())
	}
	for _, listener := range kafka.Get("status", "listeners").Items() {
		addresses = append(addresses, inventory.AddressesIn(listener.Get("bootstrapServers").String())...)
	}
	return addresses
}
