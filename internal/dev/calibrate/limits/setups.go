package limits

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

// What a set-up adds until the broker fails.
const (
	connections = "connections"
	producerIDs = "producer ids"
	segments    = "segments"
)

// setup is a broker with a low limit.
type setup struct {
	name       string
	adds       string // empty for the set-up that measures the costs; all others are held out
	heapMiB    int
	openFiles  int
	partitions int
	tls        bool
	properties map[string]string
}

var setups = []setup{
	{name: "costs", heapMiB: 512, tls: true},
	{name: "heap-208", adds: producerIDs, heapMiB: 208, partitions: 40},
	{name: "files-1500", adds: connections, heapMiB: 512, openFiles: 1500, partitions: 150},
	{name: "heap-tls", adds: connections, heapMiB: 256, partitions: 10, tls: true},
	{name: "files-700", adds: segments, heapMiB: 512, openFiles: 700, partitions: 20},
	{name: "max-connections", adds: connections, heapMiB: 512, partitions: 1, properties: map[string]string{"max.connections": "700"}},
	{name: "per-ip", adds: connections, heapMiB: 512, partitions: 1, properties: map[string]string{"max.connections.per.ip": "250"}},
	{name: "heap-400", adds: producerIDs, heapMiB: 400, partitions: 200},
}

// run is one line of the record.
type run struct {
	Setup   string `json:"setup"`
	Kafka   string `json:"kafka"`
	Machine string `json:"machine"`
	Costs   []cost `json:"costs,omitempty"`
	// Added is how many units the broker took before it failed, and Failure what the client then saw.
	Added   int64  `json:"added,omitempty"`
	Failure string `json:"failure,omitempty"`
	// Died says that the process ended, at the latest when it had to roll a segment.
	Died bool `json:"died,omitempty"`
	// AddedAfterRestart is how many more producer ids a broker took after it had died of them; -1 if it died while it started.
	AddedAfterRestart *int64     `json:"added_after_restart,omitempty"`
	FullCollections   int        `json:"full_collections,omitempty"`
	LastCollection    collection `json:"last_collection,omitzero"`
}

const filledTopic = "filled"

func (s *setup) measure(ctx context.Context, kafka *kafkajvm.Installation, dir string) (r run, err error) {
	r = run{Setup: s.name, Kafka: kafka.Version}
	path := filepath.Join(dir, "broker")
	options := []string{
		fmt.Sprintf("-Xmx%dM", s.heapMiB), fmt.Sprintf("-Xms%dM", s.heapMiB),
		"-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", "-Xlog:gc,gc+cpu:file=" + path + ".gc",
	}
	b, err := harness.StartBroker(ctx, kafka, path,
		harness.BrokerOptions{Properties: s.properties, JVMOptions: options, ServerFlags: true, TLS: s.tls})
	if err != nil {
		return r, err
	}
	f := &filler{Broker: b}
	defer f.close()
	if err := f.prepare(ctx); err != nil {
		return r, err
	}
	if s.adds == "" {
		r.Costs, err = f.measureCosts(ctx)
	} else {
		err = s.exhaust(ctx, f, &r)
	}
	r.FullCollections, r.LastCollection = lastCollection(path + ".gc")
	if err == nil && r.Died && s.adds == producerIDs {
		r.AddedAfterRestart, err = s.restart(ctx, f, kafka.Node(path+".properties", true, options...))
	}
	return r, errors.Join(err, ctx.Err())
}

// exitWait is how long a broker that has failed gets to end its process.
const exitWait = 5 * time.Second

func (s *setup) exhaust(ctx context.Context, f *filler, r *run) error {
	if err := f.CreateTopic(ctx, filledTopic, s.partitions, nil); err != nil {
		return err
	}
	if s.openFiles > 0 {
		limit := exec.CommandContext(ctx, "prlimit", "--pid", strconv.Itoa(f.Process.Pid), "--nofile="+strconv.Itoa(s.openFiles))
		if err := limit.Run(); err != nil {
			return fmt.Errorf("run prlimit: %w", err)
		}
	}
	added, failure := s.fill(ctx, f)
	words := strings.Split(failure.Error(), ": ") // the first ones are addresses
	r.Added, r.Failure = added, words[len(words)-1]
	_ = f.rollSegment() // the result is whether the broker survives
	select {
	case <-f.Exited:
		r.Died = true
	case <-time.After(exitWait):
	}
	return nil
}

// fill adds units until that fails.
func (s *setup) fill(ctx context.Context, f *filler) (added int64, failure error) {
	for ctx.Err() == nil {
		units := 1
		switch s.adds {
		case connections:
			failure = f.connect(s.tls)
		case segments:
			failure = f.rollSegment()
		default:
			units, failure = s.partitions, f.addProducers(filledTopic, s.partitions)
		}
		if failure != nil {
			return added, failure
		}
		added += int64(units)
	}
	return added, ctx.Err()
}

// restart starts a dead broker from its files, and fills it again.
func (s *setup) restart(ctx context.Context, f *filler, node *exec.Cmd) (added *int64, err error) {
	jvm, err := harness.StartJVM(node, f.LogPath+".2", func(string) {})
	if err != nil {
		return nil, err
	}
	f.JVM = jvm
	err = f.Await(ctx, "restart the broker", func() error {
		f.conns = nil
		if err := f.connect(false); err != nil {
			return err
		}
		return f.addProducers(filledTopic, s.partitions)
	})
	if err == nil {
		more, _ := s.fill(ctx, f)
		return &more, nil
	}
	if log, _ := os.ReadFile(f.LogPath); strings.Contains(string(log), "OutOfMemoryError") {
		return new(int64(-1)), nil
	}
	return nil, err
}
