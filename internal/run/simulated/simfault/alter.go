package simfault

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/internal/run/operator"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/client"
)

func init() {
	verbs.Define(&spec.AddPartitions{}, verb{operate: addPartitions})
	verbs.Define(&spec.AlterConfig{}, verb{operate: alterConfig})
	verbs.Define(&spec.AlterQuota{}, verb{operate: alterQuota})
}

// addPartitions lasts until the new partitions have leaders.
func addPartitions(in *Injector, f *Fault) {
	e := f.Event
	in.noteChange(f)
	keys := spec.As[spec.AddPartitions](e.Action)
	in.request(&request{
		fault: f, complete: func() bool {
			return in.PartitionNamed(keys.Topic, int32(keys.Partitions)-1) != nil && in.HasLeaders(keys.Topic)
		},
		unfinished: fmt.Sprintf("add_partitions: %s did not have %d partitions with leaders by the end of the run", keys.Topic, keys.Partitions),
	}, client.Operation{Kind: client.AddPartitions, Topic: keys.Topic, Count: int32(keys.Partitions)})
}

// alter sends a change that replaces older ones of its subject.
func (in *Injector) alter(r *request, operation client.Operation) {
	in.noteChange(r.fault)
	in.supersede(r.subject)
	in.request(r, operation)
}

func alterConfig(in *Injector, f *Fault) {
	e := f.Event
	keys := spec.As[spec.AlterConfig](e.Action)
	if keys.Topic == "" {
		alterBrokers(in, f)
		return
	}
	in.alter(&request{
		fault: f, subject: "config of " + keys.Topic,
		unfinished: fmt.Sprintf("alter_config: the controllers had not applied the change to %s by the end of the run", keys.Topic),
		complete: func() bool {
			return !slices.ContainsFunc(keys.Config, func(kv spec.KV) bool { return !slices.Contains(in.Image().TopicConfig(keys.Topic), kv) })
		},
	}, client.Operation{Kind: client.AlterConfig, Topic: keys.Topic, Config: keys.Config})
}

// alterBrokers changes the dynamic properties of the brokers of an event's target.
func alterBrokers(in *Injector, f *Fault) {
	f.Hosts = slices.DeleteFunc(f.Hosts, func(h netsim.HostID) bool { return in.Hosts[h].Role != simcluster.RoleBroker || in.StaysDown(h) })
	if len(f.Hosts) == 0 {
		in.skip(f, reports.TargetMissing, "the target "+f.Event.Target.Text+" matched no broker that runs or will return")
		return
	}
	f.Notes = append(f.Notes, "on "+in.listed(f.Hosts))
	in.runScript(f, &operator.BrokerConfig{Brokers: in.nodeIDs(f), Config: spec.As[spec.AlterConfig](f.Event.Action).Config})
}

func alterQuota(in *Injector, f *Fault) {
	q := new(spec.As[spec.AlterQuota](f.Event.Action).Quota)
	in.alter(&request{
		fault: f, subject: "quota of " + q.Client, complete: func() bool { return hasQuota(in.Image(), q) },
		unfinished: fmt.Sprintf("alter_quota: the controllers had not applied %s by the end of the run", q),
	}, simcluster.QuotaOperation(q))
}

// hasQuota reports whether the metadata has exactly these quotas for a client.
func hasQuota(image *meta.Image, q *spec.Quota) bool {
	entity := quota.Entity{ClientID: quota.Name{Given: true, Text: q.Client}}
	if q.Client == spec.QuotaDefault {
		entity.ClientID.Text = ""
	}
	for _, limit := range q.Limits() {
		value := int64(0)
		for i := range image.ClientQuotas {
			if x := &image.ClientQuotas[i]; x.Entity == entity && x.Key == quota.KeyNamed(limit.Name) {
				value = int64(x.Value)
			}
		}
		if value != limit.Value {
			return false
		}
	}
	return true
}
