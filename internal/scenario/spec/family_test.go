package spec

import (
	"cmp"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Goal: the entry has one field for a key, so the variants that share the key must agree on how it is read.
func TestSharedKeysAgree(t *testing.T) {
	t.Run("verbs", func(t *testing.T) { checkFamily(t, &actions) })
	t.Run("executors", func(t *testing.T) { checkFamily(t, &executors) })
}

func checkFamily[Entry, Kind any](t *testing.T, f *family[Entry, Kind]) {
	byKey, byName, stored := map[string]string{}, map[string]string{}, map[string]bool{}
	for _, name := range f.names {
		for _, s := range f.variants[name].slots {
			how := s.field.Name + " " + s.field.Type.String()
			for _, tag := range []string{"key", "default", "min", "max", "repeats", "short", "per", "bare"} {
				how += " " + s.field.Tag.Get(tag)
			}
			key := cmp.Or(s.field.Tag.Get("key"), s.field.Name)
			if first := cmp.Or(byKey[key], byName[s.field.Name], how); first != how {
				t.Errorf("%s declares %q, and another %q", name, how, first)
			}
			if s.index >= 0 && reflect.TypeFor[Entry]().Field(s.index).Tag != "" {
				t.Errorf("%s: every entry has a key in the field %s; choose another name", name, s.field.Name)
			}
			byKey[key], byName[s.field.Name], stored[s.field.Name] = how, how, true
		}
	}
	for field := range reflect.TypeFor[Entry]().Fields() {
		if ofEntry := []string{"Options", "Line", "Topics", "Settings"}; field.Tag == "" && !stored[field.Name] && !slices.Contains(ofEntry, field.Name) {
			t.Errorf("no variant has the field %s", field.Name)
		}
	}
}

type (
	testEntry struct {
		Kind    string `key:"kind"`
		Old     int64
		Options map[string]any
	}
	testVariant struct {
		Old int64         `key:"old" doc:"a released key."`
		New time.Duration `key:"new" default:"2s" max:"1m" doc:"a key without a field."`
	}
)

// Goal: a key for which the entry has no field is decoded, checked, changed and written as any other is.
func TestKeyWithoutAField(t *testing.T) {
	var f family[testEntry, *testVariant]
	v := f.add("test", &testVariant{})
	s := &yamltree.Schema{Structs: map[reflect.Type]yamltree.Struct{reflect.TypeFor[testEntry](): {Fields: f.withKeys}}}
	registerScalars(s)
	decode := func(text string) (entry testEntry, err *yamltree.Error) {
		d := s.NewDecoder("test")
		root, _ := d.Parse([]byte(text))
		d.Decode(root, "", "the entry", &entry)
		return entry, d.Errors()
	}
	if entry, err := decode("kind: test"); err != nil || *f.load(v, &entry) != (testVariant{New: 2 * time.Second}) {
		t.Errorf("the default is lost: %+v, %v", entry, err)
	}
	if _, err := decode("new: 2m"); err == nil || err.Message != "new must be at most 1m" {
		t.Errorf("out of bounds: %v", err)
	}
	entry, _ := decode("{ new: 5s, old: 3, kind: test }")
	changed := entry
	f.store(v, &changed, &testVariant{Old: 4})
	for want, from := range map[string]*testEntry{"{ kind: test, old: 3, new: 5s }": &entry, "{ kind: test, old: 4, new: 0ns }": &changed} {
		if got := yamltree.Inline(s.Encode(from)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
