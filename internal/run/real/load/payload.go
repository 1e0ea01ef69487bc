package load

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// newPayload returns a value, or a tombstone's header. Its stamp also says in which partition the record belongs.
func newPayload(size int, id lin.BatchID, intended time.Duration, p lin.Partition) []byte {
	b := make([]byte, max(size, loadgen.StampBytes))
	for i := loadgen.StampBytes; i < len(b); i++ {
		b[i] = byte(uint64(id)>>(i%8*8)) ^ byte(i*131)
	}
	loadgen.Stamp{Due: intended, ID: id, Source: uint64(p.Topic)<<32 | uint64(uint32(p.Index))}.Write(b)
	return b
}

// readPayload takes a value apart; an error says how it differs from what was sent.
func readPayload(b []byte, at lin.Partition) (id lin.BatchID, intended time.Duration, err error) {
	stamp, err := loadgen.ReadStamp(b)
	if err != nil {
		return 0, 0, err
	}
	if p := (lin.Partition{Topic: int32(stamp.Source >> 32), Index: int32(stamp.Source)}); p != at {
		return 0, 0, fmt.Errorf("the value was sent to partition %d of topic %d", p.Index, p.Topic)
	}
	return stamp.ID, stamp.Due, nil
}

// payloadHeader carries the payload of a record without a value.
const payloadHeader = "payload"

// keyBytes is how a key is written.
const keyBytes = 8

// encodeKey writes a key as a simulated producer does.
func encodeKey(key int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(key)) }

// encode is a record with a value of a size; a tombstone has its payload in a
// header.
func encode(size int, i *journal.Record) *kgo.Record {
	r := &kgo.Record{Partition: i.Partition.Index}
	if i.Key >= 0 {
		r.Key = encodeKey(i.Key)
	}
	if i.Tombstone {
		r.Headers = []kgo.RecordHeader{{Key: payloadHeader, Value: newPayload(loadgen.StampBytes, i.ID, i.Intended, i.Partition)}}
		return r
	}
	r.Value = newPayload(size, i.ID, i.Intended, i.Partition)
	return r
}

// Decode takes a record apart.
func Decode(r *kgo.Record, at lin.Partition) (i journal.Record, err error) {
	payload := r.Value
	if i.Tombstone = payload == nil; i.Tombstone && len(r.Headers) == 1 {
		payload = r.Headers[0].Value
	}
	inHeader, key, err := identify(r)
	if err != nil {
		return i, err
	}
	if inHeader != nil {
		payload = inHeader
	}
	i.Partition = at
	if i.ID, i.Intended, err = readPayload(payload, at); err != nil {
		return i, err
	}
	i.Key, i.DueMillis = -1, i.Intended.Milliseconds()
	if inHeader != nil {
		i.Key = key
	} else if len(r.Key) == keyBytes {
		i.Key = int64(binary.BigEndian.Uint64(r.Key))
	}
	return i, nil
}
