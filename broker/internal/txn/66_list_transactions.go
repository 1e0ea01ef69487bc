package txn

import (
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ListTransactions (key 66, versions 0 to 2): the transactional ids of this coordinator that
// the client may describe, sorted by name within each partition of the log (KIP-664). 1 and
// later filter by how long a transaction has been open (KIP-994), 2 by a pattern for the
// whole of the id (KIP-1152).

// ListTransactions answers at once.
func (m *Manager) ListTransactions(c *step.Context, r *conn.Request) {
	var req kmsg.ListTransactionsRequest
	if !conn.Decode(m.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrListTransactionsResponse()
	resp.ErrorCode = m.list(c, r, &req, resp)
	m.responder.Respond(c, r.ID, resp)
}

func (m *Manager) list(c *step.Context, r *conn.Request, req *kmsg.ListTransactionsRequest, resp *kmsg.ListTransactionsResponse) int16 {
	shards := m.runtime.Shards(nil)
	if slices.ContainsFunc(shards, func(index int32) bool { return m.runtime.Check(index) == errcode.CoordinatorLoadInProgress }) {
		return errcode.CoordinatorLoadInProgress // half a list would be taken for the whole
	}
	var pattern *regexp.Regexp
	if req.TransactionalIDPattern != nil && *req.TransactionalIDPattern != "" {
		var err error
		if pattern, err = regexp.Compile("^(?:" + *req.TransactionalIDPattern + ")$"); err != nil {
			return errcode.InvalidRegularExpression
		}
	}
	for _, name := range req.StateFilters {
		if !slices.Contains(stateNames[:], name) {
			resp.UnknownStateFilters = append(resp.UnknownStateFilters, name)
		}
	}
	for _, index := range shards {
		if m.runtime.Check(index) != errcode.None {
			continue
		}
		for _, t := range m.shards[index].sorted(logged) {
			switch {
			case len(req.ProducerIDFilters) > 0 && !slices.Contains(req.ProducerIDFilters, t.producerID),
				len(req.StateFilters) > 0 && !slices.Contains(req.StateFilters, t.state.String()),
				req.DurationFilterMillis >= 0 && int64(c.Wall)-t.started <= req.DurationFilterMillis,
				pattern != nil && !pattern.MatchString(t.id),
				!m.may(r, acl.Describe, t.id):
				continue
			}
			resp.TransactionStates = append(resp.TransactionStates, kmsg.ListTransactionsResponseTransactionState{
				TransactionalID: t.id, ProducerID: t.producerID, TransactionState: t.state.String(),
			})
		}
	}
	return errcode.None
}
