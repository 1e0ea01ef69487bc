package kafka

import (
	"context"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"

	"github.com/grafana/sobek"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.k6.io/k6/js/promises"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	"github.com/windtunnel/windtunnel/linearizability"
)

// Generated is what became of generated records; latencies are milliseconds from
// the intended send.
type Generated struct {
	Acked  int64   `js:"acked"`
	Failed int64   `js:"failed"`
	Max    float64 `js:"max"`
	First  string  `js:"error"` // what the first failed record was told
}

// reportEvery is how often generated records give k6 a sample.
const reportEvery = 100 * time.Millisecond

// Generate makes {n, size, rate} records in Go, each due at its own time, and
// returns when the fate of all is known. A record that had to wait for its turn
// has waited: its latency counts from when it was due.
func (p *Producer) Generate(config sobek.Value) (*Generated, error) {
	l, err := p.load(config)
	if err != nil {
		return nil, err
	}
	return p.generate(p.i.vu.Context(), l)
}

// GenerateAsync is Generate as a promise.
func (p *Producer) GenerateAsync(config sobek.Value) (*sobek.Promise, error) {
	l, err := p.load(config)
	if err != nil {
		return nil, err
	}
	promise, resolve, reject := promises.New(p.i.vu)
	go func() {
		g, err := p.generate(p.i.vu.Context(), l)
		if err != nil {
			reject(err)
			return
		}
		resolve(g)
	}()
	return promise, nil
}

// stream numbers records that are sent in order. The calls of generate on one client take turns with its streams.
type stream struct {
	number uint32
	sent   uint64
}

// streamsMax is how many get a number. The records of later ones are checked as those of produce are.
const streamsMax = 1 << 23

func (c *client) takeStream(all *clients) *stream {
	c.mu.Lock()
	defer c.mu.Unlock()
	if last := len(c.idle) - 1; last >= 0 {
		s := c.idle[last]
		c.idle = c.idle[:last]
		return s
	}
	return &stream{number: all.streams.Add(1)}
}

func (c *client) returnStream(s *stream) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, s)
}

// generation is a generate call in progress.
type generation struct {
	*load
	p      *Producer
	to     *destination
	stream *stream // nil if the records get no id
	random *rand.Rand
	values sync.Pool
	group  sync.WaitGroup

	mu    sync.Mutex
	part  batch // since the last sample
	total Generated
}

func (p *Producer) generate(ctx context.Context, l *load) (*Generated, error) {
	cl, err := p.i.connect(ctx, p.client)
	if err != nil {
		p.failUnsent(1, l.Topic, err)
		return nil, err
	}
	g := &generation{load: l, p: p, random: rand.New(rand.NewPCG(rand.Uint64(), 0))}
	s := p.client.takeStream(p.i.root.clients)
	defer p.client.returnStream(s)
	if l.Size >= audit.StampBytes && s.number < streamsMax {
		g.stream = s
	}
	g.to = p.destination(ctx, l.Topic, g.stream != nil)
	filler := make([]byte, l.Size, l.Size+keyBytesMax)
	if l.Compressibility == nil {
		loadgen.FillRandom(filler, g.random)
	}
	g.values.New = func() any { return new(append(make([]byte, 0, cap(filler)), filler...)) }
	g.send(ctx, cl)
	return &g.total, nil
}

func (g *generation) send(ctx context.Context, cl *kgo.Client) {
	begin := time.Now()
	pacer := loadgen.Pacer{Clock: loadgen.Since(begin)}
	if g.ramp != nil {
		pacer.Schedule = g.ramp
	}
	var reported time.Duration
	trial, cancel := g.p.trial(ctx)
	for tick := range pacer.Until(ctx, func() time.Duration { return g.endBefore(pacer.Next) }) {
		if tick.Now-reported >= reportEvery {
			g.sample()
			reported = tick.Now
			context.AfterFunc(trial, cancel) // the records until now keep theirs
			trial, cancel = g.p.trial(ctx)
		}
		g.produce(trial, cl, begin.Add(tick.Due))
	}
	defer cancel()
	g.group.Wait()
	g.sample()
	if overdue := min(pacer.Overdue(time.Since(begin)-overdueAfter), g.N-pacer.Next); overdue > 0 {
		g.p.failUnsent(overdue, g.Topic, errOverdue)
	}
}

// endBefore ends the load at once if a record would be one too many.
func (g *generation) endBefore(record int64) time.Duration {
	if record >= g.N {
		return 0
	}
	return g.end()
}

// keyBytesMax is the length of the longest key.
const keyBytesMax = 24

func (g *generation) produce(trial context.Context, cl *kgo.Client, due time.Time) {
	buffer := g.values.Get().(*[]byte)
	value := *buffer
	r := &kgo.Record{Topic: g.Topic, Partition: anyPartition, Value: value}
	if g.Keys > 0 {
		r.Key = strconv.AppendInt(append(value[len(value):], "key-"...), g.keys(0, g.random), 10)
	}
	if g.Compressibility != nil {
		loadgen.FillRandom(value[:int(float64(len(value))*(1-*g.Compressibility))], g.random)
	}
	var id audit.ID
	if g.stream != nil {
		g.stream.sent++
		id = linearizability.NewBatchID(g.stream.number, g.stream.sent)
	}
	audit.Stamp(value, due, g.p.i.root.run.recorder.Generator(), id)
	g.group.Add(1)
	cl.Produce(trial, r, func(r *kgo.Record, err error) {
		outcome := g.to.record(r, id, due, err)
		g.mu.Lock()
		g.part.add(r, &outcome)
		if err != nil && g.total.First == "" {
			g.total.First = outcome.Err.Error()
		}
		g.mu.Unlock()
		g.values.Put(buffer)
		g.group.Done()
	})
}

// sample gives k6 what came since the last one, as one batch.
func (g *generation) sample() {
	g.mu.Lock()
	part := g.part
	g.part = batch{}
	g.total.Acked += int64(part.messages)
	g.total.Failed += int64(part.errors)
	g.total.Max = max(g.total.Max, milliseconds(part.longest))
	g.mu.Unlock()
	g.p.report(&part, g.Topic)
}
