package client

import (
	"encoding/binary"
	"hash/crc32"
	"math/bits"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/clock"
)

// noSequence stands for none yet.
const noSequence = record.EmptySequence

// batch is a producer's batch on its way:
//
//	open --no room, or drained--> closed --sent--> flying --answered--> done
//	flying --error that may pass--> closed, waiting for backoffUntil
//	closed, flying --delivery.timeout.ms--> done
//
// A done batch that is still flying waits for its answer, for the memory's sake.
type batch struct {
	view  Batch // what the observer sees
	keys  []Key
	sizes []int32 // of the values, if they come from a trace
	// place is that of its partition in Producer.partitions, and topic which of the producer's topics it is for.
	place, topic int32

	created      clock.Instant
	heldSince    clock.Instant // up to then its time has been put down to something
	sent         clock.Instant // the last time
	closedAt     clock.Instant // when it was full, or else left the accumulator
	backoffUntil clock.Instant
	wall         clock.Wall // timestamp of the first record
	size         int        // encoded and uncompressed, header included
	ratio        int64      // that its records are expected to be compressed to, in ppm; 0 without a codec
	reserved     int64      // of buffer.memory

	lastError int16 // for which it was put back
	// unsent counts the attempts that failed before a request was sent, less those whose retry was free.
	unsent int32
	delay  time.Duration // before its last retry

	closed        bool // takes no more records
	invoked       bool
	retried       bool // has been put back
	flying        bool
	done          bool
	maybe         bool // an attempt may have been appended
	tombstones    bool // some of its records are
	stale         bool // the encoded header is not what it should be any more
	sequenceReset bool
	split         bool
	leaderEpoch   int32 // at the last attempt

	buffer *edge.Buffer
}

// heldUp puts the time since then down to something. What took longest in all counts.
func (b *batch) heldUp(by string, since, now clock.Instant) {
	d := now.Sub(since)
	b.heldSince = now
	if by == b.view.HeldUpBy {
		b.view.HeldUpFor += d
	} else if d >= b.view.HeldUpFor {
		b.view.HeldUpFor, b.view.HeldUpBy = d, by
	}
}

// expected is how large the batch is on the wire, or will be if it is compressed as those before
// were, with a reserve of 5 %.
func (b *batch) expected() int {
	switch {
	case b.buffer != nil:
		return b.view.Bytes
	case b.ratio == 0:
		return b.size
	}
	return record.HeaderBytes + int(int64(b.size-record.HeaderBytes)*b.ratio/1_000_000*105/100)
}

// failures is how many retries the batch has spent before its last attempt.
func (b *batch) failures() int32 { return int32(b.view.Attempts-1) + b.unsent }

func (b *batch) hasSequence() bool { return b.view.Sequence != noSequence }

func (b *batch) lastSequence() int32 {
	return record.IncrementSequence(b.view.Sequence, b.view.Count-1)
}

// timestamp of the records of a run, in milliseconds: the wall clock when they
// were due.
func (b *batch) timestamp(run int) int64 { return int64(b.wall) + b.timestampDelta(run) }

func (b *batch) timestampDelta(run int) int64 {
	if run == 0 {
		return 0
	}
	return int64(b.view.Intended[run].At.Sub(b.view.Intended[0].At) / time.Millisecond)
}

// key of a record, or NoKey.
func (b *batch) key(i int) Key {
	if len(b.keys) == 0 {
		return NoKey
	}
	return b.keys[i]
}

// encoder turns batches into bytes, again and again with the same memory.
type encoder struct {
	pool    edge.Pool
	codec   record.Codec
	level   int
	ratio   int64 // of the next batches
	builder record.Builder
	value   []byte
	written recentSeries
	sum     uint32 // the CRC of the batch that is being written, up to the position summed
	summed  int
	size    int // of a value
	variety Variety
	// transactional marks the batches as part of a transaction.
	transactional bool
}

// expectNothing has the next batches filled as if compression were of no use.
func (e *encoder) expectNothing() {
	if e.codec != record.None {
		e.ratio = 1_000_000
	}
}

// learn takes in what compression has made of a batch's records. It is believed slowly where that
// would have batches hold more, since a broker refuses what is too large, and else at once.
func (e *encoder) learn(before, after int) {
	if observed := int64(after) * 1_000_000 / int64(before); observed > e.ratio {
		e.ratio = max(e.ratio+50_000, observed)
	} else {
		e.ratio = max(e.ratio-5_000, observed)
	}
}

func zigzag(x int64) uint64 { return uint64(x)<<1 ^ uint64(x>>63) }

// varintBytes divides by 7, as far as 64 bits go.
func varintBytes(x int64) int { return int(uint(9*bits.Len64(zigzag(x)|1)+64) / 64) }

func appendVarint(dst []byte, x int64) []byte { return binary.AppendUvarint(dst, zigzag(x)) }

// recordBytes is what a record of the usual size adds to a batch.
func (e *encoder) recordBytes(index int, timestampDelta int64, key Key) int {
	return recordBytesOf(index, timestampDelta, key, e.size)
}

