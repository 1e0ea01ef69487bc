package controller

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"go.etcd.io/raft/v3"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: the quorum repeats exactly. Method: each seed runs twice through
// elections, crashes and losses; the hashes of all events must agree.
func TestQuorumIsDeterministic(t *testing.T) {
	elections := 0
	seeds := testtier.Pick(t, 20, 200)
	for seed := range uint64(seeds) {
		run := func() (uint64, int) {
			w := newWorld(t, seed, 3)
			w.drop = int(seed % 10)
			w.run(4 * time.Second)
			if n := w.active(); n != nil {
				w.crash(n.index)
				w.run(5 * time.Second)
				w.boot(n.index)
			}
			w.run(2 * time.Second)
			return w.trace, len(w.leader)
		}
		a, n := run()
		b, _ := run()
		if a != b {
			t.Fatalf("seed %d: traces %x and %x differ", seed, a, b)
		}
		elections += n
	}
	if elections < seeds {
		t.Fatalf("only %d leaders in 200 runs", elections)
	}
}

func createTopic(name string) *kmsg.CreateTopicsRequest {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version = 7
	rt := kmsg.NewCreateTopicsRequestTopic()
	rt.Topic, rt.NumPartitions, rt.ReplicationFactor = name, 1, 1
	req.Topics = append(req.Topics, rt)
	return req
}

func registration(id int32) *kmsg.BrokerRegistrationRequest {
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.Version, req.BrokerID, req.ClusterID, req.PreviousBrokerEpoch = 4, id, "toy", -1
	req.IncarnationID = [16]byte{byte(id), 1}
	l := kmsg.NewBrokerRegistrationRequestListener()
	l.Name, l.Host, l.Port = "PLAINTEXT", fmt.Sprintf("b%d", id), 9092
	req.Listeners, req.Features = append(req.Listeners, l), lifecycle.Features(new(config.Release))
	return req
}

// Goal: one leader per term, equal images at equal offsets, nothing lost that
// was acknowledged, and an end to every disturbance. Method: random crashes that
// lose unsynced data, cuts and message loss, with requests in between; the world
// checks the first two after every step.
func TestQuorumSurvives(t *testing.T) {
	testtier.QuickChecks(t, 20)
	rapid.Check(t, func(rt *rapid.T) {
		w := newWorld(t, rapid.Uint64().Draw(rt, "seed"), 3)
		var acknowledged []string
		for i := range rapid.IntRange(5, 40).Draw(rt, "steps") {
			node := rapid.IntRange(0, 2).Draw(rt, "node")
			switch rapid.IntRange(0, 7).Draw(rt, "what") {
			case 0:
				if rapid.Bool().Draw(rt, "power") {
					w.crash(node)
				} else {
					w.kill(node)
				}
			case 1, 2:
				if n := w.nodes[node]; !n.up && n.halted == "" {
					w.boot(node)
				}
			case 3:
				w.cut[node] = !w.cut[node]
			case 4:
				w.drop = rapid.IntRange(0, 40).Draw(rt, "drop")
			default:
				if n := w.active(); n != nil {
					n.call(registration(0))
					beat := kmsg.NewPtrBrokerHeartbeatRequest()
					beat.BrokerID, beat.CurrentMetadataOffset = 0, 1<<40
					if b := n.k.Image().Broker(0); b != nil {
						beat.BrokerEpoch = b.Epoch
					}
					if n.up {
						n.call(beat)
					}
					for j := range 12 {
						name := fmt.Sprintf("t%d-%d", i, j)
						if !n.up {
							break
						}
						resp, ok := n.call(createTopic(name)).(*kmsg.CreateTopicsResponse)
						if ok && resp.Topics[0].ErrorCode == 0 {
							acknowledged = append(acknowledged, name)
						}
					}
				}
			}
			w.run(time.Duration(rapid.IntRange(1, 4000).Draw(rt, "ms")) * time.Millisecond)
		}
		checkHealed(rt, w, acknowledged)
	})
}

