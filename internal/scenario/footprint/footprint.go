// Package footprint computes how much of a broker's heap, open files and connections is in use, now and in the future.
// It counts what the broker holds, so a million producer ids cost no more than one. It never acts on a limit.
package footprint

import (
	"math"
	"time"
)

// Kind is a kind of thing that a broker holds.
type Kind int

// The kinds. A producer id counts once for each partition that remembers it.
const (
	Connection Kind = iota
	ProducerID
	SessionPartition // a partition in a fetch session
	Partition
	Segment
	kinds
)

func (k Kind) String() string {
	return [kinds]string{"connections", "producer ids", "partitions in fetch sessions", "partitions", "segments"}[k]
}

// Counts has a number for each Kind.
type Counts [kinds]int64

// Resource is something of which a broker can run out.
type Resource int

// The resources.
const (
	Heap Resource = iota
	OpenFiles
	Connections
	ConnectionsPerIP
	Resources // their number
)

// Amounts has a number for each Resource.
type Amounts [Resources]int64

// Unlimited is a limit that is never reached, and Forever a time.
const (
	Unlimited = math.MaxInt64
	Forever   = time.Duration(math.MaxInt64)
)

// Growth is things of one kind that arrive at a steady rate, from each of some identical sources.
type Growth struct {
	Kind      Kind
	Owner     string // an entry of clients, or the topic of segments
	Sources   int64  // of connections: their addresses
	PerSecond float64
	From, To  time.Duration
	Lifetime  time.Duration
}

// CountAt is the count of one source.
func (g *Growth) CountAt(t time.Duration) float64 {
	const countMax = 1e13 // beyond every limit, and without an overflow of its bytes
	from := g.From
	if t-from > g.Lifetime {
		from = t - g.Lifetime
	}
	return min(g.PerSecond*max(min(t, g.To)-from, 0).Seconds(), countMax/float64(g.Sources))
}

// Broker is one broker at an instant, and how its use grows from there.
type Broker struct {
	Limits       Amounts
	TLS          bool
	CleanerBytes int64 // log.cleaner.dedupe.buffer.size, which Kafka allocates when it starts
	// Held is what the broker holds besides the Growths. BusiestAddress is the most of those connections from one address.
	Held           Counts
	BusiestAddress int64
	// SessionPartitionsMax is what the cache of fetch sessions can take of the Growths.
	SessionPartitionsMax int64
	Growths              []Growth
}

// Use is what a broker holds, and what that takes.
type Use struct {
	Held Counts
	// Wanted includes what a resource's own limit turns away.
	Wanted Amounts
}

// UseAt applies the limits in Kafka's order: a connection that one limit turns away takes nothing of the next.
func (b *Broker) UseAt(t time.Duration) Use {
	u := Use{Held: b.Held}
	u.Wanted[ConnectionsPerIP] = b.BusiestAddress
	for i := range b.Growths {
		g := &b.Growths[i]
		each := g.CountAt(t)
		if g.Kind == Connection {
			u.Wanted[ConnectionsPerIP] = max(u.Wanted[ConnectionsPerIP], int64(each))
			each = min(each, float64(b.Limits[ConnectionsPerIP]))
		}
		u.Held[g.Kind] += int64(each * float64(g.Sources))
	}
	u.Held[SessionPartition] = min(u.Held[SessionPartition], b.Held[SessionPartition]+b.SessionPartitionsMax)
	u.Wanted[Connections] = u.Held[Connection]
	u.Held[Connection] = min(u.Held[Connection], b.Limits[Connections])
	u.Wanted[OpenFiles] = b.total(OpenFiles, u.Held)
	withoutFile := max(u.Wanted[OpenFiles]-b.Limits[OpenFiles], 0)
	u.Held[Connection] = max(u.Held[Connection]-withoutFile, 0)
	u.Wanted[Heap] = b.total(Heap, u.Held)
	return u
}

func (b *Broker) total(r Resource, held Counts) int64 {
	sum, each := b.Costs(r)
	for kind, count := range held {
		sum += count * each[kind]
	}
	return sum
}

// Exceeds reports whether a resource has run out.
func (b *Broker) Exceeds(u *Use, r Resource) bool {
	if r == Heap {
		return b.FreeHeap(u) < 0
	}
	return u.Wanted[r] > b.Limits[r]
}

// LargestHolder returns the kind that takes the most of a resource.
func (b *Broker) LargestHolder(u *Use, r Resource) (largest Kind) {
	_, each := b.Costs(r)
	for kind := range kinds {
		if u.Held[kind]*each[kind] > u.Held[largest]*each[largest] {
			largest = kind
		}
	}
	return largest
}

// LargestOwner returns the owner of the largest Growth of a kind; "" if the broker holds more of that kind without any.
func (b *Broker) LargestOwner(kind Kind, t time.Duration) (owner string) {
	var most, sum int64
	for i := range b.Growths {
		if g := &b.Growths[i]; g.Kind == kind {
			count := int64(g.CountAt(t) * float64(g.Sources))
			if sum += count; count > most {
				owner, most = g.Owner, count
			}
		}
	}
	if sum < b.Held[kind] {
		return ""
	}
	return owner
}

// projectionMax is how far RunsOut looks ahead.
const projectionMax = 10 * 365 * 24 * time.Hour

// RunsOut returns the first resource that runs out after an instant, and when, to a hundredth of the time until then.
func (b *Broker) RunsOut(after time.Duration) (r Resource, at time.Duration, found bool) {
	for ahead := time.Second; ahead < projectionMax && len(b.Growths) > 0; ahead += ahead / 100 {
		u := b.UseAt(after + ahead)
		for r := range Resources {
			if b.Exceeds(&u, r) {
				return r, after + ahead, true
			}
		}
	}
	return 0, 0, false
}
