package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

// The brokers' files in the bench's directory begin with these names.
const (
	leaderName   = "kafka"
	followerName = "follower"
)

// probe is the Unix socket of programs/Probe.java in a broker's JVM.
type probe string

func (b *bench) probe(broker string) probe { return probe(filepath.Join(b.dir, broker+".socket")) }

// brokerOptions make a broker load the probe beside its default reporter.
func (p probe) brokerOptions(flags []string) harness.BrokerOptions {
	return harness.BrokerOptions{
		ServerFlags: true, JVMOptions: append([]string{"-Dprobe.socket=" + string(p)}, flags...),
		Properties: map[string]string{"metric.reporters": "org.apache.kafka.common.metrics.JmxReporter,Probe"},
	}
}

// call runs a command of the probe, and returns the counters after it.
func (p probe) call(command string) (c counters, err error) {
	conn, err := net.Dial("unix", string(p))
	if err != nil {
		return c, fmt.Errorf("reach the broker's probe: %w", err)
	}
	deadlineErr := conn.SetDeadline(time.Now().Add(harness.AwaitMax))
	_, writeErr := fmt.Fprintln(conn, command)
	if err := errors.Join(deadlineErr, writeErr, json.NewDecoder(conn).Decode(&c), conn.Close()); err != nil {
		return c, fmt.Errorf("send %s to the broker's probe: %w", command, err)
	}
	return c, nil
}

// counters are a broker's own metrics, and the bytes that its threads have allocated.
type counters struct {
	Allocated       int64   `json:"allocated"`
	Produces        float64 `json:"produces"`
	ConsumerFetches float64 `json:"consumer_fetches"`
	FollowerFetches float64 `json:"follower_fetches"`
	Appends         float64 `json:"appends"`
	Records         float64 `json:"records"`
	BytesIn         float64 `json:"bytes_in"`
	BytesOut        float64 `json:"bytes_out"` // to consumers
}

func (c counters) since(before counters) counters {
	return counters{
		Allocated: c.Allocated - before.Allocated, Produces: c.Produces - before.Produces,
		ConsumerFetches: c.ConsumerFetches - before.ConsumerFetches, FollowerFetches: c.FollowerFetches - before.FollowerFetches,
		Appends: c.Appends - before.Appends, Records: c.Records - before.Records,
		BytesIn: c.BytesIn - before.BytesIn, BytesOut: c.BytesOut - before.BytesOut,
	}
}
