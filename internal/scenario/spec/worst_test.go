package spec

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Goal: a combined node takes the place of its first role, and begins with its broker. A role without its partner stands alone.
func TestGroupByProcess(t *testing.T) {
	c := &Cluster{Controllers: Controllers{CombinedWith: []string{"broker-2", "broker-3", "broker-4"}}}
	nodes := []string{"controller-1", "broker-1", "broker-2", "broker-3", "controller-2", "controller-3"}
	want := [][]string{{"broker-2", "controller-1"}, {"broker-1"}, {"broker-3", "controller-2"}, {"controller-3"}}
	if diff := cmp.Diff(want, GroupByProcess(c, nodes, func(name string) string { return name })); diff != "" {
		t.Error(diff)
	}
}
