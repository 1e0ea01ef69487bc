package partition

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// backlog is a broker with partitions to catch up on. It counts what it reads
// and what it serves.
type backlog struct {
	*node
	ends    []int64 // by partition
	readers []*backlogReader

	read, served           int64
	inFlight, inFlightMost int64 // bytes of reads
}

// backlogReader is a consumer that fetches every partition that it has not finished.
type backlogReader struct {
	maxBytes, partitionBytes int32
	waitMillis               int32
	offsets                  []int64
	fetching                 bool
}

// newBacklog fills each partition with batches whose values have the given sizes.
func newBacklog(t *testing.T, partitions int, sizes []int) *backlog {
	w := newWorld(t, 1, 1)
	image := *w.image
	image.Offset++
	image.Topics = w.topics(w.registration())
	image.Topics[1].Partitions = slices.Repeat(image.Topics[1].Partitions, partitions)
	w.image = &image
	w.publish()
	b := &backlog{node: w.node(1), ends: slices.Repeat([]int64{int64(len(sizes))}, partitions)}
	for _, size := range sizes {
		encoded := batch(1, record.NoProducer(record.None), strings.Repeat("x", size))
		for p := range int32(partitions) {
			frame := edge.NewBuffer(slices.Clone(encoded))
			if _, err := b.logs.Get(log.Partition{Topic: worldTopic, Index: p}).Append(b.context(), frame, 0, frame.Len(), 0); err != nil {
				t.Fatal(err)
			}
		}
		b.flow()
	}
	return b
}

// restart empties the broker's memory.
func (b *backlog) restart() {
	b.logs.Shutdown(b.context())
	b.io()
	b.kill()
	b.start()
	b.parts.SetAnswerer(b)
}

// AnswerFetch implements Answerer. It checks that a reader gets each offset once and in order.
func (b *backlog) AnswerFetch(_ *step.Context, f *Fetch) {
	reader := b.readers[f.Request]
	reader.fetching = false
	for _, r := range f.Results {
		for _, s := range f.Records[r.From:r.To] {
			b.served += int64(s.Len())
			for one, rest := record.Split(s.Bytes()); one != nil; one, rest = record.Split(rest) {
				if one.BaseOffset() != reader.offsets[r.Partition] {
					b.w.t.Fatalf("partition %d: got offset %d, want %d", r.Partition, one.BaseOffset(), reader.offsets[r.Partition])
				}
				reader.offsets[r.Partition] = one.NextOffset()
			}
		}
	}
	release(f.Records)
}

// fetch sends a reader's next request, unless it waits for one or has read everything.
func (b *backlog) fetch(number int) {
	reader := b.readers[number]
	if reader.fetching || slices.Equal(reader.offsets, b.ends) {
		return
	}
	f := b.parts.NewFetch()
	f.Request, f.Version, f.SessionEpoch = conn.RequestID(number), 12, sessionEpochFinal
	f.MaxWaitMillis, f.MinBytes, f.MaxBytes = reader.waitMillis, 1, reader.maxBytes
	for p, offset := range reader.offsets {
		if offset < b.ends[p] {
			f.Asks = append(f.Asks, FetchAsk{Topic: worldTopic, Partition: int32(p), Offset: offset,
				LeaderEpoch: -1, LastFetchedEpoch: -1, MaxBytes: reader.partitionBytes})
		}
	}
	reader.fetching = true
	b.parts.Fetch(b.context(), f)
}

// runDisk performs disk operations until there are none.
func (b *backlog) runDisk() {
	for results := []edge.DiskResult(nil); ; results = results[1:] {
		for b.logs.HasChanges() {
			b.parts.LogChanges(b.context(), b.logs.TakeChanges(nil))
		}
		for i := range b.out.Disk {
			if op := &b.out.Disk[i]; op.Kind == edge.OpRead {
				b.read += op.Length
				b.inFlight += op.Length
			}
			b.disk.Submit(b.disk.now, &b.out.Disk[i], disk.Thread{})
		}
		b.inFlightMost = max(b.inFlightMost, b.inFlight)
		b.out.Reset()
		if results = append(results, b.disk.results()...); len(results) == 0 {
			return
		}
		if results[0].Op == edge.OpRead {
			b.inFlight -= int64(results[0].Data.Len())
		}
		b.logs.Disk(b.context(), &results[0])
	}
}

