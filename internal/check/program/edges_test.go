package program

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// These stories lie at the edges of the rules, where a small mistake in the checker would hide one in the program.

// answer sends a batch to "out" that is not stored, and responds with an error code and no offset.
func (c *peer) answer(code int16, records ...string) {
	topic := kmsg.ProduceRequestTopic{Topic: "out", TopicID: idOf("out"), Partitions: []kmsg.ProduceRequestTopicPartition{{Records: c.batch(records...)}}}
	c.call(&kmsg.ProduceRequest{Acks: -1, Topics: []kmsg.ProduceRequestTopic{topic}}, &kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{
		{Topic: "out", TopicID: idOf("out"), Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: code, BaseOffset: -1}}},
	}})
}

func TestLossAtTheEdges(t *testing.T) {
	runStories(t, []story{
		{"the only record", Config{}, func(p *play, _ *Process, c *peer) {
			c.produce("a")
			p.logs["out"] = nil
		}, "lost 1 fail", "the log ends at 0"},
		{"behind what retention has deleted", Config{}, func(p *play, _ *Process, c *peer) {
			c.produce("a")
			c.produce("b")
			c.produce("c")
			p.logs["out"] = p.logs["out"][1:2]
		}, "lost 1 fail", "1 lost"},
		{"another record with the same value", Config{}, func(p *play, _ *Process, c *peer) {
			c.attempt(c.batch("1=a"))(p.store("out", c.batch("2=a")))
		}, "lost 1 fail", "another record is there"},
		{"success without an offset", Config{}, func(_ *play, _ *Process, c *peer) { c.answer(0, "a") }, "lost 1 fail", "1 acked"},
		{"taken for a duplicate", Config{}, func(_ *play, _ *Process, c *peer) {
			c.answer(kerr.DuplicateSequenceNumber.Code, "a")
		}, "lost 1 fail", "1 acked"},
		{"acks=0 and retention", Config{}, func(p *play, _ *Process, c *peer) {
			c.acks = 0
			for _, value := range []string{"a", "b"} {
				c.attempt(c.batch(value))
				p.store("out", c.batch(value))
			}
			p.logs["out"] = p.logs["out"][1:]
		}, "", "1 unverified"},
		{"a committed transaction", Config{}, func(p *play, _ *Process, c *peer) {
			c.producer, c.txn = 0, true
			c.produce("a")
			c.endTransaction(true)
			p.logs["out"] = nil
		}, "lost 1 fail", "1 committed"},
		{"the first write of a committed transaction", Config{}, func(_ *play, _ *Process, c *peer) {
			c.producer, c.txn = 7, true
			c.attempt(c.batch("a"))(0)
			c.produce("b")
			c.endTransaction(true)
		}, "lost 1 fail", "1 committed"},
		{"a topic whose deletion was refused", Config{}, func(p *play, _ *Process, c *peer) {
			c.produce("a")
			refused := kmsg.DeleteTopicsResponseTopic{Topic: new("out"), ErrorCode: kerr.TopicAuthorizationFailed.Code}
			c.call(kmsg.NewPtrDeleteTopicsRequest(), &kmsg.DeleteTopicsResponse{Topics: []kmsg.DeleteTopicsResponseTopic{refused}})
			p.logs["out"] = nil
		}, "lost 1 fail", "1 lost"},
		{"producer id 0 aborts what it committed", Config{}, func(_ *play, _ *Process, c *peer) {
			c.producer, c.txn = 0, true
			c.produce("a")
			c.endTransaction(true)
			c.mark(false)
		}, "lost 1 fail", "is aborted in the log"},
		{"a marker in its place", Config{}, func(p *play, _ *Process, c *peer) {
			c.produce("deleted")
			c.attempt(c.batch("a"))(1)
			c.producer = 7
			c.mark(false)
			p.logs["out"] = p.logs["out"][1:]
		}, "lost 1 fail", "another record is there"},
		{"one of two equal records, one without an offset", Config{}, func(_ *play, _ *Process, c *peer) {
			c.produce("a")
			c.answer(0, "a")
		}, "lost 1 fail", "2 acked"},
		{"a response that cannot be decoded", Config{}, func(_ *play, _ *Process, c *peer) {
			c.attempt(c.batch("a"))
			c.conn.Response(binary.BigEndian.AppendUint32(nil, uint32(c.correlation)), c.now)
		}, "incomplete 1 inconclusive", "could not be decoded"},
		{"a write to a topic of an unknown id", Config{}, func(_ *play, _ *Process, c *peer) {
			c.send(&kmsg.ProduceRequest{Topics: []kmsg.ProduceRequestTopic{{TopicID: idOf("other"), Partitions: make([]kmsg.ProduceRequestTopicPartition, 1)}}})
		}, "incomplete 1 inconclusive", "could not be decoded"},
		{"a fetch from one", Config{}, func(_ *play, _ *Process, c *peer) {
			c.send(&kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{TopicID: idOf("other"), Partitions: make([]kmsg.FetchRequestTopicPartition, 1)}}})
		}, "incomplete 1 inconclusive", "could not be decoded"},
		{"work without a topic", Config{}, func(_ *play, process *Process, _ *peer) {
			process.Processed("", 0, 0)
		}, "incomplete 1 inconclusive", "could not be decoded"},
		{"a request that cannot be decoded", Config{}, func(_ *play, _ *Process, c *peer) {
			b := c.batch("a")
			c.attempt(b[:len(b)-1])(0)
		}, "incomplete 1 inconclusive", "lost unknown"},
	})
}

