// Package selector finds the id of a record: its key, its value, a header, a JSON field, or its position. Two records
// with the same id belong together.
package selector

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/record"
)

// Selector says where a record has its id. The zero value selects nothing.
type Selector struct {
	kind  kind
	text  string // as written
	name  string // of a header, or the path of a JSON field
	inner bool   // the id is only the UUID or the longest number in that place
}

type kind uint8

const (
	byKey kind = iota + 1
	byValue
	byHeader
	byJSON
	byPosition
)

var placeholder = regexp.MustCompile(`\{[^{}]*\}`)

// Parse reads key, value, header:NAME, json:PATH, or a template with {topic}, {partition} and {offset}.
func Parse(text string) (Selector, error) {
	prefix, name, _ := strings.Cut(text, ":")
	name = strings.TrimSpace(name)
	switch {
	case prefix == "within" && !placeholder.MatchString(name):
		place, err := Parse(name)
		return place.Within(), err
	case text == "key":
		return Selector{kind: byKey, text: text}, nil
	case text == "value":
		return Selector{kind: byValue, text: text}, nil
	case prefix == "header" && name != "":
		return Selector{kind: byHeader, text: text, name: name}, nil
	case prefix == "json" && name != "":
		return Selector{kind: byJSON, text: text, name: strings.TrimPrefix(strings.TrimPrefix(name, "$"), ".")}, nil
	case !placeholder.MatchString(text):
		return Selector{}, errors.New(`write key, value, header:NAME, json:FIELD, or a template such as "{partition}-{offset}"`)
	}
	for _, word := range placeholder.FindAllString(text, -1) {
		if word != "{topic}" && word != "{partition}" && word != "{offset}" {
			return Selector{}, fmt.Errorf("a template has {topic}, {partition} and {offset}, but no %s", word)
		}
	}
	if !strings.Contains(text, "{offset}") {
		return Selector{}, errors.New("a template needs {offset} to tell records apart")
	}
	return Selector{kind: byPosition, text: text}, nil
}

// Within selects only the UUID or the longest number of a place, such as the 17 of "INV-17".
func (s Selector) Within() Selector {
	s.inner, s.text = true, "within:"+s.text
	return s
}

var innerID = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|\d+`)

// String returns the selector as it was written.
func (s Selector) String() string { return s.text }

// IsPosition reports whether the id is made of where the record is, and not of what it holds.
func (s Selector) IsPosition() bool { return s.kind == byPosition }

// Position is where a record is stored.
type Position struct {
	Topic     string
	Partition int32
	Offset    int64
}

// ID returns a record's id, which may alias the record. It is false if the record has none.
func (s Selector) ID(r *record.Record, at Position) ([]byte, bool) {
	whole, found := s.find(r, at)
	if !s.inner {
		return whole, found
	}
	var longest []byte
	for _, part := range innerID.FindAll(whole, -1) {
		if len(part) > len(longest) {
			longest = part
		}
	}
	return longest, longest != nil
}

func (s Selector) find(r *record.Record, at Position) ([]byte, bool) {
	switch s.kind {
	case byKey:
		return r.Key, r.Key != nil
	case byValue:
		return r.Value, r.Value != nil
	case byHeader:
		for i := len(r.Headers) - 1; i >= 0; i-- { // the last one, as Java's lastHeader
			if string(r.Headers[i].Key) == s.name {
				return r.Headers[i].Value, true
			}
		}
	case byJSON:
		return field(withoutFraming(r.Value), s.name)
	case byPosition:
		id := strings.ReplaceAll(s.text, "{offset}", strconv.FormatInt(at.Offset, 10))
		id = strings.ReplaceAll(id, "{partition}", strconv.Itoa(int(at.Partition)))
		topic := at.Topic[strings.IndexByte(at.Topic, '/')+1:] // a client does not know the name of its cluster
		return []byte(strings.ReplaceAll(id, "{topic}", topic)), true
	}
	return nil, false
}

// withoutFraming drops what a schema registry's serializer puts before JSON: a zero byte and the id of the schema.
func withoutFraming(value []byte) []byte {
	const framingBytes = 5
	if len(value) > framingBytes && value[0] == 0 {
		return value[framingBytes:]
	}
	return value
}

// field follows a dotted path. A string loses its quotes, so that 7, "7" and the key 7 are the same id.
func field(value []byte, path string) ([]byte, bool) {
	for name := range strings.SplitSeq(path, ".") {
		var object map[string]json.RawMessage
		var array []json.RawMessage
		if json.Unmarshal(value, &object) == nil {
			value = object[name]
		} else if i, err := strconv.Atoi(name); err == nil && json.Unmarshal(value, &array) == nil && i >= 0 && i < len(array) {
			value = array[i]
		} else {
			return nil, false
		}
	}
	var compact bytes.Buffer
	if json.Compact(&compact, value) != nil || compact.String() == "null" {
		return nil, false
	}
	var text string
	if json.Unmarshal(value, &text) == nil {
		return []byte(text), true
	}
	return compact.Bytes(), true
}
