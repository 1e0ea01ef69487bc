package kafkatest_test

import (
	"flag"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/scenarios/kafkatest"
)

// Each method has the effect on clients and leaders that it promises, and nothing acknowledged is lost.
func TestFaultMethods(t *testing.T) {
	testtier.Long(t)
	type cluster = *kafkatest.Cluster
	leader := kafkatest.LeaderOf("orders", 0)
	for name, test := range map[string]struct {
		inject    func(c cluster)
		newLeader bool
		stall     time.Duration // of a produce, at least
	}{
		"Kill":          {func(c cluster) { c.Kill(leader) }, true, 7 * time.Second},
		"PowerLoss":     {func(c cluster) { c.PowerLoss(leader) }, true, 7 * time.Second},
		"Pause":         {func(c cluster) { c.Pause(leader) }, true, 7 * time.Second},
		"Isolate":       {func(c cluster) { c.Isolate(leader) }, true, 7 * time.Second},
		"LoseDisk":      {func(c cluster) { c.LoseDisk(leader) }, true, 7 * time.Second},
		"ZoneOutage":    {func(c cluster) { c.ZoneOutage(string('a' + c.Leader("orders", 0) - 1)) }, true, 7 * time.Second},
		"Partition":     {func(c cluster) { time.AfterFunc(20*time.Second, c.Partition(kafkatest.Clients, leader).Heal) }, false, 20 * time.Second},
		"DropResponses": {func(c cluster) { time.AfterFunc(5*time.Second, c.DropResponses().Heal) }, false, 5 * time.Second},
		"SlowLink":      {func(c cluster) { c.SlowLink(kafkatest.Clients, kafkatest.AllBrokers, time.Second) }, false, 2 * time.Second},
		"SlowDisk":      {func(c cluster) { c.SlowDisk(leader, time.Second) }, false, time.Second},
		"Restart":       {func(c cluster) { c.Restart(leader); c.WaitHealthy() }, true, 0},
		"MoveLeader":    {func(c cluster) { c.MoveLeader("orders", 0, kafkatest.FollowerOf("orders", 0)); c.WaitHealthy() }, true, 0},
	} {
		bubble(t, name, func(t *testing.T) {
			c := kafkatest.Start(t, kafkatest.Topic("orders", 1, "min.insync.replicas=2"), kafkatest.NoDuplicates())
			client := connect(t, c)
			produce(t, client, 0, 10)
			old, begin := c.Leader("orders", 0), time.Now()
			test.inject(c)
			produce(t, client, 10, 20)
			if took, now := time.Since(begin), c.Leader("orders", 0); took < test.stall || test.newLeader != (now != old) {
				t.Errorf("a produce took %s, and the leader went from %d to %d", took, old, now)
			}
			c.Heal()
			c.WaitHealthy()
			if n := len(c.Records("orders")); n != 20 {
				t.Errorf("%d records are stored, want 20", n)
			}
		})
	}
}

// Every verb of a scenario's timeline either runs and heals under load, or is refused with an alternative.
func TestEveryVerb(t *testing.T) {
	testtier.Long(t)
	options := map[string]string{
		"zone_outage": "fault: %s, target: {zone: b}, mode: network", "kill": "fault: %s, target: {coordinator_of: billing}, for: 2s",
		"pause": "fault: %s, target: active_controller", "power_loss": "fault: %s, target: minority",
		"partition": "fault: %s, shape: majority", "link": "fault: %s, zones: [clients, a], loss: 20%%",
		"reset_connections": "fault: %s, target: {zone: clients}", "disk": "fault: %s, target: {node: broker-2}, full: true",
		"hold_rpc": "fault: %s, api: Heartbeat, from: {zone: clients}, to: {coordinator_of: billing}",
		"clock":    "fault: %s, target: brokers, strobe: 1m", "dns": "fault: %s, target: {node: broker-1}, change_ip: true",
		"stress": "fault: %s, target: all, cpu: 90%%", "rolling_restart": "operator: %s", "restart": "operator: %s, target: controllers",
		"move_leader": "operator: %s, partition: orders/0, to: {follower_of: orders/0}", "decommission": "operator: %s, target: {node: broker-4}",
		"reassign":     "operator: %s, partition: orders/1, to: {nodes: [broker-4, broker-3, broker-2, broker-1]}",
		"alter_config": "operator: %s, topic: orders, config: {retention.ms: 3600000}", "alter_quota": "operator: %s, quota: {client: kgo, producer_byte_rate: 1MB}",
		"add_partitions": "operator: %s, topic: orders, partitions: 5", "recreate_topic": "operator: %s, topic: other",
		"delete_records": "operator: %s, partition: other/0", "upgrade": `operator: %s, software: "4.4"`, "downgrade": `operator: %s, features: {share.version: 0}`,
		"auth": "fault: %s, target: {node: broker-1}, for: 8s", "hang": "fault: %s, target: {leader_of: orders/0}, for: 8s",
		"admin_storm": "operator: %s, rate: 2/s, partitions: 1, names: 2, for: 3s",
	}
	for _, v := range spec.VerbTable() {
		verb := v.Name
		bubble(t, verb, func(t *testing.T) {
			if support.InsteadOf(v.Name, support.Kafkatest) != "" {
				record(func(t kafkatest.TB) { kafkatest.Start(t).Inject("{operator: " + verb + "}") }).failedWith(t, verb+" is not available here: ")
				return
			}
			if v.Traits().Has(spec.NeedsOwnProgram | spec.NeedsTiering) { // see TestDependency and TestTieredTopic
				return
			}
			event := strings.Replace(v.Example, "at: 10s, ", "", 1)
			if options[verb] != "" {
				event = "{" + fmt.Sprintf(options[verb], verb) + "}"
			}
			config := []string{"offsets.topic.num.partitions=2"}
			if verb == "upgrade" {
				config = append(config, "windtunnel.kafka.release=4.3")
			}
			c := kafkatest.Start(t, kafkatest.Brokers(4), orders, kafkatest.Topic("other", 1), kafkatest.BrokerConfig(config...), kafkatest.NoDuplicates())
			stop := startLoad(t, connect(t, c), time.Second)
			consumer := connect(t, c, member...)
			early := len(consume(t, consumer, 1))
			if v.Traits().Has(spec.ElectsLeaders) { // it needs a broker that has lost its partitions
				c.Inject("{operator: restart, target: {leader_of: orders/0}}")
				c.WaitHealthy()
			}
			fault := c.Inject(event)
			time.Sleep(12 * time.Second)
			fault.Heal()
			c.WaitHealthy()
			acked := stop()
			if consume(t, consumer, acked-early); acked < 12 || len(c.Records("orders")) != acked {
				t.Errorf("%d records were acknowledged, and %d are stored", acked, len(c.Records("orders")))
			}
		})
	}
}

