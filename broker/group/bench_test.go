package group

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
)

// BenchmarkRebalance is what a large group costs the node's only thread at a stretch:
// the last member's JoinGroup, which answers everybody's, and the leader's SyncGroup.
// The time for each member should not depend on their number.
func BenchmarkRebalance(b *testing.B) {
	for _, static := range []bool{false, true} {
		for _, members := range []int{200, 2_000} {
			b.Run(fmt.Sprintf("static=%t/members=%d", static, members), func(b *testing.B) { benchRebalance(b, members, static) })
		}
	}
}

func benchRebalance(b *testing.B, members int, static bool) {
	w := newWorld()
	var leader *kmsg.JoinGroupResponse
	w.Answered = func(_ conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
		if r, ok := resp.(*kmsg.JoinGroupResponse); ok && len(r.Members) > 0 {
			leader = r
		}
	}
	join := func(id string, instance *string) {
		r := kmsg.NewPtrJoinGroupRequest()
		r.SetVersion(5)
		if instance == nil && id == "" {
			r.SetVersion(3) // lets it in without an id
		}
		r.Group, r.MemberID, r.InstanceID, r.ProtocolType = "g", id, instance, "consumer"
		r.SessionTimeoutMillis, r.RebalanceTimeoutMillis = 45_000, 300_000
		p := kmsg.NewJoinGroupRequestProtocol()
		p.Name = "range"
		r.Protocols = append(r.Protocols, p)
		w.send("consumer-of-a-large-application", r)
	}
	sync := func() {
		r := kmsg.NewPtrSyncGroupRequest()
		r.SetVersion(3)
		r.Group, r.MemberID, r.Generation = "g", leader.MemberID, leader.Generation
		for _, m := range leader.Members {
			a := kmsg.NewSyncGroupRequestGroupAssignment()
			a.MemberID, a.MemberAssignment = m.MemberID, []byte("x")
			r.GroupAssignment = append(r.GroupAssignment, a)
		}
		w.send("c", r)
	}
	for i := range members {
		var instance *string
		if static {
			name := fmt.Sprintf("instance-of-a-large-application-%d", i)
			instance = &name
		}
		join("", instance)
	}
	w.Advance(10 * time.Second)
	sync()
	for b.Loop() {
		b.StopTimer()
		all := leader.Members // the leader is the first of them, and begins
		for _, m := range all[:members-1] {
			join(m.MemberID, m.InstanceID)
		}
		b.StartTimer()
		join(all[members-1].MemberID, all[members-1].InstanceID)
		sync()
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*members), "ns/member")
}

// BenchmarkConsumerGroup is what a large consumer group costs for each of its members: to
// join all at once and to get what they shall read, and a heartbeat without news.
func BenchmarkConsumerGroup(b *testing.B) {
	for _, members := range []int{200, 2_000} {
		w := newWorld()
		w.apply(image(fmt.Sprintf("orders:%d", members)))
		epochs := make([]int32, members)
		w.Answered = func(_ conn.RequestID, req kmsg.Request, resp kmsg.Response) {
			i, err := strconv.Atoi(strings.TrimPrefix(req.(*kmsg.ConsumerGroupHeartbeatRequest).MemberID, "m"))
			if err != nil {
				b.Fatal(err)
			}
			epochs[i] = resp.(*kmsg.ConsumerGroupHeartbeatResponse).MemberEpoch
		}
		beat := func(i int, full bool) {
			r := kmsg.NewPtrConsumerGroupHeartbeatRequest()
			r.SetVersion(1)
			r.Group, r.MemberID, r.MemberEpoch = "g", fmt.Sprintf("m%d", i), epochs[i]
			if full {
				r.RebalanceTimeoutMillis, r.SubscribedTopicNames, r.Topics = 60_000, []string{"orders"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
			}
			w.send("c", r)
		}
		b.Run(fmt.Sprintf("join/members=%d", members), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				w.Advance(time.Minute) // all are put out
				clear(epochs)
				b.StartTimer()
				w.Log.Hold = true
				for i := range members {
					beat(i, true)
				}
				w.Log.Hold = false
				for w.Log.Mark < w.Log.End {
					w.Log.Commit()
					w.Settle()
				}
				for range 3 {
					w.Advance(time.Second)
					for i := range members {
						beat(i, true)
					}
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*members), "ns/member")
		})
		b.Run(fmt.Sprintf("beat/members=%d", members), func(b *testing.B) {
			i := 0
			for b.Loop() {
				beat(i%members, false)
				i++
			}
		})
	}
}
