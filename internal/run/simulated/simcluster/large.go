package simcluster

import (
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// A small run can afford an auditor that follows every record at once, and a long idle end: both give the
// checkers more moments to catch a bug in. In a large run they are most of the cost.
const (
	largePartitions = 256
	largeBrokers    = 24
	largeRecords    = 1e6

	// largeClientsLaunch is when the clients of many brokers start. Earlier, each would try all brokers again and
	// again while they boot.
	largeClientsLaunch = history.JoinAt - clock.Instant(time.Second)

	// bulkPause is how far the auditor of a large run stays behind at most, while it can keep up.
	bulkPause = 500 * time.Millisecond
	// bulkEndsEvery is how often it requests the ends of all partitions before everything has settled.
	bulkEndsEvery = 30 * time.Second
	// Retention below these limits could delete records during the auditor's pause.
	bulkRetentionAge   = time.Minute
	bulkRetentionBytes = 16 << 20
)

// Large reports whether the scenario has many partitions, brokers or records.
func (c *Cluster) Large() bool {
	s, partitions := c.Plan, int64(0)
	for i := range s.Topics {
		partitions += s.Topics[i].Partitions
	}
	records := s.OffersMost()
	return partitions >= largePartitions || len(c.Brokers) >= largeBrokers || records >= largeRecords && !math.IsInf(records, 1)
}

// ReadsInBulk reports whether the auditor reads in large fetches, a little behind the log's end. It still reads every
// record, so it does not where records can vanish soon after they were written.
func (c *Cluster) ReadsInBulk() bool {
	deletesSoon := func(x Retention) bool {
		return x.deletes && (x.age >= 0 && (x.age < bulkRetentionAge || x.vague) || x.Bytes >= 0 && x.Bytes < bulkRetentionBytes)
	}
	return c.Large() && !slices.ContainsFunc(c.predictor.retention, deletesSoon) && !c.Plan.AnyEvent(spec.DeletesRecords)
}

// countsRequests reports whether a quota could tell a renewed poll from a repeated one.
func (c *Cluster) countsRequests() bool {
	return len(c.Plan.Quotas) > 0 || c.Plan.AnyEvent(spec.ChangesQuotas)
}
