package kafka

import (
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// traffic counts the bytes of requests and responses for k6's data_sent and data_received.
// VUs share clients, so the next VU that pushes samples reports them.
type traffic struct{ sent, received atomic.Int64 }

// OnBrokerWrite implements kgo.HookBrokerWrite.
func (t *traffic) OnBrokerWrite(_ kgo.BrokerMetadata, _ int16, bytes int, _, _ time.Duration, _ error) {
	t.sent.Add(int64(bytes))
}

// OnBrokerRead implements kgo.HookBrokerRead.
func (t *traffic) OnBrokerRead(_ kgo.BrokerMetadata, _ int16, bytes int, _, _ time.Duration, _ error) {
	t.received.Add(int64(bytes))
}
