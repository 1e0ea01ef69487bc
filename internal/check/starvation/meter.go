package starvation

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// Meter measures the delays of this process with a ticker, and those of every process with Linux's scheduler
// statistics. On other systems it has the ticker alone.
type Meter struct {
	now     func() time.Duration
	stop    context.CancelFunc
	running sync.WaitGroup

	mu     sync.Mutex
	report Report
}

// Self is the name of this process, which runs the proxies and franz-go's clients.
const Self = "simrun"

const (
	tickEvery   = 20 * time.Millisecond
	sampleEvery = time.Second
)

// Start starts to measure. now is the scenario's time, and processes returns the ids of the others by their names.
func Start(now func() time.Duration, processes func() map[string]int) *Meter {
	ctx, stop := context.WithCancel(context.Background())
	m := &Meter{now: now, stop: stop}
	m.running.Go(func() { m.tick(ctx) })
	m.running.Go(func() { m.sample(ctx, processes) })
	return m
}

// Stop ends the measurement and returns it. It may be called again.
func (m *Meter) Stop() *Report {
	m.stop()
	m.running.Wait()
	return &m.report
}

func (m *Meter) tick(ctx context.Context) {
	for due := m.now() + tickEvery; wait.Sleep(ctx, tickEvery); {
		now := m.now()
		m.add(Delay{Process: Self, From: due, To: now, Standstill: now - due})
		due = now + tickEvery
	}
}

// add keeps what lies after time zero. Before that, JVMs compile and groups form, and no figure is measured.
func (m *Meter) add(d Delay) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.report.Measured = max(m.report.Measured, d.To)
	switch length := d.To - d.From; {
	case d.To <= 0:
	case length < DelayMin:
		m.report.Jitter = max(m.report.Jitter, length)
	default:
		m.report.Delays = append(m.report.Delays, d)
	}
}

func (m *Meter) sample(ctx context.Context, processes func() map[string]int) {
	var before map[string]usage // nil at first
	for then := m.now(); wait.Sleep(ctx, sampleEvery); {
		threads, now := map[string]usage{}, m.now()
		ids := map[string]int{Self: os.Getpid()}
		maps.Copy(ids, processes())
		for name, id := range ids {
			var used []usage
			for thread, u := range readThreads(id) {
				threads[thread] = u
				used = append(used, u.since(before[thread]))
			}
			if lost, standstill := delayOf(used, now-then); before != nil {
				m.add(Delay{Process: name, From: now - lost, To: now, Standstill: standstill})
			}
		}
		before, then = threads, now
	}
}

const (
	// computingSlice is how long a thread runs at a time, at least, if the scheduler has to interrupt it.
	computingSlice = time.Millisecond
	// crowdedWait is the mean wait for a processor when about eight threads compete for each.
	crowdedWait = 10 * time.Millisecond
)

// delayOf is the time that a process has lost in an interval, from what its threads have used. Short waits count only if
// they held up a thread that computes all the time, as that of a starting JVM does, or if the machine is so crowded that
// some thread is always waiting.
func delayOf(threads []usage, interval time.Duration) (lost, standstill time.Duration) {
	var sum usage
	for _, u := range threads {
		if u.slices <= 0 {
			continue
		}
		sum.waited += u.waited
		sum.slices += u.slices
		wait, slice := u.waited/time.Duration(u.slices), u.ran/time.Duration(u.slices)
		standstill = max(standstill, wait)
		if wait >= DelayMin || slice >= computingSlice && u.ran+u.waited >= interval*9/10 {
			lost = max(lost, u.waited)
		}
	}
	if sum.waited >= interval && sum.waited/time.Duration(sum.slices) >= crowdedWait {
		lost = max(lost, interval)
	}
	return max(lost, standstill), standstill
}

// usage is a thread's line in /proc: how long it has run and waited for a processor, and how often it got one.
type usage struct {
	ran, waited time.Duration
	slices      int64
}

func (u usage) since(before usage) usage {
	return usage{u.ran - before.ran, u.waited - before.waited, u.slices - before.slices}
}

// readThreads returns the threads of a process by their directories. It leaves out a JVM's compilers, for which no
// request waits.
func readThreads(process int) map[string]usage {
	dirs, _ := filepath.Glob(filepath.Join("/proc", strconv.Itoa(process), "task", "*")) // the pattern is well-formed
	threads := map[string]usage{}
	for _, dir := range dirs {
		var u usage
		text, _ := os.ReadFile(filepath.Join(dir, "schedstat")) // the thread may have ended, and then nothing is scanned
		if _, err := fmt.Sscan(string(text), &u.ran, &u.waited, &u.slices); err != nil {
			continue
		}
		if name, _ := os.ReadFile(filepath.Join(dir, "comm")); !strings.Contains(string(name), "CompilerThre") {
			threads[dir] = u
		}
	}
	return threads
}
