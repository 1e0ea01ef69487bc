package mirrormaker

import (
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
)

// Reader reads the properties of MirrorMaker 2.
type Reader struct{ *inventory.Reader }

// MirrorPart is the part of MirrorMaker 2 that reads a property. A property that is given to another part has no effect.
type MirrorPart uint8

const (
	SourceConnector MirrorPart = iota
	CheckpointConnector
	ConnectWorker
	TaskConsumer
	TaskProducer
)

var ofCheckpoints = regexp.MustCompile(`^(groups|emit\.checkpoints|sync\.group|refresh\.groups|checkpoints)(\.|$)`)

func PartOf(name string) MirrorPart {
	switch {
	case strings.HasPrefix(name, "consumer."):
		return TaskConsumer
	case strings.HasPrefix(name, "producer."):
		return TaskProducer
	case name == mirrorconfig.FlushInterval, name == "exactly.once.source.support", strings.HasPrefix(name, "offset.storage."):
		return ConnectWorker
	case ofCheckpoints.MatchString(name):
		return CheckpointConnector
	}
	return SourceConnector
}

var mirrorNames = mirrorconfig.Names()

var mirrorProperties = inventory.PropertyKind{
	Implemented: func(name string) bool {
		for _, role := range inventory.Roles {
			if rest, found := strings.CutPrefix(name, inventory.RolePrefixes[role]); found {
				p := inventory.ClientProperty(role, rest)
				return p != nil && !p.Inert
			}
		}
		return slices.Contains(mirrorNames, name) && !strings.HasPrefix(name, "windtunnel.")
	},
	Harmless: func(kv config.KV) bool {
		var s mirrorconfig.Settings
		return s.Set(mirrorconfig.Property{Name: kv.Name}) == nil && len(s.Ignored) > 0
	},
}

// MirrorLayer is the properties with one prefix, and the parts that read them. Later layers win.
type MirrorLayer struct {
	Written []fact.Property
	// A name in the scenario has replacement instead of prefix.
	Prefix, Replacement string
	Parts               []MirrorPart
}

var (
	ByConnectors = []MirrorPart{SourceConnector, CheckpointConnector}
	ByWorker     = []MirrorPart{ConnectWorker, TaskProducer}
	ByConsumer   = []MirrorPart{TaskConsumer}
	ByProducer   = []MirrorPart{TaskProducer}
)

// MirrorConfig returns the properties that take effect, and adds to used all that a layer reads.
func (r Reader) MirrorConfig(layers []MirrorLayer, used map[fact.Property]bool) []fact.Property {
	var list []fact.Property
	for _, layer := range layers {
		for _, p := range layer.Written {
			rest, found := strings.CutPrefix(p.Name, layer.Prefix)
			name := layer.Replacement + strings.Replace(rest, ".blacklist", ".exclude", 1)
			if found && mirrorProperties.Implemented(name) && slices.Contains(layer.Parts, PartOf(name)) {
				used[p] = true
				list = fact.With(list, fact.Prop(name, p.Value, p.At))
			}
		}
	}
	return r.Implemented(mirrorProperties, list, nil)
}

// CheckpointFilter returns the topic filter of a checkpoint connector that is configured by itself, where that filter differs from
// the source connector's in config. MirrorCheckpointTask translates offsets only in the topics that its own filter selects.
func (r Reader) CheckpointFilter(config []fact.Property, layers []MirrorLayer, used map[fact.Property]bool) (list []fact.Property) {
	own := r.MirrorConfig(layers, used)
	for _, name := range []string{"topics", "topics.exclude"} {
		p, isSet := fact.Find(own, name)
		ofCopier, _ := fact.Find(config, name)
		if !isSet && ofCopier.Name == "topics.exclude" {
			patterns := mirrorconfig.Defaults(mirrorconfig.Flow{}).Topics.Exclude
			p, isSet = fact.Prop(name, strings.Join(patterns, ","), ofCopier.At.DefaultOf("MirrorMaker 2")), true
		}
		if isSet && (p.Value != ofCopier.Value || p.At.InDoubt() && p.At != ofCopier.At) {
			list = append(list, fact.Prop(mirrorconfig.CheckpointPrefix+name, p.Value, p.At))
		}
	}
	return list
}

// IsTopicFilter reports whether a property is part of a connector's topic filter.
func IsTopicFilter(p fact.Property) bool {
	return p.Name == "topics" || p.Name == "topics.exclude" || p.Name == "topics.blacklist"
}

var mirrorKeyText = regexp.MustCompile(`^[\w>-]{1,100}(\.[\w>-]{1,60}){0,12}$`)

// NameUnusedProperty names a property that no layer has read, unless it cannot matter.
func (r Reader) NameUnusedProperty(m *inventory.Mirror, p fact.Property) {
	name := m.Canonical(p.Name)
	switch {
	case p.Name == fact.AnyProperty:
		m.Config = fact.With(m.Config, p)
	case !mirrorKeyText.MatchString(p.Name):
	case mirrorProperties.Implemented(name):
		key := m.KeyOf(name)
		where := key.Name
		if key.Section != "" {
			where += " in the " + key.Section + " of " + key.At.String()
		}
		r.Warn(p.At, "%s has no effect here on what MirrorMaker 2 copies, so the scenario runs without it. Set %s.", p.Name, where)
	case mirrorProperties.Harmless(config.KV{Name: name}), mirrorProperties.Harmless(config.KV{Name: p.Name}):
	case name == "transforms" || strings.Contains(p.Name, "."):
		r.Gap(p.At, fact.InFailovers, "%s is not modelled, and may change what the mirror copies.", p.Name)
	}
}
