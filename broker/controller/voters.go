package controller

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"go.etcd.io/raft/v3"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// The active controller changes the voters, one at a time, by the rules of KIP-853.

// addVoter is AddRaftVoter (80). It promotes an observer that has caught up. The voter keeps the address at which the leader
// has reached it, and the response always waits for the commit.
func (t *change) addVoter(req *kmsg.AddRaftVoterRequest) kmsg.Response {
	voter := meta.Controller{ID: req.VoterID, Directory: req.VoterDirectoryID}
	resp := req.ResponseKind().(*kmsg.AddRaftVoterResponse)
	if f := t.checkAddition(req, &voter); f != nil {
		resp.ErrorCode, resp.ErrorMessage = f.Code, &f.message
		return resp
	}
	q := t.image.Quorum
	q.Voters = withController(q.Voters, membersOf(&q).find(voter.ID).Controller)
	q.Observers = withoutController(q.Observers, voter.ID)
	t.changeVoters(q)
	return resp
}

func (t *change) checkAddition(req *kmsg.AddRaftVoterRequest, voter *meta.Controller) *failure {
	k := t.k
	if f := k.checkVoterRequest(req.ClusterID, voter); f != nil {
		return f
	}
	isQuorumListener := func(l kmsg.AddRaftVoterRequestListener) bool { return strings.EqualFold(l.Name, k.cfg.Listener) }
	if !slices.ContainsFunc(req.Listeners, isQuorumListener) {
		return fail(kerr.InvalidRequest, "The new voter needs an endpoint for the listener %s.", k.cfg.Listener)
	}
	if f := t.checkVotersMayChange(); f != nil {
		return f
	}
	if old := k.quorum.members.find(voter.ID); old != nil && old.isVoter {
		return fail(kerr.DuplicateVoter, "Node %d is already a voter, with the directory id %s.", old.ID, old.Directory)
	}
	observer := k.quorum.members.findReplica(voter)
	isStillObserver := membersOf(&t.image.Quorum).findReplica(voter) != nil
	if observer == nil || !isStillObserver || !k.hasHeardOf(voter.ID, t.c.Wall, k.fetchTimeout()) {
		return fail(kerr.RequestTimedOut, "Node %d with the directory id %s is not following the leader. Start that controller first.",
			voter.ID, voter.Directory)
	}
	if observer.lag.caughtUp < 0 || int64(t.c.Wall-observer.lag.caughtUp) > k.fetchTimeout().Milliseconds() {
		return fail(kerr.RequestTimedOut, "Node %d is still copying the metadata log. Try again once it has caught up.", voter.ID)
	}
	return nil
}

// removeVoter is RemoveRaftVoter (81). The node stays an observer for as long as it runs.
func (t *change) removeVoter(req *kmsg.RemoveRaftVoterRequest) kmsg.Response {
	voter := meta.Controller{ID: req.VoterID, Directory: req.VoterDirectoryID}
	resp := req.ResponseKind().(*kmsg.RemoveRaftVoterResponse)
	f := t.checkRemoval(req, &voter)
	if f == nil && voter.ID == t.k.cfg.NodeID {
		// Raft takes no proposal from a leader that has applied its own removal, so the next leader gets the request.
		if t.successor = t.k.chooseSuccessor(); t.successor == raft.None {
			f = fail(kerr.RequestTimedOut, "Node %d is the leader, and no other voter is ready to take over.", voter.ID)
		}
	} else if f == nil {
		q := t.image.Quorum
		q.Observers = withController(q.Observers, membersOf(&q).find(voter.ID).Controller)
		q.Voters = withoutController(q.Voters, voter.ID)
		t.changeVoters(q)
	}
	if f != nil {
		resp.ErrorCode, resp.ErrorMessage = f.Code, &f.message
	}
	return resp
}

func (t *change) checkRemoval(req *kmsg.RemoveRaftVoterRequest, voter *meta.Controller) *failure {
	if f := t.k.checkVoterRequest(req.ClusterID, voter); f != nil {
		return f
	}
	if f := t.checkVotersMayChange(); f != nil {
		return f
	}
	switch m := t.k.quorum.members.findReplica(voter); {
	case m == nil || !m.isVoter:
		return fail(kerr.VoterNotFound, "Node %d with the directory id %s is not a voter.", voter.ID, voter.Directory)
	case len(t.image.Quorum.Voters) == 1:
		return fail(kerr.VoterNotFound, "Node %d is the only voter, and cannot be removed.", voter.ID)
	}
	return nil
}

