package harness

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
)

// Load is some clients while they run.
type Load struct {
	// Context ends with the load. Fail ends the load with an error.
	Context context.Context
	Fail    context.CancelCauseFunc

	clients sync.WaitGroup
}

// NewLoad returns a load without clients.
func NewLoad(ctx context.Context) *Load {
	l := &Load{}
	l.Context, l.Fail = context.WithCancelCause(ctx)
	return l
}

// Run starts a client. Its error ends the load.
func (l *Load) Run(client func() error) {
	l.clients.Go(func() {
		if err := client(); err != nil {
			l.Fail(err)
		}
	})
}

// RunClient is Run for a client of franz-go, which it closes when use returns.
func (l *Load) RunClient(use func(*kgo.Client) error, options ...kgo.Opt) {
	l.Run(func() error {
		client, err := kgo.NewClient(options...)
		if err != nil {
			return err
		}
		defer client.Close()
		return use(client)
	})
}

// Consume starts a consumer, and passes each record to receive. The consumer polls on after an error, because brokers may be down.
func (l *Load) Consume(receive func(*kgo.Record), options ...kgo.Opt) {
	l.RunClient(func(consumer *kgo.Client) error {
		for l.Context.Err() == nil {
			consumer.PollFetches(l.Context).EachRecord(receive)
		}
		return nil
	}, options...)
}

// Repeat calls send at a steady pace until the load ends. After a delay it catches up.
func (l *Load) Repeat(first time.Time, every time.Duration, send func(due time.Time) error) error {
	pacer := loadgen.Pacer{Clock: loadgen.Since(first), Schedule: loadgen.NewRamp(1 / every.Seconds())}
	for tick := range pacer.Until(l.Context, loadgen.At(loadgen.Never)) {
		if err := send(first.Add(tick.Due)); err != nil {
			return err
		}
	}
	return nil
}

// Stop waits for the clients, and returns the error that ended the load before, if any did.
func (l *Load) Stop() error {
	err := context.Cause(l.Context)
	l.Fail(nil)
	l.clients.Wait()
	return err
}
