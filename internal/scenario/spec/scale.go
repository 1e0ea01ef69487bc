package spec

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Scale is the N of a 1/N scale model. 0 and 1 are the full size.
type Scale int64

const scaleMax = 1000

// String is the scale as written: 1/20.
func (n Scale) String() string { return fmt.Sprintf("1/%d", max(n, 1)) }

// parseScale reads 1/20, 1:20, 0.05 and 5%.
func parseScale(text string) (Scale, *quantity.Problem) {
	ppm, ok := quantity.Decimal(text, 1e6)
	if percent, problem := quantity.Percent(text); problem == nil {
		ppm, ok = percent, true
	}
	var n int64
	problem := &quantity.Problem{Message: fmt.Sprintf("a scale is written 1/N, with a whole N from 1 to %d", scaleMax)}
	switch one, divisor, cut := strings.Cut(strings.ReplaceAll(text, ":", "/"), "/"); {
	case cut && strings.TrimSpace(one) == "1":
		n, _ = quantity.Count(strings.TrimSpace(divisor))
	case ok && ppm > 1e6 && ppm%1e6 == 0:
		problem.Suggestion = "1/" + text
	case ok && ppm > 0 && 1e6%ppm == 0:
		n = 1e6 / ppm
	}
	if n < 1 || n > scaleMax {
		return 0, problem
	}
	return Scale(n), nil
}

// Modelled describes a scenario that Model has made. It is zero in any other.
type Modelled struct {
	Scale Scale
	// NotChecked names what the full scenario expects and a model cannot tell, one sentence each.
	NotChecked []string
	// Unscalable names the thresholds that no model can check, and TooSmall those that a larger one could.
	Unscalable, TooSmall []string
	// MessageSizes has each producer's at full size, by its name. A model shortens the values by what its further batch headers add.
	MessageSizes map[string]Size
}

// Model returns the scenario that is simulated: s itself or, if it has a scale, a copy with the load
// and every capacity divided by it. Topology, latencies and time-outs stay, so outages, catch-up
// and lag keep their length.
func (s *Scenario) Model() *Scenario {
	n := s.Scale
	if n <= 1 {
		return s
	}
	m := *s
	m.Scale, m.Modelled = 0, Modelled{Scale: n, MessageSizes: map[string]Size{}}
	for _, p := range s.Workload.Producers {
		m.Modelled.MessageSizes[p.Name] = p.MessageSize
	}
	m.Workload.Producers = scaledEach(s.Workload.Producers, n.scaleProducer)
	batchBytes := m.largestBatch()
	n.scaleCluster(&m.Cluster, batchBytes)
	m.Topics = scaledEach(s.Topics, n.scaleTopic)
	m.Quotas = scaledEach(s.Quotas, n.scaleQuota)
	m.Timeline = scaledEach(s.Timeline, func(e *Event) { updateKeys(&e.Action, func(keys scaler) { keys.scale(n) }) })
	m.Workload.Consumers = scaledEach(s.Workload.Consumers, func(c *Consumer) { n.scaleConsumer(c, batchBytes) })
	m.scaleExpectations()
	return &m
}

func scaledEach[T any](list []T, scale func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		scale(&list[i])
	}
	return list
}

// divide scales a limit down to no less than floor. A limit below the floor stays, and so does "none".
func divide[T ~int64](limit *T, n Scale, floor int64) {
	if limit != nil && int64(*limit) > floor && *limit < math.MaxInt64 {
		*limit = T(max((int64(*limit)+int64(n)/2)/int64(n), floor))
	}
}

// divided is divide for an optional key, whose value the full scenario shares.
func divided[T ~int64](limit *T, n Scale) *T {
	if limit != nil {
		limit = new(*limit)
		divide(limit, n, 1)
	}
	return limit
}

func (n Scale) rate(r Rate) Rate {
	if r.Count == 0 {
		return r
	}
	scaled, problem := quantity.RateOf(big.NewRat(r.Count, int64(n)), r.Per)
	if problem != nil {
		return Rate{Count: 1, Per: time.Hour}
	}
	return Rate(scaled)
}

// largestBatch bounds the batches of all producers. A fetch that is limited to less gets records of one partition only.
func (s *Scenario) largestBatch() (bytes int64) {
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		bytes = max(bytes, p.Settings.BatchSizeBytes, estimatedBatchBytes(p))
	}
	return bytes
}

