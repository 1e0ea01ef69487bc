package realadmin

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A partition is blocked while the brokers' metadata shows it without a leader, or with fewer in-sync replicas than a write needs.

const offsetsTopic = "__consumer_offsets"

// MinISR returns a topic's min.insync.replicas, or 0 unless the topic is one of the scenario's or has the groups' offsets.
func (a *Admin) MinISR(topic string) int {
	if t := a.scenario.Topic(topic); t != nil {
		return int(t.Settings.MinInsyncReplicas)
	}
	if topic == offsetsTopic {
		return int(a.scenario.Brokers.Settings.TopicDefaults.MinInsyncReplicas)
	}
	return 0
}

func (w *ReplicaWatch) blockedIn(m *kmsg.MetadataResponse) (writes, commits bool) {
	for _, t := range m.Topics {
		name := *cmp.Or(t.Topic, new(string))
		needed := w.minISR(name)
		isBlocked := needed > 0 && slices.ContainsFunc(t.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool {
			return p.Leader < 0 || len(p.ISR) < min(needed, len(p.Replicas))
		})
		writes, commits = writes || isBlocked && name != offsetsTopic, commits || isBlocked && name == offsetsTopic
	}
	return writes, commits
}

// blocked takes the worst of the newest views. Once no broker has responded for a session, all are fenced, and nothing has a leader.
func (w *ReplicaWatch) blocked(now, session time.Duration) (writes, commits bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	newest := now - session
	for _, v := range w.views {
		newest = max(newest, v.at)
	}
	if len(w.views) > 0 && newest == now-session {
		return true, true
	}
	for _, v := range w.views {
		if newest-v.at <= replicasFresh {
			writes, commits = writes || v.blocksWrites, commits || v.blocksCommits
		}
	}
	return writes, commits
}
