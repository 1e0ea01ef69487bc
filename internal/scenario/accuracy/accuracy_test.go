package accuracy

import "testing"

// Goal: the bound covers 80 % of the rows in the direction in which the simulator is too kind, and never promises a gain.
func TestSummaries(t *testing.T) {
	ratios := []float64{3, 0.1, 1.2, 0.8, 1.5, 0.5}
	for name, c := range map[string]struct{ got, want Error }{
		"latencies":       {OfLatencies(ratios), Error{Rows: 6, Median: 1, Bound: 1.5, Worst: 3}},
		"rates":           {OfRates(ratios), Error{Rows: 6, Median: 1, Bound: 0.5, Worst: 0.1}},
		"five rows":       {OfLatencies([]float64{1, 2, 3, 4, 5}), Error{Rows: 5, Median: 3, Bound: 4, Worst: 5}},
		"harsh latencies": {OfLatencies([]float64{0.5}), Error{Rows: 1, Median: 0.5, Bound: 1, Worst: 1}},
		"harsh rates":     {OfRates([]float64{2}), Error{Rows: 1, Median: 2, Bound: 1, Worst: 1}},
		"no rows":         {OfRates(nil), Error{Median: 1, Bound: 1, Worst: 1}},
	} {
		if c.got != c.want {
			t.Errorf("%s: %+v, want %+v", name, c.got, c.want)
		}
	}
}

// Goal: the embedded file has ratios that a report can multiply with.
func TestMeasured(t *testing.T) {
	e := Measured()
	if e.P50.Bound < 1 || e.P99.Bound < 1 || e.Rate.Bound <= 0 || e.Rate.Bound > 1 {
		t.Errorf("%+v", e)
	}
}
