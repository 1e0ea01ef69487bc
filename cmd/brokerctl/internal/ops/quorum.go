package ops

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
)

// silentTime is for how long a controller may be silent, which speaks to the active one several
// times a second.
const silentTime = 10 * time.Second

// AssessQuorum asks the active controller for all of them. Brokers name any of themselves as the
// controller, also when there is none: metadata tells the truth afterwards. controllers is nil if
// the cluster does not tell, being no KRaft or, which is limited, not for this user to look at.
func (s *Session) AssessQuorum(metadata *kadm.Metadata) (controllers *show.Share, findings []Finding, limited bool) {
	ctx, cancel := s.Limited()
	defer cancel()
	resp, err := describeQuorumRequest().RequestWith(ctx, s.client)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, kerr.RequestTimedOut) {
		metadata.Controller = -1
	}
	if err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 || resp.Topics[0].Partitions[0].ErrorCode != 0 {
		return nil, nil, errors.Is(err, kerr.ClusterAuthorizationFailed)
	}
	quorum := &resp.Topics[0].Partitions[0]
	metadata.Controller = quorum.LeaderID
	controllers, findings = assessVoters(quorum)
	return controllers, findings, false
}

func describeQuorumRequest() *kmsg.DescribeQuorumRequest {
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic, topic.Partitions = "__cluster_metadata", append(topic.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = append(req.Topics, topic)
	return req
}

// assessVoters finds controllers that the active one has not heard of. It goes by its own clock.
func assessVoters(quorum *kmsg.DescribeQuorumResponseTopicPartition) (live *show.Share, findings []Finding) {
	now := int64(-1)
	for _, v := range quorum.CurrentVoters {
		if v.ReplicaID == quorum.LeaderID {
			now = v.LastFetchTimestamp
		}
	}
	if now < 0 {
		return nil, nil
	}
	live = &show.Share{Of: int64(len(quorum.CurrentVoters))}
	for _, v := range quorum.CurrentVoters {
		silent := time.Duration(now-v.LastFetchTimestamp) * time.Millisecond
		if silent <= silentTime {
			live.Count++
			continue
		}
		since := "has not contacted the active controller"
		if v.LastFetchTimestamp >= 0 {
			since = "for " + silent.Round(time.Second).String()
		}
		isReplacement := func(o kmsg.DescribeQuorumResponseTopicPartitionReplicaState) bool { return o.ReplicaID == v.ReplicaID }
		if slices.ContainsFunc(quorum.Observers, isReplacement) {
			since = "has a new disk, and cannot vote until brokerctl quorum has removed and added it"
		}
		findings = append(findings, Finding{"controller silent", fmt.Sprintf("controller %d", v.ReplicaID),
			fmt.Sprintf("%s; %d of %d must be running", since, live.Of/2+1, live.Of)})
	}
	return live, findings
}
