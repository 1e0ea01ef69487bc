package program

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/extsort"
	"github.com/windtunnel/windtunnel/scenarios/internal/program/selector"
	"github.com/zeebo/xxh3"
)

// workCheck collects the source records and results of one Work.
type workCheck struct {
	Work
	sourcesWithoutID, resultsWithoutID int64
}

// workMax bounds the topics of which a program may list positions.
const workMax = 1000

var byValue, _ = selector.Parse("value")

func newWorkCheck(w Work) *workCheck {
	if w.In == (Selector{}) {
		if w.In = w.Match; w.Match.IsPosition() {
			w.In = byValue
		}
	}
	return &workCheck{Work: w}
}

// workEntry is a source record or a result, sorted so that all with the same id come together, results first.
type workEntry struct {
	id        uint64
	at        stored // of a listed position: that of the source record
	work      uint32
	partition uint32
	source    bool
	preview   preview // of the id
}

func compareWork(a, b workEntry) int {
	if a.work != b.work || a.id != b.id {
		return cmp.Or(cmp.Compare(a.work, b.work), cmp.Compare(a.id, b.id))
	}
	return cmp.Or(compareBools(a.source, b.source), cmp.Compare(a.partition, b.partition), cmp.Compare(a.at.offset, b.at.offset))
}

// positionID is the id of a record whose results are listed positions. Offsets stay below 2^40 in any test.
func positionID(p *partition, offset int64) uint64 { return uint64(p.index)<<40 ^ uint64(offset) }

// Processed records that the process has done the work for a record, outside Kafka. Without a Work for the topic, each
// of its records is then expected at least once.
func (p *Process) Processed(topic string, partition int32, offset int64) {
	c := p.checker
	c.mu.Lock()
	defer c.mu.Unlock()
	lists := func(w *workCheck) bool { return w.From == topic && w.To == "" }
	if !slices.ContainsFunc(c.work, lists) {
		if len(c.work) >= workMax || topic == "" {
			c.seen.undecoded++
			return
		}
		c.work = append(c.work, newWorkCheck(Work{From: topic}))
	}
	part := c.topics.partition(topic, [16]byte{}, partition)
	for i, w := range c.work {
		if lists(w) {
			c.results.Add(workEntry{work: uint32(i), id: positionID(part, offset), partition: part.index,
				at: stored{offset: offset, producer: record.EmptyProducerID}})
		}
	}
	c.seen.progress++
}

// read takes a record of the final read.
func (w *workCheck) read(into *extsort.Sorter[workEntry], index uint32, p *partition, r *record.Record, at stored) {
	e := workEntry{work: index, partition: p.index, at: at, source: p.topic.name == w.From}
	by, without := w.In, &w.resultsWithoutID
	switch {
	case e.source && w.To == "":
		e.id = positionID(p, at.offset)
		into.Add(e)
		return
	case e.source:
		by, without = w.Match, &w.sourcesWithoutID
	case p.topic.name != w.To:
		return
	}
	id, ok := by.ID(r, selector.Position{Topic: p.topic.name, Partition: p.number, Offset: at.offset})
	if !ok {
		*without++
		return
	}
	e.id, e.preview = xxh3.Hash(id), previewOf(id)
	into.Add(e)
}