// checkHealed ends every disturbance and compares the nodes.
func checkHealed(rt *rapid.T, w *world, acknowledged []string) {
	w.drop = 0
	for i, n := range w.nodes {
		w.cut[i] = false
		if n.halted != "" {
			rt.Fatalf("node %d halted: %s", i, n.halted)
		}
		if !n.up {
			w.boot(i)
		}
	}
	w.run(20 * time.Second)
	n := w.active()
	if n == nil {
		rt.Fatalf("no active controller after healing\n%s", w.notes.String())
	}
	for _, name := range acknowledged {
		if n.k.Image().Topic(name) == nil {
			rt.Fatalf("topic %s was acknowledged and is lost\n%s", name, w.notes.String())
		}
	}
	for i, other := range w.nodes {
		if other.k.Applied() != n.k.Applied() {
			rt.Fatalf("node %d is at offset %d, the active controller at %d\n%s", i, other.k.Applied(), n.k.Applied(), w.notes.String())
		}
	}
}

// Goal: a controller that loses its majority answers those who wait, and what
// it had proposed alone does not survive. Method: cut the active controller off
// with requests pending, let the others go on, and heal.
func TestResignAnswersPending(t *testing.T) {
	w, old := elected(t, 21)
	old.call(registration(1))
	w.cut[old.index] = true
	lost := old.ask(allocate(old))
	read := old.ask(heartbeatOf(old, 1))
	beat := old.ask(heartbeatOf(old, 7))
	forwarded := old.ask(enclosed(createTopic("t")))
	if len(old.responses) != 1 {
		t.Fatalf("%d answers before anything was committed", len(old.responses)-1)
	}
	w.run(8 * time.Second)
	if old.k.IsActive() {
		t.Fatal("still active without a majority")
	}
	for _, id := range []conn.RequestID{lost, read, beat} {
		code := int16(0)
		switch resp := old.responses[id].(type) {
		case *kmsg.AllocateProducerIDsResponse:
			code = resp.ErrorCode
		case *kmsg.BrokerHeartbeatResponse:
			code = resp.ErrorCode
		}
		if code != kerr.NotController.Code {
			t.Fatalf("request %d: error %d", id, code)
		}
	}
	// The client behind it has no business with controllers: the broker asks the next one.
	if resp := old.responses[forwarded].(*kmsg.EnvelopeResponse); resp.ErrorCode != kerr.NotController.Code {
		t.Fatalf("forwarded request: error %d", resp.ErrorCode)
	}
	n := w.active()
	if n == nil || n == old {
		t.Fatalf("no other controller is active\n%s", w.notes.String())
	}
	start := n.call(allocate(n)).(*kmsg.AllocateProducerIDsResponse).ProducerIDStart
	w.cut[old.index] = false
	w.run(5 * time.Second)
	if start != 0 || n.k.Image().NextProducerID != producerIDBlock || !old.k.Image().Equal(n.k.Image()) {
		t.Fatalf("block %d, next %d", start, n.k.Image().NextProducerID)
	}
}