// Goal: a live cluster tiers a topic. A real client gets no old record during an outage of the store, and all of them afterwards.
func TestTieredTopic(t *testing.T) {
	bubble(t, "one broker", func(t *testing.T) {
		c := kafkatest.Start(t, kafkatest.Brokers(1),
			kafkatest.Topic("orders", 1, "remote.storage.enable=true", "local.retention.ms=1000"),
			kafkatest.BrokerConfig("remote.log.storage.system.enable=true", "log.retention.check.interval.ms=1000"))
		stop := startLoad(t, connect(t, c), time.Second)
		time.Sleep(10 * time.Second)
		acked := stop()
		time.Sleep(2 * time.Minute)
		outage, began := c.Inject("{fault: object_store, effect: outage, for: 8s}"), time.Now()
		consume(t, connect(t, c, member...), acked)
		outage.Heal()
		if waited := time.Since(began); waited < 8*time.Second || len(c.Records("orders")) != acked {
			t.Errorf("the consumer waited for %s; %d of %d records are stored", waited, len(c.Records("orders")), acked)
		}
	})
}

// quickRapid sets rapid's flags for one test, unless the command line has.
func quickRapid(t *testing.T, checks int) {
	for name, value := range map[string]string{"rapid.checks": strconv.Itoa(checks), "rapid.seed": "1", "rapid.nofailfile": "true"} {
		if f := flag.Lookup(name); f.Value.String() == f.DefValue {
			_ = flag.Set(name, value)
			t.Cleanup(func() { _ = flag.Set(name, f.DefValue) })
		}
	}
}

// An idempotent producer and a group survive every generated schedule.
func TestSchedules(t *testing.T) {
	quickRapid(t, 3)
	rapid.Check(t, func(t *rapid.T) {
		rapid.SyncTest(t, func(t *rapid.T) {
			c := kafkatest.Start(t, orders, kafkatest.NoDuplicates(), kafkatest.BrokerConfig("offsets.topic.num.partitions=2"))
			stop := startLoad(t, connect(t, c), time.Second)
			consumer := connect(t, c, member...)
			c.Run(c.Schedules("billing").Draw(t, "faults"))
			consume(t, consumer, stop())
		})
	})
}

// A step prints as Go source, and one without a target is skipped.
func TestStep(t *testing.T) {
	step := kafkatest.Step{After: 1500 * time.Millisecond, Event: "{fault: kill, target: {coordinator_of: billing}}", For: 2 * time.Second}
	want := `kafkatest.Schedule{kafkatest.Step{After: 1500 * time.Millisecond, Event: "{fault: kill, target: {coordinator_of: billing}}", For: 2 * time.Second}}`
	if got := fmt.Sprintf("%#v", kafkatest.Schedule{step}); got != want {
		t.Errorf("got %s", got)
	}
	synctest.Test(t, func(t *testing.T) {
		r := record(func(t kafkatest.TB) { kafkatest.Start(t).Run(kafkatest.Schedule{step}) })
		if r.failed || !strings.Contains(r.log.String(), "skipped a step") {
			t.Errorf("failed: %t, with\n%s", r.failed, &r.log)
		}
	})
}
