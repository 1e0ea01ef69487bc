package real

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// jvms are the processes of the Java clients. A client that the timeline kills
// has a JVM of its own; all others share one.
type jvms struct {
	kafka *Kafka
	log   *os.File

	mu      sync.Mutex
	drivers map[string]*kafkajvm.Driver // by client name, and the shared one by ""
	failure error
	closed  bool
}

// startJVMs starts every JVM ahead of its clients.
func startJVMs(k *Kafka, s *scenarios.Scenario, dir string) (*jvms, error) {
	log, err := os.Create(filepath.Join(dir, "clients.log"))
	if err != nil {
		return nil, fmt.Errorf("create the log of the clients: %w", err)
	}
	j := &jvms{kafka: k, log: log, drivers: map[string]*kafkajvm.Driver{}}
	for _, name := range append(killedClients(s), "") {
		d, err := k.jvm.StartDriver(log)
		if err != nil {
			j.close()
			return nil, err
		}
		j.drivers[name] = d
	}
	return j, nil
}

// killedClients lists the clients that the timeline kills.
func killedClients(s *scenarios.Scenario) (names []string) {
	add := func(group string, count int64) {
		for i := range count {
			name := fmt.Sprintf("%s-%d", group, i+1)
			if slices.ContainsFunc(s.Timeline, func(e scenarios.Event) bool {
				return e.Fault == "kill" && (slices.Contains(e.Target.Clients, group) || slices.Contains(e.Target.Clients, name))
			}) {
				names = append(names, name)
			}
		}
	}
	for i := range s.Workload.Producers {
		add(s.Workload.Producers[i].Name, s.Workload.Producers[i].Count)
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; inJava(c) {
			add(c.Name, c.Count)
		}
	}
	return names
}

// inJava reports whether consumers are KafkaConsumers. The checkers of share groups and of
// copies need acquired ranges and markers, which only franz-go shows.
func inJava(c *scenarios.Consumer) bool { return !c.Share && c.CopyTo == "" }

// noteFranzGo tells the report which consumers are not Java's.
func (f *faults) noteFranzGo() {
	for i := range f.scenario.Workload.Consumers {
		if c := &f.scenario.Workload.Consumers[i]; !inJava(c) {
			f.note("The consumers " + c.Name + " run on franz-go, not on Kafka's Java client.")
		}
	}
}

// of returns the JVM in which a client runs now.
func (j *jvms) of(name string) *kafkajvm.Driver {
	j.mu.Lock()
	defer j.mu.Unlock()
	return cmp.Or(j.drivers[name], j.drivers[""])
}

// kill sends SIGKILL to a client's own JVM. The next one starts at once, so that it is
// ready when the fault ends.
func (j *jvms) kill(name string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	old := j.drivers[name]
	if old == nil || j.closed {
		return
	}
	old.Kill()
	next, err := j.kafka.jvm.StartDriver(j.log)
	j.failure = cmp.Or(j.failure, old.Err(), err)
	j.drivers[name] = cmp.Or(next, old)
}

// fail records why a client could not run.
func (j *jvms) fail(err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.failure = cmp.Or(j.failure, err)
}

// err reports the first JVM or client that ended by itself or did not start.
func (j *jvms) err() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, d := range j.drivers {
		j.failure = cmp.Or(j.failure, d.Err())
	}
	if j.failure != nil {
		return fmt.Errorf("%w; see %s", j.failure, filepath.Base(j.log.Name()))
	}
	return nil
}

func (j *jvms) close() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.closed = true
	for _, d := range j.drivers {
		d.Kill()
	}
	_ = j.log.Close() // the JVMs wrote to it directly
}

// javaProperties are a client's properties as the scenario has them. The proxies know a Java
// client by its client.id, so each has its own unless quotas depend on the shared one.
func (w *workload) javaProperties(name, sharedID string, config []scenarios.KV) []kafkajvm.Property {
	id := name
	if hasQuotas(w.scenario) {
		id = sharedID
	}
	w.net.alias(id, name)
	var out []kafkajvm.Property
	for _, kv := range config {
		out = append(out, kafkajvm.Property{Name: kv.Name, Value: kv.Value})
	}
	return append(out, kafkajvm.Property{Name: "bootstrap.servers", Value: strings.Join(w.seeds, ",")}, kafkajvm.Property{Name: "client.id", Value: id})
}

const (
	warmUpTopic = "simrun-warm-up"
	// warmUpRounds is how often each broker takes a record before the load begins.
	warmUpRounds = 20
)

// warmUpKafka has every JVM load the classes of a produce and creates the coordinators'
// topics. Otherwise the first second of the load would look like an outage.
func (f *faults) warmUpKafka(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, f.cluster.readyTime())
	defer cancel()
	w, admin, brokers := f.workload, kadm.NewClient(f.admin), len(f.cluster.brokers())
	if len(w.scenario.Workload.Consumers) > 0 {
		if _, err := f.coordinator(ctx, warmUpTopic); err != nil {
			return err
		}
	}
	if w.transactionTimeout() > 0 {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorType, req.CoordinatorKeys = 1, []string{warmUpTopic}
		if _, err := req.RequestWith(ctx, f.admin); err != nil {
			return fmt.Errorf("find a transaction coordinator: %w", err)
		}
	}
	config := map[string]*string{"min.insync.replicas": kmsg.StringPtr("1")}
	if _, err := admin.CreateTopic(ctx, int32(brokers), int16(min(brokers, 3)), config, warmUpTopic); err != nil {
		return fmt.Errorf("create topic %s: %w", warmUpTopic, err)
	}
	for _, name := range append(killedClients(w.scenario), "") {
		if err := warmUpProducer(ctx, w.java.of(name), w.javaProperties("admin", "admin", nil), brokers); err != nil {
			return fmt.Errorf("send the first records with a Java producer: %w", cmp.Or(w.java.err(), err))
		}
	}
	if _, err := admin.DeleteTopic(ctx, warmUpTopic); err != nil {
		return fmt.Errorf("delete topic %s: %w", warmUpTopic, err)
	}
	return nil
}

func warmUpProducer(ctx context.Context, d *kafkajvm.Driver, properties []kafkajvm.Property, partitions int) error {
	p, err := d.NewProducer(ctx, properties)
	for round := 0; round < warmUpRounds && err == nil; round++ {
		for i := range partitions {
			p.Send(&kgo.Record{Topic: warmUpTopic, Partition: int32(i), Value: []byte{0}}, func(int64, error) {})
		}
		err = p.Flush(ctx)
	}
	return errors.Join(err, p.Close(ctx))
}

// explained adds the message of a Java exception, where the class alone would not help.
func explained(err error) error {
	if e := (*kafkajvm.Exception)(nil); errors.As(err, &e) {
		return fmt.Errorf("%w: %s", err, e.Message)
	}
	return err
}
