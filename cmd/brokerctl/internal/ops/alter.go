package ops

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// TopicResource names the configuration of a topic.
func TopicResource(topic string) Resource { return Resource{kmsg.ConfigResourceTypeTopic, topic} }

// AlterTopic changes properties of one topic, all or none.
func (s *Session) AlterTopic(topic string, changes []kadm.AlterConfig, dry bool) error {
	_, err := s.Alter([]Resource{TopicResource(topic)}, changes, dry)
	return err
}

// Alter makes the same changes to each resource, and returns the resources that it has changed before any error.
// The cluster validates all changes first, so that the operator never confirms a change that the cluster refuses.
func (s *Session) Alter(resources []Resource, changes []kadm.AlterConfig, dry bool) (changed []Resource, err error) {
	for _, r := range resources {
		if err := s.sendChanges(r, changes, true); err != nil {
			return nil, err
		}
	}
	err = s.confirm(func() (losses []Loss, _ error) {
		for _, r := range resources {
			switch r.Kind {
			case kmsg.ConfigResourceTypeTopic:
				losses = append(losses, s.topicConfigLoss(r.Name, changes))
			case kmsg.ConfigResourceTypeBroker:
				losses = append(losses, s.brokerConfigLoss(r, changes))
			}
		}
		return losses, nil
	})
	if err != nil {
		return nil, err
	}
	if dry {
		return resources, nil
	}
	for i, r := range resources {
		if err := s.sendChanges(r, changes, false); err != nil {
			return resources[:i], err
		}
	}
	return resources, nil
}

// sendChanges sends the request itself, because kadm alters only topics and brokers.
func (s *Session) sendChanges(r Resource, changes []kadm.AlterConfig, validateOnly bool) error {
	wanted := kmsg.NewIncrementalAlterConfigsRequestResource()
	wanted.ResourceType, wanted.ResourceName = r.Kind, r.Name
	for _, c := range changes {
		config := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: c.Name, Op: kmsg.IncrementalAlterConfigOp(c.Op), Value: c.Value}
		wanted.Configs = append(wanted.Configs, config)
	}
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources, request.ValidateOnly = append(request.Resources, wanted), validateOnly
	ctx, cancel := s.Limited()
	defer cancel()
	response, err := request.RequestWith(ctx, s.client)
	if err != nil {
		return err
	}
	for _, result := range response.Resources {
		err, words := kerr.ErrorForCode(result.ErrorCode), *cmp.Or(result.ErrorMessage, new(string))
		switch {
		case err != nil && r.Kind == kmsg.ConfigResourceTypeTopic:
			return s.TopicProblem("alter the configuration of topic", r.Name, err, words)
		case err != nil:
			return Refusal("alter the configuration of "+r.String(), err, words)
		}
	}
	return nil
}

// topicConfigLoss works out what changes to a topic's properties lose.
func (s *Session) topicConfigLoss(topic string, changes []kadm.AlterConfig) Loss {
	effects, err := s.topicConfigEffects(topic, changes)
	if err != nil {
		effects = []Effect{s.unknownEffect(err)}
	}
	loss := topicLoss("changing", topic, effects...)
	isThrottle := func(c kadm.AlterConfig) bool { return strings.HasSuffix(c.Name, ".replication.throttled.replicas") }
	if isInternal(topic) && len(effects) == 0 && len(lists.Filter(changes, isThrottle)) < len(changes) {
		loss.Effects = []Effect{{What: "A wrong value can keep the brokers from writing to this topic."}, internalEffect(topic)}
	}
	return loss
}

// unknownEffect stands for effects that could not be worked out. A doubt needs a confirmation, too.
func (s *Session) unknownEffect(cause error) Effect {
	return Effect{
		What:   "The change may delete records: the current or the default values could not be read.",
		Amount: Amount{Text: fmt.Sprintf("The reason: %v.", s.client.Explain(cause))},
	}
}

func (s *Session) topicConfigEffects(topic string, changes []kadm.AlterConfig) ([]Effect, error) {
	changes = lists.Filter(changes, func(c kadm.AlterConfig) bool { return guarded[c.Name].kafkaDefault != "" })
	if len(changes) == 0 {
		return nil, nil
	}
	rows, err := s.DescribeConfig(kmsg.ConfigResourceTypeTopic, topic)
	if err != nil {
		return nil, err
	}
	before, own := layers{}.topicDefaults(), settings{}
	for _, row := range rows {
		before[row.Name] = row.Value
		if row.Source == sourceName(kmsg.ConfigSourceDynamicTopicConfig) {
			own[row.Name] = row.Value
		}
	}
	harmsWith := func(defaults settings) (found harmedTopics) {
		was := own.over(defaults)
		found.add(harmsBetween(was, applyChanges(own, changes, was[CleanupPolicy]).over(defaults)), topic)
		return found
	}
	// An unset property takes each broker's default, and a new policy switches such defaults on.
	// A topic's synonyms do not show them: Apache Kafka omits log.retention.hours.
	needsDefaults := func(c kadm.AlterConfig) bool {
		_, isSet := own[c.Name]
		if c.Op == kadm.DeleteConfig {
			return isSet && guarded[c.Name].brokerNames != nil
		}
		return c.Name == CleanupPolicy
	}
	inherited := maps.Clone(before)
	inherited[RemoteStorage] = guarded[RemoteStorage].kafkaDefault
	found := harmsWith(inherited)
	if slices.ContainsFunc(changes, needsDefaults) {
		brokers, err := s.readBrokerDefaults(Resource{Kind: kmsg.ConfigResourceTypeBroker})
		if err != nil {
			return nil, err
		}
		found = brokers.harms(func(broker layers) harmedTopics { return harmsWith(broker.topicDefaults()) })
	}
	var effects []Effect
	for _, h := range found {
		effects = append(effects, s.effectOf(h))
	}
	return effects, nil
}

