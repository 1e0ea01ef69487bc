package footprint

import (
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
)

const none = Unlimited

// Goal: the first resource runs out when arithmetic says so, and never if the growth ends in time.
func TestRunsOut(t *testing.T) {
	leak := Growth{Kind: Connection, Sources: 4, PerSecond: 1, To: Forever, Lifetime: Forever}
	ids := Growth{Kind: ProducerID, Sources: 1, PerSecond: 100, To: Forever, Lifetime: 24 * time.Hour}
	old, ended, expiring, slow := leak, leak, ids, leak
	old.From, ended.To, expiring.Lifetime, slow.PerSecond = -200*time.Second, 250*time.Second, time.Hour, 1e-5
	heap, connections := Amounts{1e9, none, none, none}, Amounts{none, none, 1000, none}
	for name, c := range map[string]struct {
		limits   Amounts
		growth   Growth
		resource Resource
		seconds  float64
	}{
		"connections":     {connections, leak, Connections, 250},
		"old leak":        {connections, old, Connections, 50},
		"slow leak":       {connections, slow, Connections, 250e5},
		"up to the limit": {limits: connections, growth: ended},
		"one address":     {Amounts{none, none, 1000, 200}, leak, ConnectionsPerIP, 201},
		"files":           {Amounts{none, 918, 1000, none}, leak, OpenFiles, 200},
		"producer ids":    {heap, ids, Heap, (980e6 - 131.4e6) / 269 / 100},
		"ids that expire": {limits: heap, growth: expiring},
		"fetch sessions":  {limits: heap, growth: Growth{Kind: SessionPartition, Sources: 1, PerSecond: 1e6, To: Forever, Lifetime: Forever}},
	} {
		b := Broker{Limits: c.limits, CleanerBytes: 100e6, SessionPartitionsMax: 1000, Growths: []Growth{c.growth}}
		r, at, found := b.RunsOut(10 * time.Second)
		if found != (c.seconds > 0) || r != c.resource || at.Seconds() < c.seconds || at.Seconds() > 1.02*c.seconds {
			t.Errorf("%s: resource %d at %s, want %d at %g s", name, r, at, c.resource, c.seconds)
		}
	}
}

// Goal: a connection that one limit turns away takes nothing of the next resource.
func TestLimitsProtectEachOther(t *testing.T) {
	b := Broker{Limits: Amounts{none, 218, 150, 100}, TLS: true, Held: Counts{Connection: 5, SessionPartition: 7}, SessionPartitionsMax: 3}
	b.Growths = []Growth{
		{Kind: Connection, Owner: "small", Sources: 1, PerSecond: 0.1, To: Forever, Lifetime: Forever},
		{Kind: Connection, Owner: "large", Sources: 2, PerSecond: 10, To: Forever, Lifetime: Forever},
		{Kind: SessionPartition, Owner: "reader", Sources: 1, PerSecond: 100, To: Forever, Lifetime: Forever},
	}
	u := b.UseAt(100 * time.Second)
	if want := (Amounts{31_400_000 + 100*56_900 + 10*114, 268, 215, 1000}); u.Wanted != want {
		t.Errorf("wanted %v, want %v", u.Wanted, want)
	}
	if b.LargestOwner(Connection, time.Minute) != "large" || b.LargestOwner(Connection, 100*time.Millisecond) != "" {
		t.Error("a leak is not blamed exactly when it has most of the connections")
	}
	u.Held[ProducerID], u.Held[Segment] = 100_000, 99
	if b.LargestHolder(&u, Heap) != ProducerID || b.LargestHolder(&u, OpenFiles) != Connection {
		t.Error("the holder does not depend on the resource")
	}
}

// Goal: full collections begin at G1's reserve, and the cores share their work.
func TestFullCollection(t *testing.T) {
	b := Broker{Limits: Amounts{1000 << 20}, CleanerBytes: 101 << 20}
	for mebibytes, want := range map[int64]time.Duration{900: 0, 901: 330 * time.Millisecond} {
		if got := b.FullCollection(&Use{Wanted: Amounts{mebibytes << 20}}, 4); got != want {
			t.Errorf("%d MiB: %s, want %s", mebibytes, got, want)
		}
	}
}

// Goal: segments grow by time or by size, no faster than the writes, and until retention deletes them.
func TestSegmentGrowth(t *testing.T) {
	for want, topic := range map[float64]config.Topic{
		500:  {SegmentMillis: 2000, SegmentBytes: 1e9, RetentionMillis: -1, RetentionBytes: -1},
		4000: {SegmentMillis: 1, SegmentBytes: 1e9, RetentionMillis: -1, RetentionBytes: -1},
		40:   {SegmentMillis: 2000, SegmentBytes: 1e9, RetentionMillis: 100_000, RetentionBytes: -1},
		90:   {SegmentMillis: 1e9, SegmentBytes: 4e6, RetentionMillis: 1e9, RetentionBytes: 400e6},
		0:    {SegmentMillis: 2000, SegmentBytes: 1e9, RetentionMillis: 0, RetentionBytes: -1},
	} {
		g := Writes{Records: 4, Bytes: 1e6}.SegmentGrowth(&topic, 11)
		if got := g.CountAt(1000*time.Second) * float64(g.Sources); got != want {
			t.Errorf("%g more segments, want %g", got, want)
		}
	}
}

// Goal: an old application has only the ids that have not expired, and the owner with the most sources can be the largest.
func TestOldGrowth(t *testing.T) {
	b := Broker{Limits: Amounts{none, none, none, none}, Held: Counts{Connection: 10}, Growths: []Growth{
		{Kind: ProducerID, Owner: "many", Sources: 10, PerSecond: 1, From: -time.Hour, To: Forever, Lifetime: 100 * time.Second},
		{Kind: ProducerID, Owner: "one", Sources: 1, PerSecond: 5, From: -time.Hour, To: Forever, Lifetime: 100 * time.Second},
	}}
	if u := b.UseAt(time.Second); u.Wanted[Heap] != 31_400_000+10*1540+1500*269 || b.LargestOwner(ProducerID, time.Second) != "many" {
		t.Errorf("%+v", u)
	}
}
