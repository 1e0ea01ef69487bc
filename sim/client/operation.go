package client

import (
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// OperationKind says what an Operation asks for.
type OperationKind uint8

// The kinds of Operation.
const (
	ElectPreferred OperationKind = iota // the preferred replicas of the partitions lead (KIP-460)
	Reassign                            // the partitions move to Replicas (KIP-455); none cancels
	AddPartitions                       // the topic gets Count partitions
	Unregister                          // Broker, which is down, is forgotten (KIP-631)
	AlterConfig                         // the topic or group, or without either Broker, gets Config (KIP-339)
	AlterQuota                          // the client id Client gets Limits (KIP-546)
	UpdateFeatures                      // the cluster's features get Levels (KIP-584)
	ResetOffsets                        // Group, which must be empty, goes on elsewhere in the partitions Of
	DeleteRecords                       // the partitions, one at a time, lose what lies before Offset (KIP-107)
	DeleteTopic                         // the topic with ID: a repetition must not meet one that has its name since
	CreateTopic                         // New
	Send                                // Request goes once to Broker, or to any broker if that is negative; the caller retries
)

// Operation is an operator's request to the cluster, repeated until it is
// answered for good.
type Operation struct {
	At         clock.Instant // not before
	Kind       OperationKind
	Topic      string // ElectPreferred: empty with no partitions is all of the cluster
	Group      string
	Partitions []int32
	Replicas   []int32
	Count      int32
	Broker     int32
	Config     []clientconfig.KV
	Unset      []string // properties that it is to have no more
	Client     *string  // nil is the default of all client ids
	Limits     []Limit
	Levels     config.FeatureLevels
	Downgrade  bool  // Levels may be lower, and not higher
	Offset     int64 // DeleteRecords: the first that stays; -1 is the high watermark
	ID         [16]byte
	New        *NewTopic
	Request    kmsg.Request
	Response   kmsg.Response // to Request, for the observer; nil if none came

	// ResetOffsets goes to the first record of each partition, unless one of these says otherwise.
	Of     []TopicPartition // by topic
	Latest bool             // to the end
	Ago    time.Duration    // to the first record that is no older, or the end
	Shift  int64            // by so many offsets from what is committed, back if negative
	To     []int64          // to these offsets, in the order of Of
	reset  *offsetsReset

	tries int32
}

// Limit is a quota by its Kafka name; a value of 0 removes it.
type Limit struct {
	Name  string
	Value int64
}

// missingRetries is how often metadata is asked for a broker that an operation is for.
const missingRetries = 3

// broker returns one broker, if it is ready. An operation for one that stays away fails.
func (a *Admin) broker(id int32) *peer {
	if a.meta.updates > 0 && a.meta.find(id) < 0 {
		o := &a.cfg.Operations[a.operation]
		if o.tries == missingRetries {
			a.operationEnded(codeBrokerNotAvailable)
			return nil
		}
		a.meta.request()
		a.wait(timerOperate, o.tries)
		o.tries++
		return nil
	}
	return a.net.reach(id)
}

// leader returns the leader of the partition that an operation is for, if it is ready.
func (a *Admin) leader(o *Operation) *peer {
	id := a.meta.partition(a.meta.topicByName(o.Topic), o.Partitions[0]).leader
	if id < 0 {
		a.operationEnded(codeLeaderNotAvailable)
		return nil
	}
	return a.net.reach(id)
}

// ofBroker tells whether the operation is one that only its broker takes.
func (o *Operation) ofBroker() bool {
	return o.Kind == AlterConfig && o.Topic+o.Group == "" || o.Kind == Send && o.Broker >= 0
}

// Do adds an operation behind those that are still to be done. Whoever calls it
// outside of the administrator's Step wakes its machine.
func (a *Admin) Do(op Operation) { a.cfg.Operations = append(a.cfg.Operations, op) }

// operate sends the next operation that is due: one at a time, in order.
func (a *Admin) operate() {
	if a.operating || a.waits(timerOperate) || a.operation == len(a.cfg.Operations) {
		return
	}
	o := &a.cfg.Operations[a.operation]
	if o.At > a.net.now {
		a.net.timers.Set(timer.ID{Owner: ownerClient, Kind: timerOperate}, o.At)
		return
	}
	if o.Kind == ResetOffsets {
		a.resetOffsets(o)
		return
	}
	p := a.anyBroker()
	switch {
	case o.ofBroker():
		p = a.broker(o.Broker)
	case o.Kind == DeleteRecords && mark.If(o.tries > 0 && a.meta.inFlight, "deletion-waits-for-its-lookup"):
		return // Java's admin client also finishes its lookup of the leader before it tries again
	case o.Kind == DeleteRecords:
		p = a.leader(o)
	}
	if p == nil {
		return
	}
	a.operating = true
	a.net.send(p, o.request(p, int32(a.net.common.RequestTimeoutMillis)), callOperate, 0)
}

func (o *Operation) request(p *peer, timeoutMillis int32) kmsg.Request {
	switch o.Kind {
	case Send:
		o.Request.SetVersion(max(p.version(kmsg.Key(o.Request.Key())), 0))
		return o.Request
	case Reassign:
		req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
		req.SetVersion(max(p.version(kmsg.AlterPartitionAssignments), 0))
		req.TimeoutMillis = timeoutMillis
		t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
		t.Topic = o.Topic
		for _, index := range o.Partitions {
			q := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
			q.Partition, q.Replicas = index, o.Replicas
			t.Partitions = append(t.Partitions, q)
		}
		req.Topics = append(req.Topics, t)
		return req
	case AddPartitions:
		req := kmsg.NewPtrCreatePartitionsRequest()
		req.SetVersion(max(p.version(kmsg.CreatePartitions), 0))
		req.TimeoutMillis = timeoutMillis
		t := kmsg.NewCreatePartitionsRequestTopic()
		t.Topic, t.Count = o.Topic, o.Count
		req.Topics = append(req.Topics, t)
		return req
	case DeleteRecords:
		req := kmsg.NewPtrDeleteRecordsRequest()
		req.SetVersion(max(p.version(kmsg.DeleteRecords), 0))
		req.TimeoutMillis = timeoutMillis
		t, q := kmsg.NewDeleteRecordsRequestTopic(), kmsg.NewDeleteRecordsRequestTopicPartition()
		t.Topic, q.Partition, q.Offset = o.Topic, o.Partitions[0], o.Offset
		t.Partitions = append(t.Partitions, q)
		req.Topics = append(req.Topics, t)
		return req
	case DeleteTopic:
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.SetVersion(max(p.version(kmsg.DeleteTopics), 1))
		req.TimeoutMillis = timeoutMillis
		t := kmsg.NewDeleteTopicsRequestTopic()
		t.TopicID = o.ID
		req.Topics = append(req.Topics, t)
		return req
	case CreateTopic:
		req := kmsg.NewPtrCreateTopicsRequest()
		req.SetVersion(max(p.version(kmsg.CreateTopics), 2))
		req.TimeoutMillis = timeoutMillis
		req.Topics = append(req.Topics, newTopicRequest(o.New))
		return req
	case AlterConfig:
		return o.alterConfig(max(p.version(kmsg.IncrementalAlterConfigs), 0))
	case AlterQuota:
		return o.alterQuota(max(p.version(kmsg.AlterClientQuotas), 0))
	case UpdateFeatures:
		return o.updateFeatures(max(p.version(kmsg.UpdateFeatures), 0), timeoutMillis)
	case Unregister:
		req := kmsg.NewPtrUnregisterBrokerRequest()
		req.SetVersion(max(p.version(kmsg.UnregisterBroker), 0))
		req.BrokerID = o.Broker
		return req
	}
	req := kmsg.NewPtrElectLeadersRequest()
	req.SetVersion(max(p.version(kmsg.ElectLeaders), 1))
	req.TimeoutMillis = timeoutMillis
	if o.Topic != "" {
		t := kmsg.NewElectLeadersRequestTopic()
		t.Topic, t.Partitions = o.Topic, o.Partitions
		req.Topics = append(req.Topics, t)
	}
	return req
}

func (o *Operation) alterConfig(version int16) kmsg.Request {
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.SetVersion(version)
	r := kmsg.NewIncrementalAlterConfigsRequestResource()
	r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeTopic, o.Topic
	switch {
	case o.Group != "":
		r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeGroupConfig, o.Group
	case o.Topic == "":
		r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(o.Broker))
	}
	for _, kv := range o.Config {
		c := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
		c.Name, c.Op, c.Value = kv.Name, kmsg.IncrementalAlterConfigOpSet, kmsg.StringPtr(kv.Value)
		r.Configs = append(r.Configs, c)
	}
	for _, name := range o.Unset {
		c := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
		c.Name, c.Op = name, kmsg.IncrementalAlterConfigOpDelete
		r.Configs = append(r.Configs, c)
	}
	req.Resources = append(req.Resources, r)
	return req
}

