package meta

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
)

// Goal: directories survive the codec and a snapshot, follow their replicas through a reassignment, and are stored only in records that
// every release reads.
func TestDirectories(t *testing.T) {
	topic, a, b := TopicID{1}, DirectoryID{1}, DirectoryID{2}
	encoded := AppendRecords(nil, []Record{
		&RegisterBrokerRecord{BrokerID: 1, Features: []config.Feature{{Name: "f", Max: 1}}, Directories: []DirectoryID{a}},
		&TopicRecord{Name: "t", TopicID: topic},
		&PartitionRecord{TopicID: topic, Partition: Partition{Replicas: []int32{1, 2}}},
		&ReplicaDirectoryRecord{TopicID: topic, BrokerID: 1, Directory: b},
		&ReplicaDirectoryRecord{TopicID: topic, BrokerID: 3, Directory: b},      // no replica
		&ReplicaDirectoryRecord{TopicID: TopicID{2}, BrokerID: 1, Directory: b}, // no topic
	})
	records, err := DecodeRecords(encoded)
	if err != nil {
		t.Fatal(err)
	}
	image := Empty().Apply(records, 1, 1)
	p := image.Partition("t", 0)
	isTyped := len(image.BrokerConfigs) == 0 && len(image.Broker(1).Features) == 1
	if !image.InOfflineDirectory(p, 1) || image.InOfflineDirectory(p, 2) || !isTyped {
		t.Errorf("partition %+v, broker %+v, properties %v", p, image.Broker(1), image.BrokerConfigs)
	}
	if again, err := DecodeImage(image.AppendTo(nil)); err != nil || !again.Equal(image) {
		t.Errorf("the snapshot differs: %v", err)
	}
	for _, r := range image.Records() {
		if r.recordType() > typeRemoveDelegationToken {
			t.Errorf("release 483e1fa6 cannot read a %T", r)
		}
	}
	moved := p.Merge(&PartitionChangeRecord{Replicas: []int32{3, 1}})
	back := moved.Merge(&PartitionChangeRecord{Replicas: []int32{3}}).Merge(&PartitionChangeRecord{Replicas: []int32{3, 1}})
	if !slices.Equal(moved.Directories, []DirectoryID{{}, b}) || back.Directories != nil {
		t.Errorf("after a reassignment %v, and after a return %v", moved.Directories, back.Directories)
	}
}
