package cause

import (
	"iter"
	"maps"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: every condition that a row names exists, and every condition is named by some row.
func TestEveryConditionHasARow(t *testing.T) {
	var when, met, only []string
	for _, row := range tuning.Documented() {
		if try := row.Try; try != nil {
			when, met, only = append(when, try.When...), append(met, try.Met), append(only, try.Only)
			for _, kind := range try.Of {
				if !slices.Contains([]spec.OwnerKind{spec.OfCluster, spec.OfTopic, spec.OfProducer, spec.OfConsumer}, spec.OwnerKind(kind)) {
					t.Errorf("%s is tried for the unknown owner %s", row.Names, kind)
				}
			}
		}
	}
	compare := func(named []string, known iter.Seq[string]) {
		named = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(named))), func(name string) bool { return name == "" })
		if want := slices.Sorted(known); !slices.Equal(named, want) {
			t.Errorf("the rows name %v, and there are %v", named, want)
		}
	}
	compare(when, maps.Keys(consulted))
	compare(met, maps.Keys(evidence))
	compare(only, maps.Keys(selections))
}
