package crosscluster

// Fate says why records did not get from one cluster to the next.
type Fate uint8

// The fates.
const (
	NotCopiedYet  Fate = iota + 1
	Undiscovered       // they are in a partition that was added later, and that the mirror has never read
	Jumped             // auto.offset.reset has moved the mirror past them
	CopiesGone         // all replicas of their copies are down for good
	CopiesLost         // the mirror has passed them, and its target lacks them
	OriginalsLost      // the cluster that acknowledged them has lost them
)

// Obstacle is the place at which most of some missing records have stopped. It is zero if no mirror was meant to copy them.
type Obstacle struct {
	Fate   Fate
	Mirror *Mirror
	Count  int64
}

// obstacleOf follows records through every mirror, so that in a chain it names the mirror that had them and did not pass them on.
func (t *Tracker) obstacleOf(records set) (worst Obstacle) {
	for _, m := range t.Mirrors {
		var counts [OriginalsLost + 1]int64
		for _, f := range m.flows {
			stored := f.source.contents(everything)
			counts[OriginalsLost] += records.and(f.source.acked).without(stored).count()
			rest := records.and(stored).without(f.target.remains())
			take := func(fate Fate, some set) {
				counts[fate] += rest.and(some).count()
				rest = rest.without(some)
			}
			take(CopiesGone, f.target.contents(everything))
			take(Jumped, f.jumped)
			take(CopiesLost, f.source.contents(span{0, m.flow(f.source.at).position()}))
			if at := f.source.at; f.readEnd == 0 && m.Stopped == "" && int64(at.Index) >= m.Source.Topics[at.Topic].Partitions {
				take(Undiscovered, rest)
			}
			take(NotCopiedYet, rest)
		}
		for fate, count := range counts {
			if count > worst.Count {
				worst = Obstacle{Fate: Fate(fate), Mirror: m, Count: count}
			}
		}
	}
	return worst
}
