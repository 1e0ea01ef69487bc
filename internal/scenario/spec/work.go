package spec

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/selector"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Work declares that each record of a topic must lead to a result. To and In hold several entries with commas between them.
type Work struct {
	From      string  `key:"from" need:"yes" doc:"The source topic, or one of program.sources. Like to, it may be a topic that the program creates."`
	To        string  `key:"to" doc:"The topic or sink of the results, or a list, of which any will do. Without it, a result is a line in the file that SIMRUN_PROCESSED names."`
	Match     string  `key:"match" doc:"What identifies a source record: key, value, header:NAME, json:FIELD, or a template of its position with {topic}, {partition} and {offset}, in quotes."`
	In        string  `key:"in" repeats:"yes" doc:"Where a result record holds the id of its source record: key, value, header:NAME or json:FIELD, or a list with one place for each result topic. The default is the place that match names, or the value if match is a position."`
	Results   Results `key:"results" doc:"How many results a source record has: 3, a range such as 0..1 for a filter, or 1.. for any number. Without this key it is 1."`
	Guarantee string  `key:"guarantee" default:"at_least_once" enum:"at_least_once|exactly_once" doc:"Whether repeated results are a warning or fail the run."`
	Order     string  `key:"order" enum:"partition|key" doc:"The results must be in the order of the source records of each partition, or of each key."`
	Aggregate string  `key:"aggregate" enum:"count|sum|last" doc:"The last result with each id must hold the count of the source records with that id, their sum, or the last one's value. Without match, the last results of all ids must add up to the count or sum of all records."`
	Of        string  `key:"of" doc:"The part of each source record that sum or last uses, such as json:amount. The default is the record's whole value."`
	Value     string  `key:"value" doc:"Where a result record holds the aggregate, such as json:total. The default is the record's whole value."`

	WithoutID string `key:"without_id" enum:"skip" doc:"skip: a source record without an id, such as malformed JSON, needs no result."`
}

// Results is how many results a source record has. The zero value stands for exactly one.
type Results struct{ Min, Max int64 }

// Unlimited is the Max of Results without an upper limit.
const Unlimited = math.MaxInt32

// String returns the results as they are written.
func (r Results) String() string {
	switch r.Max {
	case r.Min:
		return fmt.Sprint(r.Min)
	case Unlimited:
		return fmt.Sprintf("%d..", r.Min)
	}
	return fmt.Sprintf("%d..%d", r.Min, r.Max)
}

func parseResults(text string) (Results, *quantity.Problem) {
	first, last, isRange := strings.Cut(strings.ReplaceAll(text, " ", ""), "..")
	switch {
	case !isRange:
		last = first
	case last == "" || last == "n" || last == "*":
		last = fmt.Sprint(Unlimited)
	}
	least, err1 := strconv.ParseInt(first, 10, 32)
	most, err2 := strconv.ParseInt(last, 10, 32)
	if err1 != nil || err2 != nil || least < 0 || most < max(1, least) {
		return Results{}, &quantity.Problem{Message: "results must be a number such as 3, a range such as 0..1, or 1.. for any number"}
	}
	return Results{least, most}, nil
}

// workFields lets to and in be lists.
func workFields(fields []*yamltree.Field) []*yamltree.Field {
	for _, key := range []string{"to", "in"} {
		f := fieldOf(fields, key)
		get, set := f.Get, f.Set
		f.Type = reflect.TypeFor[topicList]()
		f.Get = func(owner reflect.Value) reflect.Value {
			return reflect.ValueOf(topicList(splitList(get(owner).String())))
		}
		f.Set = func(owner, value reflect.Value) {
			set(owner, reflect.ValueOf(strings.Join(value.Interface().(topicList), ",")))
		}
	}
	return fields
}

func splitList(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, ",")
}

// Topics returns the topics of the results.
func (w *Work) Topics() []string { return splitList(w.To) }

// InTopic says where a result in the topic with an index of Topics has its id. It is empty without the key in.
func (w *Work) InTopic(index int) string {
	if places := splitList(w.In); len(places) > 1 {
		return places[index]
	}
	return w.In
}

