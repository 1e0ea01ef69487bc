package real

import (
	"testing"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/verdict"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
	"github.com/twmb/franz-go/pkg/kgo"
)

// load parses a scenario that only judges need.
func load(t *testing.T, text string) *scenarios.Scenario {
	t.Helper()
	return scenariotest.Parse(t, "name: judged\nduration: 20s\ncluster: { zones: [a], controllers: { count: 1 }, brokers: { count: 3 } }\n"+text)
}

// listening is a recorder to which a test tells what clients have seen.
func listening(s *scenarios.Scenario) *recorder {
	l := newRecorder(s)
	l.origin = time.Now()
	return l
}

// expectFound judges what a recorder has heard: a kind of finding, or none.
func expectFound(t *testing.T, l *recorder, want string) {
	t.Helper()
	res := &reports.Result{}
	l.decide(verdict.Run{}, res)
	got := ""
	if len(res.Anomalies) > 0 {
		got = res.Anomalies[0].Kind
	}
	if got != want || (res.Verdict == reports.Fail) != (want != "") {
		t.Errorf("%s, found %q, want %q: %v %v", res.Verdict, got, want, res.Anomalies, res.Reasons)
	}
}

// Goal: copies are held against what a group was given and has committed. Method: records 0 and 1 of one
// topic are copied to another one, in a transaction each. Each case plants one fault.
func TestCopiesAreJudged(t *testing.T) {
	s := load(t, `
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }, invoices: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s, config: { acks: all } }]
  consumers: [{ name: biller, group: billers, topic: orders, copy_to: invoices, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }]
`)
	from, to := lin.Partition{}, lin.Partition{Topic: 1}
	for _, c := range []struct {
		name   string
		copies []int64 // what each transaction copies
		stands int64   // where the group has committed
		want   string
	}{
		{"right", []int64{0, 1}, 2, ""},
		{"not at the end yet", []int64{0}, 1, ""},
		{"one is left out", []int64{1}, 2, lin.NotCopied.String()},
		{"one is copied again", []int64{0, 1, 0}, 2, lin.CopiedTwice.String()},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listening(s)
			send := func(id lin.BatchID, at lin.Partition, offset int64) {
				l.invoked(&identity{id: id, at: at}, true)
				l.answered(at, id, 0, offset, nil, false, false)
			}
			member := (&workload{scenario: s}).readerOf(&s.Workload.Consumers[0], 0)
			auditor := &reader{number: 1, auditor: true, at: map[lin.Partition]int64{from: 0, to: 0}}
			l.Checkers.Log.ReaderReset(1, from, 0, l.moment())
			l.Checkers.Log.ReaderReset(1, to, 0, l.moment())
			for offset := range int64(2) {
				id := lin.BatchID(1<<idShift | (offset + 1))
				send(id, from, offset)
				for _, r := range []*reader{member, auditor} {
					l.delivered(r, &delivery{identity: identity{id: id, at: from}, offset: offset, from: r.moves(from, offset), producer: -1})
				}
			}
			for i, offset := range c.copies {
				id, at := lin.BatchID(2<<idShift|(i+1)), int64(2*i)
				l.begun(id)
				l.copy(member, id, from, offset)
				send(id, to, at)
				l.commitAsked(id)
				l.ended(id, true)
				l.delivered(auditor, &delivery{identity: identity{id: id, at: to}, offset: at, from: auditor.moves(to, at), producer: 7})
				l.marked(auditor, to, auditor.moves(to, at+1), markerAt(at+1, true))
			}
			l.Checkers.Log.Drained(1, from, 2, l.moment())
			l.Checkers.Log.Drained(1, to, int64(2*len(c.copies)), l.moment())
			l.copiersCommitted(map[groupPartition]int64{{"billers", from}: c.stands})
			expectFound(t, l, c.want)
		})
	}
}

