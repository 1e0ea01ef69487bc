package broker

import (
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
)

// endpointControllers asks DescribeCluster for the controllers (KIP-919).
const endpointControllers = 2

// voterDiscovery finds the voters for a broker that knows only the addresses of some
// controllers (controller.quorum.bootstrap.servers, KIP-853). Voters never change, so one
// response is enough.
type voterDiscovery struct {
	clusterID string
	caller    *caller.Caller
	// standIns are the ids under which the caller knows the bootstrap addresses. They count
	// down from the largest id, and stay in its rotation behind the voters.
	standIns []caller.NodeID
}

// newVoterDiscovery returns nil if there are no bootstrap addresses.
func newVoterDiscovery(clusterID string, addresses []caller.Address, k *caller.Caller) *voterDiscovery {
	if len(addresses) == 0 {
		return nil
	}
	d := &voterDiscovery{clusterID: clusterID, caller: k}
	for i, address := range addresses {
		id := caller.NodeID(math.MaxInt32 - i)
		k.SetController(id, address)
		d.standIns = append(d.standIns, id)
	}
	k.SetControllers(d.standIns)
	return d
}

func (d *voterDiscovery) request(c *step.Context) {
	req := kmsg.NewPtrDescribeClusterRequest()
	req.Version, req.EndpointType = 1, endpointControllers
	call := caller.EncodeCall(caller.ActiveController, caller.ChannelMetadata, req, edge.Token{Owner: step.OwnerMetadata})
	call.Timeout = metadataTimeout
	d.caller.Send(c, call)
}

// reply takes a controller's response. After a refusal the broker goes on with the bootstrap
// addresses alone, which is enough if they name every controller.
func (d *voterDiscovery) reply(c *step.Context, r *caller.Reply) {
	resp := kmsg.DescribeClusterResponse{Version: r.Version}
	err := resp.ReadFrom(r.Body)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err == nil && resp.ClusterID != d.clusterID {
		err = fmt.Errorf("the controller belongs to cluster %s, and this broker to %s", resp.ClusterID, d.clusterID)
	}
	if err != nil {
		c.Logf(edge.Warn, "cannot list the voters, so controller.quorum.bootstrap.servers must name every controller: %v", err)
		return
	}
	var ids []caller.NodeID
	for _, voter := range resp.Brokers {
		d.caller.SetController(voter.NodeID, caller.Address{Host: voter.Host, Port: voter.Port})
		ids = append(ids, voter.NodeID)
	}
	c.Logf(edge.Info, "the voters of the metadata quorum are %v", ids)
	d.caller.SetControllers(append(ids, d.standIns...))
	d.caller.SetActiveController(resp.ControllerID)
}
