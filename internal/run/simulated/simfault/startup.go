package simfault

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/client"
)

// The kubelet restarts a container at once the first time, and then waits longer and longer (CrashLoopBackOff).
const (
	crashLoopFirst = 10 * time.Second
	crashLoopMax   = 5 * time.Minute
)

// startups watches brokers and probed consumers start. It records how long each takes, and is their liveness probe.
type startups struct {
	next           clock.Instant // of the next poll; Never if the scenario needs neither
	watched        []startup
	consumerStarts []history.Span
}

// startup is the state of one process.
type startup struct {
	host     netsim.HostID
	launched clock.Instant // when its newest process was
	span     int           // in History.Cluster.BrokerStarts while it is starting, else -1
	backoff  time.Duration // before its next launch, should the probe kill it

	kills               int
	firstKill, lastKill clock.Instant
}

func (in *Injector) newStartups() startups {
	s := startups{next: clock.Never}
	timed := metric.Asserted(in.Plan, "broker_start_time", "")
	for _, h := range slices.Concat(in.Brokers, in.Consumers) {
		if in.probeLimit(h) > 0 || timed && in.Hosts[h].Role.IsNode() {
			s.next = history.Origin
			s.watched = append(s.watched, startup{host: h, span: -1})
		}
	}
	return s
}

func (in *Injector) probeLimit(id netsim.HostID) time.Duration {
	if h := &in.Hosts[id]; h.Role == simcluster.RoleConsumer {
		return in.Plan.Workload.Consumers[h.Entry].LivenessProbe.KillUnlessServingAfter
	}
	return in.Plan.Brokers.LivenessProbe.KillUnlessServingAfter
}

func (in *Injector) passesProbe(id netsim.HostID) bool {
	if c := client.ConsumerOf(in.World.Machine(id)); c != nil {
		return c.Closed() || !c.Joining() && !c.Restoring()
	}
	return in.allServe([]netsim.HostID{id})
}

func (in *Injector) pollStartups(now clock.Instant) {
	in.startups.next = now.Add(pollEvery)
	for i := range in.startups.watched {
		in.pollStartup(&in.startups.watched[i], now)
	}
}

func (in *Injector) pollStartup(b *startup, now clock.Instant) {
	w, starts := in.World, &in.History.Cluster.BrokerStarts
	if !in.Hosts[b.host].Role.IsNode() {
		starts = &in.startups.consumerStarts
	}
	if at := w.StartedAt(b.host); at != b.launched && at >= history.Origin {
		if b.launched = at; b.span < 0 {
			b.span, b.backoff = len(*starts), 0
			*starts = append(*starts, history.Span{From: at, To: clock.Never})
		}
	}
	if b.span < 0 {
		return
	}
	limit := in.probeLimit(b.host)
	exists := in.Alive(b.host) || w.Launching(b.host)
	switch {
	case in.passesProbe(b.host), !exists && !w.Starts(b.host): // or the timeline has taken it down
		(*starts)[b.span].To, b.span = now, -1
	case exists && limit > 0 && now.Sub(b.launched) >= limit:
		in.killByProbe(b, now)
	}
}

func (in *Injector) killByProbe(b *startup, now clock.Instant) {
	in.World.Note("liveness probe of " + in.World.Name(b.host))
	in.Kill(b.host)
	in.startAfter(b.host, max(b.backoff, orchestratorDelay))
	b.backoff = min(max(2*b.backoff, crashLoopFirst), crashLoopMax)
	if b.kills++; b.kills == 1 {
		b.firstKill = now
	}
	b.lastKill = now
	in.Hosts[b.host].ProbeKills++
}

// probeKills describes what the liveness probe has done, as faults of a report.
func (in *Injector) probeKills() (out []reports.Fault) {
	for _, b := range in.startups.watched {
		if b.kills == 0 {
			continue
		}
		name, times := in.World.Name(b.host), fmt.Sprintf("%d times", b.kills)
		if b.kills == 1 {
			times = "once"
		}
		out = append(out, reports.Fault{
			Name: "liveness_probe", Target: name, Nodes: []string{name},
			Detail:      fmt.Sprintf("killed %s for not serving %v after its launch", times, in.probeLimit(b.host)),
			FromSeconds: history.Seconds(b.firstKill), ToSeconds: history.Seconds(b.lastKill),
		})
	}
	return out
}
