package main

import (
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// requestLog has the requests of the workload's clients in one run.
type requestLog struct {
	roles    map[string]string // producer or consumer, by the name of the client
	mu       sync.Mutex
	requests []reports.Request
}

func newRequestLog(s *spec.Scenario) *requestLog {
	l, cluster := &requestLog{roles: map[string]string{}}, plan.Compile(s).Clusters[0]
	for _, c := range cluster.Producers {
		l.roles[c.Name] = "producer"
	}
	for _, c := range cluster.Consumers {
		l.roles[c.Name] = "consumer"
	}
	return l
}

// add leaves out the handshakes and the telemetry, which no model sends as its library does.
func (l *requestLog) add(r reports.Request) {
	if key := kmsg.Key(r.Key); l.roles[r.From] == "" || key == kmsg.ApiVersions || key == kmsg.GetTelemetrySubscriptions {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests = append(l.requests, r)
}

// pairs lists which kind of request has followed which other kind on a connection, since the load began. A broker responds
// in order, so the second request of a pair can wait for the first.
func (l *requestLog) pairs() (pairs []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := map[reports.Request]int16{}
	for _, r := range l.requests {
		connection := reports.Request{From: r.From, Connection: r.Connection}
		if before, used := last[connection]; used && before != r.Key && r.At >= 0 {
			pairs = append(pairs, fmt.Sprintf("%s: %s, then %s", l.roles[r.From], kmsg.NameForKey(before), kmsg.NameForKey(r.Key)))
		}
		last[connection] = r.Key
	}
	slices.Sort(pairs)
	return slices.Compact(pairs)
}

// write stores one line for each request.
func (l *requestLog) write(path string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var text []byte
	for _, r := range l.requests {
		text = fmt.Appendf(text, "%.3f %s %s #%d %s\n", r.At.Seconds(), r.From, r.To, r.Connection, kmsg.NameForKey(r.Key))
	}
	return os.WriteFile(path, text, 0o644)
}
