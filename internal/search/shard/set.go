package shard

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sort"
)

// Set is the records of one or more journals.
type Set struct {
	Header  Header
	records []location // by unit, then in the order in which they were written
}

// Record is one line of a journal.
type Record[T any] struct {
	Unit int
	Dir  string // the directory of its journal
	Data T
}

func (s *Set) add(records []location) { s.records = append(s.records, records...) }

func (s *Set) sort() {
	slices.SortStableFunc(s.records, func(a, b location) int { return cmp.Compare(a.unit, b.unit) })
}

// Len returns the number of records.
func (s *Set) Len() int { return len(s.records) }

// Dirs returns the directories of the journals that have records.
func (s *Set) Dirs() []string {
	dirs := map[string]bool{}
	for _, at := range s.records {
		dirs[filepath.Dir(at.path)] = true
	}
	return slices.Sorted(maps.Keys(dirs))
}

// Records yields all records by unit, and those of a unit in the order in which they were written.
func Records[T any](s *Set) iter.Seq2[Record[T], error] {
	return func(yield func(Record[T], error) bool) {
		for _, at := range s.records {
			if !yield(load[T](at)) {
				return
			}
		}
	}
}

// Last returns the latest record of a unit.
func Last[T any](s *Set, unit int) (record Record[T], found bool, err error) {
	end := sort.Search(len(s.records), func(i int) bool { return s.records[i].unit > unit })
	if end == 0 || s.records[end-1].unit != unit {
		return record, false, nil
	}
	record, err = load[T](s.records[end-1])
	return record, true, err
}

func load[T any](at location) (Record[T], error) {
	file, err := os.Open(at.path)
	if err != nil {
		return Record[T]{}, err
	}
	defer func() { _ = file.Close() }() // only read
	text := make([]byte, at.length)
	var line recordLine[T]
	if _, err = file.ReadAt(text, at.offset); err == nil {
		err = json.Unmarshal(text, &line)
	}
	if err != nil {
		return Record[T]{}, fmt.Errorf("%s:%d: %w", at.path, at.line, err)
	}
	return Record[T]{at.unit, filepath.Dir(at.path), line.Data}, nil
}
