package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A production heap fills only every few minutes under the other workloads. garbageLoad fills it in seconds without filling
// the disk, while steadyLoad keeps the objects of appends and waiting fetches alive.
var (
	steadyLoad  = shape{name: "pauses", rate: 200, partitions: 25, consumers: 1, batches: 5, records: 10, recordBytes: 1000}
	garbageLoad = shape{name: "garbage", rate: 2400, partitions: 1, batches: 1, records: 1, recordBytes: 500_000, retries: true}
)

// pauseWindows is the length of the run, in windows.
const pauseWindows = 24

// collection is a young collection.
type collection struct {
	Pause    time.Duration `json:"pause"`
	FreedMiB int64         `json:"freed_mib"`
	HeapMiB  int64         `json:"heap_mib"`
	// Evacuation is the part of the pause in which the collector's Threads copy the live objects. Both are 0 if the log did not have them.
	Evacuation time.Duration `json:"evacuation,omitempty"`
	Threads    int64         `json:"threads,omitempty"`
}

func (b *bench) gcLogPath() string { return filepath.Join(b.dir, "gc.log") }

// measurePauses stores one run with all young collections since the warm-up, including those during earlier parts.
func (b *bench) measurePauses(ctx context.Context) error {
	l := startLoad(ctx, b.broker, b.topics[steadyLoad.name], 1)
	b.topics[garbageLoad.name].start(l, b.broker, 1)
	o, err := b.observe(l, timing{shapeSettle, pauseWindows * b.window})
	if err != nil {
		return err
	}
	log, err := os.ReadFile(b.gcLogPath())
	if err != nil {
		return err
	}
	if o.Collections = youngCollections(afterWarmUp(string(log))); len(o.Collections) == 0 {
		return errNoCollection
	}
	return b.store(steadyLoad, o.run)
}

var (
	youngPause        = regexp.MustCompile(`Pause Young .* (\d+)M->(\d+)M\((\d+)M\) ([\d.]+ms)`)
	evacuationPhase   = regexp.MustCompile(`\) +Evacuate Collection Set: ([\d.]+ms)`)
	evacuationThreads = regexp.MustCompile(`Using (\d+) workers of \d+ for evacuation`)
)

var errNoCollection = errors.New("the broker collected no garbage; use a longer -window")

// afterWarmUp returns a log from the full collection that ends the warm-up.
func afterWarmUp(log string) string {
	_, warm, _ := strings.Cut(log, "Pause Full (System.gc())")
	return warm
}

// youngCollections reads a log of -Xlog:gc,gc+phases,gc+task.
func youngCollections(log string) (collections []collection) {
	number := func(digits string) int64 {
		n, _ := strconv.ParseInt(digits, 10, 64) // the patterns match only digits
		return n
	}
	var c collection
	for line := range strings.Lines(log) {
		if m := evacuationThreads.FindStringSubmatch(line); m != nil {
			c.Threads = number(m[1])
		}
		if m := evacuationPhase.FindStringSubmatch(line); m != nil {
			c.Evacuation, _ = time.ParseDuration(m[1])
		}
		m := youngPause.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		if pause, err := time.ParseDuration(m[4]); err == nil {
			c.Pause, c.FreedMiB, c.HeapMiB = pause, number(m[1])-number(m[2]), number(m[3])
			collections = append(collections, c)
		}
		c = collection{}
	}
	return collections
}
