// Package support has the one table that says where each event and key of a scenario works. The table decides what a run refuses
// before it starts, and docs/appendix/support.md is written from it.
package support

import (
	"errors"
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Engines is a set of the things that can run a scenario.
type Engines uint8

// The engines, in the order of the manual's columns. Kafkatest includes simrun serve. Virtual is simrun exec in virtual time.
// VirtualKafka is the simulator with Apache Kafka's code on its nodes. Deployment is a cluster that exists.
const (
	Simulator Engines = 1 << iota
	Brokerd
	Kafka
	Kafkatest
	Virtual
	VirtualKafka
	Deployment

	// Local is the engines whose nodes are processes that simrun starts.
	Local = Brokerd | Kafka
	// Real is the engines with real processes.
	Real = Local | Deployment
)

// eventLimit is a verb, or a form of a verb, that some engines lack.
type eventLimit struct {
	// verbs is separated by spaces. form is empty for every form of those verbs, and isOfForm is then nil.
	verbs, form string
	lacking     Engines
	// advice says why, and what to do instead.
	advice   string
	isOfForm func(*plan.Cluster, *plan.Event) bool
}

// keyLimit is a key, or a use of a key, that some engines lack.
type keyLimit struct {
	key     string
	lacking Engines
	// advice is empty for a key of the hardware, which is ignored and not refused.
	advice string
	finder
}

// finder returns the places at which a scenario uses a key of its section.
type finder struct {
	section string
	find    func(*plan.Cluster) (places []string)
}

func (l *eventLimit) hasVerb(verb string) bool {
	return strings.Contains(" "+l.verbs+" ", " "+verb+" ")
}

// InsteadOf returns what to do instead of a verb that an engine lacks in every form, and else "".
func InsteadOf(verb string, on Engines) string {
	for _, l := range eventLimits {
		if l.lacking&on != 0 && l.hasVerb(verb) && l.form == "" {
			return l.advice
		}
	}
	return ""
}

// CheckEvent returns why an engine cannot run an event.
func CheckEvent(s *plan.Cluster, e *plan.Event, on Engines) error {
	for _, l := range eventLimits {
		if hasProgram := on&Virtual != 0; hasProgram && l.lacking&Simulator != 0 { // the simulator lacks only the faults of a program
			continue
		}
		if l.lacking&on != 0 && l.hasVerb(e.Verb()) && (l.form == "" || l.isOfForm(s, e)) {
			return errors.New(strings.TrimSpace(e.Verb()+" "+l.form) + ": " + l.advice)
		}
	}
	return nil
}

// Refusals lists all that keeps an engine from running a scenario, each with its place and what to do instead.
func Refusals(s *plan.Cluster, on Engines) (reasons []string) {
	for _, l := range keyLimits {
		if l.lacking&on == 0 || l.advice == "" {
			continue
		}
		for _, place := range l.find(s) {
			reasons = append(reasons, fmt.Sprintf("%s, %s: %s", place, l.key, l.advice))
		}
	}
	for i := range s.Timeline {
		if err := CheckEvent(s, &s.Timeline[i], on); err != nil {
			reasons = append(reasons, fmt.Sprintf("line %d, %v", s.Timeline[i].Line, err))
		}
	}
	return reasons
}

// Ignored lists the keys of a scenario that have no effect on an engine.
func Ignored(s *plan.Cluster, on Engines) (keys []string) {
	for _, l := range keyLimits {
		if l.lacking&on != 0 && l.advice == "" && len(l.find(s)) > 0 {
			keys = lists.AppendNew(keys, l.key)
		}
	}
	return keys
}

func in(section string, uses func(*plan.Cluster) bool) finder {
	return finder{section, func(s *plan.Cluster) (places []string) {
		if uses(s) {
			places = []string{section}
		}
		return places
	}}
}

func inCluster(uses func(*plan.Cluster) bool) finder { return in("cluster", uses) }

func inBrokers(uses func(*spec.Brokers) bool) finder {
	return in("cluster.brokers", func(s *plan.Cluster) bool { return uses(&s.Brokers) })
}

func inProducers(uses func(*plan.Cluster, *spec.Producer) bool) finder {
	return finder{"producers", func(s *plan.Cluster) (places []string) {
		for i, p := range s.Workload.Producers {
			if uses(s, &s.Workload.Producers[i]) {
				places = append(places, "producers "+p.Name)
			}
		}
		return places
	}}
}

func inConsumers(uses func(*spec.Consumer) bool) finder {
	return finder{"consumers", func(s *plan.Cluster) (places []string) {
		for i, c := range s.Workload.Consumers {
			if uses(&s.Workload.Consumers[i]) {
				places = append(places, "consumers "+c.Name)
			}
		}
		return places
	}}
}
