package model

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// target is a cluster to which a mirror copies. Its model has only nodes.
type target struct {
	site inventory.Site
	*model
}

func newTarget(site inventory.Site) target {
	m := FromFiles(&inventory.Description{Cluster: site.Cluster}).newModel()
	m.addMachines()
	return target{site, m}
}

// addMirrors follows the topics, the clients and the timeline, because the loader checks each mirror against those.
func (m *model) addMirrors() {
	m.nameGroupAfterMirror()
	for _, d := range m.files.Mirrors {
		mirrors, targets := m.mirrors, m.targets
		if err := m.addMirror(d); err != nil {
			m.mirrors, m.targets = mirrors, targets
			m.Gap(d.At, 0, "the mirror from %s to %s is left out: %s.", d.Source, d.Target, reasonOf(err))
		}
	}
	if len(m.mirrors) == 0 {
		return
	}
	first := m.files.Sites[0]
	if m.isLive() {
		first.At = first.At.Assuming("the running cluster is taken to be %s, the source of this mirror.", first.Name)
	}
	m.from(pathClusters+"."+first.Name+".name", first.At)
	for _, t := range m.targets {
		m.targetFrom(t)
	}
	m.assume(pathLinks, "No file says how far apart the clusters are. State the latency under links.")
	m.assume(pathMirrors+".*.zone", "Each mirror runs in the first zone of its target.")
}

func (m *model) addMirror(d inventory.Mirror) error {
	for _, other := range m.mirrors {
		if other.From == d.From && other.To == d.To && slices.Equal(m.copiedBy(other), m.copiedBy(d)) {
			return fmt.Errorf("the mirror of %s copies the same topics", other.At)
		}
	}
	d.Config = acceptedProperties(d.Config)
	d.Config = withPossibleFactors(d, len(m.provideCluster(d.To).nodes))
	d.Config = m.withRelease(d)
	m.mirrors = append(m.mirrors, d)
	if _, err := m.load(); err != nil {
		return err
	}
	m.nameUntranslatedTopics(d)
	path := pathMirrors + "." + d.Name
	m.from(path, d.At)
	byDefault := d.At.DefaultOf("MirrorMaker 2")
	for _, filter := range mirrorFilters {
		m.from(path+"."+filter, cmp.Or(fact.Last(d.Config, filter).At, byDefault))
	}
	m.fromProperties(path+".config", slices.DeleteFunc(slices.Clone(d.Config), isFilter), byDefault)
	return nil
}

func (m *model) nameUntranslatedTopics(d inventory.Mirror) {
	filter := fact.Last(d.Config, mirrorconfig.CheckpointPrefix+"topics.exclude", mirrorconfig.CheckpointPrefix+"topics")
	if names := slices.DeleteFunc(m.copiedBy(d), settingsOf(d).CheckpointTopics.Matches); len(names) > 0 {
		m.Warn(filter.At, "the checkpoint connector's own filter leaves out %s, so no offset there is translated. "+
			"Give both connectors the same filter.", nameList(names))
	}
}

// translatesAsSimulated is the first release whose OffsetSyncStore never translates an offset past an unread record (KAFKA-12468).
const translatesAsSimulated = "3.5"

// withRelease returns a mirror's properties with the release of its worker, if that release decides which topics are copied.
func (m *model) withRelease(d inventory.Mirror) []fact.Property {
	release, at := minorRelease(d.Release.Value), d.Release.At
	if release != "" && release < translatesAsSimulated && settingsOf(d).Checkpoints.Enabled {
		m.Gap(at, fact.InFailovers, "MirrorMaker 2 of Kafka %s can translate an offset too far, so that a group skips records after a "+
			"failover. That is not simulated. Upgrade the worker to Kafka %s or later.", release, translatesAsSimulated)
	}
	older := settingsOf(d)
	older.IsBefore4 = true
	affected := slices.DeleteFunc(m.copiedBy(d), older.Copies)
	switch {
	case len(affected) == 0 || release > lastOf3:
		return d.Config
	case release != "":
		m.Warn(at, "before Kafka 4.0, MirrorMaker 2 never copies %s, whose name looks internal. Upgrade the worker.", nameList(affected))
	default:
		release = cmp.Or(m.provideCluster(d.To).release, "4.0")
		at = d.At.Assuming("before Kafka 4.0, MirrorMaker 2 never copies %s, and no file states the release of this mirror. "+
			"The scenario has %s.", nameList(affected), release)
	}
	return fact.With(d.Config, fact.Prop(mirrorconfig.Release, release, at))
}