// brokerConfigLoss works out what changes to the defaults of one broker, or of all, lose in the topics that inherit them.
func (s *Session) brokerConfigLoss(r Resource, changes []kadm.AlterConfig) Loss {
	loss := Loss{Name: "brokers", Action: "changing " + r.String()}
	if r.Name != "" {
		loss.Name = "broker/" + r.Name
	}
	found, err := s.harmsOfDefaults(r, lists.Filter(changes, func(c kadm.AlterConfig) bool { return isGuardedDefault(c.Name) }))
	if err != nil {
		loss.Effects = []Effect{s.unknownEffect(err)}
	}
	var warned []string
	for _, h := range found {
		effect, where := s.effectOf(h), "No topic that this user can see has this default yet."
		if len(h.topics) > 0 {
			where = fmt.Sprintf("Topics with this default: %s.", nameList(h.topics))
		}
		effect.Amount = Amount{Text: where, Items: itemsOf("topic", h.topics...)}.plus(effect.Amount)
		loss.Effects = append(loss.Effects, effect)
		for _, topic := range lists.Filter(h.topics, isInternal) {
			if !slices.Contains(warned, topic) {
				warned, loss.Effects = append(warned, topic), append(loss.Effects, internalEffect(topic))
			}
		}
	}
	return loss
}

func (s *Session) harmsOfDefaults(r Resource, changes []kadm.AlterConfig) (harmedTopics, error) {
	if len(changes) == 0 {
		return nil, nil
	}
	brokers, err := s.readBrokerDefaults(r)
	if err != nil {
		return nil, err
	}
	topics, err := s.ownSettings(r)
	if err != nil {
		return nil, err
	}
	source := kmsg.ConfigSourceDynamicBrokerConfig
	if r.Name == "" {
		source = kmsg.ConfigSourceDynamicDefaultBrokerConfig
	}
	seen := map[string]harmedTopics{} // most brokers are configured alike
	return brokers.harms(func(broker layers) harmedTopics {
		variants := []layers{broker}
		if r.Name == "" { // a broker that is added later may lack the others' overrides
			variants = append(variants, broker.without(kmsg.ConfigSourceDynamicBrokerConfig))
		}
		var pairs [][2]settings
		for _, l := range variants {
			pairs = append(pairs, [2]settings{l.topicDefaults(), l.with(source, changes).topicDefaults()})
		}
		key := fmt.Sprint(pairs)
		if _, isSeen := seen[key]; !isSeen {
			seen[key] = harmsOfInheriting(topics, pairs)
		}
		return seen[key]
	}), nil
}

// harmsOfInheriting works out what topics lose by new defaults. Each pair has the defaults before and after.
func harmsOfInheriting(topics map[string]settings, pairs [][2]settings) (found harmedTopics) {
	for _, pair := range pairs {
		before, after := pair[0], pair[1]
		found.add(harmsBetween(before, after)) // for topics that are created later, or that this user cannot see
		for _, topic := range slices.Sorted(maps.Keys(topics)) {
			found.add(harmsBetween(topics[topic].over(before), topics[topic].over(after)), topic)
		}
	}
	return found
}

// ownSettings returns what each topic sets itself, for the topics that have a replica on the brokers of a resource.
func (s *Session) ownSettings(r Resource) (map[string]settings, error) {
	details, err := s.LookupTopics(nil)
	if err != nil {
		return nil, err
	}
	isCovered := func(id int32) bool { return r.Name == "" || r.Name == strconv.Itoa(int(id)) }
	hasReplica := func(p kadm.PartitionDetail) bool { return slices.ContainsFunc(p.Replicas, isCovered) }
	var names []string
	for _, topic := range details {
		if slices.ContainsFunc(topic.Partitions.Sorted(), hasReplica) {
			names = append(names, topic.Topic)
		}
	}
	configs, err := survey.Configs(s.ctx, s.client.Client, kmsg.ConfigResourceTypeTopic, names, slices.Sorted(maps.Keys(guarded))...)
	topics := map[string]settings{}
	for topic, config := range configs {
		topics[topic] = settings{}
		for name, property := range config {
			if property.Source == kmsg.ConfigSourceDynamicTopicConfig {
				topics[topic][name] = property.Value
			}
		}
	}
	return topics, err
}

// harmedTopics lists each harm once, with the topics that suffer it.
type harmedTopics []harmed

type harmed struct {
	harm
	topics []string
}

func (found *harmedTopics) add(harms []harm, topics ...string) {
	for _, h := range harms {
		i := slices.IndexFunc(*found, func(other harmed) bool { return other.what == h.what })
		if i < 0 {
			i, *found = len(*found), append(*found, harmed{harm: h})
		}
		(*found)[i].topics = lists.AppendNew((*found)[i].topics, topics...)
	}
}

func (s *Session) effectOf(h harmed) Effect {
	if h.amount == nil || len(h.topics) == 0 {
		return Effect{What: h.what}
	}
	return Effect{h.what, s.count(h.amount, h.topics...)}
}
