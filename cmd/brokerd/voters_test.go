package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/operator"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

var voterRounds = flag.Int("voter-rounds", 4, "the kills of TestVotersChange")

// changingQuorum is four controllers, of which the first three begin as a static quorum, and a broker.
type changingQuorum struct {
	t           *testing.T
	ports       []string
	files       []string
	controllers []*process
	client      *kgo.Client
}

func (q *changingQuorum) launch(i int, flags ...string) {
	q.controllers[i] = launch(q.t, append([]string{"--config", q.files[i], "--cluster-id", someClusterID}, flags...)...)
}

// change takes a controller to a goal, and returns once the quorum shows that.
func (q *changingQuorum) change(i int, goal operator.VoterGoal) {
	q.t.Helper()
	port, _ := strconv.ParseUint(q.ports[i], 10, 16)
	script := &operator.VoterChange{Goal: goal, Controllers: []operator.Controller{{ID: int32(i + 1), Host: "127.0.0.1", Port: uint16(port)}}}
	ctx, cancel := context.WithTimeout(q.t.Context(), 2*time.Minute)
	defer cancel()
	for {
		resp, err := q.client.Request(ctx, script.Next().Request)
		if err != nil {
			resp = nil
		}
		isComplete, err := script.Handle(resp)
		if isComplete {
			return
		}
		if err != nil || !wait.Sleep(ctx, 20*time.Millisecond) {
			q.t.Fatal(script.Pending(), err)
		}
	}
}

// Goal: a static quorum becomes dynamic, a voter with an empty disk is replaced, and voters leave and join while kill -9 hits the
// controllers. No acknowledged topic or record is lost, and the broker follows to a controller that its configuration does not name.
func TestVotersChange(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	q := &changingQuorum{t: t, ports: unusedPorts(t, 4), controllers: make([]*process, 4)}
	static := fmt.Sprintf("controller.quorum.voters=1@127.0.0.1:%s,2@127.0.0.1:%s,3@127.0.0.1:%s", q.ports[0], q.ports[1], q.ports[2])
	for i, port := range q.ports {
		q.files = append(q.files, configFile(t, fmt.Sprintf("process.roles=controller\nnode.id=%d\nlog.dirs=@DIR@\n"+
			"listeners=CONTROLLER://127.0.0.1:%s\ncontroller.quorum.bootstrap.servers=127.0.0.1:%s\n",
			i+1, port, strings.Join(q.ports, ",127.0.0.1:"))))
	}
	for i := range 3 {
		q.launch(i, "--override", static)
	}
	broker := run(t, "--cluster-id", someClusterID, "--config",
		configFile(t, "process.roles=broker\nnode.id=9\nlog.dirs=@DIR@\nlisteners=PLAINTEXT://localhost:0\n"+static))
	q.client = broker.client()
	admin := kadm.NewClient(q.client)
	for _, c := range q.controllers[:3] {
		c.awaitLog("msg=serving")
	}
	if updated, err := admin.UpdateFeatures(t.Context(), false, kadm.FeatureUpdate{Feature: "kraft.version", MaxVersionLevel: 1}); err != nil {
		t.Fatal(updated, err)
	}
	q.launch(3, "--no-initial-controllers")
	q.change(3, operator.AddVoter)

	q.controllers[0].end(syscall.SIGKILL)
	if err := os.RemoveAll(filepath.Join(filepath.Dir(q.files[0]), "data")); err != nil {
		t.Fatal(err)
	}
	q.launch(0, "--no-initial-controllers")
	q.controllers[0].awaitLog("remove the old voter")
	q.change(0, operator.ReplaceVoter)

	for round := range *voterRounds {
		q.changeUnderKills(round)
		topic := fmt.Sprint("topic-", round)
		if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, topic); err != nil {
			t.Fatal(err)
		}
		if err := q.client.ProduceSync(t.Context(), &kgo.Record{Topic: topic}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 3 {
		q.change(i, operator.RemoveVoter)
		q.controllers[i].end(syscall.SIGKILL)
	}
	if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, "last"); err != nil {
		t.Fatal(err)
	}
	ends, err := admin.ListEndOffsets(t.Context())
	for round := range *voterRounds {
		if end, _ := ends.Lookup(fmt.Sprint("topic-", round), 0); end.Offset != 1 {
			t.Errorf("the record of round %d is lost: %+v, %v", round, end, err)
		}
	}
}

// changeUnderKills removes a voter and adds it again. Meanwhile some controller is killed and started, each round a little later.
func (q *changingQuorum) changeUnderKills(round int) {
	restarted := make(chan struct{})
	go func() {
		defer close(restarted)
		wait.Sleep(q.t.Context(), time.Duration(round*7%120)*time.Millisecond)
		victim := round * 3 / 2 % 4
		q.controllers[victim].end(syscall.SIGKILL)
		q.launch(victim)
	}()
	defer func() { <-restarted }()
	q.change(round%4, operator.RemoveVoter)
	q.change(round%4, operator.AddVoter)
}
