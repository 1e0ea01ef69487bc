package percentile

import (
	"math"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Goal: a rank is rounded up, but a rank that is whole stays.
func TestRank(t *testing.T) {
	for _, c := range []struct {
		percent     float64
		count, want int64
	}{
		{99, 160, 159}, {99, 100, 99}, {99, 101, 100}, {99, 60, 60}, {99.9, 1000, 999}, {99.9, 1001, 1000}, {99.99, 10_000, 9999},
		{7, 100, 7}, {50, 4, 2}, {50, 5, 3}, {0, 5, 1}, {-1, 5, 1}, {100, 5, 5}, {101, 5, 5}, {99, 1, 1}, {99, 0, 0},
		{99.9, 1e12, 999e9}, {100, math.MaxInt64, math.MaxInt64},
	} {
		if got := Rank(c.percent, c.count); got != c.want {
			t.Errorf("p%v of %d samples has the rank %d, want %d", c.percent, c.count, got, c.want)
		}
	}
}

// Goal: for any number of samples, at most the remaining percentage lies above a percentile, and no smaller sample would do.
func TestOfHistogram(t *testing.T) {
	h := hdrhistogram.New(1, 10_000, 3) // exact up to 2,047
	if got := Of(h, 99); got != 0 {
		t.Errorf("an empty histogram has %d", got)
	}
	for count := int64(1); count <= 2000; count++ {
		if err := h.RecordValue(count); err != nil {
			t.Fatal(err)
		}
		for _, perMille := range []int64{500, 950, 990, 999, 1000} {
			got := Of(h, float64(perMille)/10)
			if 1000*got < perMille*count || 1000*(got-1) >= perMille*count {
				t.Fatalf("p%v of 1 to %d is %d", float64(perMille)/10, count, got)
			}
		}
	}
}
