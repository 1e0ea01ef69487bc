package sim

// Reschedule must follow calls, made between two steps, that change when a timeline or the network acts next.
// Timelines that act in their turn need not call it.
func (w *World) Reschedule() {
	for i, t := range w.cfg.Timelines {
		w.queue.set(w.sourceTimeline(i), t.Next())
	}
	w.networkMoved()
}
