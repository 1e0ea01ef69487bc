package persister

import (
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// Key names a share-partition: a partition as one group reads it.
type Key struct {
	Group     string
	Topic     meta.TopicID
	Partition int32
}

// String is the key by which FindCoordinator knows a share-partition: group:topicId:partition,
// the id as Kafka writes it.
func (k Key) String() string {
	return k.Group + ":" + base64.RawURLEncoding.EncodeToString(k.Topic[:]) + ":" + strconv.Itoa(int(k.Partition))
}

// Coordinator returns the broker that keeps the state of a share-partition, or meta.NoLeader.
func (k Key) Coordinator(image *meta.Image) int32 {
	topic := image.Topic(meta.ShareStateTopic)
	if topic == nil {
		return meta.NoLeader
	}
	return topic.Partitions[meta.CoordinatorPartition(k.String(), len(topic.Partitions))].Leader
}

// ParseKey reads what String has written. A group's name may have colons, too.
func ParseKey(s string) (Key, error) {
	at := strings.LastIndexByte(s, ':')
	before := strings.LastIndexByte(s[:max(at, 0)], ':')
	if before < 0 || strings.TrimSpace(s[:before]) == "" {
		return Key{}, fmt.Errorf("%q is not group:topicId:partition", s)
	}
	id, err := base64.RawURLEncoding.DecodeString(s[before+1 : at])
	if err != nil || len(id) != len(meta.TopicID{}) {
		return Key{}, fmt.Errorf("%q has no topic id", s)
	}
	index, err := strconv.ParseInt(s[at+1:], 10, 32)
	if err != nil {
		return Key{}, fmt.Errorf("%q has no partition", s)
	}
	return Key{Group: s[:before], Topic: meta.TopicID(id), Partition: int32(index)}, nil
}