// provideCluster returns the model of a site, and adds the site to the scenario if it is new.
func (m *model) provideCluster(name string) *model {
	if i := slices.IndexFunc(m.targets, func(t target) bool { return t.site.Name == name }); i >= 0 {
		return m.targets[i].model
	}
	i := slices.IndexFunc(m.files.Sites, func(s inventory.Site) bool { return s.Name == name })
	if i == 0 {
		return m
	}
	t := newTarget(m.files.Sites[i])
	m.targets = append(m.targets, t)
	return t.model
}

// mirrorFilters are the properties for which a scenario's mirror has keys.
var mirrorFilters = []string{"topics", "groups"}

func isFilter(p fact.Property) bool { return slices.Contains(mirrorFilters, p.Name) }

func hasValue(p fact.Property) bool { return p.At.Kind != fact.Unresolved }

// acceptedProperties marks the values that a simulated mirror cannot have as unresolved.
func acceptedProperties(list []fact.Property) []fact.Property {
	list = slices.Clone(list)
	for i, p := range list {
		if err := new(mirrorconfig.Settings).Set(mirrorconfig.Property{Name: p.Name, Value: p.Value}); err != nil && hasValue(p) {
			list[i].At = p.At.Assuming("in a scenario, %s %s. The scenario has the default.", p.Name, err.Problem)
			list[i].At.Kind = fact.Unresolved
		}
	}
	return list
}

func settingsOf(d inventory.Mirror) *mirrorconfig.Settings {
	s := mirrorconfig.Defaults(d.Flow)
	for _, p := range acceptedProperties(d.Config) {
		if hasValue(p) {
			_ = s.Set(mirrorconfig.Property{Name: p.Name, Value: p.Value}) // the value was accepted
		}
	}
	return &s
}

func (m *model) copiedBy(d inventory.Mirror) []string {
	return lists.Filter(topicNames(m.topicList), settingsOf(d).Copies)
}

// withPossibleFactors returns a mirror's properties with no more replicas than its target has brokers.
func withPossibleFactors(d inventory.Mirror, brokers int) []fact.Property {
	s, list := settingsOf(d), d.Config
	limit := func(name string, replicas int64) {
		if replicas <= int64(brokers) {
			return
		}
		at := cmp.Or(fact.Last(list, name).At, d.At)
		at = at.Assuming("%s is %d, but %s has %s, so Kafka would refuse the topic. The scenario has %d.",
			name, replicas, d.Target, plural.Of(brokers, "broker"), brokers)
		list = fact.With(list, fact.Prop(name, strconv.Itoa(brokers), at))
	}
	limit(mirrorconfig.ReplicationFactor, s.Replicas)
	limit("offset.storage.replication.factor", s.PositionReplicas)
	if s.Checkpoints.Enabled {
		limit("checkpoints.topic.replication.factor", s.CheckpointReplicas)
	}
	return list
}

// targetFrom takes over the origins and notes of a target's nodes.
func (m *model) targetFrom(t target) {
	own := pathClusters + "." + t.site.Name
	if t.site.Cluster.At.File == "" {
		m.from(own, t.site.At.Assuming("no file describes %s. The scenario gives it %d brokers in %d zones, with Kafka's defaults. "+
			"Add the cluster's files.", t.site.Name, len(t.nodes), len(t.zones)))
		return
	}
	m.from(own+".name", t.site.At)
	inTarget := func(text string) string {
		return "In " + t.site.Name + ": " + strings.ReplaceAll(text, " cluster.", " "+own+".")
	}
	for _, path := range t.paths {
		rest, isOfCluster := strings.CutPrefix(path, "cluster")
		if !isOfCluster {
			continue
		}
		for _, at := range t.byPath[path] {
			if at.InDoubt() {
				at.Why = inTarget(at.Why)
			}
			m.from(own+rest, at)
		}
	}
	for _, n := range t.List {
		if n.At.File == "" {
			n.Text = inTarget(n.Text)
		}
		m.Append(n)
	}
}

var plainName = regexp.MustCompile(`^[\w.-]{1,249}$`)

