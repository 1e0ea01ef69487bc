package real

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/metric"
	"github.com/windtunnel/windtunnel/scenarios/internal/verdict"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Options are what a run needs besides its scenario.
type Options struct {
	Brokerd  string            // the program
	Dir      string            // for data and logs; empty is a temporary folder, kept when the run fails
	Seed     uint64            // of the load's random choices; processes have their own
	Progress func(text string) // may be nil
	Guest    *Guest            // nil: there is none
	// Kafka runs the scenario on Apache Kafka and its Java clients; nil runs it on Brokerd and franz-go.
	Kafka *Kafka
	// BrokerdArgs come before a node's own arguments, for a program that has brokerd as a subcommand.
	BrokerdArgs []string
	// BeforeLoad is called when the cluster is ready; the clients start when it returns. It may be nil.
	BeforeLoad func()
}

const (
	// readyTime is how long the cluster may take to boot and make its topics.
	readyTime = 60 * time.Second
	// warmUp is how long consumers have to join their groups before the load.
	warmUp = 8 * time.Second
	// settleTime is how long everything may take to come to rest after the load,
	// and consumers to catch up.
	settleTime = 45 * time.Second
)

// Run carries the scenario out, as it is: see Shorten. An error means that the
// cluster could not be built; everything that happens then is in the result.
func Run(ctx context.Context, s *scenarios.Scenario, o Options) (*reports.Result, error) {
	if err := checkSystem(); err != nil {
		return nil, err
	}
	if o.Kafka != nil {
		if o.Guest != nil {
			return nil, errors.New("a run against Apache Kafka cannot include a program of your own")
		}
		if err := CheckForKafka(s); err != nil {
			return nil, err
		}
	}
	if err := s.NeedsProgram(); err != nil && o.Guest == nil {
		return nil, err
	}
	if i := slices.IndexFunc(s.Timeline, func(e scenarios.Event) bool { return e.Operator == "recreate_topic" }); i >= 0 {
		return nil, fmt.Errorf("line %d: %w", s.Timeline[i].Line, errRecreated)
	}
	if err := refuseSimulatedOnly(s); err != nil {
		return nil, err
	}
	if s.HasHistory() {
		return nil, errHistory
	}
	if err := refuseKubernetes(&s.Cluster); err != nil {
		return nil, err
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	dir := o.Dir
	if dir == "" {
		var err error
		if dir, err = os.MkdirTemp("", "windtunnel-real-"); err != nil {
			return nil, fmt.Errorf("create a directory for the cluster: %w", err)
		}
	} else if err := emptyFolder(dir); err != nil {
		return nil, fmt.Errorf("create a directory for the cluster: %w", err)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	res, err := run(ctx, s, o, dir)
	if ctx.Err() != nil { // what has failed since then says nothing
		err = errors.New("interrupted")
	}
	kept := "logs and data are in " + dir
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w\n%s", err, kept)
	case o.Dir == "" && res.Verdict == reports.Pass:
		return res, os.RemoveAll(dir)
	case o.Dir == "":
		o.Progress(kept)
	}
	return res, nil
}

// emptyFolder makes a folder, or takes one that is empty: what an earlier run has
// left would be taken for records of this one.
func emptyFolder(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err == nil && len(entries) > 0 {
		err = fmt.Errorf("%s holds the cluster of an earlier run: remove it, or choose another directory", dir)
	}
	return err
}

func run(ctx context.Context, s *scenarios.Scenario, o Options, dir string) (*reports.Result, error) {
	n := newNetwork(o.Seed)
	n.kafka = o.Kafka != nil
	defer n.close()
	c, err := newCluster(s, serverOf(&o), dir, n)
	if err != nil {
		return nil, err
	}
	defer c.close()
	o.Progress("starting the cluster")
	if err := c.startAll(ctx); err != nil {
		return nil, err
	}
	loading, endLoad := context.WithCancel(ctx)
	defer endLoad()
	l := newRecorder(s)
	w := &workload{scenario: s, seeds: c.seeds(), net: c.net, recorder: l, seed: o.Seed, lives: newLives(ctx), replicas: newReplicaWatch()}
	defer w.close()
	admin, err := w.client("admin")
	if err != nil {
		return nil, err
	}
	w.admin = admin
	f := &faults{scenario: s, cluster: c, workload: w, recorder: l, admin: admin, random: rand.New(rand.NewPCG(o.Seed, 0)),
		loading: loading, say: o.Progress}
	if err := f.prepare(ctx); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, c.lastWords())
	}
	if o.Kafka != nil {
		if w.java, err = startJVMs(o.Kafka, s, dir); err != nil {
			return nil, err
		}
		defer w.java.close()
		if err := f.warmUpKafka(ctx); err != nil {
			return nil, err
		}
	}
	if o.BeforeLoad != nil {
		o.BeforeLoad()
	}
	if l.origin = time.Now().Add(warmUp); o.Guest != nil && len(s.Workload.Consumers) == 0 {
		l.origin = time.Now() // no group has to join first
	}
	reading, stopReading := context.WithCancel(ctx)
	defer stopReading()
	if slices.ContainsFunc(s.Workload.Consumers, func(c scenarios.Consumer) bool { return c.Share }) {
		w.consuming.Go(func() { f.watchTerms(reading) })
	}
	w.consuming.Go(func() { f.watchLeaders(reading) })
	if o.Guest != nil {
		if f.program, err = newSupervisor(ctx, f, o.Guest, dir); err != nil {
			return nil, err
		}
		defer f.program.checker.Close()
		l.guest = true
	}
	watcher, err := w.client("admin")
	if err != nil {
		return nil, err
	}
	w.consuming.Go(func() { w.replicas.run(reading, watcher, c.nodes, l.now) })
	w.startConsumers(reading)
	if err := w.startWitness(reading); err != nil {
		return nil, err
	}
	if err := w.startProducers(loading); err != nil {
		return nil, err
	}
	if o.Kafka != nil {
		f.applyDistances()
		f.noteFranzGo()
	}
	loaded := make(chan struct{})
	if f.program != nil {
		f.program.startAll()
	}
	timeline := f.startTimeline(ctx, o.Seed)
	produced := make(chan struct{})
	go func() { w.producing.Wait(); close(produced); timeline.Wait(); close(loaded) }()
	if f.program != nil {
		f.program.run(produced, endLoad)
	}
	watch(l, s.Duration, o.Progress, loaded)
	var failures []string
	if ctx.Err() == nil {
		failures = f.settle(ctx, o.Progress)
	}
	var checked *reports.Program
	if f.program != nil {
		checked = f.program.check()
	}
	stopReading()
	w.consuming.Wait()
	if o.Kafka != nil {
		failures = append(failures, w.kafkaFailures()...)
	}
	res := f.result(failures, checked)
	w.replicas.report(res)
	if o.Kafka != nil {
		res.Against = o.Kafka.String()
	}
	return res, nil
}

