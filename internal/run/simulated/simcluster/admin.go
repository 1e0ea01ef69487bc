package simcluster

import (
	"fmt"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Operator receives the results of the operations that it gives to Cluster.Admin.
type Operator interface {
	Operated(o *client.Operation, code int16)
	Refused(topic string, code int16)
}

// The administrator probes the cluster by setting a property of the first topic to the value that it has, and
// removing the override again. Each is a record that the quorum must commit.
const (
	probeEvery         = time.Second
	probeProperty      = "file.delete.delay.ms"
	probeTimeoutMillis = 2000
)

// Operate gives an operation to the administrator.
func (c *Cluster) Operate(o client.Operation) {
	c.Admin.Do(o)
	c.World.Wake(c.AdminHost)
}

func (c *Cluster) adminConfig(identity client.Identity) client.AdminConfig {
	s := c.Plan
	out := client.AdminConfig{Identity: identity, Common: client.DefaultCommon(), Observer: c.AdminObserver()}
	for i := range s.Groups { // before their members join
		out.Operations = append(out.Operations, client.Operation{Kind: client.AlterConfig, Group: s.Groups[i].Name, Config: s.Groups[i].Config})
	}
	var tools []string
	for i := range c.Hosts {
		if h := &c.Hosts[i]; h.Role.IsTool() {
			tools = append(tools, h.Name)
		} else if h.Role == RoleBroker && h.AddedBy == 0 {
			out.Brokers++
		}
	}
	for _, q := range s.StartingQuotas(tools...) {
		out.Operations = append(out.Operations, QuotaOperation(&q))
	}
	if metric.Asserted(s, "admin_unavailability", "") {
		out.Probe = client.Probe{
			From: history.Origin, To: history.Origin.Add(s.Duration), Every: probeEvery, Topic: s.Topics[0].Name,
			Property: probeProperty, Value: strconv.FormatInt(s.Topics[0].Settings.FileDeleteDelayMillis, 10),
		}
		out.Common.RequestTimeoutMillis = probeTimeoutMillis
	}
	for i := range s.Topics {
		out.Topics = append(out.Topics, NewTopic(&s.Topics[i]))
	}
	out.Topics = append(out.Topics, c.mirrorTopics()...)
	if t := s.OffsetsTopic(); t != nil {
		out.Topics = append(out.Topics, NewTopic(t))
	}
	return out
}

// NewTopic is the request that creates a topic of the scenario.
func NewTopic(t *spec.Topic) client.NewTopic {
	topic := client.NewTopic{Name: t.Name, Partitions: int32(t.Partitions), ReplicationFactor: int16(t.ReplicationFactor), Assignment: t.Replicas}
	for _, kv := range t.Config {
		topic.Configs = append(topic.Configs, clientconfig.KV(kv))
	}
	return topic
}

// QuotaOperation is the operation that sets a quota.
func QuotaOperation(q *spec.Quota) client.Operation {
	o := client.Operation{Kind: client.AlterQuota, At: history.JoinAt}
	if q.Client != spec.QuotaDefault {
		o.Client = &q.Client
	}
	for _, limit := range q.Limits() {
		o.Limits = append(o.Limits, client.Limit(limit))
	}
	return o
}

// AdminObserver observes the administrator.
func (c *Cluster) AdminObserver() client.AdminObserver { return adminObserver{c.operator, c} }

type adminObserver struct {
	Operator
	cluster *Cluster
}

func (adminObserver) Created(string, int16) {}

func (a adminObserver) Probed(intended, now clock.Instant, done bool) {
	h := a.cluster.History
	if h.Cluster.Admin.Wait(intended); done {
		h.Cluster.Admin.Done(now, h.Faults)
	}
}

func (a adminObserver) Resetting(group string, m *client.Commit) {
	a.cluster.History.ResetSent(a.cluster.History.Group(group), commitOf(m))
}

func (a adminObserver) Reset(m *client.Commit, code int16) {
	c, p := a.cluster, history.At(m.Topic, m.Partition)
	g := c.History.ResetReturned(commitOf(m), outcomeOf(code == 0, code))
	if code != 0 {
		return
	}
	c.Observer.checkCommitted(g, m)
	t := &c.Plan.Topics[m.Topic]
	hasSendTimes := t.Settings.MessageTimestampType == config.CreateTime && c.Plan.EventAge(t) == 0 && !c.RetentionOf(int(m.Topic)).vague
	if m.Since == 0 || t.Compacted() || !hasSendTimes {
		return
	}
	if b := c.predictor.of(p).misdated(m); b != nil {
		c.History.Found(history.WrongTimeOffset, p, m.Offset, fmt.Sprintf("group %s was reset to the first record at or after %s, but "+
			"the batch at offset %d is from %s",
			g.Name, m.Since.Sub(history.Origin), b.base, b.due.Sub(history.Origin)))
	}
}

// misdated finds an acknowledged batch that contradicts the offset which a leader returned for a time: one before it
// that is young enough, or the one at it if that is too old. Timestamps are whole milliseconds.
func (p *predicted) misdated(m *client.Commit) *ackedBatch {
	const rounding = 2 * time.Millisecond
	for b := range p.acked.all() {
		late := b.end() <= m.Offset && b.due.Sub(m.Since) > rounding
		early := b.base <= m.Offset && m.Offset < b.end() && b.at < m.Asked && b.due > 0 && m.Since.Sub(b.due) > rounding
		if late || early {
			return &b
		}
	}
	return nil
}
