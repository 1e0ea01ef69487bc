package conn

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// Throttle implements Responder. Of several times the one that ends last counts. Answers
// leave at once: they tell the client how long it should be silent. If it closes the
// connection, what it had sent still waits.
func (t *Table) Throttle(c *step.Context, id RequestID, millis int32) {
	p := t.find(id)
	if p == nil || millis <= 0 || p.conn.closed {
		return
	}
	if p.Key >= 0 && p.Key <= kmsg.MaxKey {
		t.silenced[p.Key] += uint64(millis)
	}
	cn, until := p.conn, c.Now.Add(time.Duration(millis)*time.Millisecond)
	if until <= cn.throttled {
		return
	}
	if t.throttled == nil {
		t.throttled = make(map[edge.ConnID]*connection)
	}
	if cn.throttled == 0 && !cn.gone {
		c.Out.Silenced = append(c.Out.Silenced, edge.Silenced{Conn: cn.id, On: true})
	}
	cn.throttled, t.throttled[cn.id] = until, cn
	c.Timers.Set(throttleTimer(cn.id), until)
}

// SilencedMillis returns for how long clients have been silenced because of requests of an API
// key, all times together.
func (t *Table) SilencedMillis(key int16) uint64 { return t.silenced[key] }

// Debts knows which clients have made a node work too much.
type Debts interface {
	// Owes returns for how many milliseconds who has sent a request has to be silent.
	Owes(c *step.Context, r *Request) int32
}

// SetDebts names who is asked before each answer to Respond. Who encodes answers himself asks, too.
func (t *Table) SetDebts(d Debts) { t.debts = d }

func (t *Table) settleDebt(c *step.Context, r *Request, resp kmsg.Response) {
	wait := t.debts.Owes(c, r)
	if told, ok := resp.(kmsg.ThrottleResponse); ok && wait > 0 {
		before, _ := told.Throttle()
		resp.(kmsg.SetThrottleResponse).SetThrottle(max(before, wait))
	}
	t.Throttle(c, r.ID, wait)
}

// What a connection waits for.
const (
	timerThrottle uint8 = iota // to be served again
	timerRefuse                // to be closed
)

func throttleTimer(id edge.ConnID) timer.ID {
	return timer.ID{Owner: step.OwnerThrottle, Kind: timerThrottle, B: uint64(id)}
}

// Refuse serves nothing of a connection and closes it after so many milliseconds.
func (t *Table) Refuse(c *step.Context, id edge.ConnID, millis int32) {
	t.Mute(c, id)
	c.Timers.Set(timer.ID{Owner: step.OwnerThrottle, Kind: timerRefuse, B: uint64(id)}, c.Now.Add(time.Duration(millis)*time.Millisecond))
}

// Timer ends a connection's silence, or the connection.
func (t *Table) Timer(c *step.Context, id timer.ID) {
	if id.Kind == timerRefuse {
		t.Close(c, edge.ConnID(id.B))
		return
	}
	cn := t.throttled[edge.ConnID(id.B)]
	delete(t.throttled, cn.id)
	if cn.throttled = 0; !cn.gone {
		c.Out.Silenced = append(c.Out.Silenced, edge.Silenced{Conn: cn.id})
	}
	t.begin(c, cn)
}

// unthrottle forgets the silence of a connection that is closed from this side.
func (t *Table) unthrottle(c *step.Context, cn *connection) {
	if cn.throttled != 0 {
		cn.throttled = 0
		delete(t.throttled, cn.id)
		c.Timers.Cancel(throttleTimer(cn.id))
	}
}
