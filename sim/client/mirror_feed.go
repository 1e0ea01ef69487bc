package client

import (
	"github.com/windtunnel/windtunnel/clock"
)

// feed is a mirror's producer with the records that wait for send(). It is that producer's RecordSource.
type feed struct {
	producer *Producer
	writing  *innerClient
	queue    []fedRecord
	first    int
	origin   Origin // of the record that Next has returned last
}

type fedRecord struct {
	TracedRecord
	origin Origin
}

func newFeed(m *Mirror, cfg ProducerConfig) *feed {
	f := new(feed)
	cfg.Load = Load{
		Kind: Replayed, End: clock.Never, Instances: 1, MessageSizeBytes: PayloadHeaderBytes, Variety: cfg.Load.Variety, Source: f, feed: f,
	}
	f.producer = NewProducer(cfg)
	f.writing = m.adopt(f.producer, &f.producer.net)
	return f
}

func (f *feed) add(r TracedRecord, from Origin) {
	f.queue = append(f.queue, fedRecord{r, from})
	if !f.waiting() {
		f.producer.load.nextTraced()
	}
	f.writing.poke()
}

// Next implements RecordSource.
func (f *feed) Next() (TracedRecord, bool) {
	if f.first == len(f.queue) {
		f.discard()
		return TracedRecord{}, false
	}
	r := &f.queue[f.first]
	f.first++
	f.origin = r.origin
	return r.TracedRecord, true
}

func (f *feed) waiting() bool { return f.producer.load.next() != clock.Never }

func (f *feed) discard() { f.queue, f.first = f.queue[:0], 0 }
