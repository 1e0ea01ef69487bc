package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// latencyLoad is held out of every fit. One Java producer sends records with random keys at a steady rate, and one Java
// consumer reads them.
type latencyLoad struct {
	name                          string
	rate, recordBytes, partitions int
	linger                        time.Duration
}

func (l latencyLoad) title() string { return l.name }

var latencyLoads = []latencyLoad{
	{name: "payments", rate: 500, recordBytes: 200, partitions: 3},
	{name: "telemetry", rate: 5000, recordBytes: 1000, partitions: 12, linger: 5 * time.Millisecond},
	{name: "images", rate: 200, recordBytes: 50_000, partitions: 6, linger: time.Millisecond},
}

// latency is the time from the call of send to the acknowledgement, with the properties of the machine that a scenario needs.
type latency struct {
	Records   int64         `json:"records"`
	P50       time.Duration `json:"p50"`
	P99       time.Duration `json:"p99"`
	RoundTrip time.Duration `json:"round_trip"` // the median between two processes on loopback
	Write     time.Duration `json:"write"`      // the median of a small write to the page cache
}

const (
	latencyWindows = 5 // the length of a run
	latencySettle  = time.Second
)

// latencyWorkload is a latencyLoad with the process that runs it.
type latencyWorkload struct {
	latencyLoad
	process *clientProcess
}

func (w latencyWorkload) start(l *load, k *harness.Broker, pace int) {
	producer := clientCommand{
		Verb: produce, Broker: k.Plain, Topic: w.name, Partitions: w.partitions,
		Rate: w.rate * pace, Burst: 1, Bytes: w.recordBytes, Linger: w.linger.Milliseconds(), Keyed: true,
	}
	w.process.startClients(l, clientCommand{Verb: consume, Broker: k.Plain, Topic: w.name, Partitions: w.partitions}, producer)
}

func (b *bench) measureLatency(ctx context.Context) error {
	c, err := b.warmClient(ctx, java)
	if err != nil {
		return err
	}
	for _, l := range latencyLoads {
		if err := b.warm(ctx, l.name, b.warmUp, latencyWorkload{l, c}, 4); err != nil {
			return err
		}
	}
	return inRounds(b, latencyLoads, func(l latencyLoad) (*observation, error) { return b.observeLatency(ctx, latencyWorkload{l, c}) })
}

func (b *bench) observeLatency(ctx context.Context, w latencyWorkload) (*observation, error) {
	roundTrip, roundTripErr := measureRoundTrip(w.process)
	write, writeErr := measureWrite(b.dir)
	if err := errors.Join(roundTripErr, writeErr); err != nil {
		return nil, err
	}
	l := startLoad(ctx, b.broker, w, 1)
	// The latencies are those between the two snapshots, which would disturb the clients.
	wait.Sleep(l.Context, latencySettle)
	from, fromErr := b.snapshot()
	_, resetErr := w.process.call(clientCommand{Verb: "latency"})
	wait.Sleep(l.Context, latencyWindows*b.window)
	published, publishedErr := w.process.call(clientCommand{Verb: "latency"})
	to, toErr := b.snapshot()
	if err := errors.Join(fromErr, resetErr, publishedErr, toErr, l.Stop()); err != nil {
		return nil, err
	}
	o := b.between(from, to)
	o.Client = &clientUse{Process: o.used[w.process.Process.Pid]}
	o.Latency = &latency{Records: published.Records, P50: published.P50, P99: published.P99, RoundTrip: roundTrip, Write: write}
	return o, nil
}

const (
	timedCalls = 2000
	smallBytes = 256
)

func medianTime(call func() error) (time.Duration, error) {
	times := make([]time.Duration, timedCalls)
	for i := range times {
		began := time.Now()
		if err := call(); err != nil {
			return 0, err
		}
		times[i] = time.Since(began)
	}
	return median(times), nil
}

func measureRoundTrip(c *clientProcess) (time.Duration, error) {
	echo, err := c.call(clientCommand{Verb: "echo"})
	if err != nil {
		return 0, err
	}
	conn, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", echo.Port))
	if err != nil {
		return 0, err
	}
	message := make([]byte, smallBytes)
	roundTrip, err := medianTime(func() error {
		if _, err := conn.Write(message); err != nil {
			return err
		}
		_, err := io.ReadFull(conn, message)
		return err
	})
	return roundTrip, errors.Join(err, conn.Close())
}

func measureWrite(dir string) (time.Duration, error) {
	file, err := os.CreateTemp(dir, "writes-")
	if err != nil {
		return 0, err
	}
	message := make([]byte, smallBytes)
	write, err := medianTime(func() error {
		_, err := file.Write(message)
		return err
	})
	return write, errors.Join(err, file.Close())
}
