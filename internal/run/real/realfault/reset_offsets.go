package realfault

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// resetOffsets commits other offsets for a group once nobody is in it.
func (f *Outside) resetOffsets(e *plan.Event) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		var to kadm.Offsets
		return e.Change(), nil, f.Admin.Until(ctx, "reset_offsets "+e.Change(), func(ctx context.Context, _ *kadm.Metadata) (done bool, err error) {
			adm := kadm.NewClient(f.Admin.Client)
			keys := spec.As[spec.ResetOffsets](e.Action)
			if to == nil { // they are found once: a shift would add up
				if to, err = newOffsets(ctx, adm, e); err != nil {
					return false, err
				}
				to.Each(func(o kadm.Offset) {
					f.Journal.OffsetReset(keys.Group, f.Workload.Partition(o.Topic, o.Partition), o.At)
				})
			}
			err = adm.CommitAllOffsets(ctx, keys.Group, to)
			return err == nil, err
		})
	}
}

// newOffsets are where a group is to go on.
func newOffsets(ctx context.Context, adm *kadm.Client, e *plan.Event) (kadm.Offsets, error) {
	keys := spec.As[spec.ResetOffsets](e.Action)
	first, err := adm.ListStartOffsets(ctx, keys.Topics...)
	if err != nil {
		return nil, err
	}
	end, err := adm.ListEndOffsets(ctx, keys.Topics...)
	if err != nil {
		return nil, err
	}
	to := first
	switch {
	case keys.ToLatest:
		to = end
	case keys.ByDuration > 0:
		to, err = adm.ListOffsetsAfterMilli(ctx, time.Now().Add(-keys.ByDuration).UnixMilli(), keys.Topics...)
	}
	if err != nil {
		return nil, err
	}
	offsets := to.Offsets()
	if keys.ShiftBy != 0 {
		committed, err := adm.FetchOffsets(ctx, keys.Group)
		if err != nil {
			return nil, err
		}
		offsets = committed.Offsets()
		for topic, partitions := range offsets {
			for index, o := range partitions {
				low, _ := first.Lookup(topic, index)
				high, _ := end.Lookup(topic, index)
				o.At = min(max(o.At+keys.ShiftBy, low.Offset), high.Offset)
				partitions[index] = o
			}
		}
	}
	offsets.KeepFunc(func(o kadm.Offset) bool {
		return slices.Contains(keys.Topics, o.Topic) && (keys.Partition == "" || keys.Partition == fmt.Sprintf("%s/%d", o.Topic, o.Partition))
	})
	return offsets, nil
}