func (l *loader) checkWork(s *Scenario, w *Work, path string) *yamltree.Error {
	if err := l.checkWorkOfEnds(s.Program, w, path); err != nil {
		return err
	}
	if err := l.checkWorkEnd(s, w.From, s.Program.Source(w.From) != nil, path+"/from"); err != nil {
		return err
	}
	for _, name := range w.Topics() {
		if name == w.From {
			return l.Refuse(path+"/to", "the results must go to another topic than the source")
		}
		if err := l.checkWorkEnd(s, name, s.Program.Sink(name) != nil, path+"/to"); err != nil {
			return err
		}
	}
	switch places := len(splitList(w.In)); {
	case w.To == "" && w.Match+w.In != "":
		return l.Refuse(path, `match and in need the key "to"; leave them out to check the positions in SIMRUN_PROCESSED`)
	case w.To != "" && w.Match == "" && w.Aggregate == "":
		return l.Refuse(path,
			`work with "to" needs the key "match", which says what identifies a record: key, value, header:NAME, json:FIELD or "{partition}-{offset}"`)
	case places > 1 && places != len(w.Topics()):
		return l.Refuse(path+"/in", "in must name either one place for all result topics, or one place for each topic under the key to")
	}
	if _, err := selector.Parse(w.Match); w.Match != "" && err != nil {
		return l.Refuse(path+"/match", err.Error())
	}
	for _, place := range splitList(w.In) {
		if err := l.checkPlace(place, path+"/in"); err != nil {
			return err
		}
	}
	return l.checkAggregate(w, path)
}

// checkWorkEnd checks a name under from or to. isOutside says that the name is a source or sink that fits there.
func (l *loader) checkWorkEnd(s *Scenario, name string, isOutside bool, path string) *yamltree.Error {
	switch {
	case isOutside:
		return nil
	case s.Program.Source(name) != nil || s.Program.Sink(name) != nil:
		return l.Refuse(path, "a source belongs under from, and a sink under to")
	}
	return l.checkWorkTopic(s, name, path)
}

func (l *loader) checkWorkTopic(s *Scenario, name, path string) *yamltree.Error {
	if cluster, local, found := strings.Cut(name, "/"); found && len(l.parts) > 0 {
		if err := l.knownCluster(s, cluster, path); err != nil {
			return err
		}
		s = l.parts[slices.Index(s.clusterNames(), cluster)]
		name = local
	}
	if l.createdByProgram(s, name) {
		return nil
	}
	_, err := l.topic(s, name, path)
	return err
}

// checkPlace checks a key that names a part of a record. It may be empty.
func (l *loader) checkPlace(text, path string) *yamltree.Error {
	if place, err := selector.Parse(text); text != "" && (err != nil || place.IsPosition()) {
		return l.Refuse(path, "write key, value, header:NAME or json:FIELD")
	}
	return nil
}

func (l *loader) checkAggregate(w *Work, path string) *yamltree.Error {
	switch {
	case w.Aggregate == "" && w.Of+w.Value != "":
		return l.Refuse(path, `of and value need the key "aggregate"`)
	case w.Aggregate == "":
		return nil
	case len(w.Topics()) != 1:
		return l.Refuse(path, `an aggregate needs one topic in "to"`)
	case w.Order != "" || w.Results != (Results{}):
		return l.Refuse(path, "only the last result of an aggregate is checked: leave out order and results")
	case l.Has(path+"/guarantee") && w.Guarantee != "exactly_once":
		return l.Refuse(path+"/guarantee", "the final value of an aggregate must be exact: leave out guarantee")
	case w.Aggregate == "count" && w.Of != "":
		return l.Refuse(path+"/of", "aggregate: count reads no field of the records: leave out the key of, or write aggregate: sum")
	case w.Aggregate == "last" && w.Match == "":
		return l.Refuse(path, `aggregate: last needs the key "match", which says which records belong together`)
	}
	if err := l.checkPlace(w.Of, path+"/of"); err != nil {
		return err
	}
	return l.checkPlace(w.Value, path+"/value")
}
