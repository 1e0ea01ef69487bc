// Package faultlog is the file in which simrun saves a timeline that it has run beside a load test: when each fault began and ended, and
// what the scenario expects. simrun merge reads the file with the load test's reports. The package injects and measures nothing.
package faultlog

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/reports"
)

// File is the name of a log in its directory.
const File = "faults.json"

const version = 1

// Log is one run of a timeline.
type Log struct {
	Version  int    `json:"version"`
	Scenario string `json:"scenario"`
	Cluster  string `json:"cluster"` // its id
	// Topics are those that the load test is expected to write.
	Topics []string `json:"topics"`
	// Began is the timeline's time 0, when the load's first records arrived. It is zero if none did.
	Began           time.Time `json:"began,omitzero"`
	DurationSeconds float64   `json:"duration_seconds"`

	// Faults are the events whose effect the cluster has shown. Their times count from Began.
	Faults   []reports.Fault `json:"faults"`
	Injected int             `json:"injected"`
	// Doubts say why the run proves less than its scenario asks for, for example because a fault had no effect.
	Doubts     []Doubt  `json:"doubts"`
	NotChecked []string `json:"not_checked"`

	RecoverySeconds float64       `json:"recovery_seconds"` // expect.recovery
	Expectations    []Expectation `json:"expectations"`
}

// Doubt is a reason for the verdict INCONCLUSIVE.
type Doubt struct {
	Kind reports.ReasonKind `json:"kind"`
	Text string             `json:"text"`
}

// Expectation is a threshold of the scenario, or a state of after_heal, that has not been measured yet.
type Expectation struct {
	reports.Threshold
	// ReachPPM is the share of replicas or partitions that a state of after_heal must reach, in parts per million.
	ReachPPM int64 `json:"reach_ppm,omitempty"`
}

// The phases of an Expectation.
const (
	During  = "during"
	Outside = "outside"
	Whole   = "whole"
	After   = "after"
)

// New returns the log of a timeline that has not ended. It has a doubt, which stays in the file if simrun is killed.
func New(s *plan.Cluster, cluster string, topics []string) *Log {
	x := &s.Expect
	l := &Log{
		Version: version, Scenario: s.Name, Cluster: cluster, Topics: topics,
		DurationSeconds: s.Duration.Seconds(), RecoverySeconds: x.Recovery.Seconds(),
		Doubts: []Doubt{{reports.Interrupted, "simrun has not finished the timeline"}},
	}
	l.expect(x.DuringFault, During)
	l.expect(x.Thresholds, Outside)
	for _, want := range x.AfterHeal {
		l.Expectations = append(l.Expectations, Expectation{ReachPPM: int64(want.Reach), Threshold: reports.Threshold{
			Name:  fmt.Sprintf("%s reaches %s within %v", want.Name, want.ReachText, want.Within),
			Phase: After, Metric: want.Name, Compare: reports.Within, Unit: reports.UnitSeconds, Limit: want.Within.Seconds(),
		}})
	}
	return l
}

func (l *Log) expect(assertions []spec.Assertion, phase string) {
	for _, a := range assertions {
		t := reports.Threshold{
			Name: a.String(), Phase: phase, Metric: a.Metric, Series: a.Series, Stat: a.Stat, Compare: reports.Relation(a.Compare.String()),
		}
		if a.Whole() {
			t.Phase = Whole
		}
		switch a.Unit { // a load test measures no other unit
		case spec.UnitDuration:
			t.Unit, t.Limit = reports.UnitSeconds, time.Duration(a.Limit).Seconds()
		case spec.UnitCount:
			t.Unit, t.Limit = reports.UnitCount, float64(a.Limit)
		}
		l.Expectations = append(l.Expectations, Expectation{Threshold: t})
	}
}

// At returns a time of the timeline on the wall clock.
func (l *Log) At(seconds float64) time.Time {
	return l.Began.Add(time.Duration(seconds * float64(time.Second)))
}

// Write replaces the log in a directory.
func (l *Log) Write(dir output.Dir) error {
	text, err := json.MarshalIndent(l, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the faults: %w", err)
	}
	return dir.Replace(output.Content{Name: File, Data: append(text, '\n')})
}

// Read returns what Write has put into a directory.
func Read(dir string) (*Log, error) {
	path := filepath.Join(dir, File)
	text, err := output.Read(path)
	if err != nil {
		return nil, err
	}
	var l Log
	if err = json.Unmarshal(text, &l); err == nil {
		err = l.Check()
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w; copy the file again from the machine that ran the timeline", path, err)
	}
	return &l, nil
}

// Check refuses a log that simrun cannot have written.
func (l *Log) Check() error {
	isBackwards := func(f reports.Fault) bool { return f.ToSeconds < f.FromSeconds || f.DelaySeconds < 0 }
	switch {
	case l.Version != version:
		return fmt.Errorf("it has version %d, and this program reads version %d", l.Version, version)
	case len(l.Faults)+len(l.Doubts) == 0:
		return errors.New("it has no fault, and no reason for that")
	case slices.ContainsFunc(l.Faults, isBackwards), l.RecoverySeconds < 0, len(l.Faults) > 0 && l.Began.IsZero():
		return errors.New("its times are out of order")
	}
	return nil
}