func (k *Controller) checkVoterRequest(clusterID *string, voter *meta.Controller) *failure {
	switch {
	case clusterID != nil && *clusterID != k.cfg.ClusterID:
		return fail(kerr.InconsistentClusterID, "The request is for another cluster than %s.", k.cfg.ClusterID)
	case voter.ID < 0 || !voter.Directory.IsKnown():
		return fail(kerr.InvalidRequest, "The request needs the node id and the directory id of a voter.")
	}
	return nil
}

func (t *change) checkVotersMayChange() *failure {
	switch {
	case t.k.isChangingVoters():
		return fail(kerr.RequestTimedOut, "The previous change of the voters is not complete yet.")
	case !t.image.Quorum.IsDynamic():
		return fail(kerr.UnsupportedVersion, "The voters are static. Upgrade the feature %s to 1 first.", config.KRaftVersion)
	}
	return nil
}

// changeVoters adds a record with other voters.
func (t *change) changeVoters(q meta.Quorum) {
	t.add(&meta.VotersRecord{Quorum: q})
	t.k.active.votersOffset = t.offset
}

// isChangingVoters reports whether the active controller has proposed voters that are not confirmed yet.
func (k *Controller) isChangingVoters() bool {
	return k.active.votersOffset > 0 || k.applied < k.active.confirmationOffset
}

// confirmVoters follows an applied change of the voters with an empty batch, for which the pending responses then wait. Each node that
// stores the batch also stores that the change is committed. So when the operator gets the response, and perhaps destroys the old
// voter, a majority of the new voters can elect a leader by itself, even after a crash.
func (k *Controller) confirmVoters(c *step.Context) {
	a := k.active
	if a == nil || a.votersOffset == 0 || k.applied < a.votersOffset {
		return
	}
	a.confirmationOffset = a.nextOffset
	for i := range a.pending {
		if a.pending[i].offset >= a.votersOffset {
			a.pending[i].offset = a.confirmationOffset
		}
	}
	a.votersOffset = 0
	k.proposeBatch(k.begin(c))
}

// refuseKRaftVersion says why kraft.version cannot change to a level; empty if it can.
func (t *change) refuseKRaftVersion(level int16, update int8) string {
	if level < t.image.FeatureLevel(config.KRaftVersion) || update != upgrade {
		return "it can only be upgraded, because a dynamic quorum cannot become static again"
	}
	if _, lacking := t.k.votersWithDirectories(); lacking != nobody {
		return fmt.Sprintf("controller %d is down, or does not support it", lacking)
	}
	return ""
}

// votersWithDirectories returns the voters of a static quorum with the directories that they have reported. lacking is a voter that
// has reported none, or nobody.
func (k *Controller) votersWithDirectories() (voters []meta.Controller, lacking int32) {
	for _, m := range k.quorum.members {
		if m.Directory = m.offered; m.ID == k.cfg.NodeID {
			m.Directory = k.cfg.Directory
		}
		if !m.Directory.IsKnown() {
			return nil, m.ID
		}
		voters = append(voters, m.Controller)
	}
	return voters, nobody
}

// recordVoters moves the voters of a static quorum into the metadata, once kraft.version is 1.
func (t *change) recordVoters() {
	if t.image.FeatureLevel(config.KRaftVersion) > 0 && !t.image.Quorum.IsDynamic() {
		voters, _ := t.k.votersWithDirectories()
		t.changeVoters(meta.Quorum{Voters: voters})
	}
}

// maintainQuorum is the active controller's periodic work on the quorum.
func (k *Controller) maintainQuorum(c *step.Context) {
	if k.cfg.StartsDynamic || k.quorum.isDynamic {
		t := k.begin(c)
		t.maintainQuorum()
		k.propose(t)
	}
}

func (t *change) maintainQuorum() {
	k := t.k
	wanted := config.FeatureLevel{Name: config.KRaftVersion, Level: 1}
	if !t.image.Quorum.IsDynamic() {
		if k.cfg.StartsDynamic && t.refuseLevel(wanted, upgrade, nil) == "" {
			t.add(&meta.FeatureLevelRecord{Name: wanted.Name, Level: wanted.Level})
			t.recordVoters()
		}
		return
	}
	t.dropSilentObservers()
	// A leader has only itself to report its new address to. It may also have learned those of others before its election.
	q := t.image.Quorum
	for _, recorded := range q.Voters {
		if recorded.ID == k.cfg.NodeID && recorded != k.self() {
			q.Voters = withController(q.Voters, k.self())
		} else if m := k.quorum.members.findReplica(&recorded); m != nil && m.hasMoved && m.Controller != recorded {
			q.Voters = withController(q.Voters, m.Controller)
		}
	}
	if !q.Equal(&t.image.Quorum) {
		t.add(&meta.VotersRecord{Quorum: q})
	}
}
