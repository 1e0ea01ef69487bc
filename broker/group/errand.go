package group

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/step"
)

// An errand is what a share group wants the share coordinators to do, partition by partition. The group's
// log has it before they hear of it, and then how it has ended, so that whoever coordinates the group
// next knows what may be half done:
//
//	begin, in the log -> ask, of each partition -> end, in the log -> answer
//
// Its steps in the log wait for their turn like heartbeats, and share writes with them.
type errand struct {
	task
	serial     uint64                  // once the share coordinators are asked
	id         string                  // of the group
	group      *group                  // nil if the errand is nothing to its log
	partitions []modern.TopicPartition // sorted
	results    []persister.Result      // in the same order
	left       int                     // results that are yet to come
	asked      bool
	// overtaken says that another errand has begun since for some of these partitions: how this one has
	// ended says nothing about the group any more.
	overtaken bool
}

// task is what an errand is about.
type task interface {
	// begin notes in the draft what the share coordinators will be asked, and returns of which
	// partitions. An error refuses it.
	begin(d *share.Draft, env *share.Env) ([]modern.TopicPartition, *modern.Error)
	// ask asks of one partition.
	ask(c *step.Context, p *persister.Persister, k persister.Key, token edge.Token)
	// end notes in the draft what they have done.
	end(d *share.Draft, env *share.Env, e *errand)
	// answer answers whoever waits for it; err is nil if all its steps have been made.
	answer(m *Manager, c *step.Context, e *errand, err *modern.Error)
}

// Kinds of token.
const (
	tokenErrand  uint8 = iota + 1 // A: a partition's place in the errand, B: its serial
	tokenLogEnds                  // B: the serial of a question
)

// failed returns the partitions that could not be done, and one of the reasons.
func (e *errand) failed() (list []modern.TopicPartition, why *persister.Result) {
	for i := range e.results {
		if e.results[i].ErrorCode != errcode.None {
			list, why = append(list, e.partitions[i]), &e.results[i]
		}
	}
	return list, why
}

// start has a share group do an errand.
func (m *Manager) start(c *step.Context, g *group, t task) {
	m.hear(c, g, &heartbeat{errand: &errand{task: t, id: g.id, group: g}})
}

// handleErrand makes the next step of an errand in the group's log.
func (m *Manager) handleErrand(g *group, draft *share.Draft, env *share.Env, e *errand) (err *modern.Error) {
	if e.asked {
		e.end(draft, env, e)
		e.drop()
	} else {
		e.partitions, err = e.begin(draft, env)
		for _, o := range g.modern.errands {
			o.overtaken = o.overtaken || slices.ContainsFunc(e.partitions, func(p modern.TopicPartition) bool { return share.Contains(o.partitions, p) })
		}
	}
	g.modern.checked = nil // with these share-partitions
	return err
}

// goOn goes on with an errand whose step is in the log, or ends it.
func (m *Manager) goOn(c *step.Context, e *errand, err *modern.Error) {
	if err != nil || e.asked || len(e.partitions) == 0 {
		e.drop()
		e.answer(m, c, e, err)
		return
	}
	m.ask(c, e)
}

func (m *Manager) ask(c *step.Context, e *errand) {
	if e.group != nil {
		e.group.modern.errands = append(e.group.modern.errands, e)
	}
	m.serial++
	e.serial = m.serial
	m.errands[e.serial] = e
	e.asked, e.results, e.left = true, make([]persister.Result, len(e.partitions)), len(e.partitions)
	for i, p := range e.partitions {
		e.task.ask(c, m.persister, persister.Key{Group: e.id, Topic: p.Topic, Partition: p.Partition},
			edge.Token{Owner: step.OwnerGroup, Kind: tokenErrand, A: uint32(i), B: e.serial})
	}
}

// drop has the group forget an errand. What the log has of it only in part begins anew with the next
// heartbeat.
func (e *errand) drop() {
	if e.group != nil {
		e.group.modern.errands = slices.DeleteFunc(e.group.modern.errands, func(o *errand) bool { return o == e })
	}
}

// Reply takes what another broker has answered.
func (m *Manager) Reply(c *step.Context, r *caller.Reply) {
	if m.persister.Reply(c, r) {
		m.takeResults(c)
		return
	}
	m.logEndsKnown(c, r)
}

// takeResults takes up what the share coordinators have decided.
func (m *Manager) takeResults(c *step.Context) {
	for _, r := range m.persister.Take(nil) {
		e := m.errands[r.Token.B]
		if e == nil {
			continue // its group has gone
		}
		e.results[r.Token.A] = r
		if e.left--; e.left > 0 {
			continue
		}
		delete(m.errands, r.Token.B)
		if failed, why := e.failed(); why != nil {
			c.Logf(edge.Warn, "group %s: a share coordinator rejected %d of %d partitions: error %d: %s", e.id, len(failed), len(e.partitions), why.ErrorCode, why.Message)
		}
		if e.group == nil {
			e.answer(m, c, e, nil)
			continue
		}
		e.group.modern.waiting = append(e.group.modern.waiting, &heartbeat{errand: e})
		m.serve(c, e.group)
	}
}

// endErrands answers whoever waits for a group that goes.
func (m *Manager) endErrands(c *step.Context, g *group) {
	for _, e := range g.modern.errands {
		delete(m.errands, e.serial)
		e.answer(m, c, e, &modern.Error{Code: errcode.NotCoordinator})
	}
}
