package mirror

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

// A dedicated worker has no status API, and its status topic lags. Its log says when a task starts.
var (
	sourceTaskStarted     = regexp.MustCompile(`MirrorSourceTask - .* replicating \d+ topic-partitions`)
	checkpointTaskStarted = regexp.MustCompile(`MirrorCheckpointTask - .* checkpointing \d+ consumer groups`)
)

// worker is one process of MirrorMaker 2.
type worker struct {
	*harness.JVM
	launchedAt time.Time
	copying    chan time.Time // receives the first start of a source task

	mu     sync.Mutex
	starts taskStarts
}

type taskStarts struct{ source, checkpoint []time.Time }

// workerPrefixes begin the names of the Connect worker's own properties. MirrorMaker reads those only with the target's alias in front.
var workerPrefixes = []string{"offset.flush.", "scheduled.rebalance.", "session.timeout.", "heartbeat.interval.", "exactly.once."}

func mirrorProperties(s setup, source, target *harness.Broker) map[string]string {
	const flow = sourceAlias + "->" + targetAlias + "."
	properties := map[string]string{
		"clusters":                            sourceAlias + "," + targetAlias,
		sourceAlias + ".bootstrap.servers":    source.Remote,
		targetAlias + ".bootstrap.servers":    target.Plain,
		flow + "enabled":                      "true",
		flow + "topics":                       topic,
		flow + "groups":                       group,
		"dedicated.mode.enable.internal.rest": "false",
		"replication.factor":                  "1",
		// Scanning the class path for plugins takes seconds of processor time, which the other JVMs need.
		"plugin.discovery":                "service_load",
		targetAlias + ".plugin.discovery": "service_load",
	}
	for _, name := range []string{"checkpoints", "heartbeats", "offset-syncs"} {
		properties[name+".topic.replication.factor"] = "1"
	}
	for _, name := range []string{"offset", "status", "config"} {
		properties[name+".storage.replication.factor"] = "1"
	}
	for name, value := range s.Mirror {
		if slices.ContainsFunc(workerPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			properties[targetAlias+"."+name] = value
		} else {
			properties[flow+name] = value
		}
	}
	return properties
}

// startWorker launches MirrorMaker. The names of its files begin with path.
func startWorker(kafka *kafkajvm.Installation, path string, properties map[string]string) (w *worker, err error) {
	config := path + ".properties"
	if err := harness.WriteProperties(config, properties); err != nil {
		return nil, err
	}
	w = &worker{launchedAt: time.Now(), copying: make(chan time.Time, 1)}
	w.JVM, err = harness.StartJVM(kafka.MirrorMaker(config, targetAlias), path+".log", w.readLogLine)
	return w, err
}

func (w *worker) readLogLine(line string) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case sourceTaskStarted.MatchString(line):
		if len(w.starts.source) == 0 {
			w.copying <- now
		}
		w.starts.source = append(w.starts.source, now)
	case checkpointTaskStarted.MatchString(line):
		w.starts.checkpoint = append(w.starts.checkpoint, now)
	}
}

func (w *worker) awaitSourceTask(ctx context.Context) (time.Time, error) {
	select {
	case at := <-w.copying:
		return at, nil
	case <-w.Exited:
		return time.Time{}, errors.New("the mirror exited before its source task started")
	case <-time.After(harness.AwaitMax):
		return time.Time{}, errors.New("the mirror's source task did not start")
	case <-ctx.Done():
		return time.Time{}, ctx.Err()
	}
}

func (w *worker) taskStarts() taskStarts {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.starts
}
