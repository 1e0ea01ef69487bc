//go:build linux && amd64

package lockstep

import (
	"fmt"
	"slices"

	"golang.org/x/sys/unix"
)

// takeProcessor binds this thread, and so its guests, to one processor. A switch between two threads on one processor costs much less
// than waking another processor. Without any of its system calls the machine is only slower.
//
// It takes a processor with the fewest machines, also those of other processes. A machine holds its place as the name of an abstract
// socket, which the kernel frees however the process ends. Nothing can connect to that socket.
func takeProcessor(prefix string) (release func()) {
	place, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return func() {}
	}
	allowed := allowedProcessors()
	for i := 0; len(allowed) > 0; i++ {
		number, rank := allowed[i%len(allowed)], i/len(allowed)
		if unix.Bind(place, &unix.SockaddrUnix{Name: fmt.Sprint("@", prefix, "/", number, "/", rank)}) != unix.EADDRINUSE {
			var one unix.CPUSet
			one.Set(number)
			_ = unix.SchedSetaffinity(0, &one)
			break
		}
	}
	return func() { closeFile(place) }
}

// allowedProcessors begins with the current one. Machines in containers, which do not see each other's names, then spread too.
func allowedProcessors() (numbers []int) {
	var allowed unix.CPUSet
	_ = unix.SchedGetaffinity(0, &allowed) // after an error the set is empty
	for number := 0; len(numbers) < allowed.Count(); number++ {
		if allowed.IsSet(number) {
			numbers = append(numbers, number)
		}
	}
	first := max(0, slices.Index(numbers, currentProcessor()))
	return slices.Concat(numbers[first:], numbers[:first])
}