func (n Scale) scaleCluster(c *Cluster, batchBytes int64) {
	net, d := &c.Network, &c.Disks
	net.Links = scaledEach(net.Links, func(z *ZoneLink) { divide(&z.Link.Bandwidth, n, 1) })
	for _, b := range []*Bandwidth{&net.Interface, &net.Flow, &net.SameZone.Bandwidth, &net.CrossZone.Bandwidth} {
		divide(b, n, 1)
	}
	for _, size := range []*Size{&d.Bandwidth, &d.PageCache, &d.DirtyLimit, &d.Capacity, &c.ObjectStore.Bandwidth} {
		divide(size, n, 1)
	}
	divide(&d.IOPS, n, 1)
	b := &c.Brokers
	b.Divisor = n
	b.Overrides = scaledEach(b.Overrides, func(o *Override) {
		o.Interface, o.Disks.IOPS = divided(o.Interface, n), divided(o.Disks.IOPS, n)
		for _, size := range []**Size{&o.Disks.Bandwidth, &o.Disks.PageCache, &o.Disks.DirtyLimit, &o.Disks.Capacity} {
			*size = divided(*size, n)
		}
		own, _ := config.UpdateBroker(b.Settings, o.Config)
		o.Config = n.scaleProperties(o.Config, brokerCapacities(&own, batchBytes), false)
	})
	b.Config = n.scaleProperties(b.Config, brokerCapacities(&b.Settings, batchBytes), true)
}

// capacity is a Kafka property that scales, with the setting that holds it.
type capacity struct {
	name  string
	value *int64
	floor int64
}

const (
	segmentBytesMin = 1 << 20 // Kafka's
	packetBytes     = 1460
)

func brokerCapacities(b *config.Broker, batchBytes int64) []capacity {
	return []capacity{
		{"socket.send.buffer.bytes", &b.SocketSendBufferBytes, packetBytes},
		{"socket.receive.buffer.bytes", &b.SocketReceiveBufferBytes, packetBytes},
		{"replica.socket.receive.buffer.bytes", &b.ReplicaSocketReceiveBufferBytes, packetBytes},
		{"replica.fetch.min.bytes", &b.ReplicaFetchMinBytes, 1},
		{"replica.fetch.max.bytes", &b.ReplicaFetchMaxBytes, batchBytes},
		{"replica.fetch.response.max.bytes", &b.ReplicaFetchResponseMaxBytes, batchBytes},
		{"fetch.max.bytes", &b.FetchMaxBytes, max(batchBytes, 1024)},
		{"leader.replication.throttled.rate", &b.LeaderThrottledRate, 1},
		{"follower.replication.throttled.rate", &b.FollowerThrottledRate, 1},
		{"replica.alter.log.dirs.io.max.bytes.per.second", &b.LogDirs.MoveBytesPerSecond, 1},
		{"log.cleaner.io.max.bytes.per.second", (*int64)(&b.LogCleanerBytesPerSecond), 1},
		{"remote.log.manager.copy.max.bytes.per.second", &b.Tiering.CopyQuota.BytesPerSecond, 1},
		{"remote.log.manager.fetch.max.bytes.per.second", &b.Tiering.FetchQuota.BytesPerSecond, 1},
		{"log.local.retention.bytes", &b.TopicDefaults.Tiering.LocalRetentionBytes, 1},
		{"log.remote.copy.lag.bytes", &b.TopicDefaults.Tiering.CopyLagBytes, 1},
		{"log.retention.bytes", &b.TopicDefaults.RetentionBytes, 1},
		{"log.segment.bytes", &b.TopicDefaults.SegmentBytes, max(segmentBytesMin, b.TopicDefaults.MaxMessageBytes)},
	}
}

func topicCapacities(t *config.Topic) []capacity {
	return []capacity{
		{"retention.bytes", &t.RetentionBytes, 1},
		{"segment.bytes", &t.SegmentBytes, max(segmentBytesMin, t.MaxMessageBytes)},
		{"local.retention.bytes", &t.Tiering.LocalRetentionBytes, 1},
		{"remote.copy.lag.bytes", &t.Tiering.CopyLagBytes, 1},
	}
}

// scaleProperties divides the settings, and returns the properties with the new values. With add
// it includes those that were at their default.
func (n Scale) scaleProperties(properties []KV, capacities []capacity, add bool) []KV {
	properties = slices.Clone(properties)
	for _, c := range capacities {
		before := *c.value
		divide(c.value, n, c.floor)
		scaled := KV{Name: c.name, Value: strconv.FormatInt(*c.value, 10)}
		switch at := slices.IndexFunc(properties, func(kv KV) bool { return kv.Name == c.name }); {
		case *c.value == before:
		case at >= 0:
			properties[at] = scaled
		case add:
			properties = append(properties, scaled)
		}
	}
	return properties
}

