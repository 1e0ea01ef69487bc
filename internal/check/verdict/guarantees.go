package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// allRead is a guarantee that applies only where expect.safety names it.
const allRead = "all_read"

// needInside are the guarantees that a real run cannot check.
var needInside = []string{
	guarantee.ClaimNoDivergentReplicas, guarantee.ClaimHighWatermarkMonotonic, guarantee.ClaimNoOffsetRewind, guarantee.ClaimSingleOwner,
	guarantee.ClaimDeadLetters, guarantee.ClaimNoPhantomReads,
}

// withdrawGuarantees takes back no_divergent_replicas if a coordinator has granted an epoch twice.
func (d *decision) withdrawGuarantees() {
	for i := range d.History.Guarantees {
		if c := &d.History.Guarantees[i]; d.History.AnyReissued() && c.Name == guarantee.ClaimNoDivergentReplicas {
			c.Made, c.Why = false, "A coordinator lost its state and granted a producer the same epoch twice, so a broker may treat new batches as duplicates."
		}
	}
}

// checkGuarantees: a guarantee passes if no finding contradicts it. Findings that no configuration permits name no
// guarantee, and fail the run by themselves.
func (d *decision) checkGuarantees() {
	h, res := d.History, d.result
	for _, c := range h.Guarantees {
		why := c.Why
		if n := h.Counts.FencedMembers; n > 0 && c.Name == guarantee.ClaimSingleOwner {
			why += fmt.Sprintf(" The coordinator fenced %d static members, "+
				"because their instance ids were registered under other member ids. Those members stopped.", n)
		}
		// A record that compaction should have kept is lost too, though its finding names another guarantee.
		lost := c.Name == guarantee.ClaimNoLostAcks && c.Made && d.log.Lost > d.log.PermittedLost && h.Guarantees.MadeOfAll(c.Name)
		claim := reports.Claim{Name: c.Name, Topics: c.Topics, Made: c.Made, Held: !lost && !d.contradicted(c.Name), Why: why}
		if !c.Made {
			claim.Observed = d.observe(c)
			claim.Held = claim.Observed == reports.Kept
		}
		res.Claims = append(res.Claims, d.withoutReplicas(claim))
	}
	if slices.Contains(h.Plan.Expect.Safety, guarantee.ClaimNoPhantomReads) {
		res.Claims = append(res.Claims, d.noPhantomReads())
	}
}

// checkNamedGuarantees enforces expect.safety.
func (d *decision) checkNamedGuarantees() {
	res := d.result
	for _, name := range d.History.Plan.Expect.Safety {
		if name == allRead {
			res.Claims = append(res.Claims, d.allRead())
		}
		isUndecided := func(c reports.Claim) bool { return c.Name == name && c.Observed == reports.Unknown }
		isChecked := func(c reports.Claim) bool { return c.Name == name && (c.Made || c.Observed != "") }
		switch {
		case slices.ContainsFunc(res.Claims, isUndecided):
			why := cmp.Or(d.undecided[name], "a cluster's checker could not")
			text := "expect.safety names " + name + ", but the run cannot decide that guarantee: " + why
			d.doubts = append(d.doubts, reports.Reason{Kind: reports.GuaranteeUnavailable, Subject: name, Text: text})
		case !slices.ContainsFunc(res.Claims, isChecked):
			d.doubt(reports.GuaranteeUnavailable, "expect.safety names "+name+", but the workload has nothing to test that guarantee with")
		}
	}
	d.excludeUntested()
	if !d.seesReplicas() {
		d.excludeUnseen()
	}
}

// excludeUntested takes the guarantees about consumer groups out of the result of a run without a group.
func (d *decision) excludeUntested() {
	for i := range d.result.Claims {
		c := &d.result.Claims[i]
		if len(d.result.Groups) == 0 && c.Held && slices.Contains(ofGroups, c.Name) {
			c.Made, c.Observed, c.Why = false, "", "The workload has no consumer group."
		}
	}
}

// excludeUnseen takes the guarantees that need a view into the cluster out of a real run's result, unless clients have
// seen them violated.
func (d *decision) excludeUnseen() {
	why := "only the simulator can inspect the brokers' internal state."
	if d.OnKafka {
		why = "the simulator cannot inspect the internal state of Apache Kafka."
	}
	var names []string
	for i := range d.result.Claims {
		if c := &d.result.Claims[i]; c.Held && (c.Made || c.Observed != "") && d.needsInside(c.Name) {
			c.Made, c.Held, c.Observed, c.Unchecked = false, false, "", true
			c.Why = "Not checked: " + why
			names = append(names, c.Name)
			if d.OnKafka && slices.Contains(d.History.Plan.Expect.Safety, c.Name) { // a real run has a simulation beside it for that
				d.doubt(reports.GuaranteeUnavailable, "expect.safety names "+c.Name+", but "+strings.TrimSuffix(why, "."))
			}
		}
	}
	if len(names) > 0 {
		d.notChecked(strings.Join(names, ", ") + ": " + why)
	}
}

// needsInside reports whether a guarantee is out of sight without a view into the cluster. Apache Kafka in virtual time shows each
// delivery, and where each new leader's log ends, which is all that no_phantom_reads needs.
func (d *decision) needsInside(name string) bool {
	return slices.Contains(needInside, name) && (!d.OnKafka || name != guarantee.ClaimNoPhantomReads)
}

func (d *decision) contradicted(guarantee string) bool {
	return slices.ContainsFunc(d.result.Anomalies, func(a reports.Finding) bool { return a.Claim == guarantee })
}

func (d *decision) noPhantomReads() reports.Claim {
	claim, res := d.History.Plan.NoPhantomReads(), d.result
	if claim.Made {
		for i := range d.log.Phantoms.List {
			res.Anomalies = append(res.Anomalies, d.anomaly(&d.log.Phantoms.List[i]))
		}
		res.AnomaliesTotal += int(d.log.Phantoms.Total)
	}
	held := d.History.Counts.Phantoms == 0 && !slices.ContainsFunc(res.Anomalies, func(a reports.Finding) bool {
		return a.Claim == claim.Name || a.Kind == lin.PhantomRecord.String() || a.Kind == lin.InconsistentOffset.String()
	})
	out := reports.Claim{Name: claim.Name, Made: claim.Made, Held: held, Why: claim.Why}
	if !claim.Made {
		d.permitted = append(d.permitted, d.log.Phantoms.List...)
		out.Observed = d.observe(claim)
		if !held {
			out.Observed = reports.Broken
		}
		out.Held = out.Observed == reports.Kept
	}
	return out
}

// allRead accepts no excuse: a group that starts late at the latest offset, or that retention overtakes, has not read
// everything.
func (d *decision) allRead() reports.Claim {
	left := int64(0)
	for i := range d.result.Groups {
		if d.clusters == nil {
			left += d.History.Unread(d.History.Groups[i])
		} else {
			left += d.result.Groups[i].Unread
		}
	}
	why := []string{fmt.Sprintf("Every group must read every acknowledged record by the end of the run; %d were unread", left)}
	for _, p := range d.result.PassedOver {
		why = append(why, fmt.Sprintf("group %s skipped %d, because %s", p.Group, p.Records, p.Why))
	}
	held := left == 0 || d.Partial // an interrupted run might still have read them
	return reports.Claim{Name: allRead, Made: true, Held: held && len(d.result.PassedOver) == 0, Why: strings.Join(why, "; ") + "."}
}
