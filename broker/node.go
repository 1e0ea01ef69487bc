// Package broker is the door of the core: a Node is one Kafka server, broker or
// controller or both, as a state machine. Its host (a simulator or a real
// process) tells it events and performs the effects it asks for; one thread
// drives it. The core never performs I/O, never reads a clock and never imports
// the simulator.
package broker

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/group"
	"github.com/windtunnel/windtunnel/broker/internal/api"
	"github.com/windtunnel/windtunnel/broker/internal/authn"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/share/state"
	"github.com/windtunnel/windtunnel/broker/internal/tiering"
	"github.com/windtunnel/windtunnel/broker/internal/txn"
	"github.com/windtunnel/windtunnel/broker/lifecycle"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/security/sasl"
	"github.com/windtunnel/windtunnel/broker/share"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// Config is what a node needs to know before it boots.
type Config struct {
	NodeID       int32
	ClusterID    string
	IsBroker     bool
	IsController bool
	Listeners    listener.Set
	LogDirs      []string // the names of the host's volumes, as in log.dirs; nil is one without a name
	Voters       []controller.Voter
	Broker       config.Broker
	Overrides    []config.KV // Broker as it was written, for DescribeConfigs
	Security     Security
	// InFlightBytes is the memory for requests that have not been answered
	// (queued.max.request.bytes), which the host bounds. 0 and less is its default.
	InFlightBytes int64
	// Seed feeds every random choice of the node: election time-outs, placement,
	// ids, jitter. A real host draws it from the system.
	Seed uint64
	// BootstrapControllers is controller.quorum.bootstrap.servers, through which a node without Voters finds the quorum.
	BootstrapControllers []caller.Address
	// Quorum lets the voters change (KIP-853). Without its Directory the node lacks kraft.version; a broker needs nothing else of it.
	Quorum controller.Dynamic
	// LongRunning makes the process count as one that has run for weeks, as the nodes at the
	// start of a scenario do: with Kafka's behavior, Seed then decides the phase of every
	// periodic task.
	LongRunning bool
	// RenewsStoreMarker is set if the host renews the broker's marker in the object store after each registration of any broker.
	RenewsStoreMarker bool
	// Admission is nil in a simulation.
	Admission Admission
	// Conditions is nil outside a simulation.
	Conditions step.Conditions
}

// Node is one Kafka server.
type Node struct {
	cfg    Config
	timers timer.Queue
	random *rand.Rand
	ctx    step.Context

	conns       *conn.Table
	connections *quota.Connections // how many of conns an address may open
	quotas      *quota.Clients     // of a broker
	worker      quota.Client       // for whom the last event was, if that is timed
	caller      *caller.Caller
	authn       *authn.Authenticator // nil without SASL listeners
	logins      logins
	tokens      sasl.TokenCredentials

	// Set on controllers.
	controller *controller.Controller
	bootstrap  []meta.ScramUser // of a new cluster
	// Set on brokers.
	logs       *log.Manager
	partitions *partition.Manager
	groups     *group.Manager
	shares     *share.Manager
	txns       *txn.Manager
	shareState *state.Manager
	lifecycle  *lifecycle.Manager
	metadata   *metadataFetcher
	server     *api.Server
	tiering    *tiering.Manager // nil without tiered storage

	image    *meta.Image // what the broker acts upon
	started  bool        // recovery is over
	epoch    int64       // broker epoch that the parts have been told
	swept    bool        // logs that are not ours any more have been removed
	stopping bool
	closesAt clock.Instant // when a stopping broker begins to close its logs; 0 is at once
	// handedOver: the controller has been told to, or there was nothing to hand over.
	handedOver bool
	changes    []log.Change
}

var _ edge.Inspected = (*Node)(nil)

