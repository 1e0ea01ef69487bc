package consumer

import (
	"encoding/hex"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern/recordtest"
	"github.com/windtunnel/windtunnel/broker/meta"
)

func text(s string) *string { return &s }

// Goal: records are those of Kafka, byte by byte. Method: each type as its schema file says,
// spelled out in the test.
func TestBytes(t *testing.T) {
	one, two := meta.TopicID{15: 1}, meta.TopicID{15: 2}
	const uuid1, uuid2 = "00000000000000000000000000000001", "00000000000000000000000000000002"
	recordtest.Bytes(t, Key{Type: KeyGroup, Group: "g"}, &groupValue{epoch: 7}, "0003 0001 67", "0000 00000007 00")
	recordtest.Bytes(t, Key{Type: KeyGroup, Group: "g"}, &groupValue{epoch: 7, hash: -2}, "0003 0001 67", "0000 00000007 01 00 08 fffffffffffffffe")
	recordtest.Bytes(t, Key{Type: KeyMember, Group: "g", Name: "m"}, &Subscription{ClientID: "c", ClientHost: "/h", RebalanceTimeoutMillis: 5},
		"0005 0001 67 0001 6d", "0000 00 00 02 63 03 2f68 01 01 00000005 00 00")
	recordtest.Bytes(t, Key{Type: KeyMember, Group: "g", Name: "m"}, &Subscription{
		InstanceID: text("i"), RackID: text("r"), ClientID: "c", ClientHost: "/h", Topics: []string{"a", "b"}, Regex: ".*", RebalanceTimeoutMillis: -1, Assignor: text("u"),
		Classic: &ClassicMember{SessionTimeoutMillis: 9, Protocols: []ClassicProtocol{{"range", []byte{1, 2}}}},
	}, "0005 0001 67 0001 6d", "0000 02 69 02 72 02 63 03 2f68 03 02 61 02 62 03 2e2a ffffffff 02 75 01 00 11 01 00000009 02 06 72616e6765 03 0102 00 00")
	recordtest.Bytes(t, Key{Type: KeyTargetEpoch, Group: "g"}, &modern.TargetEpoch{Epoch: 7, Timestamp: 9}, "0006 0001 67", "0000 00000007 01 00 08 0000000000000009")
	recordtest.Bytes(t, Key{Type: KeyTarget, Group: "g", Name: "m"}, &modern.Target{{Topic: one, Partition: 0}, {Topic: one, Partition: 3}, {Topic: two, Partition: 1}},
		"0007 0001 67 0001 6d", "0000 03 "+uuid1+" 03 00000000 00000003 00 "+uuid2+" 02 00000001 00 00")
	recordtest.Bytes(t, Key{Type: KeyCurrent, Group: "g", Name: "m"}, &Current{Epoch: 5, PreviousEpoch: 4, State: UnrevokedPartitions,
		Assigned: []Held{{TopicPartition{Topic: one, Partition: 7}, 3}, {TopicPartition{Topic: one, Partition: 8}, 5}}},
		"0008 0001 67 0001 6d", "0000 00000005 00000004 01 02 "+uuid1+" 03 00000007 00000008 01 00 09 03 00000003 00000005 01 00")
	recordtest.Bytes(t, Key{Type: KeyRegex, Group: "g", Name: "a.*"}, &Resolved{Topics: []string{"ab"}, Version: 3, Timestamp: 4},
		"0010 0001 67 0003 612e2a", "0000 02 03 6162 0000000000000003 0000000000000004 00")
}

