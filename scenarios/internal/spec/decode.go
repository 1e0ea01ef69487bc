package spec

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// field is one key of a struct, read from its tags.
type field struct {
	key              string
	index            int
	required         bool
	named            bool   // a mapping from names to structs
	repeats          bool   // a list that may hold a word twice
	perSecond        bool   // a size that is the bytes of a second, and may be written as a bandwidth
	bare             bool   // a size whose unit may be left out, as in Kafka
	short            string // the key of a mapping that a single value stands for
	byDefault        string
	hasDefault       bool
	minimum, maximum string
	words            []string // the values allowed
	doc              string
}

// knownFields holds what fieldsOf has read, by type: tags are long, and reading them again for
// each event took three quarters of a load.
var knownFields sync.Map

// fieldsOf reads the tags of a struct; they are part of the program. Its result is shared.
func fieldsOf(t reflect.Type) []field {
	if known, ok := knownFields.Load(t); ok {
		return known.([]field)
	}
	var out []field
	for i := range t.NumField() {
		tag := t.Field(i).Tag
		key := tag.Get("key")
		if key == "" {
			continue
		}
		f := field{key: key, index: i, required: tag.Get("need") == "yes", named: tag.Get("named") == "yes", repeats: tag.Get("repeats") == "yes",
			minimum: tag.Get("min"), maximum: tag.Get("max"), doc: tag.Get("doc")}
		f.perSecond, f.bare, f.short = tag.Get("per") == "second", tag.Get("bare") == "yes", tag.Get("short")
		f.byDefault, f.hasDefault = tag.Lookup("default")
		if words := tag.Get("enum"); words != "" {
			f.words = vocabulary(words)
		}
		out = append(out, f)
	}
	knownFields.Store(t, out)
	return out
}

// at is where the value at a path stands or, if it was left out, what it belongs to.
func (l *loader) at(path string) *node {
	for {
		if n, ok := l.places[path]; ok {
			return n
		}
		end := strings.LastIndexByte(path, '/')
		if end < 0 {
			return &node{line: 1, column: 1}
		}
		path = path[:end]
	}
}

func (l *loader) has(path string) bool {
	_, ok := l.places[path]
	return ok
}

// refuse says what is wrong with the value at a path and, where there is one, which
// word was probably meant.
func (l *loader) refuse(path, message string, meant ...string) *Error {
	return l.failAt(l.at(path), message, meant...)
}

// unknown refuses a word that is none of those that are known.
func (l *loader) unknown(n *node, what, got string, known []string) *Error {
	return l.fail(n, fmt.Sprintf("unknown %s; choose from: %s", what, listNames(known)), got, nearest(got, known))
}

// knownDefaults holds a struct of each type with its defaults, which are slow to parse for every entry.
var knownDefaults sync.Map

// setDefaults fills in the defaults of a struct and the structs in it.
func (l *loader) setDefaults(v reflect.Value) {
	known, ok := knownDefaults.Load(v.Type())
	if !ok {
		known = l.parseDefaults(v.Type())
		knownDefaults.Store(v.Type(), known)
	}
	for _, f := range fieldsOf(v.Type()) {
		v.Field(f.index).Set(known.(reflect.Value).Field(f.index))
	}
}

func (l *loader) parseDefaults(of reflect.Type) reflect.Value {
	v := reflect.New(of).Elem()
	for _, f := range fieldsOf(of) {
		target := v.Field(f.index)
		if f.hasDefault {
			if err := l.decode(&node{text: f.byDefault}, "", f, target); err != nil {
				panic("scenarios: default of " + f.key + ": " + err.Message)
			}
		} else if target.Kind() == reflect.Struct && len(fieldsOf(target.Type())) > 0 {
			l.setDefaults(target)
		}
	}
	return v
}

// decodeStruct reports the errors of single keys itself, and goes on with the others.
func (l *loader) decodeStruct(n *node, path, what string, v reflect.Value) *Error {
	l.setDefaults(v)
	if n.kind != nodeMapping {
		return l.failAt(n, fmt.Sprintf("%s must be a mapping, not %s", what, nodeKindNames[n.kind]))
	}
	fields := fieldsOf(v.Type())
	keys := make([]string, len(fields))
	for i, f := range fields {
		keys[i] = f.key
	}
	var meant []string
	for i, key := range n.keys {
		at, value := slices.Index(keys, key.text), n.values[i]
		switch {
		case l.tooManyErrors():
			l.report(path, errSkipped)
		case at < 0:
			meant = append(meant, nearest(key.text, keys))
			l.report(join(path, cmp.Or(meant[len(meant)-1], "?")), l.failAt(key, "unknown key in "+what, meant[len(meant)-1]))
		case value.kind == nodeNull && !fields[at].required && slices.Contains(mayBeEmpty, key.text):
		case value.kind == nodeNull:
			meant = append(meant, key.text)
			l.report(join(path, key.text), l.fail(key, key.text+" has no value", ""))
		default:
			l.report(join(path, key.text), l.decodeField(value, join(path, key.text), fields[at], v))
		}
	}
	for _, f := range fields {
		switch place := join(path, f.key); {
		case !f.required || l.has(place):
		case slices.Contains(meant, f.key) || l.failed(join(path, "?")):
			l.report(place, errSkipped)
		default:
			l.report(place, l.failAt(n, fmt.Sprintf("%s needs the key %q", what, f.key)))
		}
	}
	return nil
}