// Goal: an active controller that stops leaves no gap. Method: it hands over, and another
// is active long before the fetch timeout has shown that the first is gone.
func TestHandOver(t *testing.T) {
	for seed := range uint64(20) {
		w, old := elected(t, seed)
		old.call(registration(1))
		waiting := old.ask(allocate(old))
		old.do(func(c *step.Context) { old.k.HandOver(c) })
		if !old.k.HandingOver() || old.k.IsActive() || old.responses[waiting] == nil {
			t.Fatalf("seed %d: handing over %v, active %v, answered %v", seed, old.k.HandingOver(), old.k.IsActive(), old.responses[waiting])
		}
		w.run(millis(old.k.cfg.Broker.ControllerQuorumFetchTimeoutMillis) / 4)
		if n := w.active(); n == nil || n == old || old.k.HandingOver() {
			t.Fatalf("seed %d: nobody has taken over\n%s", seed, w.notes.String())
		}
	}
	w, old := elected(t, 1) // a node that is a broker besides lives on for a while
	old.do(func(c *step.Context) { old.k.HandOver(c) })
	w.crash(int(nodeID(old.k.quorum.node.BasicStatus().LeadTransferee)))
	w.run(2 * millis(old.k.cfg.Broker.ControllerQuorumFetchTimeoutMillis))
	if n := w.active(); n == nil || n == old {
		t.Fatalf("nobody has taken over from one whose successor died\n%s", w.notes.String())
	}
	w, old = elected(t, 2) // raft forgets now and then who is there
	for lives := true; lives; {
		w.step(w.now.Add(time.Minute))
		lives = false
		for id, p := range old.k.quorum.node.Status().Progress {
			lives = lives || id != raftID(old.k.cfg.NodeID) && p.RecentActive
		}
	}
	old.do(func(c *step.Context) { old.k.HandOver(c) })
	if !old.k.HandingOver() {
		t.Error("no successor is looked for")
	}
	w.run(millis(old.k.cfg.Broker.ControllerQuorumFetchTimeoutMillis) / 4)
	if n := w.active(); n == nil || n == old || old.k.HandingOver() {
		t.Errorf("nobody has taken over\n%s", w.notes.String())
	}
	never := 0
	for seed := range uint64(50) { // elected, and told to stop before its first entry is there
		w = newWorld(t, seed, 3)
		w.diskTakes = 50 * time.Millisecond
		for old = nil; old == nil || !old.k.IsActive() && old.k.quorum.node.BasicStatus().LeadTransferee == raft.None; {
			w.step(w.now.Add(time.Minute))
			for _, n := range w.nodes {
				if n.k.quorum.role == Leader && !n.k.IsActive() {
					old, w.diskTakes = n, 0 // the followers are quicker
					old.do(func(c *step.Context) { old.k.HandOver(c) })
				}
			}
		}
		if old.k.IsActive() {
			continue
		}
		never++
		w.crash(int(nodeID(old.k.quorum.node.BasicStatus().LeadTransferee)))
		w.run(5 * time.Second)
		if n := w.active(); n == nil || n == old {
			t.Fatalf("seed %d: nobody has taken over from one that was never active\n%s", seed, w.notes.String())
		}
	}
	if never == 0 {
		t.Error("each was active before it could hand over")
	}
	alone := newWorld(t, 1, 1)
	alone.run(3 * time.Second)
	only := alone.active()
	only.do(func(c *step.Context) { only.k.HandOver(c) })
	if only.k.HandingOver() {
		t.Error("the only controller waits for a successor")
	}
}

// Goal: disks that have become slow delay decisions and cost nobody the leadership.
// Method: each operation takes 0.7 s, a write with its sync more than a follower waits for
// a heartbeat in the worst case, and a checkpoint longer still; producer ids are allocated all the time.
func TestSlowDisks(t *testing.T) {
	for seed := range testtier.Pick[uint64](t, 2, 20) {
		w, leader := elected(t, seed)
		leader.call(registration(1))
		term := leader.k.Term()
		w.diskTakes = 700 * time.Millisecond
		for i := range 60 {
			id := leader.ask(allocate(leader))
			w.run(8 * time.Second)
			if resp, ok := leader.responses[id].(*kmsg.AllocateProducerIDsResponse); !ok || resp.ErrorCode != 0 {
				t.Fatalf("seed %d: block %d is not there after 8 s\n%s", seed, i, w.notes.String())
			}
		}
		if now := w.active(); now != leader || now.k.Term() != term {
			t.Fatalf("seed %d: the leader has changed\n%s", seed, w.notes.String())
		}
		w.crash(leader.index)
		w.run(20 * time.Second)
		if now := w.active(); now == nil {
			t.Fatalf("seed %d: no other leader after 20 s\n%s", seed, w.notes.String())
		}
	}
}

// enclosed is a request as a broker forwards it.
func enclosed(req kmsg.Request) kmsg.Request {
	envelope := kmsg.NewPtrEnvelopeRequest()
	envelope.RequestData = req.AppendTo(wire.AppendRequestHeader(nil, &wire.RequestHeader{Key: req.Key(), Version: req.GetVersion()},
		wire.IsFlexible(req.Key(), req.GetVersion())))
	envelope.RequestPrincipal = security.AppendPrincipal(nil, security.Anonymous)
	return envelope
}

