package spec

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/internal/program/selector"
)

// Program says how simrun exec runs the user's own program, and what its work is.
type Program struct {
	Instances        int64  `key:"instances" default:"1" min:"1" max:"32" doc:"How many processes run the command. They are named program-1, program-2 and so on."`
	Until            string `key:"until" default:"caught_up" enum:"caught_up|exit" doc:"caught_up: after the duration, simrun waits until the program has read and committed everything, and then sends it SIGTERM. exit: simrun waits until it exits, as it does without a program section."`
	RestartOnFailure bool   `key:"restart_on_failure" default:"false" doc:"Start an instance again that exits with an error, at most 10 times. Otherwise such an exit fails the run."`
	Work             []Work `key:"work" doc:"The results that the program must make of each record."`
}

// Work declares that each record of a topic must lead to a result.
type Work struct {
	From      string `key:"from" need:"yes" doc:"The source topic."`
	To        string `key:"to" doc:"The topic of the results. Without it, a result is a line in the file that SIMRUN_PROCESSED names."`
	Match     string `key:"match" doc:"What identifies a source record: key, value, header:NAME, json:FIELD, or a template of its position with {topic}, {partition} and {offset}, in quotes."`
	In        string `key:"in" doc:"Where a result has that id: key, value, header:NAME or json:FIELD. Without it, where the source has it; a position is in the value."`
	Guarantee string `key:"guarantee" default:"at_least_once" enum:"at_least_once|exactly_once" doc:"How many results each source record must have."`
}

// ProgramExpect says which findings about the user's program fail the run.
type ProgramExpect struct {
	Lost       string `key:"lost" default:"none" enum:"none|allowed" doc:"Records that were acknowledged to the program and are not in the log."`
	Skipped    string `key:"skipped" default:"none" enum:"none|allowed" doc:"Records that one of its groups went past without fetching them."`
	Duplicated string `key:"duplicated" default:"allowed" enum:"none|allowed" doc:"Records that it stored twice. They are reported either way."`
	Reordered  string `key:"reordered" default:"allowed" enum:"none|allowed" doc:"Records that a retry stored after later ones. They are reported either way."`
}

// The names by which a target means the program: all of its instances, or one that is drawn from the seed.
const (
	ProgramName = "program"
	ProgramAny  = "program-any"
)

// ProgramInstances is how many processes run the program.
func (s *Scenario) ProgramInstances() int {
	if s.Program == nil {
		return 1
	}
	return int(s.Program.Instances)
}

// programNames lists what a target may call the program. A client of the workload that is named program keeps its name.
func (s *Scenario) programNames() []string {
	if slices.Contains(s.Workload.clients(), ProgramName) {
		return nil
	}
	return append(clientNames(ProgramName, int64(s.ProgramInstances())), ProgramAny)
}

// IsProgram reports whether a target is the user's program, or instances of it.
func (s *Scenario) IsProgram(t *Target) bool {
	return t.Kind == TargetClients && slices.ContainsFunc(t.Clients, func(name string) bool {
		return strings.HasPrefix(name, ProgramName) && slices.Contains(s.programNames(), name)
	})
}

// NeedsProgram returns why only simrun exec can run the scenario, or nil if any command can.
func (s *Scenario) NeedsProgram() error {
	why := ""
	i := slices.IndexFunc(s.Timeline, func(e Event) bool {
		return e.When != "" || e.Within > 0 || s.IsProgram(&e.Target) || s.IsProgram(&e.From)
	})
	switch {
	case s.Program != nil:
		why = "it has a program section"
	case i >= 0:
		why = fmt.Sprintf("the event in line %d has when, within, or the program as its target", s.Timeline[i].Line)
	case len(s.Workload.Producers) == 0:
		why = "it has no workload.producers"
	default:
		return nil
	}
	return fmt.Errorf("the scenario is for a program of your own, since %s: run it with simrun exec FILE -- COMMAND", why)
}

func (l *loader) checkProgram(s *Scenario) *Error {
	if len(s.Workload.Producers) == 0 && !l.Has("expect/minimums/acked") {
		s.Expect.Minimums.Acked = 0 // the minimums are about the workload
	}
	if s.Program == nil {
		return nil
	}
	if s.programNames() == nil {
		return l.Refuse("program", "a client of the workload is named program too: give it another name")
	}
	for i := range s.Program.Work {
		if err := l.checkWork(s, &s.Program.Work[i], fmt.Sprintf("program/work[%d]", i)); err != nil {
			return err
		}
	}
	return nil
}

func (l *loader) checkWork(s *Scenario, w *Work, path string) *Error {
	for _, t := range [][2]string{{"/from", w.From}, {"/to", w.To}} {
		if t[1] == "" {
			continue
		}
		if _, err := l.topic(s, t[1], path+t[0]); err != nil {
			return err
		}
	}
	switch {
	case w.To == w.From:
		return l.Refuse(path+"/to", "the results must go to another topic than the source")
	case w.To == "" && w.Match+w.In != "":
		return l.Refuse(path, `match and in need the key "to"; leave them out to check the positions in SIMRUN_PROCESSED`)
	case w.To == "":
		return nil
	case w.Match == "":
		return l.Refuse(path, `work with "to" needs the key "match", which says what identifies a record: key, value, header:NAME, json:FIELD or "{partition}-{offset}"`)
	}
	if _, err := selector.Parse(w.Match); err != nil {
		return l.Refuse(path+"/match", err.Error())
	}
	if in, err := selector.Parse(w.In); w.In != "" && (err != nil || in.IsPosition()) {
		return l.Refuse(path+"/in", "write key, value, header:NAME or json:FIELD")
	}
	return nil
}

// checkProgramEvent checks the keys of an event that are about the user's program.
func (l *loader) checkProgramEvent(s *Scenario, e *Event, v *Verb, path string) *Error {
	if e.Within > 0 && e.At+e.Within >= s.Duration {
		return l.Refuse(path+"/within", fmt.Sprintf("the event could begin at %s, and the scenario ends at %s", e.At+e.Within, s.Duration))
	}
	if !s.IsProgram(&e.Target) {
		return nil
	}
	if slices.ContainsFunc(e.Target.Clients, func(name string) bool { return !slices.Contains(s.programNames(), name) }) {
		return l.Refuse(path+"/target", "the target mixes the program with clients of the workload: write two events")
	}
	if v.targets&AtClients == 0 && !e.has(Restarts) || e.ChangeIP {
		return l.Refuse(path+"/target", "the program can be the target of kill, pause, restart, rolling_restart, partition, reset_connections and a failing dns")
	}
	return nil
}

// Begins returns when an event begins, or begins to wait for its moment. draw returns a number from 0 to below n.
func (e *Event) Begins(draw func(n int64) int64) time.Duration {
	return e.At + time.Duration(draw(e.Within.Milliseconds()+1))*time.Millisecond
}
