// Package crosscheck decodes a sample of the simulator's final read a second time, with franz-go. The simulated clients
// share the broker's codecs, so that a fault which is the same in encoder and decoder would go unnoticed by them, and
// break every other client.
//
// The sample depends only on what has been read, and nothing here changes a run.
package crosscheck

import (
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Checker is that of one reader. It implements client.CrossChecker.
type Checker struct {
	disagree           func(text string)
	responses, batches Sampler
	kinds              []record.Attributes // of the batches so far
	scratch            record.Scratch
	decompressor       kgo.Decompressor
}

// New returns a checker that calls disagree with each difference.
func New(disagree func(text string)) *Checker {
	return &Checker{disagree: disagree, decompressor: kgo.DefaultDecompressor()}
}

// Sampler takes the first bytes of a stream, and from then on a share of them.
type Sampler struct{ debt int64 }

const (
	// sampleFirst is how many bytes are all checked, and sampleOneIn the share of the later ones.
	sampleFirst = 32 << 10
	sampleOneIn = 1024
)

// Takes reports whether the next bytes of the stream belong to the sample.
func (s *Sampler) Takes(bytes int) bool {
	s.debt -= int64(bytes)
	if s.debt >= sampleFirst*sampleOneIn {
		return false
	}
	s.debt += int64(bytes) * sampleOneIn
	return true
}

// Response checks a Fetch response, whose body begins at an offset of its frame, against what the broker's codec has read.
func (c *Checker) Response(ours *wire.FetchResponse, frame *edge.Buffer, bodyAt int) {
	if !c.responses.Takes(frame.Len()) {
		return
	}
	theirs := kmsg.NewPtrFetchResponse()
	theirs.Version = ours.Version
	if err := theirs.ReadFrom(join(frame)[bodyAt:]); err != nil {
		c.disagree(fmt.Sprintf("franz-go cannot decode a Fetch response of version %d: %v", ours.Version, err))
		return
	}
	if a, b := summarizeOurs(ours), summarizeTheirs(theirs); !slices.Equal(a, b) {
		c.disagree(fmt.Sprintf("the broker's codec reads a Fetch response as %.300s, and franz-go as %.300s", fmt.Sprintf("%+v", a), fmt.Sprintf("%+v", b)))
	}
}

// join copies a frame's pieces together. Buffer.Bytes would change the frame under its reader.
func join(frame *edge.Buffer) []byte {
	head, body, at := frame.Pieces()
	whole, from := make([]byte, 0, frame.Len()), int32(0)
	for i := range body {
		whole = append(whole, head[from:at[i]]...)
		whole = append(whole, body[i].Bytes()...)
		from = at[i]
	}
	return append(whole, head[from:]...)
}

// partitionSummary is what a reader uses of one partition of a response.
type partitionSummary struct {
	Topic                       string
	TopicID                     [16]byte
	Partition, Session, Replica int32
	ResponseError, Error        int16
	Start, Stable, End          int64
	Records                     uint32 // a checksum
}

func summarizeOurs(r *wire.FetchResponse) (all []partitionSummary) {
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			var records uint32
			for i := range p.Slices {
				records = crc32.Update(records, crc32.IEEETable, p.Slices[i].Bytes())
			}
			all = append(all, partitionSummary{
				Topic: t.Topic, TopicID: t.TopicID, Partition: p.Partition, Session: r.SessionID, Replica: p.PreferredReadReplica,
				ResponseError: r.ErrorCode, Error: p.ErrorCode, Start: p.LogStartOffset, Stable: p.LastStableOffset, End: p.HighWatermark,
				Records: records,
			})
		}
	}
	return all
}

func summarizeTheirs(r *kmsg.FetchResponse) (all []partitionSummary) {
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			all = append(all, partitionSummary{
				Topic: t.Topic, TopicID: t.TopicID, Partition: p.Partition, Session: r.SessionID, Replica: p.PreferredReadReplica,
				ResponseError: r.ErrorCode, Error: p.ErrorCode, Start: p.LogStartOffset, Stable: p.LastStableOffset, End: p.HighWatermark,
				Records: crc32.ChecksumIEEE(p.RecordBatches),
			})
		}
	}
	return all
}

// Batch checks a batch whose checksum the broker's codec accepts. The first of each kind is always checked: each codec
// of compression, transactional batches and markers.
func (c *Checker) Batch(b record.Batch) {
	known := slices.Contains(c.kinds, b.Attributes())
	if !known {
		c.kinds = append(c.kinds, b.Attributes())
	}
	if taken := c.batches.Takes(len(b)); known && !taken || b.BaseOffset() < 0 {
		return
	}
	ours, err := DecodeOurs(b, &c.scratch)
	if err != nil {
		return // the reader reports that
	}
	theirs, err := c.decodeTheirs(b)
	switch {
	case err != nil:
		c.disagree(fmt.Sprintf("franz-go cannot decode the batch at offset %d: %v", b.BaseOffset(), err))
	case len(ours) != len(theirs):
		c.disagree(fmt.Sprintf("the broker's codec finds %d records in the batch at offset %d, and franz-go %d", len(ours), b.BaseOffset(), len(theirs)))
	default:
		for i := range ours {
			if a, b := &ours[i], &theirs[i]; *a != *b {
				c.disagree(fmt.Sprintf("the broker's codec reads a record as %+v, and franz-go as %+v", *a, *b))
				return
			}
		}
	}
}