// New returns a node that waits for EventBoot.
func New(cfg Config) *Node {
	if cfg.Quorum.Directory.IsKnown() {
		cfg.Broker.Release = cfg.Broker.Release.WithDynamicQuorum()
	}
	if !cfg.Broker.Release.HasDynamicQuorum() {
		cfg.Quorum = controller.Dynamic{}
	}
	n := &Node{cfg: cfg, random: rand.New(rand.NewPCG(cfg.Seed, uint64(cfg.NodeID))), image: meta.Empty(), epoch: -1}
	// The pool is no field of the node: buffers know theirs, and a simulated disk keeps them when the node is dead.
	n.ctx = step.Context{Timers: &n.timers, Random: n.random, Buffers: new(edge.Pool), Conditions: cfg.Conditions}
	n.conns = conn.NewTable(cfg.Broker.SocketRequestMaxBytes)
	if n.followsKafka() {
		n.conns.SerializeProduce()
	}
	n.connections = quota.NewConnections(quota.NewWindows(cfg.Broker.QuotaWindows, cfg.Broker.QuotaWindowSeconds))
	n.caller = caller.New(cfg.NodeID, time.Duration(cfg.Broker.RequestTimeoutMillis)*time.Millisecond)
	discovery := newVoterDiscovery(&cfg, n.caller)
	n.caller.SetListeners(cfg.Listeners.InterBroker, cfg.Listeners.Controllers)
	nonces := security.NewNonces(cfg.Security.Secret)
	if cfg.IsController {
		n.bootstrap = cfg.bootstrapUsers(nonces)
		n.controller = controller.New(controller.Config{
			NodeID: cfg.NodeID, ClusterID: cfg.ClusterID, Voters: cfg.Voters, Broker: cfg.Broker, Overrides: cfg.Overrides,
			Listener: cfg.Listeners.Of(cfg.Listeners.Controllers).Name, Users: n.bootstrap, Tokens: cfg.Security.Tokens,
			InFlightBytes: cfg.InFlightBytes, Bootstrap: discovery.fallbacks, Dynamic: cfg.Quorum,
		}, n.caller, n.conns)
	}
	if cfg.IsController {
		n.controller.SetGate(cfg.Broker.Authorization.Gate())
	}
	n.secure(nonces)
	if cfg.IsBroker {
		n.newBroker()
		n.metadata.discovery = discovery
		gate := cfg.Broker.Authorization.Gate()
		n.server.SetGate(gate)
		n.partitions.SetGate(gate)
		n.groups.SetGate(gate)
		n.shares.SetGate(gate)
		n.txns.SetGate(gate)
		n.shareState.SetGate(gate)
		if cfg.Broker.Tiering.Enabled {
			parts := tiering.Broker{Partitions: n.partitions, Sender: n.caller, Responder: n.conns, Topics: n.server, Gate: gate}
			n.tiering = tiering.NewManager(cfg.Broker, parts)
		}
	}
	return n
}

func (n *Node) newBroker() {
	cfg := n.cfg.Broker
	n.logs = log.NewManager(cfg, n.cfg.LogDirs...)
	n.partitions = partition.NewManager(cfg, n.cfg.NodeID, n.logs, n.caller)
	n.groups = group.NewManager(cfg, n.partitions, n.conns, n.caller)
	n.shares = share.NewManager(cfg, n.partitions, n.conns, n.caller, n.cfg.Listeners.All)
	n.txns = txn.NewManager(cfg, n.cfg.NodeID, n.partitions, n.conns, n.caller)
	n.shareState = state.NewManager(cfg, n.partitions, n.conns)
	id := lifecycle.Identity{
		NodeID: n.cfg.NodeID, ClusterID: n.cfg.ClusterID, Rack: cfg.BrokerRack,
		Endpoints: n.cfg.Listeners.Endpoints(), RenewsStoreMarker: n.cfg.RenewsStoreMarker,
	}
	for i := range id.Incarnation {
		id.Incarnation[i] = byte(n.random.Uint32())
	}
	n.lifecycle = lifecycle.New(id, cfg, n.caller, n.caller)
	if n.needsAdmission() {
		n.lifecycle.Hold()
	}
	n.metadata = newMetadataFetcher(n.cfg.NodeID, id.Incarnation, n.caller, cfg.Behavior)
	self := api.Self{NodeID: n.cfg.NodeID, ClusterID: n.cfg.ClusterID, Listeners: n.cfg.Listeners.All}
	n.server = api.NewServer(self, cfg, n.cfg.Overrides, n.conns, n.caller, n.caller,
		api.NewData(n.partitions, n.conns, n.cfg.Listeners.All), n.groups, n.shares, n.txns, n.shareState)
	n.groups.SetMarkerAnswerer(n.server)
	n.groups.SetTopicCreator(n.server)
	n.quotas = n.server.Quotas()
	n.shares.SetQuotas(n.quotas)
	n.shares.SetTopics(n.server)
	n.conns.SetDebts(n.server)
	n.server.SetInFlightBytes(n.cfg.InFlightBytes)
	n.server.SetTokenSecret(n.cfg.Security.Tokens.Secret)
}

// NewInspector implements edge.Inspected.
func (n *Node) NewInspector() edge.Inspector { return api.NewInspector() }

