package load

import (
	"encoding/binary"
	"math/rand/v2"
	"sync"

	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
)

// fillersMin is enough that a compressor finds little repetition across them.
const (
	fillersMin = 16
	fillersMax = 1024
)

// newFillers returns the payloads that messages are copied from before they get their stamps.
func newFillers(w *Workload) [][]byte {
	random, incompressible := rand.New(rand.NewPCG(1, 2)), w.MessageSize
	if w.UseRandomizedPayloads {
		incompressible = int(float64(w.MessageSize) * w.RandomBytesRatio)
	}
	fillers := make([][]byte, max(fillersMin, min(w.RandomizedPayloadPool, fillersMax)))
	for i := range fillers {
		fillers[i] = make([]byte, w.MessageSize)
		loadgen.FillRandom(fillers[i][:incompressible], random)
	}
	return fillers
}

// keyCardinality is how many keys KEY_ROUND_ROBIN and RANDOM_NANO choose from, as in the OpenMessaging Benchmark.
const keyCardinality = 10_000

// keyDistributors are the ways in which keys are chosen.
var keyDistributors = map[string]loadgen.Keys{
	"NO_KEY": loadgen.NoKeys, "KEY_ROUND_ROBIN": loadgen.SequentialKeys(keyCardinality), "RANDOM_NANO": loadgen.UniformKeys(keyCardinality),
}

// keyNames are shared by all producers.
var keyNames = sync.OnceValue(func() (names [][]byte) {
	random := rand.New(rand.NewPCG(3, 0))
	for range keyCardinality {
		names = append(names, binary.BigEndian.AppendUint64(nil, random.Uint64()))
	}
	return names
})
