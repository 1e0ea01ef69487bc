package controller

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

const dynamicNodes = 5

func (n *toyNode) directory() meta.ReplicaDirectory {
	return meta.ReplicaDirectory{byte(n.index + 1), byte(n.disks)}
}

// withDirectory gives a node kraft.version 1, and every node as a bootstrap server.
func withDirectory(n *toyNode, cfg *Config) {
	cfg.Listener, cfg.Broker.Release = "CONTROLLER", cfg.Broker.Release.WithDynamicQuorum()
	cfg.Dynamic = Dynamic{Directory: n.directory(), Address: caller.Address{Host: fmt.Sprintf("c%d", n.index), Port: 9093}}
	cfg.Bootstrap = make([]caller.Address, len(n.w.nodes))
}

// dynamicWorld has five nodes, of which the first few are formatted as voters. The others, and every replaced disk, know no voter.
func dynamicWorld(t testing.TB, seed uint64, voters int) *world {
	w := newConfiguredWorld(t, seed, dynamicNodes, func(n *toyNode, cfg *Config) {
		withDirectory(n, cfg)
		cfg.Voters, cfg.StartsDynamic = cfg.Voters[:voters], true
		if n.index >= voters || n.disks > 0 {
			cfg.Voters, cfg.StartsDynamic = nil, false
		}
	})
	w.run(8 * time.Second)
	return w
}

func (w *world) replaceDisk(n *toyNode) {
	w.crash(n.index)
	n.disk = newToyDisk()
	n.disks++
	w.boot(n.index)
}

func addition(n *toyNode) *kmsg.AddRaftVoterRequest {
	return &kmsg.AddRaftVoterRequest{
		VoterID: int32(n.index), VoterDirectoryID: n.directory(), Listeners: []kmsg.AddRaftVoterRequestListener{{Name: "CONTROLLER"}},
	}
}

func removal(n *toyNode) *kmsg.RemoveRaftVoterRequest {
	return &kmsg.RemoveRaftVoterRequest{VoterID: int32(n.index), VoterDirectoryID: n.directory()}
}

func kraftVersion(level int16, update int8) *kmsg.UpdateFeaturesRequest {
	return &kmsg.UpdateFeaturesRequest{Version: 1, FeatureUpdates: []kmsg.UpdateFeaturesRequestFeatureUpdate{
		{Feature: config.KRaftVersion, MaxVersionLevel: level, UpgradeType: update},
	}}
}

// change sends a request to the active controller, and returns the error of its response. A missing response is a time-out.
func (w *world) change(req kmsg.Request) error {
	code := kerr.RequestTimedOut.Code
	if n := w.active(); n != nil {
		switch resp := n.call(req).(type) {
		case *kmsg.AddRaftVoterResponse:
			code = resp.ErrorCode
		case *kmsg.RemoveRaftVoterResponse:
			code = resp.ErrorCode
		case *kmsg.UpdateFeaturesResponse:
			code = resp.ErrorCode
		case *kmsg.BrokerRegistrationResponse:
			code = resp.ErrorCode
		}
	}
	return kerr.ErrorForCode(code)
}

func (w *world) want(req kmsg.Request, want error) {
	w.t.Helper()
	if got := w.change(req); got != want { //nolint:errorlint // franz-go's own values
		w.t.Fatalf("%T %+[1]v: got %v, want %v\n%s", req, got, want, w.notes.String())
	}
}

// wantQuorum compares the ids of the voters and the observers that DescribeQuorum returns.
func (w *world) wantQuorum(want string) {
	w.t.Helper()
	got := "no active controller"
	if n := w.active(); n != nil {
		topic := kmsg.DescribeQuorumRequestTopic{Topic: metadataTopic, Partitions: make([]kmsg.DescribeQuorumRequestTopicPartition, 1)}
		resp := n.call(&kmsg.DescribeQuorumRequest{Version: 2, Topics: []kmsg.DescribeQuorumRequestTopic{topic}})
		p := resp.(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0]
		ids := func(list []kmsg.DescribeQuorumResponseTopicPartitionReplicaState) (ids []int32) {
			for _, r := range list {
				ids = append(ids, r.ReplicaID)
			}
			return slices.Sorted(slices.Values(ids))
		}
		got = fmt.Sprint(ids(p.CurrentVoters), ids(p.Observers))
	}
	if got != want {
		w.t.Fatalf("the quorum is %s, want %s\n%s", got, want, w.notes.String())
	}
}

