package drill

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func ephemeralNodes(c *spec.Cluster) []string {
	return c.NodeNames(func(n spec.Node) bool {
		return n.Controller && c.Controllers.Ephemeral || !n.Controller && c.Brokers.Ephemeral
	})
}

// brokerWithDisks returns at most one broker that has several disks, and prefers the victim of the other drills.
func brokerWithDisks(c *spec.Cluster, victim spec.Node) []string {
	all := c.NodeNames(func(n spec.Node) bool { return !n.Controller && c.Machine(n).Disks.Count > 1 })
	if slices.Contains(all, victim.Name) {
		return []string{victim.Name}
	}
	return all[:min(1, len(all))]
}

func oneBootstrapClients(s *spec.Scenario) (names []string) {
	for _, p := range s.Workload.Producers {
		if p.OneBootstrap {
			names = append(names, p.Name)
		}
	}
	for _, c := range s.Workload.Consumers {
		if c.OneBootstrap {
			names = append(names, c.Name)
		}
	}
	return names
}

// shortRetention ends within the drill applications-down.
const shortRetention = 10 * time.Minute

// LongestOutage returns how long the longest event of the standard drills keeps a node or a client from its work.
var LongestOutage = sync.OnceValue(func() (longest time.Duration) {
	for _, d := range Standard() {
		for _, event := range d.Timeline {
			if length := cmp.Or(event.Get("for"), event.Get("down_for")); length != nil {
				lasts, _ := time.ParseDuration(length.Text) // drills.yaml has only Go's spellings
				longest = max(longest, lasts)
			}
		}
	}
	return longest
})

// ShortLivedTopics returns the topics whose records can expire in a drill before a group has read them.
func ShortLivedTopics(s *spec.Scenario) (names []string) {
	for i := range s.Topics {
		t := &s.Topics[i]
		needs := func(c spec.Consumer) bool { return slices.Contains(c.Topics, t.Name) && s.FromTheStart(&c) }
		isShort := t.Settings.RetentionMillis >= 0 && t.Settings.RetentionMillis <= shortRetention.Milliseconds()
		if isShort && slices.ContainsFunc(s.Workload.Consumers, needs) {
			names = append(names, t.Name)
		}
	}
	return names
}

// AsksForLatest reports whether a consumer's own properties set auto.offset.reset=latest.
func AsksForLatest(c *spec.Consumer) bool { return RiskyReset(c) == "latest" }

// RiskyReset returns a consumer's own auto.offset.reset if a new partition makes the consumer skip records or stop; or else "".
func RiskyReset(c *spec.Consumer) string {
	for _, kv := range c.Config {
		own := c.Settings.Library.Canonical(clientconfig.RoleConsumer, kv)
		if own.Name == "auto.offset.reset" && (own.Value == "latest" || own.Value == "none") {
			return own.Value
		}
	}
	return ""
}

// topicsReadFromLatest returns the smallest topics first, as a sample prefers those.
func topicsReadFromLatest(s *spec.Scenario) (names []string) {
	isRead, isSpread := map[string]bool{}, map[string]bool{}
	for _, c := range s.Workload.Consumers {
		for _, name := range c.Topics {
			isRead[name] = isRead[name] || RiskyReset(&c) != ""
		}
	}
	for _, p := range s.Workload.Producers {
		for _, name := range p.TopicNames() {
			isSpread[name] = isSpread[name] || p.PartitionShares == nil && p.Trace() == ""
		}
	}
	topics := lists.Filter(s.Topics, func(t spec.Topic) bool { return isRead[t.Name] && isSpread[t.Name] })
	slices.SortStableFunc(topics, func(a, b spec.Topic) int { return cmp.Compare(a.Partitions, b.Partitions) })
	for _, t := range topics {
		names = append(names, t.Name)
	}
	return names
}

// neededTopic returns the first topic that has what a drill needs, or "". If a cure has left no such topic, it returns the original's.
func (d *Drill) neededTopic(s *spec.Scenario) string {
	if len(d.Needs) == 0 {
		return ""
	}
	needed, _ := placeholdersOf(s, d.worstBroker(s)).needed(d) // Apply returns the error
	if names := slices.Concat(needed, d.needed); len(names) > 0 && s.Topic(names[0]) != nil {
		return names[0]
	}
	return ""
}

// withNeededTopic adds the placeholders for the topic that a drill needs, unless that is nil.
func (p placeholders) withNeededTopic(t *spec.Topic) placeholders {
	const addedMax = 10
	if t != nil {
		p["$needed_topic"] = placeholder{words: []string{t.Name}, single: true}
		p["$more_partitions"] = placeholder{words: []string{fmt.Sprint(t.Partitions + min(t.Partitions, addedMax))}, single: true}
	}
	return p
}