// settle waits until everything has come to rest, and audits. It returns what
// did not come to pass.
func (f *faults) settle(ctx context.Context, progress func(string)) (failures []string) {
	progress("waiting for the cluster to recover")
	if err := f.awaitInSync(ctx, settleTime); err != nil {
		failures = append(failures, err.Error())
	}
	limit := settleTime + max(f.workload.transactionTimeout(), f.workload.sessionTimeout())
	if err := f.awaitReaders(ctx, limit); err != nil {
		failures = append(failures, fmt.Sprintf("%v within %v", err, limit))
	}
	progress("reading all topics back")
	if err := f.workload.finalRead(ctx); err != nil {
		failures = append(failures, "the final read failed: "+err.Error())
	}
	return failures
}

// awaitReaders waits until everything that was acknowledged has gone its way.
func (f *faults) awaitReaders(ctx context.Context, limit time.Duration) error {
	w := f.workload
	// What is copied in transactions is read by others in turn.
	atRest := func() error {
		for _, is := range []func(context.Context, *kgo.Client) error{w.copied, w.stable, w.given, w.done} {
			if err := is(ctx, f.admin); err != nil {
				return err
			}
		}
		return nil
	}
	for deadline := time.Now().Add(limit); ; {
		if err := atRest(); err == nil || time.Now().After(deadline) || !sleep(ctx, 100*time.Millisecond) {
			return err
		}
	}
}

// watch tells how far the load is, once a second.
func watch(l *recorder, total time.Duration, progress func(string), loaded <-chan struct{}) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-loaded:
			return
		case <-ticker.C:
			unlock := l.observe()
			acked := l.Counts.Acked
			unlock()
			if now := l.now().Round(time.Second); now < 0 {
				progress(fmt.Sprintf("consumers are joining; the load begins in %v", -now))
			} else {
				progress(fmt.Sprintf("%v of %v · %d acked", now, total, acked))
			}
		}
	}
}

// result collects what is known of the cluster, and gets the verdict. unsettled is what did not come to rest, and
// checked is nil without a program of the user's.
func (f *faults) result(unsettled []string, checked *reports.Program) *reports.Result {
	f.mu.Lock()
	defer f.mu.Unlock()
	res := &reports.Result{Faults: append([]reports.Fault{}, f.done...), FaultsInjected: len(f.done), NotChecked: machinesNotChecked(f.scenario)}
	for _, n := range f.cluster.nodes {
		role := "broker"
		if n.Controller {
			role = "controller"
		}
		res.Nodes = append(res.Nodes, reports.Node{Name: n.Name, Zone: n.Zone, Role: role, Boots: n.boots})
	}
	run := verdict.Run{Measures: metric.Records, FaultsInjected: f.injected, Timeline: f.missed}
	for _, text := range unsettled {
		run.Doubts = append(run.Doubts, reports.Reason{Kind: reports.NotSettled, Text: text})
	}
	if checked != nil {
		f.program.addReasons(&run, checked)
		res.Program, res.NotChecked = checked, append(res.NotChecked, checked.NotChecked...)
	}
	f.recorder.decide(run, res)
	if w := &f.scenario.Workload; len(w.Producers)+len(w.Consumers) == 0 {
		res.Claims, res.NotChecked = []reports.Claim{}, slices.Clone(checked.NotChecked) // guarantees are about the workload
	}
	res.Description = strings.TrimSpace(res.Description + " " + strings.Join(f.notes, " "))
	return res
}
