package program

// requeues is about a source record that the program has put back into its own input, to try it again later. The record and
// its copies together are owed the results of one record.
type requeues struct {
	sent, stored int64 // the program's attempts to write a copy, and the source records with the id
	// current is the copy that the program would still get, or else the newest.
	original, current workEntry
}

func (w *pairing) addRequeued(q *requeues, e *workEntry) {
	if q.stored++; q.stored == 1 {
		q.original, q.current = *e, *e
		return
	}
	if e.millis < q.original.millis {
		q.original = *e
	}
	isPending := func(e *workEntry) bool { return !w.committed(w.topics.partitions[e.partition], e.at.offset) }
	if isPending(e) || !isPending(&q.current) && e.millis >= q.current.millis {
		q.current = *e
	}
}

func (w *pairing) closeRequeued(g *sameID) {
	q := &g.requeues
	if q.stored == 0 {
		return
	}
	w.addSource(g, &q.current)
	g.first = q.original // the order of the results is compared with that of the input
	w.counts[g.key.work].sharedIDs += max(0, q.stored-q.sent-1)
}