func heartbeatOf(n *toyNode, broker int32) *kmsg.BrokerHeartbeatRequest {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version, req.BrokerID, req.CurrentMetadataOffset = 1, broker, n.k.Applied()
	if b := n.k.Image().Broker(broker); b != nil {
		req.BrokerEpoch = b.Epoch
	}
	return req
}

// Goal: what waits is bounded. Method: more requests than pendingMax at a
// controller without a majority.
func TestPendingIsBounded(t *testing.T) {
	w, n := elected(t, 22)
	n.call(registration(1))
	w.cut[n.index] = true
	for range pendingMax {
		n.ask(allocate(n))
	}
	before := len(n.responses)
	id := n.ask(allocate(n))
	resp, ok := n.responses[id].(*kmsg.AllocateProducerIDsResponse)
	if !ok || resp.ErrorCode != kerr.RequestTimedOut.Code || len(n.responses) != before+1 {
		t.Fatalf("%+v", resp)
	}
}

// Goal: a replaced disk neither elects a controller that lacks what was
// committed, nor stays behind. Method: commit on two nodes, wipe one of them,
// then leave it alone with the node that missed the commit.
func TestReplacedDisk(t *testing.T) {
	for seed := range uint64(40) {
		w, leader := elected(t, seed)
		wiped, behind := w.nodes[(leader.index+1)%3], w.nodes[(leader.index+2)%3]
		leader.call(registration(1))
		w.run(time.Second)
		w.cut[behind.index] = true
		if resp := leader.call(allocate(leader)).(*kmsg.AllocateProducerIDsResponse); resp.ErrorCode != 0 {
			t.Fatalf("seed %d: error %d", seed, resp.ErrorCode)
		}
		w.crash(wiped.index)
		w.crash(leader.index)
		wiped.disk = newToyDisk()
		w.cut[behind.index] = false
		w.boot(wiped.index)
		w.run(10 * time.Second)
		if n := w.active(); n != nil {
			t.Fatalf("seed %d: node %d is active without the committed block", seed, n.index)
		}
		w.boot(leader.index)
		w.run(10 * time.Second)
		n := w.active()
		if n == nil || n.k.Image().NextProducerID != producerIDBlock || wiped.k.Applied() != n.k.Applied() {
			t.Fatalf("seed %d: not healed\n%s", seed, w.notes.String())
		}
		// Once more under a leader that stays: it has to learn of the loss, also if what
		// tells it is lost.
		if wiped == n {
			wiped = w.nodes[(n.index+1)%3]
		}
		w.crash(wiped.index)
		wiped.disk = newToyDisk()
		w.boot(wiped.index)
		w.drop = 50
		w.run(time.Second)
		w.drop = 0
		w.run(14 * time.Second)
		if n = w.active(); n == nil || wiped.k.Applied() != n.k.Applied() || wiped.k.quorum.fresh {
			t.Fatalf("seed %d: the replaced disk stays behind\n%s", seed, w.notes.String())
		}
	}
}

// Goal: who knows better than a quorum that has lost what was committed, since an older
// copy of a disk was put in place, says so. It would be refused and asked again for ever.
// Method: the copy and the one who was cut off elect a leader without the third.
func TestCommittedAndLost(t *testing.T) {
	for seed := range uint64(20) {
		w, knows := elected(t, seed)
		restored, behind := w.nodes[(knows.index+1)%3], w.nodes[(knows.index+2)%3]
		knows.call(registration(1))
		w.run(time.Second)
		backup := restored.disk.backup()
		w.cut[behind.index] = true
		for range 5 {
			knows.call(allocate(knows))
		}
		w.crash(knows.index)
		w.crash(restored.index)
		restored.disk, w.forked = backup, true
		w.cut[behind.index] = false
		w.boot(restored.index)
		w.run(10 * time.Second)
		for range 10 {
			w.active().call(registration(2))
			w.active().call(allocate(w.active()))
		}
		w.boot(knows.index)
		w.run(5 * time.Second)
		if !strings.Contains(knows.halted, "older backups") || w.active() == nil {
			t.Fatalf("seed %d: halted %q\n%s", seed, knows.halted, w.notes.String())
		}
		knows.halted, knows.disk = "", newToyDisk() // as it says
		w.boot(knows.index)
		w.run(10 * time.Second)
		if n := w.active(); n == nil || knows.k.Applied() != n.k.Applied() {
			t.Fatalf("seed %d: it does not go on without\n%s", seed, w.notes.String())
		}
	}
}

