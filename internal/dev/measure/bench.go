package main

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

//go:embed programs/*.java programs/*.py
var programs embed.FS

// brokerFlags add a production heap to the flags of kafka-server-start.sh. A broker that has run for hours has touched all of it.
var brokerFlags = []string{"-Xms6G", "-Xmx6G", "-XX:+AlwaysPreTouch", "-XX:InitiatingHeapOccupancyPercent=35"}

// part is a measurement that can run without the others.
type part struct {
	name    string
	measure func(*bench, context.Context) error
}

// parts run in this order. The request log makes the JIT compile again, and after replication the cluster has a second broker.
var parts = []part{
	{"broker", (*bench).measureBroker}, {"clients", (*bench).measureClients}, {"pauses", (*bench).measurePauses},
	{"latency", (*bench).measureLatency}, {"busy", (*bench).measureBusy}, {"watchers", (*bench).measureWatchers},
	{"breakdown", (*bench).measureBreakdown}, {"flushes", (*bench).measureFlushes},
	{"replication", (*bench).measureReplication}, {"busy-replication", (*bench).measureBusyReplication},
}

// bench is a warm broker, with the other processes of the measurement.
type bench struct {
	*options
	dir     string
	kafka   *kafkajvm.Installation
	broker  *harness.Broker
	names   threadNames
	began   time.Time
	topics  map[string]*shapeTopic // by the name of the shape
	clients map[string]*clientProcess
	// follower runs from the first measurement of replication on.
	follower *harness.Broker
}

