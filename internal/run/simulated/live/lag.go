package live

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/check/logread"
	"github.com/windtunnel/windtunnel/internal/check/program"
)

// lag is a partition in which a group has not committed a record.
type lag struct {
	program.Reading
	id     partitionID
	offset int64 // of the first such record
	end    int64
}

func (l lag) String() string {
	fetched := "has not fetched that record"
	if l.Fetched > l.offset {
		fetched = "has fetched that record and not committed it"
	}
	return fmt.Sprintf("group %s is at %s/%d offset %d, and the partition ends at %d: it %s",
		l.Group, l.Topic, l.Partition, l.offset, l.end, fetched)
}

// lags compares the committed offsets of some members' groups with the ends of their partitions. Only a committed record
// is lag: a transaction's marker and its aborted records are not.
func (c *Cluster) lags(ctx context.Context, cl *kgo.Client, members []program.Consumer, ends logEnds) (lags []lag, err error) {
	c.lock()
	now := c.ends()
	c.unlock()
	committed := map[string]kadm.OffsetResponses{}
	for _, r := range program.Readings(members) {
		if _, known := committed[r.Group]; !known {
			committed[r.Group], err = c.fetchOffsets(ctx, cl, r.Group)
			if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
				return nil, fmt.Errorf("fetch the offsets of group %s: %w", r.Group, err)
			}
		}
		l := lag{Reading: r, offset: max(0, r.Began)}
		if t := c.topic(r.Topic); t != nil {
			l.id = partitionID{t.Name, t.ID, r.Partition}
		}
		l.end = ends[l.id].highWatermark
		if o, has := committed[r.Group].Lookup(r.Topic, r.Partition); has && o.At >= 0 {
			l.offset, l.Commits = o.At, true
		}
		reader := &logread.Reader{Client: cl, Topic: r.Topic, Committed: true, Patience: fetchTimeout}
		stable := &logread.Range{Partition: r.Partition, Next: l.offset, End: l.end}
		if current, hasLeader := now[l.id]; hasLeader && current.lastStable < current.highWatermark {
			stable.End = min(l.end, current.lastStable)
		}
		err := readRange(ctx, reader, stable, func(first Record) error {
			l.offset = first.Offset
			return errFound
		})
		switch {
		case errors.Is(err, errFound) && l.offset < l.end:
			lags = append(lags, l)
		case !errors.Is(err, errFound) && err != nil:
			return nil, err
		}
	}
	return lags, nil
}

var errFound = errors.New("found")

// fetchOffsets asks again with a new client after a failure, because franz-go can keep to a coordinator that is down.
func (c *Cluster) fetchOffsets(ctx context.Context, cl *kgo.Client, group string) (kadm.OffsetResponses, error) {
	offsets, err := kadm.NewClient(cl).FetchOffsets(ctx, group)
	if err == nil || errors.Is(err, kerr.GroupIDNotFound) {
		return offsets, err
	}
	fresh, err := c.newClient()
	if err != nil {
		return nil, err
	}
	defer fresh.Close()
	return kadm.NewClient(fresh).FetchOffsets(ctx, group)
}
