package persister

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// Goal: every request that share coordinators are sent, and how each call ends, in the stories
// that they have with them. Method: transcripts of calls, answers, time and metadata, all of
// which the test plays. "#3" names the third call.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		w := &world{}
		w.p = New(step.OwnerGroup, w)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			w.lines = nil
			w.run(t, d)
			for _, r := range w.p.Take(nil) {
				w.printf("#%d: code %d %s %+v", r.Token.B, r.ErrorCode, r.Message, r.State)
			}
			return strings.Join(w.lines, "\n")
		})
	})
}

// noise is what a request says of itself, and the zeros behind the first byte of a topic's id.
var noise = regexp.MustCompile(`"Version":\d+,|,"UnknownTags":{}|(,0){15}|"`)

type world struct {
	p      *Persister
	now    clock.Instant
	timers timer.Queue
	calls  []caller.Call
	last   uint64
	lines  []string
}

func (w *world) printf(format string, args ...any) {
	w.lines = append(w.lines, fmt.Sprintf(format, args...))
}

// Send implements caller.Sender.
func (w *world) Send(_ *step.Context, call caller.Call) {
	w.calls = append(w.calls, call)
	req := kmsg.RequestForKey(call.Key)
	req.SetVersion(call.Version)
	if err := req.ReadFrom(call.Body); err != nil {
		panic(err)
	}
	text, err := json.Marshal(req)
	if err != nil {
		panic(err)
	}
	w.printf("to %d: %s v%d %s", call.To, kmsg.NameForKey(call.Key), call.Version, noise.ReplaceAllString(string(text), ""))
}

func (w *world) run(t *testing.T, d *datadriven.TestData) {
	c := w.context()
	number := func(name string, otherwise int64) int64 {
		for _, a := range d.CmdArgs {
			if a.Key == name {
				n, err := strconv.ParseInt(a.Vals[0], 10, 64)
				if err != nil {
					t.Fatal(err)
				}
				return n
			}
		}
		return otherwise
	}
	key := Key{Group: "g", Topic: meta.TopicID{byte(number("topic", 1))}, Partition: int32(number("part", 0))}
	d.MaybeScanArgs(t, "group", &key.Group)
	token := edge.Token{Owner: step.OwnerGroup, Kind: 1, B: w.last + 1}
	epoch := int32(number("epoch", 0))
	switch d.Cmd {
	case "coordinator": // broker=N leads the coordinators' log; without it there is none
		image := &meta.Image{Features: config.FirstLevels(new(config.Release), nil), Brokers: []*meta.Broker{{ID: 1}, {ID: 2}}}
		if leader := number("broker", -2); leader != -2 {
			image.Topics = []*meta.Topic{{Name: meta.ShareStateTopic, Partitions: []*meta.Partition{{Leader: int32(leader)}}}}
		}
		w.p.Apply(c, image)
		return
	case "advance":
		d, err := time.ParseDuration(d.CmdArgs[0].Key)
		if err != nil {
			t.Fatal(err)
		}
		w.advance(d)
		return
	case "answer":
		status := caller.OK
		if d.HasArg("lost") {
			status = caller.Disconnected
		}
		w.answer(t, c, status, int(number("code", 0)))
		return
	case "initialize":
		w.p.Initialize(c, key, epoch, number("start", -1), token)
	case "read":
		w.p.Read(c, key, epoch, token)
	case "write":
		w.p.Write(c, key, State{
			LeaderEpoch: epoch, StartOffset: number("start", -1), DeliveryCompleteCount: 1, Batches: []Batch{{First: 5, Last: 7, State: 2, DeliveryCount: 1}},
		}, token)
	case "delete":
		w.p.Delete(c, key, token)
	case "summary":
		w.p.ReadSummary(c, key, epoch, token)
	default:
		t.Fatalf("no command %q", d.Cmd)
	}
	w.last++
}

func (w *world) context() *step.Context {
	return &step.Context{Now: w.now, Timers: &w.timers, Random: rand.New(rand.NewPCG(1, 2))}
}

func (w *world) advance(d time.Duration) {
	until := w.now.Add(d)
	for w.timers.Next() <= until {
		w.now = w.timers.Next()
		id, _ := w.timers.Pop(w.now)
		w.p.Timer(w.context(), id)
	}
	w.now = until
}

// answer ends the oldest request. Requests and responses call the same things by the same names,
// so that an answer says what has been asked.
func (w *world) answer(t *testing.T, c *step.Context, status caller.Status, code int) {
	if len(w.calls) == 0 {
		t.Fatal("nobody has been asked")
	}
	call := w.calls[0]
	w.calls = w.calls[1:]
	req := kmsg.RequestForKey(call.Key)
	req.SetVersion(call.Version)
	resp := req.ResponseKind()
	if err := req.ReadFrom(call.Body); err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(req)
	if err != nil {
		t.Fatal(err)
	}
	text = []byte(strings.ReplaceAll(string(text), `"Partition":`, fmt.Sprintf(`"ErrorCode":%d,"Partition":`, code)))
	if err := json.Unmarshal(text, resp); err != nil {
		t.Fatal(err)
	}
	w.p.Reply(c, &caller.Reply{Token: call.Token, From: call.To, Version: call.Version, Status: status, Body: resp.AppendTo(nil)})
}
