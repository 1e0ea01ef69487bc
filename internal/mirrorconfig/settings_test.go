package mirrorconfig

import "testing"

var eastToWest = Flow{Source: "east", Target: "west"}

func TestCanonicalNames(t *testing.T) {
	for written, want := range map[string]string{
		"east->west.topics":             "topics",
		"topics.blacklist":              "topics.exclude",
		"west.offset.flush.interval.ms": FlushInterval,
		"east.consumer.isolation.level": "consumer.isolation.level",
		"producer.override.batch.size":  "producer.batch.size",
		"east.producer.batch.size":      "",
		"source.cluster.alias":          "source.cluster.alias",
	} {
		if got := eastToWest.Canonical(written); got != want {
			t.Errorf("%s is %q, want %q", written, got, want)
		}
	}
}

func TestWhichTopicsAreCopied(t *testing.T) {
	s := Defaults(eastToWest)
	if err := s.Set(Property{"topics", "orders, .*pay.*"}); err != nil {
		t.Fatal(err)
	}
	for topic, want := range map[string]bool{
		"orders": true, "orders2": false, "north.pay": true, "west.pay": false, "north.west.pay": false, "pay.west": true, "__pay": false,
	} {
		if s.Copies(topic) != want {
			t.Errorf("%s: want %t", topic, want)
		}
	}
	err := s.Set(Property{PolicyClass, "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"})
	if err != nil || s.RemoteName("orders") != "orders" || !s.Copies("west.pay") {
		t.Errorf("the identity policy has a prefix, or sees one: %v", err)
	}
}

func TestBadPropertiesAreRefused(t *testing.T) {
	for p, suggestion := range map[Property]string{
		{"offset.lag.mx", "1"}: OffsetLagMax, {TasksMax, "0"}: "", {"topics", "(?!a)"}: "", {PolicyClass, "com.example.Own"}: "",
	} {
		s := Defaults(eastToWest)
		if err := s.Set(p); err == nil || err.Suggestion != suggestion {
			t.Errorf("%v: %#v", p, err)
		}
	}
}
