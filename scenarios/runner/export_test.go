package runner

import (
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// RunWatched runs a scenario, and shows its cluster to a test before any client has started.
func RunWatched(s *spec.Scenario, seed uint64, watch func(*simcluster.Cluster)) (*reports.Result, error) {
	r, err := newRun(s, Options{Seed: seed, unrecorded: true})
	if err != nil {
		return nil, err
	}
	defer r.resources.removeTemp()
	watch(r.Cluster)
	r.drive()
	return r.outcome().Result, nil
}

// RunPlanted runs a scenario, and lets a test add to its history before the verdict.
func RunPlanted(s *spec.Scenario, plant func(*simcluster.Cluster)) (*reports.Result, error) {
	r, err := newRun(s, Options{Seed: uint64(s.Seed), unrecorded: true})
	if err != nil {
		return nil, err
	}
	defer r.resources.removeTemp()
	r.drive()
	plant(r.Cluster)
	return r.outcome().Result, nil
}
