package history

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	// NamedKeysMax is how many keys a report names for some consecutive records.
	NamedKeysMax = 3
	// PlacesMax is how many places a report names for one harm.
	PlacesMax = 100
	// notesMax is how many batches a ring of notes holds.
	notesMax = 1 << 14
)

// batchNote is what a report says about a batch that was harmed. The checkers keep neither keys nor times.
type batchNote struct {
	id        lin.BatchID
	partition lin.Partition
	base      int64 // -1 if it is not known
	due       clock.Instant
	count     int32
	keyCount  int32
	keys      [NamedKeysMax]int64
}

// noteRing holds the newest notes.
type noteRing struct {
	notes []batchNote
	added int
}

func (r *noteRing) add(n *batchNote) {
	if len(r.notes) < notesMax {
		r.notes = append(r.notes, *n)
	} else {
		r.notes[r.added%notesMax] = *n
	}
	r.added++
}

// batchNotes keeps the notes of the batches that can still turn out to be harmed, in bounded memory.
type batchNotes struct {
	newest noteRing
	// retried has the batches that were sent more than once. Only the final read may find their second copy.
	retried noteRing
	harmed  map[lin.BatchID]batchNote
}

// noteOutcome keeps a note of a batch that was acknowledged or given up.
func (h *History) noteOutcome(b *Batch, base int64) {
	if len(b.Due) == 0 {
		return
	}
	n := batchNote{id: b.ID, partition: b.Partition, base: base, due: b.Due[0].At, count: b.Count}
	n.keyCount = int32(copy(n.keys[:], b.FirstKeys))
	h.notes.newest.add(&n)
	if b.Retried {
		h.notes.retried.add(&n)
	}
	if h.notes.newest.added%(notesMax/4) == 0 {
		h.keepNotesOfHarms()
	}
}

// keepNotesOfHarms saves the notes of the harmed batches before the rings overwrite them.
func (h *History) keepNotesOfHarms() {
	harms := h.Checkers.Log.Current().Harms()
	if h.notes.harmed == nil {
		h.notes.harmed = map[lin.BatchID]batchNote{}
	}
	wanted := map[lin.BatchID]bool{}
	for _, harm := range harms {
		if _, isKept := h.notes.harmed[harm.Batch]; !isKept && harm.Batch != 0 {
			wanted[harm.Batch] = true
			h.notes.harmed[harm.Batch] = batchNote{} // so that a batch which is too old is looked for only once
		}
	}
	if len(wanted) == 0 {
		return
	}
	for _, ring := range []*noteRing{&h.notes.retried, &h.notes.newest} {
		for _, n := range ring.notes {
			if wanted[n.id] {
				h.notes.harmed[n.id] = n
			}
		}
	}
}

// PlacesOf names the first records that have suffered a kind of harm. Call it after the log's checker has finished.
func (h *History) PlacesOf(kind lin.Kind) (places []reports.Place) {
	h.keepNotesOfHarms()
	harms := slices.DeleteFunc(slices.Clone(h.Checkers.Log.Current().Harms()), func(harm lin.Harm) bool { return harm.Kind != kind })
	slices.SortFunc(harms, func(a, b lin.Harm) int {
		return cmp.Or(cmp.Compare(a.Partition.Topic, b.Partition.Topic), cmp.Compare(a.Partition.Index, b.Partition.Index),
			cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Batch, b.Batch), cmp.Compare(a.Event, b.Event))
	})
	for _, harm := range slices.Compact(harms) {
		place := reports.Place{Partition: h.Plan.Qualified(h.Name(harm.Partition)), Offset: harm.Offset, Records: harm.Records}
		place.AtSeconds = new(Seconds(h.TimeOf(harm.Event)))
		if n := h.notes.harmed[harm.Batch]; n.id != 0 {
			n.describe(&place, 0)
		}
		places = joinPlace(places, place)
	}
	return places[:min(len(places), PlacesMax)]
}

// PlaceAt names the records at some offsets.
func (h *History) PlaceAt(at lin.Partition, offsets Offsets) reports.Place {
	place := reports.Place{Partition: h.Plan.Qualified(h.Name(at)), Offset: offsets.From, Records: offsets.To - offsets.From}
	var notes []batchNote
	for _, n := range h.notes.newest.notes {
		if n.partition == at && n.base >= 0 && offsets.overlap(Offsets{n.base, n.base + int64(n.count)}) > 0 {
			notes = append(notes, n)
		}
	}
	slices.SortStableFunc(notes, func(a, b batchNote) int { return cmp.Compare(a.base, b.base) })
	if len(notes) == 0 || notes[0].base > offsets.From { // the first records are too old
		return place
	}
	for _, n := range notes[:min(len(notes), NamedKeysMax)] {
		n.describe(&place, max(0, offsets.From-n.base))
	}
	return place
}

// describe adds to a place the keys of the batch's records from an index on, and the time of the first.
func (n *batchNote) describe(place *reports.Place, first int64) {
	if place.SentSeconds == nil {
		place.SentSeconds = new(Seconds(n.due))
	}
	addKeys(place, n.keys[min(first, int64(n.keyCount)):n.keyCount])
}

func addKeys(place *reports.Place, keys []int64) {
	room := int(min(NamedKeysMax, place.Records)) - len(place.Keys)
	place.Keys = append(place.Keys, keys[:min(len(keys), max(room, 0))]...)
}

// joinPlace appends a place, or extends the last one if the new records follow it.
func joinPlace(places []reports.Place, place reports.Place) []reports.Place {
	if len(places) == 0 {
		return append(places, place)
	}
	last := &places[len(places)-1]
	follows := last.Offset >= 0 && place.Offset == last.Offset+last.Records || last.Offset < 0 && place.Offset < 0
	if last.Partition != place.Partition || !follows {
		return append(places, place)
	}
	last.Records += place.Records
	addKeys(last, place.Keys)
	return places
}
