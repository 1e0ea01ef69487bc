package operator

import (
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
)

// BrokerConfig sets dynamic properties of single brokers (KIP-226). Only a broker itself accepts its properties, so a broker that does
// not respond has its turn again after the others.
type BrokerConfig struct {
	Brokers []int32 // those that do not have the properties yet; at least one
	Config  []config.KV
}

// Next implements Script.
func (b *BrokerConfig) Next() Request {
	resource := kmsg.NewIncrementalAlterConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(b.Brokers[0]))
	for _, kv := range b.Config {
		resource.Configs = append(resource.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{
			Name: kv.Name, Op: kmsg.IncrementalAlterConfigOpSet, Value: &kv.Value,
		})
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = append(req.Resources, resource)
	return Request{req, b.Brokers[0]}
}

// Handle implements Script.
func (b *BrokerConfig) Handle(resp kmsg.Response) (bool, error) {
	broker := b.Brokers[0]
	b.Brokers = b.Brokers[1:]
	if altered, ok := resp.(*kmsg.IncrementalAlterConfigsResponse); ok && len(altered.Resources) > 0 {
		isSet, err := outcome(altered.Resources[0].ErrorCode, fmt.Sprintf("change the properties of broker %d", broker))
		if isSet || err != nil {
			return isSet && len(b.Brokers) == 0, err
		}
	}
	b.Brokers = append(b.Brokers, broker)
	return false, nil
}

// Pending implements Script.
func (b *BrokerConfig) Pending() string {
	return fmt.Sprintf("the brokers %v did not have the new properties", b.Brokers)
}
