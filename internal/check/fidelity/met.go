package fidelity

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/reports"
)

// This file has the differences that a scenario does not foretell: the brokers report when they meet one.

var holeAfterRoll = Difference{
	ID: "hole-after-roll", Evidence: Measured,
	Scope: &Scope{"a broker finds such a hole during the run", func(*scenario) bool { return false }},
	Reverses: &Reversal{"always", func(*scenario, *reports.Result) string {
		return "a replica would lack records in the middle of its log"
	}},
	Title: "holes in a recovered log",
	Kafka: "A segment is synced in the background after it has rolled. If a power loss in that moment takes whole batches " +
		"from its end and leaves the next segment, the log recovers with a hole.",
	Ours: "Recovery cuts the log at the hole, and the replica fetches the rest from the leader.",
}

var fullIndexInFetch = Difference{
	ID: "full-index-in-fetch", Evidence: Measured,
	Scope: &Scope{"a follower's index fills in the middle of a fetch, which needs a small `segment.index.bytes`",
		func(*scenario) bool { return false }},
	Reverses: &Reversal{"always", func(*scenario, *reports.Result) string {
		return "a follower would stop replicating, because segment.index.bytes is too small for segment.bytes"
	}},
	Title: "followers that fail at a full index",
	Kafka: "A follower rolls a segment only before it appends a fetch. Since 3.9 each batch of that fetch can add to the indexes. " +
		"If an index fills meanwhile, the follower stops replicating the partition until its next leader epoch.",
	Ours: "The follower rolls the segment between two batches.",
}

var logInTwoDirectories = Difference{
	ID: "log-in-two-directories", Evidence: Read,
	Scope: &Scope{"a broker finds such logs at its start", func(*scenario) bool { return false }},
	Reverses: &Reversal{"always", func(*scenario, *reports.Result) string {
		return "a broker would stay down until an operator deletes one of two logs"
	}},
	Title: "starts that fail at a log in two directories",
	Kafka: "A crash at the end of a move can leave a replica's log in two directories. The broker then refuses to start.",
	Ours:  "The broker keeps the log that has come furthest.",
}

var nothingPendingUpload = Difference{
	ID: "nothing-pending-upload", Evidence: Measured,
	Scope: &Scope{"with `follower.fetch.last.tiered.offset.enable`, an empty follower finds its leader's whole log uploaded",
		func(*scenario) bool { return false }},
	Reverses: &Reversal{"always", func(*scenario, *reports.Result) string {
		return "an empty follower would stay out of sync until its partition's next write"
	}},
	Title: "empty followers that wait for a write",
	Kafka: "Such a follower asks for the first offset that is not uploaded. If there is none, Kafka 4.4 keeps the follower out of sync " +
		"until the next write. If `min.insync.replicas` needs that follower, no write with `acks=all` ever comes.",
	Ours: "The follower begins at the end of the log.",
}

var sessionsBeforeRegistration = Difference{
	ID: "sessions-before-registration", Evidence: Measured,
	Scope: &Scope{"no broker takes over from a restarted coordinator, whose registration is refused for as long as a member's session",
		func(*scenario) bool { return false }},
	Reverses: &Reversal{"always", func(*scenario, *reports.Result) string {
		return "a restarted coordinator could expel the members of a group, who would then read records again"
	}},
	Title: "sessions that end while a coordinator starts",
	Kafka: "A broker that restarts within `broker.session.timeout.ms` acts on the metadata while its registration is refused. " +
		"As a coordinator it counts sessions although its port is closed, and expels the members whose session is shorter than that wait.",
	Ours: "A broker acts only after it has registered, so the members stay.",
}

// reportedByBrokers has those differences, each with its sign.
var reportedByBrokers = []struct {
	Difference
	isMet func(*log.Hazards) bool
}{
	{holeAfterRoll, func(h *log.Hazards) bool { return h.HasCutAtHole }},
	{fullIndexInFetch, func(h *log.Hazards) bool { return h.HasFilledIndexInFetch }},
	{logInTwoDirectories, func(h *log.Hazards) bool { return h.HasFoundLogTwice }},
	{nothingPendingUpload, func(h *log.Hazards) bool { return h.HasNothingPendingUpload }},
	{sessionsBeforeRegistration, func(h *log.Hazards) bool { return h.HasOutlastedSession }},
}

// ReportMet adds to a report the differences that some broker has met.
func (h *Hazards) ReportMet(f *reports.Fidelity) {
	for _, d := range reportedByBrokers {
		if slices.ContainsFunc(h.processes, func(p process) bool { return d.isMet(p.hazards) }) {
			f.NotModelled = append(f.NotModelled, d.reported())
		}
	}
}

// metInRun returns the differences that ReportMet has added.
func metInRun(r *reports.Result) (met []Difference) {
	for _, d := range reportedByBrokers {
		if r.Fidelity != nil && slices.Contains(r.Fidelity.NotModelled, d.reported()) {
			met = append(met, d.Difference)
		}
	}
	return met
}
