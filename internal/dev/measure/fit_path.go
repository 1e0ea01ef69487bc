package main

import (
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

const pauseQuantilesMax = 32

// fitPath derives path.json from the record.
func fitPath(all []run, costs cpucost.Costs) (*cpucost.Path, error) {
	var missing error
	need := func(runs []run, err error) []run {
		missing = errors.Join(missing, err)
		return runs
	}
	alone, followed := need(countedRuns(all, fitted()...)), need(countedRuns(all, replicated()...))
	light, paused := need(countedRuns(all, lightLoad)), need(countedRuns(all, steadyLoad))
	watched := need(countedRuns(all, watcherLoads...))
	need(countedRuns(all, flushLoad)) // only the manual uses them
	library := func(name string) cpucost.Library {
		return cpucost.Library{
			Producer: fitClient(need(clientRuns(all, name, produce))),
			Consumer: fitClient(need(clientRuns(all, name, consume))),
		}
	}
	path := &cpucost.Path{Java: library(java), Librdkafka: library(librdkafka)}
	if missing != nil {
		return nil, missing
	}
	path.Allocated = fitAllocations(alone, followed)
	path.Handoffs, path.ResponseShare = fitHandoffs(light)
	path.Pauses, path.YoungShare = fitPauses(paused)
	path.ParallelShare, path.PauseThreads = fitEvacuation(paused)
	path.WatcherCopy = fitWatcherCopy(watched, median(path.Pauses))
	return path, fitCurves(all, costs, path)
}

func fitAllocations(alone, followed []run) map[cpucost.Term]int64 {
	bytes := regress(alone, func(r *run) sample {
		s := whole(r.Amounts, r.Allocated)
		s.seconds = r.Elapsed.Seconds()
		return s
	})
	maps.Copy(bytes, regress(followed, func(r *run) sample { return whole(r.Follower.Amounts, r.Follower.Allocated) }))
	return bytes
}

func fitHandoffs(runs []run) (handoffs []time.Duration, responseShare float64) {
	var shares []float64
	for _, r := range runs {
		handoffs = append(handoffs, r.Breakdown.Handoffs...)
		shares = append(shares, r.responseShare())
	}
	return quantiles(handoffs, handoffQuantiles), roundShare(harness.Median(shares))
}

// fitPauses takes the largest young generation. G1 grows it to that size under a steady load, and the other workloads change too often.
func fitPauses(runs []run) (pauses []time.Duration, youngShare float64) {
	var shares []float64
	for _, r := range runs {
		for _, c := range r.Collections {
			pauses = append(pauses, c.Pause)
			shares = append(shares, float64(c.FreedMiB)/float64(c.HeapMiB))
		}
	}
	return quantiles(pauses, min(len(pauses), pauseQuantilesMax)), roundShare(slices.Max(shares))
}

// fitEvacuation returns the part of a pause that the collector's threads share, and the most threads that have shared it.
func fitEvacuation(runs []run) (share float64, threads int64) {
	var shares []float64
	for _, r := range runs {
		for _, c := range r.Collections {
			if c.Threads > 0 {
				shares, threads = append(shares, float64(c.Evacuation)/float64(c.Pause)), max(threads, c.Threads)
			}
		}
	}
	if len(shares) == 0 {
		return 0, 0
	}
	return roundShare(harness.Median(shares)), threads
}

func roundShare(share float64) float64 { return math.Round(share*1000) / 1000 }

// quantiles divides some times into so many equally likely ranges, and returns the time in the middle of each.
func quantiles(times []time.Duration, count int) []time.Duration {
	sorted := slices.Sorted(slices.Values(times))
	middles := make([]time.Duration, count)
	for i := range middles {
		middles[i] = sorted[(2*i+1)*len(sorted)/(2*count)]
	}
	return middles
}

func median(times []time.Duration) time.Duration { return quantiles(times, 1)[0] }

// medianOf is the median of one time of each run.
func medianOf(runs []run, timeOf func(*run) time.Duration) time.Duration {
	times := make([]time.Duration, len(runs))
	for i := range runs {
		times[i] = timeOf(&runs[i])
	}
	return median(times)
}
