//go:build linux && amd64

package lockstep

import (
	"fmt"
	"os"
	"runtime"
	"testing"
)

// Goal: machines that know nothing of each other spread evenly over the processors, and a freed processor is taken again.
func TestMachinesSpreadOverTheProcessors(t *testing.T) {
	prefix := fmt.Sprint("windtunnel/test/", os.Getpid())
	take := func() (number int, release func()) {
		done := make(chan struct{})
		go func() {
			runtime.LockOSThread() // the thread ends with the goroutine
			release, number = takeProcessor(prefix), allowedProcessors()[0]
			close(done)
		}()
		<-done
		return number, release
	}
	machines, releases := map[int]int{}, map[int]func(){}
	for range 2 * len(allowedProcessors()) {
		number, release := take()
		machines[number]++
		if earlier := releases[number]; earlier != nil {
			defer earlier()
		}
		releases[number] = release
	}
	for number, count := range machines {
		if count != 2 {
			t.Fatalf("machines by processor: %v", machines)
		}
		releases[number]()
		again, release := take()
		defer release()
		if again != number {
			t.Errorf("processor %d was freed, and the next machine took %d", number, again)
		}
	}
}
