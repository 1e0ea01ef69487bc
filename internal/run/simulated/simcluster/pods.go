package simcluster

import (
	"cmp"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Pod is how the process of a client or a broker is supervised.
type Pod struct {
	ExitsOnError bool
	Backoff      *spec.Range   // nil is plan.RestartAfterExit
	GracePeriod  time.Duration // 0 is no limit
}

// clientGracePeriod is Kubernetes' default.
const clientGracePeriod = 30 * time.Second

// PodOf returns what the scenario says about a host's process.
func (c *Cluster) PodOf(h *Host) Pod {
	switch h.Role {
	case RoleProducer:
		p := &c.Plan.Workload.Producers[h.Entry]
		return Pod{p.OnError == spec.ExitOnError, p.RestartBackoff, cmp.Or(p.GracePeriod, clientGracePeriod)}
	case RoleConsumer:
		m := &c.Plan.Workload.Consumers[h.Entry]
		return Pod{m.OnError == spec.ExitOnError, m.RestartBackoff, cmp.Or(m.GracePeriod, clientGracePeriod)}
	case RoleMirror:
		return Pod{GracePeriod: clientGracePeriod}
	case RoleBroker:
		return Pod{GracePeriod: c.Plan.Brokers.GracePeriod}
	}
	return Pod{}
}

// conditions implements step.Conditions for one process of a broker. The set-up before time zero costs no extra time.
type conditions struct {
	cluster *Cluster
	host    *Host
	boot    int
}

func (c conditions) StopTime() time.Duration {
	if c.cluster.World.Now() < history.Origin {
		return 0
	}
	return c.cluster.Plan.Brokers.StopTime
}

func (c conditions) HistoryLoadTime(topic string) time.Duration {
	if c.cluster.World.Now() < history.Origin {
		return 0
	}
	return spec.HistoryLoadTime(&c.cluster.Plan.Layout, &c.host.machine.Disks, topic)
}

func (c conditions) CleanerStopped() bool {
	return c.host.CleanerFaults > 0 || c.host.CleanerDiedIn == c.boot
}

// stateConfig describes the state store of a consumer's next process; nil if it has none.
func (c *Cluster) stateConfig(h *Host) *client.StateConfig {
	entry := &c.Plan.Workload.Consumers[h.Entry]
	if entry.State == nil {
		return nil
	}
	if h.volume == nil || entry.State.Volume != spec.PersistentVolume {
		h.volume = new(client.Volume)
	}
	changelog, library := c.topic(entry.Changelog()), entry.Settings.Library
	out := &client.StateConfig{
		Changelog: changelog, Tasks: int32(len(c.History.Topics[changelog.Index].Partitions)), View: changelogView{c.History, changelog.Index},
		Records:     c.History.Partition(history.At(changelog.Index, 0)).Preloaded.Records,
		RestoreTime: time.Duration(entry.State.MessageSize) * time.Second / time.Duration(entry.State.RestoreRate),
		WarmUntil:   history.Origin, BlocksOtherTasks: !library.Streams || library.Before("3.8"),
		WipesAfterCrash: entry.Streams.ExactlyOnce, Volume: h.volume,
	}
	if s := &entry.Streams; library.Streams {
		out.Streams = &client.StreamsAssignor{
			Standbys: int(s.Standbys), WarmupsMax: int(s.WarmupsMax), AcceptableLag: s.AcceptableLag,
			ProbeEvery: time.Duration(s.ProbeMillis) * time.Millisecond,
		}
	}
	return out
}
