package cause

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// The rest of the package names the settings of Java's clients and of KRaft. This file gives them the names and values of the
// scenario's client libraries and of ZooKeeper, and drops those that these lack.

// addressOf is Plan.ParseAddress for a candidate, which may have a change for each of thousands of topics.
func (x *explainer) addressOf(path string) spec.Address {
	if x.parseAddress == nil {
		x.parseAddress = x.Plan.AddressParser()
	}
	return x.parseAddress(path)
}

// own returns a change as the scenario's user writes it, with its new name; false if there is no such setting.
func (x *explainer) own(c reports.Change) (own reports.Change, name string, exists bool) {
	at := x.addressOf(c.Path)
	if name = at.Property; name == "" {
		return c, "", true
	}
	kv, exists := clientconfig.KV{Name: name, Value: c.Value}, true
	if library, role := x.libraryAt(at); role != 0 {
		kv, exists = library.Own(role, kv)
		if canonical := library.Canonical(role, clientconfig.KV{Name: name}); !exists && canonical.Name != name {
			return c, name, true // it has the library's name already
		}
	} else if x.Plan.UsesZooKeeper() {
		exists = name != "broker.heartbeat.interval.ms" && !strings.HasPrefix(name, "controller.quorum.")
		if name == "broker.session.timeout.ms" {
			kv.Name = "zookeeper.session.timeout.ms"
		}
	}
	return changeOf(at.Config(kv.Name), kv.Value), kv.Name, exists
}

// libraryAt returns the library of the client that has the value at an address; the zero role for any other owner.
func (x *explainer) libraryAt(at spec.Address) (clientconfig.Library, clientconfig.Role) {
	if p := x.Plan.Workload.ProducerAt(at); p != nil {
		return p.Settings.Library, clientconfig.RoleProducer
	}
	if c := x.Plan.Workload.ConsumerAt(at); c != nil {
		return c.Settings.Library, clientconfig.RoleConsumer
	}
	return clientconfig.Library{}, 0
}

// ownSetting returns nil for a setting that does not exist.
func (x *explainer) ownSetting(s *reports.Setting) *reports.Setting {
	if s == nil {
		return nil
	}
	change, name, exists := x.own(reports.Change{Path: s.Path, Value: s.Value})
	switch {
	case !exists:
		return nil
	case name == "":
		return s
	}
	own := *s
	own.Name, own.Path, own.Value, own.Try = name, change.Path, change.Value, nil
	for _, value := range s.Try {
		if try, _, offered := x.own(reports.Change{Path: s.Path, Value: value}); offered {
			own.Try = append(own.Try, try.Value)
		}
	}
	return &own
}

func (x *explainer) useOwnNames(c *reports.Cause) {
	c.Setting = x.ownSetting(c.Setting)
	for i := range c.Parts {
		c.Parts[i].Setting = x.ownSetting(c.Parts[i].Setting)
	}
	var with []reports.Setting
	for i := range c.With {
		if own := x.ownSetting(&c.With[i]); own != nil && len(own.Try) > 0 && c.Setting != nil {
			with = append(with, *own)
		}
	}
	c.With = with
}

func (x *explainer) ownCandidates(list []reports.Candidate) []reports.Candidate {
	for i := range list {
		if c := &list[i]; !c.Reverts {
			x.renameCandidate(c)
		}
	}
	return slices.DeleteFunc(list, func(c reports.Candidate) bool { return len(c.Steps) == 0 })
}

func (x *explainer) renameCandidate(c *reports.Candidate) {
	first := c.Steps[0].Changes[0].Path
	main := x.addressOf(first).Name()
	isMain := func(change reports.Change) bool { return x.addressOf(change.Path).Name() == main }
	var steps []reports.Step
	for _, step := range c.Steps {
		var changes []reports.Change
		for _, change := range step.Changes {
			if own, _, exists := x.own(change); exists && (len(changes) > 0 || isMain(change)) {
				changes = append(changes, own)
			}
		}
		if step.Changes = changes; len(changes) > 0 {
			steps = append(steps, step)
		}
	}
	c.Steps = steps
	if was, name, exists := x.own(reports.Change{Path: first, Value: c.Was}); exists && name != "" && main == c.Name {
		c.Why = strings.ReplaceAll(c.Why, c.Name, name)
		c.Name, c.Was = name, was.Value
	}
}
