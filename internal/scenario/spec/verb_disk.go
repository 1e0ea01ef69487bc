package spec

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// DiskFault is the fault disk.
type DiskFault struct {
	Latency   time.Duration `key:"latency" need:"one" default:"0s" min:"0s" max:"1m" doc:"added to every operation."`
	Bandwidth Bandwidth     `key:"bandwidth" need:"one" default:"0bit" doc:"the device's throughput during the fault, such as 10MB/s; 0bit leaves it unchanged."`
	IOPS      int64         `key:"iops" need:"one" default:"0" min:"0" max:"10000000" doc:"operations a second while the fault lasts; 0 leaves them as they are."`
	Full      bool          `key:"full" need:"one" default:"false" doc:"writes fail with ENOSPC."`
	Error     PPM           `key:"error" need:"one" default:"0%" doc:"share of operations that fail with EIO."`
	BitFlip   int64         `key:"bitflip" need:"one" once:"yes" default:"0" min:"0" max:"1000" doc:"bits to flip in segments that are on disk, each in one drawn from the seed."`
	Truncate  Size          `key:"truncate" need:"one" once:"yes" default:"0B" max:"1GiB" doc:"bytes to cut off the newest segment of one partition, drawn from the seed."`
	Lose      bool          `key:"lose" need:"one" once:"yes" default:"false" doc:"the disk is replaced by an empty one. An earlier event must have taken the node down."`

	Restart bool `key:"restart" default:"false" doc:"with full or error: brokers with several disks restart when the fault ends."`
}

func init() {
	defineVerb(&DiskFault{}, Verb{
		Name: "disk", noun: "disk fault", lasts: optional, target: required, targets: AtZones | AtNodes | AtDisks,
		Odds:    Odds{Scopes: Budgeted | Unrestricted, Weight: 2, Aims: AtNodes},
		Example: "{ at: 10s, for: 8s, fault: disk, target: { leader_of: orders/0 }, latency: 250ms }",
		doc: "Disks are slow, throttled, full or faulty for a while, or damaged once. " +
			"A target without the key disk hits all disks of its nodes.",
	})
}

func (d *DiskFault) traits(e *Event) Trait {
	return when(e.For > 0, NeedsProcess) |
		when(d.Latency > 0, DelaysDisk) |
		when(d.Bandwidth > 0 || d.IOPS > 0, ThrottlesDisk|SlowsCleaners|LimitsCapacity) |
		when(d.Full, HaltsBroker) |
		when(d.Error > 0, HaltsBroker|FailsSyncs) |
		when(d.BitFlip > 0 || d.Truncate > 0, DamagesData) |
		when(d.Lose, ReplacesDisk)
}

func (d *DiskFault) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	lasting := d.Latency > 0 || d.Bandwidth > 0 || d.IOPS > 0 || d.Full || d.Error > 0
	once := d.BitFlip > 0 || d.Truncate > 0 || d.Lose
	switch {
	case lasting && once:
		return l.Refuse(path, "latency, full and error have a duration; bitflip, truncate and lose happen once: write two events")
	case !lasting && !once:
		return l.Refuse(path, "disk does nothing: every option is zero or false")
	case lasting && e.For == 0:
		return l.Refuse(path, "a slow, full or faulty disk needs the key \"for\"")
	case once && e.For > 0:
		return l.Refuse(path+"/for", "bitflip, truncate and lose happen once and do not take the key \"for\"")
	case d.Bandwidth > 0 && d.Bandwidth.BytesPerSecond() < 1000:
		return l.Refuse(path+"/bandwidth", "a throttled disk's bandwidth must be at least 1kB/s", "1kB")
	case d.Restart && !d.Full && d.Error == 0:
		return l.Refuse(path+"/restart", "restart needs full or error: nothing else takes a log directory offline")
	case d.Lose:
		return l.checkDown(s, e, path, "lose")
	}
	return nil
}

func (d *DiskFault) scale(n Scale) {
	divide(&d.Bandwidth, n, 1)
	divide(&d.IOPS, n, 1)
	divide(&d.Truncate, n, 1)
}

func (d *DiskFault) draw(g *Generator, e *Event) bool {
	switch {
	case g.freely("damage", 40):
		d.drawDamage(g, e)
	case g.freely("errors", 33):
		d.Error = PPM(g.number("disk error", 1, 100)) * 10_000
	case g.chance("full", 25):
		d.Full = true
	default:
		d.Latency = harsh[time.Duration](g, "disk latency", 1, 50, 200, 500, 2000) * time.Millisecond
	}
	if g.Scenario.hasSeveralDisks() {
		d.Restart = d.Full || d.Error > 0
		if !e.has(DamagesData) && g.chance("one disk", 70) {
			g.drawDisk(e)
		}
	}
	return true
}

// drawDamage hits a broker that holds records. A quorum that has lost its own log has lost the cluster, and no
// configuration promises anything about that.
func (d *DiskFault) drawDamage(g *Generator, e *Event) {
	topic := g.Scenario.Topic(g.Scenario.Workload.Producers[0].Topic)
	e.Target = Target{Kind: TargetLeaderOf, Topic: topic.Name, Partition: int32(g.Dice.Below("partition", topic.Partitions))}
	e.For = 0
	if g.chance("truncate", 50) {
		d.Truncate = Size(g.number("bytes", 1, 4096))
	} else {
		d.BitFlip = g.number("bits", 1, 3)
	}
}

func (d *DiskFault) follow(g *Generator, e, earlier *Event) bool {
	d.Lose = true
	return g.whileDown(e, earlier)
}

// whileDown sometimes aims an event at the brokers that an earlier one names and takes down, halfway through it.
func (g *Generator) whileDown(e, earlier *Event) bool {
	e.At = earlier.At + earlier.For/2
	named := g.Scenario.nodesOf(&earlier.Target)
	e.Target = namedNodes(slices.DeleteFunc(g.nodes(brokers), func(name string) bool { return !slices.Contains(named, name) })...)
	return earlier.TakesDown() && earlier.For > time.Second && len(e.Target.Nodes) > 0 && g.chance("replace the disk", 30)
}

func (d *DiskFault) likelyHits(f *forecast, e *Event) bool {
	const errorMin = 100_000
	switch {
	case d.Lose:
		return true
	case e.has(DamagesData):
		hasWritten := func(p Producer) bool { return p.Topic == e.Target.Topic && p.StartAt+trafficGap <= e.At }
		return slices.ContainsFunc(f.Workload.Producers, hasWritten)
	case d.Error > 0 && d.Error < errorMin && e.For < 4*trafficGap:
		return false
	}
	return e.For >= trafficGap && f.carriesLoad() && f.storesRecords(&e.Target)
}
