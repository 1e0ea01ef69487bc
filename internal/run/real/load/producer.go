package load

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// producer is the application of one of the scenario's producers.
type producer struct {
	*Sender
	*Workload
	spec   ProducerSpec
	index  int // within its group
	life   *life
	client Producer
	txn    *Transaction // nil: there is none
	done   atomic.Bool  // its load is over, and every record has its outcome
	// firstSent is called when it has nothing more to send while the clock is held.
	firstSent func()
}

// sendsFirst reports whether the producer has a record that is due at time zero. It sends that one before the user's
// program starts, which so finds a topic that is not empty, as a new deployment does.
func (p *producer) sendsFirst() bool { return p.group.StartAt == 0 && p.index == 0 }

// schedule is that of all producers of the entry together.
func (p *producer) schedule() *loadgen.Ramp {
	perSecond := func(r spec.Rate) float64 { return float64(r.Count) / max(r.Per, 1).Seconds() }
	var stages []loadgen.Stage
	for _, stage := range p.group.Stages() {
		stages = append(stages, loadgen.Stage{Duration: stage.Duration, Target: perSecond(stage.Target)})
	}
	return loadgen.NewRamp(perSecond(p.group.Rate()), stages...)
}

// run sends until the load is over and waits for the fate of all.
func (p *producer) run(ctx context.Context) {
	from, to := p.group.StartAt, p.Plan.LoadEnd(p.group)
	defer p.lives.leave(p.spec.Name)
	defer p.Wait()
	if !p.sendsFirst() {
		p.firstSent()
		p.Journal.AwaitRelease(ctx)
	}
	defer p.firstSent()
	if !wait.Sleep(ctx, from-p.Journal.Now()) {
		return
	}
	for since := from; since < to && ctx.Err() == nil; since = p.Journal.Now() {
		life, end := context.WithCancel(ctx)
		stop := context.AfterFunc(p.life.stopping, end)
		p.load(life, from, since, to)
		end()
		if stop() { // it was neither killed nor restarted
			p.end()
			return
		}
		if p.life.Err() == nil {
			p.shutDown()
		}
		p.txn = nil
		waiting, end := wait.WithTimeout(ctx, to-p.Journal.Now()) // there may be no other
		err := p.connect(waiting)
		if end(); err != nil {
			p.Journal.CallFailed("produce", err)
			return
		}
	}
}

// shutDown ends the process once every record has its outcome.
func (p *producer) shutDown() {
	p.end()
	p.Wait()
	p.client.Close()
	p.lives.leave(p.spec.Name)
}

// connect gives the producer a process, once there may be one, with a client that ends with it.
func (p *producer) connect(ctx context.Context) (err error) {
	p.life = p.lives.begin(ctx, p.spec.Name)
	p.client, err = p.library.NewProducer(p.life, p.spec)
	return err
}

// load is what one process sends. Records that are due before it began are lost with the one before.
func (p *producer) load(ctx context.Context, from, since, to time.Duration) {
	switch keys := p.group.Load.(type) {
	case *spec.ConstantVUs:
		p.closed(ctx, to)
	case *spec.SharedIterations:
		share := keys.Records / p.group.Count
		for p.sent < share && ctx.Err() == nil && p.Journal.Now() < to {
			p.send(ctx, p.Journal.Now())
		}
	default:
		p.open(ctx, from, since, to)
	}
}

// open sends each record when it is due, whatever became of those before.
func (p *producer) open(ctx context.Context, from, since, to time.Duration) {
	pacer := loadgen.Pacer{Clock: producerClock{p}, Start: from, Schedule: p.schedule(), Next: int64(p.index), Senders: p.group.Count}
	pacer.Skip(since)
	for tick := range pacer.Until(ctx, loadgen.At(to)) {
		p.send(ctx, tick.Due)
	}
}

// producerClock is the journal's clock for a producer, which ends its transaction on time while it waits.
type producerClock struct{ *producer }

// Now implements loadgen.Clock.
func (c producerClock) Now() time.Duration { return c.Journal.Now() }

// Await implements loadgen.Clock.
func (c producerClock) Await(ctx context.Context, t time.Duration) bool { return c.idle(ctx, t) }

// closed keeps so many records in flight, each followed by a pause.
func (p *producer) closed(ctx context.Context, to time.Duration) {
	room := make(chan struct{}, p.group.VUs())
	for range p.group.VUs() {
		room <- struct{}{}
	}
	for p.Journal.Now() < to {
		select {
		case <-room:
		case <-p.txn.over(p.Journal.Now()):
			p.end()
			continue
		case <-ctx.Done():
			return
		}
		p.sendThen(ctx, p.Journal.Now(), func() {
			time.AfterFunc(spec.As[spec.ConstantVUs](p.group.Load).ThinkTime, func() { room <- struct{}{} })
		})
	}
}

func (p *producer) send(ctx context.Context, intended time.Duration) { p.sendThen(ctx, intended, nil) }

func (p *producer) sendThen(ctx context.Context, intended time.Duration, then func()) {
	p.transact(ctx)
	p.Send(ctx, Outgoing{Client: p.client, Intended: intended, Transaction: p.txn, Then: then})
	if p.Journal.Held() {
		p.end()
		p.Wait()
		p.firstSent()
		p.Journal.AwaitRelease(ctx)
	}
}
