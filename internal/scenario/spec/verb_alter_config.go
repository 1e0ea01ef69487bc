package spec

import (
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// AlterConfig is the operator action alter_config.
type AlterConfig struct {
	Topic    string       `key:"topic" need:"yes" doc:"the topic."`
	Config   []KV         `key:"config" need:"yes" doc:"the topic's new properties. These can change: compression.type, max.message.bytes, min.insync.replicas, retention.bytes, retention.ms, segment.bytes, segment.ms, unclean.leader.election.enable, and those of tiered storage."`
	Settings config.Topic // Config on top of the topic's own
}

func init() {
	defineVerb(&AlterConfig{}, Verb{
		Name: "alter_config", noun: "new configuration", Operator: true, checkAll: (*loader).checkAlteredTiering,
		Odds:    Odds{Scopes: Unrestricted, Weight: 1, Once: true},
		Example: "{ at: 10s, operator: alter_config, topic: orders, config: { retention.ms: 1h } }",
		doc: "A topic's properties change, as with kafka-configs --alter. Guarantees follow the weakest settings that the " +
			"topic has during the run. It lasts until the controllers have committed the change.",
	})
}

func (a *AlterConfig) traits(*Event) Trait {
	if a.EndsTiering() {
		return DeletesRecords | SkipsRecords
	}
	return 0
}

// EndsTiering reports whether the change switches tiered storage off, which deletes the topic's remote segments.
func (a *AlterConfig) EndsTiering() bool {
	return slices.ContainsFunc(a.Config, func(kv KV) bool {
		return kv.Name == config.RemoteStorageProperty && strings.EqualFold(kv.Value, "false")
	})
}

// check reads a topic's new properties.
func (a *AlterConfig) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	topic, err := l.topic(s, a.Topic, path+"/topic")
	if err != nil {
		return err
	}
	if len(a.Config) == 0 {
		return l.Refuse(path+"/config", "alter_config changes nothing")
	}
	settings, wrong := config.ParseTopic(a.Config, topic.Settings)
	if wrong != nil {
		return propertyError(l.Decoder, path+"/config", wrong)
	}
	for _, kv := range a.Config {
		if !slices.Contains(alterable, kv.Name) && !config.IsTieringProperty(kv.Name) {
			return l.Refuse(path+"/config//"+kv.Name,
				"only the properties of tiered storage, and these, can change during a run: "+strings.Join(alterable, ", "))
		}
	}
	a.Settings = settings
	return nil
}

// alterable are the properties of a topic whose weakest value in a run the checkers can work with.
var alterable = []string{"compression.type", "max.message.bytes", "min.insync.replicas", "retention.bytes", "retention.ms",
	"segment.bytes", "segment.ms", "unclean.leader.election.enable"}

func (a *AlterConfig) change() string {
	text := a.Topic
	for _, kv := range a.Config {
		text += " " + kv.Name + "=" + kv.Value
	}
	return text
}

func (a *AlterConfig) scale(n Scale) {
	a.Config = n.scaleProperties(a.Config, topicCapacities(&a.Settings), false)
}

// SettingsOf returns what a topic begins with, and with each change of its properties in the run.
func (s *Scenario) SettingsOf(t *Topic) []*config.Topic {
	list := []*config.Topic{&t.Settings}
	for _, a := range eventsOf[*AlterConfig](s) {
		if a.Topic == t.Name {
			list = append(list, &a.Settings)
		}
	}
	return list
}

func (a *AlterConfig) draw(g *Generator, _ *Event) bool {
	topic := g.topic("altered topic")
	a.Topic = topic.Name
	if g.Scenario.Cluster.HasObjectStore() && g.chance("switch tiering", 70) {
		a.Config = switchTiering(g, &topic.Settings)
		return !g.Scenario.HoldsLetters(topic.Name) // switching tiering off deletes records that the checker must read
	}
	if g.chance("another property", 66) {
		a.Config = []KV{pick(g, "property",
			KV{Name: "unclean.leader.election.enable", Value: "true"}, KV{Name: "segment.ms", Value: "3000"}, KV{Name: "compression.type", Value: "zstd"})}
		return true
	}
	least := min(topic.Settings.MinInsyncReplicas, topic.ReplicationFactor)
	if g.chance("lower the minimum", 25) {
		least = 1
	}
	a.Config = []KV{{Name: "min.insync.replicas", Value: strconv.FormatInt(g.number("minimum", least, topic.ReplicationFactor), 10)}}
	return true
}

// switchTiering switches a topic's tiered storage on or off, or stops its uploads.
func switchTiering(g *Generator, t *config.Topic) []KV {
	switch {
	case !t.Tiering.Enabled:
		return []KV{{Name: config.RemoteStorageProperty, Value: "true"}, {Name: "local.retention.ms", Value: "2000"}}
	case g.chance("only stop the uploads", 40):
		return []KV{
			{Name: "remote.log.copy.disable", Value: "true"},
			{Name: "local.retention.ms", Value: "-2"}, {Name: "local.retention.bytes", Value: "-2"},
		}
	}
	return []KV{{Name: config.RemoteStorageProperty, Value: "false"}, {Name: "remote.log.delete.on.disable", Value: "true"}}
}
