package operator

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicDeletion deletes a topic. It names the topic by its id, so that a retry cannot delete a newer topic of the same name.
type TopicDeletion struct {
	Topic string
	id    *[16]byte // nil until it has been looked up
}

// Next implements Script.
func (d *TopicDeletion) Next() Request {
	if d.id == nil {
		return describeTopic(d.Topic)
	}
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TimeoutMillis = timeoutMillis
	req.Topics = []kmsg.DeleteTopicsRequestTopic{{TopicID: *d.id}}
	return Request{req, AnyBroker}
}

// Handle implements Script.
func (d *TopicDeletion) Handle(resp kmsg.Response) (bool, error) {
	switch resp := resp.(type) {
	case *kmsg.MetadataResponse:
		topic, err := describedTopic(resp, d.Topic)
		if topic.Topic != nil {
			d.id = &topic.TopicID
		}
		return false, err
	case *kmsg.DeleteTopicsResponse:
		if len(resp.Topics) == 0 {
			break
		}
		code := resp.Topics[0].ErrorCode
		if code == kerr.UnknownTopicID.Code {
			return true, nil // the response to an earlier attempt was lost
		}
		return outcome(code, "delete "+d.Topic)
	}
	return false, nil
}

// Pending implements Script.
func (d *TopicDeletion) Pending() string { return d.Topic + " had not been deleted" }

func describeTopic(name string) Request {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{{Topic: &name}}
	return Request{req, AnyBroker}
}

// describedTopic reads the response to describeTopic. The topic is zero if the request should be repeated.
func describedTopic(resp *kmsg.MetadataResponse, name string) (topic kmsg.MetadataResponseTopic, err error) {
	for _, t := range resp.Topics {
		if t.ErrorCode == kerr.UnknownTopicOrPartition.Code {
			return topic, NoEffect("there was no topic " + name)
		}
		isDescribed := false
		if isDescribed, err = outcome(t.ErrorCode, "describe "+name); isDescribed {
			return t, nil
		}
	}
	return topic, err
}
