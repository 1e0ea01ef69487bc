package streams

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
)

// Offsets are how far a member has read the states of tasks, and where these end: sums over the
// changelogs of each.
type Offsets struct {
	offsets, ends map[assignor.Task]int64
}

// updated takes in what a heartbeat tells; nil for what has not changed.
func (o *Offsets) updated(offsets, ends []kmsg.TaskOffset) (*Offsets, *modern.Error) {
	next := new(Offsets)
	if o != nil {
		*next = *o
	}
	for _, part := range [...]struct {
		told []kmsg.TaskOffset
		into *map[assignor.Task]int64
	}{{offsets, &next.offsets}, {ends, &next.ends}} {
		if part.told == nil {
			continue
		}
		*part.into = make(map[assignor.Task]int64, len(part.told))
		for _, at := range part.told {
			t := assignor.Task{Subtopology: at.SubtopologyID, Partition: at.Partition}
			if _, twice := (*part.into)[t]; twice {
				return nil, modern.Refuse(kerr.InvalidRequest, "Task offsets contain a duplicate entry for subtopology %s and partition %d.", t.Subtopology, t.Partition)
			}
			(*part.into)[t] = at.Offset
		}
	}
	return next, nil
}

// Describe returns both as descriptions have them.
func (o *Offsets) Describe() (offsets, ends []kmsg.TaskOffset) {
	if o == nil {
		return nil, nil
	}
	return describeOffsets(o.offsets), describeOffsets(o.ends)
}

func describeOffsets(of map[assignor.Task]int64) (list []kmsg.TaskOffset) {
	for _, t := range slices.SortedFunc(maps.Keys(of), assignor.Task.Compare) { //lint:maporder sorted here
		list = append(list, kmsg.TaskOffset{SubtopologyID: t.Subtopology, Partition: t.Partition, Offset: of[t]})
	}
	return list
}
