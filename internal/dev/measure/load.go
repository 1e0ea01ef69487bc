package main

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

// workload is a shape or an application with its topic.
type workload interface {
	// start runs the workload until the load is stopped, at a multiple of its rate.
	start(l *load, k *harness.Broker, pace int)
}

// load is the clients of a workload while they run.
type load struct {
	*harness.Load

	mutex   sync.Mutex
	amounts amounts
}

// amounts is how much of each term a broker has done.
type amounts map[cpucost.Term]float64

func startLoad(ctx context.Context, k *harness.Broker, w workload, pace int) *load {
	l := &load{Load: harness.NewLoad(ctx), amounts: amounts{}}
	w.start(l, k, pace)
	return l
}

func (l *load) count(term cpucost.Term, amount float64) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.amounts[term] += amount
}

// take returns the amounts since the last call.
func (l *load) take() amounts {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	taken := maps.Clone(l.amounts)
	clear(l.amounts)
	return taken
}

// repeat calls send at a steady rate for one of several clients, which take turns.
func (l *load) repeat(rate, client, clients int, send func() error) error {
	interval := time.Second / time.Duration(rate)
	first := time.Now().Add(interval * time.Duration(client))
	return l.Repeat(first, interval*time.Duration(clients), func(time.Time) error { return send() })
}
