package tuning

import (
	"slices"
	"testing"
)

// Goal: every range has a source and both sentences, and no earlier row hides it. A row is tried only with values to try.
func TestEveryRangeIsComplete(t *testing.T) {
	for i, r := range Documented() {
		hasRange := r.Source+r.Low+r.High != "" || r.Least+r.Most != 0
		if try := r.Try; try != nil {
			turns, switches := try.Lower || try.Higher, try.From != "" && try.To != "" && r.Explains != ""
			ofClients := slices.Contains(try.Of, "producer") || slices.Contains(try.Of, "consumer")
			if turns == switches || turns && (!hasRange || r.Client != ofClients) || r.Library != "" {
				t.Errorf("%s needs either a direction and its owner's range for all libraries, or from, to and explains", r.Names)
			}
		}
		if !hasRange {
			continue
		}
		if r.Source == "" || r.Low == "" || r.High == "" || r.Most != 0 && r.Most < r.Least {
			t.Errorf("%+v", r)
		}
		for _, name := range slices.Concat(r.Names, r.Also) {
			p := Property{Name: name, Library: r.Library}
			if r.Client && r.Library == "" {
				p.Library = "java"
			}
			if Documented().Find(p) != &Documented()[i] {
				t.Errorf("%s has two ranges", name)
			}
		}
	}
}

// Goal: the row of an owner or of a value replaces only the sentences that it has.
func TestDescribe(t *testing.T) {
	table := Table{
		{Names: []string{"a"}, Sentences: Sentences{Cost: "any", Step: "any", FollowUp: "any"}},
		{Names: []string{"a=1"}, Sentences: Sentences{Step: "value", FollowUp: "value"}},
		{Names: []string{"a"}, Owner: "mirror", Sentences: Sentences{FollowUp: "owner"}},
	}
	for _, c := range []struct {
		owner, name, value string
		want               Sentences
	}{
		{"topic", "a", "2", Sentences{Cost: "any", Step: "any", FollowUp: "any"}},
		{"topic", "a", "1", Sentences{Cost: "any", Step: "value", FollowUp: "value"}},
		{"mirror", "a", "1", Sentences{Cost: "any", Step: "value", FollowUp: "owner"}},
		{"mirror", "b", "1", Sentences{}},
	} {
		if got := table.Describe(c.owner, c.name, c.value); got != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

// Goal: the values are round, lie within the range and in the direction of the move, and begin with the mildest.
func TestValues(t *testing.T) {
	for _, c := range []struct {
		Property
		Move
		want []int64
	}{
		{Property{"request.timeout.ms", "java"}, Move{30000, 1}, []int64{20000, 15000, 10000, 5000}},
		{Property{"broker.session.timeout.ms", ""}, Move{1500, 3000}, []int64{6000, 10000, 15000, 18000}},
		{Property{"broker.session.timeout.ms", ""}, Move{1500, 1000}, nil},
		{Property{"max.in.flight.requests.per.connection", "java"}, Move{5, 0}, []int64{1}},
		{Property{"max.in.flight.requests.per.connection", "java"}, Move{1, 8}, []int64{2, 5}},
		{Property{"retries", "kafkajs"}, Move{5, 1000}, []int64{10, 15}},
		{Property{"retention.bytes", ""}, Move{-1, 5 << 20}, []int64{4 << 20}},
		{Property{"retention.bytes", ""}, Move{20 << 20, 5 << 20}, []int64{16 << 20, 8 << 20, 4 << 20}},
		{Property{"max.message.bytes", ""}, Move{1 << 20, 3 << 20}, []int64{2 << 20, 4 << 20}},
	} {
		if got := Documented().Find(c.Property).Values(c.Move); !slices.Equal(got, c.want) {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// Goal: a count of one takes the singular.
func TestOneTakesTheSingular(t *testing.T) {
	retries := Row{Names: []string{"retries"}}
	for value, want := range map[int64]string{0: "after 0 retries", 1: "after 1 retry", 11: "after 11 retries"} {
		if got := retries.fillIn("after {value} retries", value); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
