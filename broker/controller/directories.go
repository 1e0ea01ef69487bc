package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// directoriesMax bounds the log directories of one broker.
const directoriesMax = 1024

func directoryIDs(list [][16]byte) (ids []meta.DirectoryID) {
	for _, id := range list {
		ids = append(ids, id)
	}
	return ids
}

// validDirectories reports whether each directory of a registration has an id of its own (KIP-858). A broker with one directory names none.
func (t *change) validDirectories(req *kmsg.BrokerRegistrationRequest) bool {
	isReserved := func(f kmsg.BrokerRegistrationRequestFeature) bool { return meta.IsDirectoriesNote(f.Name) }
	if len(req.LogDirs) > directoriesMax || slices.ContainsFunc(req.Features, isReserved) {
		return false
	}
	for i, id := range req.LogDirs {
		isTaken := func(b *meta.Broker) bool { return b.ID != req.BrokerID && slices.Contains(b.Directories, id) }
		if id == [16]byte{} || slices.Contains(req.LogDirs[:i], id) || slices.ContainsFunc(t.image.Brokers, isTaken) {
			return false
		}
	}
	return true
}

// takeDirectoriesOffline moves leaders and ISRs away from the failed directories of a broker, and returns its new registration.
func (t *change) takeDirectoriesOffline(b *meta.Broker, failed []meta.DirectoryID) *meta.Broker {
	if len(failed) == 0 {
		return b
	}
	r := b.Record()
	r.Directories = lists.Without(b.Directories, failed)
	if len(r.Directories) == len(b.Directories) || len(r.Directories) == 0 { // a broker without any directory halts
		return b
	}
	t.c.Logf(edge.Warn, "controller: broker %d has a failed log directory, and %d left", b.ID, len(r.Directories))
	t.add(r)
	var records []meta.Record
	for _, topic := range t.image.Topics {
		for i, p := range topic.Partitions {
			if t.image.InOfflineDirectory(p, b.ID) {
				records = t.appendElection(records, topic, int32(i), b.ID)
			}
		}
	}
	t.add(records...)
	return t.image.Broker(b.ID)
}

// appendElection adds what follows from the directory of a broker's replica: one that is offline leaves the ISR, and one that is online
// again may lead a partition without a leader.
func (t *change) appendElection(records []meta.Record, topic *meta.Topic, index, broker int32) []meta.Record {
	p, why := topic.Partitions[index], transition{removed: nobody, unclean: nobody, added: nobody}
	if t.image.InOfflineDirectory(p, broker) {
		why.removed = broker
	}
	if !concerns(p, why) && p.Leader != meta.NoLeader {
		return records
	}
	if r := t.partitionChange(topic, index, why).build(); r != nil {
		return append(records, r)
	}
	return records
}

// assignReplicasToDirs is AssignReplicasToDirs (73).
func (t *change) assignReplicasToDirs(req *kmsg.AssignReplicasToDirsRequest) kmsg.Response {
	if e := t.checkBrokerEpoch(req.BrokerID, req.BrokerEpoch); e != nil {
		return refuse(req, e)
	}
	resp := req.ResponseKind().(*kmsg.AssignReplicasToDirsResponse)
	assigned := assignments{broker: req.BrokerID, seen: make(map[partitionKey]bool)}
	for _, dir := range req.Directories {
		out := kmsg.AssignReplicasToDirsResponseDirectory{ID: dir.ID}
		for _, topic := range dir.Topics {
			results := kmsg.AssignReplicasToDirsResponseDirectoryTopic{TopicID: topic.TopicID}
			for _, p := range topic.Partitions {
				code := assigned.add(t.image, partitionKey{topic.TopicID, p.Partition}, dir.ID)
				results.Partitions = append(results.Partitions,
					kmsg.AssignReplicasToDirsResponseDirectoryTopicPartition{Partition: p.Partition, ErrorCode: code})
			}
			out.Topics = append(out.Topics, results)
		}
		resp.Directories = append(resp.Directories, out)
	}
	t.add(assigned.records...)
	var elections []meta.Record
	for _, key := range assigned.changed {
		elections = t.appendElection(elections, t.image.TopicByID(key.topic), key.index, req.BrokerID)
	}
	t.add(elections...)
	return resp
}

// assignments collects the changes of one AssignReplicasToDirs.
type assignments struct {
	broker  int32
	records []meta.Record
	changed []partitionKey
	seen    map[partitionKey]bool // of changed
}

// add returns the error code for one replica.
func (a *assignments) add(image *meta.Image, key partitionKey, dir meta.DirectoryID) int16 {
	topic := image.TopicByID(key.topic)
	switch {
	case topic == nil:
		return errcode.UnknownTopicID
	case key.index < 0 || int(key.index) >= len(topic.Partitions):
		return errcode.UnknownTopicOrPartition
	case !slices.Contains(topic.Partitions[key.index].Replicas, a.broker):
		return errcode.NotLeaderForPartition
	case dir == meta.DirectoryID{} || a.seen[key]:
		return errcode.InvalidRequest
	case topic.Partitions[key.index].Directory(a.broker) != dir:
		r := &meta.ReplicaDirectoryRecord{TopicID: key.topic, PartitionID: key.index, BrokerID: a.broker, Directory: dir}
		a.records = append(a.records, r)
		a.changed, a.seen[key] = append(a.changed, key), true
	}
	return errcode.None
}
