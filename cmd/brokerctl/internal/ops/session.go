// Package ops holds the operations on a cluster that brokerctl's commands and its web console
// share, and works out what each change loses. It returns values and errors of package problem, and never prints.
package ops

import (
	"context"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// Session is a connection to a cluster for the length of one command or one web request.
type Session struct {
	ctx    context.Context
	client *connect.Client
	admin  *kadm.Client
	// askOperator is nil in a session that only reads.
	askOperator Confirm
}

// NewSession returns a session whose requests end when ctx does. confirm may be nil if the session only reads.
func NewSession(ctx context.Context, client *connect.Client, confirm Confirm) *Session {
	s := &Session{ctx: ctx, client: client, admin: kadm.NewClient(client.Client), askOperator: confirm}
	s.admin.SetTimeoutMillis(int32(client.Timeout().Milliseconds()))
	return s
}

// Limited bounds one request with all its retries.
func (s *Session) Limited() (context.Context, context.CancelFunc) {
	return context.WithTimeout(s.ctx, s.client.Timeout())
}

// Refusal says what a broker has refused, with its own words if it had any. Another error, or none, stays
// what it is.
func Refusal(attempted string, err error, brokerWords string) error {
	if sorted, ok := problem.FromKafka(err, attempted, brokerWords); ok {
		return sorted
	}
	return err
}
