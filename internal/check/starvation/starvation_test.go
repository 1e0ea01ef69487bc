package starvation

import (
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

const ms = time.Millisecond

// Goal: a process that keeps up on a busy machine loses no time, and one that falls behind does.
func TestDelayOf(t *testing.T) {
	for _, c := range []struct {
		name    string
		threads []usage
		want    time.Duration
	}{
		{"idle", []usage{{}}, 0},
		{"alone with a processor", []usage{{ran: 1000 * ms, slices: 10}}, 0},
		{"many short waits", []usage{{40 * ms, 900 * ms, 450}, {40 * ms, 900 * ms, 450}}, 2 * ms},
		{"computing with a quarter of a processor", []usage{{250 * ms, 750 * ms, 150}, {ms, 10 * ms, 5}}, 750 * ms},
		{"one long wait", []usage{{ms, 3000 * ms, 1}}, 3000 * ms},
		{"a crowded machine", slices.Repeat([]usage{{5 * ms, 200 * ms, 13}}, 8), 1000 * ms},
	} {
		if lost, _ := delayOf(c.threads, time.Second); lost != c.want {
			t.Errorf("%s: %v lost, want %v", c.name, lost, c.want)
		}
	}
}

// Goal: time in which several processes were delayed counts once.
func TestLost(t *testing.T) {
	r := &Report{Delays: []Delay{{From: 8, To: 12}, {From: 1, To: 4, Standstill: 3}, {From: 2, To: 3}, {From: 3, To: 5}}}
	if lost := r.Lost(2, 10); lost != 5 || r.Longest().To != 4 {
		t.Errorf("%d lost, want 5; the longest is %+v", lost, r.Longest())
	}
}

// Goal: the ticker notices that this process did not run. Method: the clock jumps by a minute.
func TestMeterSeesAStandstill(t *testing.T) {
	var readings atomic.Int64
	jumped := make(chan struct{})
	m := Start(func() time.Duration {
		n := readings.Add(1)
		if n == 6 {
			close(jumped)
		}
		return time.Duration(min(n/4, 1)) * time.Minute
	}, func() map[string]int { return nil })
	<-jumped
	if longest := m.Stop().Longest(); longest.Process != Self || longest.Standstill != time.Minute-tickEvery {
		t.Errorf("the longest delay is %+v", longest)
	}
}

// Goal: Linux's statistics are read.
func TestReadThreads(t *testing.T) {
	if _, err := os.Stat("/proc/self/schedstat"); err != nil {
		t.Skip(err)
	}
	ran := time.Duration(0)
	for _, u := range readThreads(os.Getpid()) {
		ran += u.ran
	}
	if ran == 0 {
		t.Error("this process has never run")
	}
}
