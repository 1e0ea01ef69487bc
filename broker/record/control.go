package record

import (
	"encoding/binary"
	"fmt"

	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// ControlType is the kind of a control record, the second field of its key.
type ControlType int16

// The control records that a partition of a user's topic may hold.
const (
	ControlAbort  ControlType = 0
	ControlCommit ControlType = 1
)

// String is the name that Kafka's dump tool prints.
func (t ControlType) String() string {
	switch t {
	case ControlAbort:
		return "ABORT"
	case ControlCommit:
		return "COMMIT"
	}
	return fmt.Sprintf("CONTROL(%d)", int16(t))
}

// Marker ends a transaction on a partition: it is the one record of a control
// batch, and takes an offset like any other.
type Marker struct {
	ProducerID       int64
	ProducerEpoch    int16
	Type             ControlType
	CoordinatorEpoch int32
	TimestampMs      int64
}

// MarkerBytes is the encoded size of a marker's batch.
const MarkerBytes = HeaderBytes + 17

// AppendMarker builds the marker's control batch over dst.
func (b *Builder) AppendMarker(dst []byte, m Marker) Batch {
	var key [4]byte   // version 0, type
	var value [6]byte // version 0, coordinator epoch
	binary.BigEndian.PutUint16(key[2:], uint16(m.Type))
	binary.BigEndian.PutUint32(value[2:], uint32(m.CoordinatorEpoch))
	b.Reset(dst, Options{
		LeaderEpoch:   NoLeaderEpoch,
		ProducerID:    m.ProducerID,
		ProducerEpoch: m.ProducerEpoch,
		BaseSequence:  EmptySequence,
		Transactional: true,
		Control:       true,
	})
	b.Append(m.TimestampMs, key[:], value[:], nil)
	return b.Finish()
}

// Marker reads a control batch, which is never compressed. The error, if it ends no
// transaction, wraps ErrInvalid.
func (b Batch) Marker() (Marker, error) {
	m := Marker{ProducerID: b.ProducerID(), ProducerEpoch: b.ProducerEpoch(), TimestampMs: b.MaxTimestamp()}
	if codec := b.Attributes().Codec(); codec != None {
		mark.Hit("a-marker-said-to-be-compressed")
		return m, fmt.Errorf("%w: control batch at %d is said to be compressed with %v", ErrInvalid, b.BaseOffset(), codec)
	}
	var r Reader
	if err := r.Reset(b, nil); err != nil {
		return m, err
	}
	rec, ok, err := r.Next()
	switch {
	case err != nil:
		return m, err
	case !ok:
		return m, fmt.Errorf("%w: control batch at %d is empty", ErrInvalid, b.BaseOffset())
	case len(rec.Key) < 4:
		return m, fmt.Errorf("%w: control record key of %d bytes", ErrInvalid, len(rec.Key))
	case len(rec.Value) < 6:
		return m, fmt.Errorf("%w: control record value of %d bytes", ErrInvalid, len(rec.Value))
	}
	m.Type, m.CoordinatorEpoch = ControlType(binary.BigEndian.Uint16(rec.Key[2:])), int32(binary.BigEndian.Uint32(rec.Value[2:]))
	if m.Type != ControlAbort && m.Type != ControlCommit {
		return m, fmt.Errorf("%w: control batch at %d is %v", ErrInvalid, b.BaseOffset(), m.Type)
	}
	return m, nil
}