func (o *Operation) alterQuota(version int16) kmsg.Request {
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.SetVersion(version)
	entry := kmsg.NewAlterClientQuotasRequestEntry()
	entity := kmsg.NewAlterClientQuotasRequestEntryEntity()
	entity.Type, entity.Name = "client-id", o.Client
	entry.Entity = append(entry.Entity, entity)
	for _, limit := range o.Limits {
		op := kmsg.NewAlterClientQuotasRequestEntryOp()
		op.Key, op.Value, op.Remove = limit.Name, float64(limit.Value), limit.Value == 0
		entry.Ops = append(entry.Ops, op)
	}
	req.Entries = append(req.Entries, entry)
	return req
}

func (o *Operation) updateFeatures(version int16, timeoutMillis int32) kmsg.Request {
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.SetVersion(version)
	req.TimeoutMillis = timeoutMillis
	for _, level := range o.Levels {
		u := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
		u.Feature, u.MaxVersionLevel, u.AllowDowngrade, u.UpgradeType = level.Name, level.Level, o.Downgrade, 1
		if o.Downgrade {
			u.UpgradeType = 2 // one that loses nothing
		}
		req.FeatureUpdates = append(req.FeatureUpdates, u)
	}
	return req
}

// operated reads the answer: the last error in it stands for the whole.
func (a *Admin) operated(c *call, body []byte) {
	resp := kmsg.ResponseForKey(c.key)
	code := codeUnknownServer
	if c.read(resp, body) == nil {
		code = answerCode(resp)
		if o := &a.cfg.Operations[a.operation]; o.Kind == Send {
			o.Response = resp
		}
	}
	a.operationEnded(code)
}

