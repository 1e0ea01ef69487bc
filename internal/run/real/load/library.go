package load

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Library is a Kafka client library on which the workload runs. The applications in this package decide what is sent
// when, and when a consumer runs. A library makes the clients, and writes what its consumers receive to the journal.
type Library interface {
	// NewProducer returns a client that ends without a word to the brokers when life does.
	NewProducer(life context.Context, spec ProducerSpec) (Producer, error)
	// NewConsumer returns a consumer that has no client yet.
	NewConsumer(spec ConsumerSpec) Consumer
	// Kill ends the process of a client, if it has one of its own. The client's life is over by then.
	Kill(name string)
	// Pause stops the process of a client. It returns nil if the client has no process of its own.
	Pause(name string) (resume func())
}

// Client is a party of the network.
type Client struct{ Name, Zone string }

// IsCalled reports whether a name is that of the client, or of its entry.
func (c Client) IsCalled(name string) bool {
	return c.Name == name || strings.TrimRight(c.Name, "0123456789") == name+"-"
}

// ProducerSpec is one of the producers of an entry.
type ProducerSpec struct {
	Client
	Group *spec.Producer
}

// Producer is a library's producer of one topic. Its errors are classified with Classified.
type Producer interface {
	// Send sends a record to the partition that it names, and calls done once.
	Send(ctx context.Context, r *kgo.Record, done func(offset int64, err error))
	Flush(ctx context.Context) error
	BeginTransaction() error
	EndTransaction(ctx context.Context, commit bool) error
	// Knows reports whether a record may be sent to a partition that the timeline adds.
	Knows(partition int32) bool
	Close()
}

// The classes of errors that applications act upon.
var (
	ErrKilled      = errors.New("the client has ended before it knew the outcome")
	ErrNotAppended = errors.New("the record can be in no log")
	ErrAbortable   = errors.New("the transaction must be aborted, and the producer can go on")
	// ErrRejected is an ErrNotAppended that no retry cures.
	ErrRejected = fmt.Errorf("the record is refused whatever the state of the cluster: %w", ErrNotAppended)
)

// Classified returns an error that reads as err, and is also of a class for errors.Is.
func Classified(err, class error) error { return classified{err, class} }

type classified struct{ err, class error }

func (c classified) Error() string { return c.err.Error() }

func (c classified) Unwrap() []error { return []error{c.err, c.class} }

// ConsumerSpec is one of the consumers of an entry.
type ConsumerSpec struct {
	Client
	Group  *spec.Consumer
	Reader *journal.Reader
}

// Consumer is a consumer's application on a library, through its restarts.
type Consumer interface {
	// Run is one membership: it joins the group, polls, and leaves.
	Run(s Session) Departure
}

// Departure is how a consumer has left its group.
type Departure struct {
	Again  time.Duration // when it is to join again: Session.Until, unless it has given up before that
	Exited bool          // its process has ended, and a new process joins
}

// Session bounds one process of a consumer.
type Session struct {
	Life  context.Context // a kill ends it; the consumer then says nothing more to its group
	Run   context.Context // ends when the run needs no consumers any more
	Stop  context.Context // ends when a restart asks the consumer to finish its work and to leave
	Until time.Duration   // when the scenario stops the consumer
}