// Goal: a change of the voters is refused with the error code of Kafka's AddVoterHandler and RemoveVoterHandler.
func TestVoterChangesAreChecked(t *testing.T) {
	w := dynamicWorld(t, 1, 1)
	w.wantQuorum("[0] [1 2 3 4]")
	voter, observer, down := w.nodes[0], w.nodes[1], w.nodes[2]
	w.crash(down.index)
	w.run(3 * time.Second)
	edit := func(change func(*kmsg.AddRaftVoterRequest)) kmsg.Request {
		req := addition(observer)
		change(req)
		return req
	}
	w.want(edit(func(r *kmsg.AddRaftVoterRequest) { r.ClusterID = new("other") }), kerr.InconsistentClusterID)
	w.want(edit(func(r *kmsg.AddRaftVoterRequest) { r.VoterDirectoryID = [16]byte{} }), kerr.InvalidRequest)
	w.want(edit(func(r *kmsg.AddRaftVoterRequest) { r.Listeners[0].Name = "OTHER" }), kerr.InvalidRequest)
	w.want(edit(func(r *kmsg.AddRaftVoterRequest) { r.VoterID = 0 }), kerr.DuplicateVoter)
	w.want(edit(func(r *kmsg.AddRaftVoterRequest) { r.VoterDirectoryID[5] = 1 }), kerr.RequestTimedOut)
	w.want(addition(down), kerr.RequestTimedOut)
	w.want(removal(observer), kerr.VoterNotFound)
	w.want(removal(voter), kerr.VoterNotFound) // the only one
	w.want(kraftVersion(0, safeDowngrade), kerr.InvalidUpdateVersion)

	first := voter.ask(addition(observer))
	w.want(addition(w.nodes[3]), kerr.RequestTimedOut) // one at a time
	w.run(time.Second)
	if resp := voter.responses[first].(*kmsg.AddRaftVoterResponse); resp.ErrorCode != 0 {
		t.Fatalf("the first addition: %+v", resp)
	}
	w.want(&kmsg.RemoveRaftVoterRequest{VoterID: 1, VoterDirectoryID: [16]byte{9}}, kerr.VoterNotFound)
	w.wantQuorum("[0 1] [2 3 4]")
	w.run(observerSessionMillis*time.Millisecond + time.Second)
	if got := idsOf(voter.k.Image().Quorum.Observers); !slices.Equal(got, []int32{3, 4}) {
		t.Errorf("the observers are %v, although node 2 has long been down", got)
	}
}

// Goal: once its removal is confirmed, a voter can vanish at the moment at which all others lose their power. That holds also for the
// leader of two voters, without which the other could elect nobody before.
func TestRemovedVoterCanVanish(t *testing.T) {
	for seed := range uint64(testtier.Pick(t, 10, 100)) {
		w := dynamicWorld(t, seed, 2+int(seed%2))
		leader := w.active()
		w.want(removal(leader), kerr.NotController)
		w.run(time.Second)
		w.want(removal(leader), nil)
		voters := idsOf(w.active().k.Voters())
		for i := range w.nodes {
			w.crash(i)
		}
		for _, id := range voters {
			w.boot(int(id))
		}
		w.run(10 * time.Second)
		w.wantQuorum(fmt.Sprint(voters, " []"))
	}
}