// mayBeEmpty are the keys that are left without a value when all of their entries are commented out.
var mayBeEmpty = []string{"config", "consumers", "groups", "overrides", "quotas", "timeline", "description"}

// decodeField sets one field of a struct. Which Kafka properties are known depends on the struct.
func (l *loader) decodeField(n *node, path string, f field, owner reflect.Value) *Error {
	if p, ok := owner.Addr().Interface().(*Producer); ok && f.key == "topic" {
		var names []string
		l.places[path] = n
		err := l.decodeWords(n, path, f, &names)
		if len(names) > 0 {
			p.setTopics(names)
		}
		return err
	}
	if out, ok := owner.Field(f.index).Addr().Interface().(*[]KV); ok {
		l.places[path] = n
		return l.decodeConfig(n, path, configKinds()[owner.Type()], out)
	}
	return l.decode(n, path, f, owner.Field(f.index))
}

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "/" + key
}

// decode sets one value. An empty path marks a default, which has no place.
func (l *loader) decode(n *node, path string, f field, v reflect.Value) *Error {
	if path != "" {
		l.places[path] = n
	}
	if v.Kind() == reflect.Pointer { // a key whose absence differs from every value
		v.Set(reflect.New(v.Type().Elem()))
		v = v.Elem()
	}
	switch out := v.Addr().Interface().(type) {
	case *Levels:
		return l.decodeProperties(n, path, f.key, (*[]KV)(out))
	case *Target:
		return l.decodeTarget(n, path, out)
	case *Assignment:
		return l.decodeAssignment(n, path, out)
	case *[]Assertion:
		return l.decodeAssertions(n, path, f.key, out)
	case *[]string:
		return l.decodeWords(n, path, f, out)
	case *[][]string:
		return l.decodeSets(n, path, f, out)
	}
	if v.Kind() == reflect.Slice {
		return l.decodeSlice(n, path, f, v)
	}
	if v.Kind() == reflect.Struct && len(fieldsOf(v.Type())) > 0 {
		return l.decodeStruct(n, path, f.key, v)
	}
	if n.kind != nodeScalar {
		return l.failAt(n, fmt.Sprintf("%s must be a single value, not %s", f.key, nodeKindNames[n.kind]))
	}
	return l.decodeScalar(n, path, f, v)
}

// decodeSlice reads a list of structs, or a mapping from names to structs.
func (l *loader) decodeSlice(n *node, path string, f field, v reflect.Value) *Error {
	want := nodeSequence
	if f.named {
		want = nodeMapping
	}
	if n.kind != want {
		return l.failAt(n, fmt.Sprintf("%s must be %s, not %s", f.key, nodeKindNames[want], nodeKindNames[n.kind]))
	}
	out := reflect.MakeSlice(v.Type(), len(n.values), len(n.values))
	for i, value := range n.values {
		itemPath, what := fmt.Sprintf("%s[%d]", path, i), "an entry of "+f.key
		l.places[itemPath] = value
		if f.named {
			l.places[itemPath+"/name"] = n.keys[i]
			out.Index(i).FieldByName("Name").SetString(n.keys[i].text)
		}
		l.report(itemPath, l.decodeStruct(value, itemPath, what, out.Index(i)))
	}
	if out.Len() > 0 { // an empty list is as none
		v.Set(out)
	}
	return nil
}

// decodeWords reads a list of words, in which each range stands for its names.
func (l *loader) decodeWords(n *node, path string, f field, out *[]string) *Error {
	if n.kind != nodeScalar && n.kind != nodeSequence {
		return l.failAt(n, fmt.Sprintf("%s must be a list, not %s", f.key, nodeKindNames[n.kind]))
	}
	*out = nil // and stays so without items: an empty list is as none
	seen := map[string]bool{}
	for _, item := range itemsOf(n) {
		if item.kind != nodeScalar {
			return l.failAt(item, fmt.Sprintf("each entry of %s must be a single word, not %s", f.key, nodeKindNames[item.kind]))
		}
		names, err := l.namesOf(item)
		if err != nil {
			return err
		}
		for _, name := range names {
			word, problem := parseWord(name, f)
			if problem != nil {
				return l.failAt(item, problem.Message, problem.Suggestion)
			}
			if !f.repeats && seen[word] {
				return l.fail(item, f.key+" lists this twice", word)
			}
			l.places[fmt.Sprintf("%s[%d]", path, len(*out))] = item
			*out, seen[word] = append(*out, word), true
		}
	}
	return nil
}

// itemsOf returns the entries of a list. A single value is a list of its words between commas.
func itemsOf(n *node) []*node {
	if n.kind != nodeScalar {
		return n.values
	}
	if !strings.Contains(n.text, ",") || strings.Contains(n.text, "{") {
		return []*node{n}
	}
	var items []*node
	for word := range strings.SplitSeq(n.text, ",") {
		items = append(items, n.withText(strings.TrimSpace(word)))
	}
	return items
}

func (l *loader) decodeSets(n *node, path string, f field, out *[][]string) *Error {
	if n.kind != nodeSequence || len(n.values) != 2 {
		return l.failAt(n, f.key+" must be a list of two sets, like [[a], [b, c]]")
	}
	for i, item := range n.values {
		var set []string
		if err := l.decodeWords(item, fmt.Sprintf("%s[%d]", path, i), f, &set); err != nil {
			return err
		}
		*out = append(*out, set)
	}
	return nil
}
