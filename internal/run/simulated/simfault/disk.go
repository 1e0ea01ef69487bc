package simfault

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/disk"
)

func init() {
	verbs.Define(&spec.DiskFault{}, verb{
		inject: disturbDisks,
		heal: func(in *Injector, f *Fault) {
			for _, h := range f.Hosts {
				if in.setDisk(h); !in.heldByOther(f, h, plan.With(spec.TakesDown)) {
					in.start(h) // a broker that its disk has halted
					in.restartAfterFault(f, h)
				}
			}
		},
		counter: perHost(disturbedOperations),
		whyNoEffect: func(in *Injector, f *Fault) string {
			switch hosts, disks := in.listed(f.Hosts), in.disksOf(f); {
			case f.Event.Has(spec.DamagesData):
				return "no segment of " + hosts + " contained data"
			case spec.As[spec.DiskFault](f.Event.Action).Lose:
				return "there was no data on " + disks
			default:
				return disks + " did no I/O that the fault could affect"
			}
		},
		details: func(e *plan.Event) []string {
			keys := spec.As[spec.DiskFault](e.Action)
			return options{}.add(e.Target.HasDisk, fmt.Sprint("disk ", e.Target.Disk)).delay("latency", keys.Latency).
				add(keys.Bandwidth > 0, fmt.Sprintf("%g MB/s", float64(keys.Bandwidth)/8e6)).
				add(keys.IOPS > 0, fmt.Sprintf("%d IOPS", keys.IOPS)).share("EIO", keys.Error).add(keys.Full, "full").add(keys.Lose, "lost")
		},
	})
}

// disturbDisks makes disks slow, full or faulty for as long as the event lasts, or damages them once.
func disturbDisks(in *Injector, f *Fault) {
	e, w := f.Event, in.World
	for _, h := range f.Hosts {
		in.setDisk(h)
		keys := spec.As[spec.DiskFault](e.Action)
		if keys.Error > 0 {
			in.Invariants.LostTail(h) // a failed sync may lose what it was to save
		}
		in.flipBits(f, h)
		if keys.Truncate > 0 {
			if c, ok := drives(w, h, e).TruncateFile("*.log", int64(keys.Truncate)); ok {
				in.damaged(f, h, c.Path)
				f.Notes = append(f.Notes, fmt.Sprintf("%s: %s truncated to %d B", w.Name(h), c.Path, c.Offset))
			}
		}
		if keys.Lose {
			if drives(w, h, e).UsedBytes() > 0 {
				f.effects++
			}
			in.emptyDisk(h, &e.Target)
		}
	}
}

// emptyDisk puts an empty disk in the place of the one that a target names, or of all.
func (in *Injector) emptyDisk(h netsim.HostID, t *spec.Target) {
	if t.HasDisk {
		in.World.LoseDevice(h, int(t.Disk))
	} else {
		in.World.LoseDisk(h)
	}
	if in.Hosts[h].Role == simcluster.RoleController && in.Plan.HasDynamicQuorum() {
		in.Hosts[h].DisksLost++ // the new disk is another replica, so the quorum's rules still hold
		return
	}
	in.Invariants.LostTail(h)
}

// drives returns the devices of a host that an event hits.
func drives(w *sim.World, h netsim.HostID, e *plan.Event) disk.Drives {
	if e.Target.HasDisk {
		return w.Disk(h).Drive(int(e.Target.Disk))
	}
	return w.Disk(h).Drives
}

// disksOf names the disks that an event hits.
func (in *Injector) disksOf(f *Fault) string {
	if t := &f.Event.Target; t.HasDisk {
		return fmt.Sprintf("disk %d of %s", t.Disk, in.listed(f.Hosts))
	}
	return "the disk of " + in.listed(f.Hosts)
}

// restartAfterFault is the key restart of a fault that ends. A broker with one disk has halted, and is started anyway.
func (in *Injector) restartAfterFault(f *Fault, h netsim.HostID) {
	if spec.As[spec.DiskFault](f.Event.Action).Restart && in.Hosts[h].LogDirs() != nil && in.Alive(h) && in.IsMember(h) {
		in.World.Shutdown(h, max(orchestratorDelay, in.downtimeLeft(h)))
	}
}

// FailedByFault reports whether a broker's replica is offline, and faults of the timeline have failed all its offline log directories.
// No cluster gets such a replica back by itself. A disk that the load has filled is no fault.
func (in *Injector) FailedByFault(broker int32, key log.Partition) bool {
	h, known := in.Broker(broker)
	if !known || !in.IsOffline(h, key) {
		return false
	}
	return !slices.ContainsFunc(in.DiskFailures(h), func(failure simcluster.DiskFailure) bool {
		return failure.IsOffline && in.FaultBehind(h, failure) == nil
	})
}

