package pool

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/windtunnel/windtunnel/internal/search/shard"
	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a batch keeps within the pool's processes, shares the memory among them, and passes on its outcomes in order
// although a later job ends first.
func TestBatchRunsInOrderWithinItsShare(t *testing.T) {
	p := &Pool{Processes: 5}
	secondEnded := make(chan struct{})
	var running atomic.Int32
	var order []uint64
	batch := Batch{Jobs: []Job{{Seed: 0}, {Seed: 1}, {Seed: 2}, {Seed: 3}}, processesEach: 2}
	batch.run = func(j *Job, _ func(Progress)) Finished {
		defer running.Add(-1)
		if now := running.Add(1); now > 2 || j.MaxMemory != memory.DefaultLimit()/4 {
			t.Errorf("%d jobs run at once, each with %d bytes", now, j.MaxMemory)
		}
		switch j.Seed {
		case 0:
			<-secondEnded
		case 1:
			close(secondEnded)
		}
		return Finished{Result: &reports.Result{Seed: j.Seed}}
	}
	batch.Each = func(_ int, f Finished) { order = append(order, f.Result.Seed) }
	if left := p.Run(batch); left != 0 || !slices.Equal(order, []uint64{0, 1, 2, 3}) {
		t.Errorf("%d jobs are left, and the order was %v", left, order)
	}
	if got := (&Pool{MaxMemory: 1e9}).MemoryEach(4); got != 1e9 {
		t.Errorf("a limit of 1 GB for each run became %d", got)
	}
}

// Goal: only what another attempt may cure counts as an I/O error, also after it has passed between processes.
func TestIsIOError(t *testing.T) {
	for err, want := range map[error]bool{
		errors.New("too many brokers"):            false,
		&fs.PathError{Err: syscall.ENOTDIR}:       false,
		&fs.PathError{Err: syscall.EACCES}:        false,
		&fs.PathError{Err: syscall.ENOSPC}:        true,
		fmt.Errorf("write: %w", syscall.ESTALE):   true,
		fmt.Errorf("%w shard 1/2", shard.ErrBusy): true,
	} {
		passed := failureOf(err)
		if IsIOError(err) != want || IsIOError(passed.err()) != want {
			t.Errorf("%v: want %v", err, want)
		}
	}
}
