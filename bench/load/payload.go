package load

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// A payload begins with the intended time of its send, as nanoseconds since the
// run's origin, and its messageID. Filler follows.
const (
	payloadHeaderBytes = 16
	producerBits       = 24
	sequenceBits       = 64 - producerBits
)

func stamp(payload []byte, intended time.Duration, id messageID) {
	binary.BigEndian.PutUint64(payload, uint64(intended))
	binary.BigEndian.PutUint64(payload[8:], uint64(id.producer)<<sequenceBits|uint64(id.sequence))
}

// stamps reads the header. A payload that is too short is none of ours.
func stamps(payload []byte) (intended time.Duration, id messageID, ok bool) {
	if len(payload) < payloadHeaderBytes {
		return 0, id, false
	}
	word := binary.BigEndian.Uint64(payload[8:])
	return time.Duration(binary.BigEndian.Uint64(payload)), messageID{int(word >> sequenceBits), int64(word & (1<<sequenceBits - 1))}, true
}

// payloads is a pool of filler to copy from.
type payloads struct {
	pool [][]byte
	next int
}

// payloadPoolMin is enough that a compressor finds no repetition across them.
const payloadPoolMin = 16

func newPayloads(w *Workload) *payloads {
	random := rand.New(rand.NewPCG(1, 2))
	p := &payloads{pool: make([][]byte, max(payloadPoolMin, min(w.RandomizedPayloadPool, 1024)))}
	for i := range p.pool {
		b := make([]byte, w.MessageSize)
		incompressible := w.MessageSize
		if w.UseRandomizedPayloads {
			incompressible = int(float64(w.MessageSize) * w.RandomBytesRatio)
		}
		for j := range b[:incompressible] {
			b[j] = byte(random.Uint32())
		}
		p.pool[i] = b
	}
	return p
}

// fill copies the next filler to dst.
func (p *payloads) fill(dst []byte) {
	copy(dst, p.pool[p.next])
	p.next = (p.next + 1) % len(p.pool)
}

// keys chooses the keys of one producer.
type keys struct {
	distributor string
	names       [][]byte
	next        int
	random      *rand.Rand
}

// keyCardinality is how many keys KEY_ROUND_ROBIN and RANDOM_NANO choose from,
// as in the OpenMessaging Benchmark.
const keyCardinality = 10_000

// keyNames are shared by all producers.
var keyNames = sync.OnceValue(func() (names [][]byte) {
	random := rand.New(rand.NewPCG(3, 0))
	for range keyCardinality {
		names = append(names, binary.BigEndian.AppendUint64(nil, random.Uint64()))
	}
	return names
})

func newKeys(distributor string, producer int) *keys {
	random := rand.New(rand.NewPCG(4, uint64(producer)))
	return &keys{distributor: distributor, names: keyNames(), next: random.IntN(keyCardinality), random: random}
}

// key returns the next one, nil where there is none.
func (k *keys) key() []byte {
	switch k.distributor {
	case "KEY_ROUND_ROBIN":
		k.next = (k.next + 1) % len(k.names)
		return k.names[k.next]
	case "RANDOM_NANO":
		return k.names[k.random.IntN(len(k.names))]
	}
	return nil
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
