package spec

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// TargetKind says how a target is to be resolved.
type TargetKind uint8

// The kinds of target. Those after TargetClients are resolved when the event
// begins, from the cluster's state or the seed.
const (
	TargetNone TargetKind = iota
	TargetZone
	TargetNodes
	TargetClients
	TargetLeaderOf
	TargetFollowerOf
	TargetCoordinatorOf
	TargetActiveController
	TargetRandom   // Count nodes, drawn from the seed
	TargetOne      // one random broker
	TargetMinority // a random minority of the brokers
	TargetMajority // a random majority of the brokers
	TargetPrimaries
	TargetAll
	TargetBrokers     // every broker
	TargetControllers // every controller
	TargetCluster     // every node of one of several clusters
)

// Target is whom an event hits.
type Target struct {
	Kind      TargetKind
	Zone      string   // TargetZone
	Nodes     []string // TargetNodes
	Clients   []string // TargetClients: of the workload, all of a name or one
	Topic     string   // TargetLeaderOf, TargetFollowerOf
	Partition int32    // TargetLeaderOf, TargetFollowerOf
	Group     string   // TargetCoordinatorOf
	Count     int64    // TargetRandom
	Text      string   // as written, for reports
	Cluster   string   // TargetCluster
	// Disk is the one disk of each node that the event hits, counted from 0, if HasDisk is set.
	Disk    int64
	HasDisk bool
}

// targetForms documents every way to write a target; the loader's own list of
// words is taken from it.
var targetForms = []struct {
	key     string // of a mapping; empty for a bare word
	word    string
	kind    TargetKind
	written string
	doc     string
}{
	{"zone", "", TargetZone, "{ zone: b }", "Every node of a zone."},
	{"node", "", TargetNodes, "{ node: broker-1 }", "One node."},
	{"nodes", "", TargetNodes, "{ nodes: [broker-1, broker-4] }", "Several nodes."},
	{"clients", "", TargetClients, "{ clients: [billing, checkout-2] }",
		"All instances of a producer or consumer (billing), or one instance (checkout-2). " +
			"The faults kill, pause, partition, reset_connections, dns and hold_rpc (in from) accept clients."},
	{"", ProgramName, TargetClients, "program",
		"Your own program under simrun exec. In a list of clients, program-2 is its second instance, and program-any is a random instance."},
	{"mirror", "", TargetClients, "{ mirror: mm2 }", "A mirror's worker. An event that accepts clients also accepts a mirror."},
	{"cluster", "", TargetCluster, "{ cluster: main }", "Every node of that cluster. In fail_over, every client of that cluster."},
	{"leader_of", "", TargetLeaderOf, "{ leader_of: orders/3 }", "The broker that leads the partition when the event begins."},
	{"follower_of", "", TargetFollowerOf, "{ follower_of: orders/3 }", "The partition's first in-sync follower."},
	{"coordinator_of", "", TargetCoordinatorOf, "{ coordinator_of: billing }", "The group's coordinator."},
	{"random", "", TargetRandom, "{ random: 2 }", "That many brokers, drawn from the seed."},
	{"", "active_controller", TargetActiveController, "active_controller", "The controller that leads the quorum."},
	{"", "one", TargetOne, "one", "A broker, drawn from the seed."},
	{"", "minority", TargetMinority, "minority", "The largest minority of the brokers, drawn from the seed."},
	{"", "majority", TargetMajority, "majority", "The smallest majority of the brokers, drawn from the seed."},
	{"", "primaries", TargetPrimaries, "primaries", "Every broker that leads a partition."},
	{"", "all", TargetAll, "all", "Every node."},
	{"", "brokers", TargetBrokers, "brokers", "Every broker."},
	{"", "controllers", TargetControllers, "controllers", "Every controller."},
}

func targetWords() (keys, words []string) {
	for _, form := range targetForms {
		if form.key != "" {
			keys = append(keys, form.key)
		} else {
			words = append(words, form.word)
		}
	}
	return append(keys, "role"), words
}

// decodeTarget reads a bare word or a mapping with one key, and perhaps a disk.
func decodeTarget(d *yamltree.Decoder, n *yamltree.Node, path string, _ *yamltree.Field, out *Target) *yamltree.Error {
	if n.Kind == yamltree.Mapping && n.Get(diskKey) != nil {
		return decodeDiskTarget(d, n, path, out)
	}
	return decodeNodeTarget(d, n, path, out)
}

func decodeNodeTarget(d *yamltree.Decoder, n *yamltree.Node, path string, out *Target) *yamltree.Error {
	keys, words := targetWords()
	switch {
	case n.Kind == yamltree.Scalar:
		return decodeTargetWord(d, n, n.Text, words, out)
	case n.Kind != yamltree.Mapping || len(n.Keys) != 1:
		return d.FailAt(n, "a target is one word or a mapping with one key, such as { zone: b } or { nodes: [broker-1, broker-2] }")
	}
	key, value := n.Keys[0].WithText(yamltree.Spelled(n.Keys[0].Text, keys)), n.Values[0]
	if !slices.Contains(keys, key.Text) {
		return d.Unknown(key, "target", key.Text, keys)
	}
	d.SetPlace(path+"/value", value)
	kind, text := key.Text, value.Text
	if kind == "role" {
		if value.Kind == yamltree.Mapping && len(value.Keys) == 1 {
			kind, value = value.Keys[0].Text, value.Values[0]
			text = value.Text
		} else if before, after, ok := strings.Cut(text, ":"); ok {
			kind, text = strings.TrimSpace(before), strings.TrimSpace(after)
		} else {
			return decodeTargetWord(d, value, text, words, out)
		}
	}
	if value.Kind == yamltree.Sequence && (kind == "nodes" || kind == "clients") {
		names := &out.Nodes
		if out.Kind = TargetNodes; kind == "clients" {
			out.Kind, names = TargetClients, &out.Clients
		}
		err := d.DecodeWords(value, path+"/value", &yamltree.Field{Key: kind}, names)
		if err == nil && len(*names) == 0 {
			return d.FailAt(value, kind+" must list at least one name")
		}
		out.Text = strings.Join(*names, ", ")
		return err
	}
	if value.Kind != yamltree.Scalar || text == "" {
		return d.FailAt(value, fmt.Sprintf("%s must be a single value, not %s", kind, value.Kind))
	}
	out.Text = kind + " " + text
	return decodeTargetValue(d, value, kind, text, out)
}