// Goal: the older forms are read, too, and what is not known is skipped. Method: what 4.0 has
// written, where nothing tells since when partitions are held, and a tag from the future.
func TestOlderRecords(t *testing.T) {
	const uuid = "00000000000000000000000000000001"
	b, err := hex.DecodeString(strings.ReplaceAll("0000 00000005 00000004 00 02 "+uuid+" 02 00000007 00 01 01 05 01 7f", " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	var g Group
	if err := g.Replay(Key{Type: KeyCurrent, Group: "g", Name: "m"}, b); err != nil {
		t.Fatal(err)
	}
	want := []Held{{TopicPartition{Topic: meta.TopicID{15: 1}, Partition: 7}, 5}}
	if !slices.Equal(g.Members[0].Assigned, want) {
		t.Errorf("assigned %v, want %v", g.Members[0].Assigned, want)
	}
	for _, value := range [][]byte{{0, 0, 1, 0}, nil} { // the topics of a group, until 4.0
		if err := g.Replay(Key{Type: KeyTopics, Group: "g"}, value); err != nil || g.oldTopics != (value != nil) {
			t.Errorf("record of topics %x: %v, remembered: %v", value, err, g.oldTopics)
		}
	}
}

func drawHeld(t *rapid.T, label string) (list []Held) {
	for _, p := range recordtest.Partitions(t, label) {
		list = append(list, Held{p, rapid.Int32Min(0).Draw(t, "since")})
	}
	return list
}

func drawValue(t *rapid.T, k KeyType) modern.Value {
	some := func(label string) *string {
		return rapid.Ptr(rapid.String(), true).Draw(t, label)
	}
	strings := func(label string) []string {
		list := rapid.SliceOfN(rapid.String(), 0, 4).Draw(t, label)
		if len(list) == 0 {
			return nil
		}
		slices.Sort(list)
		return list
	}
	switch k {
	case KeyGroup:
		return &groupValue{rapid.Int32().Draw(t, "epoch"), rapid.Int64().Draw(t, "hash")}
	case KeyTargetEpoch:
		return &modern.TargetEpoch{Epoch: rapid.Int32().Draw(t, "epoch"), Timestamp: rapid.Int64().Draw(t, "time")}
	case KeyTarget:
		v := modern.Target(recordtest.Partitions(t, "target"))
		return &v
	case KeyCurrent:
		return &Current{rapid.Int32().Draw(t, "epoch"), rapid.Int32().Draw(t, "before"), MemberState(rapid.Int8().Draw(t, "state")), drawHeld(t, "assigned"), drawHeld(t, "revoking")}
	case KeyRegex:
		return &Resolved{strings("topics"), rapid.Int64().Draw(t, "version"), rapid.Int64().Draw(t, "time")}
	}
	s := &Subscription{InstanceID: some("instance"), RackID: some("rack"), ClientID: rapid.String().Draw(t, "client"), ClientHost: rapid.String().Draw(t, "host"),
		Topics: strings("topics"), Regex: rapid.String().Draw(t, "regex"), RebalanceTimeoutMillis: rapid.Int32().Draw(t, "rebalance"), Assignor: some("assignor")}
	if rapid.Bool().Draw(t, "classic") {
		s.Classic = &ClassicMember{SessionTimeoutMillis: rapid.Int32().Draw(t, "session")}
		for range rapid.IntRange(0, 3).Draw(t, "protocols") {
			s.Classic.Protocols = append(s.Classic.Protocols, ClassicProtocol{rapid.String().Draw(t, "name"), rapid.SliceOfN(rapid.Byte(), 1, 9).Draw(t, "metadata")})
		}
	}
	return s
}

func newGroup() recordtest.Group { return new(Group) }

// Goal: what is written is what is read, and a tombstone takes it away. Method: records of any content.
func TestRecordsAreReadAsWritten(t *testing.T) {
	recordtest.ReadAsWritten(t, []KeyType{KeyGroup, KeyMember, KeyTargetEpoch, KeyTarget, KeyCurrent, KeyRegex}, drawValue, newValue, newGroup)
}

// Goal: a damaged record is an error, and nothing worse. Method: any bytes.
func FuzzReplay(f *testing.F) {
	f.Add([]byte("\x00\x03\x00\x01g"), []byte("\x00\x00\x00\x00\x00\x07\x01\x00\x08\x00\x00\x00\x00\x00\x00\x00\x01"))
	f.Add([]byte("\x00\x08\x00\x01g\x00\x01m"), []byte("\x00\x00\x00\x00\x00\x05\x00\x00\x00\x04\x00\xff\xff\xff\xff\x0f"))
	f.Add([]byte("\x00\x05\x00\x01g\x00\x01m"), (&Subscription{Topics: []string{"a"}, Classic: &ClassicMember{}}).AppendTo(nil))
	recordtest.Fuzz(f, Known, newGroup)
}
