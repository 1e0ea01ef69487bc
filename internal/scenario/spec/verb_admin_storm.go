package spec

import (
	"fmt"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// AdminStorm is the operator action admin_storm.
type AdminStorm struct {
	Rate       Rate  `key:"rate" need:"yes" doc:"the rate of requests, each of which creates or deletes one topic."`
	Partitions int64 `key:"partitions" need:"yes" min:"1" max:"10000" doc:"the partitions of each topic."`
	Names      int64 `key:"names" default:"20" min:"1" max:"1000" doc:"the most topics that exist at a time."`
}

func init() {
	defineVerb(&AdminStorm{}, Verb{
		Name: "admin_storm", Operator: true, lasts: required,
		Odds:    Odds{Scopes: Budgeted | Unrestricted, Weight: 2, OnRequest: true, Once: true},
		Example: "{ at: 10s, for: 8s, operator: admin_storm, rate: 2/s, partitions: 1 }",
		doc: "Topics named admin-storm-N-M are created and deleted repeatedly, with up to three replicas and a " +
			"file.delete.delay.ms of 1 s. After 'for' the remaining ones are deleted. It lasts until they are gone from the " +
			"controllers and the disks.",
	})
}

func (*AdminStorm) traits(*Event) Trait { return KeepsReplicas }

// StormPrefix is what the names of the topics of an admin_storm begin with.
const StormPrefix = "admin-storm-"

// StormConfig is their configuration: what is deleted shall be gone before the end.
var StormConfig = []KV{{Name: "file.delete.delay.ms", Value: "1000"}}

// StormReplicas is how many replicas they have.
func (c *Cluster) StormReplicas() int64 { return min(3, c.brokerCount()) }

// stormRateMax is more than an administrator's client sends in a second.
const stormRateMax = 1000

// check bounds the replicas that a storm's topics have at a time, and keeps its
// names from being the scenario's.
func (a *AdminStorm) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	if a.Rate.Count == 0 || a.Rate.PerSecond() > stormRateMax {
		return l.Refuse(path+"/rate", fmt.Sprintf("the rate of admin_storm must be above 0 and at most %d/s, such as 10/s", stormRateMax))
	}
	if a.Names*a.Partitions*s.Cluster.StormReplicas() > replicasMax {
		return l.Refuse(path+"/partitions", fmt.Sprintf("more than %d replicas in the cluster", replicasMax))
	}
	for i := range s.Topics {
		if strings.HasPrefix(s.Topics[i].Name, StormPrefix) {
			return l.Refuse(path+"/operator", fmt.Sprintf("topic names that start with %s are reserved for admin_storm; rename %s", StormPrefix, s.Topics[i].Name))
		}
	}
	return nil
}

func (a *AdminStorm) change() string {
	return fmt.Sprintf("%d topics of %d partitions", a.Names, a.Partitions)
}

func (a *AdminStorm) draw(g *Generator, _ *Event) bool {
	a.Rate = Rate{Count: pick[int64](g, "storm rate", 2, 5, 10), Per: time.Second}
	a.Partitions = pick[int64](g, "storm partitions", 1, 3)
	if g.freely("any storm", 75) {
		a.Rate.Count = g.number("storm rate", 1, 50)
		a.Partitions = g.number("storm partitions", 1, 4)
		a.Names = g.number("storm names", 1, 20)
	}
	return true
}