// Goal: a leader that is to be removed stays active if its successor does not take over.
func TestFailedTransfer(t *testing.T) {
	w := dynamicWorld(t, 1, 3)
	leader := w.active()
	w.cut[nodeID(leader.k.chooseSuccessor())] = true
	w.want(removal(leader), kerr.NotController)
	if w.run(5 * time.Second); w.active() != leader {
		t.Fatalf("node %d is not active again\n%s", leader.index, w.notes.String())
	}
}

// Goal: a voter with an empty disk counts for no majority until an operator has removed and added it, even if its configuration
// still calls it a voter.
func TestVoterIsReplaced(t *testing.T) {
	for _, isConfigured := range []bool{false, true} {
		w := dynamicWorld(t, 1, 3)
		leader := w.active()
		replaced, other := w.nodes[(leader.index+1)%3], w.nodes[(leader.index+2)%3]
		if isConfigured {
			w.configure = func(n *toyNode, cfg *Config) { withDirectory(n, cfg); cfg.Voters = cfg.Voters[:3] }
		}
		old := removal(replaced)
		w.replaceDisk(replaced)
		w.run(5 * time.Second)
		w.wantQuorum(fmt.Sprintf("[0 1 2] [%d 3 4]", replaced.index))
		w.crash(other.index)
		if w.run(10 * time.Second); w.active() != nil {
			t.Fatalf("node %d leads with the vote of an empty disk\n%s", w.active().index, w.notes.String())
		}
		w.boot(other.index)
		w.run(5 * time.Second)
		w.want(addition(replaced), kerr.DuplicateVoter)
		w.want(old, nil)
		w.run(5 * time.Second)
		w.want(addition(replaced), nil)
		w.crash(w.active().index)
		w.run(8 * time.Second)
		w.wantQuorum("[0 1 2] [3 4]")
	}
}

// Goal: a static quorum becomes dynamic while it runs, but not while a controller or a registered broker could not read the record.
func TestStaticQuorumUpgrades(t *testing.T) {
	isOld := true // the software of node 2
	w := newConfiguredWorld(t, 1, dynamicNodes, func(n *toyNode, cfg *Config) {
		cfg.Listener, cfg.Voters = "CONTROLLER", cfg.Voters[:3]
		if n.index >= 3 {
			cfg.Voters = nil
		}
		if n.index != 2 || !isOld {
			withDirectory(n, cfg)
		}
	})
	w.run(8 * time.Second)
	w.wantQuorum("[0 1 2] []")
	w.want(addition(w.nodes[3]), kerr.UnsupportedVersion)
	w.want(kraftVersion(1, upgrade), kerr.InvalidUpdateVersion)
	isOld = false
	w.kill(2)
	w.boot(2)
	w.run(8 * time.Second)

	oldBroker, newBroker := registration(7), registration(7)
	newBroker.Features = lifecycle.Features(&w.active().k.cfg.Broker.Release)
	w.want(oldBroker, nil)
	w.want(kraftVersion(1, upgrade), kerr.InvalidUpdateVersion)
	w.want(newBroker, nil)
	term := w.active().k.Term()
	w.want(kraftVersion(1, upgrade), nil)
	w.want(registration(8), kerr.UnsupportedVersion)
	w.run(3 * time.Second)
	w.want(addition(w.nodes[3]), nil)
	if n := w.active(); n.k.Term() != term || len(n.k.Voters()) != 4 {
		t.Errorf("term %d after %d, with the voters %v", n.k.Term(), term, n.k.Voters())
	}
}

