//go:build unix

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	ossignal "os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/reports"
)

var interruptions = flag.Int("interruptions", 4, "how often TestRehearsalIsInterrupted interrupts a run")

// staging is a cluster that simrun knows only by an address and a file of commands. It has a topic of another user.
type staging struct {
	t            *testing.T
	dir, address string // dir has commands.yaml
	id           string
	admin        *kadm.Client
}

// theirTopic has the name of a topic of the scenarios, which a rehearsal must leave alone.
const theirTopic = "orders"

func startDevCluster(t *testing.T, properties ...string) *staging {
	t.Helper()
	testtier.Long(t)
	t.Parallel()
	if out, err := buildServers(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), filepath.Join(filepath.Dir(binary), "brokerd"), "dev-cluster", "--data", dir,
		"--override", "broker.session.timeout.ms=5000") // for a busy machine
	for _, property := range properties {
		cmd.Args = append(cmd.Args, "--override", property)
	}
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, 20*time.Second
	out, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		t.Fatal("start brokerd: ", err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if addresses, isLast := strings.CutPrefix(lines.Text(), "bootstrap.servers="); isLast {
			return newStaging(t, dir, strings.Split(addresses, ","))
		}
	}
	t.Fatal("the cluster has not started")
	return nil
}

func newStaging(t *testing.T, dir string, addresses []string) *staging {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(addresses...), kgo.MetadataMinAge(10*time.Millisecond), kgo.AlwaysRetryEOF())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	s := &staging{t: t, dir: dir, address: addresses[0], admin: kadm.NewClient(client)}
	s.await("three brokers", func(m kadm.Metadata) bool {
		s.id = m.Cluster
		return len(m.Brokers) == 3
	})
	s.create(theirTopic, 3)
	return s
}

func (s *staging) await(what string, holds func(kadm.Metadata) bool) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Minute)
	defer cancel()
	for tick := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-tick {
		if m, err := s.admin.Metadata(ctx); err == nil && holds(m) {
			return
		}
	}
	s.t.Fatal("not in time: ", what)
}

func (s *staging) create(topic string, replicas int16) {
	s.t.Helper()
	if _, err := s.admin.CreateTopic(s.t.Context(), 3, replicas, map[string]*string{"min.insync.replicas": new("2")}, topic); err != nil {
		s.t.Fatal(err)
	}
	s.await(topic, func(m kadm.Metadata) bool { return len(m.Topics[topic].Partitions) == 3 })
}

func (s *staging) write(name, text string) string {
	s.t.Helper()
	path := filepath.Join(s.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

// commandsWith returns a file of commands in which one command is replaced.
func (s *staging) commandsWith(verb, command string) string {
	text, _ := os.ReadFile(filepath.Join(s.dir, "commands.yaml"))
	lines := slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return strings.HasPrefix(line, "  "+verb+":") })
	return s.write("changed.yaml", fmt.Sprintf("%s\n  %s: %s\ntimeout: 5s\nrecovery: 1m\n", strings.Join(lines, "\n"), verb, command))
}

type outcome struct {
	status         int
	stdout, stderr string
}

func (o outcome) String() string {
	return fmt.Sprintf("exit status %d\n%s\n%s", o.status, o.stderr, o.stdout)
}

