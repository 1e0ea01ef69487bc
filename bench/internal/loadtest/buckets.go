package loadtest

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/internal/check/percentile"
)

// Buckets counts latencies in microseconds, within 0.4 %. It is for where there are many: one for each second, or set of tags.
type Buckets struct {
	counts []int64
	total  int64
}

const (
	mantissaBits = 7
	microsMax    = 1<<40 - 1
	bucketsMax   = (40 - mantissaBits + 1) << mantissaBits
)

func bucketOf(latency time.Duration) int {
	micros := uint64(min(max(latency.Microseconds(), 1), microsMax))
	shift := max(0, bits.Len64(micros)-mantissaBits-1)
	return shift<<mantissaBits + int(micros>>shift)
}

// middleOf is the latency that stands for a bucket.
func middleOf(bucket int) time.Duration {
	shift := max(0, bucket>>mantissaBits-1)
	return time.Duration((bucket-shift<<mantissaBits)<<shift+1<<shift/2) * time.Microsecond
}

// Record counts a latency so many times.
func (b *Buckets) Record(latency time.Duration, count int64) { b.add(bucketOf(latency), count) }

func (b *Buckets) add(bucket int, count int64) {
	if bucket >= len(b.counts) {
		b.counts = append(b.counts, make([]int64, bucket+1-len(b.counts))...)
	}
	b.counts[bucket] += count
	b.total += count
}

// Total is the number of latencies.
func (b *Buckets) Total() int64 { return b.total }

func (b *Buckets) count(bucket int) int64 {
	if bucket >= len(b.counts) {
		return 0
	}
	return b.counts[bucket]
}

func (b *Buckets) merge(other *Buckets) {
	for bucket, count := range other.counts {
		b.add(bucket, count)
	}
}

// MoveTo adds the latencies to others, and forgets them.
func (b *Buckets) MoveTo(other *Buckets) {
	other.merge(b)
	b.reset()
}

func (b *Buckets) reset() { b.counts, b.total = b.counts[:0], 0 }

// bucketAt returns the bucket of a quantile from 0 to 1.
func (b *Buckets) bucketAt(quantile float64) int {
	rank := percentile.Rank(100*quantile, b.total)
	for bucket, count := range b.counts {
		if rank -= count; rank <= 0 {
			return bucket
		}
	}
	return 0
}

func (b *Buckets) millisAt(quantile float64) float64 { return Millis(middleOf(b.bucketAt(quantile))) }

// Millis is a duration in milliseconds.
func Millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// Packed is Buckets in few bytes: for each that is not empty, its distance from the one before and its count.
type Packed []byte

// Pack returns nil if there is no latency.
func (b *Buckets) Pack() (packed Packed) {
	previous := 0
	for bucket, count := range b.counts {
		if count > 0 {
			packed = binary.AppendUvarint(packed, uint64(bucket-previous))
			packed = binary.AppendUvarint(packed, uint64(count))
			previous = bucket
		}
	}
	return packed
}

var errPacked = errors.New("a histogram is damaged")

func (p Packed) addTo(b *Buckets) error {
	bucket := 0
	for len(p) > 0 {
		distance, n := binary.Uvarint(p)
		if n <= 0 || distance >= uint64(bucketsMax-bucket) {
			return errPacked
		}
		count, m := binary.Uvarint(p[n:])
		if m <= 0 || count > 1<<48 {
			return errPacked
		}
		bucket, p = bucket+int(distance), p[n+m:]
		b.add(bucket, int64(count))
	}
	return nil
}

// RecordIn adds the latencies to a histogram of NewHistogram.
func (p Packed) RecordIn(h *hdrhistogram.Histogram) {
	for bucket, count := range unpack(p).counts {
		if count > 0 {
			_ = h.RecordValues(int64(min(middleOf(bucket), latencyMax)), count) // it is within the bounds
		}
	}
}

// unpack returns the sum of histograms that ReadPart has accepted, or Pack has made.
func unpack(all ...Packed) *Buckets {
	b := &Buckets{}
	for _, p := range all {
		_ = p.addTo(b)
	}
	return b
}
