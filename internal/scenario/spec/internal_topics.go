package spec

import (
	"cmp"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// InternalHistory is what a coordinator's topic holds when the scenario begins. It costs time to load, and is not on the disks.
type InternalHistory struct {
	Size     Size `key:"size" need:"yes" min:"1kB" max:"100TiB" doc:"Bytes of the whole topic, one copy, spread evenly over its partitions."`
	LoadRate Size `key:"load_rate" per:"second" min:"100kB" max:"100GB" doc:"How fast a broker replays it, one partition after the other. Brokers log their time and bytes after Finished loading. Without this key it is 100MB/s; a slower disk lowers it."`
}

const (
	transactionsTopic = "__transaction_state"
	loadRateDefault   = 100_000_000
)

// HistoryLoadTime is how long a broker with some disks needs for the history of one partition of an internal topic.
func HistoryLoadTime(c *Cluster, disks *Disks, topic string) time.Duration {
	var h InternalHistory
	partitions := int64(1)
	switch b := &c.Brokers.Settings; topic {
	case meta.OffsetsTopic:
		h, partitions = c.OffsetsHistory, b.OffsetsTopicPartitions
	case transactionsTopic:
		h, partitions = c.TransactionsHistory, b.TransactionStatePartitions
	}
	rate := cmp.Or(h.LoadRate, loadRateDefault)
	rate = min(rate, cmp.Or(disks.Bandwidth*Size(max(1, c.Brokers.Divisor)), rate))
	return time.Duration(int64(h.Size)/partitions*1000/int64(rate)) * time.Millisecond
}

// internalTopicKeys says where the keys of an internal topic belong below cluster.
var internalTopicKeys = map[string]map[string][]string{
	meta.OffsetsTopic: {
		"history": {"offsets_history"}, "replicas": {"offsets_replicas"},
		"partitions":         {"brokers", "config", "offsets.topic.num.partitions"},
		"replication.factor": {"brokers", "config", "offsets.topic.replication.factor"},
	},
	transactionsTopic: {
		"history":            {"transactions_history"},
		"partitions":         {"brokers", "config", "transaction.state.log.num.partitions"},
		"replication.factor": {"brokers", "config", "transaction.state.log.replication.factor"},
	},
}

// moveInternalTopics turns the entries of internal topics into the keys of the cluster, because the brokers create those topics.
func moveInternalTopics(s *yamltree.Source, root *yamltree.Node) (*yamltree.Node, *yamltree.Error) {
	for _, name := range []string{meta.OffsetsTopic, transactionsTopic} {
		entry := root.Get("topics").Get(name)
		if entry == nil || entry.Kind != yamltree.Mapping || root.Get("cluster").Get("brokers") == nil {
			continue
		}
		cluster := root.Get("cluster")
		if count := cluster.Get("brokers"); count.Kind == yamltree.Scalar {
			brokers := count.Empty(yamltree.Mapping)
			brokers.Put(count.WithText("count"), count)
			cluster = cluster.With("brokers", brokers)
		}
		for i, key := range entry.Keys {
			path, known := internalTopicKeys[name][key.Text]
			if !known {
				return nil, s.FailAt(key, name+" takes partitions, replication.factor and history; set its other properties in cluster.brokers.config")
			}
			if cluster = withNewKey(cluster, path, key, entry.Values[i]); cluster == nil {
				return nil, s.FailAt(key, "cluster."+strings.Join(path, ".")+" already sets this; remove one of them")
			}
		}
		root = root.With("cluster", cluster).With("topics", root.Get("topics").With(name, nil))
	}
	return root, nil
}

// withNewKey returns a copy of a mapping with a value at a path, or nil if the path has another value. New keys have the place of at.
func withNewKey(n *yamltree.Node, path []string, at, value *yamltree.Node) *yamltree.Node {
	old := n.Get(path[0])
	switch {
	case len(path) > 1:
		value = withNewKey(cmp.Or(old, at.Empty(yamltree.Mapping)), path[1:], at, value)
	case old != nil && (old.Kind != yamltree.Scalar || old.Text != value.Text):
		return nil
	}
	if value == nil || n.Kind != yamltree.Mapping {
		return nil
	}
	out := n.With(path[0], value)
	if old == nil {
		out.Put(at.WithText(path[0]), value)
	}
	return out
}
