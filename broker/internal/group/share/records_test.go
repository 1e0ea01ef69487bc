package share

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern/recordtest"
	"github.com/windtunnel/windtunnel/broker/meta"
)

var (
	one, two = meta.TopicID{15: 1}, meta.TopicID{15: 2}
	image    = &meta.Image{Topics: []*meta.Topic{{Name: "ab", ID: one}}}
)

// Goal: records are those of Kafka, byte by byte. Method: each type as its schema file says,
// spelled out in the test.
func TestBytes(t *testing.T) {
	const uuid1, uuid2 = "00000000000000000000000000000001", "00000000000000000000000000000002"
	rack := "r"
	recordtest.Bytes(t, modern.Key{Type: KeyMember, Group: "g", Name: "m"}, &Subscription{RackID: &rack, ClientID: "c", ClientHost: "/h", Topics: []string{"a", "b"}},
		"000a 0001 67 0001 6d", "0000 02 72 02 63 03 2f68 03 02 61 02 62 00")
	recordtest.Bytes(t, modern.Key{Type: KeyGroup, Group: "g"}, &groupValue{epoch: 7, hash: -2}, "000b 0001 67", "0000 00000007 fffffffffffffffe 00")
	recordtest.Bytes(t, modern.Key{Type: KeyTargetEpoch, Group: "g"}, &modern.TargetEpoch{Epoch: 7, Timestamp: 9}, "000c 0001 67", "0000 00000007 01 00 08 0000000000000009")
	recordtest.Bytes(t, modern.Key{Type: KeyTarget, Group: "g", Name: "m"}, &modern.Target{{Topic: one, Partition: 0}, {Topic: one, Partition: 3}, {Topic: two, Partition: 1}},
		"000d 0001 67 0001 6d", "0000 03 "+uuid1+" 03 00000000 00000003 00 "+uuid2+" 02 00000001 00 00")
	recordtest.Bytes(t, modern.Key{Type: KeyCurrent, Group: "g", Name: "m"}, &Current{Epoch: 5, PreviousEpoch: 4, Assigned: []TopicPartition{{Topic: one, Partition: 7}}},
		"000e 0001 67 0001 6d", "0000 00000005 00000004 00 02 "+uuid1+" 02 00000007 00 00")
	recordtest.Bytes(t, modern.Key{Type: KeyPartitions, Group: "g"}, &partitionsValue{image: image, Partitions: Partitions{
		Initializing: []TopicPartition{{Topic: one, Partition: 2}}, Initialized: []TopicPartition{{Topic: one, Partition: 0}, {Topic: one, Partition: 1}}, Deleting: []meta.TopicID{two},
	}}, "000f 0001 67", "0000 02 "+uuid1+" 03 6162 02 00000002 00 02 "+uuid1+" 03 6162 03 00000000 00000001 00 02 "+
		uuid2+" 0a 3c554e4b4e4f574e3e 00 00")
}

func drawValue(t *rapid.T, k modern.KeyType) modern.Value {
	switch k {
	case KeyMember:
		return &Subscription{rapid.Ptr(rapid.String(), true).Draw(t, "rack"), rapid.String().Draw(t, "client"), rapid.String().Draw(t, "host"),
			modern.Sorted(rapid.SliceOfN(rapid.String(), 0, 4).Draw(t, "topics"))}
	case KeyGroup:
		return &groupValue{rapid.Int32().Draw(t, "epoch"), rapid.Int64().Draw(t, "hash")}
	case KeyTargetEpoch:
		return &modern.TargetEpoch{Epoch: rapid.Int32().Draw(t, "epoch"), Timestamp: rapid.Int64().Draw(t, "time")}
	case KeyTarget:
		v := modern.Target(recordtest.Partitions(t, "target"))
		return &v
	case KeyCurrent:
		return &Current{rapid.Int32().Draw(t, "epoch"), rapid.Int32().Draw(t, "before"), recordtest.Partitions(t, "assigned")}
	}
	v := &partitionsValue{Partitions: Partitions{Initializing: recordtest.Partitions(t, "initializing"), Initialized: recordtest.Partitions(t, "initialized")}, image: image}
	for _, p := range recordtest.Partitions(t, "deleting") {
		v.Deleting = append(v.Deleting, p.Topic)
	}
	v.Deleting = slices.Compact(v.Deleting)
	return v
}

func newGroup() recordtest.Group { return new(Group) }

// Goal: what is written is what is read, and a tombstone takes it away. Method: records of any content.
func TestRecordsAreReadAsWritten(t *testing.T) {
	recordtest.ReadAsWritten(t, []modern.KeyType{KeyMember, KeyGroup, KeyTargetEpoch, KeyTarget, KeyCurrent, KeyPartitions}, drawValue, newValue, newGroup, cmpopts.IgnoreFields(partitionsValue{}, "image"))
}

// Goal: a damaged record is an error, and nothing worse. Method: any bytes.
func FuzzReplay(f *testing.F) {
	f.Add([]byte("\x00\x0b\x00\x01g"), (&groupValue{epoch: 7}).AppendTo(nil))
	f.Add([]byte("\x00\x0e\x00\x01g\x00\x01m"), []byte("\x00\x00\x00\x00\x00\x05\x00\x00\x00\x04\x00\xff\xff\xff\xff\x0f"))
	f.Add([]byte("\x00\x0f\x00\x01g"), (&partitionsValue{Partitions: Partitions{Initialized: []TopicPartition{{Topic: one}}, Deleting: []meta.TopicID{two}}, image: image}).AppendTo(nil))
	recordtest.Fuzz(f, Known, newGroup)
}
