package program

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/reports"
)

// diagnosis is why a source record has no result or too many, as far as the wire shows it.
type diagnosis struct {
	kind reports.FindingKind
	text string
}

// delivery is a fetch of a record by a group.
type delivery struct {
	process *Process
	group   *group
	at      time.Time // when the fetches that led up to it began
}

// deliveries returns who has fetched a record, in order.
func deliveries(p *partition, offset int64, groups []*group) (out []delivery) {
	for _, g := range groups {
		for _, m := range g.fetchers(p) {
			for _, s := range m.cursors[p].spans {
				if s.from <= offset && offset < s.to {
					out = append(out, delivery{m.process, g, s.at})
				}
			}
		}
	}
	slices.SortStableFunc(out, func(a, b delivery) int { return a.at.Compare(b.at) })
	return out
}

func (r *report) whyMissing(p *partition, offset int64, groups []*group) diagnosis {
	fetches := deliveries(p, offset, groups)
	if len(groups) == 0 {
		return diagnosis{reports.FindingNoResult, "The program has processed later records of the same partition."}
	}
	if len(fetches) == 0 {
		return diagnosis{reports.FindingNoResult, "Its group went past without a fetch."}
	}
	last := fetches[len(fetches)-1]
	by := last.process
	if c := last.group.partitions[p].commits[by]; by.ending != 0 && c.offset > offset {
		return diagnosis{reports.FindingCommittedUnprocessed, fmt.Sprintf(
			"The program commits before processing is done: %s committed %s up to offset %d at %v and %s at %v, without a result for offset %d. "+
				"Commit only what is processed, and check every produce for errors first. Auto-commit with asynchronous work has the same effect: "+
				"it commits what was polled, not what is done.",
			by.name, p, c.offset, r.since(c.at), endingTexts[by.ending], r.since(by.endedAt), offset)}
	}
	return diagnosis{reports.FindingCommittedUnprocessed, fmt.Sprintf(
		"The program commits before processing is done, or drops records after an error: %s fetched %s offset %d, and the group has committed past it.", by.name, p, offset)}
}

func (r *report) whyRepeated(w Work, p *partition, offset int64, groups []*group) diagnosis {
	fetches := deliveries(p, offset, groups)
	if len(fetches) < 2 {
		return diagnosis{reports.FindingRepeated, "Its consumer groups did not fetch these records twice, so look for a retry of the work or of its produce."}
	}
	first, again := fetches[len(fetches)-2], fetches[len(fetches)-1]
	by := first.process
	switch gone := by.ending != 0 && by.endedAt.Before(again.at); {
	case gone && (by.ending == Killed || by.ending == Crashed):
		cure := "This is read-process-write without a transaction: write the results and commit the offsets in one transaction."
		if w.To == "" {
			cure = "A commit cannot be atomic with an effect outside Kafka: make the effect idempotent, or store the offset with it."
		}
		return diagnosis{reports.FindingRepeatedAfterCrash, fmt.Sprintf("%s %s at %v, after it had processed %s offset %d and before it had committed it. %s",
			by.name, endingTexts[by.ending], r.since(by.endedAt), p, offset, cure)}
	case gone:
		return diagnosis{reports.FindingRepeatedAfterRevocation, fmt.Sprintf(
			"It ignores a revocation: %s %s at %v and gave up %s without committing offset %d, which it had processed. Commit before the consumer closes.",
			by.name, endingTexts[by.ending], r.since(by.endedAt), p, offset)}
	case first.group.rebalances > 0:
		return diagnosis{reports.FindingRepeatedAfterRevocation, fmt.Sprintf(
			"It ignores a revocation: %s lost %s in a rebalance and had not committed its work on offset %d, so %s fetched it again at %v. "+
				"When partitions are revoked, stop working on them and commit. If the member was evicted, only a transaction or idempotent work helps.",
			by.name, p, offset, again.process.name, r.since(again.at))}
	}
	return diagnosis{reports.FindingRepeated, fmt.Sprintf("%s went back and fetched %s offset %d again at %v.", again.process.name, p, offset, r.since(again.at))}
}
