package spec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/units"
)

// Marshal writes a Scenario as a file that Load reads back to the same
// Scenario. Keys that hold their default are left out. It serves the shrinker:
// what it finds is handed over as a file.
func Marshal(s *Scenario) []byte {
	var b bytes.Buffer
	printNode(&b, encodeStruct(reflect.ValueOf(s).Elem()), 0)
	return b.Bytes()
}

func scalar(text string) *node { return &node{text: text} }

func (n *node) add(key string, value *node) {
	n.keys, n.values = append(n.keys, scalar(key)), append(n.values, value)
}

// encodeStruct is decodeStruct backwards.
func encodeStruct(v reflect.Value) *node {
	out := &node{kind: nodeMapping}
	blank := reflect.New(v.Type()).Elem()
	new(loader).setDefaults(blank)
	event, isEvent := v.Addr().Interface().(*Event)
	for _, f := range fieldsOf(v.Type()) {
		value := v.Field(f.index)
		if !f.required && reflect.DeepEqual(value.Interface(), blank.Field(f.index).Interface()) {
			continue
		}
		if !f.required && value.Kind() == reflect.Slice && value.Len() == 0 {
			continue // as left out: the loader refuses a list that asserts nothing
		}
		if !f.required && len(f.words) > 0 && value.IsZero() {
			continue // a Scenario built in code has left the choice to the default
		}
		if p, ok := v.Addr().Interface().(*Producer); ok && f.key == "topic" && len(p.Topics) > 0 {
			out.add(f.key, words(p.Topics))
			continue
		}
		if isEvent && f.key == "restart_after" && event.For == event.RestartAfter {
			continue // Load has made them equal; they may not both be given
		}
		if encoded := encodeValue(value, f); encoded != nil {
			out.add(f.key, encoded)
		}
	}
	return out
}

func encodeValue(v reflect.Value, f field) *node {
	v = reflect.Indirect(v)
	switch value := v.Addr().Interface().(type) {
	case *time.Duration:
		return scalar(units.Format(int64(*value), units.Durations))
	case *Size:
		return scalar(units.Format(int64(*value), units.Sizes))
	case *Bandwidth:
		return scalar(units.Format(int64(*value), bandwidthUnits))
	case *PPM:
		return scalar(decimal(int64(*value), 4) + "%")
	case *Hundredths:
		return scalar(decimal(int64(*value), 2))
	case *Rate:
		return scalar(strconv.FormatInt(value.Count, 10) + "/" + perText(value.Per))
	case *Seed:
		return scalar(strconv.FormatUint(uint64(*value), 10))
	case *Scale:
		return scalar(value.String())
	case *Flush:
		return scalar(value.String())
	case *Range:
		return scalar(value.String())
	case *Assignment:
		return encodeAssignment(*value)
	case *int64:
		return scalar(strconv.FormatInt(*value, 10))
	case *bool:
		return scalar(strconv.FormatBool(*value))
	case *string:
		return scalar(*value)
	case *[]string:
		return words(*value)
	case *[][]string:
		out := &node{kind: nodeSequence}
		for _, set := range *value {
			out.values = append(out.values, words(set))
		}
		return out
	case *[]KV:
		out := &node{kind: nodeMapping}
		for _, kv := range *value {
			out.add(kv.Name, scalar(kv.Value))
		}
		return out
	case *Levels:
		return encodeValue(reflect.ValueOf((*[]KV)(value)).Elem(), f)
	case *Target:
		return encodeTarget(value)
	case *[]Assertion:
		return encodeAssertions(*value)
	}
	if v.Kind() != reflect.Slice {
		return encodeStruct(v)
	}
	out := &node{kind: nodeSequence}
	if f.named {
		out.kind = nodeMapping
	}
	for i := range v.Len() {
		item := encodeStruct(v.Index(i))
		if f.named {
			out.keys = append(out.keys, scalar(v.Index(i).FieldByName("Name").String()))
		}
		out.values = append(out.values, item)
	}
	return out
}

func words(list []string) *node {
	out := &node{kind: nodeSequence}
	for _, word := range list {
		out.values = append(out.values, scalar(word))
	}
	return out
}

func perText(per time.Duration) string {
	for _, u := range rateUnits {
		if u.Factor == int64(per) {
			return u.Suffix
		}
	}
	return "s"
}

// String is the policy as written in a file.
func (f Flush) String() string {
	switch f.Mode {
	case FlushEvery:
		return fmt.Sprintf("every %d", f.Every)
	case FlushBeforeAck:
		return "before_ack"
	}
	return "os"
}

// decimal writes value / 10^places without trailing zeros.
func decimal(value int64, places int) string {
	text := fmt.Sprintf("%0*d", places+1, value)
	whole, fraction := text[:len(text)-places], strings.TrimRight(text[len(text)-places:], "0")
	if fraction == "" {
		return whole
	}
	return whole + "." + fraction
}

