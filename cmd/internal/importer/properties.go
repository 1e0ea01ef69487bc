package importer

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/cmd/internal/survey"
	"github.com/windtunnel/windtunnel/internal/yamltree"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A value is printed only if the simulator implements its property, so no password, path or
// address of a plug-in can reach the file. Of any other property only the name is noted.

// notCopied begins the names of properties that describe identity, addresses, access or a
// reassignment in progress. A scenario has its own.
var notCopied = []string{
	"broker.rack", "authorizer.", "super.users", "allow.everyone.", "windtunnel.", "delegation.token.",
	"leader.replication.throttled.", "follower.replication.throttled.",
	"node.id", "broker.id", "process.roles", "listener", "advertised.", "inter.broker.listener.", "controller.listener.", "controller.quorum.voters",
	"controller.quorum.bootstrap.", "log.dir", "metadata.log.dir", "ssl.", "sasl.", "zookeeper.",
}

func copied(name string) bool {
	return !slices.ContainsFunc(notCopied, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// accepted removes properties until parse takes the rest, and returns the names of those removed.
func accepted[T config.Broker | config.Topic | config.Groups](properties []config.KV, parse func([]config.KV) (T, error)) (kept []config.KV, parsed T, refused []string) {
	for {
		parsed, err := parse(properties)
		if err == nil || len(properties) == 0 {
			return properties, parsed, refused
		}
		i := len(properties) - 1
		if wrong, ok := errors.AsType[*config.Error](err); ok {
			// A default may break a rule against a given property, which the error then does not name.
			if named := slices.IndexFunc(properties, func(kv config.KV) bool { return kv.Name == wrong.Name }); named >= 0 {
				i = named
			}
		}
		refused = append(refused, properties[i].Name)
		properties = slices.Delete(properties, i, i+1)
	}
}

// selected returns the properties for which keep is true, sorted by name.
func selected(c survey.Config, keep func(name string, p survey.Property) bool) []config.KV {
	var properties []config.KV
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if copied(name) && keep(name, c[name]) {
			properties = append(properties, config.KV{Name: name, Value: c[name].Value})
		}
	}
	return properties
}

// setProperty replaces or adds a number, and keeps the order by name.
func setProperty(properties []config.KV, name string, value int64) []config.KV {
	properties = slices.DeleteFunc(properties, func(kv config.KV) bool { return kv.Name == name })
	properties = append(properties, config.KV{Name: name, Value: strconv.FormatInt(value, 10)})
	slices.SortFunc(properties, func(a, b config.KV) int { return strings.Compare(a.Name, b.Name) })
	return properties
}

// mattersForBroker reports whether a property was set, or has another default in the cluster's release than in the simulator.
func mattersForBroker(name string, p survey.Property) bool {
	known, ok := config.LookupBroker(name)
	if p.Source == kmsg.ConfigSourceDefaultConfig {
		return ok && !known.Inert && !known.Null && known.Default != p.Value
	}
	return true
}

// addBrokerConfig gives all brokers the value that most of them have, and the others an override.
func (m *model) addBrokerConfig() {
	var unread []string
	names := map[string]bool{}
	for _, n := range m.nodes {
		own, ok := m.brokers[strconv.Itoa(int(n.id))]
		if !ok {
			unread = append(unread, strconv.Itoa(int(n.id)))
		}
		if behavior, ok := own["windtunnel.behavior"]; ok {
			m.behavior = behavior.Value
		}
		for _, kv := range selected(own, mattersForBroker) {
			names[kv.Name] = true
		}
	}
	m.omit("The properties of these brokers, which could not be read", unread)
	var common []config.KV
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if value, ok := m.commonValue(name); ok {
			common = append(common, config.KV{Name: name, Value: value})
		}
	}
	var refused []string
	m.brokerConfig, m.settings, refused = accepted(common, config.ParseBroker)
	m.omit("Broker properties that the simulator does not model", refused)
	m.addOverrides(names)
	m.fitInternalTopic("__consumer_offsets", "offsets.topic.replication.factor", m.settings.OffsetsTopicReplicationFactor)
	m.fitInternalTopic("__share_group_state", "share.coordinator.state.topic.replication.factor", m.settings.ShareCoordinator.TopicReplicationFactor)
}

// commonValue returns the value that most brokers have, unless most have none.
func (m *model) commonValue(name string) (value string, ok bool) {
	votes := map[string]int{}
	none := len(m.brokers)
	for _, own := range m.brokers {
		if p, has := own[name]; has {
			votes[p.Value]++
			none--
		}
	}
	most := 0
	for _, candidate := range slices.Sorted(maps.Keys(votes)) {
		if votes[candidate] > most {
			value, most = candidate, votes[candidate]
		}
	}
	return value, most >= none
}

func (m *model) addOverrides(names map[string]bool) {
	var differing []string
	for i := range m.nodes {
		own := selected(m.brokers[strconv.Itoa(int(m.nodes[i].id))], func(name string, p survey.Property) bool {
			common, ok := m.commonValue(name)
			return names[name] && (!ok || common != p.Value)
		})
		for _, kv := range own {
			if mayOverride(kv) {
				m.nodes[i].overrides = append(m.nodes[i].overrides, kv)
			} else {
				differing = append(differing, kv.Name)
			}
		}
	}
	m.omit("Differences between brokers, where the scenario has the most common value", differing)
}

// mayOverride asks the loader whether one broker may have a property of its own.
func mayOverride(kv config.KV) bool {
	const probe = `name: probe
duration: 1s
cluster: { zones: [a], controllers: { count: 1 }, brokers: { count: 1, overrides: [{ zone: a, config: %s }] } }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: p, topic: t, executor: constant-arrival-rate, rate: 1/s }] }
`
	_, err := scenarios.Load(fmt.Appendf(nil, probe, yamltree.Inline(properties([]config.KV{kv}))), "probe")
	return err == nil
}

// fitInternalTopic sets the replication factor of an internal topic to the one that it really
// has, which the property does not change once the topic exists, or to one that is possible.
func (m *model) fitInternalTopic(topic, name string, configured int64) {
	factor := min(configured, int64(len(m.nodes)))
	if existing, ok := m.after.Metadata.Topics[topic]; ok {
		factor = int64(len(existing.Partitions[0].Replicas))
	}
	if factor != configured {
		m.brokerConfig = setProperty(m.brokerConfig, name, factor)
	}
}
