package patch

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/platform/mirrormaker"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// This file has the changes of a scenario with several clusters: those of a mirror, and those of the clusters after the first.

// namedPath gives an address in the cluster the name of one of several clusters.
func namedPath(name string, at spec.Address) string {
	if at.Kind == spec.OfCluster {
		at.Owner = cmp.Or(at.Owner, name)
	}
	return at.String()
}

// parseOfTarget parses a change of a cluster after the first as if that were the only cluster.
func parseOfTarget(target *spec.Cluster, at spec.Address, value string) []change {
	alone := &spec.Scenario{Cluster: *target}
	list := parseChanges(alone, layoutOf(alone), []reports.Change{{Path: at.String(), Value: value}})
	for i := range list {
		list[i].site = target.Name
		list[i].Path = namedPath(target.Name, list[i].at)
	}
	return list
}

func isFilter(name string) bool { return name == "topics" || name == "groups" }

// wrappedName matches a name that the import has put in parentheses, because the scenario has no such topic or group.
var wrappedName = regexp.MustCompile(`^\(([\w.-]*)\)$`)

// filterText is one spelling for the patterns of a scenario and those of a file.
func filterText(patterns []string) string {
	var plain []string
	for _, pattern := range patterns {
		plain = lists.AppendNew(plain, wrappedName.ReplaceAllString(strings.TrimSpace(pattern), "$1"))
	}
	return strings.Join(plain, ",")
}

// inMirror completes a change of a mirror. Its keys topics and groups are properties of MirrorMaker 2 too.
func (c change) inMirror(m *spec.Mirror) change {
	c.config = append(slices.Clip(m.Config),
		spec.KV{Name: "topics", Value: filterText(m.Topics)}, spec.KV{Name: "groups", Value: filterText(m.Groups)})
	c.flow = mirrorconfig.Flow{Source: m.From, Target: m.To}
	c.name = c.flow.Canonical(c.name)
	for _, kv := range m.Config {
		switch kv.Name {
		case "source.cluster.alias":
			c.flow.Source = kv.Value
		case "target.cluster.alias":
			c.flow.Target = kv.Value
		}
	}
	if isFilter(c.name) {
		c.isProperty = true
		var patterns []string
		if err := yaml.Unmarshal([]byte(c.Value), &patterns); err == nil && len(patterns) > 0 {
			c.Value = filterText(patterns)
		}
	}
	return c
}

func escapeProperty(value string) string { return strings.ReplaceAll(value, `\`, `\\`) }

// mirrorLine writes a change as mm2.properties has it.
func (c change) mirrorLine() string {
	name := mirrormaker.PropertiesKey(c.flow, c.name)
	if c.Value == removed {
		return c.comment("remove " + name)
	}
	return name + "=" + escapeProperty(c.Value)
}

func (r *reading) addMirrors() {
	for i, m := range r.Mirrors {
		config := slices.Clone(m.Config)
		for k, p := range config {
			if isFilter(p.Name) {
				config[k].Value = filterText(strings.Split(p.Value, ","))
			}
		}
		r.addOwner(owner{ofMirror, i}, textFact{Value: m.Name, At: m.At}, config)
	}
	for i, site := range r.Sites {
		rest := fmt.Sprintln(site.Name, site.Cluster.RackAware.Value, len(site.Cluster.Nodes))
		for _, n := range site.Cluster.Nodes {
			for _, p := range n.Config {
				rest += fmt.Sprintln(p.Name, p.Value)
			}
		}
		r.keys[owner{ofTarget, i}] = site.Cluster.Keys
		r.addOwner(owner{ofTarget, i}, textFact{Value: rest, At: site.Cluster.At}, site.Cluster.Config)
	}
}

func (l *locator) mirrorKeys(c change) []key {
	i := slices.IndexFunc(l.first.Mirrors, func(m inventory.Mirror) bool { return m.Name == c.owner })
	if i < 0 || !c.isProperty {
		return nil
	}
	return []key{{owner{ofMirror, i}, c.name}}
}

// targetKeys knows only the properties that one resource gives all brokers of a target.
func (l *locator) targetKeys(c change) []key {
	i := slices.IndexFunc(l.first.Sites, func(s inventory.Site) bool { return s.Name == c.site })
	if i < 0 || !c.isOfAllBrokers() || l.first.Sites[i].Cluster.ManagedBy != inventory.ByStrimzi {
		return nil
	}
	return []key{{owner{ofTarget, i}, c.name}}
}

// mirrorReach is for an edit that gives a KafkaMirrorMaker2 its checkpoint connector.
func (l *locator) mirrorReach(c change) string {
	if c.name != mirrorconfig.CheckpointsEnabled || l.first.facts[l.mirrorKeys(c)[0]].At.Kind != fact.Default {
		return ""
	}
	return "Give checkpointConnector the same replication.policy.* and offset-syncs.topic.location as sourceConnector."
}

// inMirror sets a property under the key at which it takes effect for one mirror.
func (p proposer) inMirror() []edit {
	m := &p.now.Mirrors[p.index]
	k := m.KeyOf(p.name)
	f, err := p.tree.open(k.At.File)
	switch {
	case err != nil:
		return nil
	case !m.InManifest:
		return p.inMirrorProperties(f, k)
	}
	d := parseYAML(f, k.At.Line)
	around := d.mappingsAround(k.At)
	if len(around) == 0 {
		return nil
	}
	s := setting{k.Section, k.Name, p.value}
	if isFilter(p.name) {
		s.value = strconv.Quote(p.value)
		if path, rest := descend(around[0], k.Name); rest == "" {
			return d.overwrite(path, s.value)
		}
	}
	return d.add(around[0], s)
}

// inMirrorProperties rewrites the key's line, or adds a line below the line that enables the flow.
func (p proposer) inMirrorProperties(f *file, k inventory.Key) []edit {
	value := escapeProperty(p.value)
	old := p.now.facts[p.key]
	if old.At.File == k.At.File && strings.HasPrefix(strings.TrimSpace(f.line(old.At.Line)), k.Name) {
		last := old.At.Line
		for strings.HasSuffix(f.line(last), `\`) {
			last++
		}
		if added, extends := strings.CutPrefix(value, escapeProperty(old.Value)+","); extends {
			start := f.start(last) + len(indentOf(f.line(last)))
			start = max(start, f.offset(old.At.Line, old.At.Column))
			return []edit{f.replace(start, f.end(last), strings.TrimSpace(f.text[start:f.end(last)])+", "+added)}
		}
		if last > old.At.Line {
			return nil
		}
		return []edit{f.replace(f.offset(old.At.Line, old.At.Column), f.end(last), value)}
	}
	line, operator := f.line(k.At.Line), "="
	if strings.Contains(line, " = ") {
		operator = " = "
	}
	return []edit{f.insertAfter(k.At.Line, indentOf(line)+k.Name+operator+value)}
}
