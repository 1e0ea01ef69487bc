package fakelog

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// Host is what a coordinator lives in: its log, time, and clients, whose requests and answers go over
// the wire. The world of a test embeds it.
type Host struct {
	Log    Log
	Now    clock.Instant
	Timers timer.Queue
	Out    edge.Effects
	Gate   *security.Gate    // nil: everybody may do everything
	Peer   *security.Session // who asks

	LastID   conn.RequestID
	Requests map[conn.RequestID]kmsg.Request // not answered yet
	Answered func(id conn.RequestID, req kmsg.Request, resp kmsg.Response)

	coordinator Coordinator
	others      func() bool
	random      *rand.Rand
	pool        edge.Pool
}

// Coordinator is what all coordinators are to whoever drives them.
type Coordinator interface {
	Settle(*step.Context) bool
	Timer(*step.Context, timer.ID)
	SetGate(*security.Gate)
}

var _ conn.Responder = (*Host)(nil)

// NewHost returns one with a log and without a coordinator.
func NewHost(l Log) Host {
	return Host{Log: l, Requests: make(map[conn.RequestID]kmsg.Request), random: rand.New(rand.NewPCG(1, 2))}
}

// Boot replaces the coordinator, with which its timers go. others lets one of those act whom it asks
// something; it returns false if nobody has anything to do, and is nil if there is nobody.
func (h *Host) Boot(c Coordinator, others func() bool) {
	h.Timers, h.coordinator, h.others = timer.Queue{}, c, others
	c.SetGate(h.Gate)
}

// Context is that of a step that is made now.
func (h *Host) Context() *step.Context {
	return &step.Context{Now: h.Now, Wall: clock.Wall(1_000_000 + h.Now.Millis()), Out: &h.Out, Timers: &h.Timers, Random: h.random, Buffers: &h.pool}
}

// Settle lets everybody act who can.
func (h *Host) Settle() {
	for h.coordinator.Settle(h.Context()) || h.others != nil && h.others() {
	}
}

// Advance lets time pass.
func (h *Host) Advance(d time.Duration) {
	until := h.Now.Add(d)
	for h.Timers.Next() <= until {
		h.Now = h.Timers.Next()
		id, _ := h.Timers.Pop(h.Now)
		h.coordinator.Timer(h.Context(), id)
		h.Settle()
	}
	h.Now = until
}

// Release ends what Log.Hold has begun.
func (h *Host) Release() {
	h.Log.Hold = false
	h.Log.Commit()
	h.Settle()
}

// Heal ends all that the test does to the log.
func (h *Host) Heal() {
	h.Log.Refuse = 0
	h.Release()
}

// Authorize puts an authorizer before the coordinator; each line is an entry such as "alice READ group g".
func (h *Host) Authorize(lines string) error {
	var bindings []acl.Binding
	for _, line := range strings.Split(strings.TrimSpace(lines), "\n") {
		f := strings.Fields(line)
		if len(f) != 4 {
			return fmt.Errorf("malformed entry %q", line)
		}
		op, err := kmsg.ParseACLOperation(f[1])
		kind, err2 := kmsg.ParseACLResourceType(f[2])
		if err := errors.Join(err, err2); err != nil {
			return err
		}
		bindings = append(bindings, acl.Binding{Resource: acl.Resource{Type: kind, Pattern: acl.Literal, Name: f[3]},
			Principal: "User:" + f[0], Host: "*", Operation: op, Permission: acl.Allow})
	}
	h.Gate = security.NewGate([]security.Principal{security.User("root")}, false)
	h.Gate.SetBindings(bindings)
	h.coordinator.SetGate(h.Gate)
	return nil
}

// Request is the next one of a client, as it has come over the wire.
func (h *Host) Request(client string, req kmsg.Request) *conn.Request {
	h.LastID++
	h.Requests[h.LastID] = req
	return &conn.Request{ID: h.LastID, Key: req.Key(), Version: req.GetVersion(), ClientID: client, Peer: "10.0.0.1", Body: req.AppendTo(nil), Session: h.Peer}
}

// Respond implements conn.Responder.
func (h *Host) Respond(_ *step.Context, id conn.RequestID, resp kmsg.Response) {
	req := h.Requests[id]
	if req == nil {
		panic(fmt.Sprintf("request %d is answered twice, or never was: %T", id, resp))
	}
	delete(h.Requests, id)
	resp.SetVersion(req.GetVersion())
	got := req.ResponseKind()
	if err := got.ReadFrom(resp.AppendTo(nil)); err != nil {
		panic(fmt.Sprintf("response %T of version %d: %v", resp, resp.GetVersion(), err))
	}
	h.Answered(id, req, got)
}

// RespondEncoded and what follows are not for coordinators.
func (*Host) RespondEncoded(*step.Context, conn.RequestID, edge.Send) { panic("not used") }
func (*Host) ResponseHead(conn.RequestID, []byte) []byte              { panic("not used") }
func (*Host) Throttle(*step.Context, conn.RequestID, int32)           { panic("not used") }
func (*Host) NoResponse(*step.Context, conn.RequestID)                { panic("not used") }
func (*Host) Detach(*step.Context, conn.RequestID)                    { panic("not used") }
func (*Host) Disconnect(*step.Context, conn.RequestID)                { panic("not used") }
