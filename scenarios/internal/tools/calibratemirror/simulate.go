package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// simulate runs a scenario with the seeds from 1 to seeds.
func simulate(ctx context.Context, name string, text []byte, seeds int) (all []counts, err error) {
	scenario, err := scenarios.Load(text, name+".yaml")
	if err != nil {
		return nil, err
	}
	for seed := 1; seed <= seeds && ctx.Err() == nil; seed++ {
		c, err := simulateSeed(scenario, uint64(seed))
		if err != nil {
			return nil, fmt.Errorf("simulate %s with seed %d: %w", name, seed, err)
		}
		all = append(all, c)
	}
	return all, ctx.Err()
}

// simulateSeed takes the figures from the result's JSON, as a user's script would.
func simulateSeed(scenario *scenarios.Scenario, seed uint64) (counts, error) {
	outcome, err := runner.Run(scenario, runner.Options{Seed: seed})
	if err != nil {
		return counts{}, err
	}
	text, err := json.Marshal(outcome.Result)
	if err != nil {
		return counts{}, err
	}
	var result struct {
		Failovers []struct {
			Lost   int64 `json:"recovery_point_records"`
			Groups []struct {
				Redelivered int64 `json:"redelivered"`
			} `json:"groups"`
		} `json:"failovers"`
	}
	if err := json.Unmarshal(text, &result); err != nil {
		return counts{}, err
	}
	if len(result.Failovers) == 0 || len(result.Failovers[0].Groups) == 0 {
		return counts{}, errors.New("the result has no failover of a group")
	}
	first := result.Failovers[0]
	return counts{Lost: first.Lost, ReadAgain: first.Groups[0].Redelivered}, nil
}
