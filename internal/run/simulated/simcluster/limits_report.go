package simcluster

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/footprint"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

// shortageHorizon is how far ahead a projected shortage fails a run. A later one is a warning, because a deploy usually comes first.
const shortageHorizon = 30 * 24 * time.Hour

// Shortage is a broker at the instant at which it runs out of a resource.
type Shortage struct {
	Sample
	Host        netsim.HostID
	Resource    footprint.Resource
	IsProjected bool
}

var limitedResources = [footprint.Resources]reports.Resource{
	reports.ResourceHeap, reports.ResourceOpenFiles, reports.ResourceConnections, reports.ResourceConnectionsPerIP,
}

// FirstShortage returns the first shortage of the run, or else the first that the run's load leads to, or nil.
func (c *Cluster) FirstShortage() *Shortage {
	if reached := c.limits.earliest(func(b *limitedBroker) *Shortage { return b.reached }); reached != nil {
		return reached
	}
	return c.limits.earliest(c.limits.project)
}

func (l *limits) earliest(of func(*limitedBroker) *Shortage) (first *Shortage) {
	for i := range l.brokers {
		if s := of(&l.brokers[i]); s != nil && (first == nil || s.At < first.At) {
			first = s
		}
	}
	return first
}

func (l *limits) project(b *limitedBroker) *Shortage {
	if !l.isTight || slices.Contains(l.cluster.Decommissioned, b.host) {
		return nil
	}
	future := b.last.Broker
	future.Growths = slices.Concat(future.Growths, l.segmentGrowths(b))
	r, at, found := future.RunsOut(b.last.At)
	if !found {
		return nil
	}
	return &Shortage{Sample: Sample{Broker: future, Use: future.UseAt(at), At: at}, Host: b.host, Resource: r, IsProjected: true}
}

// DescribeLimits adds the use of the brokers' limits to a result, and returns the reasons for which that use fails the run.
func (c *Cluster) DescribeLimits(res *reports.Result) []reports.Reason {
	for r, name := range limitedResources {
		var fullest reports.LimitUse
		for i := range c.limits.brokers {
			b := &c.limits.brokers[i]
			limit := b.now.Limits[r]
			use := reports.LimitUse{Resource: name, Node: c.Hosts[b.host].Name, Used: min(b.peak[r], limit), Limit: limit}
			if limit != footprint.Unlimited && use.Share() > fullest.Share() {
				fullest = use
			}
		}
		if fullest.Used > 0 {
			res.Limits = append(res.Limits, fullest)
		}
	}
	s := c.FirstShortage()
	if s == nil {
		return nil
	}
	holder := s.LargestHolder(&s.Use, s.Resource)
	res.Shortage = &reports.Shortage{
		Resource: limitedResources[s.Resource], Node: c.Hosts[s.Host].Name, Limit: s.Limits[s.Resource],
		AtSeconds: s.At.Seconds(), Projected: s.IsProjected, Holder: holder.String(), Held: s.Use.Held[holder],
	}
	if s.IsProjected && s.At > c.Plan.Duration+shortageHorizon {
		res.Warnings = append(res.Warnings, res.Shortage.Text()+".")
		return nil
	}
	return []reports.Reason{{Kind: reports.ResourceExhausted, Text: res.Shortage.Text()}}
}