func answerCode(resp kmsg.Response) (code int16) {
	note := func(x int16) {
		if x != codeNone && x != codeElectionNotNeeded {
			code = x
		}
	}
	switch resp := resp.(type) {
	case *kmsg.ElectLeadersResponse:
		note(resp.ErrorCode)
		for i := range resp.Topics {
			for k := range resp.Topics[i].Partitions {
				note(resp.Topics[i].Partitions[k].ErrorCode)
			}
		}
	case *kmsg.AlterPartitionAssignmentsResponse:
		note(resp.ErrorCode)
		for i := range resp.Topics {
			for k := range resp.Topics[i].Partitions {
				note(resp.Topics[i].Partitions[k].ErrorCode)
			}
		}
	case *kmsg.DeleteRecordsResponse:
		for i := range resp.Topics {
			for k := range resp.Topics[i].Partitions {
				note(resp.Topics[i].Partitions[k].ErrorCode)
			}
		}
	case *kmsg.UnregisterBrokerResponse:
		note(resp.ErrorCode)
	case *kmsg.IncrementalAlterConfigsResponse:
		for i := range resp.Resources {
			note(resp.Resources[i].ErrorCode)
		}
	case *kmsg.AlterClientQuotasResponse:
		for i := range resp.Entries {
			note(resp.Entries[i].ErrorCode)
		}
	case *kmsg.UpdateFeaturesResponse:
		note(resp.ErrorCode)
	case *kmsg.DeleteTopicsResponse:
		for i := range resp.Topics {
			note(resp.Topics[i].ErrorCode)
		}
	case *kmsg.CreateTopicsResponse:
		for i := range resp.Topics {
			note(resp.Topics[i].ErrorCode)
		}
	case *kmsg.CreatePartitionsResponse:
		for i := range resp.Topics {
			note(resp.Topics[i].ErrorCode)
		}
	}
	return code
}

func (a *Admin) operationEnded(code int16) {
	a.operating = false
	// Partitions cannot be placed while too few brokers are alive: whoever adds them
	// tries again.
	o := &a.cfg.Operations[a.operation]
	kind := o.Kind
	unplaced := code == codeInvalidReplicationFactor && (kind == AddPartitions || kind == CreateTopic)
	mark.If(kind == Reassign && code == codeUnknownTopicPartition, "moving-what-is-recreated")
	mark.If(code == codeInvalidReplicaAssignment, "cancelled-without-an-heir")
	mark.If(unplaced, "partitions-added-without-brokers")
	if code == codeUnknownTopicID && kind == DeleteTopic || code == codeTopicExists && kind == CreateTopic {
		mark.If(o.tries == 0, "forwarded-twice")
		code = codeNone // an attempt whose response was lost has done it: ours, or that of the broker that forwards it
	}
	// Some broker has no software yet that could work with the levels.
	unready := code == codeInvalidUpdateVersion && kind == UpdateFeatures
	// What moves has been seen, and the controller knows best: it has been deleted.
	deleted := code == codeUnknownTopicPartition && kind == Reassign
	// Somebody is in the group: its consumers have not stopped yet, or their sessions last.
	occupied := code == codeUnknownMember && kind == ResetOffsets
	// Only one broker could take it, and that is gone.
	gone := code == codeBrokerNotAvailable && o.ofBroker()
	// Who leads has changed, or nobody does; or a follower is not there yet.
	unled := retriable(code) && kind == DeleteRecords
	if unled {
		a.meta.request()
	}
	if (unplaced || unready || occupied || retriable(code) && !deleted && !gone && kind != Send) && o.tries < adminRetries {
		a.wait(timerOperate, o.tries)
		o.tries++
		if unready || occupied || unled {
			a.letPass()
		}
		return
	}
	if a.cfg.Observer != nil {
		a.cfg.Observer.Operated(o, code)
	}
	a.operation++
}

// letPass lets the one go first that is due and has been tried least, unless one before it is about the same: a broker
// that has no new software yet may be the one that is to be unregistered.
func (a *Admin) letPass() {
	all, first := a.cfg.Operations[a.operation:], 0
	for i, o := range all {
		if o.At <= a.net.now && o.tries < all[first].tries &&
			!slices.ContainsFunc(all[:i], func(x Operation) bool { return x.Kind == o.Kind && x.Group == o.Group }) {
			first = i
		}
	}
	o := all[first]
	copy(all[1:], all[:first])
	all[0] = o
}
