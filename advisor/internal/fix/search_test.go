package fix

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/lab/labtest"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

const timeout, session = labtest.Producer + "request.timeout.ms", labtest.Brokers + "broker.session.timeout.ms"

func searched(t *testing.T, toy *labtest.Toy, parallel int, capacity bool) *Report {
	t.Helper()
	r, err := Search(toy.Lab(parallel), Options{Seed: 1, Capacity: capacity, Guard: &advice.Guard{}})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func timeoutOf(s *spec.Scenario) float64 {
	return float64(s.Workload.Producers[0].Settings.RequestTimeoutMillis) / 1000
}

// Goal: a fix has every change that it needs and no other, with any number of cores.
func TestTwoChangesTogether(t *testing.T) {
	toy := &labtest.Toy{
		Stall: func(s *spec.Scenario, _ uint64) float64 {
			millis, _ := s.Cluster.Brokers.Settings.Number("broker.session.timeout.ms")
			return timeoutOf(s) + float64(millis)/1000
		},
		Candidates: []reports.Candidate{
			labtest.Candidate(reports.GroundsBlamed, labtest.Producer+"linger.ms", "0"),
			labtest.Candidate(reports.GroundsBlamed, timeout, "4000"),
			labtest.Candidate(reports.GroundsConsulted, session, "5000"),
		},
	}
	r := searched(t, toy, 1, false)
	want := []*Fix{{
		Changes: []reports.Change{{Path: timeout, Value: "4000"}, {Path: session, Value: "5000"}},
		Figures: []advice.Figure{{Name: "produce_unavailability max<=10s", Unit: reports.UnitSeconds, Before: 39, After: 9}},
		Weakness: "The client waits up to 30 s for a broker that does not respond: request.timeout.ms is 30000 for producer shop. " +
			"The partitions of a dead broker wait 9 s for a new leader: broker.session.timeout.ms is 9000 for the brokers.",
		Cautions: []string{"The change has no margin: with the worst seed, the result is within 20% of the limit."},
		Costs:    []string{"It costs 4000.", "It costs 5000."},
		Properties: []importer.Snippet{
			{File: "producer.properties of shop", Lines: []string{"request.timeout.ms=4000"}},
			{File: "server.properties of brokers and controllers", Lines: []string{"broker.session.timeout.ms=5000"}},
		},
	}}
	if diff := cmp.Diff(want, r.Fixes); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(r, searched(t, toy, 3, false)); diff != "" {
		t.Errorf("with more cores:\n%s", diff)
	}
}

// Goal: a value that fails on one seed of the search or of the confirmation is no fix.
func TestEverySeedCounts(t *testing.T) {
	for _, unlucky := range []uint64{7, 17} {
		r := searched(t, &labtest.Toy{
			Stall: func(s *spec.Scenario, seed uint64) float64 {
				if seed == unlucky {
					return 2 * timeoutOf(s)
				}
				return timeoutOf(s)
			},
			Candidates: []reports.Candidate{labtest.Candidate(reports.GroundsBlamed, timeout, "8000", "4000")},
		}, 2, false)
		if len(r.Fixes) != 1 || r.Fixes[0].Changes[0].Value != "4000" {
			t.Errorf("seed %d: %+v", unlucky, r)
		}
	}
}

// Goal: a fix changes neither the question nor a guarantee, and capacity only if it may.
func TestWhatAFixMayChange(t *testing.T) {
	for _, c := range []struct {
		path, value string
		allowed     bool // with capacity
	}{
		{labtest.Producer + "acks", "1", false},
		{labtest.Producer + "enable.idempotence", "false", false},
		{"topics.orders.config.min.insync.replicas", "1", false},
		{"topics.orders.config.unclean.leader.election.enable", "true", false},
		{"topics.orders.replication.factor", "2", false},
		{"timeline.1.for", "2s", false},
		{"workload.producers.shop.rate", "1/s", false},
		{"cluster.brokers.count", "6", true},
	} {
		toy := &labtest.Toy{Candidates: []reports.Candidate{labtest.Candidate(reports.GroundsBlamed, c.path, c.value)}}
		cured, err := toy.Lab(1).Vary(reports.Change{Path: c.path, Value: c.value}, reports.Change{Path: "fast", Value: "false"})
		if err != nil {
			t.Fatal(err)
		}
		toy.Stall = func(s *spec.Scenario, _ uint64) float64 {
			s.Seed = cured.Scenario.Seed
			s.Duration = cured.Scenario.Duration
			for i := range s.Timeline {
				s.Timeline[i].At = cured.Scenario.Timeline[i].At
			}
			if string(spec.Marshal(s)) == string(spec.Marshal(cured.Scenario)) {
				return 0
			}
			return 30
		}
		for _, capacity := range []bool{false, true} {
			r := searched(t, toy, 1, capacity)
			if fixed := len(r.Fixes) > 0; fixed != (c.allowed && capacity) || !fixed && fmt.Sprint(r.BestAttempt.StillFails) != "[the stall was 30]" {
				t.Errorf("%s, capacity %v: %+v", c.path, capacity, r)
			}
		}
	}
}

func TestNothingToFix(t *testing.T) {
	r := searched(t, &labtest.Toy{Stall: func(*spec.Scenario, uint64) float64 { return 1 }}, 1, false)
	if !r.Passes || r.Runs != 2*Seeds {
		t.Errorf("%+v", r)
	}
}

// Goal: a change that works only because the fault comes at a lucky moment is no fix.
func TestLuckyTimingIsNoCure(t *testing.T) {
	r := searched(t, &labtest.Toy{
		Stall: func(s *spec.Scenario, _ uint64) float64 {
			if s.Workload.Producers[0].Settings.LingerMillis == 100 && s.Timeline[1].At == 10*time.Second {
				return 0
			}
			return timeoutOf(s)
		},
		Candidates: []reports.Candidate{
			labtest.Candidate(reports.GroundsBlamed, labtest.Producer+"linger.ms", "100"), labtest.Candidate(reports.GroundsMet, timeout, "5000"),
		},
	}, 1, false)
	if len(r.Fixes) != 1 || fmt.Sprint(r.Fixes[0].Changes) != "["+timeout+"=5000]" {
		t.Errorf("%+v", r.Fixes)
	}
}
