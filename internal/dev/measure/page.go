package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// tables returns the text that the step compare writes into the manual.
func tables(all []run, cores []coresComparison, latencies []latencyComparison) (string, error) {
	costs, path := cpucost.Measured(), cpucost.MeasuredPath()
	if _, err := fitPath(all, costs); err != nil { // then every table has its runs
		return "", err
	}
	return strings.Join([]string{
		origin(all), costTable(costs, path), leaderTable(all, costs), clientTable(path), busyTable(path), breakdownTable(all, path),
		pauseText(all, path), watcherTable(all, path), flushTable(all), coresTable(cores), latencyTable(all, latencies),
	}, "\n"), nil
}

func micros(d time.Duration) float64 { return d.Seconds() * 1e6 }
func millis(d time.Duration) float64 { return d.Seconds() * 1e3 }

// present is countedRuns for workloads that are known to have runs.
func present[W measurable](all []run, workloads ...W) []run {
	runs, _ := countedRuns(all, workloads...)
	return runs
}

// origin says where the runs that count were made.
func origin(all []run) string {
	runs := slices.Concat(
		present(all, slices.Concat(fitted(), replicated(), watcherLoads, []shape{lightLoad, steadyLoad, flushLoad})...), present(all, heldOut...),
		present(all, clientShapes(java, produce, consume)...), present(all, clientShapes(librdkafka, produce, consume)...),
		present(all, latencyLoads...), busyRuns(all, halfway), busyRuns(all, flatOut))
	var places []string
	for _, r := range runs {
		if place := "Apache Kafka " + r.Kafka + " on " + r.Machine; !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	return fmt.Sprintf("Measured with `make cpu-costs`: %s.\n", strings.Join(places, "; "))
}

func busyRuns(all []run, pace int) []run {
	return slices.Concat(present(all, slices.Concat(busyShapes(pace), busyReplicated(pace))...), present(all, allBusyClients(pace)...))
}

func costTable(costs cpucost.Costs, path *cpucost.Path) string {
	var b strings.Builder
	b.WriteString("| a broker, for each | network threads, µs | I/O threads, µs | other threads, µs | bytes allocated |\n")
	b.WriteString("|---|---|---|---|---|\n")
	row := func(term cpucost.Term, label string) {
		t := costs[term]
		fmt.Fprintf(&b, "| %s | %.3f | %.3f | %.3f | %d |\n", label, micros(t.Network), micros(t.IO), micros(t.Other), path.Allocated[term])
	}
	row(cpucost.Request, "request with its response")
	row(cpucost.Append, "partition in a produce request")
	row(cpucost.Record, "record produced")
	row(cpucost.KiBIn, "KiB received")
	row(cpucost.Fetch, "fetch, on top of the request")
	row(cpucost.Watched, "partition in a fetch session, at each fetch")
	row(cpucost.Woken, "such a partition again, if the fetch has waited")
	row(cpucost.Read, "partition with records in a response")
	row(cpucost.KiBOut, "KiB sent")
	row(cpucost.FollowerFetch, "follower: fetch with its response")
	row(cpucost.FollowerWatched, "follower: partition that it follows, at each fetch")
	row(cpucost.Copy, "follower: partition with records in a response")
	row(cpucost.KiBCopied, "follower: KiB copied")
	row(cpucost.Connection, "connection")
	row(cpucost.Handshake, "TLS: handshake")
	row(cpucost.TLSRequest, "TLS: request")
	row(cpucost.TLSKiBIn, "TLS: KiB received")
	row(cpucost.TLSKiBOut, "TLS: KiB sent")
	for codec := record.Gzip; codec <= record.Zstd; codec++ {
		row(cpucost.Decompress(codec), "KiB decompressed from "+codec.String())
		row(cpucost.Compress(codec), "KiB compressed to "+codec.String())
	}
	return b.String()
}

func leaderTable(all []run, costs cpucost.Costs) string {
	var idle []float64
	for _, r := range present(all, idleShape) {
		idle = append(idle, r.cores(r.CPU.Total()))
	}
	var b strings.Builder
	b.WriteString("| produce requests with `acks=all` | a follower's fetch ÷ a consumer's fetch, in the leader's time |\n|---|---|\n")
	for _, s := range replicated() {
		fmt.Fprintf(&b, "| %d a second, with %d B for %d of %d partitions | %.2f |\n",
			s.rate, s.recordBytes, s.batches, s.partitions, leaderRatio(present(all, s), costs, harness.Median(idle)))
	}
	return b.String()
}

func clientTable(path *cpucost.Path) string {
	var b strings.Builder
	b.WriteString("| a client's thread, µs for each | request | partition with records | known partition, at each request | record | KiB |\n" +
		"|---|---|---|---|---|---|\n")
	row := func(label string, c cpucost.Client) {
		fmt.Fprintf(&b, "| %s | %.1f | %.1f | %.3f | %.3f | %.3f |\n",
			label, micros(c.Request), micros(c.Partition), micros(c.Known), micros(c.Record), micros(c.KiB))
	}
	row("Java producer: the sender thread", path.Java.Producer)
	row("Java consumer: the thread that polls", path.Java.Consumer)
	row("librdkafka producer: the broker thread", path.Librdkafka.Producer)
	row("librdkafka consumer: the broker thread", path.Librdkafka.Consumer)
	return b.String()
}

func busyTable(path *cpucost.Path) string {
	var b strings.Builder
	b.WriteString("| process | how busy it is: the factor on its time for a request or a partition |\n|---|---|\n")
	row := func(label string, curve cpucost.Curve) {
		var points []string
		for _, p := range curve {
			points = append(points, fmt.Sprintf("%d %%: %.2f", p.Use/10, float64(p.Time)/1000))
		}
		fmt.Fprintf(&b, "| %s | %s |\n", label, strings.Join(points, " · "))
	}
	row("a broker", path.BusyBroker)
	row("a follower's fetches", path.BusyFollower)
	row("Java producer", path.Java.Producer.Busy)
	row("Java consumer", path.Java.Consumer.Busy)
	row("librdkafka producer", path.Librdkafka.Producer.Busy)
	row("librdkafka consumer", path.Librdkafka.Consumer.Busy)
	return b.String()
}

func breakdownTable(all []run, path *cpucost.Path) string {
	var b strings.Builder
	fmt.Fprintf(&b, "| Kafka's request log at %d small produce requests a second | median, µs |\n|---|---|\n", lightLoad.rate)
	row := func(label string, timeOf func(*run) time.Duration) {
		fmt.Fprintf(&b, "| %s | %.0f |\n", label, micros(medianOf(present(all, lightLoad), timeOf)))
	}
	row("request queue", func(r *run) time.Duration { return r.Breakdown.RequestQueue })
	row("local: the I/O thread", func(r *run) time.Duration { return r.Breakdown.Local })
	row("remote", func(r *run) time.Duration { return r.Breakdown.Remote })
	row("response queue", func(r *run) time.Duration { return r.Breakdown.ResponseQueue })
	row("sending the response", func(r *run) time.Duration { return r.Breakdown.Send })
	row("total", func(r *run) time.Duration { return r.Breakdown.Total })
	fmt.Fprintf(&b, "\nA wait in the request queue or the response queue takes "+
		"%.0f µs in the median, and %.0f µs at the 99th percentile. ",
		micros(median(path.Handoffs)), micros(path.Handoffs[len(path.Handoffs)*99/100]))
	fmt.Fprintf(&b, "Sending the response is\n%.0f %% of a network thread's time for a request.\n", 100*path.ResponseShare)
	return b.String()
}

func pauseText(all []run, path *cpucost.Path) string {
	collections := 0
	for _, r := range present(all, steadyLoad) {
		collections += len(r.Collections)
	}
	return fmt.Sprintf("A simulated broker pauses whenever it has allocated %.0f %% of its heap. "+
		"Kafka's %d young collections took %.1f to %.1f ms, with a median of %.1f ms.\n"+
		"The collector's %d threads worked in parallel for %.0f %% of a pause.\n", 100*path.YoungShare, collections,
		millis(slices.Min(path.Pauses)), millis(slices.Max(path.Pauses)), millis(median(path.Pauses)), path.PauseThreads, 100*path.ParallelShare)
}

func watcherTable(all []run, path *cpucost.Path) string {
	var b strings.Builder
	b.WriteString("| partitions in a waiting fetch | Kafka's median pause, ms | allocated between two pauses, % of the heap |\n")
	b.WriteString("|---|---|---|\n")
	for _, s := range watcherLoads {
		runs := present(all, s)
		var shares []float64
		for _, r := range runs {
			shares = append(shares, float64(r.Allocated>>20)/float64(len(r.Collections))/float64(r.Collections[0].HeapMiB))
		}
		fmt.Fprintf(&b, "| %d | %.0f | %.0f |\n", s.partitions, millis(medianPause(runs)), 100*harness.Median(shares))
	}
	fmt.Fprintf(&b, "\nA pause grows by %.0f µs for each 1,000 partitions in the fetches that are still in memory.\n",
		micros(path.WatcherCopy))
	return b.String()
}

// flushTable puts the tail of Kafka's flushes beside that of a simulated sync.
func flushTable(all []run) string {
	runs := present(all, flushLoad)
	var measured, simulated []time.Duration
	for _, r := range runs {
		measured = append(measured, r.Flushes.Quantiles...)
	}
	for _, permille := range disk.Defaults().Spread {
		simulated = append(simulated, time.Duration(permille))
	}
	var b strings.Builder
	b.WriteString("| as a multiple of its median | p90 | p95 | p99 | p99.9 |\n|---|---|---|---|---|\n")
	row := func(label string, times []time.Duration) {
		permilles := quantiles(times, 1000)
		at := func(i int) float64 { return float64(permilles[i]) / float64(median(times)) }
		fmt.Fprintf(&b, "| %s | %.1f | %.1f | %.1f | %.1f |\n", label, at(899), at(949), at(989), at(998))
	}
	row("Kafka's flush of 32 KiB", measured)
	row("a simulated sync", simulated)
	fmt.Fprintf(&b, "\nThe median flush took %.0f µs, and a plain write with fsync on the same disk %.0f µs.\n",
		micros(median(measured)), micros(medianOf(runs, func(r *run) time.Duration { return r.Flushes.PlainSync })))
	return b.String()
}

func (a application) describe() string {
	text := fmt.Sprintf("%d records of %d B a second, %d partitions, %d producers with a linger of %s, %d × %d consumers",
		a.rate, a.recordBytes, a.partitions, a.producers, a.linger, a.groups, a.membersOfGroup)
	if a.codec != record.None {
		text += ", " + a.codec.String()
	}
	if a.stored != record.None {
		text += " stored as " + a.stored.String()
	}
	if a.tls {
		text += ", TLS"
	}
	return text
}

// cells are Kafka's median with its range, the prediction, and their ratio.
func (c comparison) cells(decimals int) string {
	number := func(x float64) string { return strconv.FormatFloat(x, 'f', decimals, 64) }
	return fmt.Sprintf("%s (%s to %s) | %s | %.2f", number(harness.Median(c.measured)),
		number(slices.Min(c.measured)), number(slices.Max(c.measured)), number(c.predicted), c.ratio())
}

func coresTable(list []coresComparison) string {
	var b strings.Builder
	b.WriteString("| held-out workload | Kafka, cores: median (range) | predicted | ratio |\n|---|---|---|---|\n")
	for _, c := range list {
		fmt.Fprintf(&b, "| %s | %s |\n", c.describe(), c.cells(3))
	}
	return b.String()
}

func latencyTable(all []run, list []latencyComparison) string {
	var b strings.Builder
	b.WriteString("| held-out load, publish latency | Kafka's p50, ms | predicted | ratio | Kafka's p99, ms | predicted | ratio |\n")
	b.WriteString("|---|---|---|---|---|---|---|\n")
	for _, c := range list {
		fmt.Fprintf(&b, "| %d records of %d B a second, %d partitions, a linger of %s | %s | %s |\n",
			c.rate, c.recordBytes, c.partitions, c.linger, c.p50.cells(2), c.p99.cells(2))
	}
	roundTrip, write := machineTimes(present(all, latencyLoads...))
	fmt.Fprintf(&b, "\nThe simulations of these loads use two durations measured on that machine: %.0f µs for a round trip on loopback, ",
		micros(roundTrip))
	fmt.Fprintf(&b, "and %.1f µs for a small write.\n", micros(write))
	return b.String()
}
