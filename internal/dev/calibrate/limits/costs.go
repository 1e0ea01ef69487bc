package limits

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
)

// cost is what some units of one kind have added to a broker.
type cost struct {
	Of        string `json:"of"`
	Units     int64  `json:"units"`
	HeapBytes int64  `json:"heap_bytes"`
	Files     int64  `json:"files"`
}

// measureCosts adds one kind of thing after the other to a broker with room for all.
func (f *filler) measureCosts(ctx context.Context) (costs []cost, err error) {
	const topic = "wide"
	var before cost
	for _, step := range []struct {
		of          string
		calls, each int64
		add         func() error
	}{
		{"broker", 1, 1, func() error { return f.connect(true) }},
		{"connection", 2000, 1, func() error { return f.connect(false) }},
		{"tls connection", 300, 1, func() error { return f.connect(true) }},
		{"partition", 1, 300, func() error { return f.CreateTopic(ctx, topic, 300, nil) }},
		{"fetch session partition", 400, 100, func() error { return f.openFetchSession(topic, 100) }},
		{"first write", 1, 300, func() error { return f.addProducers(topic, 300) }},
		{"segment", 300, 1, f.rollSegment},
		{"producer id", 1000, 100, func() error { return f.addProducers(topic, 100) }},
	} {
		for range step.calls {
			if err := step.add(); err != nil {
				return nil, fmt.Errorf("add a %s: %w", step.of, err)
			}
		}
		now, err := f.measureUse(ctx)
		if err != nil {
			return nil, err
		}
		costs = append(costs, cost{step.of, step.calls * step.each, now.HeapBytes - before.HeapBytes, now.Files - before.Files})
		before = now
	}
	return costs, nil
}

var histogramTotal = regexp.MustCompile(`Total +\d+ +(\d+)`)

// measureUse returns the heap that survives a full collection, and the open files.
func (f *filler) measureUse(ctx context.Context) (use cost, err error) {
	pid := strconv.Itoa(f.Process.Pid)
	out, err := exec.CommandContext(ctx, "jcmd", pid, "GC.class_histogram").Output()
	if err != nil {
		return use, fmt.Errorf("run jcmd: %w", err)
	}
	total := histogramTotal.FindSubmatch(out)
	if total == nil {
		return use, fmt.Errorf("jcmd printed no total: %.200s", out)
	}
	use.HeapBytes, _ = strconv.ParseInt(string(total[1]), 10, 64) // they are digits
	files, err := os.ReadDir("/proc/" + pid + "/fd")
	use.Files = int64(len(files))
	return use, err
}

// collection is a full garbage collection. Its processor time depends less on the machine's other work than its pause does.
type collection struct {
	LiveMiB    int64   `json:"live_mib"`
	CPUSeconds float64 `json:"cpu_seconds"`
}

var fullCollection = regexp.MustCompile(`Pause Full .*->(\d+)M.*\n.*User=([\d.]+)s`)

// lastCollection reads a JVM's log of collections, and returns the number of full ones and the last of them.
func lastCollection(path string) (count int, last collection) {
	log, _ := os.ReadFile(path) // no log has no collection
	for _, m := range fullCollection.FindAllStringSubmatch(string(log), -1) {
		count++
		last.LiveMiB, _ = strconv.ParseInt(m[1], 10, 64)
		last.CPUSeconds, _ = strconv.ParseFloat(m[2], 64)
	}
	return count, last
}