func (n Scale) scaleTopic(t *Topic) {
	t.Config = n.scaleProperties(t.Config, topicCapacities(&t.Settings), false)
	divide(&t.History.Size, n, t.Partitions*int64(t.InitialHistory().MessageSize))
}

func (n Scale) scaleQuota(q *Quota) {
	divide(&q.ProducerByteRate, n, 1)
	divide(&q.ConsumerByteRate, n, 1)
}

func (n Scale) scaleProducer(p *Producer) {
	updateKeys(&p.Load, func(keys Executor) { keys.scale(n) })
	n.scaleBatches(p)
	c := &p.Settings
	divide(&c.BufferMemoryBytes, n, max(c.BatchSizeBytes, estimatedBatchBytes(p)))
	divide(&c.MaxRequestSizeBytes, n, max(c.BatchSizeBytes, estimatedBatchBytes(p)))
	divide(&c.SendBufferBytes, n, packetBytes)
	divide(&c.ReceiveBufferBytes, n, packetBytes)
}

const (
	// modelLingerMax keeps a model's linger.ms far below the outages that it measures.
	modelLingerMax   = 100
	batchHeaderBytes = 61
)

// RecordsPerBatch is how many records a full batch holds.
func (p *Producer) RecordsPerBatch() int64 {
	if p.BatchRecords > 0 {
		return p.BatchRecords
	}
	return max(1, (p.Settings.BatchSizeBytes-batchHeaderBytes)/(int64(p.MessageSize)+framingBytesMin-batchHeaderBytes))
}

// scaleBatches divides the batches, and with them the bytes in flight, whose time in a saturated
// queue then stays the same. Records and batch headers cannot be divided, which it makes up for.
func (n Scale) scaleBatches(p *Producer) {
	c, full := &p.Settings, p.RecordsPerBatch()
	divide(&c.BatchSizeBytes, n, 1)
	divide(&p.BatchRecords, n, 1)
	divide(&c.BatchRecordsMax, n, 1)
	divide(&c.BufferRecords, n, 1)
	model := p.RecordsPerBatch()
	if p.executor().keepsTiming {
		return
	}
	// Two requests in flight keep the guarantees of more: only one rules out reordering.
	if wanted := c.MaxInFlight * full / (int64(n) * model); wanted < c.MaxInFlight && c.MaxInFlight > 2 {
		c.MaxInFlight = max(wanted+1, 2)
	}
	if model > 1 {
		c.LingerMillis = max(c.LingerMillis, min(c.LingerMillis*int64(n), modelLingerMax, c.DeliveryTimeoutMillis/10))
	}
	if c.Compression == clientconfig.CompressionNone {
		p.MessageSize = max(p.MessageSize-Size(batchHeaderBytes/model-batchHeaderBytes/full), min(p.MessageSize, 32))
	}
}

func (n Scale) scaleConsumer(consumer *Consumer, batchBytes int64) {
	consumer.ProcessingTime *= time.Duration(n)
	if consumer.State != nil {
		consumer.State = new(*consumer.State)
		divide(&consumer.State.Size, n, 1)
		divide(&consumer.State.RestoreRate, n, 1)
	}
	if consumer.Sink != nil && consumer.Sink.FlushRecords > 0 {
		consumer.Sink = new(*consumer.Sink)
		divide(&consumer.Sink.FlushRecords, n, 1)
	}
	divide(&consumer.Streams.AcceptableLag, n, 1)
	consumer.Lag = slices.Clone(consumer.Lag)
	for i := range consumer.Lag {
		consumer.Lag[i].Records /= int64(n)
	}
	c := &consumer.Settings
	divide(&c.MaxPollRecords, n, 1)
	divide(&c.FetchMinBytes, n, 1)
	divide(&c.FetchMaxBytes, n, batchBytes)
	divide(&c.MaxPartitionFetchBytes, n, batchBytes)
	divide(&c.SendBufferBytes, n, packetBytes)
	divide(&c.ReceiveBufferBytes, n, packetBytes)
}

// modelRecordsMin is the smallest count of records that a model compares with: below it single records decide.
const modelRecordsMin = 20