// Goal: the metadata gets the new address of a voter that no leader reaches, and that of the leader itself.
func TestVoterMoves(t *testing.T) {
	w := dynamicWorld(t, 1, 1)
	w.configure = func(n *toyNode, cfg *Config) { withDirectory(n, cfg); cfg.Voters, cfg.Address.Host = nil, "moved" }
	w.want(addition(w.nodes[1]), nil)
	w.want(addition(w.nodes[2]), nil)
	w.kill(2)
	w.run(3 * time.Second)
	change := w.active().k.begin(nil)
	w.active().do(func(c *step.Context) {
		change.c = c
		change.admitController(meta.Controller{ID: 2, Host: "moved", Port: 9093, Directory: w.nodes[2].directory()})
		change.admitController(meta.Controller{ID: 1, Host: "ignored", Port: 9093, Directory: w.nodes[1].directory()})
	})
	if v := change.image.Quorum.Voters; v[1].Host != "c1" || v[2].Host != "moved" {
		t.Errorf("the voters are %v", v)
	}
	w.kill(0)
	w.kill(1)
	w.boot(0)
	w.run(4 * time.Second)
	w.boot(1)
	w.run(10 * time.Second)
	if v := w.active().k.Image().Quorum.Voters; v[0].Host != "moved" || v[w.active().index].Host != "moved" {
		t.Errorf("the voters are %v\n%s", v, w.notes.String())
	}
}

// Goal: while the voters change, a term has one leader, an offset has one image, and nothing acknowledged is lost. Method: random
// additions, removals and replaced disks between crashes, cuts and lost messages; the world checks the first two after every step.
func TestChangingQuorumSurvives(t *testing.T) {
	testtier.QuickChecks(t, 20)
	rapid.Check(t, func(rt *rapid.T) {
		w := dynamicWorld(t, rapid.Uint64().Draw(rt, "seed"), rapid.IntRange(1, 3).Draw(rt, "voters"))
		var registered []int32
		for i := range int32(rapid.IntRange(10, 60).Draw(rt, "steps")) {
			w.disturb(rt, w.nodes[rapid.IntRange(0, dynamicNodes-1).Draw(rt, "node")])
			req := registration(100 + i)
			req.Features = lifecycle.Features(&w.nodes[0].k.cfg.Broker.Release)
			if rapid.Bool().Draw(rt, "writes") && w.change(req) == nil {
				registered = append(registered, req.BrokerID)
			}
			w.run(time.Duration(rapid.SampledFrom([]int{1, 3, 8, 300, 1500, 4000}).Draw(rt, "ms")) * time.Millisecond)
		}
		w.healDynamic(rt)
		for _, id := range registered {
			if w.active().k.Image().Broker(id) == nil {
				rt.Fatalf("the registration of broker %d is lost\n%s", id, w.notes.String())
			}
		}
	})
}

// disturb does one random thing to a node. It replaces the disk only of a voter whose removal has just been confirmed.
func (w *world) disturb(rt *rapid.T, n *toyNode) {
	switch leader := w.active(); rapid.IntRange(0, 9).Draw(rt, "what") {
	case 0:
		w.crash(n.index)
	case 1, 2:
		for _, other := range w.nodes {
			if !other.up && other.halted == "" {
				w.boot(other.index)
			}
		}
	case 3:
		w.cut = make([]bool, len(w.nodes))
		w.cut[n.index] = rapid.Bool().Draw(rt, "cut")
	case 4:
		w.drop = rapid.SampledFrom([]int{0, 0, 10, 40}).Draw(rt, "drop")
	case 5:
		if w.change(removal(n)) == nil {
			w.replaceDisk(n)
		}
	case 6:
		if leader != nil {
			leader.ask(removal(n))
		}
	default:
		if leader != nil {
			leader.ask(addition(n))
		}
	}
}

// healDynamic ends every disturbance, after which each node must follow the one active controller.
func (w *world) healDynamic(rt *rapid.T) {
	w.drop, w.cut = 0, make([]bool, len(w.nodes))
	for i, n := range w.nodes {
		if n.halted != "" {
			rt.Fatalf("node %d halted: %s\n%s", i, n.halted, w.notes.String())
		}
		if !n.up {
			w.boot(i)
		}
	}
	w.run(25 * time.Second)
	leader := w.active()
	for i, n := range w.nodes {
		if leader == nil || n.k.Applied() != leader.k.Applied() {
			rt.Fatalf("node %d is at offset %d, and does not follow an active controller\n%s", i, n.k.Applied(), w.notes.String())
		}
	}
}
