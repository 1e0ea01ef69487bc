package main

import (
	"errors"
	"math"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

// measuredCores is how many cores the machine of the measurement has.
const measuredCores = 2

// loadOf returns how busy a run kept the cores or a thread, and the time of its work divided by the time that the fitted costs give.
type loadOf func(*run) (use, ratio float64)

func brokerLoad(costs cpucost.Costs) loadOf {
	return func(r *run) (use, ratio float64) {
		return r.cores(r.CPU.Total()) / measuredCores, float64(r.CPU.Total()) / r.Amounts.cost(costs)
	}
}

// followerLoad counts the leader in the use. It shared the cores with the follower, as the two roles of a broker do.
func followerLoad(costs cpucost.Costs) loadOf {
	return func(r *run) (use, ratio float64) {
		return r.cores(r.CPU.Total()+r.Follower.Fetcher) / measuredCores, float64(r.Follower.Fetcher) / r.Follower.Amounts.cost(costs)
	}
}

// clientLoad is for workloads whose partitions all have records.
func clientLoad(c *cpucost.Client) loadOf {
	return func(r *run) (use, ratio float64) {
		var light float64
		for term, each := range map[cpucost.Term]time.Duration{
			cpucost.Request: c.Request, clientPartition: c.Partition + c.Known, cpucost.Record: c.Record, clientKiB: c.KiB,
		} {
			light += math.Round(r.Client.Amounts[term] * float64(each)) // whole numbers add up alike in any order
		}
		return r.cores(r.Client.Thread), float64(r.Client.Thread) / light
	}
}

// fitCurve has a point for the workloads at their own rate, and one for each faster pace: the medians of their runs. A point's time
// is never above that of the point before it.
func fitCurve[W measurable](all []run, atPace func(int) []faster[W], load loadOf) (cpucost.Curve, error) {
	var workloads []W
	for _, f := range atPace(1) {
		workloads = append(workloads, f.workload)
	}
	light, lightErr := countedRuns(all, workloads...)
	busy, busyErr := countedRuns(all, atPace(halfway)...)
	saturated, saturatedErr := countedRuns(all, atPace(flatOut)...)
	if err := errors.Join(lightErr, busyErr, saturatedErr); err != nil {
		return nil, err
	}
	curve := cpucost.Curve{{Use: medianPoint(light, load).Use, Time: 1000}}
	for _, runs := range [][]run{busy, saturated} {
		if point, last := medianPoint(runs, load), curve[len(curve)-1]; point.Use > last.Use {
			curve = append(curve, cpucost.Point{Use: point.Use, Time: min(point.Time, last.Time)})
		}
	}
	return curve, nil
}

func medianPoint(runs []run, load loadOf) cpucost.Point {
	uses, ratios := make([]float64, len(runs)), make([]float64, len(runs))
	for i := range runs {
		uses[i], ratios[i] = load(&runs[i])
	}
	thousandths := func(values []float64) int64 { return int64(math.Round(1000 * harness.Median(values))) }
	return cpucost.Point{Use: thousandths(uses), Time: thousandths(ratios)}
}

// fitCurves adds to a path how the times of the broker, the follower and each client fall with their load.
func fitCurves(all []run, costs cpucost.Costs, path *cpucost.Path) error {
	var brokerErr, followerErr error
	path.BusyBroker, brokerErr = fitCurve(all, busyShapes, brokerLoad(costs))
	path.BusyFollower, followerErr = fitCurve(all, busyReplicated, followerLoad(costs))
	ofClient := func(c *cpucost.Client, library, role string) (err error) {
		c.Busy, err = fitCurve(all, func(pace int) []faster[clientShape] { return busyClients(pace, library, role) }, clientLoad(c))
		return err
	}
	return errors.Join(brokerErr, followerErr,
		ofClient(&path.Java.Producer, java, produce), ofClient(&path.Java.Consumer, java, consume),
		ofClient(&path.Librdkafka.Producer, librdkafka, produce), ofClient(&path.Librdkafka.Consumer, librdkafka, consume))
}
