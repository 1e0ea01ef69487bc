package operator

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Election elects leaders as kafka-leader-election does (KIP-460).
type Election struct {
	Unclean bool
	// Topic is empty for all partitions of the cluster.
	Topic string
	// Partitions is empty for all partitions of the topic, which the script then looks up.
	Partitions []int32
}

// Next implements Script.
func (e *Election) Next() Request {
	if e.Topic != "" && len(e.Partitions) == 0 {
		return describeTopic(e.Topic)
	}
	req := kmsg.NewPtrElectLeadersRequest()
	req.TimeoutMillis = timeoutMillis
	if e.Unclean {
		req.ElectionType = 1
	}
	if e.Topic != "" {
		req.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: e.Topic, Partitions: e.Partitions}}
	}
	return Request{req, AnyBroker}
}

// Handle implements Script.
func (e *Election) Handle(resp kmsg.Response) (bool, error) {
	switch resp := resp.(type) {
	case *kmsg.MetadataResponse:
		topic, err := describedTopic(resp, e.Topic)
		for _, p := range topic.Partitions {
			e.Partitions = append(e.Partitions, p.Partition)
		}
		return false, err
	case *kmsg.ElectLeadersResponse:
		return e.handleResults(resp)
	}
	return false, nil
}

// handleResults ends the election once the controller has decided on each partition. Like the tool, the script does not wait for
// a replica that cannot lead yet.
func (e *Election) handleResults(resp *kmsg.ElectLeadersResponse) (bool, error) {
	const what = "elect leaders"
	if resp.ErrorCode != 0 {
		return outcome(resp.ErrorCode, what)
	}
	hasElected, why := false, NoEffect("no partition needed an election")
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			switch p.ErrorCode {
			case 0:
				hasElected = true
			case kerr.ElectionNotNeeded.Code:
			case kerr.PreferredLeaderNotAvailable.Code:
				why = "no preferred replica that was to take over was in sync"
			case kerr.EligibleLeadersNotAvailable.Code:
				why = "no partition without a leader had a replica on a running broker"
			case kerr.UnknownTopicOrPartition.Code:
				why = "the partition did not exist"
			default:
				return outcome(p.ErrorCode, what)
			}
		}
	}
	if !hasElected {
		return false, why
	}
	return true, nil
}

// Pending implements Script.
func (*Election) Pending() string { return "no controller had responded to the election" }
