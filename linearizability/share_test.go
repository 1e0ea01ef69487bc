package linearizability

import (
	"slices"
	"testing"
	"time"
)

// Goal: whatever a leader of share-partitions does wrong is found, and what Kafka permits is not. Method:
// short stories of two members, of which the last word decides.

// shareStory is a group with two members, of whom each has one session.
type shareStory struct {
	c     *ShareChecker
	event uint64
}

var shareKey = OffsetKey{Group: 1, Partition: Partition{Topic: 2, Index: 3}}

const lockSeconds = 30

func nanos(seconds int64) int64 { return seconds * int64(time.Second) }

// given has a member ask at a second and hear of its records in the next one.
func (s *shareStory) given(reader int32, first, last int64, count int16, at int64) {
	s.event++
	s.c.Acquired(shareKey, Acquisition{Reader: reader, Broker: 7, Session: int64(reader), Term: 4, First: first, Last: last, Count: count, Asked: nanos(at), Answered: nanos(at + 1)}, s.event)
}

// says has a member say a word about records at a second, and the broker take it in the next one.
func (s *shareStory) says(reader int32, said Said, first, last, at int64) {
	s.event++
	s.c.Speaks(shareKey, reader, first, last, said, nanos(at))
	s.c.Confirmed(shareKey, reader, first, last, said, nanos(at+1), s.event)
	s.c.Continued(reader, 7, int64(reader), nanos(at))
}

func TestShareStories(t *testing.T) {
	for name, story := range map[string]struct {
		play func(s *shareStory)
		want Kind // 0: nothing is wrong
	}{
		"done": {func(s *shareStory) { s.given(1, 0, 9, 1, 0); s.says(1, Accepted, 0, 9, 2); s.given(2, 10, 19, 1, 4) }, 0},
		"given back, and again": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.says(1, Released, 3, 5, 2)
			s.given(2, 3, 5, 2, 4)
			s.says(1, Accepted, 0, 2, 5)
		}, 0},
		"after the lock": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.given(2, 0, 9, 2, lockSeconds)
			s.c.Continued(1, 7, 1, nanos(lockSeconds+5))
		}, 0},
		"renewed, and given to another": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.says(1, Renewed, 5, 9, lockSeconds-5)
			s.given(2, 0, 9, 2, lockSeconds+5)
			s.c.Continued(1, 7, 1, nanos(lockSeconds+9))
		}, TwoHolders},
		"renewed, and given to another later": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.says(1, Renewed, 5, 9, lockSeconds-5)
			s.given(2, 0, 4, 2, lockSeconds+5)
			s.given(2, 5, 9, 2, 2*lockSeconds)
			s.c.Continued(1, 7, 1, nanos(2*lockSeconds+9))
		}, 0},
		"after the session": {func(s *shareStory) { s.given(1, 0, 9, 1, 0); s.given(2, 0, 9, 1, 3); s.c.Continued(1, 7, 99, nanos(5)) }, 0},
		"another leader": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.c.Acquired(shareKey, Acquisition{Reader: 2, Broker: 8, Session: 2, Term: 5, First: 0, Last: 9, Count: 1, Asked: nanos(3), Answered: nanos(4)}, 9)
			s.c.Continued(1, 7, 1, nanos(5))
		}, 0},
		"asked before it was done with": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.says(1, Accepted, 0, 9, lockSeconds+3)
			s.given(2, 0, 9, 2, lockSeconds+2)
		}, 0},
		"a late word about what is done with": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.given(2, 0, 9, 2, lockSeconds+2)
			s.says(2, Accepted, 0, 9, lockSeconds+4)
			s.says(1, Accepted, 5, 5, lockSeconds+6)
		}, 0},
		"an answer that was lost counts": {func(s *shareStory) { s.c.Unanswered(1, []Partition{shareKey.Partition}, 0); s.given(1, 0, 9, 2, 1) }, 0},
		"an answer that comes late":      {func(s *shareStory) { s.given(1, 0, 9, 2, 20); s.given(2, 0, 9, 1, 1) }, 0},
		"and one that nobody misses yet": {func(s *shareStory) { s.given(1, 0, 9, 2, 1); s.c.Unanswered(1, []Partition{shareKey.Partition}, 0) }, 0},
		"truncated": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.says(1, Accepted, 0, 9, 2)
			s.c.Truncated(shareKey.Partition, 5)
			s.given(2, 5, 9, 1, 4)
		}, 0},

		"accepted and delivered": {func(s *shareStory) { s.given(1, 0, 9, 1, 0); s.says(1, Accepted, 0, 9, 2); s.given(2, 9, 12, 1, 4) }, DeliveredAgain},
		"rejected and delivered": {func(s *shareStory) { s.given(1, 0, 9, 1, 0); s.says(1, Rejected, 4, 4, 2); s.given(1, 4, 4, 2, 9) }, DeliveredAgain},
		"accepted by one who has it no more": {func(s *shareStory) {
			s.given(1, 0, 9, 1, 0)
			s.given(2, 0, 9, 2, lockSeconds+2)
			s.says(1, Accepted, 5, 5, lockSeconds+6)
		}, TakenFromOther},
		"while another holds it": {func(s *shareStory) { s.given(1, 0, 9, 1, 0); s.given(2, 5, 5, 2, 3); s.c.Continued(1, 7, 1, nanos(5)) }, TwoHolders},
		"too often":              {func(s *shareStory) { s.given(1, 0, 9, 6, 0) }, WrongDeliveryCount},
		"counted twice":          {func(s *shareStory) { s.given(1, 0, 9, 1, 0); s.says(1, Released, 0, 9, 2); s.given(2, 0, 9, 3, 4) }, WrongDeliveryCount},
		"not counted":            {func(s *shareStory) { s.given(1, 0, 9, 1, 0); s.says(1, Released, 0, 9, 2); s.given(2, 0, 9, 1, 4) }, WrongDeliveryCount},
	} {
		t.Run(name, func(t *testing.T) {
			s := &shareStory{c: NewShareChecker(noMarkers)}
			s.c.Rules(1, ShareRules{Limit: 5, Lock: nanos(lockSeconds)})
			story.play(s)
			findings, inconclusive := s.c.Finish()
			got := Kind(0)
			if len(findings.List) > 0 {
				got = findings.List[0].Kind
			}
			if got != story.want || len(findings.List) > 1 || len(inconclusive) > 0 {
				t.Errorf("found %v %v", findings.List, inconclusive)
			}
		})
	}
}

