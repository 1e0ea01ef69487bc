package program

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// listedEntry is a value that the program has listed as sent, or one that is stored. Stored ones come first.
type listedEntry struct {
	value            uint64
	topic, partition uint32
	stored           bool
	at               stored

	process uint32
	number  int64 // among the listed records of its topic
	preview preview
}

func compareListed(a, b listedEntry) int {
	return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.value, b.value), compareBools(b.stored, a.stored), cmp.Compare(a.number, b.number))
}

// Sent records that the process believes that it has sent a record, which must then be in the log at the end.
func (p *Process) Sent(topic string, value []byte) {
	c := p.checker
	c.mu.Lock()
	defer c.mu.Unlock()
	topic = c.topics.qualified(topic)
	if topic == "" || c.topics.byName[topic] == nil && len(c.topics.all) >= topicsMax {
		c.seen.undecoded++
		return
	}
	t := c.topics.named(topic)
	c.sent.Add(listedEntry{topic: t.index, value: xxh3.Hash(value), process: p.index, number: t.listed, preview: previewOf(value)})
	t.listed++
	c.seen.listed++
}

// markListed notes that the program is not stopped before it has had time to send what it has listed so far.
func (c *Checker) markListed() {
	for _, t := range c.topics.all {
		t.listedInTime = t.listed
	}
}

// topicsMax bounds the topics that a program can add by listing them.
const topicsMax = 100_000

// listedCount sums up the listed records of a topic.
type listedCount struct {
	found, repeated, unverified int64
	missing                     []listedEntry // the first ones
	missingCount                int64
}

func (r *report) checkListed() {
	if r.seen.listed == 0 || r.finalReadErr != nil {
		return
	}
	counts := make([]listedCount, len(r.topics.all))
	var key listedEntry
	var stored, listed int64
	for e := range r.sent.Sorted() {
		if e.topic != key.topic || e.value != key.value {
			key, stored, listed = e, 0, 0
		}
		if !e.stored {
			listed++
			r.countListed(&e, &counts[e.topic], stored, listed)
		} else if r.stateOf(r.topics.partitions[e.partition], e.at.producer, e.at.offset) == transactionCommitted {
			stored++
		}
	}
	r.out.Sent = &reports.ProgramSent{Listed: r.seen.listed, Missing: new(int64)}
	for i := range counts {
		r.reportListed(r.topics.all[i], &counts[i])
	}
}

// countListed takes the listed records of one value in turn. A program that starts again may list one a second time.
func (r *report) countListed(e *listedEntry, count *listedCount, stored, listed int64) {
	t := r.topics.all[e.topic]
	switch {
	case listed <= stored:
		count.found++
	case r.processes[e.process].stoppedAtEnd() && e.number >= t.listedInTime:
		count.unverified++
	case stored > 0 || listed > 1:
		count.repeated++
	default:
		count.missingCount++
		count.missing = append(count.missing, *e)
		slices.SortFunc(count.missing, func(a, b listedEntry) int { return cmp.Compare(a.number, b.number) })
		count.missing = count.missing[:min(len(count.missing), examplesMax)]
	}
}

func (r *report) reportListed(t *topic, count *listedCount) {
	incomplete := t.deleted
	for _, p := range t.partitions {
		incomplete = incomplete || p.log.read && !p.log.complete()
	}
	missing := tally{count: count.missingCount}
	for _, e := range count.missing {
		missing.examples = append(missing.examples, r.describeListed(&e))
	}
	switch {
	case missing.count == 0:
	case incomplete:
		r.out.Sent.Missing = sum(r.out.Sent.Missing, nil)
		r.notChecked("%s that the program listed as sent to %s: deletion, retention or compaction came before the final read.",
			plural.Of(missing.count, "record"), t.name)
	case count.found == 0 && (t.acked > 0 || !t.read):
		r.out.Sent.Missing = sum(r.out.Sent.Missing, nil)
		r.undecided("%s has none of the %s that the program listed as sent, such as %s: list the topic and the value exactly as they are sent",
			t.name, plural.Of(missing.count, "value"), missing.examples[0])
	default:
		r.out.Sent.Missing = sum(r.out.Sent.Missing, &missing.count)
		why := "The program must check the delivery report of each record before it treats it as sent."
		if lost := r.out.Lost; lost != nil && *lost >= missing.count {
			why = "The loss of acknowledged records can explain that."
		}
		r.find(reports.FindingNotSent, failsIf(!r.config.Expect.AllowLoss), &missing,
			"%s lacks %s that the program listed as sent. %s", t.name, plural.Of(missing.count, "record"), why)
	}
	if count.repeated > 0 {
		r.notChecked("%s that the program listed for %s more often than they are stored. If they are different records, give each a unique id.",
			plural.Of(count.repeated, "value"), t.name)
	}
	if count.unverified > 0 {
		r.notChecked("the last %s that the program listed for %s: it was stopped while it sent them.",
			plural.Of(count.unverified, "record"), t.name)
	}
}

func (r *report) describeListed(e *listedEntry) string {
	by := r.processes[e.process]
	if by.interrupted() && by.ending != Exited {
		return fmt.Sprintf("%s, by %s, which %s at %v", e.preview, by.name, by.endingText(), r.since(by.endedAt))
	}
	return fmt.Sprintf("%s, by %s", e.preview, by.name)
}
