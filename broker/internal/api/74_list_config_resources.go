package api

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ListConfigResources (key 74, versions 0 and 1) names what can be configured
// (KIP-1142), of groups and client metrics those that are. Version 0 knows client metrics only.
//
// Authorisation: DESCRIBE_CONFIGS on the cluster.

// configResources are the types that Kafka lists, in its order.
var configResources = []kmsg.ConfigResourceType{
	kmsg.ConfigResourceTypeTopic, kmsg.ConfigResourceTypeBroker, kmsg.ConfigResourceTypeBrokerLogger,
	kmsg.ConfigResourceTypeClientMetrics, kmsg.ConfigResourceTypeGroupConfig,
}

func (s *Server) listConfigResources(c *step.Context, r *conn.Request) {
	var req kmsg.ListConfigResourcesRequest
	if !conn.Decode(s.responder, c, r, &req) {
		return
	}
	resp := kmsg.NewPtrListConfigResourcesResponse()
	unknown := func(kind int8) bool { return !slices.Contains(configResources, kmsg.ConfigResourceType(kind)) }
	switch {
	case !s.gate.MayCluster(r.Session, acl.DescribeConfigs):
		resp.ErrorCode = errcode.ClusterAuthorizationFailed
	case r.Version == 0:
		s.fillConfigResources([]int8{int8(kmsg.ConfigResourceTypeClientMetrics)}, resp)
	case slices.ContainsFunc(req.ResourceTypes, unknown):
		resp.ErrorCode = errcode.UnsupportedVersion
	default:
		s.fillConfigResources(req.ResourceTypes, resp)
	}
	s.responder.Respond(c, r.ID, resp)
}

// fillConfigResources: no types are all of them.
func (s *Server) fillConfigResources(types []int8, resp *kmsg.ListConfigResourcesResponse) {
	asked := func(kind kmsg.ConfigResourceType) bool { return len(types) == 0 || slices.Contains(types, int8(kind)) }
	add := func(kind kmsg.ConfigResourceType, name string) {
		out := kmsg.NewListConfigResourcesResponseConfigResource()
		out.Type, out.Name = int8(kind), name
		resp.ConfigResources = append(resp.ConfigResources, out)
	}
	if asked(kmsg.ConfigResourceTypeTopic) {
		for _, t := range s.image.Topics {
			add(kmsg.ConfigResourceTypeTopic, t.Name)
		}
	}
	for _, kind := range [...]kmsg.ConfigResourceType{kmsg.ConfigResourceTypeBrokerLogger, kmsg.ConfigResourceTypeBroker} {
		for _, b := range s.image.Brokers {
			if asked(kind) && !b.Fenced {
				add(kind, strconv.Itoa(int(b.ID)))
			}
		}
	}
	if asked(kmsg.ConfigResourceTypeClientMetrics) {
		for _, m := range s.image.ClientMetrics {
			add(kmsg.ConfigResourceTypeClientMetrics, m.Resource)
		}
	}
	if asked(kmsg.ConfigResourceTypeGroupConfig) {
		for _, g := range s.image.GroupConfigs {
			add(kmsg.ConfigResourceTypeGroupConfig, g.Resource)
		}
	}
}