// catchUp lets readers fetch at the same time until all have everything. Each starts a round
// after the one before, so that they are at different places. Time stands still: no reader
// may depend on a timeout.
func (b *backlog) catchUp(like backlogReader, readers int) {
	b.restart()
	b.read, b.served, b.readers = 0, 0, nil
	for served := int64(-1); served < b.served; {
		served = b.served
		if len(b.readers) < readers {
			reader := like
			reader.offsets = make([]int64, len(b.ends))
			b.readers = append(b.readers, &reader)
		}
		for number := range b.readers {
			b.fetch(number)
		}
		b.runDisk()
	}
	for number, reader := range b.readers {
		if !slices.Equal(reader.offsets, b.ends) {
			b.w.t.Fatalf("reader %d is stuck", number)
		}
	}
}

// Goal: a consumer that catches up makes the broker read at most 1.5 times what it is served,
// with a bounded amount in flight, whatever the partitions, the batches and its fetch sizes are.
// Each backlog is larger than the cache.
func TestCatchUpReadsLittleMoreThanItServes(t *testing.T) {
	testtier.Long(t)
	const kib, mib = 1 << 10, 1 << 20
	for _, shape := range []struct {
		partitions int
		sizes      []int
	}{
		{2, slices.Repeat([]int{550 * kib}, 24)},
		{100, slices.Repeat([]int{100 * kib, 3 * kib, 40 * kib}, 2)},
		{1500, slices.Repeat([]int{6 * kib}, 4)},
	} {
		b := newBacklog(t, shape.partitions, shape.sizes)
		for _, c := range []struct {
			reader  backlogReader
			readers int
		}{
			{backlogReader{maxBytes: 50 * mib, partitionBytes: mib, waitMillis: 500}, 1},
			{backlogReader{maxBytes: 50 * mib, partitionBytes: 10 * kib, waitMillis: 500}, 4},
			{backlogReader{maxBytes: mib, partitionBytes: 64 * kib, waitMillis: 500}, 1},
			{backlogReader{maxBytes: 50 * mib, partitionBytes: mib}, 1},
		} {
			b.catchUp(c.reader, c.readers)
			report := fmt.Sprintf("%d partitions, %d readers like %+v: read %.2f times the %d MiB served, at most %d MiB at a time",
				shape.partitions, c.readers, c.reader, float64(b.read)/float64(b.served), b.served/mib, b.inFlightMost/mib)
			if t.Log(report); b.read == 0 || 2*b.read > 3*b.served || b.inFlightMost > 20*mib {
				t.Error(report)
			}
		}
	}
}

// Goal: readers that leave without collecting what was read for them delay others for one
// second, and no longer.
func TestAbandonedReadsDoNotBlockOthers(t *testing.T) {
	const partitions, leavers = 30, 2
	b := newBacklog(t, partitions, []int{900 << 10})
	b.restart()
	b.ends = append(b.ends, 1) // of a partition that does not exist
	for number := range leavers + 1 {
		reader := &backlogReader{maxBytes: 50 << 20, partitionBytes: 1 << 20, offsets: slices.Clone(b.ends)}
		clear(reader.offsets[10*number : 10*number+10])
		b.readers = append(b.readers, reader)
	}
	for number, reader := range b.readers {
		if number < leavers {
			reader.offsets[partitions] = 0 // the error makes its fetch return before its reads end
		}
		b.fetch(number)
		b.runDisk()
	}
	last := b.readers[leavers]
	if !last.fetching {
		t.Fatal("the last reader was served at once: the others have left too little behind for this test")
	}
	b.w.advance(time.Second)
	if last.fetching {
		t.Error("the last reader still waits")
	}
}
