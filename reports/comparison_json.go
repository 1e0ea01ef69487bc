package reports

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
)

// variantJSON is one line of Comparison.JSONLines.
type variantJSON struct {
	Variant    int                   `json:"variant"` // from 1
	Name       string                `json:"name,omitempty"`
	Settings   map[string]string     `json:"settings"`
	Verdict    Verdict               `json:"verdict"`
	Metrics    map[string]spreadJSON `json:"metrics"`
	Thresholds []thresholdJSON       `json:"thresholds"`
	Runs       []variantRunJSON      `json:"runs"`
	Notes      []string              `json:"notes,omitempty"`
}

type spreadJSON struct {
	Min    float64 `json:"min"`
	Median float64 `json:"median"`
	Max    float64 `json:"max"`
}

type thresholdJSON struct {
	Name string `json:"name"`
	Met  int    `json:"met"`
	Runs int    `json:"runs"`
}

type variantRunJSON struct {
	Seed    uint64             `json:"seed"`
	Verdict Verdict            `json:"verdict"`
	Reason  string             `json:"reason,omitempty"`
	Cause   string             `json:"cause,omitempty"`
	Replay  string             `json:"replay"`
	Metrics map[string]float64 `json:"metrics"`
}

// neverAsMinusOne encodes a recovery that never came as result.json does.
func neverAsMinusOne(value float64) float64 {
	if math.IsInf(value, 1) {
		return -1
	}
	return value
}

func (s seedSpread) json() spreadJSON {
	return spreadJSON{neverAsMinusOne(s.least()), neverAsMinusOne(s.median()), neverAsMinusOne(s.most())}
}

// JSONLines returns one line of JSON for each variant. A metric that was not measured is absent.
func (c *Comparison) JSONLines() ([]byte, error) {
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	notes := c.allNotes()
	for i, v := range c.Variants {
		line := v.json()
		line.Variant, line.Notes = i+1, notes
		for p, path := range c.Paths {
			line.Settings[path] = v.Values[p]
		}
		if err := encoder.Encode(line); err != nil {
			return nil, fmt.Errorf("encode variant %d of %s: %w", i+1, c.Title, err)
		}
	}
	return b.Bytes(), nil
}

func (v *Variant) json() variantJSON {
	line := variantJSON{
		Name: v.Name, Verdict: v.verdict(), Settings: map[string]string{}, Metrics: map[string]spreadJSON{},
		Thresholds: []thresholdJSON{}, Runs: []variantRunJSON{},
	}
	for i, m := range comparedMetrics {
		if s := v.spread(i); len(s) > 0 {
			line.Metrics[m.key] = s.json()
		}
	}
	for _, t := range v.thresholds {
		line.Thresholds = append(line.Thresholds, thresholdJSON{t.name, t.met, t.decided})
	}
	for _, run := range v.runs {
		metrics := map[string]float64{}
		for i, value := range run.figures {
			if !math.IsNaN(value) {
				metrics[comparedMetrics[i].key] = neverAsMinusOne(value)
			}
		}
		line.Runs = append(line.Runs, variantRunJSON{run.seed, run.verdict, run.reason, run.cause, run.replay, metrics})
	}
	return line
}
