package program

import (
	"maps"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/selector"
	"github.com/windtunnel/windtunnel/reports"
)

// sample has the ids that the first records of a topic would have under each selector.
type sample struct {
	records int
	bytes   int
	places  []Selector // in the order in which they appeared
	ids     map[Selector]map[uint64]int
}

const (
	sampleRecordsMax = 500
	sampleBytesMax   = 128 << 10 // each selector parses the record again
	samplePlacesMax  = 200
)

// The ways in which programs usually write a record's position.
var positions = []string{"{partition}-{offset}", "{partition}:{offset}", "{topic}-{partition}-{offset}", "{topic}/{partition}/{offset}"}

func (w *workCheck) addSample(r *record.Record, at selector.Position) {
	s := map[string]*sample{w.From: &w.sourceSample, w.To: &w.resultSample}[at.Topic]
	if s == nil || s.records == sampleRecordsMax || s.bytes > sampleBytesMax || w.To == "" || w.Aggregate != "" {
		return
	}
	if s.records == 0 {
		s.ids = map[Selector]map[uint64]int{}
	}
	s.records++
	s.bytes += len(r.Value)
	places := selector.Places(r)
	if at.Topic == w.To {
		for _, place := range places {
			places = append(places, place.Within()) // these come last, and so lose a tie
		}
	} else {
		// An array in a result may be a batch, whose first element stands for only one of its source records.
		places = append(places, selector.PlacesInArrays(r)...)
	}
	for _, text := range positions {
		if place, err := selector.Parse(text); err == nil && at.Topic == w.From {
			places = append(places, place)
		}
	}
	for _, place := range places {
		if s.ids[place] == nil && len(s.places) < samplePlacesMax {
			s.ids[place] = map[uint64]int{}
			s.places = append(s.places, place)
		}
		if id, found := place.ID(r, at); found && s.ids[place] != nil {
			s.ids[place][xxh3.Hash(id)]++
		}
	}
}

// suggestMatch finds something that is unique among the source records, and that the results carry. It may return nil.
func (w *workCheck) suggestMatch() (best *reports.ProgramMatch) {
	var bestRank []int
	for _, match := range w.sourceSample.places {
		sources := w.sourceSample.ids[match]
		if slices.ContainsFunc(slices.Collect(maps.Values(sources)), func(count int) bool { return count > 1 }) {
			continue
		}
		for _, in := range w.resultSample.places {
			var ids, records int
			for id, count := range w.resultSample.ids[in] {
				ids += sources[id]
				records += sources[id] * count
			}
			// An amount can be unique by chance, and a result's own number can equal an id by chance.
			isID := strings.HasSuffix(strings.ToLower(match.String()), "id") || match == byKey
			rank := []int{ids, compareBools(isID, false), compareBools(match == in, false)}
			constant := ids == 1 && len(sources) > 1 && w.resultSample.records > 1
			if 10*records >= 9*w.resultSample.records && !constant && slices.Compare(rank, bestRank) > 0 {
				best, bestRank = &reports.ProgramMatch{Match: match.String(), In: in.String()}, rank
			}
		}
	}
	return best
}
