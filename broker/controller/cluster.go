package controller

import (
	"fmt"
	"strconv"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"
)

// bootstrap writes the first records of a cluster.
func bootstrap(t *change) {
	r := &meta.ClusterRecord{ClusterID: t.k.cfg.ClusterID}
	for i := range r.LogID {
		r.LogID[i] = byte(t.c.Random.Uint32())
	}
	t.add(r)
	for _, l := range config.FirstLevels(&t.k.cfg.Broker.Release, t.k.cfg.Broker.BootstrapFeatures) {
		t.add(&meta.FeatureLevelRecord{Name: l.Name, Level: l.Level})
	}
	for _, u := range t.k.cfg.Users {
		t.add(&meta.UserScramCredentialRecord{Name: u.Name, Mechanism: u.Mechanism, ScramCredential: u.Credential})
	}
}

// updateFeatures is UpdateFeatures (57). All updates happen or none.
func (t *change) updateFeatures(req *kmsg.UpdateFeaturesRequest) kmsg.Response {
	var updates config.FeatureLevels
	for i := range req.FeatureUpdates {
		updates = append(updates, config.FeatureLevel{Name: req.FeatureUpdates[i].Feature, Level: req.FeatureUpdates[i].MaxVersionLevel})
	}
	next := t.image.Features.With(updates)
	var records []meta.Record
	for i, u := range updates {
		if problem := t.refuseLevel(u, typeOf(&req.FeatureUpdates[i], req.Version), next); problem != "" {
			f := fail(kerr.InvalidUpdateVersion, "Invalid update version %d for feature %s: %s.", u.Level, u.Name, problem)
			resp := refuse(req, f.Error).(*kmsg.UpdateFeaturesResponse)
			resp.ErrorMessage = &f.message
			return resp
		}
		records = append(records, &meta.FeatureLevelRecord{Name: u.Name, Level: u.Level})
	}
	if !req.ValidateOnly {
		t.add(records...)
		t.oneMinimum()
		t.recordVoters()
	}
	resp := req.ResponseKind().(*kmsg.UpdateFeaturesResponse)
	if req.Version <= 1 { // later ones have one result for all
		for i := range req.FeatureUpdates {
			out := kmsg.NewUpdateFeaturesResponseResult()
			out.Feature = req.FeatureUpdates[i].Feature
			resp.Results = append(resp.Results, out)
		}
	}
	return resp
}

// oneMinimum makes the minimum in-sync replicas a matter of the cluster, once eligible
// replicas depend on it (KIP-966): the controller must know what leaders go by. It
// drops what single brokers say of it, and writes down what this node's file says if
// the cluster has no value yet; the files count no more from then on.
func (t *change) oneMinimum() {
	if t.image.FeatureLevel(config.EligibleLeaderReplicasVersion) == 0 {
		return
	}
	var records []meta.Record
	if _, ok := findValue(t.image.BrokerConfig(""), minISRName); !ok {
		value := strconv.FormatInt(t.k.cfg.Broker.TopicDefaults.MinInsyncReplicas, 10)
		records = append(records, &meta.ConfigRecord{Type: meta.ResourceBroker, Name: minISRName, Value: value})
	}
	for _, rc := range t.image.BrokerConfigs {
		if _, ok := findValue(rc.Values, minISRName); ok && rc.Resource != "" {
			records = append(records, &meta.ConfigRecord{Type: meta.ResourceBroker, Resource: rc.Resource, Name: minISRName, Remove: true})
		}
	}
	if len(records) == 0 {
		return
	}
	for _, topic := range t.image.Topics {
		records = fenceProposals(topic, records) // its leaders may have gone by a lower one
	}
	t.add(records...)
}

// refuseLevel says why a feature cannot change so; empty if it can. Every broker that is registered
// must be able to work with the level, also one that is down: it could not come back.
func (t *change) refuseLevel(wanted config.FeatureLevel, update int8, next config.FeatureLevels) string {
	if update < upgrade || update > unsafeDowngrade {
		return "The controller does not support the given upgrade type"
	}
	if problem := config.Supports(t.k.cfg.Broker.Release.Features(), wanted); problem != "" {
		return "the controller " + problem
	}
	for _, b := range t.image.Brokers {
		if problem := config.Supports(b.Features, wanted); problem != "" {
			return fmt.Sprintf("broker %d %s", b.ID, problem)
		}
	}
	if wanted.Level == t.image.FeatureLevel(wanted.Name) {
		return ""
	}
	if wanted.Name == config.KRaftVersion {
		return t.refuseKRaftVersion(wanted.Level, update)
	}
	return t.image.Features.Refuse(wanted, update >= safeDowngrade, next)
}

