package survey

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Property is the value of a configuration property, and where it was set.
type Property struct {
	Value  string
	Source kmsg.ConfigSource
}

// Config is the properties of one topic, broker or group by name. It never holds a sensitive one.
type Config map[string]Property

// configsPerRequest keeps a response small: a topic has about 35 properties.
const configsPerRequest = 500

// Configs reads the listed properties, or all if none is listed, of resources of one type.
// A resource that could not be read is missing from the result, and the error is one of the reasons.
func Configs(ctx context.Context, client *kgo.Client, resourceType kmsg.ConfigResourceType, names []string, properties ...string) (map[string]Config, error) {
	configs := map[string]Config{}
	var failure error
	for chunk := range slices.Chunk(names, configsPerRequest) {
		request := kmsg.NewPtrDescribeConfigsRequest()
		for _, name := range chunk {
			resource := kmsg.NewDescribeConfigsRequestResource()
			resource.ResourceType, resource.ResourceName, resource.ConfigNames = resourceType, name, properties
			request.Resources = append(request.Resources, resource)
		}
		for _, shard := range client.RequestSharded(ctx, request) {
			if shard.Err != nil {
				failure = shard.Err
				continue
			}
			for _, resource := range shard.Resp.(*kmsg.DescribeConfigsResponse).Resources {
				if err := kerr.ErrorForCode(resource.ErrorCode); err != nil {
					failure = err
					continue
				}
				config := Config{}
				for _, c := range resource.Configs {
					if !c.IsSensitive && c.Value != nil {
						config[c.Name] = Property{*c.Value, c.Source}
					}
				}
				configs[resource.ResourceName] = config
			}
		}
	}
	return configs, failure
}

// Voters returns the node ids of the KRaft controllers, sorted. It returns none if the
// cluster uses ZooKeeper, has no active controller, or does not let this user describe it.
func Voters(ctx context.Context, client *kgo.Client) []int32 {
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic, topic.Partitions = "__cluster_metadata", append(topic.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, client)
	if err != nil || len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return nil
	}
	var voters []int32
	for _, v := range response.Topics[0].Partitions[0].CurrentVoters {
		voters = append(voters, v.ReplicaID)
	}
	slices.Sort(voters)
	return voters
}
