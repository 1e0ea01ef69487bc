package reports

import (
	"fmt"
)

// FailedDisk is a log directory that has gone offline while its broker went on with the others.
type FailedDisk struct {
	Node      string  `json:"node"`
	Disk      int     `json:"disk"`       // counted from 0
	AtSeconds float64 `json:"at_seconds"` // the last time
	Full      bool    `json:"full"`       // it had no space left; else an operation failed
	Offline   bool    `json:"offline"`    // the broker has not restarted since
}

// Summary is a clause with the disk and its failure.
func (d FailedDisk) Summary() string {
	what := "failed"
	if d.Full {
		what = "was full"
	}
	return fmt.Sprintf("disk %d of %s %s at %s", d.Disk, d.Node, what, clockText(d.AtSeconds))
}

// failedDisks names the log directories that have gone offline.
func (s *screen) failedDisks(r *Result) {
	var facts []string
	for _, d := range r.FailedDisks {
		if d.Offline {
			facts = append(facts, d.Summary()+", and its replicas stay offline until the broker restarts")
		} else {
			facts = append(facts, d.Summary()+", and its replicas were offline until the broker restarted")
		}
	}
	if len(facts) > 0 {
		s.Line("Disks", firstOf(facts, briefPartsMax, "; "))
	}
}
