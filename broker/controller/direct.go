package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/step"
)

// ApiVersions (18) and DescribeCluster (60) let a client that is given
// bootstrap.controllers find the active one and speak to it (KIP-919): where no
// broker lives, kafka-metadata-quorum --bootstrap-controller still tells of the
// quorum. Every controller answers them, the second to who may ALTER the cluster.

// servedKeys are the keys that a controller advertises. Authentication is served by
// package authn, where the listener has it.
var servedKeys = func() (keys []kmsg.Key) {
	for key := range int16(kmsg.MaxKey + 1) {
		switch k := kmsg.Key(key); {
		case handled(key), k == kmsg.SASLHandshake, k == kmsg.ApiVersions, k == kmsg.SASLAuthenticate, k == kmsg.Envelope, k == kmsg.DescribeCluster:
			keys = append(keys, k)
		}
	}
	return keys
}()

func (k *Controller) apiVersions(c *step.Context, r *conn.Request) {
	var req kmsg.ApiVersionsRequest
	req.SetVersion(r.Version)
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.SetVersion(r.Version)
	switch {
	case r.Version > req.MaxVersion(): // answered in version 0, so that the client can ask again (KIP-511)
		r.Version = 0
		resp.ErrorCode = errcode.UnsupportedVersion
		resp.ApiKeys = append(resp.ApiKeys, versionsOf(kmsg.ApiVersions))
		k.responder.Respond(c, r.ID, resp)
		return
	case req.ReadFrom(r.Body) != nil:
		k.responder.Disconnect(c, r.ID)
		return
	case req.ClusterID != nil && (*req.ClusterID != k.cfg.ClusterID || req.NodeID != k.cfg.NodeID):
		resp.ErrorCode = errcode.RebootstrapRequired
		k.responder.Respond(c, r.ID, resp)
		return
	}
	for _, key := range servedKeys {
		if k.cfg.Broker.Release.HasDynamicQuorum() || !config.ChangesVoters(key) {
			resp.ApiKeys = append(resp.ApiKeys, versionsOf(key))
		}
	}
	lifecycle.TellFeatures(resp, k.cfg.Broker.Release.Features(), k.image)
	k.responder.Respond(c, r.ID, resp)
}

func versionsOf(key kmsg.Key) kmsg.ApiVersionsResponseApiKey {
	out := kmsg.NewApiVersionsResponseApiKey()
	out.ApiKey, out.MaxVersion = int16(key), kmsg.RequestForKey(int16(key)).MaxVersion()
	return out
}

// endpointControllers is what DescribeCluster calls this listener.
const endpointControllers = 2

func (k *Controller) describeCluster(c *step.Context, r *conn.Request) {
	var req kmsg.DescribeClusterRequest
	req.SetVersion(r.Version)
	if r.Version > req.MaxVersion() || req.ReadFrom(r.Body) != nil {
		k.responder.Disconnect(c, r.ID)
		return
	}
	resp := kmsg.NewPtrDescribeClusterResponse()
	resp.SetVersion(r.Version)
	resp.EndpointType, resp.ControllerID = endpointControllers, -1
	k.gate.SetBindings(k.image.ACLs)
	if !k.gate.MayCluster(r.Session, acl.Alter) {
		resp.ErrorCode, resp.ErrorMessage = errcode.ClusterAuthorizationFailed, kmsg.StringPtr(kerr.ClusterAuthorizationFailed.Description)
		k.responder.Respond(c, r.ID, resp)
		return
	}
	if req.EndpointType != endpointControllers {
		resp.ErrorCode, resp.ErrorMessage = errcode.MismatchedEndpointType, kmsg.StringPtr(kerr.MismatchedEndpointType.Description)
		k.responder.Respond(c, r.ID, resp)
		return
	}
	resp.ClusterID, resp.ControllerID = k.cfg.ClusterID, k.quorum.leader
	for _, v := range k.Voters() {
		b := kmsg.NewDescribeClusterResponseBroker()
		b.NodeID, b.Host, b.Port = v.ID, v.Host, v.Port
		resp.Brokers = append(resp.Brokers, b)
	}
	k.responder.Respond(c, r.ID, resp)
}
