package advice

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/explain/tuning"
)

// Goal: a cure that needs no other change gets none.
func TestCuresWithoutCompanions(t *testing.T) {
	const history = `topics.orders.history={"size":"1GB","age":"1h"} topics.orders.config.retention.ms=7200000`
	for name, c := range map[string]struct{ base, cure string }{
		"a number that is no min.insync.replicas": {"cluster.brokers.config.default.replication.factor=1", shop + "config.linger.ms=2"},
		"an unlimited retention":                  {history, "topics.orders.config.retention.ms=-1"},
		"the default retention":                   {history, "topics.orders.config.retention.ms=null"},
		"the default delivery timeout":            {shop + "config.delivery.timeout.ms=40000", shop + "config.delivery.timeout.ms=null"},
		"acks beside a long request timeout":      {shop + "config.request.timeout.ms=200000", shop + "config.acks=all"},
	} {
		cure := changesOf(c.cure)
		if got := Complete(variantOf(t, c.base), cure); !slices.Equal(got, cure) {
			t.Errorf("%s: got %v, want %v", name, got, cure)
		}
	}
}

// Goal: a companion below one second is not rounded down to 0.
func TestShortCompanionKeepsItsValue(t *testing.T) {
	s := variantOf(t, shop+"client=librdkafka "+shop+"config.reconnect.backoff.ms=2000")
	want := changesOf(shop + "config.reconnect.backoff.max.ms=500 " + shop + "config.reconnect.backoff.ms=500")
	if got := Complete(s, want[:1]); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Goal: a number needs no documented range if it stands for a word, or if it belongs to no Kafka property.
func TestNumbersWithoutARangeArePermitted(t *testing.T) {
	guard := &Guard{Ranges: tuning.Documented()}
	for _, cure := range []string{shop + "config.acks=-1", "cluster.brokers.count=6"} {
		if !guard.permits(variantOf(t, ""), variantOf(t, cure), changesOf(cure)) {
			t.Errorf("%s is refused", cure)
		}
	}
}
