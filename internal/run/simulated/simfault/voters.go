package simfault

import (
	"github.com/windtunnel/windtunnel/internal/run/operator"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

func init() {
	verbs.Define(&spec.AddControllers{}, verb{operate: func(in *Injector, f *Fault) {
		in.startAddedNodes(f)
		in.changeVoters(f, operator.AddVoter)
	}})
	verbs.Define(&spec.ReplaceController{}, verb{operate: func(in *Injector, f *Fault) { in.changeVoters(f, operator.ReplaceVoter) }})
}

// changeVoters takes the controllers that an event has hit to a goal.
func (in *Injector) changeVoters(f *Fault, goal operator.VoterGoal) *scriptRun {
	script := &operator.VoterChange{Goal: goal}
	for _, h := range f.Hosts {
		host := &in.Hosts[h]
		script.Controllers = append(script.Controllers, operator.Controller{ID: host.NodeID, Host: host.Name, Port: simcluster.ControllerPort})
	}
	return in.runScript(f, script)
}

// decommissionController removes a voter, and then shuts its node down for good.
func decommissionController(in *Injector, f *Fault) {
	in.changeVoters(f, operator.RemoveVoter).afterwards = func() {
		in.Decommissioned = append(in.Decommissioned, f.Hosts[0])
		in.World.Shutdown(f.Hosts[0], 0)
	}
}
