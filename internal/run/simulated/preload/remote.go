package preload

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/sim"
)

// remoteIndexEntriesMax bounds the indexes of an object, which a broker keeps in memory while it reads the object.
const remoteIndexEntriesMax = 4096

// object is a closed segment of history in the object store. It implements sim.Object.
type object struct {
	topic     *Topic
	partition int32
	batchRange
	tailBytes int64
}

func (t *Topic) newObject(partition int32, batches batchRange) *object {
	o := &object{topic: t, partition: partition, batchRange: batches}
	o.tailBytes = int64(len(o.encodeTail(indexes{}))) + t.indexesBytes(batches, o.indexStep())
	return o
}

func (o *object) id() remotelog.SegmentID {
	return remotelog.SegmentID{Base: o.first * o.topic.RecordsPerBatch}
}

func (o *object) indexStep() int64 { return (o.end-o.first-1)/remoteIndexEntriesMax + 1 }

func (o *object) batchesBytes() int64 { return (o.end - o.first) * o.topic.batchBytes }

func (o *object) encodeTail(x indexes) []byte {
	tail := remotelog.Tail{OffsetIndex: x.offsets, TimeIndex: x.times, Producers: emptySnapshot(), Epochs: []remotelog.Epoch{{}}}
	return tail.Encode(o.id())
}

// describe returns the object's entry in its catalog.
func (o *object) describe() *remotelog.Segment {
	return &remotelog.Segment{
		SegmentID: o.id(), State: remotelog.CopyFinished, HasProducers: true, End: o.end * o.topic.RecordsPerBatch,
		Bytes: o.batchesBytes(), TailBytes: o.tailBytes, MaxTimestamp: o.topic.batchTime(o.end - 1),
		Epochs: []remotelog.Epoch{{Start: o.id().Base}},
	}
}

// Size implements sim.Object.
func (o *object) Size() int64 { return o.batchesBytes() + o.tailBytes }

// Fill implements sim.Object.
func (o *object) Fill(b []byte, off int64) {
	inBatches := min(max(o.batchesBytes()-off, 0), int64(len(b)))
	batches := segment{topic: o.topic, partition: o.partition, first: o.first}
	batches.Fill(b[:inBatches], off)
	if rest := b[inBatches:]; len(rest) > 0 {
		tail := o.encodeTail(o.topic.indexes(o.batchRange, o.indexStep()))
		copy(rest, tail[off+inBatches-o.batchesBytes():])
	}
}

// Release implements sim.Object.
func (*object) Release() {}

func (l *Logs) tieredTopics() []*Topic {
	return lists.Filter(l.topics, func(t *Topic) bool { return t != nil && t.settings.Uploads() })
}

// upload puts the closed segments of the tiered topics into a store, and returns the logs that list them.
func (l *Logs) upload(store *sim.ObjectStore, image *meta.Image) catalogLogs {
	catalogs := make(catalogLogs, len(image.Topic(remotelog.Topic).Partitions))
	for _, t := range l.tieredTopics() {
		for index := range t.partitions {
			p := remotelog.PartitionID{Topic: image.Topic(t.name).ID, Index: index}
			owner := remotelog.Owner{TopicName: t.name, MetadataOffset: image.Offset}
			records := []catalogRecord{{remotelog.Key{Partition: p}, owner.AppendTo(nil)}}
			segments := t.segments(index)
			for _, batches := range segments[:len(segments)-1] {
				o := t.newObject(index, batches)
				store.Plant(remotelog.ObjectKey(t.name, p, o.id()), o)
				records = append(records, catalogRecord{remotelog.Key{Partition: p, Segment: new(o.id())}, o.describe().AppendTo(nil)})
			}
			catalogs[p.Shard(len(catalogs))].append(records, t.oldest+t.span)
		}
	}
	return catalogs
}

// catalogLogs has the logs of __remote_log_metadata, by partition.
type catalogLogs []catalogLog

// catalogLog is one segment, all of leader epoch 0.
type catalogLog struct {
	batches []byte
	indexes indexes
	end     int64
}

type catalogRecord struct {
	key   remotelog.Key
	value []byte
}

func (c *catalogLog) append(records []catalogRecord, timestamp int64) {
	const recordsPerBatch = 100
	var builder record.Builder
	for batch := range slices.Chunk(records, recordsPerBatch) {
		options := record.NoProducer(record.None)
		options.BaseOffset, options.LeaderEpoch = c.end, 0
		builder.Reset(nil, options)
		for _, r := range batch {
			builder.Append(timestamp, r.key.AppendTo(nil), r.value, nil)
		}
		c.end += int64(len(batch))
		c.indexes.add(indexEntry{lastOffset: c.end - 1, position: int64(len(c.batches)), timestamp: timestamp})
		c.batches = append(c.batches, builder.Finish()...)
	}
}

// plant replaces the logs of which a disk has a replica, and returns their end offsets. The prelude has only recorded owners there.
func (logs catalogLogs) plant(d logDir) (ends map[log.Partition]int64) {
	ends = map[log.Partition]int64{}
	for i, c := range logs {
		p := log.Partition{Topic: remotelog.Topic, Index: int32(i)}
		if _, isHeld := d.contents(p.String() + "/" + log.PartitionMetadataFile); !isHeld || c.end == 0 {
			continue
		}
		d.plant(p.String()+"/"+log.EpochFile, log.EncodeFirstEpoch(0, c.end))
		d.plant(fileAt(p, 0, ".log"), c.batches)
		d.plant(fileAt(p, 0, ".index"), c.indexes.offsets)
		d.plant(fileAt(p, 0, ".timeindex"), c.indexes.times)
		d.plant(fileAt(p, c.end, ".snapshot"), emptySnapshot())
		ends[p] = c.end
	}
	return ends
}
