package simcluster

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/netsim"
)

// failedLookupCache is a JVM's networkaddress.cache.negative.ttl.
const failedLookupCache = 10 * time.Second

// setAddressing says how a host looks up names, and whether it is behind a NAT. The simulator's own clients have neither
// a cache nor a NAT: they are there to check the cluster, not to suffer with its users.
func setAddressing(host *netsim.Host, role Role, s *plan.Cluster) {
	network := &s.Network
	jvm := netsim.Resolver{CacheFor: network.DNSCache, FailureCacheFor: failedLookupCache}
	switch {
	case role == RoleProducer || role == RoleConsumer || role == RoleMirror:
		jvm.Blocking = true // a Java client has one network thread
		host.Resolver, host.IdleTimeout = jvm, network.IdleTimeout
	case role.IsNode() && s.BehavesAsKafka():
		host.Resolver = jvm
	}
}

// advertisedHost is what a node that boots now tells clients and other brokers to connect to.
func (c *Cluster) advertisedHost(h *Host) string {
	if h.Role != RoleBroker || !c.Plan.Brokers.AdvertiseAddresses {
		return h.Name
	}
	id, _ := c.Broker(h.NodeID)
	return c.World.Network().Address(id)
}
