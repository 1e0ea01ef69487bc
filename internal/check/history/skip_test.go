package history

import (
	"slices"
	"testing"
)

// A member that has lost a partition delivers what it had fetched, after its successor began at latest.
func TestPassedOverAndDeliveredAfterAll(t *testing.T) {
	s := skips{to: 100}
	s.read(Offsets{100, 110}, 20)
	s.read(Offsets{40, 60}, 110)
	s.read(Offsets{15, 30}, 110)
	s.truncate(90)
	if want := []Offsets{{30, 40}, {60, 90}}; !slices.Equal(s.spans, want) {
		t.Errorf("%v, want %v", s.spans, want)
	}
}

// Who has been taken back is done when all of it has been given again, by a member that has begun there: others may
// still hand out what they had fetched before.
func TestRewound(t *testing.T) {
	b := rewound{on: true, at: 10, reader: 1}
	if b.read(2, 30, 50) || !b.read(1, 20, 50) || !b.on || b.at != 20 {
		t.Errorf("half way: %+v", b)
	}
	if !b.read(1, 50, 50) || b.on {
		t.Errorf("at the end: %+v", b)
	}
}
