package spec

import (
	"reflect"
	"slices"
	"strings"
)

// loader turns a tree into a Scenario and remembers where everything stood.
type loader struct {
	source
	// places maps a path such as "timeline[0]/for" to its value. It is only
	// looked up, for the position of an error and to know what was given.
	places map[string]*node
	// failures holds each path that has an error, and all of its ancestors.
	failures map[string]bool
	// byteRates holds the rates that were written in bytes a second, by path.
	byteRates map[string]int64
	topics    map[string]int // the index of each topic
	clients   map[string]bool
	pasted    pastedProperties
	notes     []string
}

func newLoader(name string) *loader {
	return &loader{
		source: source{file: name}, places: map[string]*node{}, failures: map[string]bool{}, byteRates: map[string]int64{}, clients: map[string]bool{},
	}
}

// Load reads and checks a scenario. name is used in errors and reports, and traces are looked for
// beside it. The error is an *Error, whose Next leads to the file's other errors.
func Load(data []byte, name string) (*Scenario, error) {
	l := newLoader(name)
	root, err := l.parse(data)
	if err != nil {
		return nil, err
	}
	if root, err = l.expand(l.canonical(root, reflect.TypeFor[Scenario]())); err != nil {
		l.record(err)
		return nil, l.allErrors()
	}
	s := &Scenario{File: name}
	if l.report("", l.decodeStruct(root, "", "the scenario", reflect.ValueOf(s).Elem())); root.kind == nodeMapping {
		l.check(s)
	}
	if err := l.allErrors(); err != nil {
		return nil, err
	}
	s.PropertyWarnings = append(l.pasted.warnings(), l.notes...)
	return s, nil
}

// Warnings returns what a user should know before the scenario runs: which Kafka properties were
// ignored or translated, and which machines cannot sustain the load.
func (s *Scenario) Warnings() []string {
	return slices.Concat(s.PropertyWarnings, s.replayWarnings(), s.compressionWarnings(), s.ClusterWarnings())
}

// ClusterWarnings are those of Warnings that a report repeats: the cluster is weaker than it seems.
func (s *Scenario) ClusterWarnings() []string { return append(s.minISRWarnings(), s.Overloads()...) }

// report records an error of the value at a path, and reports whether there was none. Checks
// that depend on a failed path are skipped, so that one mistake gives one error.
func (l *loader) report(path string, err *Error) (ok bool) {
	if err == nil {
		return true
	}
	l.record(err)
	for l.failures[""] = true; path != ""; path = path[:max(0, strings.LastIndexAny(path, "/["))] {
		l.failures[path] = true
	}
	return false
}

// failed reports whether there is an error at or below one of the paths.
func (l *loader) failed(paths ...string) bool {
	for _, path := range paths {
		if l.failures[path] {
			return true
		}
	}
	return false
}
