package maps

import (
	"internal/abi"
	"unsafe"
)

// SeededHasher hashes a key without the addresses in it. It is nil unless the process is simulated.
var SeededHasher func(key *abi.Type, p unsafe.Pointer, seed uintptr) uintptr

func seededHasPointers(typ *abi.MapType) bool {
	return SeededHasher != nil && typ.Key.Pointers() && typ.Key.Kind() != abi.String
}

func seededHash(typ *abi.MapType, p unsafe.Pointer, seed uintptr) uintptr {
	if seededHasPointers(typ) {
		return SeededHasher(typ.Key, p, seed)
	}
	return typ.Hasher(p, seed)
}

// The fast paths for keys of eight bytes hash by themselves, so a pointer takes the general path instead.

func seededLookUp(typ *abi.MapType, m *Map, key uint64) (unsafe.Pointer, bool) {
	return runtime_mapaccess2(typ, m, abi.NoEscape(unsafe.Pointer(&key)))
}

func seededAssign(typ *abi.MapType, m *Map, key unsafe.Pointer) unsafe.Pointer {
	return runtime_mapassign(typ, m, abi.NoEscape(unsafe.Pointer(&key)))
}
