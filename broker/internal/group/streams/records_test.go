package streams

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern/recordtest"
)

func task(role Role, subtopology string, partition int32) Task {
	return Task{role, assignor.Task{Subtopology: subtopology, Partition: partition}}
}

// Goal: records are those of Kafka, byte by byte. Method: each type as its schema file says,
// spelled out in the test.
func TestBytes(t *testing.T) {
	rack := "r"
	topology := &Topology{Epoch: 3, Subtopologies: []Subtopology{{
		SubtopologyID: "0", SourceTopics: []string{"a"}, RepartitionSinkTopics: []string{"b"},
		StateChangelogTopics:    []kmsg.TopicInfo{{Topic: "c", ReplicationFactor: 2, Configs: []kmsg.TopicInfoConfig{{Key: "k", Value: "v"}}}},
		RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "d", NumPartitions: 4}},
		CopartitionGroups:       []kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup{{SourceTopics: []int16{0}, RepartitionSourceTopics: []int16{0}}},
	}}}
	recordtest.Bytes(t, modern.Key{Type: KeyGroup, Group: "g"}, &metadata{epoch: 7, hash: -2, Basis: Basis{ValidatedEpoch: 3, Settings: []config.KV{{Name: "a", Value: "1"}}, descriptions: [2]int32{noEpoch, 5}}},
		"0011 0001 67", "0000 00000007 fffffffffffffffe 03 00 04 00000003 01 06 02 02 61 02 31 00 03 04 00000005")
	recordtest.Bytes(t, modern.Key{Type: KeyGroup, Group: "g"}, &metadata{epoch: 7, Basis: firstBasis}, "0011 0001 67", "0000 00000007 0000000000000000 01 01 01 01")
	recordtest.Bytes(t, modern.Key{Type: KeyMember, Group: "g", Name: "m"}, &Subscription{RackID: &rack, ClientID: "c", ClientHost: "/h", RebalanceTimeoutMillis: 9, TopologyEpoch: 3,
		ProcessID: "p", Endpoint: &Endpoint{"e", 0xfffe}, Tags: []config.KV{{Name: "z", Value: "y"}}},
		"0013 0001 67 0001 6d", "0000 00 02 72 02 63 03 2f68 00000009 00000003 02 70 01 02 65 fffe 00 02 02 7a 02 79 00 00")
	recordtest.Bytes(t, modern.Key{Type: KeyMember, Group: "g", Name: "m"}, &Subscription{}, "0013 0001 67 0001 6d", "0000 00 00 01 01 00000000 00000000 01 ff 01 00")
	recordtest.Bytes(t, modern.Key{Type: KeyTargetEpoch, Group: "g"}, &modern.TargetEpoch{Epoch: 7, Timestamp: 9}, "0014 0001 67", "0000 00000007 01 00 08 0000000000000009")
	recordtest.Bytes(t, modern.Key{Type: KeyTarget, Group: "g", Name: "m"}, &target{task(Active, "0", 0), task(Active, "0", 3), task(Active, "1", 1), task(Standby, "1", 2)},
		"0015 0001 67 0001 6d", "0000 03 02 30 03 00000000 00000003 00 02 31 02 00000001 00 02 02 31 02 00000002 00 01 00")
	recordtest.Bytes(t, modern.Key{Type: KeyCurrent, Group: "g", Name: "m"}, &Current{Epoch: 5, PreviousEpoch: 4, State: UnrevokedTasks,
		Assigned: []Held{{task(Active, "0", 7), 5}, {task(Warmup, "0", 8), 0}}, Revoking: []Held{{task(Active, "0", 1), 2}}},
		"0016 0001 67 0001 6d", "0000 00000005 00000004 02 02 02 30 02 00000007 01 00 05 02 00000005 01 02 02 30 02 00000008 00 "+
			"02 02 30 02 00000001 01 00 05 02 00000002 01 01 00")
	recordtest.Bytes(t, modern.Key{Type: KeyTopology, Group: "g"}, topology, "0017 0001 67", "0000 00000003 02 02 30 02 02 61 01 "+
		"02 02 63 00000000 0002 02 02 6b 02 76 00 00 02 02 62 02 02 64 00000004 0000 01 00 02 02 0000 01 02 0000 00 00 00")
}

func drawTasks(t *rapid.T, label string) []Held {
	list := rapid.SliceOfNDistinct(rapid.Custom(func(t *rapid.T) Held {
		role := Role(rapid.IntRange(0, 2).Draw(t, "role"))
		h := Held{Task: task(role, rapid.SampledFrom([]string{"0", "1", "10"}).Draw(t, "subtopology"), rapid.Int32Range(0, 300).Draw(t, "partition"))}
		if role == Active {
			h.Epoch = rapid.Int32().Draw(t, "epoch")
		}
		return h
	}), 0, 20, Held.At).Draw(t, label)
	slices.SortFunc(list, func(a, b Held) int { return a.Compare(b.Task) })
	return list
}

