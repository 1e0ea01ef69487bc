package simcluster

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/netsim"
)

// StaysDown reports whether a fault has taken a process down for good.
func (c *Cluster) StaysDown(h netsim.HostID) bool {
	return !c.Alive(h) && slices.Contains(c.DownForGood, h)
}

// pollGone marks the partitions whose replicas are all down for good.
func (c *Cluster) pollGone() {
	if len(c.DownForGood) == 0 {
		return
	}
	mayReturn := func(id int32) bool {
		host, known := c.Broker(id)
		return !known || !c.StaysDown(host)
	}
	for t := range c.History.Topics {
		for p := range c.History.Topics[t].Partitions {
			r := c.Registration(history.At(t, p))
			c.History.Topics[t].Partitions[p].Gone = r != nil && !slices.ContainsFunc(r.Replicas, mayReturn)
		}
	}
}

// writtenOff reports whether clients have failed over from a cluster that has lost nodes for good. What it cannot serve is lost.
func (c *Cluster) writtenOff() bool {
	return c.Tracked != nil && c.Tracked.Left && slices.ContainsFunc(slices.Concat(c.Controllers, c.Brokers), c.StaysDown)
}

// GoneAcked implements verdict.Inside.
func (c *Cluster) GoneAcked() (during history.Span) {
	for t := range c.predictor.parts {
		for p := range c.predictor.parts[t] {
			if !c.History.Topics[t].Partitions[p].Gone {
				continue
			}
			for b := range c.predictor.parts[t][p].acked.all() {
				during = history.Span{From: min(cmp.Or(during.From, b.at), b.at), To: max(during.To, b.at)}
			}
		}
	}
	return during
}
