package conn

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: every frame that a table is given is settled once, and not before its
// request has been answered or detached: the host's bound on memory depends on it. Method:
// frames, requests that are detached, answers in any order, and connections that are closed, muted and
// unknown, at random; the bytes that are not settled are those of the requests
// that are handled or wait, and in the end none.
func TestEveryFrameIsSettledOnce(t *testing.T) {
	testtier.QuickChecks(t, 20)
	rapid.Check(t, func(t *rapid.T) {
		var timers timer.Queue
		table, c := NewTable(1<<20), &step.Context{Out: &edge.Effects{}, Timers: &timers}
		wake := func() {
			for id, due := timers.Pop(c.Now); due; id, due = timers.Pop(c.Now) {
				table.Timer(c, id)
			}
		}
		ids := [4]edge.ConnID{1, 2, 3, 4}
		owed := 0
		var open []RequestID
		var all []*connection // those that have been closed may have frames that wait
		given := func() (bytes int) {
			for _, s := range c.Out.Settled {
				bytes += s.Bytes
			}
			c.Out.Reset()
			return bytes
		}
		held := func() (bytes int) {
			for _, p := range table.slots {
				if p != nil && p.Frame != nil {
					bytes += p.Frame.Len()
				}
			}
			for _, cn := range all {
				for _, f := range cn.waiting {
					bytes += f.Len()
				}
			}
			return bytes
		}
		answer := func(i int) {
			id := open[i]
			open = append(open[:i], open[i+1:]...)
			if rapid.Bool().Draw(t, "disconnect") {
				table.Disconnect(c, id)
			} else {
				table.NoResponse(c, id)
			}
		}
		for range rapid.IntRange(1, 300).Draw(t, "steps") {
			at := rapid.IntRange(0, 3).Draw(t, "connection") // the last one is never opened
			id := ids[at]
			switch rapid.IntRange(0, 17).Draw(t, "what") {
			case 0:
				if at < 3 && !table.Has(id) {
					id += 4 // ids come once
					ids[at] = id
					table.Opened(&edge.Event{Conn: id}, rapid.Bool().Draw(t, "nodes"))
					all = append(all, table.conns.Get(id))
				}
			case 1:
				table.Closed(c, id)
			case 2:
				table.Mute(c, id)
			case 5:
				if len(open) > 0 {
					i := rapid.IntRange(0, len(open)-1).Draw(t, "detached")
					table.Detach(c, open[i])
					open = slices.DeleteFunc(open, func(id RequestID) bool { return table.Get(id) == nil })
				}
			case 3, 4:
				if len(open) > 0 {
					answer(rapid.IntRange(0, len(open)-1).Draw(t, "request"))
				}
			case 6:
				if len(open) > 0 {
					table.Throttle(c, rapid.SampledFrom(open).Draw(t, "throttled"), int32(rapid.IntRange(0, 50).Draw(t, "for")))
				}
			case 7:
				c.Now = c.Now.Add(time.Duration(rapid.IntRange(1, 50).Draw(t, "passes")) * time.Millisecond)
				wake()
			default:
				frame := frameOf(1, rapid.SampledFrom([]int{0, 100, 1 << 20, 1<<20 + 1}).Draw(t, "bytes"))
				if rapid.IntRange(0, 20).Draw(t, "cut") == 0 {
					frame = edge.NewBuffer(make([]byte, 3))
				}
				owed += frame.Len()
				table.Frame(c, id, frame)
			}
			begun, _ := take(table)
			open = append(open, begun...)
			if owed -= given(); owed != held() {
				t.Fatalf("%d bytes are not settled, %d are held", owed, held())
			}
		}
		c.Now = c.Now.Add(time.Second)
		wake()
		begun, _ := take(table)
		open = append(open, begun...)
		for range 4 { // what has waited is admitted by the answers
			for len(open) > 0 {
				answer(0)
				begun, _ := take(table)
				open = append(open, begun...)
			}
		}
		if timers.Len() != 0 || len(table.throttled) != 0 {
			t.Fatalf("%d timers and %d silent connections are left", timers.Len(), len(table.throttled))
		}
		if owed -= given(); owed != 0 {
			t.Fatalf("%d bytes are not settled in the end", owed)
		}
	})
}
