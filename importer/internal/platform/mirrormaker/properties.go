package mirrormaker

import (
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/platform"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
)

// This file reads the mm2.properties of a dedicated MirrorMaker 2 (KIP-382).

var (
	clustersLine = regexp.MustCompile(`(?m)^[ \t]*clusters[ \t]*[=: \t][ \t]*[^\s=:\[]`)
	serversLine  = regexp.MustCompile(`(?m)^[ \t]*[\w.-]+\.bootstrap\.servers[ \t]*[=: \t]`)
	flowLine     = regexp.MustCompile(`(?m)^[ \t]*[\w.-]+->[\w.-]+\.enabled[ \t]*[=: \t]`)
)

// aliasesMax bounds the pairs of clusters that one file can name.
const aliasesMax = 32

// New returns the platform of a dedicated MirrorMaker 2.
func New(r *inventory.Reader) platform.Platform {
	return platform.Platform{Formats: []userfile.Format{{Name: "MirrorMaker 2's configuration", Matches: isMirrorProperties,
		Read: Reader{r}.readMirrorProperties}}}
}

// PropertiesKey returns the key under which a property of a flow takes effect in mm2.properties.
func PropertiesKey(flow mirrorconfig.Flow, name string) string {
	switch PartOf(name) {
	case ConnectWorker, TaskProducer:
		return flow.Target + "." + name
	case TaskConsumer:
		return flow.Source + "." + name
	case SourceConnector, CheckpointConnector:
	}
	return flowPrefix(flow) + name
}

func isMirrorProperties(f userfile.File) bool {
	hasFlow := strings.Contains(f.Text, "->") && flowLine.MatchString(f.Text)
	hasClusters := strings.Contains(f.Text, "clusters") && clustersLine.MatchString(f.Text)
	return !userfile.IsYAMLName(f.OwnName()) && (hasFlow || hasClusters && serversLine.MatchString(f.Text))
}

func flowPrefix(f mirrorconfig.Flow) string { return f.Source + "->" + f.Target + "." }

func (r Reader) readMirrorProperties(f userfile.File) (recognised bool, err error) {
	list, err := fact.ParseProperties(f.Text, f.After(0))
	if err != nil {
		return false, err
	}
	clusters := fact.Last(list, "clusters")
	aliases := strings.Fields(strings.ReplaceAll(r.Resolve(clusters, nil).Value, ",", " "))
	if len(aliases) < 2 || len(aliases) > aliasesMax || slices.ContainsFunc(aliases, func(a string) bool { return !fact.IsTopicName(a) }) {
		r.Gap(f.At(clusters.At.Line), 0, "MirrorMaker 2 is left out. Its property clusters must list 2 to %d aliases, "+
			"such as clusters = main, standby. Set any variable with --var.", aliasesMax)
		return true, nil
	}
	var mirrors []*inventory.Mirror
	used := map[fact.Property]bool{}
	for _, source := range aliases {
		for _, target := range aliases {
			if m := r.readFlow(mirrorconfig.Flow{Source: source, Target: target}, list, used); m != nil {
				mirrors = append(mirrors, m)
			}
		}
	}
	r.nameUnusedOfFlows(mirrors, slices.DeleteFunc(list, func(p fact.Property) bool { return used[p] }))
	if len(mirrors) == 0 {
		r.Gap(clusters.At, 0, "MirrorMaker 2 copies nothing, because no flow is enabled. Set %s->%s.enabled = true.", aliases[0], aliases[1])
	}
	r.Flows = append(r.Flows, mirrors...)
	return true, nil
}

// readFlow returns nil for a flow that is not enabled.
func (r Reader) readFlow(flow mirrorconfig.Flow, list []fact.Property, used map[fact.Property]bool) *inventory.Mirror {
	prefix := flowPrefix(flow)
	enabled := fact.Last(list, prefix+"enabled", "enabled")
	if flow.Source == flow.Target || !r.isEnabled(enabled) {
		for _, p := range list {
			used[p] = used[p] || strings.HasPrefix(p.Name, prefix)
		}
		return nil
	}
	endpointOf := func(alias string) inventory.Endpoint {
		servers := fact.Last(list, alias+"."+fact.BootstrapServers, fact.BootstrapServers)
		return inventory.Endpoint{Alias: alias, Addresses: inventory.AddressesIn(r.Resolve(servers, nil).Value)}
	}
	m := &inventory.Mirror{At: enabled.At, Flow: flow, SourceEnd: endpointOf(flow.Source), TargetEnd: endpointOf(flow.Target)}
	m.KeyOf = func(name string) inventory.Key {
		return inventory.Key{At: enabled.At, Name: PropertiesKey(flow, name)}
	}
	// The worker of a flow, and so the producer of its tasks, has the properties of the target and hardly any of the top level.
	m.Config = r.MirrorConfig([]MirrorLayer{
		{list, "", "", ByConnectors},
		{list, prefix, "", ByConnectors},
		{list, flow.Target + ".", "", ByWorker},
		{list, "offset.storage.", "offset.storage.", ByWorker},
		{list, prefix + "producer.override.", "producer.", ByProducer},
		{list, prefix, "", ByConsumer},
		{list, flow.Source + ".", "", ByConsumer},
		{list, prefix + "source.", "", ByConsumer},
	}, used)
	return m
}

func (r Reader) isEnabled(p fact.Property) bool {
	text := r.Resolve(p, nil)
	word := strings.ToLower(text.Value)
	switch {
	case text.At.InDoubt() && word != "true":
		r.Gap(p.At, 0, "this flow is left out: %s", text.At.Why)
	case text.Known() && word != "true" && word != "false":
		r.Gap(p.At, 0, "%s is neither true nor false, so this flow is left out.", p.Name)
	}
	return word == "true"
}

// nameUnusedOfFlows explains each property with the flow that its prefix names, or else with the first flow.
func (r Reader) nameUnusedOfFlows(mirrors []*inventory.Mirror, unused []fact.Property) {
	for _, p := range unused {
		i := slices.IndexFunc(mirrors, func(m *inventory.Mirror) bool {
			prefixes := []string{flowPrefix(m.Flow), m.Source + ".", m.Target + "."}
			return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(p.Name, prefix) })
		})
		switch {
		case i < 0 && strings.Contains(p.Name, "->") && mirrorKeyText.MatchString(p.Name):
			r.Gap(p.At, 0, "%s has no effect, because the property clusters lacks one of its aliases.", p.Name)
		case len(mirrors) > 0:
			r.NameUnusedProperty(mirrors[max(i, 0)], p)
		}
	}
}
