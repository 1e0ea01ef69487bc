package controller

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

func findValue(values []meta.ConfigValue, name string) (int, bool) {
	return slices.BinarySearchFunc(values, name, func(v meta.ConfigValue, name string) int { return strings.Compare(v.Name, name) })
}

// setValue sets one override in a sorted list of our own.
func setValue(values []meta.ConfigValue, name, value string) []meta.ConfigValue {
	i, ok := findValue(values, name)
	if ok {
		values[i].Value = value
		return values
	}
	return slices.Insert(values, i, meta.ConfigValue{Name: name, Value: value})
}

func removeValue(values []meta.ConfigValue, name string) []meta.ConfigValue {
	if i, ok := findValue(values, name); ok {
		return slices.Delete(values, i, i+1)
	}
	return values
}

// configValueMax is Kafka's bound of one value, in bytes.
const configValueMax = 1<<15 - 1

func checkValueSizes(values []meta.ConfigValue) *failure {
	for _, v := range values {
		if len(v.Value) > configValueMax {
			return fail(kerr.InvalidConfig, "The configuration value cannot be added because it exceeds the maximum value size of %d bytes.", configValueMax)
		}
	}
	return nil
}

// withoutHarmless drops harmless unimplemented properties, with one warning. They must not
// reach the metadata log, because brokers cannot parse them.
func (t *change) withoutHarmless(r target, values []meta.ConfigValue) []meta.ConfigValue {
	if t.k.cfg.Broker.Strict {
		return values
	}
	var ignored, idle []string
	var kind string
	switch r.kind {
	case kmsg.ConfigResourceTypeTopic:
		kind = "topic"
		values, ignored = config.SplitTopic(values)
		values, idle = t.withoutIdleTiering(r, values)
	case kmsg.ConfigResourceTypeBroker:
		kind = "broker"
		values, ignored = config.SplitDynamic(values)
		values, idle = t.withoutIdleTiering(r, values)
	case kmsg.ConfigResourceTypeGroupConfig:
		kind = "group"
		values, ignored = config.SplitGroup(values)
	}
	ignored = append(ignored, idle...)
	if len(ignored) > 0 {
		t.c.Logf(edge.Warn, "controller: ignoring properties of %s %q that have no effect here: %s", kind, r.name, strings.Join(ignored, ", "))
	}
	return values
}

func (t *change) checkTopicConfig(topic string, values []meta.ConfigValue) *failure {
	if f := checkValueSizes(values); f != nil {
		return f
	}
	parse := func(kvs []config.KV) error {
		_, err := config.ParseTopic(kvs, config.Topic{})
		return err
	}
	cfg, err := config.ParseTopic(withoutUnparsable(values, t.image.TopicConfig(topic), parse), t.k.cfg.Broker.TopicDefaults)
	if err == nil {
		err = cfg.CheckTiering(meta.IsTiered(t.image.TopicConfig(topic)))
	}
	if err != nil {
		return fail(kerr.InvalidConfig, "%s", err)
	}
	if cfg.Tiering.Enabled && meta.IsInternalTopic(topic) {
		return fail(kerr.InvalidConfig, "The internal topic %s cannot be tiered.", topic)
	}
	if f := t.protectFromProperties(topic, values); f != nil {
		return f
	}
	return t.checkTieringSupport(values)
}

// withoutUnparsable leaves out the unchanged values that a newer release has stored, so that they block no change of the others.
func withoutUnparsable(values, stored []meta.ConfigValue, parse func([]config.KV) error) []meta.ConfigValue {
	return lists.Filter(values, func(v meta.ConfigValue) bool { return !slices.Contains(stored, v) || parse([]config.KV{v}) == nil })
}

// describeTopicConfig lists what CreateTopics answers since version 5. Of static
// broker properties the controller knows its own, as in Kafka.
func (t *change) describeTopicConfig(values []meta.ConfigValue) []kmsg.CreateTopicsResponseTopicConfig {
	layers := t.image.ConfigLayers(nobody, t.k.cfg.Overrides)
	list := make([]kmsg.CreateTopicsResponseTopicConfig, 0, len(values))
	for _, e := range config.DescribeTopic(values, &layers, nil) {
		out := kmsg.NewCreateTopicsResponseTopicConfig()
		out.Name, out.ReadOnly, out.Source = e.Property.Name, e.ReadOnly, int8(e.Source)
		if !e.Null {
			value := e.Value
			out.Value = &value
		}
		list = append(list, out)
	}
	return list
}

