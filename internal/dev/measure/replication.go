package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

// replicated returns the shapes that a second broker copies. Their one producer waits for the follower, so the follower
// receives each batch in a response of its own. They have one rate, for the reason that clientForms gives.
func replicated() []shape {
	form := func(name string, partitions, batches, recordBytes int) shape {
		return shape{name: name, rate: 250, oneLane: true, partitions: partitions, batches: batches, records: 1, recordBytes: recordBytes}
	}
	return []shape{
		form("copied-requests", 1, 1, 100), form("copied-partitions", 12, 12, 100), form("copied-idle-partitions", 60, 1, 100),
		form("copied-bytes", 1, 1, 200_000), form("copied-mixed", 16, 4, 10_000),
	}
}

// followerUse is what the follower did during a run.
type followerUse struct {
	Amounts   amounts       `json:"amounts"`
	Fetcher   time.Duration `json:"fetcher"` // the time of its fetcher thread
	Allocated int64         `json:"allocated"`
}

func (b *bench) measureReplication(ctx context.Context) error {
	if err := b.warmFollower(ctx); err != nil {
		return err
	}
	return inRounds(b, replicated(), func(s shape) (*observation, error) { return b.observeFollower(ctx, s, 1) })
}

// warmFollower starts the second broker and warms up its JIT, unless that broker runs already.
func (b *bench) warmFollower(ctx context.Context) (err error) {
	if b.follower != nil {
		return nil
	}
	o := b.probe(followerName).brokerOptions([]string{"-Xms1G", "-Xmx1G", "-XX:+AlwaysPreTouch"})
	o.Properties["replica.fetch.backoff.ms"] = "50" // the follower may learn of a new topic before the leader
	if b.follower, err = b.broker.StartFollower(ctx, b.kafka, filepath.Join(b.dir, followerName), o); err != nil {
		return err
	}
	for i, s := range replicated() {
		d := b.warmUp
		if i == 0 { // the follower's JVM is cold
			d *= 5
		}
		if err := b.withFollowedTopic(ctx, s, func(t *shapeTopic) error { return b.warm(ctx, s.name, d, t, s.warmUpPace()) }); err != nil {
			return err
		}
	}
	return nil
}

// withFollowedTopic deletes the topic after its use, because each fetch of a follower is about all topics that it copies.
func (b *bench) withFollowedTopic(ctx context.Context, s shape, use func(*shapeTopic) error) error {
	t := newShapeTopic(s, fmt.Sprintf("%s-%d", s.name, time.Now().UnixMilli()))
	if err := b.broker.CreateFollowedTopic(ctx, t.topic, len(t.ends)); err != nil {
		return err
	}
	l := startLoad(ctx, b.broker, t, 1)
	started := b.follower.Await(l.Context, "wait for the follower", func() error {
		if l.take()[cpucost.Append] == 0 {
			return errors.New("it has copied no batch")
		}
		return nil
	})
	if err := errors.Join(started, l.Stop()); err != nil {
		return err
	}
	if err := use(t); err != nil {
		return err
	}
	_, err := b.broker.Admin.DeleteTopic(ctx, t.topic)
	return err
}

func (b *bench) observeFollower(ctx context.Context, s shape, pace int) (o *observation, err error) {
	err = b.withFollowedTopic(ctx, s, func(t *shapeTopic) (err error) {
		o, err = b.observe(startLoad(ctx, b.broker, t, pace), timing{shapeSettle, b.window})
		return err
	})
	if err != nil {
		return nil, err
	}
	fetches := o.leader.FollowerFetches
	o.Follower = &followerUse{
		Amounts: amounts{
			cpucost.FollowerFetch: fetches, cpucost.FollowerWatched: fetches * float64(s.partitions),
			cpucost.Copy: o.leader.Appends, cpucost.KiBCopied: o.leader.BytesIn / 1024,
		},
		Fetcher: o.used[b.follower.Process.Pid].of("ReplicaFetcher"), Allocated: o.follower.Allocated,
	}
	if o.Follower.Fetcher == 0 {
		return nil, errors.New("the follower has no thread ReplicaFetcher")
	}
	return o, nil
}

// leaderRatio divides the time that a follower added to its leader by the time that the costs give for a consumer whose
// fetches are the same, and all wait. idleCores is what the leader uses without any request.
func leaderRatio(runs []run, costs cpucost.Costs, idleCores float64) float64 {
	var ratios []float64
	for _, r := range runs {
		f := r.Follower.Amounts
		asConsumer := amounts{
			cpucost.Request: f[cpucost.FollowerFetch], cpucost.Fetch: f[cpucost.FollowerFetch], cpucost.Watched: f[cpucost.FollowerWatched],
			cpucost.Woken: f[cpucost.FollowerWatched], cpucost.Read: f[cpucost.Copy], cpucost.KiBOut: f[cpucost.KiBCopied],
		}
		added := float64(r.CPU.Total()) - idleCores*float64(r.Elapsed) - r.Amounts.cost(costs)
		ratios = append(ratios, added/asConsumer.cost(costs))
	}
	return harness.Median(ratios)
}

// cost is in nanoseconds.
func (a amounts) cost(costs cpucost.Costs) (total float64) {
	for term, amount := range a {
		total += amount * float64(costs[term].Total())
	}
	return total
}
