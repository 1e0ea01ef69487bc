package api

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
)

// DescribeClientQuotas (key 48, versions 0 and 1) shows the quotas of the entities that a
// filter chooses: those that have each part which it names, and if it is strict no other.
// AlterClientQuotas (49) is forwarded.
//
// Authorisation: DESCRIBE_CONFIGS on the cluster; ALTER_CONFIGS for the other.

func (s *Server) describeClientQuotas(c *step.Context, r *conn.Request) {
	var req kmsg.DescribeClientQuotasRequest
	if !conn.Decode(s.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrDescribeClientQuotasResponse()
	filter, wrong, why := newQuotaFilter(&req)
	switch {
	case !s.gate.MayCluster(r.Session, acl.DescribeConfigs):
		resp.ErrorCode = errcode.ClusterAuthorizationFailed
		resp.ErrorMessage = kmsg.StringPtr(kerr.ClusterAuthorizationFailed.Description)
	case wrong != nil:
		resp.ErrorCode, resp.ErrorMessage = wrong.Code, &why
	default:
		resp.ErrorMessage = kmsg.StringPtr("") // not null with Kafka, nor are no entries
		resp.Entries = filter.choose(s.image.ClientQuotas)
	}
	s.responder.Respond(c, r.ID, resp)
}

// quotaFilter chooses entities by their parts.
type quotaFilter struct {
	wanted quota.Entity // with the name that a part must have, or any if it is also in any
	any    quota.Entity
	strict bool
}

func newQuotaFilter(req *kmsg.DescribeClientQuotasRequest) (f quotaFilter, wrong *kerr.Error, why string) {
	f.strict = req.Strict
	for i := range req.Components {
		c := &req.Components[i]
		wanted := f.wanted.Part(c.EntityType)
		switch {
		case c.EntityType == "":
			return f, kerr.InvalidRequest, "Invalid empty entity type."
		case wanted == nil:
			return f, kerr.UnsupportedVersion, "Unsupported entity type " + c.EntityType
		case wanted.Given:
			return f, kerr.InvalidRequest, "Entity type " + c.EntityType + " cannot appear more than once in the filter."
		case c.MatchType < kmsg.QuotasMatchTypeExact || c.MatchType > kmsg.QuotasMatchTypeAny:
			return f, kerr.InvalidRequest, fmt.Sprintf("Unknown match type %d", c.MatchType)
		case (c.Match != nil) != (c.MatchType == kmsg.QuotasMatchTypeExact):
			return f, kerr.InvalidRequest, "A name is required for the match type EXACT, and not allowed for others."
		}
		wanted.Given = true
		if c.Match != nil {
			wanted.Text = *c.Match
		}
		f.any.Part(c.EntityType).Given = c.MatchType == kmsg.QuotasMatchTypeAny
	}
	if f.wanted.IP.Given && (f.wanted.User.Given || f.wanted.ClientID.Given) {
		return f, kerr.InvalidRequest, "An IP quota cannot be combined with a user or a client id."
	}
	return f, nil, ""
}

func (f *quotaFilter) matches(e *quota.Entity) bool {
	part := func(has, wanted, any quota.Name) bool {
		switch {
		case !wanted.Given:
			return !f.strict || !has.Given
		case any.Given:
			return has.Given
		}
		return has == wanted
	}
	return part(e.User, f.wanted.User, f.any.User) && part(e.ClientID, f.wanted.ClientID, f.any.ClientID) && part(e.IP, f.wanted.IP, f.any.IP)
}

// choose lists what matches. The quotas of one entity follow each other.
func (f *quotaFilter) choose(quotas []quota.Quota) []kmsg.DescribeClientQuotasResponseEntry {
	entries := []kmsg.DescribeClientQuotasResponseEntry{}
	for i := range quotas {
		q := &quotas[i]
		if !f.matches(&q.Entity) {
			continue
		}
		if i == 0 || quotas[i-1].Entity != q.Entity {
			entries = append(entries, kmsg.DescribeClientQuotasResponseEntry{Entity: describedEntity(&q.Entity)})
		}
		out := &entries[len(entries)-1]
		out.Values = append(out.Values, kmsg.DescribeClientQuotasResponseEntryValue{Key: q.Key.String(), Value: q.Value})
	}
	return entries
}

func describedEntity(e *quota.Entity) (parts []kmsg.DescribeClientQuotasResponseEntryEntity) {
	for _, kind := range quota.Parts {
		if n := e.Part(kind); n.Given {
			out := kmsg.DescribeClientQuotasResponseEntryEntity{Type: kind}
			if n.Text != "" {
				out.Name = &n.Text
			}
			parts = append(parts, out)
		}
	}
	return parts
}
