package table

import (
	"maps"
	"testing"

	"pgregory.net/rapid"
)

// Goal: the table agrees with a map. Method: a state machine over few ids, so that they collide.
func TestTableAgreesWithMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var table Table[uint64, int32]
		model := map[uint64]*int32{}
		ids := rapid.Uint64Range(0, 200)
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) {
				id := ids.Draw(t, "id")
				model[id] = new(int32)
				table.Put(id, model[id])
			},
			"remove": func(t *rapid.T) {
				id := ids.Draw(t, "id")
				delete(model, id)
				table.Remove(id)
			},
			"": func(t *rapid.T) {
				for id := range uint64(201) {
					if got := table.Get(id); got != model[id] {
						t.Fatalf("%d has %p, want %p", id, got, model[id])
					}
				}
				if all := maps.Collect(table.All); !maps.Equal(all, model) || table.Len() != len(model) {
					t.Fatalf("%d entries %v, want %v", table.Len(), all, model)
				}
			},
		})
	})
}