// Goal: who has the metadata log does not go on with that of two others who have lost their
// disks and begun anew, although it has the same terms. Method: the third one runs or is
// away meanwhile, and remembers its whole log or only the end of it; and it is started again
// and again while the new log grows longer than its own and changes its leader.
func TestTwoDisksLost(t *testing.T) {
	for seed := range testtier.Pick[uint64](t, 4, 8) {
		w, knows := elected(t, seed)
		away, entries := seed%2 == 0, 8+seed/2%2*70
		for id := range int32(entries) {
			knows.call(registration(id))
		}
		w.run(time.Second)
		w.forked = true
		if away {
			w.crash(knows.index)
		}
		for i, n := range w.nodes {
			if n != knows {
				w.crash(i)
				n.disk = newToyDisk()
				w.boot(i)
			}
		}
		w.run(5 * time.Second)
		if away {
			w.boot(knows.index)
			w.run(5 * time.Second)
		}
		for starts := range int32(3) {
			if n := w.active(); !strings.Contains(knows.halted, "emptied or restored from older backups") || n == nil || n == knows {
				t.Fatalf("seed %d: away %v, %d entries, started again %d times: halted %q", seed, away, entries, starts, knows.halted)
			}
			for id := range int32(entries + 4) {
				w.active().call(registration(100*starts + id))
			}
			leader := w.active().index
			w.crash(leader)
			w.boot(leader)
			w.run(5 * time.Second)
			knows.halted = ""
			w.boot(knows.index)
			w.run(5 * time.Second)
		}
	}
}

// Goal: no controller ends by what another one has written, however long it is.
// Method: a registration and a topic with the longest strings that a request may hold, and a restart.
func TestLongStringsAreReadable(t *testing.T) {
	long := strings.Repeat("0", 1<<15-1)
	w := newWorld(t, 23, 3)
	w.run(3 * time.Second)
	broker := registration(1)
	broker.Rack = &long
	w.active().call(broker)
	w.active().call(heartbeatOf(w.active(), 1))
	topic := createTopic("t")
	setting := kmsg.NewCreateTopicsRequestTopicConfig()
	setting.Name, setting.Value = "retention.ms", &long // a number, with zeros before it
	topic.Topics[0].Configs = append(topic.Topics[0].Configs, setting)
	if resp := w.active().call(topic).(*kmsg.CreateTopicsResponse); resp.Topics[0].ErrorCode != 0 {
		t.Errorf("a value of %d bytes: error %d", len(long), resp.Topics[0].ErrorCode)
	}
	w.run(time.Second)
	for i := range w.nodes {
		w.crash(i)
		w.boot(i)
	}
	w.run(5 * time.Second)
	for i, n := range w.nodes {
		if b := n.k.Image().Broker(1); n.halted != "" || b == nil || b.Rack != long {
			t.Errorf("node %d: registered %v, halted: %s", i, b != nil, n.halted)
		}
	}
}

// Goal: a snapshot is sent once, however long it takes. Method: a follower that lacks more
// than the leader remembers, behind a link that needs longer than request.timeout.ms.
func TestSnapshotIsSentOnce(t *testing.T) {
	testtier.Long(t)
	w, leader := elected(t, 24)
	behind := w.nodes[(leader.index+1)%3]
	w.crash(behind.index)
	w.active().call(registration(1))
	for i := range int32(10) {
		broker, rack := registration(i+2), strings.Repeat("a", 1<<15-1)
		broker.Rack = &rack
		w.active().call(broker)
	}
	for range 100 {
		w.active().call(allocate(w.active()))
	}
	w.bytesPerSecond = 10_000
	w.boot(behind.index)
	w.run(40 * time.Second)
	if w.snapshots != 1 || behind.k.Applied() != w.active().k.Applied() {
		t.Fatalf("%d snapshots, offset %d of %d", w.snapshots, behind.k.Applied(), w.active().k.Applied())
	}
}

