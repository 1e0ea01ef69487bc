package audit

import (
	"encoding/binary"
	"iter"
	"maps"

	"github.com/zeebo/xxh3"
)

// hasExactlyItsAcks reports whether the log has each acknowledged record of each stream once and in order, and no other of its records.
// That is the usual case. It is decided run by run, which is many times faster than counting what is wrong record by record.
func (p *partition) hasExactlyItsAcks(s *Spool) bool {
	acked, acksAscend := digestStreams(p.generated.runs(s))
	stored, logAscends := digestStreams(p.log(s))
	return acksAscend && logAscends && maps.Equal(acked, stored)
}

// streamDigest stands for the IDs of a stream, however they are divided into runs.
type streamDigest struct {
	next ID     // behind the last one
	gaps uint64 // a hash of where the IDs are not consecutive
}

// digestStreams returns false if the IDs of a stream do not ascend.
func digestStreams(runs iter.Seq[run]) (streams map[uint32]streamDigest, ascend bool) {
	streams = map[uint32]streamDigest{}
	for r := range runs {
		if r.id == 0 {
			continue
		}
		d := streams[r.id.Producer()]
		if r.id < d.next {
			return nil, false
		}
		if r.id > d.next {
			var gap [24]byte
			binary.LittleEndian.PutUint64(gap[:], d.gaps)
			binary.LittleEndian.PutUint64(gap[8:], uint64(d.next))
			binary.LittleEndian.PutUint64(gap[16:], uint64(r.id))
			d.gaps = xxh3.Hash(gap[:])
		}
		d.next = r.id + ID(r.count)
		streams[r.id.Producer()] = d
	}
	return streams, true
}
