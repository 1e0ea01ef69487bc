package crosscheck

import (
	"fmt"
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/record"
)

// Record is a record as a decoder has read it.
type Record struct {
	Offset, Timestamp      int64
	ProducerID             int64
	ProducerEpoch          int16
	LeaderEpoch            int32
	Control, Transactional bool
	Key, Value             contents
	Headers                uint32 // a checksum
}

// contents are bytes by their length, which is -1 for null, and their checksum.
type contents struct {
	Bytes    int
	Checksum uint32
}

func contentsOf(data []byte) contents {
	if data == nil {
		return contents{Bytes: -1}
	}
	return contents{len(data), crc32.ChecksumIEEE(data)}
}

func addHeader(sum uint32, key, value []byte) uint32 {
	return crc32.Update(sum, crc32.IEEETable, fmt.Appendf(nil, "%q %v", key, contentsOf(value)))
}

// DecodeOurs is a variable so that a test can plant a fault in the broker's codec.
var DecodeOurs = func(b record.Batch, scratch *record.Scratch) (all []Record, err error) {
	var r record.Reader
	if err := r.Reset(b, scratch); err != nil {
		return nil, err
	}
	for {
		rec, ok, err := r.Next()
		if !ok {
			return all, err
		}
		s := Record{
			Offset: r.Offset(), Timestamp: r.Timestamp(), ProducerID: b.ProducerID(), ProducerEpoch: b.ProducerEpoch(), LeaderEpoch: b.LeaderEpoch(),
			Control: b.Attributes().Control(), Transactional: b.Attributes().Transactional(), Key: contentsOf(rec.Key), Value: contentsOf(rec.Value),
		}
		for _, h := range rec.Headers {
			s.Headers = addHeader(s.Headers, h.Key, h.Value)
		}
		all = append(all, s)
	}
}

func (c *Checker) decodeTheirs(b []byte) (all []Record, err error) {
	opts := kgo.ProcessFetchPartitionOpts{KeepControlRecords: true, IsolationLevel: kgo.ReadUncommitted()}
	fetched, _ := kgo.ProcessFetchPartition(opts, &kmsg.FetchResponseTopicPartition{RecordBatches: b}, c.decompressor, nil)
	for _, r := range fetched.Records {
		s := Record{
			Offset: r.Offset, Timestamp: r.Timestamp.UnixMilli(), ProducerID: r.ProducerID, ProducerEpoch: r.ProducerEpoch, LeaderEpoch: r.LeaderEpoch,
			Control: r.Attrs.IsControl(), Transactional: r.Attrs.IsTransactional(), Key: contentsOf(r.Key), Value: contentsOf(r.Value),
		}
		for _, h := range r.Headers {
			s.Headers = addHeader(s.Headers, []byte(h.Key), h.Value)
		}
		all = append(all, s)
	}
	return all, fetched.Err
}
