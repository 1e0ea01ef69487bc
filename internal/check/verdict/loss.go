package verdict

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// checkLoss compares the loss that the elections explain with the loss that the final read has found.
func (d *decision) checkLoss() {
	h, res := d.History, d.result
	d.reportRPO()
	// A partition that was not read to its end may still hold anything; the run is inconclusive on its account.
	_, predicted := h.PreloadedCounts()
	observed := predicted
	for _, p := range d.log.Partitions {
		if p.Drained {
			observed += p.Lost
			if d.Inside != nil {
				predicted += d.Inside.PredictedLoss(p.Name)
			}
		}
	}
	// No election explains what acks=0 loses on the way to a broker, or what a broker takes for a duplicate.
	hasFalseDuplicates := h.AnyReissued() || h.SharesSequences
	predictable := d.Inside != nil && !hasFalseDuplicates && !slices.ContainsFunc(h.Topics, func(t history.Topic) bool { return t.NoAcks })
	if predictable && predicted != observed && !d.Partial && d.log.Unverified == 0 {
		d.fail(reports.LossMispredicted, fmt.Sprintf("the leader elections explain the loss of %d acknowledged records, but %d were lost", predicted, observed))
	}
	for _, c := range h.Guarantees {
		if c.Name == lin.ClaimNoLostAcks && !c.Made {
			res.PermittedLoss = &reports.PermittedLoss{Predicted: predicted, Observed: observed, Why: c.Why, Unpredictable: !predictable}
		}
	}
	if d.Inside == nil && h.Plan.Expect.Loss != "none" {
		d.notChecked("whether the leader elections explain exactly the records that were lost (only a simulation can check this).")
	}
}

// countUnseenLoss counts the records that the elections have lost, and that a reader cannot tell from compacted ones.
func (d *decision) countUnseenLoss() {
	for i := range d.log.Partitions {
		p := &d.log.Partitions[i]
		if d.Inside == nil || !p.Drained || p.Unseen == 0 {
			continue
		}
		lost := min(max(d.Inside.PredictedLoss(p.Name)-p.Lost, 0), p.Unseen)
		p.Lost, d.log.Lost, d.log.Compacted = p.Lost+lost, d.log.Lost+lost, d.log.Compacted-lost
		if !d.History.Guarantees.MadeOf(lin.ClaimNoLostAcks, d.History.Topics[p.Name.Topic].Name) {
			d.log.PermittedLost += lost
		}
	}
}

func (d *decision) reportRPO() {
	if d.log.Lost == 0 {
		return
	}
	missing := Missing{Window: d.LossWindow}
	if d.Inside != nil {
		missing = d.Inside.MissingData()
		if len(d.gone) > 0 && d.History.Plan.ClusterName == "" {
			missing.Window = max(missing.Window, d.Inside.GoneAcked().Length())
		}
	}
	if missing.Records == 0 { // no election explains the loss: assume records of the mean size
		missing.Records, missing.Bytes = d.History.Counts.Acked, d.History.Counts.AckedBytes
	}
	d.result.RPO = reports.RPO{
		Records: d.log.Lost, Bytes: int64(float64(d.log.Lost) / float64(max(1, missing.Records)) * float64(missing.Bytes)), Seconds: missing.Window.Seconds(),
	}
}

// checkExpectedLoss enforces expect.loss.
func (d *decision) checkExpectedLoss() {
	switch loss := d.History.Plan.Expect.Loss; {
	case loss == "none" && d.log.Lost > 0 && !d.limitsLoss():
		lost := map[bool]string{true: "record was", false: "records were"}[d.log.Lost == 1]
		d.fail(reports.RecordsLost, fmt.Sprintf("%d acknowledged %s lost, but the scenario expects none%s", d.log.Lost, lost, d.explainLoss()))
	case loss == "some" && d.log.Lost == 0:
		d.doubt(reports.MinimumNotReached, "no acknowledged record was lost, but the scenario expects a loss (expect.loss: some). "+
			"A fault can fall between two batches, so also try it a few milliseconds later")
	}
}

// explainLoss says why the configuration does not prevent a loss; "" if it should have.
func (d *decision) explainLoss() string {
	if len(d.gone) > 0 {
		return ". Their replicas are all down for good. To accept such a loss, set a threshold on recovery_point."
	}
	permitted := d.result.PermittedLoss
	if permitted == nil {
		return ""
	}
	return ". " + permitted.Why + " To accept the loss, set expect.loss: predicted."
}
