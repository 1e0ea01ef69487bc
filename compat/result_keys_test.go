package compat

import (
	"go/types"
	"reflect"
	"strings"
	"testing"
)

const reportsPackage = module + "/reports"

// Every key of the release's result.json is still written, with the same type.
// apidiff does not look at struct tags.
func TestResultKeys(t *testing.T) { eachListedReleaseSince(t, firstRelease, checkResultKeys) }

func checkResultKeys(t *testing.T, r release) {
	releasedAPI, todaysAPI := loadAPI(t, r, "api", "..")
	old, err := releasedAPI.Import(reportsPackage)
	check(t, err)
	today, err := todaysAPI.Import(reportsPackage)
	check(t, err)
	was, now := map[string]jsonKey{}, map[string]jsonKey{}
	collectKeys(was, "", old.Scope().Lookup("Result").Type())
	collectKeys(now, "", today.Scope().Lookup("Result").Type())
	if was[".latency.produce.whole.p99"].kind != "float64" {
		t.Fatalf("the release's keys were not found: %v", was)
	}
	for path, key := range was {
		if got := now[path]; got.kind != key.kind || got.optional && !key.optional {
			t.Errorf("%s was %+v and is %+v", path, key, got)
		}
	}
}

type jsonKey struct {
	kind     string
	optional bool
}

// collectKeys adds the keys below a type, by path, and returns the type's kind.
func collectKeys(keys map[string]jsonKey, path string, of types.Type) (kind string) {
	switch of := of.Underlying().(type) {
	case *types.Pointer:
		return collectKeys(keys, path, of.Elem())
	case *types.Slice:
		return "list of " + collectKeys(keys, path, of.Elem())
	case *types.Map:
		return "map of " + collectKeys(keys, path+".*", of.Elem())
	case *types.Struct:
		for i := range of.NumFields() {
			name, options, _ := strings.Cut(reflect.StructTag(of.Tag(i)).Get("json"), ",")
			switch field := of.Field(i); {
			case name == "" && field.Embedded():
				collectKeys(keys, path, field.Type())
			case name != "-" && field.Exported():
				keys[path+"."+name] = jsonKey{collectKeys(keys, path+"."+name, field.Type()), strings.Contains(options, "omit")}
			}
		}
		return "object"
	}
	return of.Underlying().String()
}
