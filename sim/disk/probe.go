package disk

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Load is what a disk is doing, for observers. Of several devices the busiest one counts.
type Load struct {
	// Busy is the time since New for which the device has had no room for another operation.
	Busy time.Duration
	// Demand is Busy if every write went to the device at once, so it can grow faster than time passes.
	Demand       time.Duration
	Written      int64         // bytes that have entered the page cache, since New
	Queue        time.Duration // until the device has done the syncs and reads that it has
	ExtraLatency time.Duration // see SetLatency
	Throttled    bool          // see SetThrottle
	// DirtyLimited is set while writers have to wait for the write-back.
	DirtyLimited bool
	// Reading is set while a read that missed the page cache is in progress.
	Reading bool
	// Full is set if SetFull is active, or if less than a hundredth of a device's capacity is free.
	Full bool
	// Bound is the limit to which the recent operations of the device owe most of their time.
	Bound Bound
}

// Bound is a limit of a device.
type Bound uint8

// The limits.
const (
	BoundLatency Bound = iota
	BoundBandwidth
	BoundOperations
)

// usage adds up the time of the device.
type usage struct {
	total  time.Duration
	recent [3]time.Duration // by Bound; older operations count less and less

	// demand is Load.Demand, except for the bytes that were written since priced.
	demand          time.Duration
	written, priced int64
}

// demandAt returns Load.Demand, given the limits that have applied since the last SetThrottle.
func (u *usage) demandAt(limits Throttle) time.Duration {
	return u.demand + limits.stream(u.written-u.priced)
}

func (u *usage) add(latency time.Duration, s service) {
	for i := range u.recent {
		u.recent[i] -= u.recent[i] / 16
	}
	if s.floor > latency+s.move {
		u.recent[BoundOperations] += s.floor
	} else {
		u.recent[BoundLatency] += latency
		u.recent[BoundBandwidth] += s.move
	}
	u.total += s.held
}

// addWait blames the wait of an operation on the limit that keeps such operations from overlapping.
func (u *usage) addWait(waited time.Duration, s service) {
	switch s.held {
	case s.floor:
		u.recent[BoundOperations] += waited
	case s.move:
		u.recent[BoundBandwidth] += waited
	default:
		u.recent[BoundLatency] += waited
	}
}

// Load describes the disk at an instant before its next event.
func (d *Disk) Load(now clock.Instant) Load {
	l := d.DeviceLoad(now, 0)
	for i := 1; i < len(d.devices); i++ {
		other := d.DeviceLoad(now, i)
		if other.Queue > l.Queue || other.Queue == l.Queue && other.Busy > l.Busy {
			l.Queue, l.Bound = other.Queue, other.Bound
		}
		l.Busy, l.Demand, l.Written = max(l.Busy, other.Busy), max(l.Demand, other.Demand), l.Written+other.Written
		l.ExtraLatency, l.Throttled = max(l.ExtraLatency, other.ExtraLatency), l.Throttled || other.Throttled
		l.DirtyLimited, l.Reading, l.Full = l.DirtyLimited || other.DirtyLimited, l.Reading || other.Reading, l.Full || other.Full
	}
	return l
}

// Devices is the number of devices.
func (d *Disk) Devices() int { return len(d.devices) }

// DeviceLoad is Load for one device, counted from 0.
func (d *Disk) DeviceLoad(now clock.Instant, index int) Load {
	v, capacity, limit := &d.devices[index], d.cfg.Capacity, d.cfg.DirtyBytesMax
	booked := max(0, v.direct.freeAt.Sub(now)) + max(0, v.background.freeAt.Sub(now))
	l := Load{
		Busy: v.usage.total - booked, Demand: v.usage.demandAt(d.limits(v)), Written: v.usage.written,
		Queue: max(0, v.direct.endsAt.Sub(now)), ExtraLatency: v.faults.slow, Throttled: v.faults.throttle != Throttle{},
		DirtyLimited: limit > 0 && v.background.endsAt > now && d.dirtyBytes >= limit-limit/10,
		Reading:      v.coldUntil > now, Full: v.faults.full || capacity > 0 && v.used >= capacity-capacity/100,
	}
	for bound, took := range v.usage.recent {
		if took > v.usage.recent[l.Bound] {
			l.Bound = Bound(bound)
		}
	}
	return l
}
