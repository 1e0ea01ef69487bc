package loadgen

import (
	"math"
	"math/rand/v2"
	"slices"
)

// NoKey is drawn for a record without a key.
const NoKey = -1

// Keys draws the key of a sender's nth record, as a number from 0. It keeps no state, so senders may share it.
type Keys func(record int64, random *rand.Rand) int64

// NoKeys is the Keys of records without a key.
func NoKeys(int64, *rand.Rand) int64 { return NoKey }

// SequentialKeys go through all keys in turn.
func SequentialKeys(count int64) Keys {
	return func(record int64, _ *rand.Rand) int64 { return record % count }
}

// UniformKeys are all equally likely.
func UniformKeys(count int64) Keys {
	return func(_ int64, random *rand.Rand) int64 { return random.Int64N(count) }
}

// HotKeys give key 0 a share of the records, in millionths, and spread the rest evenly over the other keys.
func HotKeys(count, millionths int64) Keys {
	return func(_ int64, random *rand.Rand) int64 {
		if random.Int64N(1_000_000) < millionths || count == 1 {
			return 0
		}
		return 1 + random.Int64N(count-1)
	}
}

// ZipfKeys have a weight that falls with a power of their rank. They take eight bytes of memory each.
func ZipfKeys(count int64, exponent float64) Keys {
	upTo, total := make([]float64, count), 0.0
	for i := range upTo {
		total += math.Pow(float64(i+1), -exponent)
		upTo[i] = total
	}
	return func(_ int64, random *rand.Rand) int64 {
		key, _ := slices.BinarySearch(upTo, random.Float64()*total)
		return int64(key)
	}
}
