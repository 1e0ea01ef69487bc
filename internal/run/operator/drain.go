package operator

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// DiskDrain moves all replicas out of one log directory of some brokers, one broker after the other (KIP-113).
type DiskDrain struct {
	Brokers []int32 // those whose directory is not empty yet; at least one
	Disk    int     // the directory's place among those of its broker, counted from 0; shorter paths come first, and then lower ones
	// IsRetired reports whether an operator has shut a broker down for good. No response tells that from a crash.
	IsRetired func(broker int32) bool

	moves    *kmsg.AlterReplicaLogDirsRequest // nil: describe the directories next
	hasMoved bool
}

type replica struct {
	topic string
	index int32
}

// Next implements Script.
func (d *DiskDrain) Next() Request {
	if d.moves != nil {
		return Request{d.moves, d.Brokers[0]}
	}
	return Request{kmsg.NewPtrDescribeLogDirsRequest(), d.Brokers[0]}
}

// Handle implements Script. It ignores the response to the moves, because the next description shows which of them have begun.
func (d *DiskDrain) Handle(resp kmsg.Response) (bool, error) {
	d.moves = nil
	described, isDescription := resp.(*kmsg.DescribeLogDirsResponse)
	if !isDescription {
		if d.IsRetired(d.Brokers[0]) {
			return d.nextBroker(fmt.Sprintf("broker %d had been decommissioned", d.Brokers[0]))
		}
		return false, nil
	}
	if isDescribed, err := outcome(described.ErrorCode, "describe the log directories"); !isDescribed {
		return false, err
	}
	dirs, name := described.Dirs, fmt.Sprintf("disk %d of broker %d", d.Disk, d.Brokers[0])
	slices.SortFunc(dirs, func(a, b kmsg.DescribeLogDirsResponseDir) int { // Kafka lists them in the order of a hash
		return cmp.Or(cmp.Compare(len(a.Dir), len(b.Dir)), cmp.Compare(a.Dir, b.Dir))
	})
	switch {
	case d.Disk >= len(dirs):
		return false, NoEffect("there was no " + name)
	case dirs[d.Disk].ErrorCode != 0:
		return false, NoEffect(name + " was offline")
	case len(replicasIn(&dirs[d.Disk], false)) > 0:
		return false, d.planMoves(dirs, name)
	}
	return d.nextBroker(name + " had no replica")
}

// nextBroker ends the work on a broker that has nothing left to move, for a reason.
func (d *DiskDrain) nextBroker(why string) (isComplete bool, err error) {
	d.Brokers = d.Brokers[1:]
	if len(d.Brokers) == 0 && !d.hasMoved {
		return false, NoEffect(why)
	}
	return len(d.Brokers) == 0, nil
}

// planMoves gives each replica that is not moving yet to the other directory with the fewest replicas.
func (d *DiskDrain) planMoves(dirs []kmsg.DescribeLogDirsResponseDir, name string) error {
	type target struct {
		moves    kmsg.AlterReplicaLogDirsRequestDir
		replicas int
	}
	var targets []*target
	idle := replicasIn(&dirs[d.Disk], false)
	for i := range dirs {
		if dir := &dirs[i]; i != d.Disk && dir.ErrorCode == 0 {
			arriving := replicasIn(dir, true)
			idle = lists.Without(idle, arriving)
			targets = append(targets, &target{kmsg.AlterReplicaLogDirsRequestDir{Dir: dir.Dir}, len(replicasIn(dir, false)) + len(arriving)})
		}
	}
	if len(targets) == 0 {
		return NoEffect(name + " was the only one that was online")
	}
	for _, r := range idle {
		t := slices.MinFunc(targets, func(a, b *target) int { return a.replicas - b.replicas })
		t.moves.Topics = append(t.moves.Topics, kmsg.AlterReplicaLogDirsRequestDirTopic{Topic: r.topic, Partitions: []int32{r.index}})
		t.replicas++
	}
	if len(idle) > 0 {
		d.moves, d.hasMoved = kmsg.NewPtrAlterReplicaLogDirsRequest(), true
		for _, t := range targets {
			d.moves.Dirs = append(d.moves.Dirs, t.moves)
		}
	}
	return nil
}

// replicasIn returns the present or the future replicas of a directory.
func replicasIn(dir *kmsg.DescribeLogDirsResponseDir, future bool) (replicas []replica) {
	for _, t := range dir.Topics {
		for _, p := range t.Partitions {
			if p.IsFuture == future {
				replicas = append(replicas, replica{t.Topic, p.Partition})
			}
		}
	}
	return replicas
}

// Pending implements Script.
func (d *DiskDrain) Pending() string {
	return fmt.Sprintf("disk %d of the brokers %v still had replicas", d.Disk, d.Brokers)
}