// Where nobody writes transactions, nothing is to be kept from a reader of committed records.
func TestPlainRecordsAreNotWithheld(t *testing.T) {
	s := load(t, `
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s, config: { acks: all } }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }]
`)
	l := listening(s)
	at, member, auditor := lin.Partition{}, (&workload{scenario: s}).readerOf(&s.Workload.Consumers[0], 0), &reader{number: 1, auditor: true, at: map[lin.Partition]int64{{}: 0}}
	l.Checkers.Log.ReaderReset(1, at, 0, l.moment())
	for offset := range int64(3) {
		i := identity{id: lin.BatchID(1<<idShift | (offset + 1)), at: at}
		l.invoked(&i, true)
		l.answered(at, i.id, 0, offset, nil, false, false)
		l.delivered(auditor, &delivery{identity: i, offset: offset, from: auditor.moves(at, offset), producer: -1})
		if offset != 1 {
			l.delivered(member, &delivery{identity: i, offset: offset, from: member.moves(at, offset), producer: -1})
		}
	}
	l.Checkers.Log.Drained(1, at, 3, l.moment())
	expectFound(t, l, lin.SkippedRecords.String())
}

// Goal: what readers of committed records were given, and what they were not, is held against the
// log. Method: a producer commits offsets 0 and 1, whose marker is 2, and aborts 3 and 4, whose marker
// is 5; a member is given 0, 1 and the markers. Each case plants one fault in what the recorder hears.
func TestTransactionsAreJudged(t *testing.T) {
	s := load(t, `
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s, transaction: { every: 1s }, config: { acks: all } }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }]
`)
	const commit, abort = 2, 5
	at := lin.Partition{}
	for _, c := range []struct {
		name  string
		given []int64 // to the member
		// unmarked leaves out the last marker, and swapped has the first one abort.
		unmarked, swapped bool
		want              lin.Kind
	}{
		{"right", []int64{0, 1, commit, abort}, false, false, 0},
		{"an aborted record is given", []int64{0, 1, commit, 3, abort}, false, false, lin.UncommittedRead},
		{"a committed record is withheld", []int64{0, commit, abort}, false, false, lin.TornTransaction},
		{"the first record is withheld", []int64{1, commit, abort}, false, false, lin.TornTransaction},
		{"what was committed is aborted", []int64{abort}, false, true, lin.LostTransaction},
		{"a transaction does not end", []int64{0, 1, commit}, true, false, lin.HangingTransaction},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listening(s)
			ids := map[int64]lin.BatchID{0: 1<<idShift | 1, 1: 1<<idShift | 2, 3: 1<<idShift | 3, 4: 1<<idShift | 4}
			for _, offset := range []int64{0, 1, 3, 4} {
				if offset == 0 || offset == 3 {
					l.begun(ids[offset])
				}
				l.invoked(&identity{id: ids[offset], at: at}, true)
				l.answered(at, ids[offset], 0, offset, nil, false, false)
				if offset == 1 {
					l.commitAsked(ids[0])
					l.ended(ids[0], true)
				}
			}
			read := func(r *reader, offsets []int64) {
				for _, offset := range offsets {
					if offset == commit || offset == abort {
						l.marked(r, at, r.moves(at, offset), markerAt(offset, offset == commit && !c.swapped))
						continue
					}
					l.delivered(r, &delivery{identity: identity{id: ids[offset], at: at}, offset: offset, from: r.moves(at, offset), producer: 7})
				}
			}
			read((&workload{scenario: s}).readerOf(&s.Workload.Consumers[0], 0), c.given)
			all := []int64{0, 1, commit, 3, 4, abort}
			if c.unmarked {
				all = all[:5]
			}
			auditor := &reader{number: 1, auditor: true, at: map[lin.Partition]int64{at: 0}}
			l.Checkers.Log.ReaderReset(1, at, 0, l.moment())
			read(auditor, all)
			l.Checkers.Log.Drained(1, at, int64(len(all)), l.moment())
			want := ""
			if c.want != 0 {
				want = c.want.String()
			}
			expectFound(t, l, want)
		})
	}
}

// markerAt is the end of a transaction of producer 7, as franz-go delivers it.
func markerAt(offset int64, commit bool) *kgo.Record {
	r := &kgo.Record{Offset: offset, ProducerID: 7, Key: make([]byte, 4)}
	if commit {
		r.Key[3] = 1
	}
	return r
}
