package deployment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/logread"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	observed "github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/realadmin"
	"github.com/windtunnel/windtunnel/internal/run/real/realfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// loadPatience is how long a timeline waits for the first records of the user's load test.
const loadPatience = 10 * time.Minute

// checkTimelineOnly returns why a scenario's timeline cannot run beside a load test. The test's clients, topics and groups are not
// simrun's own, so only the events on nodes can.
func checkTimelineOnly(events []plan.Event) error {
	if len(events) == 0 {
		return errors.New("the scenario has no timeline, so there is nothing to run beside the load test")
	}
	var refused []string
	for i := range events {
		if e := &events[i]; verbOf(e) == "" {
			refused = append(refused, fmt.Sprintf("%s at %s", e.Verb(), quantity.LengthText(e.At)))
		}
	}
	if len(refused) > 0 {
		return errors.New("beside a load test simrun acts only on nodes, and not on the test's clients, topics or groups; " +
			"remove these events, or let simrun send the load:\n  " + strings.Join(refused, "\n  "))
	}
	return nil
}

func (r *Rehearsal) topicNames() (names []string) {
	for i := range r.Scenario.Topics {
		names = append(names, r.Scenario.Topics[i].Name)
	}
	return names
}

// NewLog returns the log for RunTimeline.
func (r *Rehearsal) NewLog() *faultlog.Log {
	return faultlog.New(r.written, r.Cluster.ID, r.topicNames())
}

// RunTimeline waits for the user's load test, runs the timeline beside it, and records the faults in a log. Whatever it returns, the
// caller must then call Heal.
func (r *Rehearsal) RunTimeline(ctx context.Context, seed uint64, log *faultlog.Log) error {
	ctx, err := r.Begin(ctx)
	if err != nil {
		return err
	}
	clock, err := observed.New(r.Compiled, observed.Options{})
	if err != nil {
		return err
	}
	defer clock.Close()
	if err := r.awaitLoad(ctx); err != nil {
		return err
	}
	log.Began = time.Now()
	clock.Start(log.Began)
	r.Say("the load has begun")

	admin := realadmin.New(r.Compiled, r.admin)
	admin.Requests, admin.IsClusterShared = r.Router(r.admin), true
	events := r.NewTimeline(realfault.Run{Plan: r.Compiled, Seed: seed, Admin: admin, Journal: clock, Loading: ctx, Say: r.Say})
	events.Start(ctx).Wait(nil)
	report := events.Report()
	r.endLastingFaults(ctx, clock, report.Done)
	log.Faults, log.Injected, log.NotChecked = report.Done, report.Injected, append(r.unconfirmedKills(), unsyncedData(r.Compiled)...)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	log.Doubts = nil
	for _, missed := range report.Missed {
		log.Doubts = append(log.Doubts, faultlog.Doubt{Kind: missed.Kind, Text: missed.Text})
	}
	return nil
}

// awaitLoad returns when a partition of the scenario's topics grows. The load test may still have to create the topics.
func (r *Rehearsal) awaitLoad(ctx context.Context) error {
	topics := r.topicNames()
	r.Say("start the load test now; the timeline begins when records arrive in " + strings.Join(topics, " or "))
	ends := map[string]map[int32]int64{}
	for began := time.Now(); time.Since(began) < loadPatience; {
		for _, name := range topics {
			now := r.endOffsets(ctx, name)
			for partition, before := range ends[name] {
				if now[partition] > before {
					return nil
				}
			}
			ends[name] = now
		}
		if !wait.Sleep(ctx, probeEvery) {
			return context.Cause(ctx)
		}
	}
	return fmt.Errorf("no record arrived in %s within %s; --prefix and the scenario must name the load test's topics",
		strings.Join(topics, " or "), quantity.LengthText(loadPatience))
}

// endOffsets returns those that the cluster knows now.
func (r *Rehearsal) endOffsets(ctx context.Context, name string) map[int32]int64 {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	topic, err := logread.Describe(ctx, r.admin, name)
	if err != nil || topic == nil {
		return nil
	}
	ends, _ := topic.Offsets(ctx, r.admin, logread.HighWatermark) // a new partition may have no leader yet
	return ends
}

// noteLasting records a fault that the timeline does not heal.
func (r *Rehearsal) noteLasting(f reports.Fault) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lasting = append(r.lasting, f)
}

// endLastingFaults lets the faults without an end last for the scenario's duration, and then heals them and gives them their end.
func (r *Rehearsal) endLastingFaults(ctx context.Context, clock *observed.Journal, done []reports.Fault) {
	if len(r.lasting) == 0 {
		return
	}
	wait.Sleep(ctx, r.Compiled.Duration-clock.Now())
	for _, f := range slices.Backward(r.Faults) {
		if !f.IsUndone {
			_ = r.undo(f) // Heal tries again, and reports a failure
		}
	}
	for _, lasting := range r.lasting {
		for i, f := range slices.Backward(done) { // a later fault of the same nodes would have had no effect
			if f.Name == lasting.Name && f.Target == lasting.Target {
				done[i].ToSeconds = clock.Now().Seconds()
				break
			}
		}
	}
}
