package real

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/realadmin"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

const (
	// settleTime is how long the cluster may take to come to rest after the load, unless the scenario allows more.
	settleTime = 45 * time.Second
	// restEvery is how often the driver looks whether it has.
	restEvery = 100 * time.Millisecond
	// recoveriesEvery is the least time between two checks of after_heal.
	recoveriesEvery = 3 * time.Second
)

// awaitProducers returns when every record has its outcome, or no producer has got an acknowledgement for so long after
// the load and the faults that those which are left are stuck.
func (r *run) awaitProducers() {
	done := make(chan struct{})
	r.tasks.Go(func() {
		r.workload.AwaitProducers()
		close(done)
	})
	patience := max(liveness.PatienceMin, load.DeliveryTimeout(r.scenario)) + settleTime
	for acked, since := int64(0), r.scenario.Duration; r.journal.Now()-since < patience; {
		if wait.AtMost(context.WithoutCancel(r.ctx), time.Second, done) {
			return
		}
		if now := r.journal.AckedRecords(); now > acked || r.faults.Pending() > 0 {
			acked, since = now, max(since, r.journal.Now())
		}
	}
	r.workload.AbandonProducers()
}

// settle waits until everything has come to rest or is stuck, and does the final read. It returns what did not happen.
func (r *run) settle(stopConsumers func()) (failures []string) {
	fail := func(err error) {
		if err != nil {
			failures = append(failures, err.Error())
		}
	}
	r.options.Progress("waiting for the cluster to recover")
	fail(r.admin.AwaitInSync(r.ctx, max(settleTime, r.scenario.Settle), r.brokers.Down()...))
	if r.rehearsal != nil {
		r.awaitRecoveries()
	}
	r.journal.BeginWait()
	err := r.awaitGroups()
	r.journal.EndWait()
	r.stopMeter()
	if err != nil { // the groups that are behind must not write during the final read
		stopConsumers()
		r.workload.AwaitConsumers()
	}
	if !errors.As(err, new(realadmin.Behind)) { // the rules of liveness decide about those
		fail(err)
	}
	fail(r.admin.AwaitTransactions(r.ctx, r.journal, settleTime+load.TransactionTimeout(r.scenario)))
	r.options.Progress("reading all topics back")
	if err := r.finalRead(); err != nil {
		fail(fmt.Errorf("the final read failed: %w", err))
	}
	return failures
}

// awaitRecoveries returns when each state of after_heal has been reached, or its time is up.
func (r *run) awaitRecoveries() {
	for {
		began, missing := r.journal.Now(), r.journal.AwaitedRecoveries()
		if len(missing) == 0 {
			return
		}
		r.showStatus("waiting until " + strings.Join(missing, " and ") + " of expect.after_heal has been reached, or its time is up")
		if !wait.Sleep(r.ctx, recoveriesEvery+4*(r.journal.Now()-began)) { // so that the clients have the journal most of the time
			return
		}
	}
}

func (r *run) finalRead() error {
	if r.virtual != nil {
		return r.franz.FinalReadWith(r.ctx, r.admin.Requests)
	}
	return r.franz.FinalRead(r.ctx)
}

// awaitGroups returns when every group has finished its work and committed some, or is stuck. A slow group may stay
// behind, but must still be making progress when its patience is over. The error says what is left to do.
func (r *run) awaitGroups() error {
	patience := max(r.journal.Patience(), settleTime+load.TransactionTimeout(r.scenario))
	if len(r.scenario.Workload.Consumers) == 0 {
		patience = settleTime + load.TransactionTimeout(r.scenario)
	}
	began := r.journal.Now()
	deadline := began + patience
	for said := false; ; {
		err := r.admin.CheckAtRest(r.ctx, r.journal)
		now, pause := r.journal.Now(), restEvery
		if err == nil || now > deadline {
			if now > deadline+2*patience || !r.journal.Undecided(deadline) {
				return err
			}
			pause = time.Second + 4*(r.journal.Now()-now) // so that the clients have the journal most of the time
		}
		if !said && now-began > settleTime/3 {
			said = true
			r.options.Progress(fmt.Sprintf("waiting up to %s for groups that are behind or have not committed",
				quantity.LengthText(patience)))
		}
		if !wait.Sleep(r.ctx, pause) {
			return err
		}
	}
}
