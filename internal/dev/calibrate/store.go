package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// subject is a calibration scenario.
type subject struct {
	*spec.Scenario
	hash string // of its file: a stored run counts only for the text that it ran
}

func loadSubjects(dir string) (all []subject, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list the scenarios: %w", err)
	}
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".yaml" {
			continue
		}
		path := filepath.Join(dir, entry.Name())
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		s, err := spec.Load(text, path)
		if err != nil {
			return nil, err
		}
		all = append(all, subject{s, harness.Hash(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")))})
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no scenarios", dir)
	}
	return all, nil
}

// among returns the stored runs of the scenario as it is now.
func (s subject) among(stored []kafkaRun) []kafkaRun {
	return slices.DeleteFunc(slices.Clone(stored), func(r kafkaRun) bool { return r.Scenario != s.Name || r.Hash != s.hash })
}

// kafkaRun is one line of kafka.jsonl.
type kafkaRun struct {
	Scenario string `json:"scenario"`
	Hash     string `json:"hash"`
	figures
	Against string    `json:"against"`
	Machine string    `json:"machine"`
	Jobs    int       `json:"jobs"`
	Beside  int       `json:"beside,omitempty"` // the other scenarios that ran on its cluster
	Delays  *delays   `json:"delays,omitempty"`
	Starts  []float64 `json:"start_seconds,omitempty"` // of the brokers that were launched again
	Order   []string  `json:"order,omitempty"`         // see requestLog.pairs
	Note    string    `json:"note,omitempty"`          // added afterwards: what a reader of its figures must know
}

func recordIn(dir string) harness.Log { return harness.Log(filepath.Join(dir, "kafka.jsonl")) }

// readRuns returns the stored runs, and fails if one that was sealed is gone or has changed.
func readRuns(dir string) ([]kafkaRun, error) { return harness.Read[kafkaRun](recordIn(dir)) }

func appendRun(dir string, r *kafkaRun) error { return recordIn(dir).Append(r) }