// target is a resource whose configuration is being altered. The name of a
// broker is its id, that of all of them is empty.
type target struct {
	kind kmsg.ConfigResourceType
	name string
}

// alterOnce alters a resource that is named once, and says how that went.
func (t *change) alterOnce(at target, times int, alter func() *failure) (code int16, message *string) {
	f := t.checkTarget(at, times > 1)
	if f == nil {
		f = alter()
	}
	if f == nil {
		return 0, nil
	}
	return f.Code, &f.message
}

// checkTarget is what both kinds of alteration check before they differ.
func (t *change) checkTarget(r target, duplicate bool) *failure {
	switch {
	case duplicate:
		return fail(kerr.InvalidRequest, "Each resource must appear at most once.")
	case r.kind == kmsg.ConfigResourceTypeBroker && r.name == "":
		return nil
	case r.kind == kmsg.ConfigResourceTypeBroker:
		id, err := strconv.ParseInt(r.name, 10, 32)
		switch {
		case err != nil || id < 0:
			return fail(kerr.InvalidRequest, "Invalid broker name '%s': it must be a broker's id, or empty for all of them.", r.name)
		case t.image.Broker(int32(id)) == nil:
			return fail(kerr.BrokerIDNotRegistered, "No broker with id %d found.", id)
		}
		return nil
	case r.kind == kmsg.ConfigResourceTypeGroupConfig && r.name == "":
		return fail(kerr.InvalidRequest, "Default group resources are not allowed.")
	case r.kind == kmsg.ConfigResourceTypeGroupConfig:
		return nil // the group need not exist yet
	case r.kind == kmsg.ConfigResourceTypeClientMetrics && r.name == "":
		return fail(kerr.InvalidRequest, "The name of a subscription must not be empty.")
	case r.kind == kmsg.ConfigResourceTypeClientMetrics:
		return nil
	case r.kind != kmsg.ConfigResourceTypeTopic:
		return fail(kerr.InvalidRequest, "Unexpected resource type %s.", r.kind)
	case r.name == "":
		return fail(kerr.InvalidRequest, "Default topic resources are not allowed.")
	case checkTopicName(r.name) != nil:
		return checkTopicName(r.name)
	case t.image.Topic(r.name) == nil:
		return fail(kerr.UnknownTopicOrPartition, "The topic '%s' does not exist.", r.name)
	}
	return nil
}

func (t *change) overrides(r target) []meta.ConfigValue {
	return t.image.Config(meta.ConfigResource(r.kind), r.name)
}

// checkConfig validates all the overrides that a resource is to have.
func (t *change) checkConfig(r target, old, values []meta.ConfigValue) *failure {
	if r.kind == kmsg.ConfigResourceTypeTopic {
		return t.checkTopicConfig(r.name, values)
	}
	if f := checkValueSizes(values); f != nil {
		return f
	}
	switch r.kind {
	case kmsg.ConfigResourceTypeGroupConfig:
		if _, err := config.ParseGroup(values, t.k.cfg.Broker.Groups); err != nil {
			return fail(kerr.InvalidConfig, "%s", err)
		}
		return nil
	case kmsg.ConfigResourceTypeClientMetrics:
		return checkClientMetrics(values)
	}
	// KAFKA-13609: a broker's values that are out of bounds are INVALID_REQUEST.
	if err := config.CheckDynamic(withoutUnparsable(values, old, config.CheckDynamic)); err != nil {
		return fail(kerr.InvalidRequest, "%s", err)
	}
	if f := t.checkTieringSupport(values); f != nil {
		return f
	}
	if f := t.protectFromDefaults(r.name, values); f != nil {
		return f
	}
	if t.image.FeatureLevel(config.EligibleLeaderReplicasVersion) == 0 {
		return nil
	}
	// The eligible replicas count on one minimum that all brokers know (KIP-966).
	_, had := findValue(old, minISRName)
	_, has := findValue(values, minISRName)
	switch {
	case r.name != "" && has:
		return fail(kerr.InvalidConfig, "Broker-level %s cannot be altered while ELR is enabled.", minISRName)
	case r.name == "" && had && !has:
		return fail(kerr.InvalidConfig, "Cluster-level %s cannot be removed while ELR is enabled.", minISRName)
	}
	return nil
}

