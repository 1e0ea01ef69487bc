package real

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// sharer is a member of a share group (KIP-932), with what it and the brokers say to each other.
type sharer struct {
	*workload
	group  *scenarios.Consumer
	reader *reader
	random *rand.Rand

	mu       sync.Mutex
	sessions map[int32]*shareSession // by broker
}

// shareSession is one with a broker, since a request of epoch 0.
type shareSession struct {
	number     uint64
	partitions map[lin.Partition]bool
}

func (w *workload) newSharer(group *scenarios.Consumer, r *reader) *sharer {
	return &sharer{workload: w, group: group, reader: r, random: rand.New(rand.NewPCG(w.seed, 1<<32|uint64(r.number))), sessions: map[int32]*shareSession{}}
}

func (s *sharer) join(name string, opts ...kgo.Opt) (*kgo.Client, error) {
	return s.client(name, append(opts, kgo.Dialer(listen(s, s.net.dialer(name), s.brokers)))...)
}

func shareOptions(group *scenarios.Consumer) []kgo.Opt {
	s := &group.Settings
	opts := []kgo.Opt{
		kgo.ClientID(group.ClientID()), kgo.ShareGroup(group.Group), kgo.ConsumeTopics(group.Topics...), kgo.Rack(s.ClientRack),
		kgo.ShareMaxRecords(int32(s.MaxPollRecords)), kgo.MetadataMaxAge(metadataAge(&s.Common)),
		kgo.FetchMaxWait(time.Duration(s.FetchMaxWaitMillis) * time.Millisecond),
		kgo.RequestTimeoutOverhead(time.Duration(s.RequestTimeoutMillis) * time.Millisecond),
	}
	if s.AcquireMode == clientconfig.AcquireLimit {
		opts = append(opts, kgo.ShareMaxRecordsStrict())
	}
	return opts
}

// acknowledge says what has become of the records of a poll. The client sends it along with what it
// asks next.
func (s *sharer) acknowledge(_ context.Context, _ *kgo.Client, fetches kgo.Fetches) error {
	fetches.EachRecord(func(r *kgo.Record) {
		switch at := scenarios.PPM(s.random.Int64N(1_000_000)); {
		case at < s.group.Release:
			r.Ack(kgo.AckRelease)
		case at < s.group.Release+s.group.Reject:
			r.Ack(kgo.AckReject)
		default:
			r.Ack(kgo.AckAccept)
		}
	})
	return nil
}

// renew says in time that the member needs the records of a poll for longer (KIP-1222).
func (s *sharer) renew(ctx context.Context, cl *kgo.Client, fetches kgo.Fetches) {
	lock := time.Duration(s.scenario.ShareGroup(s.group.Group).RecordLockDurationMillis) * time.Millisecond
	for records := fetches.Records(); len(records) > 0 && sleep(ctx, lock/2); {
		cl.MarkAcks(kgo.AckRenew, records...)
	}
}

// word is what a member says of consecutive records; kind is the wire's.
type word struct {
	at          lin.Partition
	first, last int64
	kind        int8
}

// shareRequest is one in a session.
type shareRequest struct {
	*sharer
	broker     int32
	session    uint64
	asked      time.Duration
	words      []word
	partitions []lin.Partition // of which the answer may bring records
}

// asks implements ear.
func (s *sharer) asks(broker int32, req kmsg.Request) (answered func(kmsg.Response), lost func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := &shareRequest{sharer: s, broker: broker, asked: s.recorder.now()}
	switch req := req.(type) {
	case *kmsg.ShareFetchRequest:
		if s.sessions[broker] == nil || req.ShareSessionEpoch == 0 {
			s.sessions[broker] = &shareSession{s.recorder.moment(), map[lin.Partition]bool{}}
		}
		r.fetches(s.sessions[broker], req)
	case *kmsg.ShareAcknowledgeRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				for _, b := range p.AcknowledgementBatches {
					r.says(lin.Partition{Topic: s.ids[t.TopicID], Index: p.Partition}, b.FirstOffset, b.LastOffset, b.AcknowledgeTypes)
				}
			}
		}
	}
	if now := s.sessions[broker]; now != nil {
		r.session = now.number
	}
	s.recorder.acknowledging(r)
	return r.answered, func() { s.recorder.unanswered(r) }
}

