package journal

import (
	"testing"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Goal: copies are held against what a group was given and has committed. Method: records 0 and 1 of one
// topic are copied to another one, in a transaction each. Each case plants one fault.
func TestCopiesAreChecked(t *testing.T) {
	const text = `
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }, invoices: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s, config: { acks: all } }]
  consumers: [{ name: biller, group: billers, topic: orders, copy_to: invoices, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }]
`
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
			j := newTestJournal(t, text)
			originals := []*Record{j.record(1), j.record(2)}
			for offset, r := range originals {
				j.produce(r, int64(offset))
				j.deliver(j.Member(0), r, int64(offset))
			}
			var copies []*Record
			for i, offset := range c.copies {
				r := &Record{ID: RecordID(1, int64(i+1)), Partition: to}
				j.TransactionBegun(r.ID)
				j.Copied(j.Member(0), r.ID, from, offset)
				j.produce(r, int64(2*i))
				j.CommitRequested(r.ID)
				j.TransactionEnded(r.ID, Committed)
				copies = append(copies, r)
			}
			j.CopiersCommitted(map[GroupPartition]int64{{"billers", from}: c.stands})
			read := j.beginFinalRead(map[lin.Partition]int64{from: 2, to: int64(2 * len(copies))})
			for offset, r := range originals {
				j.deliver(read.Reader, r, int64(offset))
			}
			for i, r := range copies {
				j.Delivered(read.Reader, &Delivery{Record: *r, Offset: int64(2 * i), ProducerID: 7})
				j.MarkerRead(read.Reader, markerAt(to, int64(2*i+1), true))
			}
			read.Finish()
			j.expectFound(c.want)
		})
	}
}

// Where nobody writes transactions, nothing is to be kept from a reader of committed records.
func TestPlainRecordsAreNotWithheld(t *testing.T) {
	const text = `
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s, config: { acks: all } }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }]
`
	j := newTestJournal(t, text)
	log := []*Record{j.record(1), j.record(2), j.record(3)}
	for offset, r := range log {
		j.produce(r, int64(offset))
		if offset != 1 {
			j.deliver(j.Member(0), r, int64(offset))
		}
	}
	j.finalRead(log)
	j.expectFound(lin.SkippedRecords.String())
}

// Goal: what readers of committed records were given, and what they were not, is held against the
// log. Method: a producer commits offsets 0 and 1, whose marker is 2, and aborts 3 and 4, whose marker
// is 5; a member is given 0, 1 and the markers. Each case plants one fault in what the journal gets.
func TestTransactionsAreChecked(t *testing.T) {
	const text = `
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, executor: constant-arrival-rate, rate: 1/s, transaction: { every: 1s }, config: { acks: all } }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { isolation.level: read_committed, auto.offset.reset: earliest, enable.auto.commit: false } }]
`
	const commit, abort = 2, 5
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
			j := newTestJournal(t, text)
			records := map[int64]*Record{0: j.record(1), 1: j.record(2), 3: j.record(3), 4: j.record(4)}
			for _, offset := range []int64{0, 1, 3, 4} {
				if offset == 0 || offset == 3 {
					j.TransactionBegun(records[offset].ID)
				}
				j.produce(records[offset], offset)
				if offset == 1 {
					j.CommitRequested(records[0].ID)
					j.TransactionEnded(records[0].ID, Committed)
				}
			}
			read := func(r *Reader, offsets []int64) {
				for _, offset := range offsets {
					if offset == commit || offset == abort {
						j.MarkerRead(r, markerAt(first, offset, offset == commit && !c.swapped))
						continue
					}
					j.Delivered(r, &Delivery{Record: *records[offset], Offset: offset, ProducerID: 7})
				}
			}
			read(j.Member(0), c.given)
			all := []int64{0, 1, commit, 3, 4, abort}
			if c.unmarked {
				all = all[:5]
			}
			final := j.beginFinalRead(map[lin.Partition]int64{first: int64(len(all))})
			read(final.Reader, all)
			final.Finish()
			want := ""
			if c.want != 0 {
				want = c.want.String()
			}
			j.expectFound(want)
		})
	}
}

// markerAt is the end of a transaction of producer 7.
func markerAt(p lin.Partition, offset int64, commit bool) *Marker {
	return &Marker{Marker: lin.Marker{ProducerID: 7, Commit: commit}, Partition: p, Offset: offset}
}
