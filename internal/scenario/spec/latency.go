package spec

import (
	"slices"
	"time"
)

// LatencyRange describes the one-way delays that were measured on one kind of link.
type LatencyRange struct{ Least, Median, Most time.Duration }

// CloudLatencies returns the delays within and between the zones of a region of AWS, where all machine sizes run.
func CloudLatencies() (sameZone, crossZone LatencyRange) {
	f := machineFigures()
	read := func(r sourcedRange) LatencyRange {
		return LatencyRange{Least: f.readTime(r.Least), Median: f.readTime(r.Median), Most: f.readTime(r.Most)}
	}
	return read(f.Latencies.SameZone), read(f.Latencies.CrossZone)
}

// HasDefaultLatency reports whether the loader has chosen the latency, and no code has changed it since.
func (l *Link) HasDefaultLatency() bool { return l.DefaultLatency > 0 && l.Latency == l.DefaultLatency }

// asStated returns the network without the latencies that the loader has chosen, so that they follow a change of the machine.
func (n *Network) asStated() Network {
	stated := *n
	stated.Links = slices.Clone(n.Links)
	links := []*Link{&stated.SameZone, &stated.CrossZone}
	for i := range stated.Links {
		links = append(links, &stated.Links[i].Link)
	}
	for _, link := range links {
		if link.HasDefaultLatency() {
			link.Latency = 0
		}
		link.DefaultLatency = 0
	}
	return stated
}