// failureLag is how much later than the end of a fault a broker may see one of its errors.
const failureLag = time.Second

// FaultBehind returns the fault that has failed a log directory, or nil. The error of a write-back waits for the next sync of its file.
func (in *Injector) FaultBehind(h netsim.HostID, failure simcluster.DiskFailure) *Fault {
	return lists.First(in.Begun, func(f *Fault) bool {
		keys := spec.As[spec.DiskFault](f.Event.Action)
		hasFilled := keys.Full && failure.Err == edge.ErrNoSpace && !f.Over(failure.At.Add(-failureLag))
		hasBroken := keys.Error > 0 && failure.Err != edge.ErrNoSpace
		return (hasFilled || hasBroken) && f.From <= failure.At && slices.Contains(f.Hosts, h) && f.Event.Target.HitsDisk(failure.Disk)
	})
}

// everyOperation is everything that a disk does.
var everyOperation = disk.KindsOf(edge.OpMkdir, edge.OpList, edge.OpOpen, edge.OpRead, edge.OpWrite, edge.OpTruncate, edge.OpSync,
	edge.OpSyncDir, edge.OpRename, edge.OpRemove, edge.OpReadFile, edge.OpReplaceFile, edge.OpAllocate)

// setDisk combines the active events of a disk: the longest delay, the lowest limits, the largest share of errors, and full if any is.
func (in *Injector) setDisk(h netsim.HostID) {
	for device := range in.World.Disk(h).Devices() {
		in.setDevice(h, device)
	}
}

func (in *Injector) setDevice(h netsim.HostID, device int) {
	latency, share, full := time.Duration(0), spec.PPM(0), false
	var throttle disk.Throttle
	for f := range in.active(h) {
		if !plan.Is[*spec.DiskFault](f.Event) || !f.Event.Target.HitsDisk(device) {
			continue
		}
		keys := spec.As[spec.DiskFault](f.Event.Action)
		throttle = throttle.Within(disk.Throttle{BytesPerMilli: keys.Bandwidth.BytesPerSecond() / 1000, OperationsPerSecond: keys.IOPS})
		latency, share, full = max(latency, keys.Latency), max(share, keys.Error), full || keys.Full
	}
	d, problem := in.World.Disk(h).Drive(device), edge.DiskOK
	if share > 0 {
		problem = edge.ErrIO
	}
	d.SetLatency(everyOperation, latency)
	d.SetError(everyOperation, problem, uint32(share))
	d.SetFull(full)
	in.World.ThrottleDisk(h, device, throttle)
}

// FlipsNamedMax is how many flipped bits of one disk a report names.
const FlipsNamedMax = 3

func (in *Injector) flipBits(f *Fault, h netsim.HostID) {
	flipped, name := 0, in.World.Name(h)
	for range spec.As[spec.DiskFault](f.Event.Action).BitFlip {
		c, ok := drives(in.World, h, f.Event).FlipBit("*.log")
		if !ok {
			continue
		}
		in.damaged(f, h, c.Path)
		if flipped++; flipped <= FlipsNamedMax {
			f.Notes = append(f.Notes, fmt.Sprintf("%s: %s bit %d of byte %d", name, c.Path, c.Bit, c.Offset))
		}
	}
	if flipped > FlipsNamedMax {
		f.Notes = append(f.Notes, fmt.Sprintf("%s: %d more", name, flipped-FlipsNamedMax))
	}
}

// damaged records that a fault has changed bytes of a segment. The segment's directory has the name of its partition.
func (in *Injector) damaged(f *Fault, h netsim.HostID, segment string) {
	in.Damaged = lists.AppendNew(in.Damaged, in.Plan.Qualified(path.Base(path.Dir(segment))))
	in.Invariants.Corrupted(h)
	f.effects++
}

// disturbedOperations counts the operations of a disk that an event has delayed or failed.
func disturbedOperations(w *sim.World, h netsim.HostID, e *plan.Event) (n int64) {
	stats := drives(w, h, e).Stats()
	keys := spec.As[spec.DiskFault](e.Action)
	if keys.Latency > 0 {
		n += int64(stats.Slowed)
	}
	if keys.Error > 0 {
		n += int64(stats.Failed)
	}
	if keys.Bandwidth > 0 || keys.IOPS > 0 {
		n += int64(stats.Throttled)
	}
	if keys.Full {
		n += int64(stats.Refused)
	}
	return n
}

// Damage describes the stored bytes that faults have changed; "" if none.
func (in *Injector) Damage() string {
	var all []string
	for _, f := range in.Begun {
		if f.Event.Has(spec.DamagesData) && len(f.Notes) > 0 {
			all = append(all, fmt.Sprintf("at %s, %s", f.From.Sub(history.Origin), strings.Join(f.Notes, ", ")))
		}
	}
	return strings.Join(all, "; ")
}