func recordBytesOf(index int, timestampDelta int64, key Key, valueBytes int) int {
	body := bodyBytes(index, timestampDelta, key, valueBytes)
	return varintBytes(int64(body)) + body
}

// valueBytes is the size of a record's value.
func (e *encoder) valueBytes(b *batch, index int) int {
	if len(b.sizes) > 0 {
		return int(b.sizes[index])
	}
	return e.size
}

func bodyBytes(index int, timestampDelta int64, key Key, valueBytes int) int {
	if key.Tombstone() {
		return 1 + varintBytes(timestampDelta) + varintBytes(int64(index)) + 1 + keyBytes + len(tombstoneTail) + PayloadHeaderBytes
	}
	n := 1 + varintBytes(timestampDelta) + varintBytes(int64(index)) + 1 + varintBytes(int64(valueBytes)) + valueBytes + 1
	if key != NoKey {
		n += keyBytes
	}
	return n
}

// recordsBytes is what count records of one timestamp add to a batch, the first
// of them at an index.
func (e *encoder) recordsBytes(index, count int, timestampDelta int64, key Key) (total int) {
	for count > 0 {
		n := min(count, sameWidth(index))
		total += n * e.recordBytes(index, timestampDelta, key)
		index, count = index+n, count-n
	}
	return total
}

// sameWidth is how many indexes, from one on, take as many bytes as it.
func sameWidth(index int) int { return 1<<(7*varintBytes(int64(index))-1) - index }

// plain reports whether a batch is uncompressed and all of its values are filler of one size.
func (e *encoder) plain(b *batch) bool {
	return e.codec == record.None && e.variety == 0 && len(b.sizes) == 0
}

// encode finds the batch's size on the wire, once its id and count are known. It writes the batch into a buffer of its own,
// unless that is plain: attach writes those.
func (e *encoder) encode(b *batch) {
	if b.buffer != nil {
		panic("client: a batch is encoded twice")
	}
	b.view.Bytes, b.stale = b.size, false
	if !e.plain(b) {
		b.buffer = e.pool.Get(b.size)
		e.encodeEach(b)
		b.view.Bytes = b.buffer.Len()
	}
}

func (e *encoder) payloadOf(b *batch, index int, due clock.Instant) payload {
	return payload{batch: b.view.ID, index: uint32(index), count: uint32(b.view.Count), intended: due,
		topic: b.view.Topic, partition: b.view.Partition}
}

func (e *encoder) encodePlain(b *batch, into edge.Slice) {
	dst := into.Bytes()[:record.HeaderBytes]
	be, header := binary.BigEndian, (*[record.HeaderBytes]byte)(dst)
	be.PutUint64(header[:], 0)
	be.PutUint32(header[8:], uint32(into.Len()-record.LogOverhead))
	be.PutUint32(header[12:], ^uint32(0)) // no leader epoch
	header[16] = record.Magic
	be.PutUint16(header[21:], 0)
	if e.transactional {
		header[22] = transactionalBit
	}
	be.PutUint32(header[23:], uint32(b.view.Count-1))
	be.PutUint64(header[27:], uint64(b.wall))
	be.PutUint64(header[35:], uint64(b.timestamp(len(b.view.Intended)-1)))
	be.PutUint32(header[57:], uint32(b.view.Count))
	e.putProducer(dst, b)
	index := 0
	for run := range b.view.Intended {
		for left := int(b.view.Intended[run].Count); left > 0; {
			n := b.alikeFrom(index, min(left, stretch-index%stretch))
			dst = e.appendAlike(dst, b, run, index, n)
			index, left = index+n, left-n
		}
	}
	if len(dst) != into.Len() {
		panic("client: a batch's size was reckoned wrongly")
	}
	e.putChecksum(into)
}

// alikeFrom is how many of the next count records, from the first on, have a value; a
// tombstone is alone.
func (b *batch) alikeFrom(index, count int) int {
	if !b.tombstones {
		return count
	}
	for i := range count {
		if b.keys[index+i].Tombstone() {
			return max(i, 1)
		}
	}
	return count
}

// identityHeader is the key of the record header that a tombstone bears instead of
// a value: a payload's header, by which readers know it.
const identityHeader = "id"

// tombstoneTail is what stands between a tombstone's key and its payload's header:
// no value, one header, its key, and the length of its value.
const tombstoneTail = "\x01\x02\x04" + identityHeader + "\x40"

