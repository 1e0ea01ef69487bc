// Package javaload runs the workload of a real run on Apache Kafka's KafkaProducer and KafkaConsumer.
package javaload

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
	"github.com/windtunnel/windtunnel/scenarios/internal/load"
	"github.com/windtunnel/windtunnel/scenarios/internal/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/proxy"
	"github.com/windtunnel/windtunnel/scenarios/internal/realadmin"
	"github.com/windtunnel/windtunnel/scenarios/internal/spec"
)

// Config is what the Java clients need.
type Config struct {
	Kafka   *kafkajvm.Installation
	Dir     string // for their log
	Seeds   []string
	Network *proxy.Network
	Admin   *realadmin.Admin
	// Replicas knows which partitions have leaders.
	Replicas *realadmin.ReplicaWatch
	// Others runs the consumers that Java's client cannot.
	Others load.Library
}

// Library is the processes of the Java clients, and implements load.Library. A client that the timeline kills has a JVM
// of its own; all others share one.
type Library struct {
	*load.Workload
	Config
	log *os.File

	mu      sync.Mutex
	drivers map[string]*kafkajvm.Driver // by client name, and the shared one by ""
	failure error
	closed  bool
}

// New starts every JVM ahead of its clients. The caller must close the library.
func New(w *load.Workload, c Config) (*Library, error) {
	log, err := os.Create(filepath.Join(c.Dir, "clients.log"))
	if err != nil {
		return nil, fmt.Errorf("create the log of the clients: %w", err)
	}
	l := &Library{Workload: w, Config: c, log: log, drivers: map[string]*kafkajvm.Driver{}}
	for _, name := range append(killedClients(w.Scenario), "") {
		d, err := c.Kafka.StartDriver(log)
		if err != nil {
			l.Close()
			return nil, err
		}
		l.drivers[name] = d
	}
	return l, nil
}

// killedClients lists the clients that the timeline kills.
func killedClients(s *plan.Plan) (names []string) {
	for _, c := range slices.Concat(s.Producers, s.Consumers) {
		if slices.ContainsFunc(s.Timeline, func(e plan.Event) bool { return e.Has(spec.TakesDown) && c.IsIn(&e.Target) }) {
			names = append(names, c.Name)
		}
	}
	return names
}

// inJava reports whether consumers are KafkaConsumers. The checkers of share groups and of
// copies need acquired ranges and markers, which only franz-go shows.
func inJava(c *scenarios.Consumer) bool { return !c.Share && c.CopyTo == "" }

// Notes tell the report which consumers are not Java's.
func (l *Library) Notes() (notes []string) {
	for i := range l.Scenario.Workload.Consumers {
		if c := &l.Scenario.Workload.Consumers[i]; !inJava(c) {
			notes = append(notes, "The consumers "+c.Name+" run on franz-go, not on Kafka's Java client.")
		}
	}
	return notes
}

// of returns the JVM in which a client runs now.
func (l *Library) of(name string) *kafkajvm.Driver {
	l.mu.Lock()
	defer l.mu.Unlock()
	return cmp.Or(l.drivers[name], l.drivers[""])
}

// Kill sends SIGKILL to a client's own JVM. The next one starts at once, so that it is
// ready when the fault ends.
func (l *Library) Kill(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	old := l.drivers[name]
	if old == nil || l.closed {
		return
	}
	old.Kill()
	next, err := l.Kafka.StartDriver(l.log)
	l.failure = cmp.Or(l.failure, old.Err(), err)
	l.drivers[name] = cmp.Or(next, old)
}

// fail records why a client could not run.
func (l *Library) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failure = cmp.Or(l.failure, err)
}

// Err reports the first JVM or client that ended by itself or did not start.
func (l *Library) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.drivers {
		l.failure = cmp.Or(l.failure, d.Err())
	}
	if l.failure != nil {
		return fmt.Errorf("%w; see %s", l.failure, filepath.Base(l.log.Name()))
	}
	return nil
}

// Close kills every JVM.
func (l *Library) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	for _, d := range l.drivers {
		d.Kill()
	}
	_ = l.log.Close() // the JVMs wrote to it directly
}

// properties are a client's properties as the scenario has them. The proxies know a Java
// client by its client.id, so each has its own unless quotas depend on the shared one.
func (l *Library) properties(name, sharedID string, config []scenarios.KV) []kafkajvm.Property {
	id := name
	if SharesClientIDs(l.Scenario) {
		id = sharedID
	}
	l.Network.Alias(id, name)
	var out []kafkajvm.Property
	for _, kv := range config {
		out = append(out, kafkajvm.Property{Name: kv.Name, Value: kv.Value})
	}
	return append(out, kafkajvm.Property{Name: "bootstrap.servers", Value: strings.Join(l.Seeds, ",")}, kafkajvm.Property{Name: "client.id", Value: id})
}

// SharesClientIDs reports whether clients of one name must share their client id.
func SharesClientIDs(s *plan.Plan) bool {
	return len(s.Quotas) > 0 || s.AnyEvent(spec.ChangesQuotas)
}

// explained adds the message of a Java exception, where the class alone would not help.
func explained(err error) error {
	if e := (*kafkajvm.Exception)(nil); errors.As(err, &e) {
		return fmt.Errorf("%w: %s", err, e.Message)
	}
	return err
}
