package bitnami

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/container"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/internal/kafka/kafkaenv"
)

// This file knows how each generation of the chart passes properties to the brokers, and so where the values take a new one.

// podOf returns the container of a section. generated has the properties that the chart derives from its other values.
func (b *bitnami) podOf(section *tree.Node, generated []fact.Property) container.Container {
	own := b.ownConfig(section)
	list := slices.Concat(generated, withKafkasDirectory(tree.ConfigOf(own)))
	switch {
	case b.version >= withoutZooKeeper:
		list = append(list, b.overrides(section)...)
	case own != nil:
		b.nameReplacedKeys(own)
	case b.version >= withSections:
		list = append(list, b.extraConfig(section)...)
	default:
		list = append(list, b.propertiesOfKeys()...)
	}
	pod := container.Container{At: b.at, Image: &tree.Node{Text: "bitnami/kafka"}, Mounted: list}
	unread := []string{"existingConfigmap", "secretConfig", "existingSecretConfig"}
	if b.version < withSections && own == nil {
		unread = append(unread, "extraEnvVarsCM", "extraEnvVarsSecret")
	} else {
		pod.Mounts = []string{container.BitnamiMountedFile}
	}
	for _, level := range slices.Compact([]*tree.Node{b.chart, section}) {
		for _, v := range level.Get("extraEnvVars").Items() {
			if name := v.Get("name"); name != nil {
				value := cmp.Or(v.Get("value"), &tree.Node{At: v.At, Text: "${" + name.Text + "}"})
				at := b.unlessChanged(withSections, "the effect of variables", value.At)
				pod.Environment = append(pod.Environment, fact.Prop(name.Text, value.Text, at))
			}
		}
		for _, key := range unread {
			if value := level.Get(key); value.String() != "" {
				b.Gap(value.At, fact.OfBrokers|fact.Overrides, "%s may set any property. Use --brokers.", key)
			}
		}
	}
	return pod
}

// ownConfig returns the value of config that replaces the chart's server.properties, or nil. A section's replaces the one at the top.
func (b *bitnami) ownConfig(section *tree.Node) *tree.Node {
	top, own := b.chart.Get("config"), section.Get("config")
	switch {
	case isEmpty(own) && isEmpty(top):
		return nil
	case isEmpty(own):
		return top
	case !isEmpty(top) && top != own:
		b.Warn(top.At, "the config of %s replaces this one for the nodes of its section, and so it does in the scenario.", own.At)
	}
	return own
}

// withKafkasDirectory undoes the chart's log.dir for a server.properties that is complete, and not an excerpt.
func withKafkasDirectory(own []fact.Property) []fact.Property {
	listeners, isComplete := fact.Find(own, "listeners")
	if fact.Last(own, "log.dirs", "log.dir").Exists() || !isComplete {
		return own
	}
	return append(own, fact.Prop("log.dir", "/tmp/kafka-logs", listeners.At.WholeLine().DefaultOf("Apache Kafka")))
}

func (b *bitnami) nameReplacedKeys(config *tree.Node) {
	var paths []string
	for _, k := range chartKeys {
		if k.setsProperties() && len(k.pathsIn(b.chart)) > 0 {
			paths = append(paths, k.path)
		}
	}
	if len(paths) > 0 {
		b.Warn(config.At, "the chart ignores %s for nodes that have a config, and so does the scenario.", strings.Join(paths, ", "))
	}
}

func (b *bitnami) overrides(section *tree.Node) (list []fact.Property) {
	for _, value := range []*tree.Node{b.chart.Get("overrideConfiguration"), section.Get("overrideConfiguration")} {
		if first, _, _ := strings.Cut(value.String(), "\n"); strings.Contains(first, "=") && !strings.Contains(first, ": ") {
			b.Warn(value.At, "the chart reads overrideConfiguration as YAML, and ignores NAME=VALUE. So does the scenario. Write NAME: VALUE.")
		} else {
			list = append(list, tree.ConfigOf(value)...)
		}
	}
	return list
}

