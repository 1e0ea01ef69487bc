package program

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/reports"
)

var copyByValue = Config{Work: []Work{{From: "in", To: "out", Match: byValue}}}

// Goal: a commit that moves backwards or beyond the log is named, and so is a restart that replays a whole partition.
func TestWrongCommits(t *testing.T) {
	runStories(t, []story{
		{"backwards", copyByValue, func(_ *play, _ *Process, c *peer) {
			c.consume(list{"a", "b"}, "a", "b")
			c.commit("g", 0)
		}, "committed_backwards 1 warning", "committed offset 0 of in/0, where offset 2 was already committed"},
		{"backwards twice", copyByValue, func(_ *play, _ *Process, c *peer) {
			c.consume(list{"a", "b"}, "a", "b")
			c.commit("g", 1)
			c.commit("g", 0)
		}, "committed_backwards 2 warning", "committed offset 1 of in/0, where offset 2"},
		{"no offset", copyByValue, func(_ *play, _ *Process, c *peer) {
			c.consume(list{"a"}, "a")
			c.commit("g", -1)
			c.commit("g", 1)
		}, "", "1 done"},
		{"the same offset again", copyByValue, func(_ *play, _ *Process, c *peer) {
			c.consume(list{"a"}, "a")
			c.commit("g", 1)
		}, "", "1 done"},
		{"a commit is overtaken", copyByValue, func(p *play, process *Process, c *peer) {
			c.consume(list{"a", "b"}, "a", "b")
			respond := p.connect(process).send(&kmsg.OffsetCommitRequest{Group: "g", Topics: []kmsg.OffsetCommitRequestTopic{{
				Topic: "in", TopicID: idOf("in"), Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}},
			}}})
			c.commit("g", 2)
			respond(kmsg.NewPtrOffsetCommitResponse())
		}, "", "2 done"},
		{"an operator moves the group", copyByValue, func(p *play, _ *Process, c *peer) {
			c.consume(list{"a"}, "a")
			p.committed["g"] = 9
		}, "", "1 done"},
		{"beyond the log", copyByValue, func(_ *play, _ *Process, c *peer) {
			c.consume(list{"a"}, "a")
			c.commit("g", 2)
		}, "committed_beyond_log 1 warning", "offset 2 of in/0, which ends at offset 1"},
		{"it never commits", Config{Work: []Work{{From: "in"}}}, func(p *play, process *Process, c *peer) {
			p.fill("a")
			for range 2 {
				c.join("g", 1)
				c.fetch(0, 1)
				process.Processed("in", 0, 0)
				process.End(Stopped, p.now)
				process = p.Process("program-1")
				c = p.connect(process)
			}
		}, "replayed_partition 1 warning", "from its beginning again"},
	})
}

// Goal: the wait for a first commit ends with that commit, or at its limit, and a program without a group has no such wait.
func TestWaitForFirstCommit(t *testing.T) {
	for _, c := range []struct {
		joins                 bool
		commitAt, least, most int
	}{{true, 40, 40, 43}, {true, -1, 59, 62}, {false, -1, 0, 3}} {
		config := copyByValue
		config.FirstCommit = time.Minute
		p := newPlay(t, config)
		reader := p.connect(p.Process("program-1"))
		p.fill("a")
		if c.joins {
			reader.subscribe(1)
		}
		reader.fetch(0, 1)
		reader.produce("a")
		p.awaitWithin(c.least, c.most, func(second int) {
			if second == c.commitAt {
				reader.commit("g", 1)
			}
		})
		if c.joins {
			reader.commit("g", 1) // in its shutdown
		}
		if got := p.finish().FirstCommitSeconds; int(got) != max(0, c.commitAt) || (got == 0) != (c.commitAt < 0) {
			t.Errorf("%+v: the first commit came at %v s", c, got)
		}
	}
}

// Goal: later commits do not move the time of the first, by which the drills are lengthened.
func TestFirstCommitStays(t *testing.T) {
	p := newPlay(t, copyByValue)
	c := p.connect(p.Process("program-1"))
	c.receive("a", "b")
	c.produce("a", "b")
	for offset := range int64(2) {
		p.now = p.now.Add(10 * time.Second)
		c.commit("g", offset+1)
	}
	if got := p.finish().FirstCommitSeconds; int(got) != 10 {
		t.Errorf("the first commit came at %v s", got)
	}
}

