package spec

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// family is the variants of one kind of entry: the verbs of an Event, or the executors of a Producer. Each variant is a
// struct whose tagged fields are its keys, and Kind is the interface that a pointer to it implements.
//
// The entry stores the values. It has a field of the same name for each key of the released API, and keeps any other in
// its field Options. So a new variant adds keys without a change to the entry.
type family[Entry, Kind any] struct {
	variants map[string]*variant // by name
	names    []string            // sorted
	keys     map[string]bool     // of all variants
}

// variant is one member of a family.
type variant struct {
	typ   reflect.Type
	slots []slot // by field of typ
}

// slot is where an entry stores one field of a variant.
type slot struct {
	field reflect.StructField
	index int // of the entry's field; -1 for Options
}

func (s slot) get(entry reflect.Value) reflect.Value {
	if s.index >= 0 {
		return entry.Field(s.index)
	}
	if value, ok := optionsOf(entry).Interface().(map[string]any)[s.field.Name]; ok {
		return reflect.ValueOf(value)
	}
	return reflect.Zero(s.field.Type)
}

// set replaces the map of Options, which copies of the entry share.
func (s slot) set(entry, value reflect.Value) {
	if s.index >= 0 {
		entry.Field(s.index).Set(value)
		return
	}
	options := map[string]any{}
	maps.Copy(options, optionsOf(entry).Interface().(map[string]any))
	options[s.field.Name] = value.Interface()
	if value.IsZero() {
		delete(options, s.field.Name)
	}
	if len(options) == 0 {
		options = nil
	}
	optionsOf(entry).Set(reflect.ValueOf(options))
}

func optionsOf(entry reflect.Value) reflect.Value { return entry.FieldByName("Options") }

// add registers the struct to which prototype points.
func (f *family[Entry, Kind]) add(name string, prototype Kind) *variant {
	if f.variants == nil {
		f.variants, f.keys = map[string]*variant{}, map[string]bool{}
	}
	v := &variant{typ: reflect.TypeOf(prototype).Elem()}
	for field := range v.typ.Fields() {
		s := slot{field: field, index: -1}
		if stored, ok := reflect.TypeFor[Entry]().FieldByName(field.Name); ok {
			s.index = stored.Index[0]
		}
		v.slots = append(v.slots, s)
		f.keys[field.Tag.Get("key")] = true
	}
	f.variants[name] = v
	f.names = slices.Sorted(maps.Keys(f.variants))
	return v
}

// load returns a copy of the values that an entry has for a variant.
func (f *family[Entry, Kind]) load(v *variant, entry *Entry) Kind {
	values, from := reflect.New(v.typ), reflect.ValueOf(entry).Elem()
	for i, s := range v.slots {
		values.Elem().Field(i).Set(s.get(from))
	}
	return values.Interface().(Kind)
}

// store writes the values of a variant to an entry.
func (f *family[Entry, Kind]) store(v *variant, entry *Entry, values Kind) {
	from, to := reflect.ValueOf(values).Elem(), reflect.ValueOf(entry).Elem()
	for i, s := range v.slots {
		s.set(to, from.Field(i))
	}
}

// keys lists the variant's keys that have a tag with a value, or all of them if the tag is "".
func (v *variant) keys(tag, value string) (keys []string) {
	for _, f := range schema.Fields(v.typ) {
		if tag == "" || f.Tag.Get(tag) == value {
			keys = append(keys, f.Key)
		}
	}
	return keys
}

// withKeys adds the keys of all variants to an entry's own, in the order of the entry's fields. The decoder accepts
// them all, and the loader then refuses those of other variants.
func (f *family[Entry, Kind]) withKeys(own []*yamltree.Field) []*yamltree.Field {
	entry := reflect.TypeFor[Entry]()
	fields, position := slices.Clone(own), map[string]int{}
	for field := range entry.Fields() {
		position[field.Tag.Get("key")] = field.Index[0]
	}
	for _, name := range f.names {
		for _, s := range f.variants[name].slots {
			key := s.field.Tag.Get("key")
			if _, known := position[key]; known {
				continue
			}
			shared := *fieldOf(schema.Fields(f.variants[name].typ), key)
			shared.Owner, shared.Get, shared.Set = entry, s.get, s.set
			shared.Required = false
			shared.Doc, shared.Words = f.describe(key), f.words(key)
			fields = append(fields, &shared)
			position[key] = s.index
			if s.index < 0 {
				position[key] = entry.NumField()
			}
		}
	}
	slices.SortStableFunc(fields, func(a, b *yamltree.Field) int { return position[a.Key] - position[b.Key] })
	return fields
}

// words lists the words that any variant allows for a key.
func (f *family[Entry, Kind]) words(key string) (words []string) {
	for _, name := range f.names {
		for _, field := range schema.Fields(f.variants[name].typ) {
			if field.Key == key {
				words = lists.AppendNew(words, field.Words...)
			}
		}
	}
	return words
}

// describe joins what the variants say of a key: "kill, power_loss: ... link: ...".
func (f *family[Entry, Kind]) describe(key string) string {
	var docs []string
	users := map[string][]string{}
	for _, name := range f.names {
		for _, field := range schema.Fields(f.variants[name].typ) {
			if field.Key != key {
				continue
			}
			if users[field.Doc] == nil {
				docs = append(docs, field.Doc)
			}
			users[field.Doc] = append(users[field.Doc], name)
		}
	}
	for i, doc := range docs {
		docs[i] = strings.Join(users[doc], ", ") + ": " + doc
	}
	return strings.Join(docs, " ")
}

// hasKey reports whether any variant has a key.
func (f *family[Entry, Kind]) hasKey(key string) bool { return f.keys[key] }
