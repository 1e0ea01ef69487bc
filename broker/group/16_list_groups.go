package group

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ListGroups (key 16, versions 0 to 5): the groups of this coordinator, sorted by
// name. 4 and later filter by state (KIP-518), 5 and later by type (KIP-848).

// ListGroups answers at once.
func (m *Manager) ListGroups(c *step.Context, r *conn.Request) {
	var req kmsg.ListGroupsRequest
	if !m.decode(c, r, &req) {
		return
	}
	resp := kmsg.NewPtrListGroupsResponse()
	for _, sh := range m.Shards() {
		if m.runtime.Check(sh.Partition) == errcode.CoordinatorLoadInProgress {
			resp.ErrorCode = errcode.CoordinatorLoadInProgress // half a list would be taken for the whole
		}
	}
	if resp.ErrorCode == errcode.None {
		all := m.gate.MayCluster(r.Session, acl.Describe)
		for _, v := range m.Groups() {
			if !all && !m.mayGroup(r, acl.Describe, v.ID) {
				continue
			}
			if !listed(req.StatesFilter, v.State) || !listed(req.TypesFilter, v.Type) {
				continue
			}
			out := kmsg.NewListGroupsResponseGroup()
			out.Group, out.ProtocolType, out.GroupState, out.GroupType = v.ID, v.ProtocolType, v.State, v.Type
			resp.Groups = append(resp.Groups, out)
		}
	}
	m.responder.Respond(c, r.ID, resp)
}

// listed: an empty filter lets everything through, and case does not matter.
func listed(filter []string, value string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(f string) bool { return strings.EqualFold(f, value) })
}