func TestDuplicatesAtTheEdges(t *testing.T) {
	strict := Config{Expect: Expect{NoDuplicates: true, NoReordering: true}}
	// overlapping sends a record again after a time, before the first has its response.
	overlapping := func(after time.Duration) func(*play, *Process, *peer) {
		return func(p *play, _ *Process, c *peer) {
			b := c.batch("a")
			respond := c.attempt(b)
			p.now = p.now.Add(after - time.Millisecond) // which a send takes
			again := c.attempt(b)
			p.now = p.now.Add(time.Second)
			respond(p.store("out", b))
			again(p.store("out", b))
		}
	}
	runStories(t, []story{
		{"sent again after the shortest timeout", strict, overlapping(retryGapMillis * time.Millisecond), "duplicated_by_retry 1 fail", "1 duplicated"},
		{"sent again sooner", strict, overlapping((retryGapMillis - 1) * time.Millisecond), "", "1 identical"},
		{"created again while it waited", strict, func(p *play, _ *Process, c *peer) {
			first := c.batch("a")
			respond := c.attempt(first)
			p.now = p.now.Add((retryGapMillis - 1) * time.Millisecond)
			second := c.batch("a")
			p.now = p.now.Add(time.Second)
			respond(p.store("out", first))
			c.produceBatch(second)
		}, "duplicated_by_retry 1 fail", "1 duplicated"},
		{"the response was lost in the client", strict, func(p *play, process *Process, c *peer) {
			b := c.batch("a")
			c.produceBatch(b)
			p.connect(process).produceBatch(b)
		}, "duplicated_by_retry 1 fail", "1 duplicated"},
		{"two retries among heartbeats", strict, func(p *play, process *Process, c *peer) {
			c.produce("ping")
			c.produce("ping")
			b := c.batch("a")
			c.unanswered(b)
			p.connect(process).unanswered(b)
			p.connect(process).produceBatch(b)
		}, "duplicated_by_retry 2 fail", "2 duplicated"},
		{"a retry and a resend", strict, func(p *play, process *Process, c *peer) {
			c.unanswered(c.batch("a"))
			p.connect(process).produce("a")
			process.End(Killed, p.now)
			p.connect(p.Process("program-1")).produce("a")
		}, "duplicated_by_retry 1 fail, duplicated_by_resend 1 fail", "2 duplicated"},
		{"a commit without a response", strict, func(p *play, process *Process, c *peer) {
			c.producer, c.txn = 7, true
			c.produce("a")
			c.send(&kmsg.EndTxnRequest{ProducerID: 7, Commit: true})
			c.mark(true)
			process.End(Killed, p.now)
			c = p.connect(p.Process("program-1"))
			c.producer, c.txn = 7, true
			c.call(kmsg.NewPtrInitProducerIDRequest(), &kmsg.InitProducerIDResponse{ProducerID: 7})
			c.produce("a")
			c.endTransaction(true)
		}, "duplicated_by_resend 1 fail", "1 duplicated"},
		{"a retry with a new timestamp is overtaken", strict, func(p *play, _ *Process, c *peer) {
			c.attempt(c.batch("a"))(-1)
			c.produce("b")
			c.produce("a")
		}, "reordered 1 fail", "1 reordered"},
	})
}

