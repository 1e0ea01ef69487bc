package size

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// This file finds the cure if the clients, and not the brokers, keep a cluster from passing.

// clientCuresMax bounds the clients that one search cures.
const clientCuresMax = 4

// withClientCures runs a trial. If a change of the clients cures its failure, the demand gets that change, and the trial is run again.
func (x *search) withClientCures(try func() *trial) *trial {
	for {
		t := try()
		isUnexplained := t.Status() == capacity.Failed && t.exhausted() == nil
		if !isUnexplained || len(x.demand.needed) >= clientCuresMax || !x.cureClients(t) {
			return t
		}
	}
}

// cureClients repeats the drill that has failed with one cure after another, and reports whether one has helped.
func (x *search) cureClients(t *trial) bool {
	failed, e := t.obstacle(), t.lastExam
	for _, cure := range clientCures(t.scenario, failed) {
		whole, err := withChanges(t.scenario, cure.Changes)
		if err != nil || x.simulator.isStopped() || x.simulator.events() > firstPassEventsMax {
			continue
		}
		on := subject{scenario: whole, retained: t.demand.retained, share: 1}
		if e.subject.share < 1 {
			on = sliceOf(on, t.demand)
		}
		o := e.options
		o.Retained, o.Models = on.retained, capacity.OnlySmall
		batch, err := x.simulator.assessSeeds(on.scenario, o, e.seeds[:1])
		if err != nil {
			continue
		}
		r := &batch[0].Results[0]
		isOtherClient := r.Failure == capacity.FallsBehind && r.SlowGroup != "" && r.SlowGroup != slowGroup(failed)
		if r.Status == capacity.Passed || exhaustedIn(r) != nil || isOtherClient {
			cure.Text += " Without that change: " + failed.Why
			x.demand = x.demand.needing(cure)
			return true
		}
	}
	return false
}

// slowGroup returns "" if the producers are slow.
func slowGroup(r *capacity.Result) string {
	if r.Failure == capacity.NeverEnds {
		return r.Group
	}
	return r.SlowGroup
}

// clientCures returns the changes to try for a failure without an exhausted resource, the mildest first.
func clientCures(s *spec.Scenario, r *capacity.Result) []Prerequisite {
	switch {
	case slowGroup(r) != "":
		return groupCures(s, slowGroup(r))
	case r.Failure == capacity.FallsBehind:
		return producerCures(s)
	case r.Failure == capacity.TooSlow:
		return latencyCures(s)
	}
	return nil
}

// latencyCures let producers send sooner, and then spread their requests over more connections.
// A broker handles one request of a connection at a time.
func latencyCures(s *spec.Scenario) []Prerequisite {
	var sooner idea
	for _, p := range s.Workload.Producers {
		if p.Settings.LingerMillis > 1 {
			sooner.setProperty(&p, "linger.ms", "1")
		}
	}
	return curesOf("The producers", sooner.changes, slices.Concat(sooner.changes, moreProducers(s)))
}

func moreProducers(s *spec.Scenario) (l changeList) {
	for _, p := range s.Workload.Producers {
		l.set(spec.OfProducer.Named(p.Name).At("count").String(), fmt.Sprint(moreClients*p.Count))
	}
	return l
}

// moreClients is the factor by which a cure multiplies clients.
const moreClients = 4

func producerCures(s *spec.Scenario) []Prerequisite {
	var buffers, batches idea
	for _, p := range s.Workload.Producers {
		if topic := s.Topic(p.Topic); topic != nil {
			ample := ampleBuffer(topic.Partitions, max(p.Settings.BatchSizeBytes, usualBatchBytes))
			if ample > p.Settings.BufferMemoryBytes {
				buffers.setProperty(&p, "buffer.memory", fmt.Sprint(ample))
			}
		}
		if p.Settings.BatchSizeBytes < usualBatchBytes {
			batches.setProperty(&p, "batch.size", fmt.Sprint(usualBatchBytes))
		}
		if p.Settings.LingerMillis < usualLingerMillis {
			batches.setProperty(&p, "linger.ms", fmt.Sprint(usualLingerMillis))
		}
	}
	settings := slices.Concat(buffers.changes, batches.changes)
	return curesOf("The producers", buffers.changes, settings, moreProducers(s), slices.Concat(settings, moreProducers(s)))
}

// ampleBuffer has room for two batches of each partition. The Java producer reserves a whole batch.size for each open batch.
func ampleBuffer(partitions, batchBytes int64) int64 {
	const usual = 32 << 20
	return roundUp(2*partitions*batchBytes, usual)
}

// withAmpleBuffer returns an assumed producer for so many partitions.
func withAmpleBuffer(p spec.Producer, partitions int64) spec.Producer {
	const name = "buffer.memory"
	p.Settings.BufferMemoryBytes = ampleBuffer(partitions, p.Settings.BatchSizeBytes)
	others := lists.Filter(p.Config, func(kv spec.KV) bool { return kv.Name != name })
	p.Config = slices.Concat(others, []spec.KV{{Name: name, Value: fmt.Sprint(p.Settings.BufferMemoryBytes)}})
	return p
}

func groupCures(s *spec.Scenario, group string) []Prerequisite {
	var more, most changeList
	for _, c := range s.Workload.Consumers {
		partitions, path := partitionsOf(s, &c), spec.OfConsumer.Named(c.Name).At("count").String()
		if c.Group == group && c.Count < partitions {
			more.set(path, fmt.Sprint(min(moreClients*c.Count, partitions)))
			most.set(path, fmt.Sprint(partitions))
		}
	}
	return curesOf("The consumers of "+group, more, most)
}

// curesOf leaves out the cures without a change, and those that repeat an earlier one.
func curesOf(clients string, all ...changeList) (cures []Prerequisite) {
	for _, changes := range all {
		var texts []string
		for _, c := range changes {
			texts = append(texts, c.Path+"="+c.Value)
		}
		cure := Prerequisite{Text: clients + " are a limit, and need " + strings.Join(texts, ", ") + ".", Changes: changes}
		if len(changes) > 0 && !slices.ContainsFunc(cures, func(p Prerequisite) bool { return p.Text == cure.Text }) {
			cures = append(cures, cure)
		}
	}
	return cures
}
