// Package audit checks that the records which a real cluster has acknowledged to a load generator are in its log at the
// end, once and in order. A Ledger keeps the acknowledgements of one topic in a temporary file. Its Check reads the topic
// and passes both to the streaming checker. It also checks that each partition's history is linearizable.
//
// Each load generator checks only its own records, by its own clock, so the results of several add up.
package audit

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	"github.com/windtunnel/windtunnel/linearizability"
)

// The least bytes of a generated value that has its due time, and of one that also has an ID.
const (
	TimeBytes  = loadgen.ShortStampBytes
	StampBytes = loadgen.StampBytes
)

// shortMark stands in the place of the ID in a value that is too short for a whole stamp, and tells it from a script's own values.
const shortMark ID = 0x57696e6454756e6e

// ID identifies a generated record by its stream, which sends in order, and its number there. 0 is none.
type ID = linearizability.BatchID

// Stamp writes as much of the stamp as fits into a value of at least TimeBytes. Its clock is Unix time.
func Stamp(value []byte, due time.Time, generator uint64, id ID) {
	if len(value) < StampBytes {
		id = shortMark
	}
	loadgen.Stamp{Due: time.Duration(due.UnixNano()), ID: id, Source: generator}.Write(value)
}

// Due returns the intended send of a generated value.
func Due(value []byte) (unixNanos int64, stamped bool) {
	stamp, isWhole := loadgen.PeekStamp(value)
	return int64(stamp.Due), isWhole || stamp.ID == shortMark
}

// IDOf returns 0 unless the generator has made the value, and the value has not changed since.
func IDOf(value []byte, generator uint64) ID {
	stamp, err := loadgen.ReadStamp(value)
	if err != nil || stamp.Source != generator {
		return 0
	}
	return stamp.ID
}
