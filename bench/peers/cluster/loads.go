//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/windtunnel/windtunnel/bench/load"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

const (
	clusterSize = 3
	partitions  = 100
	clients     = 4          // producers, and as many consumers in one group
	flatOut     = 10_000_000 // as producerRate: as many records as are acknowledged
	// warmupRound is the longest round of the warm-up. Each prints its cost, which shows when a JVM has stopped compiling.
	warmupRound = 20 * time.Second
)

// workload is one replicated load.
type workload struct {
	name        string
	recordBytes int
	rate        int // records a second
	keys        string
	catchUp     bool // one more consumer reads a backlog, again and again
}

var workloads = []workload{
	{name: "100b-20k", recordBytes: 100, rate: 20_000, keys: "NO_KEY"},
	{name: "1kib-5k-keyed", recordBytes: 1024, rate: 5000, keys: "KEY_ROUND_ROBIN"},
	{name: "100b-max", recordBytes: 100, rate: flatOut, keys: "NO_KEY"},
	{name: "1kib-max", recordBytes: 1024, rate: flatOut, keys: "NO_KEY"},
	{name: "catch-up", recordBytes: 1024, rate: 1000, keys: "NO_KEY", catchUp: true},
}

func workloadNames() []string {
	var names []string
	for _, w := range workloads {
		names = append(names, w.name)
	}
	return append(names, restartName)
}

// sample is what one run has measured.
type sample struct {
	rate               float64 // records a second: acknowledged, or read by the catch-up reader
	cpuMicros          float64 // of all brokers, for a record
	rssMiB             float64
	calls, bytesRead   float64 // for a record
	p50, p99, endToEnd float64 // milliseconds; endToEnd is a p99
}

// compareLoads runs the workloads on a cluster of each system. The systems take turns, in
// reverse order every second time, so that a machine that slows down does so for all.
func (o *options) compareLoads(ctx context.Context, systems []system, dir string) error {
	chosen := slices.DeleteFunc(slices.Clone(workloads), func(w workload) bool { return !slices.Contains(o.only, w.name) })
	if len(chosen) == 0 {
		return nil
	}
	var clusters []*cluster
	for _, s := range systems {
		c, err := newCluster(s, dir, clusterSize)
		if err != nil {
			return err
		}
		defer c.stop(syscall.SIGKILL)
		if err := o.startAndWarmUp(ctx, c); err != nil {
			return err
		}
		clusters = append(clusters, c)
	}
	fmt.Println("| workload | system | records/s | broker CPU µs/record | RSS MiB | publish p50 ms | p99 | end-to-end p99 |\n|---|---|---|---|---|---|---|---|")
	for _, w := range chosen {
		samples := map[*cluster][]sample{}
		turns := slices.Clone(clusters)
		for range o.repeats {
			for _, c := range turns {
				s, err := o.measure(ctx, c, w)
				if err != nil {
					return fmt.Errorf("%s on %s: %w", w.name, c.name, err)
				}
				progress("%s for a record: %.3f reads and writes, %.0f bytes read", row(w.name, c.name, []sample{s}), s.calls, s.bytesRead)
				samples[c] = append(samples[c], s)
			}
			slices.Reverse(turns)
		}
		for _, c := range clusters {
			fmt.Println(row(w.name, c.name, samples[c]))
		}
	}
	return nil
}

// startAndWarmUp also creates the offsets topic, which the first measured run would pay for.
func (o *options) startAndWarmUp(ctx context.Context, c *cluster) error {
	progress("starting %d nodes of %s", len(c.nodes), c.name)
	if err := c.start(ctx); err != nil {
		return err
	}
	total := 2 * time.Second
	if c.classpath != "" {
		total = max(total, o.jvmWarmup)
	}
	each := min(total/2, warmupRound)
	for round := range int(total / each) {
		w := workloads[round%2]
		m, err := newMeter(c)
		if err != nil {
			return err
		}
		_, err = (&load.Run{Workload: w.file(0, each), Target: m, Repeat: 1}).Do(ctx)
		if m.finish(); err != nil {
			return fmt.Errorf("warm %s up: %w", c.name, err)
		}
		progress("warming %s up with %s: %.0f µs of CPU for a record", c.name, w.name, m.used.cpuSeconds*1e6/float64(max(1, m.records)))
	}
	return nil
}

// file returns the workload as bench/load takes it.
func (w workload) file(warmup, duration time.Duration) *load.Workload {
	return &load.Workload{
		Name: w.name, Topics: 1, PartitionsPerTopic: partitions, KeyDistributor: w.keys, MessageSize: w.recordBytes,
		UseRandomizedPayloads: true, RandomBytesRatio: 0.5, RandomizedPayloadPool: 1000,
		SubscriptionsPerTopic: 1, ConsumerPerSubscription: clients, ProducersPerTopic: clients, ProducerRate: w.rate,
		WarmupDurationMinutes: warmup.Minutes(), TestDurationMinutes: duration.Minutes(),
	}
}

