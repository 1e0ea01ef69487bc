package franzload

import (
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// pills are the records that no consumer can deserialize: of each partition and event the first that
// one comes to behind what was there before.
type pills struct {
	mu   sync.Mutex
	list []pill
}

type pill struct {
	lin.Partition
	from, at int64 // at is -1 until somebody has come to it
}

func (p *pills) is(tp lin.Partition, offset int64) (yes bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.list {
		x := &p.list[i]
		if x.Partition == tp && x.at < 0 && offset >= x.from {
			x.at = offset
		}
		yes = yes || x.Partition == tp && x.at == offset
	}
	return yes
}

// Poison makes the first record of a partition from an offset on a poison pill.
func (l *Library) Poison(p lin.Partition, from int64) {
	l.pills.mu.Lock()
	defer l.pills.mu.Unlock()
	l.pills.list = append(l.pills.list, pill{p, from, -1})
}

// stumbles cuts what a poll has returned off at a poison pill, at which KafkaConsumer would throw in the
// next one: nothing behind it is given to the application, or committed.
func (l *Library) stumbles(group *spec.Consumer, fetches kgo.Fetches) (at map[string]map[int32]kgo.EpochOffset) {
	if group.Share || group.OnPoisonPill == "skip" {
		return nil
	}
	at = map[string]map[int32]kgo.EpochOffset{}
	for _, f := range fetches {
		for t := range f.Topics {
			for p := range f.Topics[t].Partitions {
				part, topic := &f.Topics[t].Partitions[p], f.Topics[t].Topic
				for i, r := range part.Records {
					if l.pills.is(l.Partition(topic, part.Partition), r.Offset) {
						if at[topic] == nil {
							at[topic] = map[int32]kgo.EpochOffset{}
						}
						at[topic][part.Partition] = kgo.EpochOffset{Epoch: r.LeaderEpoch, Offset: r.Offset}
						part.Records = part.Records[:i]
						break
					}
				}
			}
		}
	}
	return at
}
