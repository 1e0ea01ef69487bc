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
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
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
			return nil, errors.New("a run against Apache Kafka takes no guest")
		}
		if err := CheckForKafka(s); err != nil {
			return nil, err
		}
	}
	if i := slices.IndexFunc(s.Timeline, func(e scenarios.Event) bool { return e.Operator == "recreate_topic" }); i >= 0 {
		return nil, fmt.Errorf("line %d: %w", s.Timeline[i].Line, errRecreated)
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
			return nil, fmt.Errorf("make a folder for the cluster: %w", err)
		}
	} else if err := emptyFolder(dir); err != nil {
		return nil, fmt.Errorf("make a folder for the cluster: %w", err)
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
		err = fmt.Errorf("%s holds the cluster of an earlier run: remove it, or name another folder", dir)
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
	l := newLedger(s)
	w := &workload{scenario: s, seeds: c.seeds(), net: c.net, ledger: l, seed: o.Seed, lives: newLives(ctx), replicas: newReplicaWatch()}
	defer w.close()
	admin, err := w.client("admin")
	if err != nil {
		return nil, err
	}
	w.admin = admin
	f := &faults{scenario: s, cluster: c, workload: w, ledger: l, admin: admin, random: rand.New(rand.NewPCG(o.Seed, 0)),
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
	l.origin = time.Now().Add(warmUp)
	reading, stopReading := context.WithCancel(ctx)
	defer stopReading()
	if slices.ContainsFunc(s.Workload.Consumers, func(c scenarios.Consumer) bool { return c.Share }) {
		w.consuming.Go(func() { f.watchTerms(reading) })
	}
	w.consuming.Go(func() { f.watchLeaders(reading) })
	if o.Guest != nil {
		n.receive(w.party(guestName, o.Guest.Zone))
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
	go func() { f.run(ctx); w.producing.Wait(); close(loaded) }()
	var refused error
	if o.Guest != nil && sleep(ctx, -l.now()) {
		v := &Visit{bootstrap: w.seeds, ctx: ctx, faults: f, begun: map[int]func() error{}}
		refused = o.Guest.Run(ctx, v)
		endLoad()
		v.ends.Wait()
	}
	watch(l, s.Duration, o.Progress, loaded)
	var failures []string
	if ctx.Err() == nil {
		failures = f.settle(ctx, o.Progress)
	}
	stopReading()
	w.consuming.Wait()
	if o.Kafka != nil {
		failures = append(failures, w.kafkaFailures()...)
	}
	res := f.result(failures, refused)
	w.replicas.report(res)
	if o.Kafka != nil {
		res.Against = o.Kafka.String()
	}
	return res, nil
}

// settle waits until everything has come to rest, and audits. It returns what
// did not come to pass.
func (f *faults) settle(ctx context.Context, progress func(string)) (failures []string) {
	progress("settling")
	if err := f.awaitInSync(ctx, settleTime); err != nil {
		failures = append(failures, err.Error())
	}
	limit := settleTime + max(f.workload.transactionTimeout(), f.workload.sessionTimeout())
	if err := f.awaitReaders(ctx, limit); err != nil {
		failures = append(failures, fmt.Sprintf("%v within %v", err, limit))
	}
	progress("auditing")
	if err := f.workload.audit(ctx); err != nil {
		failures = append(failures, "the audit: "+err.Error())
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
func watch(l *ledger, total time.Duration, progress func(string), loaded <-chan struct{}) {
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
				progress(fmt.Sprintf("clients join, the load begins in %v", -now))
			} else {
				progress(fmt.Sprintf("%v of %v · %d acked", now, total, acked))
			}
		}
	}
}

// prepare waits for the brokers and makes the topics.
func (f *faults) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, f.cluster.readyTime())
	defer cancel()
	want := len(f.cluster.brokers())
	for have := 0; have < want; {
		for _, n := range f.cluster.members() {
			if !n.running() {
				return fmt.Errorf("%s has ended", n.Name)
			}
		}
		m, err := f.metadata(ctx)
		if err == nil {
			have = len(m.Brokers)
		}
		if have < want && !sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("%d of %d brokers were ready within %v", have, want, f.cluster.readyTime())
		}
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = int32(readyTime / time.Millisecond)
	for i := range f.scenario.Topics {
		t := &f.scenario.Topics[i]
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = t.Name, int32(t.Partitions), int16(t.ReplicationFactor)
		for _, kv := range t.Config {
			c := kmsg.NewCreateTopicsRequestTopicConfig()
			c.Name, c.Value = kv.Name, kmsg.StringPtr(kv.Value)
			topic.Configs = append(topic.Configs, c)
		}
		placeReplicas(&topic, t)
		req.Topics = append(req.Topics, topic)
	}
	resp, err := req.RequestWith(ctx, f.admin)
	if err != nil {
		return fmt.Errorf("create the topics: %w", err)
	}
	for _, t := range resp.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("create topic %s: %w", t.Topic, err)
		}
	}
	quotas := f.scenario.StartingQuotas("admin", "auditor", "witness")
	for i := range quotas {
		if err := f.setQuota(ctx, &quotas[i]); err != nil {
			return err
		}
	}
	for i := range f.scenario.Groups {
		if err := f.setConfig(ctx, kmsg.ConfigResourceTypeGroupConfig, f.scenario.Groups[i].Name, f.scenario.Groups[i].Config); err != nil {
			return err
		}
	}
	if err := f.awaitInSync(ctx, readyTime); err != nil {
		return err
	}
	return f.identify(ctx)
}

// identify has the clients' ledger know topics and brokers by what requests call them.
func (f *faults) identify(ctx context.Context) error {
	m, err := f.metadata(ctx)
	if err != nil {
		return fmt.Errorf("ask for the topics' ids: %w", err)
	}
	f.workload.ids, f.workload.brokers = map[[16]byte]int32{}, map[string]int32{}
	for _, t := range m.Topics {
		f.workload.ids[t.TopicID] = f.workload.topic(*t.Topic)
	}
	for _, n := range f.cluster.nodes {
		f.workload.brokers[n.address] = n.ID
	}
	return nil
}

// result collects what is known of the cluster, and gets the verdict. unsettled is what did not come to rest, and
// guestErr the error of the guest, if there is one.
func (f *faults) result(unsettled []string, guestErr error) *reports.Result {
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
	if guestErr != nil {
		run.RootCauses = []reports.Reason{{Kind: reports.ProgramFailed, Text: guestErr.Error()}}
	}
	f.ledger.decide(run, res)
	res.Description = strings.TrimSpace(res.Description + " " + strings.Join(f.notes, " "))
	return res
}
