package service

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// conclude adds what the checker cannot see: the faults and exits of the instances, and what the test has left unproved.
func (r *run) conclude(result *live.Result) {
	checked := result.Program
	faults, findings := r.journal.entries()
	result.Faults = append(result.Faults, faults...)
	slices.SortStableFunc(result.Faults, func(a, b reports.Fault) int { return cmp.Compare(a.FromSeconds, b.FromSeconds) })
	checked.Findings = append(findings, checked.Findings...)
	if !r.OwnChecks {
		program.DoubtFailedResults(checked)
	}
	if doubt := r.whyUnproved(checked, r.input.hasRepeatedKey); doubt != "" && checked.Verdict() == reports.Pass {
		unproved := reports.Finding{Kind: reports.FindingIncomplete, Severity: reports.Undecided, Count: 1, Text: doubt}
		checked.Findings = append(checked.Findings, unproved)
	}
	program.SortFindings(checked.Findings)
}

// whyUnproved says why a run without findings would prove too little.
func (s *Service) whyUnproved(checked *reports.Program, hasRepeatedKey bool) string {
	const ownChecks = " If the test checks that by itself after Explore, set OwnChecks."
	ordersByKey := slices.ContainsFunc(s.Expect.Work, func(w program.Work) bool { return w.Order == program.OrderOfKey })
	hasSharedIDs := slices.ContainsFunc(checked.Work, func(w reports.ProgramWork) bool { return w.SharedIDs > 0 })
	unfed := slices.IndexFunc(s.Expect.Work, func(w program.Work) bool { return !s.getsRecords(w.From, checked) })
	unchecked := slices.IndexFunc(s.Inputs, func(in Input) bool {
		return !slices.ContainsFunc(checked.Work, func(w reports.ProgramWork) bool { return w.From == in.Topic })
	})
	switch {
	case checked.Acked+checked.Fetched == 0:
		return "the service neither fetched nor stored a record."
	case ordersByKey && !hasRepeatedKey:
		return "no two input records have the same key, so the run cannot show their order. Let Input repeat its keys."
	case unfed >= 0:
		return "nothing feeds " + s.Expect.Work[unfed].From + " during the faults, so they cannot hit its work. Add the topic to MoreInput."
	case s.OwnChecks:
		return ""
	case s.Expect.Expect.NoDuplicates && checked.Identical != nil && *checked.Identical > 0:
		return "the service stored " + plural.Of(*checked.Identical, "identical record") + ". If that is intended, give each record a unique id."
	case hasSharedIDs:
		return "several input records have the same id, so a repeated result could hide a missing one. Set Match to a unique field." + ownChecks
	case unchecked == 0:
		return "nothing shows which records the service has processed. Set To or Results, or call kafkatest.Processed." + ownChecks
	case unchecked > 0:
		return "nothing checks the work on " + s.Inputs[unchecked].Topic + ". Add ExpectWork, or call kafkatest.Processed." + ownChecks
	case s.From == "" && checked.Sent == nil:
		return "nothing shows which records the service takes for sent. Call kafkatest.Sent for each." + ownChecks
	}
	return ""
}

// getsRecords reports whether the cluster or the service itself writes to a topic while a case runs.
func (s *Service) getsRecords(topic string, checked *reports.Program) bool {
	isWritten := slices.ContainsFunc(checked.Topics, func(t reports.ProgramTopic) bool { return t.Topic == topic && t.Written })
	return isWritten || slices.ContainsFunc(s.Inputs, func(in Input) bool { return in.Topic == topic })
}
