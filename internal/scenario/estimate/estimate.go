// Package estimate predicts from a plan alone what one run of it costs. The figures are meant to tell seconds from
// hours and megabytes from gigabytes, and no more.
package estimate

import (
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Cost is what a run takes on one core of a 2 GHz server.
type Cost struct {
	CPU       time.Duration
	Memory    int64 // peak, in bytes
	InFlight  int64 // the part of Memory that producers hold
	TempBytes int64
}

// Fitted roughly to the runs of docs/reference/timings.md. Times are in seconds, sizes in bytes.
const (
	// An event is slower in a cluster whose connections do not fit the processor's cache.
	eventTime, largeEventTime = 3e-6, 5.5e-6
	largeConnections          = 2000
	// Saturated producers put several batches into each request, which then share its events.
	saturatedShare = 0.3
	byteTime       = 0.5e-9 // to write, to store and for each group; replicas share that work
	recordTime     = 15e-9  // for each reader
	replicaTime    = 0.3e-3 // to create a replica and check it in the end
	memberTime     = 1e-3   // to join its group, and for its part in rebalances
	brokerPairTime = 50e-6  // every broker learns of every other
	// idleEvents is a second of one connection's long polls, nodeEvents one of a node's heartbeats and timers.
	idleEvents, nodeEvents = 6, 20

	baseMemory       = 70e6
	nodeMemory       = 1e6
	replicaMemory    = 17e3
	clientMemory     = 100e3
	readerMemory     = 12e3 // for each partition of each group
	connectionMemory = 8e3
	brokerCache      = 12e6  // recent batches
	plainContents    = 130e6 // until the disks pack what they hold
	checkerMemory    = 60e6  // until the checkers page out their batches
	batchMemory      = 100
	objectMemory     = 1e3 // a segment in the object store, with its entry in each copy of the catalog
	indexEntry       = 24  // for each indexSpacing of a replica, up to indexEntriesMax in a segment
	indexSpacing     = 32e3
	indexEntriesMax  = 4096

	batchTemp, recordTemp = 130, 20

	// A closed loop without think time is taken to wait this long for each acknowledgement.
	roundTrip = 5 * time.Millisecond
	// connectionSpeed bounds what one of its producers sends in a second.
	connectionSpeed = 100e6
	// stallMax is how long producers' buffers fill during a fault before new leaders are elected.
	stallMax = 15 * time.Second
)

// totals sums up the load of a scenario.
type totals struct {
	seconds         float64 // of load
	events, batches float64
	// The batches that have events of their own: as sent, for each follower, and for each group.
	sentBatches, copiedBatches, readBatches float64
	bytes, storedBytes                      float64 // written once, and on all replicas
	sentBytes                               float64 // to followers and consumers
	handled                                 float64 // bytes that brokers receive, write and send
	time                                    float64 // that does not depend on events
	inFlight, temp, index                   float64
}

func totalsOf(s *plan.Cluster) (load totals) {
	for i := range s.Workload.Producers {
		load.add(s, &s.Workload.Producers[i])
	}
	return load
}

// sizeOf counts a cluster's replicas, and the connections on which followers and consumers poll.
func sizeOf(s *plan.Cluster) (replicas, connections float64) {
	brokers := float64(len(s.Nodes))
	for i := range s.Topics {
		replicas += float64(s.Topics[i].Partitions * s.Topics[i].ReplicationFactor)
	}
	connections = min(brokers*brokers*2/3, replicas+100) + brokers
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		count := float64(c.Count)
		connections += count * brokers * (1 - math.Exp(-partitionsReadBy(s, c)/count/brokers))
	}
	return replicas, connections
}

func partitionsReadBy(s *plan.Cluster, c *spec.Consumer) (partitions float64) {
	for _, name := range c.Topics {
		if t := s.Topic(name); t != nil {
			partitions += float64(t.Partitions)
		}
	}
	return partitions
}

// burstShare is about the share of the load's events that a fast run keeps.
const burstShare = 0.15

// Of estimates an exact run.
func Of(s *plan.Cluster) Cost { return costOf(s, 1) }

// InBursts estimates a fast run whose producers can send in bursts.
func InBursts(s *plan.Cluster) Cost { return costOf(s, burstShare) }

func costOf(s *plan.Cluster, eventShare float64) Cost {
	load := totalsOf(s)
	replicas, connections := sizeOf(s)
	brokers, clients := float64(len(s.Nodes)), float64(len(s.Producers)+len(s.Consumers))
	seconds := (spec.WarmUp + s.Settle/2).Seconds() + load.seconds
	events := eventShare*load.events + seconds*(connections*idleEvents+(brokers+clients/10)*nodeEvents)
	each := eventTime + (largeEventTime-eventTime)*min(1, connections/largeConnections)
	cpu := events*each + load.time + replicas*replicaTime + float64(len(s.Consumers))*memberTime + brokers*brokers*brokerPairTime

	memory := baseMemory + replicas*replicaMemory + clients*clientMemory + connections*connectionMemory + load.inFlight + load.index +
		min(load.bytes, (plainContents+brokers*brokerCache)/2) + min(load.batches*batchMemory, checkerMemory)
	memory += brokers * nodeMemory
	for i := range s.Topics {
		memory += objectMemory * float64(s.Topics[i].HistoryObjects())
	}
	for i := range s.Workload.Consumers {
		memory += readerMemory * partitionsReadBy(s, &s.Workload.Consumers[i])
	}
	if load.storedBytes < plainContents {
		load.temp = 0
	}
	return Cost{CPU: time.Duration(whole(cpu * 1e9)), Memory: whole(memory), InFlight: whole(load.inFlight), TempBytes: whole(load.temp)}
}

