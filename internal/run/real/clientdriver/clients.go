package clientdriver

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Producer is a library's producer.
type Producer struct {
	client
	window chan struct{} // holds a token for each send that has not returned in the driver
}

// sendsAheadMax bounds the sends that wait in the pipe. When the library's send blocks,
// Send does so that many records later.
const sendsAheadMax = 16

// NewProducer constructs a producer of byte arrays.
func (d *Driver) NewProducer(ctx context.Context, properties []Property) (*Producer, error) {
	c, err := d.open(ctx, "producer", properties)
	return &Producer{c, make(chan struct{}, sendsAheadMax)}, err
}

// Send sends a record to the partition that it names. done is called once, with the offset
// or with the exception of the callback or of send itself; it must not wait for the driver.
func (p *Producer) Send(r *kgo.Record, done func(offset int64, err error)) {
	args := []string{r.Topic, strconv.Itoa(int(r.Partition)), encode(r.Key), encode(r.Value)}
	for _, h := range r.Headers {
		args = append(args, encode([]byte(h.Key)), encode(h.Value))
	}
	p.window <- struct{}{}
	returned := sync.OnceFunc(func() { <-p.window })
	p.start(&call{
		reply: func(string, *fields) { returned() },
		end: func(f *fields, err error) {
			returned()
			if err != nil {
				done(-1, err)
			} else if offset := f.number(); f.bad {
				done(-1, ErrEnded)
			} else {
				done(offset, nil)
			}
		},
	}, "send", args...)
}

// Flush waits until every record has been acknowledged or has failed.
func (p *Producer) Flush(ctx context.Context) error { return p.do(ctx, nil, "flush") }

// InitTransactions fences earlier producers of the transactional id.
func (p *Producer) InitTransactions(ctx context.Context) error { return p.do(ctx, nil, "init") }

// BeginTransaction opens a transaction.
func (p *Producer) BeginTransaction(ctx context.Context) error { return p.do(ctx, nil, "begin") }

// CommitTransaction commits the open transaction.
func (p *Producer) CommitTransaction(ctx context.Context) error { return p.do(ctx, nil, "commit") }

// AbortTransaction aborts it.
func (p *Producer) AbortTransaction(ctx context.Context) error { return p.do(ctx, nil, "abort") }

// Consumer is a library's member of a group.
type Consumer struct{ client }

// NewConsumer constructs a consumer of byte arrays and subscribes it to topics.
func (d *Driver) NewConsumer(ctx context.Context, properties []Property, topics []string) (*Consumer, error) {
	c, err := d.open(ctx, "consumer", properties)
	if err == nil {
		err = c.do(ctx, nil, "subscribe", topics...)
	}
	return &Consumer{c}, err
}

// Polled is what happened during one poll, in the order of the fields. A rebalance after the first record begins another Polled.
type Polled struct {
	Moved       map[string][]int32 // partitions that were assigned, revoked or lost
	Generations []int32            // in which the consumer received an assignment
	Records     []*kgo.Record
	Positions   []Position // after the records; they also move past markers and aborted records
}

// Position is the offset at which a consumer continues.
type Position struct {
	Topic     string
	Partition int32
	Offset    int64
}

// Poll calls poll. Rebalances that came before an exception are returned with it.
func (c *Consumer) Poll(ctx context.Context, timeout time.Duration) ([]Polled, error) {
	var all poll
	err := c.do(ctx, all.add, "poll", strconv.FormatInt(timeout.Milliseconds(), 10))
	if ctx.Err() != nil {
		return nil, ctx.Err() // replies may still be arriving
	}
	return all, err
}

// poll collects the replies to one poll.
type poll []Polled

func (all *poll) add(kind string, f *fields) {
	if n := len(*all); n == 0 || kind == "moved" && len((*all)[n-1].Records) > 0 {
		*all = append(*all, Polled{Moved: map[string][]int32{}})
	}
	p := &(*all)[len(*all)-1]
	switch kind {
	case "moved":
		topic := f.text()
		p.Moved[topic] = append(p.Moved[topic], int32(f.number()))
	case "generation":
		p.Generations = append(p.Generations, int32(f.number()))
	case "position":
		p.Positions = append(p.Positions, Position{f.text(), int32(f.number()), f.number()})
	case "record":
		r := &kgo.Record{Topic: f.text(), Partition: int32(f.number()), Offset: f.number(), Key: f.bytes(), Value: f.bytes()}
		for len(f.rest) > 0 {
			r.Headers = append(r.Headers, kgo.RecordHeader{Key: string(f.bytes()), Value: f.bytes()})
		}
		p.Records = append(p.Records, r)
	default:
		f.bad = true
	}
}

// CommitSync commits the positions of the last poll.
func (c *Consumer) CommitSync(ctx context.Context) error { return c.do(ctx, nil, "commitSync") }
