package reports

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// briefFaultsMax is how many kinds of event the first screen describes. It counts the events of the other kinds.
const briefFaultsMax = 3

// faultPredicates say what happened to the target of an event. Other events appear under the name of their verb.
var faultPredicates = map[string]string{
	"kill": "crashed", "power_loss": "lost power", "pause": "froze", "hang": "hung", "restart": "restarted",
	"rolling_restart": "restarted in turn", "reset_connections": "lost connections", "stress": "ran short of CPU",
	"clock": "had a wrong clock", "disk": "had a disk fault", "dns": "had a DNS fault", "slow_application": "slowed down",
	"add_brokers": "joined", "stop_cleaner": "stopped compacting", "zone_outage": "failed",
}

// faultNouns replace the names of verbs that would be misread in a sentence.
var faultNouns = map[string]string{"partition": "network partition", "link": "degraded link", "hold_rpc": "held requests"}

// faults says what happened in the run. Repeated events of one kind appear once, with their number.
func (s *screen) faults(r *Result) {
	if r.LoadTest != nil && len(r.Faults) == 0 { // the user may have caused some
		return
	}
	var facts []string
	rest := slices.Clone(r.Faults)
	for len(rest) > 0 && len(facts) < briefFaultsMax {
		first, before := rest[0], len(rest)
		rest = slices.DeleteFunc(rest, func(f Fault) bool { return f.Name == first.Name && f.Detail == first.Detail })
		fact := first.clause()
		if repeats := before - len(rest) - 1; repeats > 0 {
			fact += ", and " + plural.Of(repeats, "similar event")
		}
		facts = append(facts, fact)
	}
	if len(rest) > 0 {
		facts = append(facts, plural.Of(len(rest), "more event"))
	}
	s.Line("Faults", cmp.Or(strings.Join(facts, "; "), "none"))
}

// clause describes an event, such as "zone b lost power at 3 min, for 2 min".
func (f *Fault) clause() string {
	verb, detail := f.Name, f.Detail
	mode, afterMode, _ := strings.Cut(detail, ", ")
	if verb == "zone_outage" && faultPredicates[mode] != "" {
		verb, detail = mode, afterMode
	}
	text := cmp.Or(faultNouns[verb], strings.ReplaceAll(verb, "_", " ")) + ": " + f.Target
	if predicate := faultPredicates[verb]; predicate != "" {
		text = f.Target + " " + predicate
	}
	if detail != "" {
		text += " (" + detail + ")"
	}
	text += " at " + clockText(f.FromSeconds)
	switch length := secondsText(f.ToSeconds - f.FromSeconds); {
	case f.ToSeconds <= f.FromSeconds, strings.Contains(detail, "permanent"):
	case verb == "restart" || verb == "rolling_restart": // which includes the shutdown and the start
		text += ", which took " + length + " in all"
	default:
		text += ", for " + length
	}
	return text
}
