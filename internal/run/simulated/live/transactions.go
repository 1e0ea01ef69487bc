package live

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/reports"
)

// findTimedOut reports those of some transactions that no client has ended since, and that the coordinator has aborted.
func (c *Cluster) findTimedOut(ctx context.Context, cl *kgo.Client, unended map[string]uint64) (findings []reports.Finding) {
	for _, id := range slices.Sorted(maps.Keys(unended)) {
		described, err := kadm.NewClient(cl).DescribeTransactions(ctx, id)
		same := c.tracker.OpenTransactions(0)[id] == unended[id]
		switch state := described[id].State; {
		case !same:
		case err != nil:
			findings = append(findings, undecided(fmt.Sprintf("the transaction of %q could not be checked: %v", id, err)))
		case state == "PrepareAbort" || state == "CompleteAbort" || state == "PrepareEpochFence":
			findings = append(findings, reports.Finding{Kind: reports.FindingOpenTransaction, Severity: reports.Fails, Count: 1,
				Text: fmt.Sprintf("the producer %q left a transaction open until transaction.timeout.ms aborted it. Commit or abort it.", id)})
		}
	}
	return findings
}

// openTransaction describes a transaction that was begun since a mark, was open when the partitions had some ends, and
// still is; "" if there is none.
func (c *Cluster) openTransaction(since *Mark, ends logEnds) string {
	c.lock()
	defer c.unlock()
	now := c.ends()
	for _, p := range slices.SortedFunc(maps.Keys(now), comparePartitions) {
		first := now[p].lastStable
		if first >= min(ends[p].highWatermark, now[p].highWatermark) {
			continue
		}
		if !slices.ContainsFunc(since.ends, func(s storedEnd) bool { return s.partitionID == p && first < s.to }) {
			return fmt.Sprintf("a transaction is open in %s/%d from offset %d", p.topic, p.number, first)
		}
	}
	return ""
}
