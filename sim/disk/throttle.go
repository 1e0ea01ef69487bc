package disk

import (
	"math/bits"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

// Throttle limits a device below what its Config allows; 0 leaves a limit as it is.
type Throttle struct {
	BytesPerMilli       int64
	OperationsPerSecond int64
}

// SetThrottle limits each device from now on, as a cloud volume is limited when its burst credit
// ends; the zero Throttle ends that. The work that a device has queued takes as much longer or
// shorter. Next may have moved afterwards.
func (s Drives) SetThrottle(now clock.Instant, t Throttle) {
	d := s.disk
	s.each(func(v *device) {
		old := d.limits(v)
		v.faults.throttle = t
		v.usage.demand, v.usage.priced = v.usage.demandAt(old), v.usage.written
		if before, after := d.queuedWork(v, old), d.queuedWork(v, d.limits(v)); before != 0 && before != after {
			d.stretch(v, now, before, after)
		}
	})
}

// stretch changes the speed of the work that a device has queued, from one total time to another.
func (d *Disk) stretch(v *device, now clock.Instant, before, after time.Duration) {
	if after > before {
		v.stats.Throttled++
	}
	stretch := func(at *clock.Instant) {
		if *at > now {
			*at = now + clock.Instant(share(int64(*at-now), int64(after), int64(before)))
		}
	}
	for i := range d.running.list {
		if r := &d.running.list[i]; r.op.device == v {
			stretch(&r.at)
			if r.op.queue == nil {
				stretch(&r.op.node.writtenAt)
			}
		}
	}
	d.running.rebuild(d.running.list)
	for _, at := range []*clock.Instant{&v.direct.freeAt, &v.direct.endsAt, &v.background.freeAt, &v.background.endsAt, &v.coldUntil} {
		stretch(at)
	}
	if elapsed := now - v.backgroundFrom; elapsed > 0 { // the write-back keeps its progress
		v.backgroundFrom = now - clock.Instant(share(int64(elapsed), int64(after), int64(before)))
	}
}

// queuedWork is how long the operations on a device would take under some limits.
func (d *Disk) queuedWork(v *device, limits Throttle) time.Duration {
	var held, overlapped time.Duration
	for _, r := range d.running.list {
		if r.op.device == v {
			s := d.service(limits, d.cfg.WriteLatency, r.op.moved, d.scaleOf(r.op))
			held, overlapped = held+s.held, max(overlapped, s.took-s.held)
		}
	}
	return held + overlapped
}

// limits are the lower ones of the configuration and the throttle.
func (d *Disk) limits(v *device) Throttle {
	return v.faults.throttle.Within(Throttle{d.cfg.BytesPerMilli, d.cfg.OperationsPerSecond})
}

// Within returns the lower limits of two throttles.
func (t Throttle) Within(o Throttle) Throttle {
	return Throttle{lower(t.BytesPerMilli, o.BytesPerMilli), lower(t.OperationsPerSecond, o.OperationsPerSecond)}
}

// cost returns how long some bytes take to transfer, and the least time that the limit of IOPS
// allows for them. See Config.ReadScale for the scale.
func (t Throttle) cost(bytes, scale int64) (move, floor time.Duration) {
	if t.OperationsPerSecond > 0 {
		operations := max(1, (scale*bytes+cpucost.DiskOperationBytesMax-1)/cpucost.DiskOperationBytesMax)
		floor = time.Duration(operations) * time.Second / time.Duration(scale*t.OperationsPerSecond)
	}
	return transfer(bytes, t.BytesPerMilli), floor
}

// stream returns how long some bytes take in operations of the largest size.
func (t Throttle) stream(bytes int64) (took time.Duration) {
	if t.BytesPerMilli > 0 {
		took = time.Duration(share(bytes, int64(time.Millisecond), t.BytesPerMilli))
	}
	if t.OperationsPerSecond > 0 {
		took = max(took, time.Duration(share(bytes, int64(time.Second), t.OperationsPerSecond*cpucost.DiskOperationBytesMax)))
	}
	return took
}

// lower returns the lower of two limits, where 0 is none.
func lower(a, b int64) int64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// share is a*b/c, and at most a span that no run reaches.
func share(a, b, c int64) int64 {
	const most = 1 << 60
	high, low := bits.Mul64(uint64(a), uint64(b))
	if high >= uint64(c) {
		return most
	}
	quotient, _ := bits.Div64(high, low, uint64(c))
	return int64(min(quotient, most))
}