// Goal: what a leader remembers for followers that are a little late is bounded in bytes too.
// Method: entries of which a few are as large as may lie between two checkpoints.
func TestKeptEntriesAreBounded(t *testing.T) {
	w := newWorld(t, 25, 1)
	n := w.nodes[0]
	n.k.cfg.Broker.MetadataSnapshotBytesMax, n.k.quorum.keptEntries = 50_000, 1000
	w.run(3 * time.Second)
	n.call(registration(1))
	n.call(heartbeatOf(n, 1))
	for i := range 30 {
		topic := createTopic(fmt.Sprintf("t%d", i))
		topic.Topics[0].NumPartitions = 200
		n.call(topic)
	}
	first, err := n.k.quorum.storage.FirstIndex()
	must(err)
	entries, err := n.k.quorum.storage.Entries(first, n.k.lastIndex()+1, math.MaxUint64)
	must(err)
	bytes := 0
	for _, e := range entries {
		bytes += len(e.GetData())
	}
	if len(entries) < 3 || bytes > 150_000 {
		t.Fatalf("%d entries of %d bytes are kept", len(entries), bytes)
	}
}

// Goal: nobody votes twice in a term, also who crashes when a new segment has just begun. Method: a
// voter that loses its power then, before anything else is written.
func TestVoteIsInANewSegment(t *testing.T) {
	w := newWorld(t, 26, 3)
	w.run(3 * time.Second)
	n := w.nodes[(w.active().index+1)%3]
	n.k.quorum.snapshotEntries = 5
	w.active().call(registration(1))
	before := n.k.journal.path
	for range 10 {
		if n.k.journal.path == before {
			w.active().call(allocate(w.active()))
			w.run(time.Second)
		}
	}
	term, vote := n.k.quorum.term, n.k.quorum.vote
	w.crash(n.index)
	w.boot(n.index)
	w.run(time.Second)
	if n.k.journal.path == before || vote == 0 || n.k.quorum.term != term || n.k.quorum.vote != vote {
		t.Fatalf("%s after %s: voted for %d in term %d, and for %d in term %d", n.k.journal.path, before, vote, term, n.k.quorum.vote, n.k.quorum.term)
	}
}

// Goal: a broker that does not wait for the answer to its registration hears of it when it
// asks again. Method: attempts that come faster than records are committed.
func TestRegistrationIsRetried(t *testing.T) {
	w, n := elected(t, 26)
	before := n.k.Applied()
	first := n.ask(registration(1))
	second := n.ask(registration(1))
	w.run(time.Second)
	a, b := n.responses[first].(*kmsg.BrokerRegistrationResponse), n.responses[second].(*kmsg.BrokerRegistrationResponse)
	if a.BrokerEpoch != b.BrokerEpoch || n.k.Applied() != before+1 {
		t.Fatalf("epochs %d and %d, %d records", a.BrokerEpoch, b.BrokerEpoch, n.k.Applied()-before)
	}
}

// Goal: a controller that stood still fences nobody for its own silence, and who is silent
// afterwards all the same. Method: a pause longer than a session, from which it wakes to
// all timers at once, then to one broker's heartbeats.
func TestPausedControllerFencesNobody(t *testing.T) {
	w := newWorld(t, 27, 1)
	w.run(3 * time.Second)
	n := w.nodes[0]
	for id := range int32(2) {
		n.call(registration(id))
		n.call(heartbeatOf(n, id))
	}
	session := millis(n.k.cfg.Broker.SessionTimeoutMillis)
	w.now = w.now.Add(3 * session)
	w.run(session / 2)
	if !n.k.Image().Active(0) || !n.k.Image().Active(1) {
		t.Fatalf("fenced after a pause\n%s", w.notes.String())
	}
	n.call(heartbeatOf(n, 0))
	w.run(session * 2 / 3)
	if !n.k.Image().Active(0) || n.k.Image().Active(1) {
		t.Fatalf("broker 0, which lives: %v; broker 1, which is silent: %v", n.k.Image().Active(0), n.k.Image().Active(1))
	}
}
