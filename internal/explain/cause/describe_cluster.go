package cause

import (
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

// downtimeOf returns the event of the timeline that kept the node of a part down.
func (x *explainer) downtimeOf(p *recorder.Part) *simfault.Fault {
	return x.faultOn(p.Node, p.From, p.To, func(e *plan.Event) bool { return e.Has(spec.TakesDown|spec.Freezes) || e.DownFor() > 0 })
}

func (x *explainer) describeDown(p *recorder.Part) description {
	if d, deployed := x.describeDeploy(p); deployed {
		return d
	}
	name, events := x.name(p.Node), &x.Recording.Hosts[p.Node]
	failure, found := x.failureOf(p.Node, p)
	if !found {
		return say(reports.CauseDowntime, name+" was down", nil, "%s was not running", name)
	}
	if full := events.FullDisk; full != nil && failure.Kind == recorder.Halted && full.At <= failure.At {
		return x.describeFullDisk(p.Node)
	}
	if c := x.consumer(p.Node); c != nil && failure.Kind == recorder.Halted {
		return x.describeCrash(p, failure)
	}
	if s := x.livenessProbe(); x.Hosts[p.Node].ProbeKills > 0 && failure.Kind == recorder.Killed && x.downtimeOf(p) == nil {
		return say(reports.CauseDowntime, "crash-loop back-off of "+name, s,
			"The back-off before each restart of %s grew longer", name)
	}
	until := "never came back"
	if back, found := events.Next(failure.At, x.History.Now(), recorder.Started, recorder.Resumed); found {
		until = "did not run again until " + clockText(back.At)
	}
	return say(reports.CauseDowntime, name+" was down", nil, "%s %s and %s", name, x.eventText(p.Node, failure), until)
}

func (x *explainer) describeStarting(p *recorder.Part) description {
	start := x.machine(p.Node).StartTime
	at := x.machineAddress(p.Node, allBrokers, func(o *spec.Override) bool { return o.StartTime != nil }).At("start_time")
	s := choice(at, start.String(), duration(int64(start.Min/4)))
	return say(reports.CauseDowntime, "process start of "+x.name(p.Node), s, "The new process of %s was still starting", x.name(p.Node))
}

func (x *explainer) describeRegistering(p *recorder.Part) description {
	name := x.name(p.Node)
	if p.Length() < time.Second {
		return say(reports.CauseDowntime, "registration of "+name, nil, "%s was still registering with the controller", name)
	}
	s, with := x.sessionTimeout(millis(x.settingsOf(recorder.NoHost).SessionTimeoutMillis))
	d := say(reports.CauseFencing, "waiting for the old session of "+name+" to expire", s,
		"The new process of %s could not register until the session of the old process had expired", name)
	return d.along(with)
}

func (x *explainer) describeRecovering(p *recorder.Part) description {
	name, threads := x.name(p.Node), x.settingsOf(p.Node).RecoveryThreads
	s := x.brokerSetting(p.Node, "num.recovery.threads.per.data.dir", threads, 8*threads)
	d := say(reports.CauseLogRecovery, "log recovery on "+name, s,
		"%s had to load and recover its logs before it could serve requests", name)
	if x.wasOverdue(p.Node) {
		d.sentence += " The broker had been killed because its clean stop outlasted the grace period."
	}
	return d
}

// livenessProbe is the time that the brokers' probe allows for a start; nil if they have none.
func (x *explainer) livenessProbe() *reports.Setting {
	limit := int64(x.Plan.Brokers.LivenessProbe.KillUnlessServingAfter)
	if limit == 0 {
		return nil
	}
	return newSetting(allBrokers.At("liveness_probe.kill_unless_serving_after"), limit, 10*limit, duration)
}

func (x *explainer) describeUnfencing(p *recorder.Part) description {
	name, interval := x.name(p.Node), x.settingsOf(p.Node).HeartbeatIntervalMillis
	return say(reports.CauseDowntime, "waiting for the controller to unfence "+name, x.brokerSetting(p.Node, "broker.heartbeat.interval.ms", interval, max(interval/4, 1)),
		"%s was running again, but the controller had not unfenced it yet", name)
}

func (x *explainer) describeReplicationThrottle(p *recorder.Part) description {
	var rates []reports.Setting
	add := func(id netsim.HostID, name string) {
		if rate, _ := x.settingsOf(id).Number(name); rate < math.MaxInt64 {
			rates = append(rates, *x.brokerSetting(id, name, rate, 10*rate))
		}
	}
	add(p.Peer, "leader.replication.throttled.rate")
	add(p.Node, "follower.replication.throttled.rate")
	for _, f := range x.Faults {
		if rate := int64(spec.As[spec.Reassign](f.Event.Action).Throttle); rate > 0 && f.From <= p.To && f.To >= p.From {
			rates = []reports.Setting{*x.faultSetting(f, "throttle", rate, 10*rate, size)}
		}
	}
	var s *reports.Setting
	if len(rates) > 0 {
		s, rates = &rates[0], rates[1:]
	}
	d := say(reports.CauseThrottle, "replication throttle of "+x.name(p.Node), s, "A replication throttle limited how fast %s copied from %s", x.name(p.Node), x.nameOr(p.Peer, "its leader"))
	return d.along(rates)
}

func (x *explainer) describeCatchingUp(p *recorder.Part) description {
	name, bytes := x.name(p.Node), x.settingsOf(p.Node).ReplicaFetchMaxBytes
	return say(reports.CauseCatchUp, name+" catching up", x.brokerSetting(p.Node, "replica.fetch.max.bytes", bytes, 8*bytes),
		"%s had to fetch its missing records from the leader to catch up", name)
}

// ending returns the event of some kinds that ended a part.
func (x *explainer) ending(p *recorder.Part, kinds ...recorder.EventKind) (recorder.Event, bool) {
	e, found := x.Recording.Hosts[p.Node].Last(p.To.Add(sampleLag), kinds...)
	return e, found && e.At >= max(p.From, p.To.Add(-sampleLag))
}

func (x *explainer) describeLeaderUnfenced(p *recorder.Part) description {
	name := x.name(p.Node)
	s, with := x.sessionTimeout(p.Length())
	outcome := "and stayed the leader, because its session had not expired"
	if e, fenced := x.ending(p, recorder.Fenced); fenced {
		outcome = "and stayed the leader until the controller fenced it at " + clockText(e.At)
	}
	d := say(reports.CauseFencing, "waiting for the controller to fence the leader "+name, s, "The leader %s %s %s", name, x.failureText(p, "the controller"), outcome)
	return x.unlessUncontrolled(d.along(with), p)
}

// unlessUncontrolled replaces the hint if the broker was shut down without notifying the controller.
func (x *explainer) unlessUncontrolled(d description, p *recorder.Part) description {
	const name = "controlled.shutdown.enable"
	e, found := x.failureOf(p.Node, p)
	if found && !x.settingsOf(p.Node).ControlledShutdownEnable && (e.Kind == recorder.Stopped || e.Kind == recorder.ShuttingDown) {
		d.setting, d.with = x.brokerSetting(p.Node, name, 0, 1), nil
		d.setting.Value, d.setting.Try = "false", []string{"true"}
	}
	return d
}

func (x *explainer) describeReadReplica(p *recorder.Part) description {
	name := x.name(p.Node)
	s, with := x.sessionTimeout(p.Length())
	d := say(reports.CauseFencing, "waiting for the controller to fence the read replica "+name, s,
		"%s read from the follower %s in its own rack. That broker %s, "+
			"and the leader keeps redirecting consumers to a follower until the controller fences the follower",
		x.name(p.Client), name, x.failureText(p, "its leader"))
	return d.along(with)
}

// describeFollower describes a follower that does not fetch. Whichever of two timeouts comes first takes it out of the ISR.
func (x *explainer) describeFollower(p *recorder.Part) description {
	name, failure := x.name(p.Node), x.failureText(p, x.name(p.Peer))
	e, removed := x.ending(p, recorder.Fenced, recorder.Shrunk)
	if removed && e.Kind == recorder.Shrunk || !removed && p.Reason == recorder.FollowerCut {
		outcome := "because it had not lagged for long enough to be removed"
		if removed {
			outcome = "until " + x.name(p.Peer) + " removed it at " + clockText(e.At)
		}
		return say(reports.CauseISRShrink, "waiting for "+name+" to leave the ISR", x.lagTime(p.Peer, p.Length()), "The follower %s %s and stayed in the ISR %s", name, failure, outcome)
	}
	outcome := "because its session had not expired"
	if removed {
		outcome = "until the controller fenced it at " + clockText(e.At)
	}
	s, with := x.sessionTimeout(p.Length())
	d := say(reports.CauseFencing, "waiting for the controller to fence the follower "+name, s, "The follower %s %s and stayed in the ISR %s", name, failure, outcome)
	return x.unlessUncontrolled(d.along(with), p)
}

func (x *explainer) describeNoQuorum(p *recorder.Part) description {
	if p.Node != recorder.NoHost && x.HasLostVote(p.Node) {
		return say(reports.CauseQuorum, "no controller quorum", nil,
			"The controller quorum had no majority. One of the missing voters, %s, had lost its disk, and no operator had replaced that voter",
			x.name(p.Node))
	}
	return say(reports.CauseQuorum, "no controller quorum", nil,
		"The controller quorum had no majority. One of the missing voters, %s, %s", x.name(p.Node), x.failureText(p, x.name(p.Peer)))
}

func (x *explainer) describeControllerElection(p *recorder.Part) description {
	timeout := x.settingsOf(recorder.NoHost).ControllerQuorumFetchTimeoutMillis
	s := x.brokerSetting(recorder.NoHost, "controller.quorum.fetch.timeout.ms", timeout, min(timeout, max(timeout/4, 500)))
	return say(reports.CauseElection, "controller election", s,
		"The controllers had to elect a successor to %s", x.nameOr(p.Node, "their leader"))
}

func (x *explainer) describeLeaderChanging(p *recorder.Part) description {
	name := x.name(p.Node)
	return say(reports.CauseElection, "leader change reaching "+name, nil, "The leader had changed, and %s had not acted on the new metadata yet", name)
}

func (x *explainer) describeReplicaBackoff(p *recorder.Part) description {
	cache := x.Plan.Network.DNSCache
	moved := func(f *simfault.Fault) bool {
		return f.Event.ChangeIP() && f.From <= p.To && f.To >= p.From.Add(-cache)
	}
	if slices.ContainsFunc(x.Faults, moved) && p.Time > 10*history.StallMin {
		s := newSetting(theCluster.At("network.dns_cache"), int64(cache), 0, duration)
		return say(reports.CauseClientTimeout, "follower "+x.name(p.Node)+" connecting to an old address", s,
			"The follower %s kept connecting to the old address of its leader", x.name(p.Node))
	}
	backoff := x.settingsOf(p.Node).ReplicaFetchBackoffMillis
	if x.settingsOf(p.Node).FollowerThrottledRate < math.MaxInt64 && p.Time > 3*millis(backoff) { // a follower above its rate backs off, too
		return x.describeReplicationThrottle(p)
	}
	return say(reports.CauseElection, "fetch back-off of the follower "+x.name(p.Node), x.brokerSetting(p.Node, "replica.fetch.backoff.ms", backoff, backoff/10),
		"The follower %s had to back off and retry after its fetch had failed", x.name(p.Node))
}

func (x *explainer) describeReplicaFetchWait(p *recorder.Part) description {
	wait := x.settingsOf(p.Node).ReplicaFetchWaitMaxMillis
	s := x.brokerSetting(p.Node, "replica.fetch.wait.max.ms", wait, wait/10)
	if least := x.settingsOf(p.Node).ReplicaFetchMinBytes; least > 1 {
		s = x.brokerSetting(p.Node, "replica.fetch.min.bytes", least, 1)
	}
	return say(reports.CauseBatching, "fetch of the follower "+x.name(p.Node)+" waiting at the leader", s,
		"The leader held the fetch request of the follower %s until enough data had arrived or the request's maximum wait had passed",
		x.nameOr(p.Node, "of the partition"))
}

func (x *explainer) describeCoordinatorLoading(p *recorder.Part) description {
	if d, large := x.describeLargeInternalTopic(p); large {
		return d
	}
	bytes := x.settingsOf(p.Node).OffsetsTopicSegmentBytes
	var s *reports.Setting
	if p.Via&recorder.ViaCoordinator != 0 {
		s = x.brokerSetting(p.Node, "offsets.topic.segment.bytes", bytes, min(bytes, max(bytes/16, 1<<20)))
	}
	return say(reports.CauseCoordinator, x.name(p.Node)+" loading its state", s,
		"The coordinator on %s had to load its state from the log", x.name(p.Node))
}

func (x *explainer) describeLostVerification(p *recorder.Part) description {
	leader, timeout := x.name(p.Peer), x.settingsOf(p.Peer).RequestTimeoutMillis
	s := x.brokerSetting(p.Peer, "request.timeout.ms", timeout, min(timeout, max(timeout/6, 2000)))
	return say(reports.CauseCoordinator, leader+" waiting for the former transaction coordinator "+x.name(p.Node), s,
		"Before it could append transactional records, the leader %s waited for a response from the transaction coordinator on %s",
		leader, x.silentBroker(p))
}

func (x *explainer) describeNoOffsetsTopic(*recorder.Part) description {
	factor, brokers := x.settingsOf(recorder.NoHost).OffsetsTopicReplicationFactor, int64(0)
	for _, id := range x.Brokers {
		if x.Alive(id) {
			brokers++
		}
	}
	return say(reports.CauseCoordinator, "no __consumer_offsets topic", x.brokerSetting(recorder.NoHost, "offsets.topic.replication.factor", factor, max(1, min(factor-1, brokers))),
		"__consumer_offsets did not exist, and can be created only while enough brokers are up")
}
