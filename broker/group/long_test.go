package group

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
)

// Goal: no name that a client may give itself is too long for the log, where a string's
// length has 16 bits, and for those that are the connection ends, as with Kafka. Method:
// members with such names, whose assignment has to be there when the coordinator moves.
func TestLongNames(t *testing.T) {
	const most = 1<<15 - 1
	longest, tooLong := strings.Repeat("x", most), strings.Repeat("x", most+1)
	for name, c := range map[string]struct{ client, group, instance, protocolType, protocol string }{
		"client id":              {client: longest},
		"all":                    {client: longest, group: longest, instance: longest, protocolType: longest, protocol: longest},
		"group too long":         {group: tooLong},
		"instance too long":      {instance: tooLong},
		"protocol type too long": {protocolType: tooLong},
		"protocol too long":      {protocol: tooLong},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			var last kmsg.Response
			w.Answered = func(_ conn.RequestID, _ kmsg.Request, resp kmsg.Response) { last = resp }
			refused := 0
			w.refused = func(conn.RequestID) { refused++ }
			join := kmsg.NewPtrJoinGroupRequest()
			join.SetVersion(9)
			join.Group, join.ProtocolType = cmp.Or(c.group, "g"), cmp.Or(c.protocolType, "t")
			join.SessionTimeoutMillis, join.RebalanceTimeoutMillis = 10_000, 60_000
			if c.instance != "" {
				join.InstanceID = &c.instance
			}
			join.Protocols = append(join.Protocols, kmsg.JoinGroupRequestProtocol{Name: c.protocol, Metadata: []byte("m")})
			w.send(c.client, join)
			if strings.HasSuffix(name, "too long") {
				if refused != 1 || len(w.m.Groups()) > 0 {
					t.Fatalf("refused %d times, groups %v", refused, w.m.Groups())
				}
				return
			}
			if c.instance == "" {
				join.MemberID = last.(*kmsg.JoinGroupResponse).MemberID
				w.send(c.client, join)
			}
			w.Advance(3 * time.Second)
			joined := last.(*kmsg.JoinGroupResponse)
			sync := kmsg.NewPtrSyncGroupRequest()
			sync.SetVersion(5)
			sync.Group, sync.MemberID, sync.InstanceID, sync.Generation = join.Group, joined.MemberID, join.InstanceID, joined.Generation
			sync.ProtocolType, sync.Protocol = joined.ProtocolType, joined.Protocol
			sync.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{{MemberID: joined.MemberID, MemberAssignment: []byte("A")}}
			w.send(c.client, sync)
			w.failover(false, false)
			w.send(c.client, sync)
			if got := last.(*kmsg.SyncGroupResponse); string(got.MemberAssignment) != "A" {
				t.Errorf("assigned %q, code %d", got.MemberAssignment, got.ErrorCode)
			}
		})
	}
}