// checkClientMetrics: as in Kafka a name that is unknown and an interval that is out of bounds
// are INVALID_REQUEST, and what cannot be read INVALID_CONFIG.
func checkClientMetrics(subscription []meta.ConfigValue) *failure {
	var wrong *config.Error
	if !errors.As(config.CheckClientMetrics(subscription), &wrong) {
		return nil
	}
	if _, err := strconv.ParseInt(wrong.Value, 10, 32); wrong.NameWrong || wrong.Name == "interval.ms" && err == nil {
		return fail(kerr.InvalidRequest, "%s", wrong)
	}
	return fail(kerr.InvalidConfig, "%s", wrong)
}

// incrementalAlterConfigs is IncrementalAlterConfigs (44).
func (t *change) incrementalAlterConfigs(req *kmsg.IncrementalAlterConfigsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	times := make(map[target]int)
	for i := range req.Resources {
		times[target{req.Resources[i].ResourceType, req.Resources[i].ResourceName}]++
	}
	for i := range req.Resources {
		r := &req.Resources[i]
		at := target{r.ResourceType, r.ResourceName}
		out := kmsg.NewIncrementalAlterConfigsResponseResource()
		out.ResourceType, out.ResourceName = r.ResourceType, r.ResourceName
		out.ErrorCode, out.ErrorMessage = t.alterOnce(at, times[at], func() *failure { return t.alterIncrementally(at, r.Configs, req.ValidateOnly) })
		resp.Resources = append(resp.Resources, out)
	}
	return resp
}

func (t *change) alterIncrementally(r target, edits []kmsg.IncrementalAlterConfigsRequestResourceConfig, validateOnly bool) *failure {
	old := t.overrides(r)
	values := slices.Clone(old)
	for i, kv := range edits {
		for _, other := range edits[:i] {
			if other.Name == kv.Name {
				return fail(kerr.InvalidRequest, "Error due to duplicate config keys: %s", kv.Name)
			}
		}
		if kv.Op == kmsg.IncrementalAlterConfigOpDelete {
			values = removeValue(values, kv.Name)
			continue
		}
		if kv.Value == nil {
			return fail(kerr.InvalidRequest, "Null value not supported for: %s", kv.Name)
		}
		value := *kv.Value
		if kv.Op != kmsg.IncrementalAlterConfigOpSet {
			var f *failure
			if value, f = t.editList(r, values, kv.Op, kv.Name, value); f != nil {
				return f
			}
		}
		values = setValue(values, kv.Name, value)
	}
	return t.storeConfig(r, old, values, validateOnly)
}

// editList is APPEND and SUBTRACT, to what is in force.
func (t *change) editList(r target, values []meta.ConfigValue, op kmsg.IncrementalAlterConfigOp, name, value string) (string, *failure) {
	lookup := config.LookupTopic
	switch r.kind {
	case kmsg.ConfigResourceTypeBroker:
		lookup = config.LookupBroker
	case kmsg.ConfigResourceTypeGroupConfig, kmsg.ConfigResourceTypeClientMetrics: // as Kafka's controller, which takes them for no lists
		return "", fail(kerr.InvalidConfig, "Can't append to or subtract from %s: set it as a whole.", name)
	}
	p, ok := lookup(name)
	if !ok {
		return "", fail(kerr.InvalidConfig, "Unknown config name: %s", name)
	}
	current, ok := meta.Lookup(values, name)
	if !ok {
		current = t.inherited(r, name, p)
	}
	switch op {
	case kmsg.IncrementalAlterConfigOpAppend:
		value, ok = config.Append(p, current, value)
	case kmsg.IncrementalAlterConfigOpSubtract:
		value, ok = config.Subtract(p, current, value)
	default:
		return "", fail(kerr.InvalidRequest, "Unknown operation %d on %s", op, name)
	}
	if !ok {
		return "", fail(kerr.InvalidConfig, "Can't append to or subtract from %s, it is not a list.", name)
	}
	return value, nil
}