// Step implements edge.Machine.
func (n *Node) Step(ev *edge.Event, out *edge.Effects) {
	c := &n.ctx
	c.Now, c.Wall, c.Out, c.Verdict = ev.Now, ev.Wall, out, ev.Verdict
	if ev.Spent > 0 {
		n.quotas.Work.Use(c.Now, n.worker, int64(ev.Spent))
	}
	n.event(c, ev)
	for {
		id, due := n.timers.Pop(ev.Now)
		if !due {
			break
		}
		n.timer(c, id)
		n.settle(c)
	}
	n.settle(c)
	out.Wake = n.timers.Next()
	if n.stopping {
		n.shutdownProgress(c)
		out.Wake = n.timers.Next()
	}
}

func (n *Node) event(c *step.Context, ev *edge.Event) {
	switch ev.Kind {
	case edge.EventBoot:
		n.boot(c)
	case edge.EventWake:
	case edge.EventConnOpened:
		if ev.Dial == 0 {
			n.conns.Opened(ev, n.cfg.Listeners.Of(ev.Listener).Controller)
			if n.tooMany(c, ev) {
				break
			}
			if n.authn != nil {
				n.authn.Opened(ev)
			}
			if n.conns.Session(ev.Conn).Admitted {
				c.Out.Trusted = append(c.Out.Trusted, ev.Conn)
			}
		} else {
			n.caller.Opened(c, ev)
		}
	case edge.EventConnFailed:
		n.caller.Failed(c, ev.Dial)
	case edge.EventConnClosed:
		if n.conns.Has(ev.Conn) {
			n.connClosed(c, ev.Conn)
		} else {
			n.caller.Closed(c, ev.Conn)
		}
	case edge.EventFrame:
		if ev.Inbound {
			n.conns.Frame(c, ev.Conn, ev.Frame)
			n.clock(c, ev.Conn)
		} else if !n.caller.Frame(c, ev.Conn, ev.Frame) {
			ev.Frame.Release() // the connection has been closed from this side
		}
	case edge.EventDisk:
		n.disk(c, &ev.Disk)
	case edge.EventStore:
		n.store(c, ev.Store)
	case edge.EventShutdown:
		n.shutdown(c)
	}
}

// connClosed forgets a client's connection. Whoever waits for records waits no longer.
func (n *Node) connClosed(c *step.Context, id edge.ConnID) {
	switch r := n.conns.Closed(c, id); {
	case r == nil || r.Parked == 0:
	case r.Key == wire.KeyFetch:
		n.partitions.EndWait(c, r.Parked)
	default:
		n.shares.EndWait(c, r.Parked)
	}
	if n.shares != nil {
		n.shares.Closed(c, id)
	}
}

// clock has the host say how long a client's frame takes, if there are quotas of that. It may be
// another request of the connection that begins; what is done later, when a disk or another node
// has answered, is nobody's.
func (n *Node) clock(c *step.Context, id edge.ConnID) {
	if n.quotas != nil && n.quotas.Work.On() {
		n.worker.User, n.worker.ID = n.conns.Client(id)
		c.Out.Timed = n.worker.User != ""
	}
}

// tooMany refuses a connection from an address that has opened too many of late.
func (n *Node) tooMany(c *step.Context, ev *edge.Event) bool {
	image := n.image
	if n.server == nil {
		image = n.controller.Image()
	}
	n.connections.Set(image.ClientQuotas)
	wait := n.connections.Open(c.Now, ev.Peer)
	if wait > 0 {
		n.conns.Refuse(c, ev.Conn, wait)
	}
	return wait > 0
}

func (n *Node) disk(c *step.Context, r *edge.DiskResult) {
	switch r.Token.Owner {
	case step.OwnerLog:
		if n.logs.Disk(c, r) {
			n.directoryFailed(c)
		}
	case step.OwnerController:
		n.controller.Disk(c, r)
	case step.OwnerLogDirs:
		n.server.Volume(c, r)
	case step.OwnerTiering:
		n.tiering.Disk(c, r)
	}
}

