package program

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Backlog is what the program has still to do, in offsets.
type Backlog struct {
	Unfetched   int64 // no running process has fetched them, and they are not committed
	Uncommitted int64 // fetched by a group, and not committed
	Consumes    bool  // it reads some topic, or is expected to
	Joining     bool  // one of its groups has not begun to read
}

// Backlog compares the program's positions with the ends of the topics that it reads.
func (c *Checker) Backlog(ctx context.Context, cl *kgo.Client) (b Backlog, err error) {
	c.mu.Lock()
	names := slices.DeleteFunc(c.usedTopics(), func(name string) bool { return !c.topics.named(name).fetched && !c.isSource(name) })
	for _, g := range c.ownGroups() {
		b.Joining = b.Joining || g.joined && len(g.partitions) == 0
	}
	c.mu.Unlock()
	b.Consumes = len(names) > 0 || b.Joining
	for _, name := range names {
		meta, err := describe(ctx, cl, name)
		var ends map[int32]int64
		if err == nil && meta != nil {
			ends, err = listOffsets(ctx, cl, meta, logEnd, readCommitted)
		}
		if err != nil {
			return b, fmt.Errorf("list the offsets of %s: %w", name, err)
		}
		c.addBacklog(&b, name, ends)
	}
	return b, nil
}

func (c *Checker) isSource(topic string) bool {
	return slices.ContainsFunc(c.work, func(w *workCheck) bool { return w.From == topic })
}

func (c *Checker) addBacklog(b *Backlog, name string, ends map[int32]int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var everyone []*client
	for _, p := range c.processes {
		for _, cl := range p.clients {
			everyone = append(everyone, cl)
		}
	}
	groups := slices.DeleteFunc(c.ownGroups(), func(g *group) bool { return !g.readsTopic(c.topics.named(name)) })
	for number, end := range ends {
		p := c.topics.partition(name, [16]byte{}, number)
		for _, g := range groups {
			if g.joined || g.consumes(p) { // a subscription is to the whole topic
				committed := max(0, g.partition(p).committed)
				position, dataEnd := runningPosition(g.members, p)
				b.Unfetched += max(0, end-max(committed, position))
				b.Uncommitted += max(0, dataEnd-committed)
			}
		}
		if position, _ := runningPosition(everyone, p); len(groups) == 0 && (position >= 0 || c.isSource(name) && !c.seen.shareGroups) {
			b.Unfetched += max(0, end-max(0, position))
		}
	}
}

func (g *group) readsTopic(t *topic) bool {
	for _, p := range t.partitions {
		if g.consumes(p) {
			return true
		}
	}
	return false
}

// runningPosition is how far a partition's reader has fetched it; -1 if it has none that runs. Of some clients, its reader
// is the one that began last: the others have lost the partition, with whatever they had prefetched.
func runningPosition(clients []*client, p *partition) (position, dataEnd int64) {
	position = -1
	var since uint64
	for _, cl := range clients {
		if u := cl.cursors[p]; u != nil && u.since > since {
			if since, position, dataEnd = u.since, u.position(), u.dataEnd; cl.process.ending != 0 {
				position, dataEnd = -1, 0
			}
		}
	}
	return position, dataEnd
}
