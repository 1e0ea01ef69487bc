package compat

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// The reports of a release's k6 processes still merge, with their counts, latencies, thresholds and lost records.
func TestLoadTestParts(t *testing.T) {
	eachReleaseSince(t, thirdRelease, func(t *testing.T, r release) {
		if r.recording() {
			recordK6(t, r)
		}
		dir := r.unpack(t, "k6")
		segments := filepath.Join(dir, "segments")
		r.requireNames(t, "k6-merged.txt", "simrun", func(simrun string) []string { return r.merge(t, simrun, segments) })

		simrun := current(t, "simrun")
		whole := printedResult(t, exitStatus["pass"], simrun, "merge", segments, "--out", t.TempDir())
		whole.equals("load_test.generators", 2)
		for _, path := range []string{"records.acked", "series.acked", "latency.produce.whole.count"} {
			whole.equals(path, 200)
		}
		whole.equals("records.deliveries", 400)
		whole.equals("latency.e2e.whole.count", 400)
		whole.holds("claims.made", true)
		whole.holds("thresholds.held", true)
		whole.is("linearizability.status", "not_checked") // these releases did not record the order in time

		loss := filepath.Join(dir, "loss")
		lossy := printedResult(t, exitStatus["fail"], simrun, "merge", loss, "--out", t.TempDir())
		lossy.between("records.lost", 1, 200)
		for _, path := range []string{"records.lost", "latency.produce.whole.p99", "latency.e2e.whole.p50"} {
			lossy.equals(path, readResult(t, loss).sum(path))
		}
		requireOwnBaseline(t, filepath.Join(dir, "merged"))
	})
}

func recordK6(t *testing.T, r release) {
	dir := t.TempDir()
	k6 := func(cluster result, report string, flags ...string) {
		cmd := command(t, released(t, "k6"), append([]string{"run", "load.js", "--quiet", "--address", "127.0.0.1:0"}, flags...)...)
		cmd.Dir = "testdata/runs"
		cmd.Env = append(cmd.Env, "K6_NO_USAGE_REPORT=true", "K6_AUTO_EXTENSION_RESOLUTION=false",
			"BROKERS="+cluster.text("bootstrap_servers"), "KAFKA_REPORT_DIR="+filepath.Join(dir, report))
		out, err := cmd.CombinedOutput() // a segment misses a threshold on purpose
		t.Logf("%s: %v\n%s", cmd, err, out)
	}
	healthy := startServe(t, released(t, "simrun"))
	var processes sync.WaitGroup
	for _, segment := range []string{"0:1/2", "1/2:1"} {
		processes.Go(func() {
			k6(healthy, "segments", "--execution-segment", segment, "--execution-segment-sequence", "0,1/2,1")
		})
	}
	processes.Wait()
	succeed(t, command(t, released(t, "simrun"), "merge", filepath.Join(dir, "segments"), "--out", filepath.Join(dir, "merged")))
	single := startServe(t, released(t, "simrun"), "--brokers", "1")
	k6(single, "loss", "--env", "CLUSTER_API="+single.text("url"))
	removePages(t, dir)
	r.pack(t, "k6", dir)
}

// What a release's bench wrote is still a baseline, for simrun compare and for bench. Today's bench writes each of its files.
func TestBenchBaseline(t *testing.T) {
	eachReleaseSince(t, thirdRelease, func(t *testing.T, r release) {
		b := openData(t, current(t, "brokerd"), t.TempDir())
		if r.recording() {
			recordBench(t, r)
		}
		baseline := r.unpack(t, "bench")
		requireOwnBaseline(t, baseline)

		// A tenth of the baseline's rate is a regression on any machine.
		today := t.TempDir()
		out, status := run(t, command(t, current(t, "bench"), benchArgs(b, today, "--rate", "100", "--baseline", baseline)...))
		if status != exitStatus["fail"] || !strings.Contains(out, "acked/s") {
			t.Errorf("bench --baseline: exit status %d\n%s", status, out)
		}
		gate := printedResult(t, exitStatus["fail"], current(t, "simrun"), "compare", "--baseline", baseline, today)
		gate.is("tests.metrics.metric=acked/s.outcome", "regression")
		gate.between("tests.metrics.metric=acked/s.baseline.median", 800, 1200)
		check(t, fs.WalkDir(os.DirFS(baseline), ".", func(name string, _ fs.DirEntry, err error) error {
			if _, missing := os.Stat(filepath.Join(today, name)); missing != nil {
				t.Errorf("today's results lack %s", name)
			}
			return err
		}))
		b.stop(t)
	})
}

func benchArgs(b dataNode, out string, flags ...string) []string {
	return append([]string{"testdata/runs/workload.yaml", "--target", "staging=" + b.address, "--out", out}, flags...)
}

func recordBench(t *testing.T, r release) {
	dir := t.TempDir()
	b := openData(t, released(t, "brokerd"), t.TempDir())
	succeed(t, command(t, released(t, "bench"), benchArgs(b, dir)...))
	b.stop(t)
	removePages(t, dir)
	r.pack(t, "bench", dir)
}

// requireOwnBaseline compares stored reports with a copy of themselves: every figure is read, and none has changed.
func requireOwnBaseline(t *testing.T, baseline string) {
	copied := t.TempDir()
	check(t, os.CopyFS(copied, os.DirFS(baseline)))
	gate := printedResult(t, exitStatus["pass"], current(t, "simrun"), "compare", "--baseline", baseline, copied)
	for _, metric := range []string{"acked/s", "delivered/s", "produce p50", "end-to-end p99"} {
		gate.equals("tests.metrics.metric="+metric+".change", 0)
	}
	succeed(t, command(t, current(t, "simrun"), "compare", baseline, copied))
}

// removePages keeps a recording small. No program reads the HTML of a report.
func removePages(t *testing.T, dir string) {
	check(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == ".html" {
			return os.Remove(path)
		}
		return err
	}))
}
