package live

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a group owes all partitions of its subscription, also a new partition that its consumer has not noticed.
func TestUnnoticedPartition(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.lagging(0)
		h.advance(time.Second)
		h.inject("{operator: add_partitions, topic: orders, partitions: 3}")
		h.must(h.WaitHealthy(h.ctx, time.Minute))
		h.input(2, 1)
		h.wantText(h.check(reports.Fail, "stuck:1"), "has not fetched that record")
	})
}

// Goal: a new consumer does not inherit the topics of a closed consumer with the same group and client.id.
func TestNewSubscription(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		old, _ := h.lagging(1)
		old.Close()
		h.client("billing", kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("invoices"), kgo.DisableAutoCommit())
		h.advance(time.Second)
		h.check(reports.Pass, "")
	})
}

// Goal: a heartbeat without topics keeps the member's subscription (KIP-848), also on a new connection.
func TestHeartbeatKeepsTheSubscription(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		old, _ := h.lagging(1)
		old.Close()
		_, err := h.client("billing").Request(h.ctx, &kmsg.ConsumerGroupHeartbeatRequest{Group: "billing"})
		h.must(err)
		h.check(reports.Fail, "stuck:1")
	})
}

// Goal: without a commit, a group owes the records from the lowest offset at which any of its members began.
func TestEarliestMemberDecides(t *testing.T) {
	for _, lateID := range []string{"a", "z"} {
		withCluster(t, 1, func(h *harness) {
			h.input(0, 2)
			early := h.consumer("billing")
			h.poll(early, 2)
			h.advance(time.Second)
			early.Close()
			h.consumer("billing", kgo.ClientID(lateID), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
			h.advance(time.Second)
			h.wantError(h.WaitForWork(h.ctx, h.since, &h.expect, nil), "orders/0 offset 0")
		})
	}
}

// Goal: offset 0 is a committed offset, so a group that stays there is stuck.
func TestGroupAtOffsetZero(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		h.input(0, 2)
		var offsets kadm.Offsets
		offsets.AddOffset("orders", 0, 0, -1)
		h.must(kadm.NewClient(h.client("admin")).CommitAllOffsets(h.ctx, "billing", offsets))
		h.poll(h.consumer("billing"), 2)
		h.check(reports.Fail, "stuck:2")
	})
}

// Goal: the records that a consumer receives in a fetch session from before the mark count as fetched (KIP-227).
func TestFetchSessionOutlivesATest(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		billing, _ := h.lagging(0)
		h.advance(11 * time.Second) // its fetches no longer name a partition
		h.since = h.Mark()
		h.input(0, 2)
		h.commit(billing, h.poll(billing, 2)...)
		if r := h.check(reports.Pass, ""); r.Program.Fetched != 2 {
			h.t.Error(r.Text("the mark"))
		}
	})
}
