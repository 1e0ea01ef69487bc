package modern

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// The parts that several values have.

// Plain says where a partition is in a list that has nothing else of it.
func Plain(p TopicPartition) TopicPartition { return p }

// SameTopic returns how many partitions at the beginning of a list are of one topic. at says
// where a partition is in what the list has of it, as elsewhere.
func SameTopic[T any](list []T, at func(T) TopicPartition) int {
	topic := at(list[0]).Topic
	if n := slices.IndexFunc(list, func(p T) bool { return at(p).Topic != topic }); n >= 0 {
		return n
	}
	return len(list)
}

// CountTopics returns of how many topics the partitions of a list are.
func CountTopics[T any](list []T, at func(T) TopicPartition) (n int) {
	for ; len(list) > 0; n++ {
		list = list[SameTopic(list, at):]
	}
	return n
}

// AppendPartitions appends a topic and some of its partitions.
func AppendPartitions[T any](dst []byte, list []T, at func(T) TopicPartition) []byte {
	dst = kbin.AppendCompactArrayLen(kbin.AppendUuid(dst, at(list[0]).Topic), len(list))
	for _, p := range list {
		dst = kbin.AppendInt32(dst, at(p).Partition)
	}
	return dst
}

// AppendTopics appends a sorted list of partitions, topic by topic.
func AppendTopics(dst []byte, list []TopicPartition) []byte {
	dst = kbin.AppendCompactArrayLen(dst, CountTopics(list, Plain))
	for len(list) > 0 {
		n := SameTopic(list, Plain)
		dst, list = append(AppendPartitions(dst, list[:n], Plain), 0), list[n:]
	}
	return dst
}

// ReadTopics reads what AppendTopics appends. It is never nil.
func ReadTopics(r *kbin.Reader) []TopicPartition {
	list := []TopicPartition{}
	for range r.CompactArrayLen() {
		topic := meta.TopicID(r.Uuid())
		for range r.CompactArrayLen() {
			list = append(list, TopicPartition{Topic: topic, Partition: r.Int32()})
		}
		ReadTags(r, nil)
	}
	slices.SortFunc(list, TopicPartition.Compare)
	return list
}

// AppendStrings appends a list of strings.
func AppendStrings(dst []byte, list []string) []byte {
	dst = kbin.AppendCompactArrayLen(dst, len(list))
	for _, s := range list {
		dst = kbin.AppendCompactString(dst, s)
	}
	return dst
}

// AppendTagged appends a tagged field, whose number has been counted already.
func AppendTagged(dst []byte, tag uint32, value []byte) []byte {
	return append(kbin.AppendUvarint(kbin.AppendUvarint(dst, tag), uint32(len(value))), value...)
}

// AppendTaggedInt64 ends a struct that has but one tagged field. One with the default 0 is
// left out, as Kafka does.
func AppendTaggedInt64(dst []byte, tag uint32, v int64) []byte {
	if v == 0 {
		return append(dst, 0)
	}
	return AppendTagged(append(dst, 1), tag, kbin.AppendInt64(nil, v))
}

// ReadStrings reads what AppendStrings appends.
func ReadStrings(r *kbin.Reader) []string {
	n := r.CompactArrayLen()
	if n <= 0 {
		return nil
	}
	list := make([]string, n)
	for i := range list {
		list[i] = r.CompactString()
	}
	return list
}

// ReadTags reads the tagged fields at the end of a struct. visit gets a reader for the value
// of each; what it leaves is skipped.
func ReadTags(r *kbin.Reader, visit func(tag uint32, value *kbin.Reader)) {
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		tag, size := r.Uvarint(), r.Uvarint()
		value := kbin.Reader{Src: r.Span(int(size))}
		if visit != nil {
			visit(tag, &value)
		}
		if !value.Ok() {
			r.Span(-1) // fails
		}
	}
}