// Goal: what a group owes is what nobody is done with, and may still be given. Method: as before.
func TestShareOwed(t *testing.T) {
	s := &shareStory{c: NewShareChecker(noMarkers)}
	s.c.Rules(1, ShareRules{Limit: 2, Lock: nanos(lockSeconds)})
	open := func(at, want int64) {
		t.Helper()
		if got := s.c.Open(shareKey, 0, 20, nanos(at)); got != want {
			t.Errorf("at %d s %d records are open, not %d", at, got, want)
		}
	}
	s.given(1, 0, 9, 1, 0)
	open(1, 20)
	s.says(1, Accepted, 0, 4, 2)
	open(3, 15)
	s.given(2, 5, 9, 2, 40) // the last time
	open(41, 15)
	open(80, 10)
	s.given(2, 10, 14, 1, 81)
	s.c.Speaks(shareKey, 2, 10, 14, Accepted, nanos(3))
	s.c.Unsure(shareKey, 2, 10, 14)
	open(82, 10)
	open(120, 5)
	if first, count := s.c.Missing(shareKey, 0, 20); first != 15 || count != 5 {
		t.Errorf("%d records from %d on have never been given to anybody", count, first)
	}
}

// Goal: a dead-letter record is due for what the group gave up before retention deleted it, and not for what a member still had.
func TestDeletedRecordsAreNotGivenUp(t *testing.T) {
	s := &shareStory{c: NewShareChecker(noMarkers)}
	s.c.Rules(1, ShareRules{Limit: 1, Lock: nanos(lockSeconds)})
	s.given(1, 0, 9, 1, 0)
	s.c.LogStart(shareKey, 1, nanos(1))
	s.says(1, Released, 0, 2, 2)
	s.c.LogStart(shareKey, 4, nanos(4))
	s.c.LogStart(shareKey, 9, nanos(4))
	var got [][2]int64
	note := func(from, to int64) { got = append(got, [2]int64{from, to}) }
	s.c.Held(shareKey, 1, 3, 8, nanos(5), note)
	s.c.Held(shareKey, 1, 3, 9, nanos(5), note)
	s.says(1, Released, 3, 4, 6)
	s.says(1, Released, 5, 9, 6)
	s.c.Exhausted(shareKey, 4, nanos(9), note)
	s.c.Truncated(shareKey.Partition, 0)
	s.given(1, 0, 0, 1, 10)
	s.c.Held(shareKey, 1, 0, 0, nanos(12), note)
	if want := [][2]int64{{9, 10}, {1, 3}, {9, 10}, {0, 1}}; !slices.Equal(got, want) {
		t.Errorf("due: %v, want %v", got, want)
	}
}

