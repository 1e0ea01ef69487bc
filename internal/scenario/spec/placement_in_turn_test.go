package spec

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Goal: the replicas of a partition are on different brokers and in as many racks as can be, and equal racks get equal shares.
func TestPlacementInTurn(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		zones, perZone := rapid.IntRange(1, 4).Draw(t, "zones"), rapid.IntRange(1, 5).Draw(t, "brokers in a zone")
		factor, partitions := rapid.IntRange(1, min(3, zones*perZone)).Draw(t, "factor"), rapid.IntRange(1, 30).Draw(t, "partitions")
		s, err := Load(fmt.Appendf(nil, "name: x\nduration: 1s\ncluster: { zones: %d, controllers: 1, brokers: %d }\n"+
			"topics: { x: { partitions: %d, replication.factor: %d } }\nworkload: { producers: [{ name: p, topic: x, rate: 1/s }] }",
			zones, zones*perZone, partitions, factor), "x.yaml")
		if err != nil {
			t.Fatal(err)
		}
		held := make([]int, zones*perZone)
		for _, ids := range s.Cluster.PlacementInTurn(rapid.IntRange(0, 50).Draw(t, "start"), &s.Topics[0]) {
			inZones := map[string]bool{}
			for _, id := range ids {
				held[id-1]++
				inZones[s.Cluster.Nodes()[id-1].Zone] = true
			}
			if len(inZones) != min(factor, zones) || len(slices.Compact(slices.Sorted(slices.Values(ids)))) != factor {
				t.Fatalf("a partition is on %v", ids)
			}
		}
		if slices.Max(held) != (partitions*factor+len(held)-1)/len(held) {
			t.Fatalf("the brokers hold %v", held)
		}
	})
}
