package mirror

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

// setup is one failover. Its times count from the start of the mirror's source task, which is also when the load starts.
type setup struct {
	Name        string            `json:"name"`
	Rate        int               `json:"rate"` // records per second
	Partitions  int               `json:"partitions"`
	Latency     time.Duration     `json:"latency"` // one way, between the mirror and the source
	CommitEvery time.Duration     `json:"commit_every"`
	Mirror      map[string]string `json:"mirror,omitempty"` // MirrorMaker's properties, without a prefix
	Outage      *outage           `json:"outage,omitempty"`
	KillAt      time.Duration     `json:"kill_at"` // when the source gets SIGKILL
	Offsets     offsetSource      `json:"offsets"`
}

// outage is a SIGKILL of the mirror's worker, which is launched again before the source dies.
type outage struct {
	At  time.Duration `json:"at"`
	For time.Duration `json:"for"`
}

// offsetSource says where the group starts on the target. The values are those of a fail_over event's offsets key.
type offsetSource string

const (
	fromCheckpoints offsetSource = "checkpoints"
	fromSynced      offsetSource = "synced"
)

// All set-ups share these values.
const (
	kafkaVersion  = "4.2.0"
	sourceAlias   = "main"
	targetAlias   = "standby"
	topic         = "orders"
	remoteTopic   = sourceAlias + "." + topic
	group         = "billing"
	recordBytes   = 256
	failOverAfter = 10 * time.Second // from the source's death
)

// setups run in this order, several at a time. Neighbors have different rates, which spreads the load.
var setups = []setup{
	defaults(200), shortIntervals(1000), killedMirror(200), defaults(1000), shortIntervals(200), killedMirror(1000),
	farRegion(), sparseSyncs(),
}

// defaults kills the source midway between two commits: the group joins after 3 s, and so commits at 98 s and 103 s.
func defaults(rate int) setup {
	return setup{
		Name:        fmt.Sprintf("defaults-%d", rate),
		Rate:        rate,
		Partitions:  2,
		Latency:     35 * time.Millisecond,
		CommitEvery: 5 * time.Second,
		KillAt:      101 * time.Second,
		Offsets:     fromCheckpoints,
	}
}

func shortIntervals(rate int) setup {
	s := defaults(rate)
	s.Name = fmt.Sprintf("short-intervals-%d", rate)
	s.Offsets = fromSynced
	s.Mirror = map[string]string{
		"offset.lag.max":                      "0",
		"emit.checkpoints.interval.seconds":   "1",
		"sync.group.offsets.enabled":          "true",
		"sync.group.offsets.interval.seconds": "1",
	}
	return s
}

// killedMirror kills the worker 12 s after it has stored its position, so the next worker copies those records again.
func killedMirror(rate int) setup {
	s := defaults(rate)
	s.Name = fmt.Sprintf("killed-mirror-%d", rate)
	s.Outage = &outage{At: 72 * time.Second, For: 5 * time.Second}
	return s
}

// farRegion and sparseSyncs test the model on values that were not used to build it.
func farRegion() setup {
	s := defaults(500)
	s.Name = "far-region-500"
	s.Partitions = 6
	s.Latency = 90 * time.Millisecond
	s.KillAt = 52 * time.Second
	s.Mirror = map[string]string{"emit.checkpoints.interval.seconds": "20"}
	return s
}

func sparseSyncs() setup {
	s := defaults(300)
	s.Name = "sparse-syncs-300"
	s.Partitions = 3
	s.CommitEvery = 2 * time.Second
	s.KillAt = 47 * time.Second
	s.Offsets = fromSynced
	s.Mirror = map[string]string{
		"offset.lag.max":                      "1500",
		"emit.checkpoints.interval.seconds":   "10",
		"sync.group.offsets.enabled":          "true",
		"sync.group.offsets.interval.seconds": "5",
	}
	return s
}

// hash identifies the set-up's values.
func (s setup) hash() string {
	text, _ := json.Marshal(s) // every field can be encoded
	return harness.Hash(text)
}
