// Package tuning knows which values of Kafka's properties are fit for production, and what a low or a high value does.
// Its facts are in ranges.yaml. It runs nothing, so it cannot say whether a value helps.
package tuning

import (
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// Range describes a whole-number property. Clients' properties have Java's names, whatever the library calls them.
type Range struct {
	Names []string `yaml:"names"`
	// Client is set for a property of producers or consumers. Library narrows the entry to one client library.
	Client  bool   `yaml:"client"`
	Library string `yaml:"library"`
	// Least and Most bound what advice may set. Most is 0 if the load decides the value.
	Least int64 `yaml:"least"`
	Most  int64 `yaml:"most"`
	// Low and High say what such a value does, with {value} for the value and its unit.
	Low    string `yaml:"low"`
	High   string `yaml:"high"`
	Source string `yaml:"source"`
}

// Table lists ranges. The first entry that matches applies.
type Table []Range

//go:embed ranges.yaml
var ranges []byte

// Documented returns the table of ranges.yaml.
var Documented = sync.OnceValue(func() (table Table) {
	if err := yaml.Unmarshal(ranges, &table); err != nil {
		panic(err)
	}
	return table
})

// Property identifies a property. Library is empty for brokers, topics and groups.
type Property struct{ Name, Library string }

// Find returns nil for a property without a range.
func (t Table) Find(p Property) *Range {
	for i := range t {
		r := &t[i]
		if slices.Contains(r.Names, p.Name) && r.Client == (p.Library != "") && (r.Library == "" || r.Library == p.Library) {
			return r
		}
	}
	if role, name, _ := strings.Cut(p.Name, "."); p.Library == "" && (role == "consumer" || role == "producer") {
		return t.Find(Property{Name: name, Library: "java"}) // of a mirror's client
	}
	return nil
}

// Clamp returns the nearest value within the range.
func (r *Range) Clamp(value int64) int64 {
	if r.Most > 0 {
		value = min(value, r.Most)
	}
	return max(value, r.Least)
}

// Move is a change of a value. A negative value means no limit.
type Move struct{ From, To int64 }

// Lowers reports whether the new value is the smaller one.
func (m Move) Lowers() bool { return uint64(m.To) < uint64(m.From) }

// Weakness says what the old value does, as a sentence without its full stop.
func (r *Range) Weakness(m Move) string {
	if m.Lowers() {
		return r.fillIn(r.High, m.From)
	}
	return r.fillIn(r.Low, m.From)
}

// Cost says what the new value does.
func (r *Range) Cost(m Move) string { return r.Weakness(Move{From: m.To, To: m.From}) + "." }

const (
	second = 1000
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
)

func (r *Range) isSize() bool {
	name := r.Names[0]
	return strings.HasSuffix(name, ".bytes") || strings.HasSuffix(name, ".size") || name == "buffer.memory"
}

// millis is the length of the property's unit, or 0 if the property is no time.
func (r *Range) millis() int64 {
	name := r.Names[0]
	return map[string]int64{"ms": 1, "seconds": second, "minutes": minute}[name[strings.LastIndex(name, ".")+1:]]
}

func (r *Range) fillIn(text string, value int64) string {
	spelled := strconv.FormatInt(value, 10)
	switch {
	case r.millis() > 0 && value < 0:
		spelled = "an unlimited time"
	case r.millis() > 0:
		spelled = spell(value*r.millis(), []unit{{"days", day}, {"h", hour}, {"min", minute}, {"s", second}, {"ms", 1}})
	case value < 0:
		spelled = "an unlimited amount"
	case r.isSize():
		spelled = spell(value, []unit{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"bytes", 1}})
	case value == 1:
		text = singular.Replace(text)
	}
	return strings.ReplaceAll(text, "{value}", spelled)
}

// singular has the nouns that the ranges count.
var singular = strings.NewReplacer("{value} retries", "1 retry", "{value} deliveries", "1 delivery", "{value} records", "1 record",
	"{value} requests for", "1 request for", "{value} threads", "1 thread", "{value} consumers and producers", "1 consumer and producer")

type unit struct {
	name string
	size int64
}

func spell(value int64, units []unit) string {
	for len(units) > 1 && (value < units[0].size || value == day && units[0].size == day) {
		units = units[1:]
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", float64(value)/float64(units[0].size)), ".0") + " " + units[0].name
}