func encodeTarget(t *Target) *node {
	value := ""
	switch t.Kind {
	case TargetNone:
		return nil
	case TargetZone:
		value = t.Zone
	case TargetLeaderOf, TargetFollowerOf:
		value = fmt.Sprintf("%s/%d", t.Topic, t.Partition)
	case TargetClients:
		value = t.Clients[0]
	case TargetCoordinatorOf:
		value = t.Group
	case TargetRandom:
		value = strconv.FormatInt(t.Count, 10)
	}
	out := &node{kind: nodeMapping}
	for _, form := range targetForms {
		if form.kind != t.Kind {
			continue
		}
		switch {
		case form.key == "":
			return scalar(form.word)
		case t.Kind == TargetNodes && len(t.Nodes) == 1:
			out.add("node", scalar(t.Nodes[0]))
		case t.Kind == TargetNodes:
			out.add("nodes", words(t.Nodes))
		case t.Kind == TargetClients && len(t.Clients) > 1:
			out.add("clients", words(t.Clients))
		default:
			out.add(form.key, scalar(value))
		}
		break
	}
	return out
}

// encodeAssertions groups assertions by metric and series, in the order of
// their first mention.
func encodeAssertions(list []Assertion) *node {
	out := &node{kind: nodeMapping}
	for i, a := range list {
		first := true
		for _, earlier := range list[:i] {
			first = first && earlier.Metric != a.Metric
		}
		if first {
			out.add(a.Metric, encodeMetric(list[i:], a.Metric))
		}
	}
	return out
}

func encodeMetric(list []Assertion, name string) *node {
	bySeries := &node{kind: nodeMapping}
	for _, a := range list {
		if a.Metric != name {
			continue
		}
		at := -1
		for i, key := range bySeries.keys {
			if key.text == a.Series {
				at = i
			}
		}
		if at < 0 {
			bySeries.add(a.Series, &node{kind: nodeSequence})
			at = len(bySeries.keys) - 1
		}
		bySeries.values[at].values = append(bySeries.values[at].values, scalar(a.Text))
	}
	if len(bySeries.keys) == 1 && bySeries.keys[0].text == "" {
		return bySeries.values[0]
	}
	for _, key := range bySeries.keys {
		if m, ok := findMetric(name); ok && key.text == "" {
			key.text = m.series[len(m.series)-1] // count or total, which come last
		}
	}
	return bySeries
}

// Widths of the longest mapping that is written on one line: as the value of a key, and as an item of a list.
const (
	inlineValueMax = 80
	inlineItemMax  = 130
)

// printNode writes YAML as people write it: short collections on one line, long ones as blocks, and an empty line
// before each section of the file.
func printNode(b *bytes.Buffer, n *node, indent int) {
	pad := strings.Repeat("  ", indent)
	for i, value := range n.values {
		line := inline(value)
		if n.kind == nodeSequence {
			if flat(value) || len(line) <= inlineItemMax {
				b.WriteString(pad + "- " + line + "\n")
				continue
			}
			var item bytes.Buffer
			printNode(&item, value, indent+1)
			b.WriteString(pad + "- " + strings.TrimLeft(item.String(), " "))
			continue
		}
		key := pad + quoted(n.keys[i].text) + ":"
		if flat(value) || indent > 0 && value.kind == nodeMapping && len(line) <= inlineValueMax {
			b.WriteString(key + " " + line + "\n")
			continue
		}
		if indent == 0 {
			b.WriteString("\n")
		}
		b.WriteString(key + "\n")
		printNode(b, value, indent+1)
	}
}

// flat reports whether a node is a word, is empty, or is a list of such nodes.
func flat(n *node) bool {
	for _, value := range n.values {
		if n.kind == nodeMapping || !flat(value) {
			return false
		}
	}
	return true
}

// inline writes a node in YAML's flow style.
func inline(n *node) string {
	items := make([]string, len(n.values))
	for i, value := range n.values {
		if items[i] = inline(value); n.kind == nodeMapping {
			items[i] = quoted(n.keys[i].text) + ": " + items[i]
		}
	}
	switch {
	case n.kind == nodeSequence:
		return "[" + strings.Join(items, ", ") + "]"
	case n.kind == nodeMapping && len(items) == 0:
		return "{}"
	case n.kind == nodeMapping:
		return "{ " + strings.Join(items, ", ") + " }"
	}
	return quoted(n.text)
}

// quoted puts everything in quotes that is not plainly one word.
func quoted(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/%"
	if text != "" && strings.Trim(text, plain) == "" && !strings.ContainsAny(text[:1], "-%./") && text != "null" && text != "Null" && text != "NULL" {
		return text
	}
	var out strings.Builder
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false) // thresholds are full of < and >
	if err := encoder.Encode(text); err != nil {
		panic(err) // a string
	}
	return strings.TrimSuffix(out.String(), "\n")
}
