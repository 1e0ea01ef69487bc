package program

import "testing"

// Goal: a record that the program puts back into its input is owed one result, and is missing only once its last copy is committed.
func TestRequeuedRecord(t *testing.T) {
	type counts struct{ done, missing, repeated, pending, sharedIDs int64 }
	for name, c := range map[string]struct {
		input, results list
		commit         int64
		want           counts
	}{
		"done at the second try": {list{"a", "b"}, list{"b", "a"}, 3, counts{done: 2}},
		"dropped":                {list{"a", "b"}, list{"b"}, 3, counts{done: 1, missing: 1}},
		"its copy waits":         {list{"a", "b"}, list{"b"}, 2, counts{done: 1, pending: 1}},
		"done at both tries":     {list{"a", "b"}, list{"a", "b", "a"}, 3, counts{done: 2, repeated: 1}},
		"an id that is shared":   {list{"a", "a"}, list{"a"}, 3, counts{done: 1, sharedIDs: 1}},
	} {
		p := newPlay(t, Config{Work: []Work{{From: "in", To: "out", Match: byValue}}, Loaded: list{"in"}})
		client := p.connect(p.Process("program"))
		p.fill(c.input...)
		client.join("g", 1)
		client.fetch(0, 2)
		client.to = "in"
		client.produce("a")
		client.fetch(2, 3)
		client.to = "out"
		client.produce(c.results...)
		client.commit("g", c.commit)
		w := p.finish().Work[0]
		if got := (counts{*w.Done, *w.Missing, *w.Repeated, *w.Pending, w.SharedIDs}); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
