package franzload

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// record writes what a reader has fetched to the journal, and returns how many records of it applications see.
func (l *Library) record(to *journal.Reader, fetches kgo.Fetches) (n int) {
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		p := l.Partition(f.Topic, f.Partition)
		if p.Topic < 0 {
			return // an error of the client itself
		}
		if int64(p.Index) >= l.Plan.PartitionsAtEnd(&l.Plan.Topics[p.Topic]) {
			return // the user's program has added it, and no producer of the scenario writes to it
		}
		l.Journal.LogStarts(p, f.LogStartOffset)
		for _, r := range f.Records {
			if l.recordOne(to, p, r) {
				n++
			}
		}
	})
	return n
}

func (l *Library) recordOne(to *journal.Reader, p lin.Partition, r *kgo.Record) (delivered bool) {
	if r.Attrs.IsControl() {
		l.Journal.MarkerRead(to, markerOf(p, r))
		return false
	}
	sent, err := load.Decode(r, p)
	switch {
	case err != nil && l.Journal.HasGuest(), l.Journal.IsOfGuest(r.Topic, r.ProducerID):
		l.Journal.ForeignRead(to, markerOf(p, r))
		return false
	case err != nil:
		l.Journal.Corrupt(to, p, r.Offset, err.Error())
	default:
		d := &journal.Delivery{Record: sent, Offset: r.Offset, ProducerID: -1, Seen: seenOf(r)}
		if r.Attrs.IsTransactional() {
			d.ProducerID = r.ProducerID
		}
		l.Journal.Delivered(to, d)
	}
	return err == nil
}

// markerOf reads a record that is not the workload's. The key of a control record is a version and the type, 1 for a commit.
func markerOf(p lin.Partition, r *kgo.Record) *journal.Marker {
	commit := r.Attrs.IsControl() && len(r.Key) >= 4 && binary.BigEndian.Uint16(r.Key[2:]) == 1
	marker := lin.Marker{ProducerID: r.ProducerID, Epoch: r.ProducerEpoch, Commit: commit}
	return &journal.Marker{Marker: marker, Partition: p, Offset: r.Offset, Seen: seenOf(r)}
}
