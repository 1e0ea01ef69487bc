package stacks

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const dump = `goroutine 5 [select (durable), 2 minutes, synctest bubble 3]:
example.org/client.(*Conn).loop(0x1)
	/modules/example.org/client@v1.0.0/conn.go:10 +0x1

goroutine 6 [select]:
example.org/client.(*Conn).loop(0x2)
	/modules/example.org/client@v1.0.0/conn.go:10 +0x1

goroutine 7 [sync.Mutex.Lock]:
sync.(*Mutex).Lock(...)
	/go/src/sync/mutex.go:46
example.org/client.Send({0x1, 0x2})
	/modules/example.org/client@v1.0.0/send.go:20 +0x1
shop/billing.Run()
	/shop/billing/run.go:30 +0x1

goroutine 1 [chan receive]:
main.main()
	_testmain.go:76 +0x9b
`

// Goal: the user's own wait comes first, equal waits are counted, and Go's own goroutines are left out.
func TestPlaces(t *testing.T) {
	all := parse(dump, "/go/src/")
	want := "  1: sync.Mutex.Lock in client.Send (send.go:20), called by billing.Run (run.go:30)\n" +
		"  2: select in client.(*Conn).loop (conn.go:10)\n"
	if diff := cmp.Diff(want, Places(all)); diff != "" || all[0].ID != 5 || all[0].Bubble != "3" || !all[0].IsDurable || all[1].IsDurable {
		t.Error(diff, all[0])
	}
}

// Goal: the parser reads the traces of the Go that runs this test.
func TestOwnStack(t *testing.T) {
	calls := All()[0].Calls
	if outermost := calls[len(calls)-1].String(); !strings.HasPrefix(outermost, "stacks.TestOwnStack (stacks_test.go:") {
		t.Error(calls)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(dump)
	f.Fuzz(func(t *testing.T, text string) {
		if all := parse(text, "/go/src/"); len(all) > strings.Count(text, "goroutine ") {
			t.Error(Places(all))
		}
	})
}