// What an update may do to a level (KIP-584).
const (
	upgrade int8 = iota + 1
	safeDowngrade
	unsafeDowngrade
)

func typeOf(u *kmsg.UpdateFeaturesRequestFeatureUpdate, version int16) int8 {
	switch {
	case version > 0:
		return u.UpgradeType
	case u.AllowDowngrade:
		return safeDowngrade
	}
	return upgrade
}

// observerSessionMillis is after how long a silent broker is no observer any more, as Kafka has it.
const observerSessionMillis = 300_000

// metadataTopic is the name under which DescribeQuorum knows the log.
const metadataTopic = "__cluster_metadata"

// describeQuorum is DescribeQuorum (55). Observers are the controllers and the brokers that do not vote; brokers report
// their offsets with their heartbeats. Who has fetched last, in Kafka's words, is who was heard of last.
func (t *change) describeQuorum(req *kmsg.DescribeQuorumRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeQuorumResponse)
	described := false
	for _, rt := range req.Topics {
		out := kmsg.NewDescribeQuorumResponseTopic()
		out.Topic = rt.Topic
		for _, rp := range rt.Partitions {
			p := kmsg.NewDescribeQuorumResponseTopicPartition()
			p.Partition = rp.Partition
			if rt.Topic != metadataTopic || rp.Partition != 0 {
				p.ErrorCode = errcode.UnknownTopicOrPartition
			} else {
				t.k.fillQuorum(t.c, &p)
				described = true
			}
			out.Partitions = append(out.Partitions, p)
		}
		resp.Topics = append(resp.Topics, out)
	}
	if !described {
		return resp // nor are its nodes
	}
	for _, v := range t.k.Voters() {
		n := kmsg.NewDescribeQuorumResponseNode()
		n.NodeID = v.ID
		l := kmsg.NewDescribeQuorumResponseNodeListener()
		l.Name, l.Host, l.Port = t.k.cfg.Listener, v.Host, uint16(v.Port)
		n.Listeners = append(n.Listeners, l)
		resp.Nodes = append(resp.Nodes, n)
	}
	return resp
}

// lag is how long ago a follower of the metadata log had all of it, in Kafka's terms: at its last
// word, or at the one before if it has by now what was committed then. Times are in ms since 1970, -1: never.
type lag struct {
	heard, caughtUp clock.Wall
	committed       int64 // when it was heard of
}

var neverHeard = lag{heard: -1, caughtUp: -1}

// hear takes the offset that a follower has.
func (l *lag) hear(now clock.Wall, offset, committed int64) {
	if offset >= committed {
		l.caughtUp = now
	} else if l.heard >= 0 && offset >= l.committed {
		l.caughtUp = l.heard
	}
	l.heard, l.committed = now, committed
}

func (k *Controller) fillQuorum(c *step.Context, p *kmsg.DescribeQuorumResponseTopicPartition) {
	p.LeaderID, p.LeaderEpoch, p.HighWatermark = k.quorum.leader, k.Term(), k.applied+1
	replica := func(of *meta.Controller, last int64, l lag) kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
		r := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
		r.ReplicaID, r.ReplicaDirectoryID, r.LogEndOffset = of.ID, of.Directory, last+1
		r.LastFetchTimestamp, r.LastCaughtUpTimestamp = int64(l.heard), int64(l.caughtUp)
		return r
	}
	observe := func(of *meta.Controller, last int64, l lag) {
		if l.heard >= 0 && c.Wall-l.heard < observerSessionMillis {
			p.Observers = append(p.Observers, replica(of, last, l))
		}
	}
	members := k.quorum.members
	k.quorum.node.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		switch m := members.find(nodeID(id)); {
		case m.ID == k.cfg.NodeID:
			p.CurrentVoters = append(p.CurrentVoters, replica(&m.Controller, int64(progress.Match), lag{heard: c.Wall, caughtUp: c.Wall}))
		case m.isVoter:
			p.CurrentVoters = append(p.CurrentVoters, replica(&m.Controller, int64(progress.Match), m.lag))
		default:
			observe(&m.Controller, int64(progress.Match), m.lag)
		}
	})
	for _, m := range k.active.waiting {
		if members.findReplica(&m.Controller) == nil {
			observe(&m.Controller, -1, m.lag)
		}
	}
	for _, s := range k.active.sessions {
		if members.find(s.id) == nil && c.Wall-s.heard.heard < observerSessionMillis { // a node that is also a controller is one replica
			p.Observers = append(p.Observers, replica(&meta.Controller{ID: s.id}, s.offset, s.heard))
		}
	}
}
