package share

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: no request in an open session ends the broker, whatever its numbers are. Method: members that
// speak with the extremes of each field, beside records that are there.
func TestExtremeNumbers(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 3))
		w := newWorld()
		epoch := int32(0)
		w.answered = func(_ conn.RequestID, resp kmsg.Response) {
			if resp, ok := resp.(*kmsg.ShareFetchResponse); ok && resp.ErrorCode != errcode.None {
				epoch = 0
			}
		}
		w.apply(func(im *meta.Image) {
			im.GroupConfigs = []meta.ResourceConfig{{Resource: "g", Values: []meta.ConfigValue{{Name: "share.auto.offset.reset", Value: "earliest"}}}}
		})
		number := func() int64 {
			return []int64{math.MinInt64, math.MinInt32, -2, -1, 0, 1, 2, 3, 5, 8, 500, math.MaxInt32, math.MaxInt64 - 1, math.MaxInt64}[r.IntN(14)]
		}
		for range 60 {
			w.produce(0, 1+r.IntN(9), -1, "")
			first := number()
			types := make([]int8, r.IntN(4))
			for i := range types {
				types[i] = int8(r.IntN(7) - 1)
			}
			last := first + int64(len(types)) - 1
			if r.IntN(2) == 0 {
				last = number()
			}
			req := kmsg.NewPtrShareFetchRequest()
			req.SetVersion(int16(1 + r.IntN(2)))
			req.GroupID, req.MemberID, req.ShareSessionEpoch = kmsg.StringPtr("g"), kmsg.StringPtr("m"), epoch
			req.MaxWaitMillis, req.MinBytes, req.MaxBytes = int32(number()), int32(number()), int32(number())
			req.MaxRecords, req.BatchSize, req.ShareAcquireMode, req.IsRenewAck = int32(number()), int32(number()), int8(r.IntN(2)), r.IntN(8) == 0
			p := kmsg.ShareFetchRequestTopicPartition{Partition: []int32{0, 0, 0, 1, -1, math.MaxInt32, math.MinInt32}[r.IntN(7)]}
			if epoch > 0 && r.IntN(3) > 0 {
				p.AcknowledgementBatches = append(p.AcknowledgementBatches, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{FirstOffset: first, LastOffset: last, AcknowledgeTypes: types})
			}
			req.Topics = []kmsg.ShareFetchRequestTopic{{TopicID: meta.TopicID{7}, Partitions: []kmsg.ShareFetchRequestTopicPartition{p}}}
			epoch++
			w.send(req, edge.ConnID(1), "alice")
			w.advance(time.Duration(r.IntN(20)) * time.Second)
		}
	}
}
