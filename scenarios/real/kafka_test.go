package real

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: the parts of a run on Apache Kafka that need no JVM. kafka_jvm_test.go has whole runs.

func TestKafkaParty(t *testing.T) {
	for id, want := range map[string]string{
		"2": "broker-2", "raft-client-1001": "broker-1001", "broker-12-fetcher-0": "broker-12", "broker-3-txn-marker-sender": "broker-3",
		"AddPartitionsManager-client-3": "broker-3", "admin": "", "shop-1": "", "": "",
	} {
		if got := kafkaParty(id); got != want {
			t.Errorf("client id %q belongs to %q, want %q", id, got, want)
		}
	}
}

func TestUntilRetransmission(t *testing.T) {
	// Linux resends after 0.2, 0.6, 1.4, 3.0, 6.2, 12.6, 25.4, 51.0, 102.2, 204.6 and 324.6 s.
	const ms = time.Millisecond
	for lost, want := range map[time.Duration]time.Duration{0: 200 * ms, 600 * ms: 0, 18000 * ms: 7400 * ms, 300_000 * ms: 24_600 * ms} {
		if got := untilRetransmission(lost); got != want {
			t.Errorf("after %v the next retransmission is in %v, want %v", lost, got, want)
		}
	}
}

func TestCheckForKafka(t *testing.T) {
	for name, want := range map[string]string{
		"smoke": "", "acks-1-loss": "", "client-crash": "", "transactions": "", "rolling-restart": "",
		"slow-disk": "disk: Kafka writes to this machine's file system", "wrong-clocks": "clock: every JVM has this machine's clock",
		"poison-pill": "deserializes nothing", "rolling-upgrade": "the jars of one release", "recreated-topic": "recreate_topic: ",
	} {
		text, err := scenarios.ReadShipped(name)
		if err != nil {
			t.Fatal(err)
		}
		s, err := scenarios.Load(text, name)
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckForKafka(s); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
}

// Broker 3 is cut off from second 1 to 4 and reports a whole ISR meanwhile. Broker 2 reports a
// short one and dies.
func TestReplicaWatchTakesTheWorstFreshView(t *testing.T) {
	view := func(isr ...int32) *kmsg.MetadataResponse {
		return &kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{{Topic: kmsg.StringPtr("orders"),
			Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: isr}}}}}
	}
	w := newReplicaWatch()
	for now := time.Duration(0); now <= 5*time.Second; now += replicasEvery {
		if now >= time.Second && now < 4*time.Second {
			w.observe(1, view(1, 2), now)
		} else {
			w.observe(1, view(1, 2, 3), now)
		}
		if now == 2*time.Second {
			w.observe(2, view(1, 2), now)
		}
		w.observe(3, view(1, 2, 3), now)
	}
	var res reports.Result
	w.report(&res)
	if diff := cmp.Diff([]reports.Stall{{What: reports.StallUnderReplicated, FromSeconds: 1, LongestSeconds: 3}}, res.Stalls); diff != "" {
		t.Error(diff)
	}
	var seconds []int
	for _, p := range res.Series {
		seconds = append(seconds, p.UnderReplicated)
	}
	if diff := cmp.Diff([]int{0, 1, 1, 1, 0, 0}, seconds); diff != "" {
		t.Error(diff)
	}
}
