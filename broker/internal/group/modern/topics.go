package modern

import (
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// Topics are the topics that there are. A group's hash stands for those to which its members
// subscribe: when it changes, they have changed so that another assignment may be due (KIP-1101).
// It is Kafka's own, bit by bit, or else every group would be assigned anew when its coordinator
// comes from there.
type Topics struct {
	Image *meta.Image
	// Checked is an image with which the group's topics have been compared before; nil if
	// that is not known.
	Checked *meta.Image
	// Hashes remembers what Hash has found, for Image.
	Hashes map[*meta.Topic]uint64
}

// Changed tells whether the topics to which a group subscribes have another hash than it knows.
// Those that are as they were are the same in both images.
func (t *Topics) Changed(hash int64, subscribed func() []string) bool {
	if t.Checked == t.Image {
		return false
	}
	names := subscribed()
	if t.Checked != nil && !slices.ContainsFunc(names, func(name string) bool { return t.Checked.Topic(name) != t.Image.Topic(name) }) {
		return false
	}
	return t.Hash(names) != hash
}

// Union returns each name of several lists once, in Java's order.
func Union(lists [][]string) []string {
	all := make(map[string]struct{}) // most lists are the same
	for _, list := range lists {
		for _, name := range list {
			all[name] = struct{}{}
		}
	}
	//lint:maporder names are unique, so the comparison is never a tie
	return slices.SortedFunc(maps.Keys(all), compareJava)
}

// Hash returns the hash of some topics, whose names are in the order of Union.
func (t *Topics) Hash(names []string) int64 {
	var b []byte
	for _, name := range names {
		topic := t.Image.Topic(name)
		if topic == nil {
			continue
		}
		h, ok := t.Hashes[topic]
		if !ok {
			h = hashTopic(t.Image, topic)
			t.Hashes[topic] = h
		}
		b = binary.LittleEndian.AppendUint64(b, h)
	}
	return hashTopics(b)
}

// hashTopics takes the hashes of topics, one behind the other.
func hashTopics(hashes []byte) int64 {
	if len(hashes) == 0 {
		return 0
	}
	return int64(xxh3.Hash(hashes))
}

// hashTopic hashes the fields as hash4j's streams have them: numbers begin with their lowest
// byte, and strings are UTF-16 with their length behind them.
func hashTopic(image *meta.Image, t *meta.Topic) uint64 {
	b := []byte{0} // the version of the hash
	b = binary.LittleEndian.AppendUint64(b, binary.BigEndian.Uint64(t.ID[:8]))
	b = binary.LittleEndian.AppendUint64(b, binary.BigEndian.Uint64(t.ID[8:]))
	b = appendJava(b, t.Name)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(t.Partitions)))
	for i, p := range t.Partitions {
		b = binary.LittleEndian.AppendUint32(b, uint32(i))
		for _, rack := range racks(image, p) {
			b = binary.LittleEndian.AppendUint32(b, uint32(len(utf16.Encode([]rune(rack)))))
			b = appendJava(b, rack)
		}
	}
	return xxh3.Hash(b)
}

func appendJava(b []byte, s string) []byte {
	units := utf16.Encode([]rune(s))
	for _, u := range units {
		b = binary.LittleEndian.AppendUint16(b, u)
	}
	return binary.LittleEndian.AppendUint32(b, uint32(len(units)))
}

// compareJava orders strings by UTF-16 units. That differs from the order of their bytes only
// for characters that need two.
func compareJava(a, b string) int {
	if strings.IndexFunc(a, isLong) < 0 && strings.IndexFunc(b, isLong) < 0 {
		return strings.Compare(a, b)
	}
	return slices.Compare(utf16.Encode([]rune(a)), utf16.Encode([]rune(b)))
}

func isLong(r rune) bool { return r > 0xffff }

// racks are those of a partition's replicas, where they are known, sorted as Java sorts.
func racks(image *meta.Image, p *meta.Partition) (list []string) {
	for _, id := range p.Replicas {
		if b := image.Broker(id); b != nil && b.Rack != "" {
			list = append(list, b.Rack)
		}
	}
	slices.SortFunc(list, compareJava)
	return list
}