// Goal: a program without a group loses each refused result, also the last of a partition, and no text speaks of a group.
func TestRefusedResultsWithoutGroup(t *testing.T) {
	p := newPlay(t, copyByValue)
	c := p.connect(p.Process("program-1"))
	p.refusal = kerr.MessageTooLarge.Code
	p.fill("a", "b", "c")
	c.fetch(0, 3)
	c.attempt(c.batch("a"))(-1)
	c.produce("b")
	c.attempt(c.batch("c"))(-1)
	p.await(nil)
	r := p.finish()
	if findingsOf(r) != "committed_not_processed 2 fail" ||
		strings.Contains(r.Findings[0].Text, "group") || strings.Contains(r.Findings[0].Text, "commit") {
		t.Error(findingsOf(r), reports.ProgramText(r))
	}
}

// Goal: the last record is pending, not lost, while its result may be retried or a group would get the record again.
func TestRefusedResultIsPending(t *testing.T) {
	for _, c := range []struct {
		refusal  *kerr.Error
		attempts int
		joins    bool
	}{{kerr.NotEnoughReplicas, 1, false}, {kerr.InvalidRecord, failuresMin, false}, {kerr.InvalidRecord, 1, true}} {
		p := newPlay(t, copyByValue)
		worker := p.connect(p.Process("program-1"))
		p.refusal = c.refusal.Code
		p.fill("a", "b")
		if c.joins {
			worker.join("g", 1)
		}
		worker.fetch(0, 2)
		worker.produce("a")
		for range c.attempts {
			worker.attempt(worker.batch("b"))(-1)
		}
		if r := p.finish(); *r.Work[0].Missing != 0 || *r.Work[0].Pending != 1 {
			t.Errorf("%+v: %s", c, reports.ProgramText(r))
		}
	}
}

// Goal: a restart without a group is a replay only if it reads from the partition's beginning.
func TestReplayWithoutGroup(t *testing.T) {
	resumeAt := func(offset int64) func(*play, *Process, *peer) {
		return func(p *play, process *Process, c *peer) {
			p.fill("a", "b")
			c.fetch(0, 2)
			process.Processed("in", 0, 0)
			process.Processed("in", 0, 1)
			process.End(Stopped, p.now)
			next := p.Process("program-1")
			p.connect(next).fetch(offset, 2)
			next.Processed("in", 0, 1)
		}
	}
	listing := Config{Work: []Work{{From: "in"}}}
	runStories(t, []story{
		{"from the beginning", listing, resumeAt(0), "replayed_partition 1 warning", ""},
		{"from a stored position", listing, resumeAt(1), "repeated 1 warning", ""},
	})
}

// Goal: the report has the poll interval that the slow handler must outlast, in both group protocols.
func TestPollInterval(t *testing.T) {
	for _, request := range []kmsg.Request{
		&kmsg.JoinGroupRequest{Group: "g", ProtocolType: "consumer", RebalanceTimeoutMillis: 9000},
		&kmsg.ConsumerGroupHeartbeatRequest{Group: "g", RebalanceTimeoutMillis: 9000},
	} {
		p := newPlay(t, copyByValue)
		c := p.connect(p.Process("program-1"))
		c.call(request, request.ResponseKind())
		c.consume(list{"a"}, "a")
		if got := p.finish().Groups[0].PollSeconds; got != 9 {
			t.Errorf("%T: %v s", request, got)
		}
	}
}

// Goal: a filter that has tried to send a result owes that result.
func TestFilterLosesAResult(t *testing.T) {
	runStories(t, []story{{"refused", Config{Work: []Work{{From: "in", To: "out", Match: byValue, MaxResults: 1}}},
		func(p *play, _ *Process, c *peer) {
			p.fill("a", "b", "c")
			c.join("g", 1)
			c.fetch(0, 3)
			c.attempt(c.batch("a"))(-1)
			c.produce("b")
			c.commit("g", 3)
		}, "committed_not_processed 1 fail", "2 done · 1 missing"}})
}

