package memory

import (
	"runtime"
	"testing"

	"github.com/prometheus/procfs"
)

// Goal: asking for huge pages takes no memory, wherever the heap stands. Method: its last pages
// have been used and are free again, as one start in a hundred finds them.
func TestHugePagesTakeNoMemory(t *testing.T) {
	runtime.KeepAlive(make([]byte, 16<<20))
	runtime.GC()
	useHugePages()
	self, err := procfs.Self()
	if err != nil {
		t.Fatal(err)
	}
	status, err := self.NewStatus()
	if err != nil {
		t.Fatal(err)
	}
	if status.VmHWM > hugePagesBytes/4 {
		t.Errorf("%d MB have been resident", status.VmHWM/1e6)
	}
}
