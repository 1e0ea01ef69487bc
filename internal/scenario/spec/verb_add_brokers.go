package spec

import (
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// AddBrokers is the operator action add_brokers.
type AddBrokers struct {
	Zones []string `key:"zones" need:"yes" repeats:"yes" doc:"the zone of each new broker."`
}

func init() {
	defineVerb(&AddBrokers{}, Verb{
		Name: "add_brokers", noun: "new brokers", Operator: true,
		Odds:    Odds{Scopes: Unrestricted, Weight: 1, Once: true},
		Example: "{ at: 10s, operator: add_brokers, zones: [b, c] }",
		doc: "A broker with an empty disk joins in each of the zones. It holds nothing until a reassignment or a new topic " +
			"gives it replicas. It lasts until all of them serve.",
	})
}

func (*AddBrokers) traits(*Event) Trait { return AddsBrokers | Prepared }

// addBrokers lists the brokers that the timeline adds, whose names other events may use.
func (l *loader) addBrokers(s *Scenario) *yamltree.Error {
	for e, a := range eventsOf[*AddBrokers](s) {
		path := s.pathOf(e) + "/zones"
		if l.Has(path) && len(a.Zones) == 0 {
			return l.Refuse(path, "zones must list the zone of each new broker")
		}
		for j, zone := range a.Zones {
			if err := l.knownZone(s, zone, fmt.Sprintf("%s[%d]", path, j)); err != nil {
				return err
			}
			s.Cluster.Brokers.Added = append(s.Cluster.Brokers.Added, AddedBroker{Zone: zone, Event: s.indexOf(e)})
		}
		if s.Cluster.brokerCount()+int64(len(s.Cluster.Brokers.Added)) > brokersMax {
			return l.Refuse(path, fmt.Sprintf("more than %d brokers in the cluster", brokersMax))
		}
	}
	return nil
}

// brokersAt is how many brokers have joined the cluster when an event begins.
func (s *Scenario) brokersAt(e *Event) int64 {
	count := s.Cluster.brokerCount()
	for o, a := range eventsOf[*AddBrokers](s) {
		if o.At <= e.At {
			count += int64(len(a.Zones))
		}
	}
	return count
}

// addedAt is when a node joins the cluster: zero if it is there from the start.
func addedAt(s *Scenario, name string) time.Duration {
	for _, node := range s.Cluster.Nodes() {
		if node.Name == name && node.AddedBy > 0 {
			return s.Timeline[node.AddedBy-1].At
		}
	}
	return 0
}

func (a *AddBrokers) draw(g *Generator, _ *Event) bool {
	a.Zones = []string{pick(g, "zone", g.zones()...)}
	return true
}
