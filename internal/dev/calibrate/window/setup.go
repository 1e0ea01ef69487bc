//go:build linux

package window

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

const (
	release     = "4.4"
	recordBytes = 1000
	batchBytes  = 64 << 10
	record      = harness.Log("internal/dev/calibration/window.jsonl")
)

// setup is the follower's replica.socket.receive.buffer.bytes. The leader keeps its send buffer of 100 KiB.
type setup struct {
	name, title  string
	receiveBytes int
}

var setups = []setup{
	{name: "defaults", title: "64 KiB (default)", receiveBytes: 64 << 10},
	{name: "send-buffer", title: "-1, so the leader's 100 KiB are the limit", receiveBytes: -1},
}

// path is the link between the brokers. Its round trip is so long that no processor is the limit.
type path struct {
	MTU             int `json:"mtu"`
	RoundTripMillis int `json:"round_trip_ms"`
}

var (
	ethernetPaths = []path{{1500, 150}, {1500, 300}}
	jumboPaths    = []path{{9001, 150}, {9001, 300}} // as within a VPC of EC2
)

func (p path) latency() time.Duration { return time.Duration(p.RoundTripMillis) * time.Millisecond / 2 }

// storedRun is one line of the record. A run that ended with an error is stored too.
type storedRun struct {
	Setup string `json:"setup"`
	path
	Kafka          string `json:"kafka"`
	Linux          string `json:"linux"`
	Machine        string `json:"machine"`
	BytesPerSecond int64  `json:"bytes_per_second,omitempty"`
	// Socket is what ss reports of the leader's end after the copy: its window, its packets and the true round trip.
	Socket string `json:"socket,omitempty"`
	Error  string `json:"error,omitempty"`
}
