package runtime

import (
	"internal/abi"
	"unsafe"
)

// seededRandom has one stream for each use of chance, so that one use does not shift the numbers of another.
var seededRandom struct{ seed, order, program, pointers uint64 }

// SeededRewind puts all streams back to their beginning.
func SeededRewind() {
	state := seededRandom.seed
	seededRandom.order = seededNext(&state)
	seededRandom.program = seededNext(&state)
	seededRandom.pointers = seededNext(&state)
}

// seededNext is the generator SplitMix64.
//
//go:nosplit
func seededNext(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	z := (*state ^ *state>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// seededBelow decides the order of goroutines, of the cases of a select, and of timers that are due at once.
func seededBelow(n uint32) uint32 {
	if !Seeded {
		return cheaprandn(n)
	}
	return uint32(seededNext(&seededRandom.order) >> 32 * uint64(n) >> 32)
}

// seededMapRand returns a map's seed, or the start of an iteration. It takes no number from a stream, because log lines use maps.
//
//go:nosplit
func seededMapRand() uint64 {
	state := ^seededRandom.order
	return seededNext(&state)
}

// SeededRand is the source of math/rand, crypto/rand and their like.
//
//go:linkname SeededRand
func SeededRand() uint64 {
	if !Seeded {
		return rand()
	}
	return seededNext(&seededRandom.program)
}

var seededChannels uintptr

// seededNumberOf stands in for a channel's address, in whose order a select would start the timers of its cases.
func seededNumberOf(c *hchan) uintptr {
	if c.seededNumber == 0 {
		seededChannels++
		c.seededNumber = seededChannels
	}
	return c.seededNumber
}

// SeededHasherOf returns the hash function for the keys of a sync.Map.
func SeededHasherOf(m *abi.MapType) func(unsafe.Pointer, uintptr) uintptr {
	if Seeded && m.Key == abi.TypeFor[any]() {
		return seededHashOfAny
	}
	return m.Hasher
}

func seededHashOfAny(p unsafe.Pointer, h uintptr) uintptr {
	return seededHash(abi.TypeFor[any](), p, h)
}

// seededHash hashes the key of a map without the addresses in it, which depend on the garbage collector.
func seededHash(t *abi.Type, p unsafe.Pointer, h uintptr) uintptr {
	if !t.Pointers() || t.Equal == nil {
		return typehash(t, p, h) // it panics for a type that cannot be a key
	}
	switch t.Kind() {
	case abi.Pointer, abi.UnsafePointer, abi.Chan:
		state := seededIdentity(*(*unsafe.Pointer)(p)) ^ uint64(h)
		return uintptr(seededNext(&state))
	case abi.Interface:
		return seededHashOfInterface(t, p, h)
	case abi.Array:
		for i := range uintptr(t.Len()) {
			h = seededHash(t.Elem(), add(p, i*t.Elem().Size_), h)
		}
		return h
	case abi.Struct:
		for _, field := range t.StructType().Fields {
			if !field.Name.IsBlank() {
				h = seededHash(field.Typ, add(p, field.Offset), h)
			}
		}
		return h
	}
	return typehash(t, p, h)
}

func seededHashOfInterface(t *abi.Type, p unsafe.Pointer, h uintptr) uintptr {
	value := (*eface)(p)
	dynamic := value._type
	if dynamic == nil {
		return h
	}
	if t.NumMethod() > 0 {
		dynamic = (*iface)(p).tab.Type
	}
	if dynamic.IsDirectIface() {
		return seededHash(dynamic, unsafe.Pointer(&value.data), h)
	}
	return seededHash(dynamic, value.data, h)
}

// seededIdentity returns the random number that an object gets when it is first hashed. The number lies in the record that would
// tie a WaitGroup to a bubble, so the garbage collector frees it with the object.
func seededIdentity(p unsafe.Pointer) uint64 {
	span := spanOfHeap(uintptr(p))
	if p == nil {
		return 0
	}
	if span == nil {
		return uint64(uintptr(p) - firstmoduledata.text)
	}
	state := seededRandom.pointers
	fresh := seededNext(&state)
	if getOrSetBubbleSpecial(p, fresh, true) == bubbleAssocCurrentBubble {
		seededRandom.pointers = state
		return fresh
	}
	mp := acquirem()
	span.ensureSwept()
	record, _ := span.specialFindSplicePoint(uintptr(p)-span.base(), _KindSpecialBubble)
	identity := (*specialBubble)(unsafe.Pointer(*record)).bubbleid
	releasem(mp)
	return identity
}
