//go:build linux && amd64

package kafkanodes

import (
	"iter"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/run/kafkanodes/kraftlog"
	"github.com/windtunnel/windtunnel/netsim"
)

// position is a place in a log.
type position struct {
	segment string
	bytes   int64
}

// segments lists the files with the records of a log, in order.
func (n *node) segments(directory string) []edge.DirEntry {
	return slices.DeleteFunc(n.list(directory), func(e edge.DirEntry) bool { return path.Ext(e.Name) != ".log" })
}

// batches yields the whole batches of a log from a position on, each with the position behind it.
func (n *node) batches(directory string, from position) iter.Seq2[record.Batch, position] {
	return func(yield func(record.Batch, position) bool) {
		for _, segment := range n.segments(directory) {
			at := position{segment: segment.Name}
			if segment.Name < from.segment {
				continue
			} else if segment.Name == from.segment {
				at = from
			}
			data := make([]byte, max(0, segment.Size-at.bytes))
			n.disk().ContentsAt(path.Join(directory, segment.Name), at.bytes, data)
			for batch, rest, err := record.Next(data); err == nil; batch, rest, err = record.Next(rest) {
				at.bytes += int64(len(batch))
				if !yield(batch, at) {
					return
				}
			}
		}
	}
}

// baseOffsetOf reads the name of a segment.
func baseOffsetOf(segment edge.DirEntry) int64 {
	offset, _ := strconv.ParseInt(strings.TrimSuffix(segment.Name, ".log"), 10, 64) // Kafka has no other names
	return offset
}

func (n *node) logEnd(directory string) (end int64) {
	segments := n.segments(directory)
	if len(segments) == 0 {
		return 0
	}
	last := segments[len(segments)-1]
	end = baseOffsetOf(last)
	for batch := range n.batches(directory, position{segment: last.Name}) {
		end = batch.NextOffset()
	}
	return end
}

// Applied implements simcluster.OutsideNodes.
func (n *nodes) Applied(controller netsim.HostID) int64 {
	return n.all[controller].logEnd(kraftlog.Directory) - 1
}

// noteQuorum follows the response of the quorum's leader to a Fetch. No broker can know of metadata before such a response.
func (p *jvm) noteQuorum(term int32, highWatermark int64) {
	if term >= p.term { // a slow link can delay a Vote of the same term until its sender leads
		p.term, p.active = term, p
	}
	if highWatermark <= p.image.Offset+1 {
		return
	}
	for batch, behind := range p.batches(kraftlog.Directory, p.metadataRead) {
		if batch.LastOffset() >= highWatermark {
			return
		}
		p.metadataRead = behind
		if batch.LastOffset() <= p.image.Offset {
			continue
		}
		records, err := kraftlog.Records(batch)
		p.fail(err)
		before := p.image
		p.image = before.Apply(records, batch.LastOffset(), batch.LeaderEpoch())
		p.expectElections(before)
		p.cluster.Committed(p.term, p.image)
	}
}

// expectElections finds the leader epochs that are new since an older image.
func (n *nodes) expectElections(before *meta.Image) {
	for _, t := range n.image.Topics {
		old := before.Topic(t.Name)
		for i, p := range t.Partitions {
			isOld := old != nil && old.ID == t.ID && i < len(old.Partitions) && old.Partitions[i].LeaderEpoch == p.LeaderEpoch
			if host, hasLeader := n.cluster.Broker(p.Leader); hasLeader && !isOld {
				n.all[host].elections = append(n.all[host].elections, election{t, int32(i), p.LeaderEpoch})
			}
		}
	}
}
