package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const (
	pagePath     = "docs/appendix/published.md"
	accuracyPath = "internal/scenario/accuracy/accuracy.json"
)

type options struct {
	jobs             int
	causes, scenario bool
	changes          []yamltree.Setting
}

func main() {
	var o options
	flag.IntVar(&o.jobs, "jobs", min(runtime.GOMAXPROCS(0), 4), "rows that run at once")
	flag.BoolVar(&o.causes, "causes", false, "print where the time of each row went")
	flag.BoolVar(&o.scenario, "scenario", false, "print the scenarios of the rows, and run nothing")
	flag.Func("set", "change a value in every scenario, as `PATH=VALUE`, to see how much an assumption matters", func(text string) error {
		path, value, _ := strings.Cut(text, "=")
		o.changes = append(o.changes, yamltree.Setting{Path: path, Value: value})
		return nil
	})
	flag.Parse()
	if err := run(o, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "published:", err)
		os.Exit(1)
	}
}

func run(o options, names []string) error {
	chosen, err := choose(names)
	if err != nil {
		return err
	}
	if o.scenario {
		return printScenarios(chosen)
	}
	list, err := compareAll(chosen, o)
	if err != nil {
		return err
	}
	clouds := lists.Filter(list, func(c comparison) bool { return c.isInCloud() })
	benchmarks := lists.Filter(list, func(c comparison) bool { return !c.isInCloud() })
	writesAll := len(names)+len(o.changes) == 0
	writesClouds := len(o.changes) == 0 && slices.Equal(names, []string{cloudsName})
	return errors.Join(reportBenchmarks(benchmarks, writesAll), reportClouds(clouds, writesAll || writesClouds))
}

func reportClouds(list []comparison, writes bool) error {
	if len(list) == 0 {
		return nil
	}
	text := cloudTables(list)
	fmt.Print(text)
	if !writes {
		return nil
	}
	return harness.WritePage(pagePath, "published ROWS="+cloudsName, text)
}

func reportBenchmarks(list []comparison, writes bool) error {
	if len(list) == 0 {
		return nil
	}
	text := tables(list)
	fmt.Print(text)
	if !writes {
		return nil
	}
	measured, err := json.MarshalIndent(errorsOf(list), "", "  ")
	if err != nil {
		return err
	}
	return errors.Join(harness.WritePage(pagePath, "published", text), os.WriteFile(accuracyPath, append(measured, '\n'), 0o644))
}

// choose returns the rows with some names, or all rows.
func choose(names []string) (chosen []row, err error) {
	if len(names) == 0 {
		return rows, nil
	}
	var known []string
	for i := range rows {
		known = append(known, rows[i].Name)
	}
	for _, name := range names {
		if name == cloudsName {
			chosen = append(chosen, cloudRows...)
			continue
		}
		i := slices.Index(known, name)
		if i < 0 {
			return nil, fmt.Errorf("there is no row %q; the rows are %s", name, strings.Join(known, ", "))
		}
		chosen = append(chosen, rows[i])
	}
	return chosen, nil
}

func printScenarios(chosen []row) error {
	for i := range chosen {
		text, err := chosen[i].scenario()
		if err != nil {
			return err
		}
		fmt.Print("---\n", text)
	}
	return nil
}

// compareAll simulates some rows in parallel, and reports each row when it ends.
func compareAll(chosen []row, o options) ([]comparison, error) {
	list, errs := make([]comparison, len(chosen)), make([]error, len(chosen))
	slots := make(chan struct{}, max(o.jobs, 1))
	var running sync.WaitGroup
	var output sync.Mutex
	done := 0
	for i := range chosen {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			start := time.Now()
			list[i], errs[i] = compare(&chosen[i], o)
			output.Lock()
			defer output.Unlock()
			done++
			fmt.Fprintf(os.Stderr, "%d of %d: %s took %.0f s: ", done, len(chosen), chosen[i].Name, time.Since(start).Seconds())
			if errs[i] != nil {
				fmt.Fprintln(os.Stderr, errs[i])
				return
			}
			fmt.Fprintf(os.Stderr, "%s ms, %.0f records a second\n", list[i].ours.latencyText(), list[i].ours.Rate)
			if o.causes {
				fmt.Fprint(os.Stderr, list[i].causes())
			}
		})
	}
	running.Wait()
	return list, errors.Join(errs...)
}

func compare(r *row, o options) (c comparison, err error) {
	c.row = r
	s, err := r.load(o.changes...)
	if err == nil {
		leavesWork := r.seeksHighestRate() || r.Backlog // which would take long to finish
		c.ours, c.result, err = simulate(s, r.window(), o.causes && !leavesWork)
	}
	if err == nil && r.Backlog && c.result.History.Delivered == 0 {
		err = errors.New("the consumers read nothing of the backlog within the window")
	}
	if err != nil {
		return c, fmt.Errorf("simulate %s: %w", r.Name, err)
	}
	return c, nil
}

// causes describes where the time of the run went, and how busy the brokers were.
func (c *comparison) causes() string {
	var text strings.Builder
	const causesMax = 3
	for i := range min(len(c.result.Causes), causesMax) {
		cause := &c.result.Causes[i]
		fmt.Fprintf(&text, "    %s\n", cause.Text)
		for _, part := range cause.Parts {
			fmt.Fprintf(&text, "      %.1f ms %s: %s\n", 1000*part.Seconds, part.Kind, part.Text)
		}
	}
	if healthy := c.result.Healthy(); healthy != nil {
		text.WriteString("    used:")
		for _, use := range healthy.Resources {
			fmt.Fprintf(&text, " %s %.0f%%", use.Resource, use.UsedPercent)
		}
		text.WriteString("\n")
	}
	return text.String()
}
