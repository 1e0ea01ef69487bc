package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

// The roles of a client, which are also the verbs that start it.
const (
	produce = "produce"
	consume = "consume"
)

// The terms of a client, besides cpucost.Request and cpucost.Record.
const (
	clientPartition cpucost.Term = "partition"
	clientKnown     cpucost.Term = "known"
	clientKiB       cpucost.Term = "kib"
)

// clientForms are the requests that a client sends or the responses that it receives. All have one rate, because a thread that
// sleeps longer takes more time for the same request, and the fit would ascribe that time to the other terms.
func clientForms(role string) []shape {
	form := func(name string, partitions, records, recordBytes int) shape {
		return shape{
			name: name, rate: 400, oneLane: true, partitions: partitions, batches: partitions, records: records, recordBytes: recordBytes,
		}
	}
	idle := form("client-idle-partitions", 2000, 1, 100)
	if role == consume { // the broker could not answer enough fetches of more partitions
		idle = form("client-idle-assignment", 300, 1, 100)
	}
	idle.batches = 1
	return []shape{
		form("client-requests", 1, 1, 100), form("client-partitions", 12, 1, 100), form("client-records", 1, 400, 10),
		form("client-bytes", 1, 1, 100_000), form("client-mixed", 4, 10, 500), idle,
	}
}

// producerTopic is apart from the form's own topic, whose offsets the form's producer has to know.
func producerTopic(form shape) string { return form.name + "-produced" }

// clientShape is one client of a library under one form.
type clientShape struct {
	library, role string
	form          shape
}

func (s clientShape) title() string { return s.library + " " + s.role + " " + s.form.name }

func clientShapes(library string, roles ...string) (shapes []clientShape) {
	for _, role := range roles {
		for _, form := range clientForms(role) {
			shapes = append(shapes, clientShape{library, role, form})
		}
	}
	return shapes
}

// threadPrefix begins the name of the thread whose time is the client's cost.
func (s clientShape) threadPrefix() string {
	switch {
	case s.library == librdkafka:
		return "rdk:broker"
	case s.role == produce:
		return "kafka-producer-"
	}
	return "poller"
}

// clientUse is what a client did during a run.
type clientUse struct {
	Amounts amounts       `json:"amounts,omitempty"`
	Thread  time.Duration `json:"thread,omitempty"`
	Process usage         `json:"process"` // all threads of the client's process
}

// clientWorkload is a clientShape with the process that runs it.
type clientWorkload struct {
	clientShape
	process *clientProcess
	feed    *shapeTopic // produces what a consumer receives
}

func (w clientWorkload) start(l *load, k *harness.Broker, pace int) {
	f := w.form
	if w.role == consume {
		w.process.startClients(l, clientCommand{Verb: consume, Broker: k.Plain, Topic: f.name, Partitions: f.partitions})
		w.feed.start(l, k, pace)
		return
	}
	command := clientCommand{
		Verb: produce, Broker: k.Plain, Topic: producerTopic(f), Partitions: f.partitions,
		Rate: f.rate * pace, Burst: f.batches * f.records, Bytes: f.recordBytes, Linger: 1,
	}
	if pace > 1 { // a warm-up needs many requests
		command.Linger = 0
	}
	w.process.startClients(l, command)
}

// warmClient returns the process of a library. The first call starts the process, and warms up its JIT.
func (b *bench) warmClient(ctx context.Context, library string) (*clientProcess, error) {
	if c := b.clients[library]; c != nil {
		return c, nil
	}
	c, err := b.startClientProcess(ctx, library)
	if err != nil {
		return nil, err
	}
	b.clients[library] = c
	if library != java {
		return c, nil
	}
	for _, s := range clientShapes(java, produce, consume) {
		if err := b.warm(ctx, s.title(), b.warmUp, clientWorkload{s, c, b.topics[s.form.name]}, s.form.warmUpPace()); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func (b *bench) measureClients(ctx context.Context) error {
	shapes := slices.Concat(clientShapes(java, produce, consume), clientShapes(librdkafka, produce, consume))
	return inRounds(b, shapes, func(s clientShape) (*observation, error) { return b.observeClient(ctx, s, 1) })
}

func (b *bench) observeClient(ctx context.Context, s clientShape, pace int) (*observation, error) {
	c, err := b.warmClient(ctx, s.library)
	if err != nil {
		return nil, err
	}
	o, err := b.observe(startLoad(ctx, b.broker, clientWorkload{s, c, b.topics[s.form.name]}, pace), timing{shapeSettle, b.window})
	if err != nil {
		return nil, err
	}
	used := o.used[c.Process.Pid]
	o.Client = &clientUse{Amounts: s.amounts(o.leader), Thread: used.of(s.threadPrefix()), Process: used}
	if o.Client.Thread == 0 || o.Client.Amounts[clientKiB] == 0 {
		return nil, fmt.Errorf("the client moved no records, or has no thread %s", s.threadPrefix())
	}
	return o, nil
}

// amounts derives a client's work from the broker's counters, which are the same for every library.
func (s clientShape) amounts(c counters) amounts {
	if s.role == produce {
		return amounts{cpucost.Request: c.Produces, clientPartition: c.Appends, cpucost.Record: c.Records, clientKiB: c.BytesIn / 1024}
	}
	if c.BytesIn == 0 {
		return nil
	}
	// A consumer that keeps up receives each batch alone. One that is late receives several batches of every partition at once.
	received := c.BytesOut / c.BytesIn
	return amounts{
		cpucost.Request: c.ConsumerFetches, clientPartition: min(c.Appends*received, c.ConsumerFetches*float64(s.form.partitions)),
		cpucost.Record: c.Records * received, clientKiB: c.BytesOut / 1024,
	}
}

// withKnown adds to a run's amounts the partitions that the client knew at each request.
func (s clientShape) withKnown(r run) run {
	use := *r.Client
	use.Amounts = maps.Clone(use.Amounts)
	use.Amounts[clientKnown] = use.Amounts[cpucost.Request] * float64(s.form.partitions)
	r.Client = &use
	return r
}

// clientRuns is countedRuns for one role of a library.
func clientRuns(all []run, library, role string) (runs []run, err error) {
	for _, s := range clientShapes(library, role) {
		own, err := countedRuns(all, s)
		if err != nil {
			return nil, err
		}
		for _, r := range own {
			runs = append(runs, s.withKnown(r))
		}
	}
	return runs, nil
}

// severalPartitions is the mean of partitions in a request from which the fit can tell the two terms apart.
const severalPartitions = 1.5

// fitClient returns the costs of one role of a library. If the library sends a request for each partition, Request has both costs.
func fitClient(runs []run) cpucost.Client {
	separable := slices.ContainsFunc(runs, func(r run) bool {
		return r.Client.Amounts[clientPartition] >= severalPartitions*r.Client.Amounts[cpucost.Request]
	})
	each := regress(runs, func(r *run) sample {
		done := maps.Clone(r.Client.Amounts)
		if !separable {
			delete(done, clientPartition)
		}
		return whole(done, r.Client.Thread)
	})
	return cpucost.Client{
		Request: time.Duration(each[cpucost.Request]), Partition: time.Duration(each[clientPartition]), Known: time.Duration(each[clientKnown]),
		Record: time.Duration(each[cpucost.Record]), KiB: time.Duration(each[clientKiB]),
	}
}
