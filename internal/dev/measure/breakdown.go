package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// lightLoad leaves every thread idle between two requests.
var lightLoad = shape{name: "breakdown", rate: 500, partitions: 1, batches: 1, records: 1, recordBytes: 100}

const handoffQuantiles = 256

// breakdown is where the broker's request log says that the time of produce requests went. The times are medians.
type breakdown struct {
	Requests      int           `json:"requests"`
	RequestQueue  time.Duration `json:"request_queue"`
	Local         time.Duration `json:"local"`
	Remote        time.Duration `json:"remote"`
	ResponseQueue time.Duration `json:"response_queue"`
	Send          time.Duration `json:"send"`
	Total         time.Duration `json:"total"`
	// Handoffs are quantiles of the times in both queues.
	Handoffs []time.Duration `json:"handoffs"`
}

// measureBreakdown takes the processor time of a run without the request log, because the log costs more than a request.
func (b *bench) measureBreakdown(ctx context.Context) error {
	topic := b.topics[lightLoad.name]
	if _, err := b.logRequests(ctx, topic, 2*b.warmUp, lightLoad.warmUpPace()); err != nil {
		return err
	}
	if err := b.warm(ctx, lightLoad.name, b.warmUp, topic, lightLoad.warmUpPace()); err != nil {
		return err
	}
	return inRounds(b, []shape{lightLoad}, func(shape) (*observation, error) {
		o, err := b.observe(startLoad(ctx, b.broker, topic, 1), timing{shapeSettle, b.window})
		if err != nil {
			return nil, err
		}
		times, err := b.logRequests(ctx, topic, 2*b.window, 1)
		if err != nil {
			return nil, err
		}
		o.Breakdown = times.breakdown()
		return o, nil
	})
}

// logRequests runs a load with the request log on, and returns the times that the broker wrote meanwhile.
func (b *bench) logRequests(ctx context.Context, w workload, d time.Duration, pace int) (*requestTimes, error) {
	before, err := os.Stat(b.broker.LogPath)
	if err != nil {
		return nil, err
	}
	if _, err := b.probe(leaderName).call("start-request-log"); err != nil {
		return nil, err
	}
	l := startLoad(ctx, b.broker, w, pace)
	wait.Sleep(l.Context, d)
	loadErr := l.Stop()
	_, stopErr := b.probe(leaderName).call("stop-request-log")
	log, readErr := os.ReadFile(b.broker.LogPath)
	if err := errors.Join(loadErr, stopErr, readErr); err != nil {
		return nil, err
	}
	return parseRequestLog(string(log[before.Size():]))
}

// loggedRequest is a line of the request log. Its times are milliseconds with three decimals.
type loggedRequest struct {
	Header struct {
		API string `json:"requestApiKeyName"`
	} `json:"requestHeader"`
	RequestQueue  float64 `json:"requestQueueTimeMs"`
	Local         float64 `json:"localTimeMs"`
	Remote        float64 `json:"remoteTimeMs"`
	ResponseQueue float64 `json:"responseQueueTimeMs"`
	Send          float64 `json:"sendTimeMs"`
	Total         float64 `json:"totalTimeMs"`
}

// requestTimes has the times of each produce request in a request log.
type requestTimes struct{ requestQueue, local, remote, responseQueue, send, total []time.Duration }

func parseRequestLog(log string) (*requestTimes, error) {
	t := new(requestTimes)
	add := func(times *[]time.Duration, millis float64) {
		*times = append(*times, time.Duration(math.Round(millis*1e6)))
	}
	for line := range strings.Lines(log) {
		_, text, found := strings.Cut(line, "Completed request:")
		if !found || !strings.HasSuffix(line, "\n") { // the broker may still be writing the last line
			continue
		}
		var r loggedRequest
		if err := json.Unmarshal([]byte(text), &r); err != nil {
			return nil, fmt.Errorf("read the request log: %w", err)
		}
		if r.Header.API != "PRODUCE" {
			continue
		}
		add(&t.requestQueue, r.RequestQueue)
		add(&t.local, r.Local)
		add(&t.remote, r.Remote)
		add(&t.responseQueue, r.ResponseQueue)
		add(&t.send, r.Send)
		add(&t.total, r.Total)
	}
	if len(t.total) == 0 {
		return nil, errors.New("the request log has no produce request")
	}
	return t, nil
}

func (t *requestTimes) breakdown() *breakdown {
	return &breakdown{
		Requests: len(t.total), RequestQueue: median(t.requestQueue), Local: median(t.local), Remote: median(t.remote),
		ResponseQueue: median(t.responseQueue), Send: median(t.send), Total: median(t.total),
		Handoffs: quantiles(slices.Concat(t.requestQueue, t.responseQueue), handoffQuantiles),
	}
}

// responseShare divides the time in which a network thread sends a response by that thread's processor time for a request.
func (r *run) responseShare() float64 {
	return float64(r.Breakdown.Send) * r.Amounts[cpucost.Request] / float64(r.CPU.Network)
}
