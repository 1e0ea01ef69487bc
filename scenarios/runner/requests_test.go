package runner

import (
	"bufio"
	"io"
	"regexp"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: the loader refuses to hold no request that somebody sends. Method: the trace of
// a run with transactions in which nodes die, brokers come and go, partitions move and topics are made.
func TestWhoSendsWhat(t *testing.T) {
	testtier.Long(t)
	s := load(t, safe, `[
  { at: 1s, operator: add_brokers, zones: [a] }, { at: 5s, operator: add_partitions, topic: orders, partitions: 6 },
  { at: 6s, for: 5s, operator: admin_storm, rate: 5/s, partitions: 2, names: 3 }, { at: 8s, for: 15s, fault: kill, target: { leader_of: orders/0 } },
  { at: 10s, for: 3s, fault: kill, target: active_controller }, { at: 25s, operator: decommission, target: { node: broker-4 } },
  { at: 27s, operator: move_leader, partition: orders/1, to: { node: broker-1 } }]`, "{}")
	s.Workload.Consumers[0].StopAt = s.Duration - 1
	s.Workload.Producers[0].Transaction.Every = time.Second
	read, write := io.Pipe()
	r, err := newRun(s, Options{Seed: 1, TraceTo: write})
	if err != nil {
		t.Fatal(err)
	}
	go func() { r.drive(); _ = write.Close() }()
	accepted := regexp.MustCompile(`^\S+ (\S+) accepted conn (\d+) .* from (\S+)$`)
	request := regexp.MustCompile(`^\S+ (\S+) frame conn (\d+), .* request (\S+) v`)
	role := func(name string) string {
		h, _ := r.World.Host(name)
		return r.Hosts[h].Role.String()
	}
	peers, seen := map[[2]string]string{}, map[[3]string]bool{}
	for lines := bufio.NewScanner(read); lines.Scan(); {
		if m := accepted.FindStringSubmatch(lines.Text()); m != nil {
			peers[[2]string{m[1], m[2]}] = m[3]
		}
		m := request.FindStringSubmatch(lines.Text())
		if m == nil || m[3] == "MetadataFetch" || m[3] == "Raft" { // our own
			continue
		}
		way := [3]string{role(peers[[2]string{m[1], m[2]}]), role(m[1]), m[3]}
		if !seen[way] && !spec.Sends(way[0], way[1], way[2]) {
			t.Errorf("a %s sends a %s %s", way[0], way[1], way[2])
		}
		seen[way] = true
	}
	if len(seen) < 25 {
		t.Errorf("only %d kinds of requests were seen: %v", len(seen), seen)
	}
}