func (n *Node) timer(c *step.Context, id timer.ID) {
	switch id.Owner {
	case step.OwnerConn:
		n.authn.Timer(c, id)
	case step.OwnerThrottle:
		n.conns.Timer(c, id)
	case step.OwnerCaller:
		n.caller.Timer(c, id)
	case step.OwnerLog:
		n.logs.Timer(c, id)
	case step.OwnerPartition, step.OwnerFetcher:
		n.partitions.Timer(c, id)
	case step.OwnerController:
		n.controller.Timer(c, id)
	case step.OwnerLifecycle:
		n.lifecycle.Timer(c, id)
	case step.OwnerMetadata:
		if n.metadata.timer(c, id) {
			n.metadataChanged(c)
		}
	case step.OwnerGroup:
		n.groups.Timer(c, id)
	case step.OwnerShare:
		n.shares.Timer(c, id)
	case step.OwnerTxn:
		n.txns.Timer(c, id)
	case step.OwnerShareState:
		n.shareState.Timer(c, id)
	case step.OwnerLogDirs:
		n.checkFailureRecorded(c, int(id.A))
	case step.OwnerForward:
		n.server.Timer(c, id)
	case step.OwnerTiering:
		n.tiering.Timer(c, id)
	case step.OwnerCatalogs:
		n.tiering.Coordinator.Timer(c, id)
	}
}

// settle hands what has come up to whom it concerns until nothing is left, so
// that one Step shows the outside a consistent whole.
func (n *Node) settle(c *step.Context) {
	for n.unsettled() && n.settleOnce(c) {
	}
}

// unsettled tells whether any room has something for another. Most rounds end
// with it, so it asks each for one field and calls nobody.
func (n *Node) unsettled() bool {
	return n.caller.HasReply() || n.conns.HasNext() || n.brokerUnsettled()
}

// brokerUnsettled tells it of the rooms that only a broker has.
func (n *Node) brokerUnsettled() bool {
	return n.logs != nil && (!n.started || n.logs.HasChanges() || n.coordinatorsUnsettled())
}

// coordinatorsUnsettled says that the coordinators have something to take from the partitions.
func (n *Node) coordinatorsUnsettled() bool {
	return n.partitions.HasInternal() || n.groups.IsLoading() || n.txns.IsLoading() || n.shareState.IsLoading() ||
		n.tiering != nil && n.tiering.Coordinator.IsLoading()
}

func (n *Node) settleOnce(c *step.Context) (progress bool) {
	for n.caller.HasReply() {
		reply, _ := n.caller.TakeReply()
		progress = true
		n.reply(c, &reply)
		reply.Done()
	}
	for {
		r, ok := n.conns.Next()
		if !ok {
			break
		}
		progress = true
		n.request(c, r)
	}
	if n.brokerUnsettled() && n.settleBroker(c) {
		progress = true
	}
	return progress
}

func (n *Node) settleBroker(c *step.Context) (progress bool) {
	if !n.started {
		if progress = n.advanceStartup(c); !n.started {
			return progress
		}
	}
	if n.logs.HasChanges() {
		progress = true
		n.changes = n.logs.TakeChanges(n.changes)
		n.partitions.LogChanges(c, n.changes)
	}
	if n.coordinatorsUnsettled() {
		progress = n.groups.Settle(c) || progress
		progress = n.shares.Settle(c) || progress
		progress = n.txns.Settle(c) || progress
		progress = n.shareState.Settle(c) || progress
		progress = n.tiering != nil && n.tiering.Coordinator.Settle(c) || progress
	}
	if n.partitions.HasInternal() && n.server.Settle(c) {
		progress = true
	}
	return progress
}

func (n *Node) reply(c *step.Context, r *caller.Reply) {
	switch r.Token.Owner {
	case step.OwnerLifecycle:
		n.lifecycle.Reply(c, r)
		if epoch := n.lifecycle.Epoch(); epoch >= 0 && epoch != n.epoch {
			n.epoch = epoch
			n.partitions.SetBrokerEpoch(epoch)
			n.logs.SetBrokerEpoch(c, epoch)
			n.lifecycle.SetMetadataOffset(c, n.image.Offset)
			n.metadataChanged(c)
		}
	case step.OwnerMetadata:
		if n.metadata.reply(c, r) {
			n.metadataChanged(c)
		}
		n.releaseRegistration(c)
	case step.OwnerPartition, step.OwnerFetcher:
		n.partitions.Reply(c, r)
	case step.OwnerForward:
		n.server.Reply(c, r)
	case step.OwnerGroup:
		n.groups.Reply(c, r)
	case step.OwnerShare:
		n.shares.Reply(c, r)
	case step.OwnerTxn:
		n.txns.Reply(c, r)
	case step.OwnerController:
		n.controller.Reply(c, r)
	case step.OwnerTiering:
		n.tiering.Reply(c, r)
	}
}

