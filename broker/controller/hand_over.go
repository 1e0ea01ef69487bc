package controller

import (
	"go.etcd.io/raft/v3"

	"github.com/windtunnel/windtunnel/broker/step"
)

// HandOver gives the leadership to the voter that is furthest along before this node
// stops, as Kafka does with EndQuorumEpoch: the others need not wait until they miss it.
func (k *Controller) HandOver(c *step.Context) {
	q := &k.quorum
	k.leaving = true
	if k.halted || !k.Ready() || q.role != Leader || k.isSoleVoter() || q.node.BasicStatus().LeadTransferee != raft.None {
		return
	}
	successor := k.chooseSuccessor()
	if successor == raft.None {
		// Raft may just have reset its record of active voters, which is complete again at the next tick.
		q.searching = !q.searching
		return
	}
	q.searching = false
	k.transferLeadership(c, successor)
}

// HandingOver tells whether the successor has yet to be elected. It takes the fetch
// timeout at most.
func (k *Controller) HandingOver() bool {
	q := &k.quorum
	return !k.halted && k.Ready() && q.role == Leader && (q.searching || q.node.BasicStatus().LeadTransferee != raft.None)
}

// chooseSuccessor returns the living voter that is furthest along, or raft.None.
func (k *Controller) chooseSuccessor() (successor uint64) {
	progress, best := k.quorum.node.Status().Progress, uint64(0)
	for _, voter := range k.Voters() {
		if p := progress[raftID(voter.ID)]; voter.ID != k.cfg.NodeID && p.RecentActive && p.Match > best {
			successor, best = raftID(voter.ID), p.Match
		}
	}
	return successor
}

func (k *Controller) transferLeadership(c *step.Context, successor uint64) {
	if k.active != nil {
		k.resign(c) // raft takes no proposals from now on
	}
	k.quorum.transferredIn = k.quorum.term
	k.quorum.node.TransferLeader(successor)
	k.drive(c)
}

// resumeAfterFailedTransfer makes a leader active again if it stays, and its successor has not taken over. An empty entry
// activates a leader, as at the start of its term.
func (k *Controller) resumeAfterFailedTransfer() {
	q := &k.quorum
	status := q.node.BasicStatus()
	if q.transferredIn == q.term && !k.leaving && status.RaftState == raft.StateLeader && status.LeadTransferee == raft.None {
		q.transferredIn = 0
		must(q.node.Propose(nil))
	}
}
