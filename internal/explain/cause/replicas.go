package cause

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// This file explains replicas that were still out of sync when the run ended.

// explainUnfinishedMove explains a reassignment that never completed, also if that only makes the run inconclusive.
func (x *explainer) explainUnfinishedMove() {
	if !x.result.HasReason(reports.OperationUnfinished) {
		return
	}
	for _, c := range x.ofUnfinishedMove() {
		x.add(c, reports.Symptom{Kind: reports.SymptomStall, Name: c.Partition})
	}
}

// ofUnfinishedMove explains a replica that a reassignment was still adding.
func (x *explainer) ofUnfinishedMove() []reports.Cause {
	if m, found := x.Recording.FarthestReplica(); found && m.IsMoving {
		return []reports.Cause{x.replicaCause(&m)}
	}
	return nil
}

// replicaCause explains a replica by what it waited for at the end of the run.
func (x *explainer) replicaCause(m *recorder.MissingReplica) reports.Cause {
	now, broker := x.History.Now(), x.name(m.Host)
	partition := fmt.Sprintf("%s-%d", m.Partition.Topic, m.Partition.Index)
	effect := fmt.Sprintf("The replica of %s on %s never got in sync.", partition, broker)
	if m.IsMoving {
		effect = fmt.Sprintf("The move of %s to %s never completed.", partition, broker)
	}
	c := x.lasting(effect, x.describe(&recorder.Part{Wait: m.Wait, Client: recorder.NoHost, Span: history.Span{From: now, To: now}}))
	c.Node, c.Partition = broker, partition
	isRetired := slices.Contains(x.Decommissioned, m.Host)
	if isRetired {
		c.Text += " An operator had decommissioned that broker."
	}
	if m.IsMoving && (isRetired || x.StaysDown(m.Host)) {
		c.Text += " Kafka waits for the target of a move until an operator cancels the reassignment."
	}
	for _, f := range slices.Backward(x.Faults) { // the first move that is not over
		if m.IsMoving && f.Event.Has(spec.MovesReplicas) && !f.Over(now) {
			c.FromSeconds = history.Seconds(f.From)
		}
	}
	return c
}
