package spec

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// The values of Controllers.Quorum.
const (
	StaticQuorum  = "static"
	DynamicQuorum = "dynamic"
)

// controllersMax bounds the controllers of a run, with those that the timeline adds.
const controllersMax = 16

// AddControllers is the operator action add_controllers.
type AddControllers struct {
	Zones []string `key:"zones" need:"yes" repeats:"yes" doc:"the zone of each new controller."`
}

// ReplaceController is the operator action replace_controller.
type ReplaceController struct{}

func init() {
	defineVerb(&AddControllers{}, Verb{
		Name: "add_controllers", noun: "new controllers", Operator: true, checkAll: (*loader).checkQuorum,
		Blocked: ByLostNodes,
		Example: "{ at: 10s, operator: add_controllers, zones: [a, b] }",
		doc: "A controller with an empty disk starts in each of the zones, and copies the metadata log. The operator then adds " +
			"them as voters, one at a time, as with kafka-metadata-quorum add-controller (KIP-853). It lasts until all of them vote.",
	})
	defineVerb(&ReplaceController{}, Verb{
		Name: "replace_controller", noun: "replacement of a voter", Operator: true, target: required, targets: AtNodes,
		Blocked: ByLostNodes,
		Example: "{ at: 5s, for: 2s, fault: kill, target: { node: controller-1 } }, " +
			"{ at: 6s, fault: disk, target: { node: controller-1 }, lose: true }, " +
			"{ at: 10s, operator: replace_controller, target: { node: controller-1 } }",
		doc: "In a dynamic quorum, a controller that has lost its disk does not vote. Once that controller runs again, the operator " +
			"removes the old voter and adds the controller with its new disk, which ends the event. Both steps need a majority " +
			"of the other voters.",
	})
}

func (*AddControllers) traits(*Event) Trait {
	return KeepsReplicas | ChangesVoters | AddsControllers | Prepared
}

func (*ReplaceController) traits(*Event) Trait { return KeepsReplicas | ChangesVoters }

// HasDynamicQuorum reports whether the cluster has kraft.version 1.
func (s *Scenario) HasDynamicQuorum() bool {
	return s.Cluster.Controllers.Quorum == DynamicQuorum || s.anyEvent(ChangesVoters)
}

// addControllers lists the controllers that the timeline adds, whose names other events may use.
func (l *loader) addControllers(s *Scenario) *yamltree.Error {
	for e, a := range eventsOf[*AddControllers](s) {
		path := s.pathOf(e) + "/zones"
		if s.Cluster.Name != "" {
			return l.Refuse(s.pathOf(e)+"/operator", "add_controllers is not simulated with several clusters")
		}
		if l.Has(path) && len(a.Zones) == 0 {
			return l.Refuse(path, "zones must list the zone of each new controller")
		}
		for j, zone := range a.Zones {
			if err := l.knownZone(s, zone, fmt.Sprintf("%s[%d]", path, j)); err != nil {
				return err
			}
			s.Cluster.Controllers.Added = append(s.Cluster.Controllers.Added, AddedBroker{Zone: zone, Event: s.indexOf(e)})
		}
		if len(s.firstNodes(controllers))+len(s.Cluster.Controllers.Added) > controllersMax {
			return l.Refuse(path, fmt.Sprintf("more than %d controllers in the cluster", controllersMax))
		}
	}
	return nil
}

// checkQuorum refuses a dynamic quorum in a cluster that cannot have one.
func (l *loader) checkQuorum(s *Scenario) *yamltree.Error {
	if !s.HasDynamicQuorum() {
		return nil
	}
	path := "cluster/controllers/quorum"
	if i := slices.IndexFunc(s.Timeline, func(e Event) bool { return e.has(ChangesVoters) }); i >= 0 {
		path = s.pathOf(&s.Timeline[i]) + "/operator"
	}
	isTooOld := func(r config.Release) bool { return r.String() < config.DynamicQuorumSince }
	switch {
	case s.Cluster.Controllers.Quorum == StaticQuorum:
		return l.Refuse(path, "the voters of a static quorum cannot change; set cluster.controllers.quorum to dynamic")
	case s.Cluster.Brokers.Settings.ZooKeeper:
		return l.Refuse(path, "a dynamic quorum needs KRaft; remove cluster.metadata")
	case slices.ContainsFunc(s.releases(), isTooOld):
		return l.Refuse(path, "a dynamic quorum needs Kafka "+config.DynamicQuorumSince+" or later for the whole run")
	}
	return nil
}

// namesOneController reports whether a target is one controller by name.
func (t *Target) namesOneController() bool {
	return t.Kind == TargetNodes && len(t.Nodes) == 1 && strings.HasPrefix(t.Nodes[0], "controller-")
}

func (*ReplaceController) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	if !e.Target.namesOneController() {
		return l.Fail(l.At(path+"/target"), "replace_controller needs one controller by name, such as { node: controller-1 }", e.Target.Text)
	}
	name := e.Target.Nodes[0]
	losesDisk := func(o Event) bool {
		return As[DiskFault](o.Action).Lose && o.At <= e.At && slices.Contains(s.nodesOf(&o.Target), name)
	}
	if !slices.ContainsFunc(s.Timeline, losesDisk) {
		return l.Refuse(path+"/target", name+" still has its disk at that time; first take it down, and add the fault disk with lose: true")
	}
	return nil
}

// checkControllerRemoval requires that another voter remains.
func (l *loader) checkControllerRemoval(s *Scenario, e *Event, place string) *yamltree.Error {
	remaining := len(s.firstNodes(controllers))
	for i := range s.Timeline {
		switch o := &s.Timeline[i]; {
		case o.At > e.At:
		case o.has(AddsControllers):
			remaining += len(As[AddControllers](o.Action).Zones)
		case o.has(RetiresController):
			remaining--
		}
	}
	if remaining < 1 {
		return l.Refuse(place, "no voter would remain; add another first, with add_controllers")
	}
	return nil
}

// arrange adds one or two voters to a cluster that can have a dynamic quorum.
func (a *AddControllers) arrange(g *Generator, e *Event) bool {
	if !g.chance("add controllers", 12) {
		return false
	}
	e.At = g.millis("controllers added at", g.From, g.Until)
	for range g.number("new controllers", 1, 2) {
		a.Zones = append(a.Zones, pick(g, "zone", g.zones()...))
	}
	return true
}

// arrange lets one of at least three controllers lose its disk, and replaces the voter after that.
func (*ReplaceController) arrange(g *Generator, e *Event) bool {
	s, names := g.Scenario, g.nodes(controllers)
	const downFor = 2 * time.Second
	if len(names) < 3 || g.From+2*downFor >= g.Until || !g.chance("replace a controller", 10) {
		return false
	}
	crash, loss := FindVerb("kill").Blank(), FindVerb("disk").Blank()
	e.Target = namedNodes(pick(g, "controller", names...))
	crash.At, crash.For, crash.Target = g.millis("controller lost at", g.From, g.Until-2*downFor), downFor, e.Target
	loss.At, loss.Target = crash.At+downFor/2, e.Target
	Edit[DiskFault](&loss.Action).Lose = true
	s.Timeline = append(s.Timeline, crash, loss)
	e.At = g.millis("replaced at", loss.At, g.Until)
	return true
}
