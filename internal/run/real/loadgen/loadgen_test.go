package loadgen

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Goal: a ramp has as many records as the area under its rate, also from a rate of zero and across a pause.
func TestRamp(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		ramp *Ramp
		want map[time.Duration]int64
	}{
		"steady":    {NewRamp(3), map[time.Duration]int64{-s: 0, 0: 0, 1: 1, s: 3, 1000 * s: 3000}},
		"from zero": {NewRamp(0, Stage{10 * s, 100}), map[time.Duration]int64{s: 5, 10 * s: 500, 11 * s: 600}},
		"to zero":   {NewRamp(100, Stage{2 * s, 0}), map[time.Duration]int64{s: 75, 2 * s: 100, Never: 100}},
		"a pause":   {NewRamp(10, Stage{s, 10}, Stage{0, 0}, Stage{5 * s, 0}, Stage{0, 10}), map[time.Duration]int64{6 * s: 10, 7 * s: 20}},
		"nothing":   {NewRamp(0), map[time.Duration]int64{Never: 0}},
	} {
		for at, want := range c.want {
			if got := c.ramp.DueBefore(at); got != want {
				t.Errorf("%s: %d records are due before %v, want %d", name, got, at, want)
			}
		}
	}
}

// Goal: records are due in their order, whatever the stages.
func TestRampIsInOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rate := rapid.SampledFrom([]float64{0, 0.3, 7, 1000})
		stages := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Stage {
			return Stage{time.Duration(rapid.IntRange(0, 900).Draw(t, "millis")) * time.Millisecond, rate.Draw(t, "target")}
		}), 0, 4).Draw(t, "stages")
		ramp := NewRamp(rate.Draw(t, "rate"), stages...)
		for record := range int64(2000) {
			if due, next := ramp.Due(record), ramp.Due(record+1); due < 0 || next < due {
				t.Fatalf("record %d is due at %v, and the next at %v", record, due, next)
			}
		}
	})
}

// Goal: senders take turns, a slow send delays no due time, and what was not sent is counted.
func TestPacer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		pacer := Pacer{Clock: Since(time.Now()), Start: 50 * ms, Schedule: NewRamp(100), Next: 1, Senders: 2}
		var got []Tick
		for tick := range pacer.Until(t.Context(), At(140*ms)) {
			if got = append(got, tick); len(got) == 1 {
				time.Sleep(45 * ms) // in virtual time
			}
		}
		if diff := cmp.Diff([]Tick{{60 * ms, 60 * ms}, {80 * ms, 105 * ms}, {100 * ms, 105 * ms}, {120 * ms, 120 * ms}}, got); diff != "" {
			t.Error(diff)
		}
		if none, two := pacer.Overdue(140*ms), pacer.Overdue(161*ms); none != 0 || two != 2 {
			t.Errorf("%d and %d records are overdue, want 0 and 2", none, two)
		}
		pacer.Skip(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for tick := range pacer.Until(ctx, At(Never)) {
			t.Errorf("a tick after the context has ended: %v", tick)
		}
		if now := pacer.Clock.Now(); now != 1120*ms {
			t.Errorf("the pacer has waited until %v, beyond its context", now)
		}
	})
}

// Goal: each distribution stays within its keys, and gives the first key its share.
func TestKeys(t *testing.T) {
	const draws = 20_000
	for name, c := range map[string]struct {
		keys  Keys
		share float64
	}{
		"sequential": {SequentialKeys(4), 0.25}, "uniform": {UniformKeys(4), 0.25},
		"hot": {HotKeys(4, 700_000), 0.7}, "one hot key": {HotKeys(1, 0), 1}, "zipf": {ZipfKeys(4, 1), 12.0 / 25},
	} {
		var counts [4]float64
		random := rand.New(rand.NewPCG(1, 1))
		for record := range int64(draws) {
			counts[c.keys(record, random)]++
		}
		if share := counts[0] / draws; share < c.share-0.02 || share > c.share+0.02 {
			t.Errorf("%s: the keys were drawn %v times, want a share of %v for the first", name, counts, c.share)
		}
	}
}

// Goal: a value says which record it is, and any change to it is noticed.
func TestStamp(t *testing.T) {
	want := Stamp{Due: 3 * time.Second, ID: 1<<40 | 5, Source: 77}
	value := make([]byte, 100)
	want.Write(value)
	if got, err := ReadStamp(value); got != want || err != nil {
		t.Errorf("read %+v, %v", got, err)
	}
	for i := range value {
		value[i] ^= 1
		if _, err := ReadStamp(value); err == nil {
			t.Errorf("a flipped bit in byte %d was not noticed", i)
		}
		value[i] ^= 1
	}
	if _, err := ReadStamp(value[:99]); !errors.Is(err, ErrChanged) {
		t.Errorf("a shortened value gives %v", err)
	}
	short := make([]byte, ShortStampBytes)
	want.Write(short)
	if got, isWhole := PeekStamp(short); isWhole || got != (Stamp{Due: want.Due, ID: want.ID}) {
		t.Errorf("a short stamp reads as %+v, whole: %v", got, isWhole)
	}
}
