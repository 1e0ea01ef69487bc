package real

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Guest is somebody's own program, which meets the scenario's cluster and what happens to it: Run
// begins with the load and ends it when it returns. An error fails the run.
type Guest struct {
	Zone string // where its clients stand
	Run  func(ctx context.Context, v *Visit) error
}

// Visit is what a guest can do but for being a client.
type Visit struct {
	bootstrap []string
	ctx       context.Context
	faults    *faults
	ends      sync.WaitGroup

	mu     sync.Mutex
	number int
	begun  map[int]func() error // what lasts, by its number
}

// Bootstrap is the addresses of brokers.
func (v *Visit) Bootstrap() []string { return v.bootstrap }

// Begin has an event happen, written as in a timeline without a time, and returns its number and whom
// it hit. An operator's work is then done. What lasts does so until End, or for as long as it says. An
// event that did not happen makes the run inconclusive, too: the guest may not have looked.
func (v *Visit) Begin(text []byte) (number int, what string, err error) {
	defer func(at time.Duration) {
		if err != nil {
			seen := err
			if wrong := (*scenarios.Error)(nil); errors.As(err, &wrong) {
				inLine := *wrong
				inLine.Source = ""
				seen = &inLine
			}
			v.faults.miss("an event", at.Round(time.Millisecond), seen)
		}
	}(v.faults.ledger.now())
	e, err := v.faults.scenario.EventNow(text)
	if err != nil {
		return 0, "", err
	}
	if e.Operator == "add_brokers" || e.Operator == "restore_backup" {
		return 0, "", fmt.Errorf("%s has to be prepared, and so belongs into the timeline", e.Operator)
	}
	v.mu.Lock()
	v.number++
	number = v.number
	v.mu.Unlock()
	h, err := v.faults.begin(v.ctx, e, len(v.faults.scenario.Timeline)+number)
	if err != nil {
		return 0, "", err
	}
	what = h.verb + " " + h.target
	if h.heal == nil {
		return number, what, h.end()
	}
	lasting, over := context.WithTimeout(v.faults.loading, max(e.For, e.RestartAfter))
	end := sync.OnceValue(func() error { over(); return h.end() })
	v.mu.Lock()
	v.begun[number] = end
	v.mu.Unlock()
	v.ends.Go(func() {
		<-lasting.Done()
		if err := end(); err != nil {
			v.faults.miss(h.verb, h.from.Round(time.Millisecond), err)
		}
	})
	return number, what, nil
}

// End ends what lasts of the events: that with a number, or all if it is 0. The error says
// what has met nothing.
func (v *Visit) End(number int) error {
	v.mu.Lock()
	ends := maps.Clone(v.begun)
	if number > 0 {
		ends = map[int]func() error{number: v.begun[number]}
	}
	maps.DeleteFunc(v.begun, func(n int, _ func() error) bool { return ends[n] != nil })
	v.mu.Unlock()
	var err error
	for _, n := range slices.Sorted(maps.Keys(ends)) {
		if ends[n] == nil {
			return fmt.Errorf("event %d does not last", n)
		}
		err = errors.Join(err, ends[n]())
	}
	return err
}

// guestName is what the network calls all of a guest's clients.
const guestName = "guest"

var errGuestGone = errors.New("the program had ended")

// receive has the network know a guest by not knowing him.
func (n *network) receive(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.guest = name
}

// foreign takes in that a reader has come upon a record of the guest's. One of the load's that
// could not be read would be missing.
func (l *ledger) foreign(r *reader, p lin.Partition, record *kgo.Record, from int64) {
	defer l.observe()()
	if r.shares {
		return // it has no position to keep up
	}
	l.arrives(r, p, from, record.Offset)
	m := lin.Marker{ProducerID: record.ProducerID, Epoch: record.ProducerEpoch}
	l.MarkerRead(history.Marker{Marker: m, Reader: r.number, Partition: p, Offset: record.Offset, Fetched: l.Now()})
}