func (r *shareRequest) fetches(in *shareSession, req *kmsg.ShareFetchRequest) {
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			at := lin.Partition{Topic: r.ids[t.TopicID], Index: p.Partition}
			in.partitions[at] = true
			for _, b := range p.AcknowledgementBatches {
				r.says(at, b.FirstOffset, b.LastOffset, b.AcknowledgeTypes)
			}
		}
	}
	for _, t := range req.ForgottenTopicsData {
		for _, p := range t.Partitions {
			delete(in.partitions, lin.Partition{Topic: r.ids[t.TopicID], Index: p})
		}
	}
	for at := range in.partitions {
		r.partitions = append(r.partitions, at)
	}
}

// says notes acknowledgements: one kind for all of the records, or one for each.
func (r *shareRequest) says(at lin.Partition, first, last int64, kinds []int8) {
	if len(kinds) == 1 {
		r.words = append(r.words, word{at, first, last, kinds[0]})
		return
	}
	for i, kind := range kinds {
		r.words = append(r.words, word{at, first + int64(i), first + int64(i), kind})
	}
}

// answered takes in the broker's answer: its word about each acknowledgement, and what the member
// holds from now on.
func (r *shareRequest) answered(resp kmsg.Response) {
	a := &shareAnswer{shareRequest: r, codes: map[lin.Partition]int16{}}
	switch resp := resp.(type) {
	case *kmsg.ShareFetchResponse:
		a.code = resp.ErrorCode
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				at := lin.Partition{Topic: r.ids[t.TopicID], Index: p.Partition}
				a.codes[at] = p.AcknowledgeErrorCode
				for _, x := range p.AcquiredRecords {
					a.acquired = append(a.acquired, acquired{at, x.FirstOffset, x.LastOffset, x.DeliveryCount})
				}
			}
		}
	case *kmsg.ShareAcknowledgeResponse:
		a.code = resp.ErrorCode
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				a.codes[lin.Partition{Topic: r.ids[t.TopicID], Index: p.Partition}] = p.ErrorCode
			}
		}
	}
	r.recorder.shareAnswered(a)
}

// shareAnswer is what a broker says in a session.
type shareAnswer struct {
	*shareRequest
	code     int16
	codes    map[lin.Partition]int16 // about acknowledgements
	acquired []acquired
}

// acquired are consecutive records that a member is given.
type acquired struct {
	at          lin.Partition
	first, last int64
	count       int16 // how often they have been delivered
}

// done tells whether share groups have nothing left to do, as their brokers say.
func (w *workload) done(ctx context.Context, cl *kgo.Client) error {
	left := int64(0)
	for g := range w.scenario.Workload.Consumers {
		group := &w.scenario.Workload.Consumers[g]
		if !group.Share || group.StopAt > 0 {
			continue
		}
		described, err := kadm.NewClient(cl).DescribeShareGroupOffsets(ctx, group.Group)
		if err = errors.Join(err, described.Error()); err != nil {
			return fmt.Errorf("describe the offsets of %s: %w", group.Group, err)
		}
		for _, topic := range described[group.Group].Offsets {
			for _, p := range topic {
				if p.Err != nil || p.Lag < 0 {
					return fmt.Errorf("the lag of %s in %s-%d is unknown", group.Group, p.Topic, p.Partition)
				}
				left += p.Lag
			}
		}
	}
	if left > 0 {
		return fmt.Errorf("share groups have not acknowledged %d records", left)
	}
	return nil
}
