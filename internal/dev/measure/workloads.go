package main

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

// shape is a workload from which the costs are fitted. It sends requests of one exact form, and each shape adds one term.
type shape struct {
	name string
	rate int // produce requests or connections a second, of all lanes together
	// Each lane has a producer and partitions of its own, and its consumers fetch all of them.
	partitions, consumers int
	// A request has so many batches, for the lane's partitions in turn.
	batches, records, recordBytes int
	codec                         record.Codec
	stored                        record.Codec // the topic's compression.type; none stands for producer
	tls                           bool
	connects                      bool // every request is an ApiVersions on a new connection
	retries                       bool // every batch repeats the sequence numbers of the first, so the broker does not write it
	oneLane                       bool
	// fetchRate is the fetches a second of each consumer. With 0, a consumer sends a fetch as soon as it has a response.
	fetchRate int
}

func (s shape) lanes() int {
	if s.oneLane {
		return 1
	}
	return 4
}

const (
	warmUpPaceMax  = 16
	warmUpBytesMax = 40 << 20 // a second
)

// warmUpPace is the multiple of a light shape's rate that makes the JIT compile soon, and does not fill the disk.
func (s shape) warmUpPace() int {
	return min(max(warmUpBytesMax/(s.rate*s.batches*s.records*s.recordBytes), 1), warmUpPaceMax)
}

var idleShape = shape{name: "idle"}

// fitted returns the shapes. Their rates are meant to keep a broker at a tenth to a half of a core.
func fitted() []shape {
	one := shape{partitions: 1, batches: 1, records: 1, recordBytes: 100}
	with := func(name string, rate int, change func(*shape)) shape {
		s := one
		s.name, s.rate = name, rate
		change(&s)
		return s
	}
	shapes := []shape{
		idleShape,
		with("requests", 3000, func(*shape) {}),
		with("partitions", 600, func(s *shape) { s.partitions, s.batches = 20, 20 }),
		with("records", 600, func(s *shape) { s.records, s.recordBytes = 2000, 10 }),
		with("bytes-in", 600, func(s *shape) { s.recordBytes = 100_000 }),
		with("fetches", 1200, func(s *shape) { s.consumers = 1 }),
		with("idle-partitions", 400, func(s *shape) { s.partitions, s.consumers = 50, 1 }),
		with("paced-fetches", 1600, func(s *shape) { s.consumers, s.fetchRate = 2, 150 }),
		with("paced-partitions", 600, func(s *shape) { s.partitions, s.consumers, s.fetchRate = 50, 2, 60 }),
		with("busy-partitions", 200, func(s *shape) { s.partitions, s.batches, s.consumers = 20, 20, 2 }),
		with("bytes-out", 100, func(s *shape) { s.recordBytes, s.consumers = 400_000, 4 }),
		with("tls-requests", 3000, func(s *shape) { s.tls = true }),
		with("tls-bytes-in", 400, func(s *shape) { s.recordBytes, s.tls = 100_000, true }),
		with("tls-bytes-out", 60, func(s *shape) { s.recordBytes, s.consumers, s.tls = 400_000, 4, true }),
		{name: "connections", rate: 500, connects: true},
		{name: "tls-handshakes", rate: 100, connects: true, tls: true},
	}
	for codec := record.Gzip; codec <= record.Zstd; codec++ {
		shapes = append(shapes,
			with("from-"+codec.String(), 300, func(s *shape) { s.records, s.recordBytes, s.codec = 100, 1000, codec }),
			with("to-"+codec.String(), 100, func(s *shape) { s.records, s.recordBytes, s.stored = 100, 1000, codec }))
	}
	return shapes
}

// application is a workload that is held out of the fit. franz-go's producers and consumer groups run it on Kafka, and the
// simulator predicts it from a scenario.
type application struct {
	name                   string
	rate, recordBytes      int
	partitions, producers  int
	linger                 time.Duration
	groups, membersOfGroup int
	codec, stored          record.Codec
	tls                    bool
}

var heldOut = []application{
	{name: "orders", rate: 2000, recordBytes: 500, partitions: 12, producers: 4, linger: 5 * time.Millisecond, groups: 1, membersOfGroup: 3},
	{name: "clicks", rate: 20_000, recordBytes: 1000, partitions: 24, producers: 2, linger: 20 * time.Millisecond, groups: 2, membersOfGroup: 2,
		codec: record.Lz4, tls: true},
	{name: "logs", rate: 10_000, recordBytes: 800, partitions: 6, producers: 2, linger: 50 * time.Millisecond, groups: 1, membersOfGroup: 1,
		codec: record.Snappy, stored: record.Zstd},
}

// measurable is any kind of workload that the record has runs of.
type measurable interface{ title() string }

func (s shape) title() string       { return s.name }
func (a application) title() string { return a.name }

// definition identifies a workload and the broker's JVM as they are now.
func definition(w measurable) string {
	return harness.Hash(fmt.Appendf(nil, "%+v %v", w, brokerFlags))
}

func topicConfig(stored record.Codec) map[string]*string {
	return map[string]*string{"compression.type": new(compressionType(stored))}
}

func compressionType(stored record.Codec) string {
	if stored == record.None {
		return "producer"
	}
	return stored.String()
}

// text returns JSON events, which compress as the records of applications do.
func text(random *rand.Rand, bytes int) []byte {
	kinds := []string{"view", "click", "add_to_cart", "checkout", "search", "login"}
	var b []byte
	for len(b) < bytes {
		b = fmt.Appendf(b, `{"id":"%016x","user":%d,"event":%q,"path":"/products/%d","ok":true,"ms":%d}`,
			random.Uint64(), random.IntN(100_000), kinds[random.IntN(len(kinds))], random.IntN(5000), random.IntN(900))
	}
	return b[:bytes]
}