// applyImage makes the broker act upon newer metadata. Before its logs are
// recovered, and before the metadata has its own registration, a broker only
// collects it: what older metadata says of it was meant for the process before,
// which may have led with records that this one no longer has.
func (n *Node) applyImage(c *step.Context, image *meta.Image) {
	if n.image.Offset >= 0 && image.LogID != n.image.LogID {
		c.Halt("%w: the controllers have started a new metadata log", meta.ErrLost)
		return
	}
	if !n.started || n.epoch < 0 || mark.If(image.Offset < n.epoch, "stale-metadata-before-registration") || image.Offset <= n.image.Offset {
		return
	}
	if !n.mayActUpon(c, image) {
		return
	}
	old := n.image
	if refused := n.lifecycle.RefusedFor(); refused > 0 && old.Offset < 0 {
		n.groups.NoteRefusal(refused, image, n.logs.Hazards())
	}
	n.image = image
	n.logs.Follow(image.LogID)
	between := n.cfg.Listeners.Of(n.cfg.Listeners.InterBroker).Name
	unchanged := old.Brokers
	for _, b := range image.Brokers {
		for len(unchanged) > 0 && unchanged[0] != b && unchanged[0].ID <= b.ID {
			unchanged = unchanged[1:]
		}
		if len(unchanged) > 0 && unchanged[0] == b {
			unchanged = unchanged[1:]
		} else if e, ok := b.Endpoint(between); ok {
			n.caller.SetBroker(b.ID, caller.Address{Host: e.Host, Port: e.Port})
		}
	}
	n.reconfigure(c, old, image)
	n.server.SetImage(image)
	n.partitions.Apply(c, old, image)
	n.followReplicas(c, old)
	n.lifecycle.SetMetadataOffset(c, image.Offset)
	if !n.swept && n.serving() {
		// Only now is it certain that a log which the image does not give us is
		// not ours any more.
		n.swept = true
		n.partitions.RemoveStrays(c)
	}
}

// reconfigure takes up dynamic broker properties (KIP-226).
func (n *Node) reconfigure(c *step.Context, old, image *meta.Image) {
	before, after := old.ConfigLayers(n.cfg.NodeID, nil), image.ConfigLayers(n.cfg.NodeID, nil)
	if slices.Equal(before.Broker, after.Broker) && slices.Equal(before.Default, after.Default) {
		return
	}
	cfg, err := config.StoredBroker(after.Dynamic(), n.cfg.Broker)
	if err != nil {
		c.Logf(edge.Error, "deleting no records of any topic, because this release cannot parse a dynamic broker property: %v. "+
			"Remove the property, or run the release that has set it", err)
	}
	n.logs.SetConfig(cfg)
	n.partitions.SetConfig(cfg)
	n.groups.SetConfig(cfg)
	n.shares.SetConfig(cfg)
	if n.tiering != nil {
		n.tiering.SetConfig(cfg)
	}
}

func (n *Node) request(c *step.Context, r *conn.Request) {
	l := n.cfg.Listeners.Of(r.Listener)
	if !l.Controller && (n.server == nil || !n.serving()) {
		// A broker that does not know the cluster yet would deny topics that
		// exist, and users. Kafka opens its listener only then.
		n.conns.Disconnect(c, r.ID)
		return
	}
	if n.authn != nil && !n.authn.Admits(c, r) {
		return
	}
	if l.Controller {
		if n.controller == nil || r.Key < wire.PrivateKeys && isForwarded(r.Key) && !n.controller.IsActive() {
			// The sender tries the next voter.
			n.conns.Disconnect(c, r.ID)
			return
		}
		n.controller.Handle(c, r)
		return
	}
	if n.tiering != nil && tiering.Serves(r.Key) {
		n.tiering.Handle(c, r)
		return
	}
	n.server.Handle(c, r)
}

// serving tells whether the broker has seen its own registration.
func (n *Node) serving() bool {
	return n.started && n.epoch >= 0 && n.image.Offset >= n.epoch
}

// Ready tells whether the node does what it is for: a broker is known to the
// cluster as alive, a controller knows who leads the quorum.
func (n *Node) Ready() bool {
	if n.controller != nil && n.controller.ActiveController() < 0 {
		return false
	}
	return n.server == nil || n.serving() && !n.lifecycle.Fenced()
}

// isForwarded tells a client's request, forwarded by a broker, from those that
// brokers make on their own account and that answer NOT_CONTROLLER, and from those
// by which a client finds the active controller.
func isForwarded(key int16) bool {
	switch key {
	case 18, 60, 56, 62, 63, 67, 73:
		return false
	}
	return true
}
