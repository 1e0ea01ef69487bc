package journal

import (
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

// terms are the leader epochs in which brokers have led partitions, as each of them says itself: a
// leader remembers which member holds which record of a share group for as long as it believes that it leads.
type terms map[ledBy][]term

type ledBy struct {
	broker int32
	at     lin.Partition
}

// term is a leader epoch, which the broker has named at from and at to, and so all the time between: epochs only grow.
type term struct {
	epoch    int32
	from, to time.Duration
}

// Leadership is a broker's own statement that it leads a partition.
type Leadership struct {
	Broker, Epoch       int32
	Partition           lin.Partition
	Requested, Answered time.Duration
}

// Leads records such a statement.
func (j *Journal) Leads(l Leadership) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.terms.add(l)
}

func (t terms) add(l Leadership) {
	key := ledBy{l.Broker, l.Partition}
	if n := len(t[key]); n > 0 && t[key][n-1].epoch == l.Epoch {
		t[key][n-1].to = l.Requested
		return
	}
	t[key] = append(t[key], term{l.Epoch, l.Answered, l.Requested})
}

// of is the epoch in which a broker has led a partition through all of a span; -1 if it may not have.
func (t terms) of(broker int32, p lin.Partition, from, to time.Duration) int32 {
	for _, x := range t[ledBy{broker, p}] {
		if x.from <= from && to <= x.to {
			return x.epoch
		}
	}
	return -1
}
