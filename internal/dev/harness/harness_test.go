package harness

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"
)

// Goal: no load of a batch begins before all its clusters have started, and a cluster that fails blocks no other run.
func TestMeasureStartsABatchTogether(t *testing.T) {
	errStart := errors.New("no start")
	var started, measured atomic.Int32
	err := Measure(t.Context(), &Options{Runs: 2, Jobs: 3}, []string{"a", "broken", "c"}, func(batch []string, i int, await func()) error {
		started.Add(1)
		if batch[i] == "broken" {
			return errStart
		}
		await()
		if started.Load()%3 != 0 {
			t.Errorf("%s began its load after only %d starts", batch[i], started.Load())
		}
		measured.Add(1)
		return nil
	})
	if !errors.Is(err, errStart) || measured.Load() != 4 {
		t.Errorf("%d runs, %v", measured.Load(), err)
	}
}

// Goal: a late client sends everything that was due, and its error ends the other clients.
func TestLoadCatchesUpAndFails(t *testing.T) {
	errSend := errors.New("no broker")
	first := time.Now().Add(-time.Hour)
	l := NewLoad(t.Context())
	sent := 0
	l.Run(func() error {
		return l.Repeat(first, time.Minute, func(due time.Time) error {
			sent++
			if due.Sub(first) == 9*time.Minute {
				return errSend
			}
			return nil
		})
	})
	l.Run(func() error { return l.Repeat(first.Add(2*time.Hour), time.Hour, func(time.Time) error { return nil }) })
	<-l.Context.Done()
	if err := l.Stop(); !errors.Is(err, errSend) || sent != 10 {
		t.Errorf("%d sends, %v", sent, err)
	}
}