// measure goes on after a part has failed, because the other parts do not depend on it.
func (o *options) measure(ctx context.Context, names []string) (err error) {
	if _, err := harness.Choose(parts, names, func(p part) string { return p.name }); err != nil {
		return err
	}
	b := &bench{options: o, began: time.Now(), topics: map[string]*shapeTopic{}, clients: map[string]*clientProcess{}}
	if b.dir, err = os.MkdirTemp("", "windtunnel-cpu-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.close()) }()
	if err := b.start(ctx); err != nil {
		return err
	}
	for _, p := range parts {
		if len(names) > 0 && !slices.Contains(names, p.name) {
			continue
		}
		if failure := p.measure(b, ctx); failure != nil {
			b.progress("the part " + p.name + " failed: " + failure.Error())
			err = errors.Join(err, fmt.Errorf("%s: %w", p.name, failure))
		}
	}
	return err
}

func (b *bench) start(ctx context.Context) error {
	kafka, err := kafkajvm.Fetch(ctx, release, harness.Progress)
	if err != nil {
		return err
	}
	sources, _ := fs.Sub(programs, "programs") // embedded at build time
	if b.kafka, err = kafka.WithClasses(ctx, sources); err != nil {
		return err
	}
	o := b.probe(leaderName).brokerOptions(append([]string{"-Xlog:gc,gc+phases,gc+task:file=" + b.gcLogPath()}, brokerFlags...))
	o.TLS = true
	o.Properties["group.initial.rebalance.delay.ms"] = "500"
	if b.broker, err = harness.StartBroker(ctx, b.kafka, filepath.Join(b.dir, leaderName), o); err != nil {
		return err
	}
	if err := b.createTopics(ctx); err != nil {
		return err
	}
	for _, s := range b.subjects() {
		if err := b.warm(ctx, s.title(), b.warmUp, s.workload, 2); err != nil {
			return err
		}
	}
	if b.names, err = readThreadNames(ctx, b.broker.JVM); err != nil {
		return err
	}
	// Young collections would copy the objects of the start again and again. An older broker has promoted them.
	_, err = b.probe(leaderName).call("collect")
	return err
}

func (b *bench) createTopics(ctx context.Context) (err error) {
	for _, s := range slices.Concat(fitted(), clientForms(consume), []shape{steadyLoad, garbageLoad, lightLoad}) {
		if b.topics[s.name], err = createShapeTopic(ctx, b.broker, s); err != nil {
			return err
		}
	}
	for _, s := range clientForms(produce) {
		err = errors.Join(err, b.broker.CreateTopic(ctx, producerTopic(s), s.partitions, nil))
	}
	for _, a := range heldOut {
		err = errors.Join(err, b.broker.CreateTopic(ctx, a.name, a.partitions, topicConfig(a.stored)))
	}
	for _, l := range latencyLoads {
		err = errors.Join(err, b.broker.CreateTopic(ctx, l.name, l.partitions, nil))
	}
	return err
}

func (b *bench) close() error {
	for _, c := range b.clients {
		c.Kill()
	}
	if b.follower != nil {
		b.follower.Close()
	}
	if b.broker != nil {
		b.broker.Close()
	}
	return os.RemoveAll(b.dir)
}

func (b *bench) progress(text string) {
	fmt.Printf("%4.0f s  %s\n", time.Since(b.began).Seconds(), text)
}

// warm runs a workload at a multiple of its rate, without measuring it.
func (b *bench) warm(ctx context.Context, name string, d time.Duration, w workload, pace int) error {
	b.progress("warming up: " + name)
	l := startLoad(ctx, b.broker, w, pace)
	wait.Sleep(l.Context, d)
	if err := l.Stop(); err != nil {
		return fmt.Errorf("warm up with %s: %w", name, err)
	}
	return nil
}

// snapshot is what the processes have used and done so far.
type snapshot struct {
	reading
	leader, follower counters
}

func (b *bench) snapshot() (s snapshot, err error) {
	own := []int{os.Getpid()}
	for _, c := range b.clients {
		if c.Running() {
			own = append(own, c.Process.Pid)
		}
	}
	if b.follower != nil {
		own = append(own, b.follower.Process.Pid)
	}
	if s.reading, err = read(b.broker.Process.Pid, own); err != nil {
		return s, err
	}
	if s.leader, err = b.probe(leaderName).call("count"); err != nil || b.follower == nil {
		return s, err
	}
	s.follower, err = b.probe(followerName).call("count")
	return s, err
}

// observation is a run, with what the parts need to complete it.
type observation struct {
	run
	leader, follower counters      // during the run
	used             map[int]usage // by process id
}

// timing is how long a load runs until it is steady, and how long it is then measured.
type timing struct{ settle, window time.Duration }

// observe measures a load, and stops it.
func (b *bench) observe(l *load, t timing) (*observation, error) {
	wait.Sleep(l.Context, t.settle)
	from, fromErr := b.snapshot()
	l.take()
	wait.Sleep(l.Context, t.window)
	to, toErr := b.snapshot()
	done := l.take()
	if err := errors.Join(fromErr, toErr, l.Stop()); err != nil {
		return nil, err
	}
	o := b.between(from, to)
	o.Amounts = done
	return o, nil
}

func (b *bench) between(from, to snapshot) *observation {
	o := &observation{
		run:    b.names.between(from.reading, to.reading),
		leader: to.leader.since(from.leader), follower: to.follower.since(from.follower), used: map[int]usage{},
	}
	o.Allocated = o.leader.Allocated
	for pid, own := range to.own {
		o.used[pid] = own.since(from.own[pid])
	}
	return o
}

// inRounds measures the workloads in turn in each round, so that a slow minute of the machine does not fall on one of them.
func inRounds[W measurable](b *bench, workloads []W, measure func(W) (*observation, error)) error {
	for _, w := range slices.Repeat(workloads, b.rounds) {
		o, err := measure(w)
		if err != nil {
			return fmt.Errorf("%s: %w", w.title(), err)
		}
		if err := b.store(w, o.run); err != nil {
			return err
		}
	}
	return nil
}

func (b *bench) store(w measurable, r run) error {
	r.Workload, r.Definition, r.Kafka = w.title(), definition(w), b.kafka.Version
	r.Machine = fmt.Sprintf("%d cores of %s", runtime.NumCPU(), harness.Processor())
	b.progress(fmt.Sprintf("%-40s %.3f cores; compilers %.2f, other processes %.2f",
		r.Workload, r.cores(r.CPU.Total()), r.cores(r.Compiler), r.cores(r.OtherProcesses)))
	return harness.Log(b.record).Append(r)
}