// inherited is the value of a property without an override of the resource's own.
func (t *change) inherited(r target, name string, p *config.Property) string {
	layers := t.image.ConfigLayers(nobody, t.k.cfg.Overrides)
	var found []config.Entry
	if r.kind == kmsg.ConfigResourceTypeBroker {
		found = config.DescribeBroker(&layers, []string{name})
	} else {
		found = config.DescribeTopic(nil, &layers, []string{name})
	}
	if len(found) == 1 {
		return found[0].Value
	}
	return p.Default
}

// alterConfigs is AlterConfigs (33): what is not named goes back to its default.
func (t *change) alterConfigs(req *kmsg.AlterConfigsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.AlterConfigsResponse)
	times := make(map[target]int)
	for i := range req.Resources {
		times[target{req.Resources[i].ResourceType, req.Resources[i].ResourceName}]++
	}
	for i := range req.Resources {
		r := &req.Resources[i]
		at := target{r.ResourceType, r.ResourceName}
		out := kmsg.NewAlterConfigsResponseResource()
		out.ResourceType, out.ResourceName = r.ResourceType, r.ResourceName
		out.ErrorCode, out.ErrorMessage = t.alterOnce(at, times[at], func() *failure { return t.replaceConfig(at, r.Configs, req.ValidateOnly) })
		resp.Resources = append(resp.Resources, out)
	}
	return resp
}

func (t *change) replaceConfig(r target, list []kmsg.AlterConfigsRequestResourceConfig, validateOnly bool) *failure {
	var values []meta.ConfigValue
	for _, kv := range list {
		if kv.Value == nil {
			return fail(kerr.InvalidRequest, "Null value not supported for: %s", kv.Name)
		}
		values = setValue(values, kv.Name, *kv.Value)
	}
	return t.storeConfig(r, t.overrides(r), values, validateOnly)
}

// storeConfig writes the difference, which may be nothing.
func (t *change) storeConfig(r target, old, values []meta.ConfigValue, validateOnly bool) *failure {
	values = t.withoutHarmless(r, values)
	if f := t.checkConfig(r, old, values); f != nil || validateOnly {
		return f
	}
	kind := meta.ConfigResource(r.kind)
	var records []meta.Record
	for _, v := range old {
		if _, ok := findValue(values, v.Name); !ok {
			records = append(records, &meta.ConfigRecord{Type: kind, Resource: r.name, Name: v.Name, Remove: true})
		}
	}
	for _, v := range values {
		if had, ok := meta.Lookup(old, v.Name); !ok || had != v.Value {
			records = append(records, &meta.ConfigRecord{Type: kind, Resource: r.name, Name: v.Name, Value: v.Value})
		}
	}
	had, _ := meta.Lookup(old, minISRName)
	has, _ := meta.Lookup(values, minISRName)
	before := *t
	t.add(records...)
	if had == has {
		return nil
	}
	records = nil // of all topics at once: each addition copies their list
	for _, topic := range t.image.Topics {
		if kind == meta.ResourceBroker || topic.Name == r.name {
			records = t.reviewELR(topic, records)
			if t.minISR(topic.Name) > before.minISR(topic.Name) {
				records = fenceProposals(topic, records)
			}
		}
	}
	t.add(records...)
	return nil
}

// fenceProposals gives partitions a new epoch. A leader that does not know a raised
// minimum yet could shrink the ISR and go on committing with it, while those who leave
// stay eligible: its proposal is refused until it has heard of both.
func fenceProposals(topic *meta.Topic, records []meta.Record) []meta.Record {
	for i, p := range topic.Partitions {
		if p.Leader != meta.NoLeader && len(p.ISR) > 1 {
			records = append(records, &meta.PartitionChangeRecord{TopicID: topic.ID, PartitionID: int32(i),
				Leader: meta.NoLeaderChange, Recovery: meta.RecoveryNoChange})
		}
	}
	return records
}

// reviewELR drops eligible replicas where the ISR suffices for the new minimum:
// from now on records can be committed without them.
func (t *change) reviewELR(topic *meta.Topic, records []meta.Record) []meta.Record {
	for i, p := range topic.Partitions {
		if len(p.ELR) == 0 && len(p.LastKnownELR) == 0 {
			continue
		}
		if r := t.partitionChange(topic, int32(i), transition{nobody, nobody, nobody}).build(); r != nil {
			records = append(records, r)
		}
	}
	return records
}
