package broker

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// endpointControllers asks DescribeCluster for the controllers (KIP-919).
const endpointControllers = 2

// voterDiscovery tells the caller of a node where the voters are (KIP-853). It begins with those of the configuration. A broker that
// knows only controller.quorum.bootstrap.servers asks one of them for the voters. The voters of a dynamic quorum then come
// from the metadata.
type voterDiscovery struct {
	clusterID string
	caller    *caller.Caller
	// fallbacks are the addresses of the configuration. The caller knows each under its controller.BootstrapID, and tries it after
	// the voters, who may all have been replaced while this node was cut off.
	fallbacks []caller.Address
	isPending bool              // the broker has yet to ask for the voters
	followed  []meta.Controller // the voters of the newest metadata
}

func newVoterDiscovery(cfg *Config, k *caller.Caller) *voterDiscovery {
	d := &voterDiscovery{clusterID: cfg.ClusterID, caller: k, fallbacks: slices.Clone(cfg.BootstrapControllers)}
	d.isPending = len(cfg.Voters) == 0 && len(d.fallbacks) > 0
	for _, v := range cfg.Voters {
		d.fallbacks = append(d.fallbacks, addressOf(&v))
	}
	for i, address := range d.fallbacks {
		k.SetController(controller.BootstrapID(i), address)
	}
	d.setVoters(cfg.Voters)
	return d
}

func addressOf(v *meta.Controller) caller.Address { return caller.Address{Host: v.Host, Port: v.Port} }

func (d *voterDiscovery) setVoters(voters []meta.Controller) {
	var ids []caller.NodeID
	var addresses []caller.Address
	for _, v := range voters {
		d.caller.SetController(v.ID, addressOf(&v))
		ids, addresses = append(ids, v.ID), append(addresses, addressOf(&v))
	}
	for i, address := range d.fallbacks {
		if !slices.Contains(addresses, address) {
			ids, addresses = append(ids, controller.BootstrapID(i)), append(addresses, address)
		}
	}
	d.caller.SetControllers(ids)
}

// follow takes the voters from the metadata, if the quorum is dynamic.
func (d *voterDiscovery) follow(image *meta.Image) {
	if voters := image.Quorum.Voters; len(voters) > 0 && !slices.Equal(voters, d.followed) {
		d.followed = voters
		d.setVoters(voters)
	}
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
	d.isPending = false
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
	var voters []meta.Controller
	for _, v := range resp.Brokers {
		ids, voters = append(ids, v.NodeID), append(voters, meta.Controller{ID: v.NodeID, Host: v.Host, Port: v.Port})
	}
	c.Logf(edge.Info, "the voters of the metadata quorum are %v", ids)
	d.setVoters(voters)
	d.caller.SetActiveController(resp.ControllerID)
}