// Goal: records are no longer open once their last delivery is over, even if its response is lost or overtakes an earlier one.
func TestLastDeliveryOutOfSight(t *testing.T) {
	for name, c := range map[string]struct {
		play func(s *shareStory)
		at   int64
		open int64
	}{
		"delivered once":         {func(s *shareStory) { s.given(1, 0, 9, 1, 0) }, 99, 10},
		"lost":                   {loseSecondDelivery, 99, 0},
		"lost, within a lock":    {loseSecondDelivery, 9, 10},
		"overtaken":              {func(s *shareStory) { s.given(2, 0, 2, 2, 40); s.given(1, 0, 9, 1, 0) }, 99, 7},
		"lost, as the lock ends": {loseSecondDelivery, 31, 10},
		"lost after a release":   {func(s *shareStory) { loseSecondDelivery(s); s.says(1, Released, 0, 3, 3) }, 9, 6},
		"asked after the other":  {func(s *shareStory) { s.given(2, 0, 2, 2, 0); s.given(1, 0, 9, 1, 1) }, 99, 10},
		"in order":               {func(s *shareStory) { s.given(2, 0, 2, 1, 0); s.given(1, 0, 9, 2, 0) }, 99, 0},
		"with the same count":    {func(s *shareStory) { s.given(2, 0, 2, 2, 90); s.given(1, 0, 9, 2, 0) }, 99, 0},
		"by a later leader": {func(s *shareStory) {
			s.given(2, 0, 2, 2, 40)
			s.c.Acquired(shareKey, Acquisition{Reader: 1, Term: 5, Last: 9, Count: 1, Answered: nanos(42)}, 9)
		}, 99, 10},
		"counted again": {func(s *shareStory) { s.given(2, 0, 2, 2, 0); s.given(1, 0, 9, 1, 40) }, 99, 10},
	} {
		s := &shareStory{c: NewShareChecker(noMarkers)}
		s.c.Rules(1, ShareRules{Limit: 2, Lock: nanos(lockSeconds)})
		if c.play(s); s.c.Open(shareKey, 0, 10, nanos(c.at)) != c.open {
			t.Errorf("%s: %d open, want %d", name, s.c.Open(shareKey, 0, 10, nanos(c.at)), c.open)
		}
	}
}

func loseSecondDelivery(s *shareStory) {
	s.given(1, 0, 9, 1, 0)
	s.c.Unanswered(1, []Partition{shareKey.Partition}, nanos(2))
}

// Goal: a transaction marker at the delivery limit is not given up, and the records beside it are.
func TestMarkersAreNotGivenUp(t *testing.T) {
	markers := spans{{interval: interval{2, 3}}}
	s := &shareStory{c: NewShareChecker(func(_ Partition, from, to int64) int64 { return markers.below(to) - markers.below(from) })}
	s.c.Rules(1, ShareRules{Limit: 1, Lock: nanos(lockSeconds)})
	s.given(1, 0, 3, 1, 0)
	s.says(1, Released, 0, 3, 2)
	var got [][2]int64
	s.c.Exhausted(shareKey, 4, nanos(9), func(from, to int64) { got = append(got, [2]int64{from, to}) })
	if want := [][2]int64{{0, 2}, {3, 4}}; !slices.Equal(got, want) || s.c.GivenUp(1, nanos(9)) != 3 {
		t.Errorf("due: %v, want %v; %d are given up", got, want, s.c.GivenUp(1, nanos(9)))
	}
	s.says(1, Accepted, 0, 3, 10)
	if givenUp := s.c.GivenUp(1, nanos(12)); givenUp != 3 {
		t.Errorf("%d are given up after a late acknowledgement", givenUp)
	}
}

// Goal: the count of the records that are given up leaves out only the markers among them, and the records that a member has finished.
func TestGivenUpCountsExactly(t *testing.T) {
	markers := spans{{interval: interval{7, 8}}}
	s := &shareStory{c: NewShareChecker(func(_ Partition, from, to int64) int64 { return markers.below(to) - markers.below(from) })}
	s.c.Rules(1, ShareRules{Limit: 1, Lock: nanos(lockSeconds)})
	s.given(1, 4, 7, 1, 0)
	s.says(1, Released, 4, 7, 2)
	if givenUp := s.c.GivenUp(1, nanos(9)); givenUp != 3 {
		t.Errorf("%d of three records and a marker are given up", givenUp)
	}
	s.says(1, Accepted, 4, 7, 10)
	if givenUp := s.c.GivenUp(1, nanos(12)); givenUp != 3 {
		t.Errorf("%d are given up after a late acknowledgement", givenUp)
	}
	s.given(1, 10, 12, 1, 20)
	s.c.of(shareKey).done.add(10, 11)
	if givenUp := s.c.GivenUp(1, nanos(22+lockSeconds)); givenUp != 5 {
		t.Errorf("%d are given up after two more records, beside one that was finished earlier", givenUp)
	}
}

func noMarkers(Partition, int64, int64) int64 { return 0 }