// measure runs a workload once. A run that loses or refuses a record is an error.
func (o *options) measure(ctx context.Context, c *cluster, w workload) (sample, error) {
	m, err := newMeter(c)
	if err != nil {
		return sample{}, err
	}
	if w.catchUp {
		if err := c.fill(ctx, backlogTopic, partitions, o.backlogMiB<<20/w.recordBytes, w.recordBytes); err != nil {
			return sample{}, err
		}
		m.beside = append(m.beside, func(ctx context.Context) error { return c.reread(ctx, &m.reread) })
	}
	if o.profiles != "" && c.classpath == "" {
		m.beside = append(m.beside, func(context.Context) error { return o.profile(c, w) })
	}
	if !wait.Sleep(ctx, o.pause) {
		return sample{}, ctx.Err()
	}
	r, err := (&load.Run{Workload: w.file(o.warmup, o.duration), Target: m, Repeat: 1}).Do(ctx)
	if m.finish(); err != nil || m.err != nil {
		return sample{}, errors.Join(err, m.err)
	}
	if r.Missing > 0 || r.Failed > 0 {
		return sample{}, fmt.Errorf("%d records are missing and %d failed %s", r.Missing, r.Failed, r.FirstError)
	}
	if m.records == 0 {
		return sample{}, errors.New("no record was acknowledged in the measured time: give it a longer --duration, or a quieter machine")
	}
	s := sample{rate: r.PublishRate(), cpuMicros: m.used.cpuSeconds * 1e6 / float64(m.records), rssMiB: m.used.rssMiB,
		calls: float64(m.used.calls) / float64(m.records), bytesRead: float64(m.used.bytesRead) / float64(m.records),
		p50: r.PublishMillis(50), p99: r.PublishMillis(99), endToEnd: r.EndToEndMillis(99)}
	if w.catchUp {
		s.rate = float64(m.reread.Load()) / m.elapsed.Seconds()
	}
	return s, nil
}

func (o *options) profile(c *cluster, w workload) error {
	resp, err := http.Get(fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%d", c.nodes[0].admin, max(1, o.duration/time.Second)))
	if err != nil {
		return err
	}
	profile, err := io.ReadAll(resp.Body)
	if err = errors.Join(err, resp.Body.Close(), os.MkdirAll(o.profiles, 0o755)); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(o.profiles, w.name+"-"+c.name+".pprof"), profile, 0o644)
}

// row formats the medians of samples.
func row(workload, system string, samples []sample) string {
	median := func(of func(sample) float64) float64 {
		var values []float64
		for _, s := range samples {
			values = append(values, of(s))
		}
		slices.Sort(values)
		return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
	}
	return fmt.Sprintf("| %s | %s | %.0f | %.2f | %.0f | %.1f | %.1f | %.1f |", workload, system,
		median(func(s sample) float64 { return s.rate }), median(func(s sample) float64 { return s.cpuMicros }),
		median(func(s sample) float64 { return s.rssMiB }), median(func(s sample) float64 { return s.p50 }),
		median(func(s sample) float64 { return s.p99 }), median(func(s sample) float64 { return s.endToEnd }))
}

// meter is a target that measures its cluster from the first record to the end of the load.
// Creating and deleting the topic, and joining the group, are left out.
type meter struct {
	load.Target
	cluster *cluster
	beside  []func(context.Context) error // run during that time

	acked, reread atomic.Int64
	begin, finish func()

	// Set by finish.
	used    usage
	records int64
	elapsed time.Duration
	err     error
}

func newMeter(c *cluster) (*meter, error) {
	target, err := load.NewKafka(c.name, c.seeds, &load.Driver{
		ReplicationFactor: clusterSize, TopicConfig: "min.insync.replicas=2", ProducerConfig: "acks=all\nlinger.ms=5",
	})
	if err != nil {
		return nil, err
	}
	m := &meter{Target: target, cluster: c}
	var (
		before usage
		began  time.Time
		tasks  sync.WaitGroup
		errs   []error
	)
	ctx, cancel := context.WithCancel(context.Background())
	m.begin = sync.OnceFunc(func() {
		began, errs = time.Now(), make([]error, len(m.beside))
		before, m.err = c.usage()
		for i, task := range m.beside {
			tasks.Go(func() { errs[i] = task(ctx) })
		}
	})
	m.finish = sync.OnceFunc(func() {
		after, err := c.usage()
		m.used = usage{cpuSeconds: after.cpuSeconds - before.cpuSeconds, rssMiB: after.rssMiB,
			calls: after.calls - before.calls, bytesRead: after.bytesRead - before.bytesRead}
		m.records, m.elapsed = m.acked.Load()+m.reread.Load(), time.Since(began)
		cancel()
		tasks.Wait()
		m.err = errors.Join(m.err, err, errors.Join(errs...))
	})
	return m, nil
}

// Produce implements load.Target.
func (m *meter) Produce(topic string, acked func([]byte, error)) (load.Producer, error) {
	p, err := m.Target.Produce(topic, func(payload []byte, err error) {
		m.acked.Add(1)
		acked(payload, err)
	})
	return meteredProducer{p, m}, err
}

type meteredProducer struct {
	load.Producer
	meter *meter
}

// Send implements load.Producer.
func (p meteredProducer) Send(key, payload []byte) {
	p.meter.begin()
	p.Producer.Send(key, payload)
}

// Flush implements load.Producer. The first call follows the last record.
func (p meteredProducer) Flush(ctx context.Context) error {
	p.meter.finish()
	return p.Producer.Flush(ctx)
}