// appendAlike adds count records of a run, all of one stretch: it writes the first and
// has the others follow from it. A tombstone comes alone.
func (e *encoder) appendAlike(dst []byte, b *batch, run, index, count int) []byte {
	delta, key, from := b.timestampDelta(run), b.key(index), len(dst)
	dst = append(appendVarint(dst, int64(bodyBytes(index, delta, key, e.size))), 0)
	dst = appendVarint(dst, delta)
	at := places{index: len(dst) - from}
	dst = appendVarint(dst, int64(index))
	if key == NoKey {
		dst = append(dst, 1)
	} else {
		dst = binary.BigEndian.AppendUint64(append(dst, keyBytes<<1), uint64(key.Number()))
	}
	keyEnd := len(dst)
	if key.Tombstone() {
		dst = append(dst, tombstoneTail...)
	} else {
		dst = appendVarint(dst, int64(e.size))
	}
	at.payload = len(dst) - from
	dst = dst[:len(dst)+PayloadHeaderBytes]
	p := e.payloadOf(b, index, b.view.Intended[run].At)
	putPayload(dst[from+at.payload:], &p)
	if key.Tombstone() {
		return dst
	}
	dst = append(appendFiller(dst, e.size), 0)
	at.size = len(dst) - from
	switch size := count * at.size; {
	case count == 1:
	case key == NoKey && size <= seriesBytes:
		records := e.written.from(dst[from:], uint32(index), at, count)
		if size >= summedSeriesBytesMin {
			e.sum = e.written.of(uint32(index)).sum.update(crc32.Update(e.sum, castagnoli, dst[e.summed:from]), records, at)
			e.summed = from + size
		}
		dst = append(dst[:from], records...)
	default:
		dst = dst[:from+size]
		at.follow(dst[from:])
		for i := 1; i < count && key != NoKey; i++ {
			binary.BigEndian.PutUint64(dst[keyEnd-keyBytes+i*at.size:], uint64(b.keys[index+i]))
		}
	}
	return dst
}

// transactionalBit is that of a batch's attributes.
const transactionalBit = 1 << 4

// putProducer writes producer id, epoch and sequence, and begins the batch's CRC.
func (e *encoder) putProducer(dst []byte, b *batch) {
	be, header := binary.BigEndian, (*[record.HeaderBytes]byte)(dst)
	be.PutUint64(header[43:], uint64(b.view.ProducerID))
	be.PutUint16(header[51:], uint16(b.view.Epoch))
	be.PutUint32(header[53:], uint32(b.view.Sequence))
	e.sum, e.summed = 0, 21
}

// putChecksum completes the CRC of a whole batch.
func (e *encoder) putChecksum(batch edge.Slice) {
	dst := batch.Bytes()
	sum := crc32.Update(e.sum, castagnoli, dst[e.summed:])
	binary.BigEndian.PutUint32(dst[17:], sum)
	batch.NoteChecksum(sum)
}

// encodeEach writes the records one by one, and compresses them if there is a codec.
func (e *encoder) encodeEach(b *batch) {
	o := record.NoProducer(e.codec)
	o.Level, o.Transactional = e.level, e.transactional
	o.ProducerID, o.ProducerEpoch, o.BaseSequence = b.view.ProducerID, b.view.Epoch, b.view.Sequence
	o.BaseTimestamp = int64(b.wall)
	e.builder.Reset(b.buffer.Bytes(), o)
	var key [keyBytes]byte
	index := 0
	for run, due := range b.view.Intended {
		for range due.Count {
			p := e.payloadOf(b, index, due.At)
			e.makeValue(&p, e.valueBytes(b, index), b.key(index).Tombstone())
			k := []byte(nil)
			if b.key(index) != NoKey {
				putKey(&key, b.key(index))
				k = key[:]
			}
			if b.key(index).Tombstone() {
				e.builder.Append(b.timestamp(run), k, nil, []record.Header{{Key: []byte(identityHeader), Value: e.value[:PayloadHeaderBytes]}})
			} else {
				e.builder.Append(b.timestamp(run), k, e.value, nil)
			}
			index++
		}
	}
	encoded := e.builder.Finish()
	if e.codec != record.None {
		e.learn(b.size-record.HeaderBytes, len(encoded)-record.HeaderBytes)
	}
	if len(encoded) > b.buffer.Len() {
		own := slices.Clone(encoded) // incompressible: the room did not suffice
		b.buffer.Release()
		b.buffer = edge.NewBuffer(own)
		return
	}
	whole := b.buffer
	b.buffer = e.pool.Get(len(encoded))
	copy(b.buffer.Bytes(), encoded)
	whole.Release()
}

// makeValue leaves a record's value in e.value. The shared filler stays in place while the size does.
func (e *encoder) makeValue(p *payload, size int, tombstone bool) {
	resized := len(e.value) != size
	e.value = slices.Grow(e.value[:0], size)[:size]
	if !tombstone {
		p.count |= uint32(e.variety) << 24
	}
	if putPayload(e.value, p); resized || e.variety != 0 {
		e.variety.fill(e.value)
	}
}

// refresh gives a batch whose producer state has changed another header, in
// another buffer: the old bytes may still be on their way.
func (e *encoder) refresh(b *batch) {
	if !b.stale {
		return
	}
	old := b.buffer
	b.buffer = e.pool.Get(old.Len())
	copy(b.buffer.Bytes(), old.Bytes())
	e.putProducer(b.buffer.Bytes(), b)
	e.putChecksum(b.buffer.All())
	old.Release()
	b.stale = false
}
