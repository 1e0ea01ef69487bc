// Package template fills in the keys, values and headers that the built-in load sends to a user's program. It reads no
// file and no clock.
package template

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/selector"
)

// Template is a text with placeholders in double braces.
type Template struct {
	parts []part
	// UsesKey and UsesValue say whether it has {{key}} and {{value.FIELD}}. Varies says whether it has any placeholder but {{key}}.
	UsesKey, UsesValue, Varies bool
}

type part func(out []byte, r *Record) []byte

// Record is what the placeholders of one record stand for.
type Record struct {
	Number int64 // unique in the run
	Key    int64 // as the producer has drawn it
	Seed   uint64
	Time   time.Time
	Random *rand.Rand
	Value  []byte // once it is filled in
}

var placeholder = regexp.MustCompile(`\{\{\s*([^{}"\s][^{}]*)\}\}`)

// Parse reads a template.
func Parse(text string) (*Template, error) {
	t := &Template{}
	done := 0
	for _, at := range placeholder.FindAllStringSubmatchIndex(text, -1) {
		words := strings.Fields(text[at[2]:at[3]])
		if len(words) == 0 {
			continue
		}
		fill, err := t.parsePlaceholder(words[0], words[1:])
		if err != nil {
			return nil, fmt.Errorf("%.60s: %w", text[at[0]:at[1]], err)
		}
		t.parts = append(t.parts, literal(text[done:at[0]]), fill)
		done = at[1]
	}
	t.parts = append(t.parts, literal(text[done:]))
	return t, nil
}

// MustParse is Parse for a text that the scenario's loader has accepted.
func MustParse(text string) *Template {
	t, err := Parse(text)
	if err != nil {
		panic(fmt.Sprintf("template: the loader has accepted a wrong template: %v", err))
	}
	return t
}

func literal(text string) part {
	return func(out []byte, _ *Record) []byte { return append(out, text...) }
}

var withoutArguments = map[string]part{
	"n":      func(out []byte, r *Record) []byte { return strconv.AppendInt(out, r.Number, 10) },
	"key":    func(out []byte, r *Record) []byte { return strconv.AppendInt(out, r.Key, 10) },
	"millis": func(out []byte, r *Record) []byte { return strconv.AppendInt(out, r.Time.UnixMilli(), 10) },
	"time":   func(out []byte, r *Record) []byte { return r.Time.UTC().AppendFormat(out, "2006-01-02T15:04:05.000Z") },
	"uuid":   appendUUID,
}

func (t *Template) parsePlaceholder(name string, arguments []string) (part, error) {
	t.UsesKey = t.UsesKey || name == "key"
	t.Varies = t.Varies || name != "key"
	field, isField := strings.CutPrefix(name, "value.")
	switch {
	case name == "int":
		return parseInt(arguments)
	case name == "choice" && len(arguments) > 0:
		return func(out []byte, r *Record) []byte { return append(out, arguments[r.Random.IntN(len(arguments))]...) }, nil
	case len(arguments) > 0:
	case withoutArguments[name] != nil:
		return withoutArguments[name], nil
	case isField && field != "":
		t.UsesValue = true
		return parseField(field)
	}
	return nil, errors.New("unknown placeholder; there are {{n}}, {{uuid}}, {{key}}, {{int 1 100}}, {{choice a b c}}, {{time}}, {{millis}} and {{value.FIELD}}")
}

func parseInt(arguments []string) (part, error) {
	wrong := errors.New("write the least and the greatest number, such as {{int 1 100}}")
	if len(arguments) != 2 {
		return nil, wrong
	}
	const bits = 62 // so that their difference fits
	least, err1 := strconv.ParseInt(arguments[0], 10, bits)
	most, err2 := strconv.ParseInt(arguments[1], 10, bits)
	if err1 != nil || err2 != nil || most < least {
		return nil, wrong
	}
	return func(out []byte, r *Record) []byte {
		return strconv.AppendInt(out, least+r.Random.Int64N(most-least+1), 10)
	}, nil
}

func parseField(path string) (part, error) {
	field, err := selector.Parse("json:" + path)
	return func(out []byte, r *Record) []byte {
		text, _ := field.ID(&record.Record{Value: r.Value}, selector.Position{}) // nothing, if the value lacks it
		return append(out, text...)
	}, err
}

// appendUUID appends a version 4 UUID that is the same in all parts of a record.
func appendUUID(out []byte, r *Record) []byte {
	random := rand.New(rand.NewPCG(r.Seed, uint64(r.Number)))
	high, low := random.Uint64(), random.Uint64()
	return fmt.Appendf(out, "%08x-%04x-4%03x-%04x-%012x", high>>32, high>>16&0xffff, high&0xfff, low>>48&0x3fff|0x8000, low&(1<<48-1))
}

// Fill returns the text for one record.
func (t *Template) Fill(r *Record) []byte {
	out := []byte{}
	for _, p := range t.parts {
		out = p(out, r)
	}
	return out
}
