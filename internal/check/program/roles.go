package program

import (
	"regexp"
	"slices"

	"github.com/windtunnel/windtunnel/reports"
)

// Role is what a topic is to the program. It is spelled as in a scenario.
type Role string

// The roles.
const (
	RoleInput       Role = "input"
	RoleResult      Role = "result"
	RoleChangelog   Role = "changelog"    // state, which the program reads back only when it needs to
	RoleRetry       Role = "retry"        // source records that the program passes on to itself
	RoleDeadLetters Role = "dead_letters" // source records that get no result
	RoleInternal    Role = "internal"     // anything else that the program writes
)

// flow counts the records that the program has sent to a topic, by the source records of one Work.
type flow struct {
	related       bool  // some record carries the id of a source record
	withResult    int64 // source records that also have a result
	withoutResult int64 // source records that have none, and went to this topic last
}

func (w *workCheck) flowTo(t *topic) *flow {
	if w.flows[t] == nil {
		w.flows[t] = &flow{}
	}
	return w.flows[t]
}

// A name decides only where the flow of data fits two roles. Spring Kafka also consumes its dead-letter topic, Kafka
// Streams reads a changelog only to restore it, and a group has no commit on its retry topic at first.
var (
	deadLetterName = regexp.MustCompile(`(?i)dl[tq]([^a-z]|$)|dead.?letter`)
	changelogName  = regexp.MustCompile(`(?i)changelog`)
	forwardingName = regexp.MustCompile(`(?i)retry|retries|repartition`)
)

// roleOf needs the flows, which pairWork counts.
func (c *Checker) roleOf(t *topic) Role {
	var related, instead bool
	for _, w := range c.work {
		if f := w.flows[t]; f != nil {
			// An audit topic gets every record, so it also has most of the records that have a result.
			related = related || f.related
			instead = instead || f.withoutResult > f.withResult && 2*f.withResult < max(1, w.withResult)
		}
	}
	consumed := c.isConsumed(t)
	subscribed := slices.ContainsFunc(c.ownGroups(), func(g *group) bool { return g.subscribed[t.name] })
	switch {
	case t.role != "":
		return t.role
	case slices.ContainsFunc(c.work, func(w *workCheck) bool { return w.outputOf(t.name) >= 0 }):
		return RoleResult
	case !t.written:
		return RoleInput
	case !consumed && (t.fetched || subscribed || changelogName.MatchString(t.name)):
		return RoleChangelog
	case instead && !consumed, deadLetterName.MatchString(t.name):
		return RoleDeadLetters
	case related && consumed:
		return RoleRetry
	case !consumed && (related || len(c.work) == 0):
		return RoleResult
	}
	return RoleInternal
}

func (c *Checker) isConsumed(t *topic) bool {
	for _, g := range c.groups {
		if g.readsTopic(t) || g.subscribed[t.name] && !g.restores(t) {
			return true
		}
	}
	return false
}

// keepsRecords reports whether the program may commit a source record once the record is stored in a topic.
func (c *Checker) keepsRecords(t *topic) bool {
	role := c.roleOf(t)
	return role == RoleChangelog || role == RoleDeadLetters || role == RoleRetry || c.isConsumed(t)
}

// opaqueStage returns a topic through which source records may pass without their ids, or nil.
func (c *Checker) opaqueStage(w *workCheck) *topic {
	for _, t := range c.topics.all {
		named := t.name == w.From || w.outputOf(t.name) >= 0
		if t.written && !named && !w.flowTo(t).related && c.roleOf(t) != RoleDeadLetters && c.keepsRecords(t) {
			return t
		}
	}
	return nil
}

// restores reports whether a topic is no input of the group, although a member may fetch it. Kafka Streams reads a
// changelog beside its subscription. Quix Streams subscribes to its changelog, pauses it, and never commits on it.
func (g *group) restores(t *topic) bool {
	if t.role != "" {
		return t.role != RoleInput && t.role != RoleRetry
	}
	if !t.written || len(g.subscribed) == 0 {
		return false
	}
	if !g.subscribed[t.name] {
		return true
	}
	hasInput := false
	for p, gp := range g.partitions {
		if p.topic == t && gp.requested >= 0 {
			return false
		}
		hasInput = hasInput || !p.topic.written || p.topic.role == RoleInput
	}
	return hasInput && !forwardingName.MatchString(t.name)
}

// reportRoles lists the topics, and finds output that went on after the input had ended.
func (r *report) reportRoles() {
	explained := slices.ContainsFunc(r.out.Findings, func(f reports.Finding) bool { return f.Kind == reports.FindingNeverRests })
	explained = explained || len(r.stuck) > 0 && r.out.Verdict() == reports.Fail
	feedsItself := slices.ContainsFunc(r.work, func(w *workCheck) bool { return r.topics.named(w.From).written })
	for _, name := range r.usedTopics() {
		t := r.topics.named(name)
		role := r.roleOf(t)
		if t.written || t.role != "" || role == RoleResult || t.hasRecords() {
			r.out.Topics = append(r.out.Topics, reports.ProgramTopic{Topic: name, Role: string(role), WeakAcks: t.weakAcks, Written: t.written})
		}
		if !r.restless[t] || explained || len(r.work) == 0 || role == RoleChangelog || role == RoleInternal {
			continue
		}
		// A program may generate its own input, and may publish its aggregates periodically.
		periodic := slices.ContainsFunc(r.work, func(w *workCheck) bool { return w.Aggregate != "" && w.To == name })
		isIntended := periodic || r.config.KeepsWriting || feedsItself && !r.hasOutsideInput()
		r.find(reports.FindingNeverRests, failsIf(!isIntended), &tally{count: 1},
			"the program kept writing to %s long after its input had ended. It may process its own output, or retry for ever. %s",
			name, r.config.Advice.DeclareRole)
	}
}

func (t *topic) hasRecords() bool {
	for _, p := range t.partitions {
		if p.log.end > 0 {
			return true
		}
	}
	return false
}

// hasOutsideInput reports whether another client writes a source topic.
func (c *Checker) hasOutsideInput() bool {
	return slices.ContainsFunc(c.work, func(w *workCheck) bool { return slices.Contains(c.config.Loaded, w.From) })
}
