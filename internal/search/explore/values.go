package explore

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"reflect"
	"strconv"
	"sync"
	"testing"

	"github.com/zeebo/xxh3"
	"pgregory.net/rapid"
)

// generators has what each test has drawn from, as generators of JSON by their labels. The search shrinks the values with them.
var generators struct {
	sync.Mutex
	byTest map[testing.TB]map[string]*rapid.Generator[string]
}

// Draw returns the value of a label in the current case. Outside a case it returns a fixed example.
func Draw[V any](t testing.TB, generator *rapid.Generator[V], label string) (value V, err error) {
	w, err := CurrentWorker()
	if err != nil {
		return value, err
	}
	if w == nil {
		return generator.Example(seedOf(1, label)), register(t, label, rapid.Map(generator, toJSON))
	}
	if w.hasRun {
		return value, fmt.Errorf("draw %q before Explore", label)
	}
	value = generator.Example(seedOf(w.Seed(), label))
	if text, isGiven := w.order.Values[label]; isGiven {
		var given V
		if err := json.Unmarshal([]byte(text), &given); err != nil {
			return value, fmt.Errorf("the value of %q in the case does not fit its generator; correct or delete the case's file: %w", label, err)
		}
		value = given
	}
	if text := toJSON(value); text != "" {
		w.values[label] = text
	}
	return value, nil
}

// seedOf is odd, because rapid takes the seed 0 for none.
func seedOf(caseSeed uint64, label string) int {
	return int(xxh3.HashStringSeed(label, caseSeed)>>1 | 1)
}

// toJSON returns "" for a value that JSON cannot hold whole. The seed of a case still repeats such a value.
func toJSON[V any](value V) string {
	var restored V
	text, err := json.Marshal(value)
	if err != nil || json.Unmarshal(text, &restored) != nil || !reflect.DeepEqual(value, restored) {
		return ""
	}
	return string(text)
}

func register(t testing.TB, label string, generator *rapid.Generator[string]) error {
	generators.Lock()
	defer generators.Unlock()
	if generators.byTest == nil {
		generators.byTest = map[testing.TB]map[string]*rapid.Generator[string]{}
	}
	if generators.byTest[t] == nil {
		generators.byTest[t] = map[string]*rapid.Generator[string]{}
	}
	if generators.byTest[t][label] != nil {
		return fmt.Errorf("two draws have the label %q; give each its own", label)
	}
	generators.byTest[t][label] = generator
	return nil
}

func generatorsOf(t testing.TB) map[string]*rapid.Generator[string] {
	generators.Lock()
	defer generators.Unlock()
	return maps.Clone(generators.byTest[t])
}

// rapidFlags is held while the flags of rapid are changed. They are rapid's only way to begin at a chosen value.
var rapidFlags sync.Mutex

// shrinkValue lets rapid shrink the value that a generator draws from a seed. The last value that fails is the smallest.
func shrinkValue(generator *rapid.Generator[string], seed int, fails func(value string) bool) {
	rapidFlags.Lock()
	defer rapidFlags.Unlock()
	settings := map[string]string{"seed": strconv.Itoa(seed), "nofailfile": "true", "failfile": ""}
	for name, value := range settings {
		f := flag.Lookup("rapid." + name).Value
		defer func(before string) { _ = f.Set(before) }(f.String()) // a flag accepts its own value
		_ = f.Set(value)
	}
	rapid.Check(silentTest{}, func(t *rapid.T) {
		if value := generator.Draw(t, "value"); value != "" && fails(value) {
			t.Fatal("the case fails")
		}
	})
}

// silentTest takes rapid's report, which the search replaces with its own. rapid calls none of the embedded methods.
type silentTest struct{ rapid.TB }

func (silentTest) Helper()               {}
func (silentTest) Name() string          { return "Explore" }
func (silentTest) Log(...any)            {}
func (silentTest) Logf(string, ...any)   {}
func (silentTest) Errorf(string, ...any) {}
func (silentTest) Failed() bool          { return false }
