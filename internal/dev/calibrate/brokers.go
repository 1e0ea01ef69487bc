package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/swarm"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

// brokerOptions are the flags of the subject brokers. Its arguments are scenario files.
type brokerOptions struct {
	draw, seeds, jobs int
	firstSeed         uint64
	limit, shrinkFor  time.Duration
	dir, table        string
}

func brokersCommand() harness.Command {
	o := new(brokerOptions)
	flag.IntVar(&o.draw, "draw", 0, "so many of the swarm's small scenarios, after the files")
	flag.Uint64Var(&o.firstSeed, "seed", 1, "the seed of the first drawn scenario")
	flag.DurationVar(&o.limit, "for", 0, "begin no further scenario after this time")
	flag.IntVar(&o.seeds, "seeds", 10, "the seeds of each scenario on Windtunnel's broker, of which Kafka gets the first")
	flag.IntVar(&o.jobs, "jobs", 1, "scenarios at a time; each takes one core")
	flag.DurationVar(&o.shrinkFor, "shrink", 10*time.Minute, "the time to shrink each scenario with a difference")
	flag.StringVar(&o.dir, "dir", "results/compare-kafka", "the `directory` for the reports of the scenarios with a difference")
	flag.StringVar(&o.table, "table", "", "also write the table to this `file`")
	return o.compareBrokers
}

// compareBrokers prints the table of all scenarios. It fails if Kafka fails a scenario that Windtunnel's broker always passes.
func (o *brokerOptions) compareBrokers(ctx context.Context, paths []string) error {
	files, err := loadScenarios(paths)
	if err != nil {
		return err
	}
	if len(files)+o.draw < 1 || o.seeds < 1 || o.jobs < 1 {
		return errors.New("name scenario files or give -draw; -seeds and -jobs are at least 1")
	}
	var group errgroup.Group
	group.SetLimit(o.jobs)
	var mu sync.Mutex
	var pairs []*pair
	began := time.Now()
	for i := 0; i < len(files)+o.draw && ctx.Err() == nil && (o.limit == 0 || time.Since(began) < o.limit); i++ {
		s := o.scenarioAt(i, files)
		group.Go(func() error {
			p, err := o.examine(ctx, s)
			if p != nil {
				mu.Lock()
				defer mu.Unlock()
				pairs = append(pairs, p)
			}
			return err
		})
	}
	err = group.Wait()
	slices.SortFunc(pairs, func(a, b *pair) int { return strings.Compare(a.scenario.Name, b.scenario.Name) })
	text := brokersTable(pairs)
	fmt.Print(text)
	if o.table != "" && err == nil {
		err = os.WriteFile(o.table, []byte(text), 0o644)
	}
	if slices.ContainsFunc(pairs, (*pair).isFalsePass) {
		err = errors.Join(err, errors.New("a scenario fails on Kafka, and passes with every seed on Windtunnel's broker"))
	}
	return err
}

func (o *brokerOptions) scenarioAt(index int, files []*spec.Scenario) *spec.Scenario {
	if index < len(files) {
		return files[index]
	}
	seed := o.firstSeed + uint64(index-len(files))
	s := swarm.Small(seed)
	s.Name = fmt.Sprint("random-", seed)
	return s
}

// examine compares the brokers on a scenario. If they differ, it saves Kafka's report, and a smaller scenario with that difference.
func (o *brokerOptions) examine(ctx context.Context, s *spec.Scenario) (*pair, error) {
	dir := filepath.Join(o.dir, s.Name)
	p, err := runOnBoth(ctx, s, o.seeds)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		progress("%s: %v", s.Name, err)
		return nil, errors.Join(fmt.Errorf("%s: %w", s.Name, err), saveScenario(dir, "cannot-run.yaml", s))
	}
	differences := p.differences()
	progress("%s: Kafka: %s; Windtunnel: %s; differences: %q", s.Name, &p.kafka, &p.own[0], differences)
	outcome := p.outcome
	p.outcome = nil // it has the nodes' logs, which are large
	if len(differences) == 0 {
		return p, nil
	}
	outcome.Result.Build = build.ID()
	if err := pool.WriteReport(dir, &pool.Job{Source: spec.Marshal(s)}, outcome); err != nil || o.shrinkFor == 0 {
		return p, err
	}
	ctx, cancel := context.WithTimeout(ctx, o.shrinkFor)
	defer cancel()
	small := shrink.Shrink(s, uint64(s.Seed), func(candidate *spec.Scenario, _ uint64) bool {
		again, err := runOnBoth(ctx, candidate, o.seeds)
		return err == nil && slices.Contains(again.differences(), differences[0])
	})
	return p, saveScenario(dir, "small.yaml", small)
}

func saveScenario(dir, name string, s *spec.Scenario) error {
	return errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, name), spec.Marshal(s), 0o644))
}

// pair is a scenario on both brokers.
type pair struct {
	scenario *spec.Scenario
	kafka    figures
	own      []figures // the first has Kafka's seed
	// finding is the kind of what the swarm takes for a bug in Kafka's run, and in none of the others; "" if there is none.
	finding string
	outcome *runner.Outcome // of Kafka
}

func runOnBoth(ctx context.Context, s *spec.Scenario, seeds int) (*pair, error) {
	run := func(seed uint64, kafka *runner.Kafka) (*runner.Outcome, error) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		out, err := runner.Run(s, runner.Options{Seed: seed, Kafka: kafka, Progress: func(runner.Progress) bool { return ctx.Err() == nil }})
		return out, errors.Join(err, ctx.Err())
	}
	outcome, err := run(uint64(s.Seed), new(runner.Kafka))
	if err != nil {
		return nil, err
	}
	p := &pair{scenario: s, kafka: figuresOf(s, outcome.Result), finding: swarm.Judge(s, outcome.Result).Kind, outcome: outcome}
	for i := range uint64(seeds) {
		own, err := run(uint64(s.Seed)+i, nil)
		if err != nil {
			return nil, err
		}
		p.own = append(p.own, figuresOf(s, own.Result))
		if p.finding != "" && swarm.Judge(s, own.Result).Kind == p.finding {
			p.finding = ""
		}
	}
	return p, nil
}

// differences names what Kafka has shown, and no seed of Windtunnel's broker. The most serious comes first.
func (p *pair) differences() (list []string) {
	if p.finding != "" {
		list = append(list, p.finding)
	}
	if p.seedsWith(p.kafka.Verdict) == 0 {
		list = append(list, "verdict "+string(p.kafka.Verdict))
	}
	for _, m := range slices.Backward(metrics) {
		if !m.compare(p.kafka, p.own).agrees() {
			list = append(list, m.title)
		}
	}
	return list
}

func (p *pair) seedsWith(verdict reports.Verdict) int { return countVerdict(p.own, verdict) }

func (p *pair) isFalsePass() bool {
	return p.kafka.Verdict == reports.Fail && p.seedsWith(reports.Pass) == len(p.own)
}
