package admin

import (
	"strconv"

	"github.com/windtunnel/windtunnel/broker/controller"
)

var (
	voterCount = desc("kafka_server_raft_metrics_number_of_voters", "Voters of the metadata quorum, on a controller.")
	isVoter    = desc("windtunnel_controller_is_voter", "1 on a controller that votes; 0 on an observer, also one with a replaced disk.")
	voterInfo  = desc("windtunnel_voter_info", "1 for each voter, on a controller.", "id", "directory")
)

// quorumState is the quorum as a controller knows it.
type quorumState struct {
	voters  []controller.Voter
	isVoter float64
}

func takeQuorum(c *controller.Controller) *quorumState {
	q := &quorumState{voters: c.Voters()}
	if c.IsVoter() {
		q.isVoter = 1
	}
	return q
}

// quorum shows nothing on a node that is only a broker.
func (e emitter) quorum(q *quorumState) {
	if q == nil {
		return
	}
	e.gauge(voterCount, float64(len(q.voters)))
	e.gauge(isVoter, q.isVoter)
	for _, v := range q.voters {
		e.gauge(voterInfo, 1, strconv.Itoa(int(v.ID)), v.Directory.String())
	}
}
