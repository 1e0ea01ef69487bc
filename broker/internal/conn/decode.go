package conn

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Body is a message that can be read: kmsg's requests are, and wire's.
type Body interface {
	SetVersion(version int16)
	ReadFrom(b []byte) error
}

// Decode reads a request's body for its handler; if it cannot be read the connection
// is closed, as Kafka does, and false returned.
func Decode(s Responder, c *step.Context, r *Request, into Body) bool {
	into.SetVersion(r.Version)
	if err := wire.Read(into, r.Body); err != nil {
		Refuse(s, c, r, "%s version %d: %v", kmsg.NameForKey(r.Key), r.Version, err)
		return false
	}
	return true
}

// Refuse closes the connection of a request that cannot be answered, and tells the log why.
func Refuse(s Responder, c *step.Context, r *Request, format string, args ...any) {
	c.Logf(edge.Warn, "closing connection of %s: %s", r.Peer, fmt.Sprintf(format, args...))
	s.Disconnect(c, r.ID)
}
