package memory

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pageCounts reads the process's virtual size, resident set and data segment, in bytes.
func pageCounts() (virtual, resident, data int64, err error) {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0, 0, 0, err
	}
	var skip int64
	_, err = fmt.Sscan(string(text), &virtual, &resident, &skip, &skip, &skip, &data)
	page := int64(os.Getpagesize())
	return virtual * page, resident * page, data * page, err
}

// Resident is how much memory the process occupies now.
func Resident() int64 {
	if _, resident, _, err := pageCounts(); err == nil {
		return resident
	}
	return runtimeResident()
}

var errUnlimited = errors.New("no limit")

// addressRoom is how large the process can become under ulimit -v and ulimit -d, which also count
// addresses that take no memory.
func addressRoom() (uint64, error) {
	virtual, resident, data, err := pageCounts()
	if err != nil {
		return 0, err
	}
	room, err := uint64(unix.RLIM_INFINITY), errUnlimited
	for resource, used := range map[int]int64{unix.RLIMIT_AS: virtual, unix.RLIMIT_DATA: data} {
		var limit unix.Rlimit
		if unix.Getrlimit(resource, &limit) == nil && limit.Cur != unix.RLIM_INFINITY {
			room, err = min(room, uint64(max(1, int64(limit.Cur)-used+resident))), nil
		}
	}
	return room, err
}

// hugePagesBytes is how much of the heap's beginning may lie on huge pages.
const hugePagesBytes = 1 << 30

// useHugePages asks for huge pages for the heap. A simulation jumps around in hundreds of megabytes,
// and with pages of 4 KiB it spends much of its time on TLB misses. Go does not ask, so a slice takes
// the heap's future addresses, is never touched, and leaves them to the heap with the advice in place.
// If the kernel refuses, a run is only slower.
func useHugePages() {
	if _, err := addressRoom(); !errors.Is(err, errUnlimited) {
		return // the addresses may be more than the process can have
	}
	// make would clear the whole slice if a single page of it had been used before.
	var b strings.Builder
	b.Grow(hugePagesBytes)
	b.WriteByte(0)
	heap := unsafe.Slice(unsafe.StringData(b.String()), hugePagesBytes)
	_ = unix.Madvise(heap, unix.MADV_HUGEPAGE)
	runtime.KeepAlive(heap)
	runtime.GC()
}