func drawPairs(t *rapid.T, label string) (list []config.KV) {
	for _, name := range rapid.SliceOfN(rapid.String(), 0, 3).Draw(t, label) {
		list = append(list, config.KV{Name: name, Value: rapid.String().Draw(t, "value")})
	}
	return list
}

func drawValue(t *rapid.T, k modern.KeyType) modern.Value {
	switch k {
	case KeyGroup:
		return &metadata{rapid.Int32().Draw(t, "epoch"), rapid.Int64().Draw(t, "hash"),
			Basis{rapid.Int32().Draw(t, "validated"), drawPairs(t, "settings"), [2]int32{rapid.Int32().Draw(t, "stored"), rapid.Int32().Draw(t, "failed")}}}
	case KeyMember:
		return &Subscription{rapid.Ptr(rapid.String(), true).Draw(t, "instance"), rapid.Ptr(rapid.String(), true).Draw(t, "rack"), rapid.String().Draw(t, "client"),
			rapid.String().Draw(t, "host"), rapid.Int32().Draw(t, "rebalance"), rapid.Int32().Draw(t, "topology"), rapid.String().Draw(t, "process"),
			rapid.Ptr(rapid.Custom(func(t *rapid.T) Endpoint {
				return Endpoint{rapid.String().Draw(t, "host"), rapid.Uint16().Draw(t, "port")}
			}), true).Draw(t, "endpoint"),
			drawPairs(t, "tags")}
	case KeyTargetEpoch:
		return &modern.TargetEpoch{Epoch: rapid.Int32().Draw(t, "epoch"), Timestamp: rapid.Int64().Draw(t, "time")}
	case KeyTarget:
		v := target{}
		for _, h := range drawTasks(t, "target") {
			v = append(v, h.Task)
		}
		return &v
	case KeyCurrent:
		return &Current{rapid.Int32().Draw(t, "epoch"), rapid.Int32().Draw(t, "before"), MemberState(rapid.Int8().Draw(t, "state")), drawTasks(t, "assigned"), drawTasks(t, "revoking")}
	}
	names := rapid.SliceOfN(rapid.String(), 0, 3)
	infos := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) kmsg.TopicInfo {
		return kmsg.TopicInfo{Topic: rapid.String().Draw(t, "topic"), NumPartitions: rapid.Int32().Draw(t, "partitions"), ReplicationFactor: rapid.Int16().Draw(t, "replicas"),
			Configs: []kmsg.TopicInfoConfig{{Key: "k", Value: "v"}}}
	}), 0, 2)
	v := &Topology{Epoch: rapid.Int32().Draw(t, "epoch")}
	for _, id := range []string{"0", "1"}[:rapid.IntRange(0, 2).Draw(t, "subtopologies")] {
		v.Subtopologies = append(v.Subtopologies, Subtopology{SubtopologyID: id, SourceTopics: names.Draw(t, "sources"), RepartitionSinkTopics: names.Draw(t, "sinks"),
			StateChangelogTopics: infos.Draw(t, "changelogs"), RepartitionSourceTopics: infos.Draw(t, "repartition"),
			CopartitionGroups: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup{{SourceTopics: rapid.SliceOfN(rapid.Int16(), 0, 3).Draw(t, "group")}}})
	}
	return v
}

func newGroup() recordtest.Group { return new(Group) }

// Goal: what is written is what is read, and a tombstone takes it away. Method: records of any content.
func TestRecordsAreReadAsWritten(t *testing.T) {
	recordtest.ReadAsWritten(t, []modern.KeyType{KeyGroup, KeyMember, KeyTargetEpoch, KeyTarget, KeyCurrent, KeyTopology}, drawValue, newValue, newGroup)
}

// Goal: a damaged record is an error, and nothing worse. Method: any bytes.
func FuzzReplay(f *testing.F) {
	f.Add([]byte("\x00\x11\x00\x01g"), (&metadata{epoch: 7, Basis: firstBasis}).AppendTo(nil))
	f.Add([]byte("\x00\x16\x00\x01g\x00\x01m"), []byte("\x00\x00\x00\x00\x00\x05\x00\x00\x00\x04\x01\xff\xff\xff\xff\x0f"))
	f.Add([]byte("\x00\x17\x00\x01g"), (&Topology{Epoch: 1, Subtopologies: []Subtopology{{SubtopologyID: "0", SourceTopics: []string{"a"}}}}).AppendTo(nil))
	recordtest.Fuzz(f, Known, newGroup)
}