// scaleExpectations divides the limits that follow the load, and removes those that do not scale.
func (s *Scenario) scaleExpectations() {
	x, n := &s.Expect, s.Modelled.Scale
	for _, list := range []*[]Assertion{&x.Thresholds, &x.DuringFault} {
		var kept []Assertion
		for _, a := range *list {
			if scaled, ok := n.assertion(a); ok {
				kept = append(kept, scaled)
			} else if a.FollowsTheLoad() {
				s.Modelled.TooSmall = lists.AppendNew(s.Modelled.TooSmall, a.String())
			} else {
				s.Modelled.Unscalable = lists.AppendNew(s.Modelled.Unscalable, a.String())
			}
		}
		*list = kept
	}
	x.AfterHeal = slices.DeleteFunc(slices.Clone(x.AfterHeal), func(r Recovery) bool {
		if r.Name == "produce_latency" {
			s.Modelled.Unscalable = lists.AppendNew(s.Modelled.Unscalable, "after_heal produce_latency")
		}
		return r.Name == "produce_latency"
	})
	for _, minimum := range []*int64{&x.Minimums.Acked, &x.Minimums.Delivered, &x.Minimums.Compacted} {
		*minimum = min(*minimum, max(1, *minimum/int64(n)))
	}
	notes := &s.Modelled.NotChecked
	lossy := func(e Event) bool { return e.LostPackets() > 0 }
	if c := &s.Cluster.Network; c.SameZone.Loss+c.CrossZone.Loss > 0 || slices.ContainsFunc(s.Timeline, lossy) ||
		slices.ContainsFunc(c.Links, func(z ZoneLink) bool { return z.Link.Loss > 0 }) {
		*notes = append(*notes, "how much throughput packet loss costs, which does not scale.")
	}
	const usualBufferBytes = 64 << 10
	if usualBufferBytes/int64(n) < packetBytes/2 && s.BehavesAsKafka() {
		*notes = append(*notes, "whether a socket buffer limits a connection, because a model's buffers cannot be smaller than a packet.")
	}
	if slices.ContainsFunc(s.Workload.Consumers, func(c Consumer) bool { return c.Share }) {
		*notes = append(*notes, "the limit of share.partition.max.record.locks, which is not scaled.")
	}
}

// FollowsTheLoad reports whether an assertion is about a number of records.
func (a *Assertion) FollowsTheLoad() bool {
	m, _ := findMetric(a.Metric)
	return m.scales == followsTheLoad
}

// assertion returns an assertion as a model is held to it, and false if its metric does not scale.
func (n Scale) assertion(a Assertion) (Assertion, bool) {
	switch m, _ := findMetric(a.Metric); m.scales {
	case keepsItsValue:
		return a, true
	case followsTheLoad:
		if a.Limit <= 1 && (a.Compare == Less || a.Compare == GreaterOrEqual) || a.Limit == 0 { // none, or any
			return a, true
		}
		a.Limit /= int64(n)
		at := strings.IndexAny(a.Text, "<>=!")
		a.Text = fmt.Sprintf("%s%s%d (1/%d of %s)", a.Text[:at], a.Compare, a.Limit, n, strings.TrimLeft(a.Text[at:], "<>=!"))
		return a, a.Limit >= modelRecordsMin && a.Compare != Equal && a.Compare != NotEqual
	}
	return a, false
}

// SplitsRecords reports whether a model's batches would have to be smaller than a record.
func (s *Scenario) SplitsRecords(n Scale) bool {
	return slices.ContainsFunc(s.Workload.Producers, func(p Producer) bool { return 2*p.RecordsPerBatch() < int64(n) })
}

// Divisible reports whether the scenario's scale is one that a file may have.
func (s *Scenario) Divisible() bool {
	n := max(1, int64(s.Scale))
	return !slices.ContainsFunc(s.Workload.Producers, func(p Producer) bool {
		keys, checks := p.Load.(scaleChecker)
		return checks && keys.indivisible(&p, Scale(n)) != ""
	}) && !slices.ContainsFunc(s.Workload.Consumers, func(c Consumer) bool { return c.pollsLessThan(n) })
}

func (c *Consumer) pollsLessThan(n int64) bool {
	return c.ProcessingTime > 0 && c.Settings.MaxPollRecords < n
}

// checkScale refuses a scale at which a single record would stand for more than a client has at a time.
func (l *loader) checkScale(s *Scenario) *yamltree.Error {
	n := int64(s.Scale)
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		if keys, ok := p.Load.(scaleChecker); ok && n > 1 {
			if why := keys.indivisible(p, s.Scale); why != "" {
				return l.Refuse("scale", why)
			}
		}
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; c.pollsLessThan(n) {
			return l.Refuse("scale", fmt.Sprintf("at this scale, consumer %s would take longer for one record than for a whole poll "+
				"at full size; use a scale of at most 1/%d (its max.poll.records)",
				c.Name, c.Settings.MaxPollRecords))
		}
	}
	return nil
}
