package loadgen

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/zeebo/xxh3"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

// A stamp is the start of a value. Its layout, big endian:
//
//	 0  Due
//	 8  ID
//	16  Source
//	24  stampMark
//	28  a checksum of the rest of the value
//
// A value below StampBytes has only the first ShortStampBytes.
const (
	ShortStampBytes = 16
	StampBytes      = 32

	atID, atSource, atMark, atSum = 8, 16, 24, 28
	stampMark                     = 0x9757_7e1d
)

// Stamp is what a generated record says about itself.
type Stamp struct {
	Due time.Duration // on the clock of its load
	ID  lin.BatchID   // its sender, and its number among that sender's records
	// Source tells the record from those with the same ID. It is the number of a load generator, or the place that the record is sent to.
	Source uint64
}

// Write stamps a value of at least ShortStampBytes, which must not change afterwards.
func (s Stamp) Write(value []byte) {
	binary.BigEndian.PutUint64(value, uint64(s.Due))
	binary.BigEndian.PutUint64(value[atID:], uint64(s.ID))
	if len(value) >= StampBytes {
		binary.BigEndian.PutUint64(value[atSource:], s.Source)
		binary.BigEndian.PutUint32(value[atMark:], stampMark)
		binary.BigEndian.PutUint32(value[atSum:], checksum(value))
	}
}

func checksum(value []byte) uint32 {
	return uint32(xxh3.Hash(value[:atSum]) + 3*xxh3.Hash(value[StampBytes:]))
}

// PeekStamp reads a stamp without checking the value, and reports whether it is a whole one.
// Of any other value, it returns what a short stamp would say, as far as the value is long enough.
func PeekStamp(value []byte) (s Stamp, isWhole bool) {
	if len(value) >= ShortStampBytes {
		s.Due, s.ID = time.Duration(binary.BigEndian.Uint64(value)), lin.BatchID(binary.BigEndian.Uint64(value[atID:]))
	}
	if len(value) < StampBytes || binary.BigEndian.Uint32(value[atMark:]) != stampMark {
		return s, false
	}
	s.Source = binary.BigEndian.Uint64(value[atSource:])
	return s, true
}

// The errors of ReadStamp.
var (
	ErrNoStamp = errors.New("the value does not begin as a generated value does")
	ErrChanged = errors.New("the value does not match its checksum")
)

// ReadStamp returns the whole stamp of a value that is as it was sent.
func ReadStamp(value []byte) (Stamp, error) {
	s, isWhole := PeekStamp(value)
	switch {
	case !isWhole:
		return Stamp{}, ErrNoStamp
	case binary.BigEndian.Uint32(value[atSum:]) != checksum(value):
		return Stamp{}, ErrChanged
	}
	return s, nil
}

// noise is random bytes. There are so many that a batch has few values from the same place.
var noise = sync.OnceValue(func() []byte {
	b := make([]byte, noiseBytes)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b) // it cannot fail
	return b
})

const noiseBytes = 4 << 20

// FillRandom fills a part of a value with bytes that do not compress.
func FillRandom(part []byte, random *rand.Rand) {
	for len(part) > 0 {
		part = part[copy(part, noise()[random.IntN(noiseBytes):]):]
	}
}