// Goal: a connection that a broker closes instead of responding is reported, unless a fault or the program has closed it.
func TestRefusedRequest(t *testing.T) {
	closing := func(before func(p *play, c *peer)) func(*play, *Process, *peer) {
		return func(p *play, _ *Process, c *peer) {
			before(p, c)
			c.conn.ClosedByBroker(p.now)
		}
	}
	request := func(_ *play, c *peer) { c.send(kmsg.NewPtrFindCoordinatorRequest()) }
	runStories(t, []story{
		{"no response", Config{}, closing(request), "request_refused 1 warning", "a response to FindCoordinator version"},
		{"a logged reason", Config{LoggedRefusal: func(request string) string { return request + " is cut short" }}, closing(request),
			"request_refused 1 warning", "A broker logged: FindCoordinator is cut short."},
		{"a broker that starts", Config{}, closing(func(p *play, c *peer) {
			p.BeginFault(p.now).Heal(p.now)
			p.now = p.now.Add(5 * time.Second)
			c.send(kmsg.NewPtrApiVersionsRequest())
		}), "", ""},
		{"a handshake without a fault", Config{}, closing(func(_ *play, c *peer) { c.send(kmsg.NewPtrApiVersionsRequest()) }),
			"request_refused 1 warning", "a response to ApiVersions"},
		{"idle", Config{}, closing(func(_ *play, c *peer) { c.produce("a") }), "", ""},
		{"a fault", Config{}, closing(func(p *play, c *peer) { request(p, c); p.BeginFault(p.now) }), "", ""},
		{"the program", Config{}, closing(func(p *play, c *peer) { request(p, c); c.conn.Close(p.now) }), "", ""},
	})
}

// Goal: after a rejoin, a lower commit is a usual repeat only if the same process fetches again from the group's offset.
func TestLowerCommitAfterARejoin(t *testing.T) {
	rejoin := func(restarts bool, fetchFrom, lower int64) func(*play, *Process, *peer) {
		return func(p *play, _ *Process, c *peer) {
			c.receive("a", "b", "c")
			c.produce("a", "b", "c")
			c.commit("g", 1)
			if restarts {
				c = p.connect(p.Process("program-1"))
			}
			c.join("g", 2)
			c.fetch(fetchFrom, 3)
			c.commit("g", 3)
			c.commit("g", lower)
		}
	}
	const backwards = "committed_backwards 1 warning"
	runStories(t, []story{
		{"a late commit", copyByValue, rejoin(false, 1, 2), "", ""},
		{"back to the group's offset", copyByValue, rejoin(false, 1, 1), backwards, ""},
		{"a seek to the beginning", copyByValue, rejoin(false, 0, 2), backwards, ""},
		{"no second fetch", copyByValue, func(_ *play, _ *Process, c *peer) {
			c.receive("a", "b")
			c.produce("a", "b")
			c.join("g", 2)
			c.commit("g", 2)
			c.commit("g", 1)
		}, backwards, ""},
		{"a new process", copyByValue, rejoin(true, 1, 2), backwards, ""},
	})
}

// Goal: a commit before the work fails without a crash, but only if the work is reported at the moment at which it is done.
func TestCommitBeforeProcessed(t *testing.T) {
	consume := func(commitsFirst bool) func(*play, *Process, *peer) {
		return func(p *play, process *Process, c *peer) {
			p.fill("a")
			c.join("g", 1)
			c.fetch(0, 1)
			if commitsFirst {
				c.commit("g", 1)
			}
			process.Processed("in", 0, 0)
			c.commit("g", 1)
		}
	}
	late, atOnce := Config{Work: []Work{{From: "in"}}}, Config{Work: []Work{{From: "in"}}, ProcessedAtOnce: true}
	runStories(t, []story{
		{"commit first", atOnce, consume(true), "committed_before_acknowledged 1 fail", "A crash in between"},
		{"work first", atOnce, consume(false), "", "1 done"},
		{"the report may be late", late, consume(true), "", "1 done"},
	})
}
