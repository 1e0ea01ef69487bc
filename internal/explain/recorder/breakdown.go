package recorder

import (
	"math/bits"
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Place is where a record spends a part of its produce latency. The places are in the order of reports.LatencyParts.
type Place uint8

// The places.
const (
	InBatching Place = iota
	InClient
	InNetwork
	InQueues
	InBroker
	InReplication
	InDisk
	InPauses
	InTransaction

	placeCount
)

// Parts is a latency by Place.
type Parts [placeCount]time.Duration

// Breakdown adds up the parts of the records' latencies, for each class of latency.
type Breakdown struct {
	classes []latencyClass // nil before the first record
}

type latencyClass struct {
	seconds  [placeCount]float64
	requests int64
}

// Each power of two has classesPerOctave classes, from a microsecond to over a minute.
const (
	classesPerOctave = 4
	classCount       = 28 * classesPerOctave
)

func classOf(latency time.Duration) int {
	micros := uint64(max(latency.Microseconds(), classesPerOctave))
	octave := bits.Len64(micros) - 1
	return min(octave*classesPerOctave+int(micros>>(octave-2)&(classesPerOctave-1)), classCount-1)
}

// recordsPerTrip stand for all records of a request. They are due at even distances from its oldest record to its newest.
const recordsPerTrip = 3

// add takes a trip that has ended. What a record has waited before its request was sent is batching, until linger.ms is over
// or a batch is full. A record that is due before its transaction can begin joins a batch only then.
func (b *Breakdown) add(t *trip, now clock.Instant) {
	if b.classes == nil {
		b.classes = make([]latencyClass, classCount)
	}
	count, last := min(t.Records, recordsPerTrip), -1
	for i := range clock.Instant(count) {
		due := t.FirstDue + (t.LastDue-t.FirstDue)*i/max(clock.Instant(count)-1, 1)
		batched := max(due, t.TransactionBegun)
		parts, waited := t.parts, max(t.sent.Sub(batched), 0)
		parts[InTransaction] += batched.Sub(due)
		parts[InBatching] = min(waited, t.linger, max(t.Filled.Sub(batched), 0))
		late := min(waited-parts[InBatching], t.late)
		parts[InClient] += late
		parts[InQueues] += waited - parts[InBatching] - late
		at := classOf(now.Sub(due))
		for place, took := range parts {
			b.classes[at].seconds[place] += took.Seconds() * float64(t.Records) / float64(count)
		}
		if at != last {
			b.classes[at].requests++
		}
		last = at
	}
}

// enoughRequests keeps At from looking at further classes.
const enoughRequests = 20

// At divides a latency as the records of about that latency spent theirs. It looks up to half an octave to each side, and returns
// how many requests it has found there.
func (b *Breakdown) At(latency time.Duration) (parts Parts, requests int64) {
	var seconds [placeCount]float64
	total := 0.0
	for distance := 0; distance <= classesPerOctave/2 && requests < enoughRequests; distance++ {
		for at := classOf(latency) - distance; at <= classOf(latency)+distance; at += max(2*distance, 1) {
			if at < 0 || at >= len(b.classes) {
				continue
			}
			requests += b.classes[at].requests
			for place, s := range b.classes[at].seconds {
				seconds[place], total = seconds[place]+s, total+s
			}
		}
	}
	for place := range parts {
		if total > 0 {
			parts[place] = time.Duration(float64(latency) * seconds[place] / total)
		}
	}
	return parts, requests
}
