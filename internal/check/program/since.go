package program

import "github.com/windtunnel/windtunnel/internal/system/extsort"

// Earlier is how far a partition had got before the checker saw its first frame.
type Earlier struct {
	Stored  int64 // its end offset
	Fetched int64 // the offset up to which a client had fetched it
}

// IgnoreEarlierWork keeps the work of an earlier use of the cluster out of the check: the results that were already
// stored, and the source records that were already fetched, unless the program has fetched them again. It is called
// between ReadCluster and Finish.
func (c *Checker) IgnoreEarlierWork(earlier map[TopicPartition]Earlier) {
	c.mu.Lock()
	defer c.mu.Unlock()
	floors := make([]Earlier, len(c.topics.partitions))
	for i, p := range c.topics.partitions {
		floors[i] = earlier[TopicPartition{p.topic.name, p.number}]
	}
	for _, process := range c.processes {
		for _, cl := range process.clients {
			for p, u := range cl.cursors {
				for _, fetched := range u.spans {
					floors[p.index].Fetched = min(floors[p.index].Fetched, fetched.from)
				}
			}
		}
	}
	kept := extsort.New(compareWork, extsort.Options{})
	for e := range c.results.Sorted() {
		floor := floors[e.partition].Stored
		if e.source || c.work[e.work].To == "" {
			floor = floors[e.partition].Fetched
		}
		if e.isAttempt || e.at.offset >= floor {
			kept.Add(e)
		}
	}
	if c.results.Err() != nil {
		kept.Close() // Finish reports the error
		return
	}
	c.results.Close()
	c.results = kept
}
