package tiering

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// outcome is a responder that remembers how a request has ended.
type outcome struct {
	conn.Responder
	text string
}

func (o *outcome) ResponseHead(_ conn.RequestID, dst []byte) []byte        { return dst }
func (o *outcome) RespondEncoded(*step.Context, conn.RequestID, edge.Send) { o.text = "a response" }
func (o *outcome) Disconnect(c *step.Context, _ conn.RequestID)            { o.text = c.Out.Logs[0].Text }

// Goal: only a peer with ClusterAction can read or change a catalog, and a request that the broker cannot read closes its connection.
func TestRequestsOfOtherBrokers(t *testing.T) {
	const closed = "closing connection of peer: "
	broker, stranger := security.Principal{Type: security.UserType, Name: "broker"}, security.Anonymous
	for key, body := range map[int16][]byte{
		remotelog.KeyCatalog:      new(remotelog.CatalogRequest).AppendTo(nil),
		remotelog.KeyRestorePoint: new(remotelog.RestoreRequest).AppendTo(nil),
	} {
		malformed := fmt.Sprintf("%sthe request with API key %d is malformed", closed, key)
		for name, c := range map[string]struct {
			peer    security.Principal
			version int16
			body    []byte
			want    string
		}{
			"a broker":        {broker, 0, body, "a response"},
			"a stranger":      {stranger, 0, body, closed + "the requests of tiered storage need ClusterAction on the cluster"},
			"a newer version": {broker, 1, body, malformed},
			"a short body":    {broker, 0, body[:5], malformed},
		} {
			r, got := newRig(t), new(outcome)
			r.k.responder = got
			gate := security.NewGate([]security.Principal{broker}, false)
			m := &Manager{Coordinator: r.k, image: meta.Empty(), broker: Broker{Responder: got, Gate: gate}}
			m.Handle(r.c, &conn.Request{Peer: "peer", Session: security.NewSession(c.peer, "host"), Key: key, Version: c.version, Body: c.body})
			if got.text != c.want {
				t.Errorf("API key %d, %s: got %q, want %q", key, name, got.text, c.want)
			}
		}
	}
}
