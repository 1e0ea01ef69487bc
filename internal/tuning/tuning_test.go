package tuning

import (
	"slices"
	"testing"
)

// Goal: every range has a source and both sentences, and no earlier entry hides it.
func TestEveryRangeIsComplete(t *testing.T) {
	for i, r := range Documented() {
		if r.Source == "" || r.Low == "" || r.High == "" || r.Most != 0 && r.Most < r.Least {
			t.Errorf("%+v", r)
		}
		for _, name := range r.Names {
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
	retries := Range{Names: []string{"retries"}}
	for value, want := range map[int64]string{0: "after 0 retries", 1: "after 1 retry", 11: "after 11 retries"} {
		if got := retries.fillIn("after {value} retries", value); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
