package ops

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// Quorum is the active controller's description of the metadata quorum.
type Quorum struct {
	kmsg.DescribeQuorumResponseTopicPartition
	listener string // the name of the controllers' listener
}

// QuorumReplica is a voter or an observer.
type QuorumReplica struct {
	ID        int32
	Role      string // leader, follower or observer
	Directory [16]byte
	Lag       int64
	IsSilent  bool
}

const observerRole = "observer"

// DirectoryText returns the directory's id as Kafka's tools print it, or "" if it is unknown.
func (r *QuorumReplica) DirectoryText() string {
	if r.Directory == [16]byte{} {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(r.Directory[:])
}

// DescribeQuorum asks the active controller for the voters and the observers.
func (s *Session) DescribeQuorum() (*Quorum, error) {
	resp, err := describeQuorumRequest().RequestWith(s.ctx, s.client)
	if err != nil {
		return nil, err
	}
	if resp.ErrorCode != 0 {
		return nil, refusalOf("describe the quorum", resp.ErrorCode, resp.ErrorMessage)
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return nil, errors.New("describe the quorum: the response lacks the metadata log")
	}
	q := &Quorum{DescribeQuorumResponseTopicPartition: resp.Topics[0].Partitions[0]}
	if len(resp.Nodes) > 0 && len(resp.Nodes[0].Listeners) > 0 {
		q.listener = resp.Nodes[0].Listeners[0].Name
	}
	return q, refusalOf("describe the quorum", q.ErrorCode, q.ErrorMessage)
}

// Replicas lists the voters, and then the observers.
func (q *Quorum) Replicas() (list []QuorumReplica) {
	var now int64 // by the leader's clock
	for _, v := range q.CurrentVoters {
		now = max(now, v.LastFetchTimestamp)
	}
	for i, r := range slices.Concat(q.CurrentVoters, q.Observers) {
		role := "follower"
		if i >= len(q.CurrentVoters) {
			role = observerRole
		} else if r.ReplicaID == q.LeaderID {
			role = "leader"
		}
		list = append(list, QuorumReplica{
			ID: r.ReplicaID, Role: role, Directory: r.ReplicaDirectoryID, Lag: max(0, q.HighWatermark-max(0, r.LogEndOffset)),
			IsSilent: now-r.LastFetchTimestamp > silentTime.Milliseconds(),
		})
	}
	return list
}

func (q *Quorum) checkDynamic() error {
	if len(q.CurrentVoters) == 0 || q.CurrentVoters[0].ReplicaDirectoryID == [16]byte{} {
		return problem.Input("the quorum is static; upgrade it with brokerctl feature set kraft.version=1")
	}
	return nil
}

// NewVoter is a controller that is to become a voter.
type NewVoter struct {
	ID      int32
	Address string // of its controller listener, as host:port
}

// AddVoter makes an observer a voter (KIP-853).
func (s *Session) AddVoter(voter NewVoter) error {
	host, portText, err := net.SplitHostPort(voter.Address)
	port, portErr := strconv.ParseUint(portText, 10, 16)
	if err != nil || portErr != nil || host == "" {
		return problem.Input("%q is not HOST:PORT", voter.Address)
	}
	q, err := s.DescribeQuorum()
	if err != nil {
		return err
	}
	observer, err := q.findNewVoter(voter.ID)
	if err != nil {
		return err
	}
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.TimeoutMillis, req.VoterID, req.VoterDirectoryID = int32(s.client.Timeout()/time.Millisecond), voter.ID, observer.Directory
	req.Listeners = []kmsg.AddRaftVoterRequestListener{{Name: q.listener, Host: host, Port: uint16(port)}}
	resp, err := req.RequestWith(s.ctx, s.client)
	if err != nil {
		return err
	}
	return refusalOf(fmt.Sprintf("add voter %d", voter.ID), resp.ErrorCode, resp.ErrorMessage)
}

// findNewVoter returns the observer that can become the voter with an id.
func (q *Quorum) findNewVoter(id int32) (QuorumReplica, error) {
	if err := q.checkDynamic(); err != nil {
		return QuorumReplica{}, err
	}
	for _, r := range q.Replicas() {
		switch {
		case r.ID != id:
		case r.Role != observerRole:
			return r, problem.Input("node %d is a voter already; if its disk was replaced, first run brokerctl quorum remove %[1]d", id)
		case !r.IsSilent && r.DirectoryText() != "":
			return r, nil
		}
	}
	return QuorumReplica{}, problem.Input("no controller %d observes the log; start that controller with --no-initial-controllers", id)
}

// RemoveVoter removes a voter (KIP-853), unless the others could then elect no leader.
func (s *Session) RemoveVoter(id int32) error {
	q, err := s.DescribeQuorum()
	if err != nil {
		return err
	}
	voter, err := q.findRemovable(id)
	if err != nil {
		return err
	}
	req := kmsg.NewPtrRemoveRaftVoterRequest()
	req.VoterID, req.VoterDirectoryID = id, voter.Directory
	resp, err := req.RequestWith(s.ctx, s.client)
	if err != nil {
		return err
	}
	return refusalOf(fmt.Sprintf("remove voter %d", id), resp.ErrorCode, resp.ErrorMessage)
}

func (q *Quorum) findRemovable(id int32) (voter QuorumReplica, err error) {
	if err := q.checkDynamic(); err != nil {
		return voter, err
	}
	remaining, running := 0, 0
	for _, r := range q.Replicas()[:len(q.CurrentVoters)] {
		if r.ID == id {
			voter = r
			continue
		}
		remaining++
		if !r.IsSilent {
			running++
		}
	}
	switch {
	case remaining == len(q.CurrentVoters):
		return voter, problem.Input("node %d is no voter; brokerctl quorum describe lists the voters", id)
	case 2*running <= remaining:
		return voter, problem.Input("without node %d, only %d of %d voters would run, which is no majority; "+
			"first start or remove the silent voters, or add a voter", id, running, remaining)
	}
	return voter, nil
}

func refusalOf(action string, code int16, message *string) error {
	if message == nil {
		message = new(string)
	}
	return Refusal(action, kerr.ErrorForCode(code), *message)
}
