package cli

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

// jobsOf lists the runs that the flags ask for, in order.
func jobsOf(all []loaded, f *runFlags) ([]pool.Job, error) {
	var jobs []pool.Job
	for index, one := range all {
		first, count := f.seedsOf(one.scenario)
		if first+count-1 < first {
			return nil, fmt.Errorf("%d seeds from %d would go beyond the largest seed, 0xffffffffffffffff", count, first)
		}
		if uint64(len(jobs))+count > runsMax {
			return nil, fmt.Errorf("too many runs for one command; the limit is %d", runsMax)
		}
		text := spec.WithoutSecrets(one.text, nil)
		args := one.args() + f.againstText()
		for i := range count {
			jobs = append(jobs, pool.Job{
				File: one.name, Source: text, Seed: first + i, Name: one.scenario.Name, Scenario: index, Kafka: f.kafka,
				Args: args, Replay: fmt.Sprintf("simrun %s --seed %s", args, reports.SeedText(first+i)),
			})
		}
	}
	return jobs, nil
}

// seedsOf returns the range of seeds that the flags select for a scenario.
func (f *runFlags) seedsOf(s *spec.Scenario) (first, count uint64) {
	first, count = uint64(s.Seed), f.runs.count
	if f.seed.given {
		first = f.seed.value
	}
	if f.runs.all {
		count = uint64(s.Runs)
	}
	return first, count
}

// shellQuote makes one word of any text for a POSIX shell.
func shellQuote(s string) string { return reports.ShellWord(s) }
