package client

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: a client waits for what any answer says, from the version on in which brokers
// answer before they wait. Method: franz-go's encoding of every answer, and its own table.
func TestEveryAnswerThrottles(t *testing.T) {
	for _, s := range spoken {
		for version := s.min; version <= s.max; version++ {
			resp := kmsg.ResponseForKey(s.key)
			resp.SetVersion(version)
			waits := false
			if throttled, has := resp.(kmsg.SetThrottleResponse); has { // DescribeQuorum has no throttle time
				throttled.SetThrottle(1234)
				_, waits = resp.(kmsg.ThrottleResponse).Throttle()
			}
			want := int32(0)
			if waits && s.key != wire.KeyProduce { // which has it at its end (TestTranscripts)
				want = 1234
			}
			c := call{key: s.key, version: version}
			if got := c.throttleMillis(resp.AppendTo(nil)); got != want {
				t.Errorf("%s v%d: %d ms, not %d", kmsg.NameForKey(s.key), version, got, want)
			}
		}
	}
}
