package spec

import "testing"

// Goal: a value has its own origin, or else that of a pattern or of the nearest key above it. Dots in a topic's name are no keys.
func TestOriginsOf(t *testing.T) {
	s := &Scenario{Topics: []Topic{{Name: "a"}, {Name: "a.v2"}}}
	for _, of := range []string{"topics", "topics.a", "topics.*.config", "topics.a.config.retention.ms"} {
		s.Origins = append(s.Origins, Origin{Of: []string{of}})
	}
	for path, want := range map[string]string{
		"topics.a.config.retention.ms": "topics.a.config.retention.ms", "topics.a.config.segment.ms": "topics.*.config",
		"topics.a.partitions": "topics.a", "topics.a.v2.partitions": "topics",
	} {
		if got := s.OriginsOf(path); len(got) != 1 || got[0].Of[0] != want {
			t.Errorf("%s has the origins %v, want that of %s", path, got, want)
		}
	}
	if got := s.OriginsOf("cluster.zones"); got != nil {
		t.Errorf("cluster.zones has the origins %v", got)
	}
}
