package invariant

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
)

// Broker 2 has written up to 20, synced up to 15 and heard that 12 is committed when its
// process ends. It comes back with what the test says.
func TestRestartRules(t *testing.T) {
	killed, dark, closed := death{}, death{dark: true}, death{clean: true}
	tests := []struct {
		name string
		how  death
		back restored
		want []rule
	}{
		{"killed", killed, restored{start: 3, hw: 8, end: 20}, nil},
		{"killed, and more had been on its way", killed, restored{end: 22}, nil},
		{"killed, and a batch is gone", killed, restored{end: 19}, []rule{ruleSurvives}},
		{"without power", dark, restored{end: 15}, nil},
		{"without power, and a synced batch is gone", dark, restored{end: 14}, []rule{ruleSurvives}},
		{"closed in order", closed, restored{start: 3, hw: 12, end: 20, producers: 7}, nil},
		{"closed in order, then without power", death{true, true}, restored{start: 3, hw: 12, end: 15}, []rule{ruleSurvives}},
		{"what was deleted is back", closed, restored{start: 2, hw: 12, end: 20, producers: 7}, []rule{ruleSurvives}},
		{"the high watermark was not kept", closed, restored{start: 3, hw: 3, end: 20, producers: 7}, []rule{ruleSurvives}},
		{"a producer is forgotten", closed, restored{start: 3, hw: 12, end: 20, producers: 8}, []rule{ruleProducers}},
		{"a producer left with its records", killed, restored{start: 3, end: 20, producers: 8}, nil},
		{"a producer is forgotten, its records are there", killed, restored{end: 20, producers: 8}, []rule{ruleProducers}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newStage(nil)
			s.see(2, with(at(partition.Follower, 20, 12), func(v *view) { v.start, v.flushed = 3, 15 }))
			r := s.l.on(s.nodes[1])
			r.left = remembrance{7, true}
			s.survives(r, tt.how, tt.back)
			s.expect(t, tt.want...)
		})
	}
}

func TestRecreatedTopicHasItsOwnLog(t *testing.T) {
	s := newStage(nil)
	s.ownLog(s.l.on(s.nodes[1]), stageTopic, stageTopic)
	s.expect(t)
	s.ownLog(s.l.on(s.nodes[1]), stageTopic, meta.TopicID{8})
	s.expect(t, ruleOwnLog)
}

func TestLeaderKeepsItsHighWatermark(t *testing.T) {
	for _, tt := range []struct {
		end, hw int64
		want    []rule
	}{
		{20, 12, nil},
		{20, 11, []rule{ruleHighWatermarkFalls}},
		{10, 10, nil}, // its log has been cut
	} {
		s := newStage(nil)
		s.see(2, at(partition.Follower, 20, 12))
		was, v := s.l.on(s.nodes[1]).view, at(partition.Leader, tt.end, tt.hw)
		s.markTakenOver(s.l, s.nodes[1], &was, &v)
		s.expect(t, tt.want...)
	}
}

func TestAcksAreNotKeptBack(t *testing.T) {
	for _, tt := range []struct {
		role    partition.Role
		awaited int64
		want    []rule
	}{
		{partition.Leader, 13, nil},
		{partition.Leader, 12, []rule{ruleAckDue}},
		{partition.Follower, 13, []rule{ruleAckDue}},
		{partition.Offline, 13, []rule{ruleAckDue}},
	} {
		s := newStage(nil)
		v := at(tt.role, 20, 12)
		s.waits(s.l.on(s.nodes[1]), &v, tt.awaited)
		s.expect(t, tt.want...)
	}
}

func TestTruncationForgetsProducers(t *testing.T) {
	s := newStage(nil)
	v := at(partition.Follower, 20, 12)
	s.cutBack(s.l.on(s.nodes[1]), &v, []log.Producer{{ID: 1, LastOffset: 19}, {ID: 2, LastOffset: -1}})
	s.expect(t)
	s.cutBack(s.l.on(s.nodes[1]), &v, []log.Producer{{ID: 1, LastOffset: 19}, {ID: 2, LastOffset: 20}})
	s.expect(t, ruleProducers)
}

func TestReplicasKnowTheSameProducers(t *testing.T) {
	known := []log.Producer{{ID: 1, LastSequence: 8, LastOffset: 18, TxnStart: -1}, {ID: 2, LastSequence: 3, LastOffset: 19, TxnStart: 12}}
	ended, forgotten := slices.Clone(known), known[:1]
	ended[1].TxnStart = -1
	for _, tt := range []struct {
		name string
		b    fakeLog
		want []rule
	}{
		{"the same", fakeLog{hw: 20, producers: known}, nil},
		{"a producer is forgotten", fakeLog{hw: 20, producers: forgotten}, []rule{ruleProducers}},
		{"a transaction is forgotten", fakeLog{hw: 20, producers: ended}, []rule{ruleProducers}},
		{"behind", fakeLog{hw: 19, producers: forgotten}, nil},
		{"records have been deleted", fakeLog{start: 5, hw: 20, producers: forgotten}, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newStage(nil)
			s.sameProducers(s.l, replicaSide{"b1", fakeLog{hw: 20, producers: known}}, replicaSide{"b2", tt.b})
			s.expect(t, tt.want...)
		})
	}
}
