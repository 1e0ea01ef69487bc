package simcluster

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Goal: only a heartbeat with a negative epoch frees a member from revoking its partitions.
func TestLeavingMember(t *testing.T) {
	for epoch, want := range map[int32]bool{-2: true, -1: true, 0: false, 7: false} {
		request := wire.AppendRequest(nil, 1, "c", &kmsg.ConsumerGroupHeartbeatRequest{Version: 1, MemberID: "m", MemberEpoch: epoch})[4:]
		if member, got := leavingMember(edge.NewBuffer(request)); got != want || member != "m" {
			t.Errorf("epoch %d: %q, %v", epoch, member, got)
		}
		for _, other := range [][]byte{request[:1], request[:len(request)-3], append([]byte{0, 76}, request[2:]...)} {
			if _, got := leavingMember(edge.NewBuffer(other)); got {
				t.Errorf("%x counts as a request to leave", other)
			}
		}
	}
}