func TestSkipsAtTheEdges(t *testing.T) {
	runStories(t, []story{
		{"one client fetches, another commits", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b")
			c.fetch(0, 1)
			p.connect(p.Process("program-2")).commit("g", 2)
		}, "committed_not_fetched 1 fail", "offsets 1 to 1"},
		{"a commit of 1 without any fetch", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a")
			c.commit("g", 1)
		}, "committed_not_fetched 1 fail", "1 skipped"},
		{"a jump behind an operator's move", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c")
			p.committed["g"] = 1
			c.fetch(c.join("g", 1)+1, 3)
		}, "skipped_by_seek 1 fail", "offsets 1 to 1"},
		{"a jump behind its own commit", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c")
			c.join("g", 1)
			c.fetch(0, 1)
			c.commit("g", 1)
			c.fetch(c.join("g", 2)+1, 3)
		}, "skipped_by_seek 1 fail", "offsets 1 to 1"},
		{"deleted between the first fetches of two members", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c", "d")
			c.join("g", 1)
			c.fetch(1, 2)
			c = p.connect(p.Process("program-2"))
			c.join("g", 2)
			c.fetch(3, 4)
			p.logs["in"] = p.logs["in"][3:]
		}, "skipped_by_seek 1 fail", "offsets 2 to 2"},
		{"a position out of range", Config{}, func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c")
			c.join("g", 1)
			c.fetch(0, 1)
			c.call(kmsg.NewPtrFetchRequest(), &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{
				{Topic: "in", TopicID: idOf("in"), Partitions: []kmsg.FetchResponseTopicPartition{{ErrorCode: kerr.OffsetOutOfRange.Code}}},
			}})
			c.fetch(c.listEnd(), 9)
		}, "skipped_by_reset 2 fail", "out of range"},
	})
}

func TestWorkAtTheEdges(t *testing.T) {
	work := func(to string, exactlyOnce bool) Config {
		return Config{Work: []Work{{From: "in", To: to, Match: byValue, ExactlyOnce: exactlyOnce}}}
	}
	// copied reads "a" and "b", and writes some results.
	copied := func(c *peer, results ...string) {
		c.fill("a", "b")
		c.join("g", 1)
		c.fetch(0, 2)
		for _, r := range results {
			c.produce(r)
		}
	}
	commitInTransaction := func(code int16) func(*play, *Process, *peer) {
		return func(_ *play, _ *Process, c *peer) {
			c.producer, c.txn = 7, true
			copied(c, "a")
			c.call(&kmsg.TxnOffsetCommitRequest{Group: "g", ProducerID: 7, Topics: []kmsg.TxnOffsetCommitRequestTopic{
				{Topic: "in", TopicID: idOf("in"), Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: 2}}},
			}}, &kmsg.TxnOffsetCommitResponse{Topics: []kmsg.TxnOffsetCommitResponseTopic{
				{Topic: "in", TopicID: idOf("in"), Partitions: []kmsg.TxnOffsetCommitResponseTopicPartition{{ErrorCode: code}}},
			}})
			c.endTransaction(true)
		}
	}
	runStories(t, []story{
		{"offsets in a transaction", work("out", true), commitInTransaction(0), "committed_not_processed 1 fail", "1 missing"},
		{"offsets that were refused", work("out", true), commitInTransaction(kerr.IllegalGeneration.Code), "", "1 pending"},
		{"all work is missing", work("out", false), func(_ *play, _ *Process, c *peer) {
			copied(c)
			c.commit("g", 2)
		}, "committed_not_processed 2 fail", "0 done · 2 missing"},
		{"an aborted record is processed", work("out", true), func(p *play, _ *Process, c *peer) {
			source := &peer{play: p, producer: 9, txn: true}
			p.store("out", source.batch("a"))
			source.mark(false)
			p.logs["in"], p.logs["out"] = p.logs["out"], nil
			p.fill("b")
			c.join("g", 1)
			c.fetch(0, 3)
			c.produce("a", "b")
			c.commit("g", 3)
		}, "aborted_processed 1 fail", "read_committed"},
		{"retention may hide a repeat", work("out", true), func(p *play, _ *Process, c *peer) {
			copied(c, "x", "a", "b")
			p.logs["out"] = p.logs["out"][1:]
		}, "incomplete 1 inconclusive", "retention or compaction has removed"},
		{"but not a result that is there", work("out", false), func(p *play, _ *Process, c *peer) {
			copied(c, "x", "a", "b")
			p.logs["out"] = p.logs["out"][1:]
		}, "", "2 done"},
		{"no such topic", work("nowhere", false), func(_ *play, _ *Process, c *peer) { copied(c) }, "incomplete 1 inconclusive", `no topic "nowhere"`},
		{"work is left that must be finished", work("out", false), func(p *play, _ *Process, c *peer) {
			copied(c, "a")
			p.mustFinish = true
		}, "incomplete 1 inconclusive", "did not finish its work"},
	})
}

// Goal: the run waits for a reader without a group, and for a source that nobody has begun to read.
func TestBacklogWithoutAGroup(t *testing.T) {
	for fetched, want := range map[int64]int64{-1: 3, 1: 2, 3: 0} {
		p := newPlay(t, Config{Work: []Work{{From: "in", To: "out", Match: byValue}}})
		if p.fill("a", "b", "c"); fetched >= 0 {
			p.connect(p.Process("program-1")).fetch(0, fetched)
		}
		if unfetched, _ := p.backlog(); unfetched != want {
			t.Errorf("fetched up to %d: %d unfetched, want %d", fetched, unfetched, want)
		}
	}
}