// start starts simrun in a process group of its own, and returns what waits for its end.
func (s *staging) start(args ...string) (*os.Process, func() outcome) {
	s.t.Helper()
	var stdout, stderr strings.Builder
	cmd := exec.CommandContext(s.t.Context(), binary, append(args, "--journal-dir", filepath.Join(s.dir, "journals"))...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = &stdout, &stderr, &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	return cmd.Process, func() outcome {
		_ = cmd.Wait() // the status says it
		return outcome{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}
	}
}

// arguments rehearse a scenario. A later flag replaces an earlier one.
func (s *staging) arguments(scenario string, more ...string) []string {
	return append([]string{
		s.write("scenario.yaml", scenario), "--against", "kafka://" + s.address,
		"--commands", filepath.Join(s.dir, "commands.yaml"), "--confirm=" + s.id,
	}, more...)
}

func (s *staging) run(args ...string) outcome {
	s.t.Helper()
	_, wait := s.start(args...)
	return wait()
}

func (s *staging) rehearse(scenario string, more ...string) (outcome, *reports.Result) {
	s.t.Helper()
	var both struct{ Real reports.Result }
	o := s.run(s.arguments(scenario, append(more, "--format", "json")...)...)
	if err := json.Unmarshal([]byte(o.stdout), &both); err != nil {
		s.t.Fatal(err, o)
	}
	s.expectHealed(o)
	return o, &both.Real
}

// expectHealed checks that the cluster is as it was. A broker may take a moment to learn what simrun has seen on another.
func (s *staging) expectHealed(o outcome) {
	s.t.Helper()
	if journals, _ := filepath.Glob(filepath.Join(s.dir, "journals", "*.json")); len(journals) > 0 {
		s.t.Fatalf("the journal is left\n%v", o)
	}
	var problem string
	for attempt, tick := 0, time.Tick(100*time.Millisecond); attempt < 10; attempt++ {
		if problem = s.problem(); problem == "" {
			return
		}
		<-tick
	}
	s.t.Fatalf("%s\n%v", problem, o)
}

func (s *staging) problem() string {
	m, err := s.admin.Metadata(s.t.Context())
	ends, _ := s.admin.ListEndOffsets(s.t.Context(), theirTopic)
	if end, _ := ends.Lookup(theirTopic, 0); err != nil || len(m.Brokers) != 3 || end.Offset != 0 {
		return fmt.Sprint(len(m.Brokers), " brokers, and the other user's topic ends at ", end.Offset, err)
	}
	for name, topic := range m.Topics {
		isBehind := func(p kadm.PartitionDetail) bool { return len(p.ISR) < len(p.Replicas) }
		if strings.HasPrefix(name, "windtunnel-") || slices.ContainsFunc(topic.Partitions.Sorted(), isBehind) {
			return name + " is left, or is out of sync"
		}
	}
	return ""
}

// rehearsed has blanks for the duration, the producer's keys, and the timeline with what follows it.
const rehearsed = `
name: rehearsed
duration: %s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics: { orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload:
  producers: [{ name: shop, topic: orders, %s }]
  consumers: [{ name: billing, group: billing, topic: orders, config: { auto.offset.reset: earliest } }]
timeline: %s`

const gentleLoad = "rate: 50/s"

func expectZoneFailurePasses(s *staging) {
	s.t.Helper()
	o, res := s.rehearse(fmt.Sprintf(rehearsed, "30s", gentleLoad, `[{ at: 4s, for: 15s, fault: zone_outage, target: { zone: a } }]
expect:
  after_heal: { in_sync_replicas: { reach: 100%, within: 5m }, online_partitions: { reach: 100%, within: 5m } }
  during_fault: { produce_latency: "p99<2m" }`))
	isProved := res.Linearizability.Status == reports.CheckPassed && len(res.Linearizability.Porcupine) == 3
	hasPhases := res.Latency.Produce.Before.Count > 0 && res.Latency.Produce.During.Max > 1000
	hasPassed := res.Without(reports.MachineStarved).Verdict == reports.Pass
	if !hasPassed || !isProved || !hasPhases || res.FaultsInjected != 1 || len(res.Thresholds) != 3 {
		s.t.Error(res.ReasonTexts(), o)
	}
}

// expectLossIsNamed pauses a leader for longer than its session. When it resumes, it acknowledges the requests that have waited.
func expectLossIsNamed(s *staging) {
	s.t.Helper()
	o, res := s.rehearse(fmt.Sprintf(rehearsed, "32s", gentleLoad+", config: { acks: 1 }", `
  - { at: 2s, for: 18s, fault: pause, target: { node: broker-1 } }
  - { at: 27s, for: 3s, fault: kill, target: { node: broker-1 } }`))
	s.t.Log(res.Verdict, res.Records, res.ReasonTexts())
	if o.status != 1 || res.Records.Lost == 0 || len(res.Harms) == 0 || res.Linearizability.Status != reports.CheckViolated {
		s.t.Error(o)
	}
}

// Goal: a zone's failure passes as linearizable, although the failed zone has the only broker that simrun was told of.
func TestRehearsalPasses(t *testing.T) { expectZoneFailurePasses(startDevCluster(t)) }

func TestRehearsalNamesALoss(t *testing.T) { expectLossIsNamed(startDevCluster(t)) }

// Goal: the operator's actions are admin requests on simrun's own topics, and restarts use the commands.
func TestRehearsalOfOperators(t *testing.T) {
	o, res := startDevCluster(t).rehearse(fmt.Sprintf(rehearsed, "20s", gentleLoad+", transaction: 1s", `
  - { at: 1s, operator: add_partitions, topic: orders, partitions: 4 }
  - { at: 2s, operator: move_leader, partition: orders/0, to: { follower_of: orders/0 } }
  - { at: 5s, operator: rolling_restart, down_for: 1s }`))
	if res.Without(reports.MachineStarved).Verdict != reports.Pass || len(res.Faults) != 3 {
		t.Error(res.ReasonTexts(), o)
	}
}

var killOne = fmt.Sprintf(rehearsed, "8s", gentleLoad, "[{ at: 1s, for: 3s, fault: kill, target: { node: broker-1 } }]")

// Goal: simrun changes nothing without consent, without a command, on a sick cluster, or if another topic could go offline.
func TestRehearsalIsRefused(t *testing.T) {
	s := startDevCluster(t)
	refuses := func(want, scenario string, more ...string) {
		t.Helper()
		o := s.run(s.arguments(scenario, more...)...)
		if o.status != 2 || !strings.Contains(o.stderr, want) || strings.Contains(o.stderr, "creating") {
			t.Errorf("want %q: %v", want, o)
		}
	}
	refuses("add --confirm=", killOne, "--confirm=")
	refuses("this is another one", killOne, "--confirm=production")
	refuses("there is no command node.isolate", strings.Replace(killOne, "kill,", "partition, shape: isolate,", 1))
	refuses("no command injects it", strings.Replace(killOne, "kill,", "hang,", 1))
	refuses("does not fit the cluster", strings.NewReplacer("broker-1", "broker-4", "brokers: { per_zone: 1 }", "brokers: 6").Replace(killOne))
	refuses("below their min.insync.replicas: orders", strings.Replace(killOne, "node: broker-1", "nodes: [broker-1, broker-2]", 1))
	s.create("fragile", 1)
	refuses("below their min.insync.replicas: fragile", killOne)
	s.expectHealed(outcome{})
	if out, err := exec.Command("sh", "-c", `cd "$0"; kill -KILL "$(cat pid)"`, filepath.Join(s.dir, "node-3")).CombinedOutput(); err != nil {
		t.Fatal(err, string(out))
	}
	refuses("the cluster is not healthy", killOne)
}

// Goal: a topic that an ACL hides from simrun is protected too.
func TestRehearsalNeedsToSeeAllTopics(t *testing.T) {
	s := startDevCluster(t,
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true")
	deny := kadm.NewACLs().Deny("User:*").DenyHosts().Topics(theirTopic).ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpAll)
	if created, err := s.admin.CreateACLs(t.Context(), deny); err != nil || created[0].Err != nil {
		t.Fatal(err, created)
	}
	s.await("the ACL", func(m kadm.Metadata) bool { return len(m.Topics) == 0 })
	if o := s.run(s.arguments(killOne)...); o.status != 2 || !strings.Contains(o.stderr, "cannot see 1 topic") {
		t.Error(o)
	}
}

// Goal: a command without an effect proves nothing, and neither does a node that comes back by itself.
func TestRehearsalNeedsAnEffect(t *testing.T) {
	s := startDevCluster(t)
	for command, want := range map[string]string{
		`"true"`: "stayed in service",
		`cd node-2; kill -STOP "$(cat pid)"; sleep 3; kill -CONT "$(cat pid)"`:          "does the command use the variables of its node?",
		`cd "node-$NODE_ID"; kill -STOP "$(cat pid)"; sleep 3; kill -CONT "$(cat pid)"`: "was in service again",
	} {
		o := s.run(s.arguments(strings.Replace(killOne, "for: 3s", "for: 6s", 1), "--commands", s.commandsWith("kill", command))...)
		if !strings.Contains(strings.Join(strings.Fields(o.stdout), " "), want) || !strings.Contains(o.stdout, "INCONCLUSIVE:") {
			t.Errorf("want %q: %v", want, o)
		}
		s.expectHealed(o)
	}
}

// Goal: the time that a command takes before its effect is no part of the outage.
func TestRehearsalOfASlowCommand(t *testing.T) {
	s := startDevCluster(t)
	scenario := fmt.Sprintf(rehearsed, "14s", gentleLoad, `[{ at: 1s, for: 3s, fault: pause, target: { leader_of: orders/0 } }]`)
	o, res := s.rehearse(scenario, "--commands", s.commandsWith("pause", `sleep 1.5; kill -STOP "$(cat "node-$NODE_ID/pid")"`))
	if len(res.Faults) != 1 || len(res.Outages) == 0 {
		t.Fatal(res.ReasonTexts(), o)
	}
	if f := res.Faults[0]; f.DelaySeconds <= 0 || res.Outages[0].FromSeconds <= f.FromSeconds {
		t.Errorf("the outage %+v begins with the command of %+v", res.Outages[0], f)
	}
}

// Goal: the kill of a paused node counts if the node's port closes, and does not count otherwise.
func TestRehearsalSeesAKillBehindAPause(t *testing.T) {
	s := startDevCluster(t)
	scenario := fmt.Sprintf(rehearsed, "9s", gentleLoad, `
  - { at: 1s, for: 7s, fault: pause, target: { leader_of: orders/0 } }
  - { at: 3s, for: 3s, fault: kill, target: { leader_of: orders/0 } }`)
	if o, res := s.rehearse(scenario); res.FaultsInjected != 2 {
		t.Error(res.ReasonTexts(), o)
	}
	if o, res := s.rehearse(scenario, "--commands", s.commandsWith("kill", `"true"`)); !res.HasReason(reports.NoEffect) {
		t.Error(res.ReasonTexts(), o)
	}
}

// Goal: simrun heals after a command that fails or hangs halfway. If it cannot, that is the first line, and the next call heals.
func TestRehearsalHealsAfterACommand(t *testing.T) {
	s := startDevCluster(t)
	const kills = `cd "node-$NODE_ID"; touch hold; kill -KILL "$(cat pid)"; `
	for command, want := range map[string]string{
		kills + "echo sorry; false": "exit status 1: sorry", kills + "sleep 1000": "did not end within 5 s",
	} {
		o := s.run(s.arguments(killOne, "--commands", s.commandsWith("kill", command))...)
		if o.status != 2 || !strings.Contains(o.stderr, want) || o.stdout != "" {
			t.Errorf("want %q: %v", want, o)
		}
		s.expectHealed(o)
	}
	o := s.run(s.arguments(killOne, "--commands", s.commandsWith("start", `cat repaired; rm -f "node-$NODE_ID/hold"`))...)
	if o.status != 2 || !strings.HasPrefix(o.stdout, "HEALING FAILED: not in service: node 1") || !strings.Contains(o.stdout, "simrun heal") {
		t.Fatal(o)
	}
	s.write("repaired", "")
	if o = s.run(s.arguments(killOne, "--confirm=")...); !strings.Contains(o.stderr, "Plan for the cluster") {
		t.Error(o)
	}
	s.expectHealed(o)
}

// Goal: an interruption at any moment leaves the cluster healed, and no topic behind. The signal goes to the process group, as a
// terminal's does, and comes twice.
func TestRehearsalIsInterrupted(t *testing.T) {
	const rounds = 4 // for each cluster
	for _, ignored := range lists.Filter([]os.Signal{syscall.SIGINT, syscall.SIGHUP}, ossignal.Ignored) {
		ossignal.Notify(make(chan os.Signal, 1), ignored) // a background job ignores it, and simrun would inherit that
	}
	scenario := fmt.Sprintf(rehearsed, "10s", gentleLoad, `
  - { at: 1s, for: 3s, fault: pause, target: { leader_of: orders/0 } }
  - { at: 3s, for: 5s, fault: kill, target: { leader_of: orders/0 } }`)
	// simrun knows only the address of that leader.
	scenario = strings.Replace(scenario, "partitions: 3,", "partitions: 1, replicas: [[1, 2, 3]],", 1)
	for first := 0; first < *interruptions; first += rounds {
		t.Run(fmt.Sprint(first), func(t *testing.T) {
			s := startDevCluster(t)
			for round := first; round < min(first+rounds, *interruptions); round++ {
				signal := []syscall.Signal{syscall.SIGINT, syscall.SIGKILL, syscall.SIGTERM, syscall.SIGKILL, syscall.SIGHUP}[round%5]
				moment := time.Duration(rand.New(rand.NewPCG(1, uint64(round))).Int64N(int64(20 * time.Second)))
				process, wait := s.start(s.arguments(scenario)...)
				send := func() { _ = syscall.Kill(-process.Pid, signal) } // the run may be over
				once, twice := time.AfterFunc(moment, send), time.AfterFunc(moment+300*time.Millisecond, send)
				o := wait()
				wasSent := !once.Stop()
				twice.Stop()
				t.Logf("%v at %v: exit status %d", signal, moment.Round(time.Millisecond), o.status)
				hasStopped := o.status == -1 || strings.Contains(o.stderr, "stopping")
				if wasSent && !hasStopped || !wasSent && !strings.Contains(o.stdout, "verdict") {
					t.Fatal(o)
				}
				if signal == syscall.SIGKILL {
					o = s.run("heal", "kafka://"+s.address)
				}
				s.expectHealed(o)
			}
		})
	}
}
