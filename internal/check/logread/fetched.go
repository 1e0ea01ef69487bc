package logread

import (
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Fetched is a leader's response for one partition. Its batches may reach beyond both ends of the range.
type Fetched struct {
	Range
	Response      *kmsg.FetchResponseTopicPartition
	Leader, Epoch int32
	SentAt        time.Time // of the request
	reader        *Reader
}

// Records decodes the records within the range, including the markers of transactions.
func (f *Fetched) Records() (records []*kgo.Record, next int64, err error) {
	options := kgo.ProcessFetchPartitionOpts{Offset: f.Next, Topic: f.reader.Topic, Partition: f.Partition, KeepControlRecords: true}
	if f.reader.Committed {
		options.IsolationLevel = kgo.ReadCommitted()
	}
	codecs := &decompressor{Decompressor: kgo.DefaultDecompressor()}
	defer codecs.close()
	decoded, next := kgo.ProcessFetchPartition(options, f.Response, codecs, nil)
	return slices.DeleteFunc(decoded.Records, func(r *kgo.Record) bool { return r.Offset >= f.End }), next, decoded.Err
}

// decompressor avoids franz-go's zstd decoder, whose finalizer crashes the process if a synctest bubble has created it.
type decompressor struct {
	kgo.Decompressor
	zstd *zstd.Decoder
}

func (d *decompressor) Decompress(src []byte, codec kgo.CompressionCodecType) (data []byte, err error) {
	if codec != kgo.CodecZstd {
		return d.Decompressor.Decompress(src, codec)
	}
	if d.zstd == nil {
		if d.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true)); err != nil {
			return nil, err
		}
	}
	return d.zstd.DecodeAll(src, nil)
}

func (d *decompressor) close() {
	if d.zstd != nil {
		d.zstd.Close()
	}
}