func (b *bitnami) extraConfig(section *tree.Node) (list []fact.Property) {
	for _, key := range []string{"extraConfig", "extraConfigYaml"} {
		for _, p := range slices.Concat(tree.ConfigOf(b.chart.Get(key)), tree.ConfigOf(section.Get(key))) {
			p.At = b.unlessChanged(withoutZooKeeper, "the key for properties", p.At)
			list = append(list, p)
		}
	}
	return list
}

// propertiesOfKeys is for a chart without sections, which has a key for each common property.
func (b *bitnami) propertiesOfKeys() (list []fact.Property) {
	for _, k := range chartKeys {
		value := b.chart.Get(k.path)
		switch {
		case k.property == "":
		case value != nil:
			at := b.unlessChanged(withSections, "the key for properties", value.At)
			list = append(list, fact.Prop(k.property, strings.TrimPrefix(value.Text, "_"), at))
		case k.byDefault != "":
			list = append(list, fact.Prop(k.property, k.byDefault, b.unlessChanged(withSections, "the default", b.at.DefaultOf(bitnamiChart))))
		}
	}
	return list
}

// brokerKeys returns no key if the release may be of a version that ignores the key.
func (b *bitnami) brokerKeys(name, value string) []inventory.Key {
	slot := b.release.NewValues
	key := inventory.Key{At: slot.At, Section: slot.Section, Name: name, Value: value}
	within := func(section string) []inventory.Key {
		key.Value = quotedIfLarge(value)
		key.Section = strings.TrimPrefix(slot.Section+"."+section, ".")
		return []inventory.Key{key}
	}
	has := func(path string) bool { return !isEmpty(b.chart.Get(path)) }
	switch {
	case slot.At.File == "" || !strings.Contains(name, ".") || b.mayCross(withSections):
		return nil
	case b.version >= withoutZooKeeper && !b.mayCross(withoutZooKeeper):
		return within("overrideConfiguration")
	case b.version < withoutZooKeeper && has("config") && b.chart.Get("config").Kind == yaml.ScalarNode: // it replaces all other keys
		return []inventory.Key{{At: b.chart.Get("config").At, Value: name + "=" + value, IsLine: true}}
	case b.version < withSections:
		return olderKeys(key)
	case has("extraConfigYaml"):
		return within("extraConfigYaml")
	case has("extraConfig") && b.chart.Get("extraConfig").Kind == yaml.MappingNode:
		return within("extraConfig")
	case has("extraConfig"):
		return []inventory.Key{{At: b.chart.Get("extraConfig").At, Value: name + "=" + value, IsLine: true}}
	case b.mayCross(withoutZooKeeper):
		return nil
	}
	key.Name, key.Value, key.IsLine = "extraConfig", name+"="+value, true
	return []inventory.Key{key}
}

// olderKeys turns the key of a property into the chart's own key for that property, or else into a variable.
func olderKeys(key inventory.Key) []inventory.Key {
	if i := slices.IndexFunc(chartKeys, func(k chartKey) bool { return k.property == key.Name }); i >= 0 {
		key.Name, key.Value = chartKeys[i].path, quotedIfLarge(key.Value)
		return []inventory.Key{key}
	}
	variable := kafkaenv.BitnamiPrefix + strings.ToUpper(strings.ReplaceAll(key.Name, ".", "_"))
	key.Name, key.Value, key.IsItem = "extraEnvVars", "name: "+variable+"\nvalue: "+strconv.Quote(key.Value), true
	return []inventory.Key{key}
}

// quotedIfLarge keeps Helm from printing a number with an exponent, which Kafka refuses.
func quotedIfLarge(value string) string {
	const plainDigitsMax = 6
	if len(value) > plainDigitsMax && fact.IsNumber(value) {
		return strconv.Quote(value)
	}
	return value
}
