package spec

import (
	"cmp"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// FailOver is the operator action fail_over.
type FailOver struct {
	To         Target        `key:"to" need:"yes" doc:"the name of the cluster."`
	Offsets    string        `key:"offsets" enum:"synced|checkpoints|time|reset" doc:"where groups start. synced: at the offsets that the cluster has for them, from sync.group.offsets.enabled. checkpoints: the operator first commits the mirror's last checkpoints. time: at by_duration. reset: by auto.offset.reset, which also decides wherever there is no offset. Without this key it is synced."`
	ByDuration time.Duration `key:"by_duration" default:"0s" min:"0s" max:"720h" doc:"groups start at the first record of at most this age."`
	DownFor    time.Duration `key:"down_for" default:"0s" min:"0s" max:"720h" doc:"the wait between the clients' stop and their launch, in which a mirror can catch up."`
}

// The values of FailOver.Offsets.
const (
	FromSynced      = "synced"
	FromCheckpoints = "checkpoints"
	FromTime        = "time"
	FromReset       = "reset"
)

func init() {
	defineVerb(&FailOver{}, Verb{
		Name: "fail_over", noun: "failover", Operator: true, target: optional, targets: AtNodes | AtClients,
		Blocked: ByOtherFaults,
		Example: "{ at: 10s, operator: fail_over, target: { clients: [writer] }, to: standby }",
		doc: "Producers and groups stop, and start again beside another cluster; see [failover](../cluster/failover.md). " +
			"Without a target, all " +
			"clients move. They stop cleanly unless they are stalled, and are killed otherwise. It lasts until all of them work again. " +
			"Failing back is the same action.",
	})
}

func (*FailOver) traits(*Event) Trait { return MovesClients | KeepsReplicas }

func (k *FailOver) check(l *loader, _ *Scenario, _ *Event, path string) *yamltree.Error {
	switch {
	case k.ByDuration > 0 && cmp.Or(k.Offsets, FromTime) != FromTime:
		return l.Refuse(path+"/by_duration", "by_duration needs offsets: time")
	case k.ByDuration > 0:
		k.Offsets = FromTime
	case k.Offsets == FromTime:
		return l.Refuse(path+"/offsets", "offsets: time needs by_duration, which says how far back the groups start, such as by_duration: 1m")
	}
	k.Offsets = cmp.Or(k.Offsets, FromSynced)
	return nil
}

// nameClusterTargets reads the to: standby of a failover as to: { cluster: standby }.
func nameClusterTargets(event *yamltree.Node) *yamltree.Node {
	verb, to := event.Get("operator"), event.Get("to")
	if verb != nil && to != nil && to.Kind == yamltree.Scalar && FindVerb(yamltree.Spelled(verb.Text, Verbs())).takes("offsets") {
		return event.With("to", to.Empty(yamltree.Mapping).Add("cluster", to))
	}
	return event
}
