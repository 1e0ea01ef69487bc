package program

import (
	"bytes"
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/selector"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/extsort"
)

// workCheck collects the source records and results of one Work.
type workCheck struct {
	Work
	outputs                    []Output // To and Others
	resultsWithoutID           int64
	sourcesWithoutValue        int64 // of an aggregate
	withResult                 int64 // ids that have a source record and a result
	sourceSample, resultSample sample
	malformed                  tally // the source records without an id
	plantedMalformed           int64 // source records with spec.MalformedHeader
	flows                      map[*topic]*flow
}

// workMax bounds the topics of which a program may list positions.
const workMax = 1000

var (
	byValue, _ = selector.Parse("value")
	byKey, _   = selector.Parse("key")
)

func newWorkCheck(w Work) *workCheck {
	if w.MaxResults == 0 {
		w.MinResults, w.MaxResults = 1, 1
	}
	usual := w.Match
	switch {
	case w.Aggregate != "":
		usual = byKey
	case w.Match.IsPosition():
		usual = byValue
	}
	w.In, w.Of, w.Value = cmp.Or(w.In, usual), cmp.Or(w.Of, byValue), cmp.Or(w.Value, byValue)
	check := &workCheck{Work: w, flows: map[*topic]*flow{}}
	if w.To != "" {
		check.outputs = []Output{{w.To, w.In}}
	}
	for _, other := range w.Others {
		check.outputs = append(check.outputs, Output{other.Topic, cmp.Or(other.In, usual)})
	}
	return check
}

// targets names the topics of the results.
func (w *workCheck) targets() string {
	var names []string
	for _, o := range w.outputs {
		names = append(names, o.Topic)
	}
	return strings.Join(names, " or ")
}

// topics lists the source and the topics of the results.
func (w *workCheck) topics() []string {
	names := []string{w.From}
	for _, o := range w.outputs {
		names = append(names, o.Topic)
	}
	return names
}

// outputOf is the index of a topic among the outputs, or -1.
func (w *workCheck) outputOf(topic string) int {
	return slices.IndexFunc(w.outputs, func(o Output) bool { return o.Topic == topic })
}

// needsIDs reports whether source records without an id leave the work undecided.
func (w *workCheck) needsIDs() bool {
	return w.malformed.count > 0 && !w.SkipWithoutID && w.MinResults > 0
}

// workEntry is a source record, a stored result or an attempt to store one. All entries with the same id are sorted
// together, source records last.
type workEntry struct {
	id        uint64
	at        stored // of a listed position: that of the source record
	work      uint32
	partition uint32
	source    bool
	preview   preview // of the id

	// content is the hash of a result, or of a source record's key, which is 0 without one.
	content uint64
	millis  int64 // the record's timestamp
	// A result's place is a position in a stream: an offset in a partition, or a line of a process.
	stream   uint32
	position int64
	value    aggregated

	isAttempt bool
	attempt   attempt
}

func compareWork(a, b workEntry) int {
	if a.work != b.work || a.id != b.id {
		return cmp.Or(cmp.Compare(a.work, b.work), cmp.Compare(a.id, b.id))
	}
	if !a.source && !b.source && a.content != b.content {
		return cmp.Compare(a.content, b.content)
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
	topic = c.topics.qualified(topic)
	lists := func(w *workCheck) bool { return w.From == topic && w.To == "" }
	if !slices.ContainsFunc(c.work, lists) {
		if len(c.work) >= workMax || topic == "" {
			c.seen.undecoded++
			return
		}
		c.addWork(Work{From: topic})
	}
	part := c.topics.partition(topic, [16]byte{}, partition)
	for i, w := range c.work {
		if !lists(w) {
			continue
		}
		c.results.Add(workEntry{work: uint32(i), id: positionID(part, offset), partition: part.index, stream: p.index, position: int64(c.next()),
			at: stored{offset: offset, producer: record.EmptyProducerID}})
		if c.config.ProcessedAtOnce {
			done := attempt{process: p.index, concluded: c.next(), outcome: acknowledged, isResult: true, isOutside: true}
			c.results.Add(workEntry{work: uint32(i), id: positionID(part, offset), partition: part.index, isAttempt: true, attempt: done})
		}
	}
	c.seen.progress++
	c.noteWorkNow()
}

// read takes a record of the final read.
func (w *workCheck) read(into extsort.Sorter[workEntry], index uint32, p *partition, r *record.Record, at stored, millis int64) {
	e := workEntry{work: index, partition: p.index, at: at, millis: millis, source: p.topic.name == w.From}
	position := selector.Position{Topic: p.topic.name, Partition: p.number, Offset: at.offset}
	if e.source && w.readSource(&e, r, p, position) || !e.source && w.readResult(&e, r, position) {
		into.Add(e)
	}
}

func (w *workCheck) readSource(e *workEntry, r *record.Record, p *partition, at selector.Position) bool {
	if slices.ContainsFunc(r.Headers, func(h record.Header) bool { return string(h.Key) == spec.MalformedHeader }) {
		w.plantedMalformed++
		return false
	}
	if r.Key != nil {
		e.content = xxh3.Hash(r.Key) | 1
	}
	if w.Aggregate != "" {
		e.value = aggregatedOf(w.Of, r)
		_, hasID := w.Match.ID(r, at)
		if w.Aggregate == Sum && !e.value.isNumber && (hasID || w.addsUpAll()) {
			w.sourcesWithoutValue++
		}
	}
	switch {
	case w.To == "":
		e.id = positionID(p, at.Offset)
		return true
	case w.addsUpAll():
		return true
	}
	id, ok := w.Match.ID(r, at)
	if !ok && !e.at.exempt {
		w.malformed.add(1, func() string { return fmt.Sprintf("%s at %s offset %d", previewOf(r.Value), p, at.Offset) })
	}
	e.id, e.preview = xxh3.Hash(id), previewOf(id)
	return ok
}

func (w *workCheck) readResult(e *workEntry, r *record.Record, at selector.Position) bool {
	output := w.outputOf(at.Topic)
	if output < 0 {
		return false
	}
	id, ok := w.resultID(r, output)
	if !ok && !w.addsUpAll() {
		if !e.at.exempt {
			w.resultsWithoutID++
		}
		return false
	}
	e.id, e.preview = xxh3.Hash(id), previewOf(id)
	e.stream, e.position = e.partition, at.Offset
	e.content = resultContent(r)
	if w.Aggregate != "" {
		e.value = aggregatedOf(w.Value, r)
	}
	return true
}

// resultContent leaves out the headers, which often differ in each attempt.
func resultContent(r *record.Record) uint64 {
	return xxh3.Hash(r.Value) ^ bits.RotateLeft64(xxh3.Hash(r.Key), 1)
}

// decode returns a record as the selectors of the work see it.
func (c *Checker) decode(r *record.Record) *record.Record {
	if c.config.Decode == nil || len(c.work) == 0 {
		return r
	}
	decoded := *r
	decoded.Key, decoded.Value = c.decodePart(r, r.Key, "__key_schema_id"), c.decodePart(r, r.Value, "__value_schema_id")
	return &decoded
}

// decodePart takes the name of the header in which a serializer may have put the framing of a key or a value.
func (c *Checker) decodePart(r *record.Record, data []byte, header string) []byte {
	for _, h := range r.Headers {
		if string(h.Key) != header || data == nil {
			continue
		}
		framed := slices.Concat(h.Value, data)
		if decoded := c.config.Decode(framed); !bytes.Equal(decoded, framed) {
			return decoded
		}
	}
	return c.config.Decode(data)
}
