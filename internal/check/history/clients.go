package history

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Clients is the traffic of the producers, or the consumers, of one name.
type Clients struct {
	Name     string
	From, To clock.Instant  // when they run
	Latency  *phase.Latency // to the acknowledgement or the delivery; nil unless a threshold needs it

	// IsCounted is set for producers that stop after a number of records. LastResponse is at most To.
	IsCounted    bool
	LastResponse clock.Instant

	Responses       Tally
	Bytes           Tally
	Throttled       Tally // nanoseconds
	LongestThrottle [phase.Count]time.Duration
}

// Exchanged records a response to a Produce or a Fetch, as brokers count it for quotas.
func (h *History) Exchanged(c *Clients, bytes int, throttled time.Duration) {
	now := h.Now()
	c.LastResponse = min(now, c.To)
	if now < c.From || now >= c.To {
		return
	}
	in := h.Faults.PhaseOf(now)
	c.Responses[in]++
	c.Bytes[in] += int64(bytes)
	c.Throttled[in] += int64(throttled)
	c.LongestThrottle[in] = max(c.LongestThrottle[in], throttled)
}

// ProducersNamed are the producers of a name, or all if it is empty.
func (h *History) ProducersNamed(name string) []*Clients {
	return named(slices.Clone(h.Producers), name)
}

// ConsumersNamed are the consumers of a name, or all if it is empty.
func (h *History) ConsumersNamed(name string) []*Clients {
	all := make([]*Clients, len(h.Readers))
	for i := range h.Readers {
		all[i] = h.Readers[i].Clients
	}
	return named(all, name)
}

func named(all []*Clients, name string) []*Clients {
	return slices.DeleteFunc(slices.Compact(all), func(c *Clients) bool { return name != "" && c.Name != name })
}

// Reader is one consumer of the scenario.
type Reader struct {
	Name     string
	Consumer *spec.Consumer
	Group    *Group
	Clients  *Clients
	Received int64         // records, with repeats
	Slowed   time.Duration // its processing time under the fault slow_application; 0 without that fault
	work     work
}

func (r *Reader) readsCommitted() bool {
	return r.Consumer.Settings.Isolation == clientconfig.ReadCommitted
}

// consumerProtocol reports whether its group.protocol is consumer (KIP-848).
func (r *Reader) consumerProtocol() bool {
	return r.Consumer.Settings.GroupProtocol == clientconfig.ProtocolConsumer
}

// work is the time that a reader's application spends on records.
type work struct {
	sum     time.Duration // for all that it has received
	until   clock.Instant // when it will be done with them
	longest time.Duration // the longest queue of work that the application has had
}

func (w *work) add(now clock.Instant, d time.Duration) {
	w.sum, w.until = w.sum+d, max(w.until, now).Add(d)
	w.longest = max(w.longest, w.until.Sub(now))
}

// LongestWork is the longest time that a member of a group has needed for the records of one poll.
func (h *History) LongestWork(g *Group) (longest time.Duration) {
	for _, reader := range g.Members {
		longest = max(longest, h.Readers[reader].work.longest)
	}
	return longest
}

// done is how long it has worked so far.
func (w *work) done(now clock.Instant) time.Duration { return w.sum - max(0, w.until.Sub(now)) }

// stop drops the work that is left when the process is killed.
func (w *work) stop(now clock.Instant) { w.sum, w.until = w.done(now), min(w.until, now) }

// GroupOf is a reader's group; nil for a reader of the final read.
func (h *History) GroupOf(reader int32) *Group {
	if int(reader) < len(h.Readers) {
		return h.Readers[reader].Group
	}
	return nil
}

// ReaderName is a reader's name in the scenario.
func (h *History) ReaderName(reader int32) string {
	if int(reader) < len(h.Readers) {
		return h.Readers[reader].Name
	}
	return "simrun's own reader" // which follows the logs during the run, and then does the final read
}

// Group is the group of a name; nil if the scenario has none.
func (h *History) Group(name string) *Group {
	if i := slices.IndexFunc(h.Groups, func(g *Group) bool { return g.Name == name }); i >= 0 {
		return h.Groups[i]
	}
	return nil
}