// examplesOf returns names that a filter selects: orders and shop-example for orders|shop-.*.
func examplesOf(filter mirrorconfig.Filter) (names []string) {
	plain := strings.NewReplacer(".*", "example", ".+", "example", `\`, "", "^", "", "$", "", "(", "", ")", "")
	for name := range strings.SplitSeq(plain.Replace(strings.Join(filter.Include, "|")), "|") {
		if plainName.MatchString(name) && strings.Trim(name, ".") != "" && filter.Matches(name) {
			names = lists.AppendNew(names, name)
		}
	}
	return names
}

// mirroredTopics returns topics for the mirrors of the first cluster that would otherwise copy nothing.
func (m *model) mirroredTopics(known []*topic) (list []*topic) {
	for _, d := range m.files.Mirrors {
		s, names := settingsOf(d), topicNames(slices.Concat(known, list))
		s.IsBefore4 = minorRelease(d.Release.Value) <= lastOf3 // as an unknown release may be
		isCopied := func(name string) bool { return s.Topics.Matches(name) && !s.IsInternal(name) }
		if m.isLive() || d.From != m.files.Sites[0].Name || slices.ContainsFunc(names, isCopied) {
			continue
		}
		for _, name := range lists.Without(examplesOf(s.Topics), names) {
			list = append(list, &topic{name: name, partitions: len(m.nodes), factor: m.defaultFactor()})
		}
	}
	m.assumeTopics(topicNames(list), "No file describes a topic that the mirror copies")
	return list
}

// nameGroupAfterMirror keeps the invented name of a group from deciding whether the mirror translates the group's offsets.
func (m *model) nameGroupAfterMirror() {
	if len(m.files.Mirrors) == 0 || m.isLive() || len(m.files.Groups) > 0 || len(m.consumers) != 1 || m.consumers[0].client.Group.Known() {
		return
	}
	c, filter := &m.consumers[0], settingsOf(m.files.Mirrors[0]).Groups
	if names := examplesOf(filter); len(names) > 0 && !filter.Matches(c.group) {
		c.group = names[0]
		m.assume(pathConsumers+"."+c.name+".group", "No file names the consumers' group. It is taken to be %s, which is mirrored.", c.group)
	}
}

// addClustersTo writes the key cluster, or the keys clusters and mirrors.
func (m *model) addClustersTo(root *yamltree.Node) {
	if len(m.mirrors) == 0 {
		root.Add("cluster", m.clusterTree())
		return
	}
	clusters := block().Add(m.files.Sites[0].Name, m.clusterTree())
	for _, t := range m.targets {
		clusters.Add(t.site.Name, t.clusterTree())
	}
	mirrors := yamltree.List()
	for _, d := range m.mirrors {
		mirrors.Values = append(mirrors.Values, m.mirrorTree(d))
	}
	root.Add(pathClusters, clusters).Add(pathMirrors, mirrors)
}

func (m *model) mirrorTree(d inventory.Mirror) *yamltree.Node {
	entry := block().Add("name", yamltree.Text(d.Name)).Add("from", yamltree.Text(d.From)).Add("to", yamltree.Text(d.To))
	config := block()
	for _, p := range d.Config {
		switch {
		case !hasValue(p):
		case isFilter(p):
			entry.Add(p.Name, wrapped(yamltree.Words(m.patternsOf(p))))
		default:
			config.Add(p.Name, yamltree.Text(p.Value))
		}
	}
	// An alias is part of the names of copies, and may have capitals, which a cluster's name may not.
	addAlias := func(key, alias, name string) {
		if alias != name && config.Get(key) == nil {
			config.Add(key, yamltree.Text(alias))
		}
	}
	addAlias("source.cluster.alias", d.Source, d.From)
	addAlias("target.cluster.alias", d.Target, d.To)
	addIfAny(entry, "config", config)
	return entry
}

// patternsOf puts a name that the scenario lacks in parentheses, because the loader would take the plain name for a typo.
func (m *model) patternsOf(filter fact.Property) (patterns []string) {
	for pattern := range strings.SplitSeq(filter.Value, ",") {
		pattern = strings.TrimSpace(pattern)
		isKnown := m.hasTopic(pattern)
		if filter.Name == "groups" {
			isKnown = slices.ContainsFunc(m.consumers, func(c consumer) bool { return c.group == pattern })
		}
		if pattern == "" || plainName.MatchString(pattern) && !isKnown {
			pattern = "(" + pattern + ")"
		}
		patterns = lists.AppendNew(patterns, pattern)
	}
	return patterns
}

// addNamedPaths gives the values of the first of several clusters both paths that --set has for them.
func (m *model) addNamedPaths(entries []*entry) {
	for _, e := range entries {
		for _, path := range e.paths {
			if section, _, _ := strings.Cut(path, "."); section == "cluster" && len(m.mirrors) > 0 {
				e.paths = append(e.paths, pathClusters+"."+m.files.Sites[0].Name+path[len(section):])
			}
		}
	}
}