func decodeTargetWord(d *yamltree.Decoder, n *yamltree.Node, text string, words []string, out *Target) *yamltree.Error {
	text = yamltree.Spelled(text, words)
	for _, form := range targetForms {
		if form.key == "" && form.word == text {
			if out.Kind, out.Text = form.kind, text; form.kind == TargetClients {
				out.Clients, out.Text = []string{text}, "clients "+text
			}
			return nil
		}
	}
	if way := insteadOfPart(text); way != "" {
		return d.FailAt(n, "unknown target: "+way)
	}
	meant := nearest(text, words)
	if nodeName.MatchString(text) {
		meant = "{ node: " + text + " }"
	}
	return d.FailAt(n, "unknown target; use one of: "+strings.Join(words, ", ")+"; others are mappings such as { zone: b }", meant)
}

// nodeName is a node's name written as the whole target, without `node:`.
var nodeName = regexp.MustCompile(`^(broker|controller)-[0-9]+$`)

func decodeTargetValue(d *yamltree.Decoder, n *yamltree.Node, kind, text string, out *Target) *yamltree.Error {
	switch kind {
	case "zone":
		out.Kind, out.Zone = TargetZone, text
	case "node", "nodes":
		out.Kind, out.Nodes = TargetNodes, []string{text}
	case "clients", "mirror":
		out.Kind, out.Clients = TargetClients, []string{text}
	case "cluster":
		out.Kind, out.Cluster = TargetCluster, text
	case "coordinator_of":
		out.Kind, out.Group = TargetCoordinatorOf, text
	case "random":
		count, err := strconv.ParseInt(text, 10, 64)
		if err != nil || count < 1 {
			return d.FailAt(n, "random must be a whole number of at least 1")
		}
		out.Kind, out.Count = TargetRandom, count
	case "leader_of", "follower_of":
		topic, partition, ok := ParsePartition(text)
		if !ok {
			return d.FailAt(n, kind+" must be topic/partition, like orders/3")
		}
		out.Kind, out.Topic, out.Partition = TargetLeaderOf, topic, partition
		if kind == "follower_of" {
			out.Kind = TargetFollowerOf
		}
	default:
		return d.Unknown(n, "role", kind, []string{"leader_of", "follower_of", "coordinator_of", "active_controller"})
	}
	return nil
}

// topicOf is the topic of topic/partition.
func topicOf(partition string) string {
	topic, _, _ := ParsePartition(partition)
	return topic
}

// ParsePartition reads topic/partition, such as orders/3.
func ParsePartition(text string) (topic string, partition int32, ok bool) {
	slash := strings.LastIndexByte(text, '/') // the topic may follow the name of its cluster
	if slash < 0 {
		return text, 0, false
	}
	value, err := strconv.ParseInt(text[slash+1:], 10, 32)
	return text[:slash], int32(value), err == nil && value >= 0 && slash > 0
}

func encodeTarget(t Target) *yamltree.Node {
	if t.HasDisk {
		return encodeDiskTarget(t)
	}
	value := ""
	switch t.Kind {
	case TargetNone:
		return nil
	case TargetZone:
		value = t.Zone
	case TargetLeaderOf, TargetFollowerOf:
		value = fmt.Sprintf("%s/%d", t.Topic, t.Partition)
	case TargetClients:
		value = t.Clients[0]
	case TargetCluster:
		value = t.Cluster
	case TargetCoordinatorOf:
		value = t.Group
	case TargetRandom:
		value = strconv.FormatInt(t.Count, 10)
	}
	out := &yamltree.Node{Kind: yamltree.Mapping}
	for _, form := range targetForms {
		if form.kind != t.Kind {
			continue
		}
		switch {
		case form.key == "":
			return yamltree.Text(form.word)
		case t.Kind == TargetNodes && len(t.Nodes) == 1:
			out.Add("node", yamltree.Text(t.Nodes[0]))
		case t.Kind == TargetNodes:
			out.Add("nodes", yamltree.Words(t.Nodes))
		case strings.HasPrefix(t.Text, mirrorTarget):
			out.Add("mirror", yamltree.Text(value))
		case t.Kind == TargetClients && len(t.Clients) > 1:
			out.Add("clients", yamltree.Words(t.Clients))
		default:
			out.Add(form.key, yamltree.Text(value))
		}
		break
	}
	return out
}

// IsClient reports whether a name is that of an entry of the workload or of one of its clients, and of no zone or node.
func (s *Scenario) IsClient(name string) bool {
	return slices.Contains(s.Workload.clients(), name) && len(members(s, name)) == 0 && !slices.Contains(s.Cluster.Zones, name)
}