func (h *History) addClients() {
	s := h.Plan
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		c := &Clients{Name: p.Name, From: Origin.Add(p.StartAt), To: Origin.Add(s.LoadEnd(p)), IsCounted: p.Records() > 0}
		h.Producers = append(h.Producers, slices.Repeat([]*Clients{c}, int(s.MostClients(p.Name, p.Count)))...)
	}
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		g := h.Group(c.Group)
		if g == nil {
			g = h.addGroup(c.Group)
		}
		h.subscribe(g, c)
		g.Moves = g.Moves || slices.Contains(s.Moving, c.Name)
		if !slices.ContainsFunc(s.Workload.Consumers, func(o spec.Consumer) bool {
			return o.Group == c.Group && !slices.Contains(s.Guests, o.Name)
		}) {
			g.Presence = nil // until it arrives
		}
		clients := &Clients{Name: c.Name, From: Origin.Add(c.StartAt), To: Origin.Add(cmp.Or(c.StopAt, s.Duration))}
		for n := range int(c.Count + s.Spares(c)) {
			g.Members = append(g.Members, int32(len(h.Readers)))
			h.Readers = append(h.Readers, Reader{Name: c.Name + "-" + strconv.Itoa(n+1), Consumer: c, Group: g, Clients: clients})
		}
	}
}

func (h *History) addGroup(name string) *Group {
	s := h.Plan
	g := &Group{Name: name, Number: int32(len(h.Groups)), Subscribed: make([]bool, len(h.Topics)), Presence: NewPresence(s, name, Origin)}
	g.Earliest = true
	g.Partitions = make([][]GroupPartition, len(h.Topics))
	if !h.Real {
		g.Unstable.Wait(Origin)
	}
	if share := s.ShareGroup(name); share != nil {
		g.GroupKind = GroupKind{
			Share: true, Earliest: share.AutoOffsetReset == config.ShareResetEarliest, ReadCommitted: share.IsolationLevel == 1,
			DeadLetters: s.DeadLetterQueue(name) != "",
		}
		if g.ReadCommitted {
			h.Checkers.Transactions.KeepAborted()
		}
		lock := h.shortestTimeout(time.Duration(share.RecordLockDurationMillis) * time.Millisecond)
		h.Checkers.Shares.Rules(g.Number, lin.ShareRules{Limit: int16(share.DeliveryCountLimit), Lock: int64(lock)})
	}
	h.Groups = append(h.Groups, g)
	return g
}

// subscribe adds the topics and settings of some consumers to their group.
func (h *History) subscribe(g *Group, c *spec.Consumer) {
	g.Copies = g.Copies || c.CopiesOnce()
	g.Writes = g.Writes || c.CopyTo != "" || c.WritesChangelog()
	g.FinishesLater = g.FinishesLater || !h.Real && h.Plan.FinishesLater(c)
	if !g.Share {
		g.Earliest = g.Earliest && c.Settings.AutoOffsetReset == clientconfig.ResetEarliest
		g.ReadCommitted = g.ReadCommitted || c.Settings.Isolation == clientconfig.ReadCommitted
	}
	for t := range h.Topics {
		if !g.Subscribed[t] && slices.Contains(c.Topics, h.Topics[t].Name) {
			g.Subscribed[t], h.Topics[t].groups = true, append(h.Topics[t].groups, g)
			g.extend(int32(t), len(h.Topics[t].Partitions))
			g.Unowned += h.Topics[t].Existing
		}
	}
}

// shortestTimeout is how soon a timeout ends on the fastest clock of the timeline.
func (h *History) shortestTimeout(timeout time.Duration) time.Duration {
	var drift time.Duration
	for i := range h.Plan.Timeline {
		drift = max(drift, spec.As[spec.ClockFault](h.Plan.Timeline[i].Action).Drift)
	}
	mark.If(drift > 0, "lock-on-a-fast-clock")
	return time.Duration(float64(timeout) / (time.Second + drift).Seconds())
}
