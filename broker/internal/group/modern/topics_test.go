package modern

import (
	"encoding/binary"
	"testing"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: hashes are those of Kafka. Method: values that hash4j 0.22 gives for the same fields,
// as Kafka's Utils.computeTopicHash and computeGroupHash hand them over.
func TestHashes(t *testing.T) {
	ones := meta.TopicID{0x11, 0x11, 0x11, 0x11, 0x11, 0x11, 0x11, 0x11, 0x22, 0x22, 0x22, 0x22, 0x22, 0x22, 0x22, 0x22}
	foo := meta.TopicID{0x01, 0x23, 0x45, 0x67, 0x89, 0xab, 0xcd, 0xef, 0xfe, 0xdc, 0xba, 0x98, 0x76, 0x54, 0x32, 0x10}
	for _, c := range []struct {
		id    meta.TopicID
		name  string
		racks [][]string // of each partition
		want  uint64
	}{
		{foo, "foo", [][]string{{"rack1", "rack0"}, {"rack2", "rack1"}}, 4_231_092_367_357_902_416},
		{ones, "bar", [][]string{{}}, 8_733_119_781_167_439_863},
		{meta.TopicID{}, "empty", nil, 728_769_691_835_767_132},
		{foo, "foo", [][]string{{"r", "r"}}, 2_883_780_561_648_472_600},
		{foo, "foo", [][]string{{"\ue000", "\U0001f600"}}, 4_767_223_826_197_171_634},
		{foo, "té", [][]string{{"é"}}, 480_043_309_326_700_168},
	} {
		image, topic := &meta.Image{}, &meta.Topic{Name: c.name, ID: c.id}
		for _, racks := range c.racks {
			p := new(meta.Partition)
			for _, rack := range racks {
				id := int32(len(image.Brokers))
				image.Brokers = append(image.Brokers, &meta.Broker{ID: id, Rack: rack})
				p.Replicas = append(p.Replicas, id)
			}
			topic.Partitions = append(topic.Partitions, p)
		}
		if got := hashTopic(image, topic); got != c.want {
			t.Errorf("topic %s in %q: %d, want %d", c.name, c.racks, got, c.want)
		}
	}
	for _, c := range []struct {
		topics []uint64 // by name
		want   int64
	}{
		{nil, 0},
		{[]uint64{4_231_092_367_357_902_416}, -3_651_539_661_068_893_492},
		{[]uint64{8_733_119_781_167_439_863, 4_231_092_367_357_902_416}, -556_879_919_459_959_918},
		{[]uint64{123, 456}, 1_482_712_172_080_382_793},
	} {
		var b []byte
		for _, h := range c.topics {
			b = binary.LittleEndian.AppendUint64(b, h)
		}
		if got := hashTopics(b); got != c.want {
			t.Errorf("topics %d: %d, want %d", c.topics, got, c.want)
		}
	}
}
