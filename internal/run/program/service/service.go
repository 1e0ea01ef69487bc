// Package service runs a user's Go service through one case: it starts the instances, feeds their input, injects the case's
// faults, waits for the work and stops the instances. Package program checks what they did. In a simulated process each instance
// is a host that can be killed. In an ordinary process one instance runs at a time, and it can only be asked to stop.
package service

import (
	"context"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/program/seeded"
	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/reports"
)

// Service is what a run needs to know of the code under test. Package kafkatest describes most fields.
type Service struct {
	Run       func(ctx context.Context, brokers []string) error
	From      string
	Inputs    []Input // the first is that of From
	Instances int
	Without   []Kind
	OwnChecks bool

	Produces  bool  // it may write to Kafka
	Listeners []int // the ports of the test's own servers
	Expect    *live.Expectations
}

// Input is a topic that the cluster feeds.
type Input struct {
	Topic  string
	Record func(n int) live.Record
}

// InstancesMax is how many instances a fault can scale the service to.
func (s *Service) InstancesMax() int { return s.Instances + 1 }

// Result is what has happened in a case.
type Result struct {
	*live.Result
	// Waits says where the instances waited when they got no further. It is empty for a service that has finished.
	Waits string
	// Orphan says why the simulation, and not the service, may be to blame for those waits.
	Orphan string
	// Hash covers every byte of the run.
	Hash    uint64
	Seconds float64
}

// run is one case in progress.
type run struct {
	*Service
	cluster *live.Cluster
	seeded  seeded.Simulation // nil in an ordinary process
	fleet   *fleet
	journal *journal
	input   *feeder

	brokerFault sync.Mutex // is held from a Broker fault until the cluster has recovered, so that the topics survive
}

const (
	// readyMax is how long the instances get to find the brokers and to join their group.
	readyMax = 2 * time.Minute
	// calmTime is the least time for which the input flows, and how long it goes on after the last fault.
	calmTime = 3 * time.Second
	// pollEvery is how often a wait looks at the service.
	pollEvery = 500 * time.Millisecond
)

// Run runs a case on the service's cluster. The log gets what the instances print, and what happens to them.
func Run(cluster *live.Cluster, s *Service, c Case, log io.Writer) (*Result, error) {
	r := &run{Service: s, cluster: cluster, seeded: seeded.Current(), journal: &journal{began: cluster.Began(), log: log}}
	if err := r.addDependencies(); err != nil {
		return nil, err
	}
	r.input = &feeder{cluster: cluster, service: s, burst: c.Burst, random: rand.New(rand.NewPCG(c.Seed, 1))}
	r.fleet = newFleet(s, cluster, r.journal, rand.New(rand.NewPCG(c.Seed, 2)))
	r.fleet.scale(s.Instances)
	isStalled, err := r.work(c.Faults)
	result := new(Result)
	if isStalled {
		result.Waits = r.fleet.describeWaits(r.fleet.instances...)
		result.Orphan = r.fleet.describeOrphan()
	}
	cluster.Checker().BeginShutdown(time.Now())
	r.fleet.scale(0)
	if r.seeded != nil {
		r.seeded.RefuseStrays()
		result.Hash = r.seeded.Hash()
	}
	if err != nil {
		return nil, err
	}
	result.Seconds = time.Since(cluster.Began()).Seconds()
	result.Result, err = cluster.Finish(s.Expect)
	r.conclude(result.Result)
	return result, err
}

// work returns when the service has done all its work after the faults, or has got no further.
func (r *run) work(faults []Fault) (isStalled bool, err error) {
	if !await(readyMax, r.isReady) && !r.fleet.wasReady() {
		r.journal.find(reports.FindingIncomplete, reports.Undecided, "the service neither fetched nor produced a record in "+
			readyMax.String()+". Run must create its clients, with the brokers that it gets.")
		return true, nil
	}
	if err := r.input.start(); err != nil {
		return false, err
	}
	defer r.input.close()
	err = r.injectAll(faults)
	time.Sleep(calmTime)
	r.input.stop()
	if err != nil {
		return false, err
	}
	isAlive := r.proveAlive()
	if err := r.input.err(); err != nil {
		return false, err
	}
	err = r.cluster.AwaitService(r.Expect)
	_, _, isStalled = r.cluster.Checker().Stalled()
	return isStalled || !isAlive, err
}

// isReady waits for every partition, because a group that starts at the latest offset would skip earlier input.
func (r *run) isReady() bool {
	if r.From == "" {
		return r.fleet.wasReady()
	}
	return !slices.ContainsFunc(r.Inputs, func(in Input) bool {
		_, isRead := r.cluster.Unfetched(in.Topic)
		return !isRead
	})
}

// proveAlive makes the service show that it still works once the faults and their rebalances are over. A consumer gets new
// input, which the checker expects it to process. A producer must get another acknowledgement.
func (r *run) proveAlive() bool {
	settle := r.Expect.SettleTime()
	if r.From != "" {
		await(settle, func() bool {
			return !slices.ContainsFunc(r.Inputs, func(in Input) bool {
				unfetched, _ := r.cluster.Unfetched(in.Topic)
				return unfetched > 0
			})
		})
		r.input.feedLast()
		return true
	}
	since := time.Now()
	if await(settle, func() bool { return r.fleet.findSilent(since) == "" }) {
		return true
	}
	r.journal.find(reports.FindingNoAcknowledgement, reports.Fails, r.fleet.findSilent(since)+" has stopped producing: it got no "+
		"acknowledgement in the "+settle.String()+" after the faults. If it has nothing more to send, let Run return nil.")
	return false
}

// await reports whether a condition has come to hold within a limit.
func await(limit time.Duration, holds func() bool) bool {
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); {
		time.Sleep(pollEvery)
		if holds() {
			return true
		}
	}
	return false
}
