package realfault

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
)

// resetOffsets commits other offsets for a group once nobody is in it.
func (f *Injector) resetOffsets(e *plan.Event) action {
	return func(ctx context.Context) (string, func() error, error) {
		var to kadm.Offsets
		return e.Change(), nil, f.Admin.Until(ctx, "reset_offsets "+e.Change(), func(ctx context.Context, _ *kadm.Metadata) (done bool, err error) {
			adm := kadm.NewClient(f.Admin.Client)
			if to == nil { // they are found once: a shift would add up
				if to, err = newOffsets(ctx, adm, e); err != nil {
					return false, err
				}
				to.Each(func(o kadm.Offset) { f.Journal.OffsetReset(e.Group, f.Workload.Partition(o.Topic, o.Partition), o.At) })
			}
			err = adm.CommitAllOffsets(ctx, e.Group, to)
			return err == nil, err
		})
	}
}

// newOffsets are where a group is to go on.
func newOffsets(ctx context.Context, adm *kadm.Client, e *plan.Event) (kadm.Offsets, error) {
	first, err := adm.ListStartOffsets(ctx, e.Topics...)
	if err != nil {
		return nil, err
	}
	end, err := adm.ListEndOffsets(ctx, e.Topics...)
	if err != nil {
		return nil, err
	}
	to := first
	switch {
	case e.ToLatest:
		to = end
	case e.ByDuration > 0:
		to, err = adm.ListOffsetsAfterMilli(ctx, time.Now().Add(-e.ByDuration).UnixMilli(), e.Topics...)
	}
	if err != nil {
		return nil, err
	}
	offsets := to.Offsets()
	if e.ShiftBy != 0 {
		committed, err := adm.FetchOffsets(ctx, e.Group)
		if err != nil {
			return nil, err
		}
		offsets = committed.Offsets()
		for topic, partitions := range offsets {
			for index, o := range partitions {
				low, _ := first.Lookup(topic, index)
				high, _ := end.Lookup(topic, index)
				o.At = min(max(o.At+e.ShiftBy, low.Offset), high.Offset)
				partitions[index] = o
			}
		}
	}
	offsets.KeepFunc(func(o kadm.Offset) bool {
		return slices.Contains(e.Topics, o.Topic) && (e.Partition == "" || e.Partition == fmt.Sprintf("%s/%d", o.Topic, o.Partition))
	})
	return offsets, nil
}
