package operator

import (
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: an election is complete if any leader changes, is repeated after a passing error, and otherwise says why it did nothing.
func TestElectionResults(t *testing.T) {
	for _, c := range []struct {
		results    []*kerr.Error
		isComplete bool
		err        string
	}{
		{[]*kerr.Error{kerr.PreferredLeaderNotAvailable, {}}, true, ""},
		{nil, false, "no partition needed an election"},
		{[]*kerr.Error{kerr.ElectionNotNeeded, kerr.PreferredLeaderNotAvailable}, false,
			"no preferred replica that was to take over was in sync"},
		{[]*kerr.Error{kerr.NotController}, false, ""},
		{[]*kerr.Error{kerr.ClusterAuthorizationFailed}, false, "the cluster refused to elect leaders: CLUSTER_AUTHORIZATION_FAILED"},
	} {
		var topic kmsg.ElectLeadersResponseTopic
		for _, result := range c.results {
			topic.Partitions = append(topic.Partitions, kmsg.ElectLeadersResponseTopicPartition{ErrorCode: result.Code})
		}
		isComplete, err := new(Election).Handle(&kmsg.ElectLeadersResponse{Topics: []kmsg.ElectLeadersResponseTopic{topic}})
		if isComplete != c.isComplete || (err == nil) != (c.err == "") || err != nil && err.Error() != c.err {
			t.Errorf("%v: %t, %v", c.results, isComplete, err)
		}
	}
}

// Goal: a deletion names the topic by the id that it has looked up, and survives a lost response.
func TestTopicDeletion(t *testing.T) {
	describes := func(code int16) kmsg.Response {
		return &kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{{ErrorCode: code, Topic: new("t"), TopicID: [16]byte{7}}}}
	}
	d := &TopicDeletion{Topic: "t"}
	if _, err := d.Handle(describes(kerr.UnknownTopicOrPartition.Code)); !errors.As(err, new(NoEffect)) {
		t.Errorf("a missing topic: %v", err)
	}
	for _, resp := range []kmsg.Response{describes(0), nil} {
		if isComplete, err := d.Handle(resp); isComplete || err != nil || d.Next().Request.(*kmsg.DeleteTopicsRequest).Topics[0].TopicID[0] != 7 {
			t.Fatalf("after %v: %t, %v", resp, isComplete, err)
		}
	}
	gone := &kmsg.DeleteTopicsResponse{Topics: []kmsg.DeleteTopicsResponseTopic{{ErrorCode: kerr.UnknownTopicID.Code}}}
	if isComplete, err := d.Handle(gone); !isComplete || err != nil {
		t.Errorf("the retry: %t, %v", isComplete, err)
	}
}

// Goal: a broker that does not respond keeps no other broker from its properties.
func TestBrokerConfigTakesTurns(t *testing.T) {
	script, accepted := &BrokerConfig{Brokers: []int32{1, 2, 3}}, &kmsg.IncrementalAlterConfigsResponse{}
	accepted.Resources = make([]kmsg.IncrementalAlterConfigsResponseResource, 1)
	var receivers []int32
	for i, resp := range []kmsg.Response{nil, accepted, accepted, nil, accepted} {
		receivers = append(receivers, script.Next().Broker)
		if isComplete, err := script.Handle(resp); isComplete != (i == 4) || err != nil {
			t.Fatalf("response %d: %t, %v", i, isComplete, err)
		}
	}
	if !slices.Equal(receivers, []int32{1, 2, 3, 1, 1}) {
		t.Errorf("the requests went to %v", receivers)
	}
}