func whole(x float64) int64 { return int64(min(x, math.MaxInt64/2)) }

// add sums up one entry of producers.
func (t *totals) add(s *plan.Cluster, p *spec.Producer) {
	topic := s.Topic(p.Topic) // it stands for all of the producers' topics
	if topic == nil {
		return
	}
	count, size, buffer := float64(p.Count), float64(p.MessageSize), float64(p.Settings.BufferMemoryBytes)
	seconds, fullBatch := (s.LoadEnd(p) - p.StartAt).Seconds(), max(1, float64(p.Settings.BatchSizeBytes)/size)
	if p.BatchRecords > 0 {
		fullBatch = min(fullBatch, float64(p.BatchRecords))
	}
	var records, held float64 // held by each producer
	perBatch, share := fullBatch, saturatedShare
	switch keys := p.Load.(type) {
	case *spec.SharedIterations:
		records, held = float64(keys.Records), float64(keys.Records)*size/count
		seconds = min(seconds, records*size/count/connectionSpeed)
	case *spec.ConstantVUs:
		perBatch, held = min(fullBatch, float64(keys.VUs)), float64(keys.VUs)*size
		records = count * seconds * min(float64(keys.VUs)/(keys.ThinkTime+roundTrip).Seconds(), connectionSpeed/size)
	default:
		records, size = offered(s, p)
		rate := records / max(seconds, 1e-9) / count
		perBatch, share = min(fullBatch, 1+rate*float64(p.Settings.LingerMillis)/1000/openBatches(p, topic)), 1
		if len(s.Timeline) > 0 {
			held = rate * size * stallMax.Seconds() / 2
		}
	}
	batches, bytes := records/perBatch, records*size
	factor, readers := float64(topic.ReplicationFactor), readersOf(s, topic.Name)
	t.seconds = max(t.seconds, p.StartAt.Seconds()+seconds)
	t.batches, t.bytes, t.storedBytes = t.batches+batches, t.bytes+bytes, t.storedBytes+bytes*factor
	t.events += batches * share * (2 + 3*(factor-1) + 2*readers)
	t.sentBatches += batches * share
	t.copiedBatches += batches * share * (factor - 1)
	t.readBatches += batches * share * readers
	t.sentBytes += bytes * (factor - 1 + readers)
	t.handled += bytes * (3*factor + readers)
	t.time += bytes*byteTime*(2+readers) + records*recordTime*(readers+1)
	t.inFlight += count * min(held, buffer)
	t.addStorage(p, topic, volume{records, batches, bytes}, share == 1)
}

// offered is how many records an open model sends, and their mean size.
func offered(s *plan.Cluster, p *spec.Producer) (records, size float64) {
	if plan.Executes[*spec.Replay](p) {
		mean, _ := s.ReplayedThroughput(p)
		return mean.Records * (s.LoadEnd(p) - p.StartAt).Seconds(), max(1, mean.Bytes/max(mean.Records, 1e-9))
	}
	return p.Load.OffersMost(s.LoadEnd(p) - p.StartAt), float64(p.MessageSize)
}

// volume is what one entry of producers writes.
type volume struct{ records, batches, bytes float64 }

// addStorage sums up what retention keeps of a producer's records. Those of an open model are due one by one.
func (t *totals) addStorage(p *spec.Producer, topic *spec.Topic, v volume, oneByOne bool) {
	bytes, partitions, settings := v.bytes, partitionsOf(p, topic), &topic.Settings
	shareWithin := func(retentionBytes int64) float64 {
		if retentionBytes < 0 || bytes == 0 {
			return 1
		}
		return min(1, partitions*float64(retentionBytes+settings.SegmentBytes)/bytes)
	}
	kept, local := shareWithin(settings.RetentionBytes), shareWithin(settings.LocalRetention().Bytes)
	temp := v.batches * batchTemp
	if p.Settings.Compression != clientconfig.CompressionNone {
		temp += bytes / 2 // compressed batches are stored as they are
	} else if oneByOne {
		temp += v.records * recordTemp
	}
	segments := partitions + local*bytes/float64(settings.SegmentBytes)
	t.temp += kept * temp
	t.index += float64(topic.ReplicationFactor) * indexEntry * min(local*bytes/indexSpacing, segments*indexEntriesMax)
}

// openBatches is over how many batches a producer spreads its records at a time.
func openBatches(p *spec.Producer, topic *spec.Topic) float64 {
	if p.Keys.Distribution == "none" {
		return 1
	}
	return partitionsOf(p, topic)
}

func partitionsOf(p *spec.Producer, topic *spec.Topic) float64 {
	return float64(topic.Partitions) * float64(len(p.TopicNames()))
}

// readersOf counts the groups that read a topic.
func readersOf(s *plan.Cluster, topic string) float64 {
	groups := map[string]bool{}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; slices.Contains(c.Topics, topic) {
			groups[c.Group] = true
		}
	}
	return float64(len(groups))
}
