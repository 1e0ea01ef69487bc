package spec

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// AlterQuota is the operator action alter_quota.
type AlterQuota struct {
	Quota Quota `key:"quota" need:"yes" doc:"the client and its new quotas. Quotas that are left out are removed."`
}

func init() {
	defineVerb(&AlterQuota{}, Verb{
		Name: "alter_quota", noun: "new quota", Operator: true,
		Example: "{ at: 10s, operator: alter_quota, quota: { client: writer, producer_byte_rate: 1MB } }",
		doc: "The quotas of a client.id change, as with kafka-configs --alter --entity-type clients. It lasts until the " +
			"controllers have committed the change.",
	})
}

func (*AlterQuota) traits(*Event) Trait { return ChangesQuotas }

func (a *AlterQuota) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	return l.checkQuota(s, &a.Quota, path+"/quota")
}

func (a *AlterQuota) change() string { return a.Quota.String() }

func (a *AlterQuota) scale(n Scale) { n.scaleQuota(&a.Quota) }

// arrange limits some clients from the start, and lifts the limit early enough for what has waited to get through.
func (a *AlterQuota) arrange(g *Generator, e *Event) bool {
	const catchUp = 6 * time.Second
	if !g.chance("quota", 33) {
		return false
	}
	rate := pick[Size](g, "byte rate", 500_000, 100_000, 20_000)
	quotas := []Quota{
		{Client: QuotaDefault, ProducerByteRate: rate, ConsumerByteRate: rate},
		{Client: AdminClientID, ControllerMutationRate: pick[int64](g, "mutations", 100, 20)},
	}
	w := &g.Scenario.Workload
	for i := range w.Producers {
		quotas = append(quotas, Quota{Client: w.Producers[i].ClientID(), ProducerByteRate: rate})
	}
	for i := range w.Consumers {
		quotas = append(quotas, Quota{Client: w.Consumers[i].ClientID(), ConsumerByteRate: rate})
	}
	limit := pick(g, "quota of", quotas...)
	g.Scenario.Quotas = []Quota{limit}
	a.Quota = Quota{Client: limit.Client}
	e.At = g.millis("lifted at", g.From, g.Until-catchUp)
	return true
}
