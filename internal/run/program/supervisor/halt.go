package supervisor

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// A relay may stop its work at an error while its process lives on, as a task of Kafka Connect does. No offset shows whether
// the relay still has the records of its source. So the supervisor restarts it once, as an operator would.

func (s *Supervisor) mayRestartHalted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.provoked && s.Plan.Program.RestartOnFailure && s.haltedAt == 0
}

func (s *Supervisor) restartHalted() {
	s.haltedAt = s.now()
	s.Say("your program has stopped its work; restarting it, to see whether it still has the records")
	for _, i := range s.instances {
		if s.stop(i) {
			s.start(i)
		}
	}
}

func (s *Supervisor) reportHalt(checked *reports.Program) {
	if s.haltedAt > 0 {
		addFinding(checked, reports.FindingStuck, reports.Fails, fmt.Sprintf(
			"the program made no result for %v (settle) after a failed write or call, although it kept running. simrun restarted it at %s. "+
				"Retry after such an error, or exit.", s.Plan.Settle, quantity.MomentText(s.haltedAt.Seconds())))
	}
}
