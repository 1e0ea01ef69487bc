package phase

import (
	"cmp"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Goal: a statistic stands to a limit as that of the values themselves does, but for
// limits that three digits cannot tell from it. Method: the values are sorted and summed.
func TestStatisticsAgainstALimit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		values := rapid.SliceOfN(rapid.Int64Range(LatencyMin, 1<<rapid.IntRange(11, 41).Draw(t, "bits")), 1, 50).Draw(t, "values")
		h, sum := NewHistogram(), 0.0
		for _, v := range values {
			h.Record(v, 2)
			sum += float64(v)
		}
		slices.Sort(values)
		limit := rapid.OneOf(rapid.SampledFrom(values), rapid.Int64Range(LatencyMin, LatencyMax)).Draw(t, "limit")
		if h.Least() != values[0] || h.Most() != values[len(values)-1] {
			t.Fatalf("from %d to %d, not %v", h.Least(), h.Most(), values)
		}
		if mean := sum / float64(len(values)); math.Abs(float64(h.MeanAt(limit))-mean) > 1 {
			t.Errorf("mean %d, not %f", h.MeanAt(limit), mean)
		}
		exact := values[(95*len(values)+99)/100-1] // the rank is rounded up
		switch got := h.QuantileAt(95, limit); {
		case limit == exact && got != limit, math.Abs(float64(got-exact)) > max(512, float64(exact)/1000):
			t.Errorf("95 %% of %v: %d at the limit %d, not %d", values, got, limit, exact)
		case got != limit && cmp.Compare(got, limit) != cmp.Compare(exact, limit):
			t.Errorf("95 %% of %v: %d is on the other side of %d than %d", values, got, limit, exact)
		}
	})
}

// A mean between two whole numbers equals neither of them.
func TestMeanBetweenWholeNumbers(t *testing.T) {
	h := NewHistogramOf(1, 10)
	h.Record(0, 9)
	h.Record(1, 1)
	if below, above := h.MeanAt(0), h.MeanAt(1); below != 1 || above != 0 {
		t.Errorf("a mean of 0.1 is %d beside 0 and %d beside 1", below, above)
	}
}
