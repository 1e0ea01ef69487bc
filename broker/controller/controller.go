// Package controller owns the metadata quorum and the controller state machine:
// the raft log under __cluster_metadata-0, the election of the active
// controller, and everything that it alone may decide: registrations, fences,
// leaders, in-sync replicas, topics, configurations, producer ids.
//
// It never moves a byte of a partition's data and never reads a clock or a
// random number other than the step's. Whoever is not the active controller
// answers NOT_CONTROLLER and replays.
package controller

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// The private API keys on the controller listener. Their version is 0, but see raftVersionDynamic.
const (
	KeyMetadataFetch int16 = 32000 // meta.FetchRequest, meta.FetchResponse
	KeyRaft          int16 = 32001 // a raftHeader and a group of raft messages; see appendRaftResponse for the response
	KeyAnnounce      int16 = 32004 // see observers.go
)

// Dir is where the quorum's files are, relative to the data directory.
const Dir = "__cluster_metadata-0"

// Queue is the disk queue of the quorum's files. All of their operations are
// in this one queue. Ids begin with their owner's number, as everywhere.
const Queue = edge.QueueID(step.OwnerController) << 24

// firstFile is the first file id that the quorum uses; each segment takes the
// next one.
const firstFile = edge.FileID(step.OwnerController) << 24

// Voter is one node of the quorum.
type Voter = meta.Controller

// Sender sends requests to other controllers.
type Sender interface {
	caller.Sender
	// SetController says where a controller listens.
	SetController(id caller.NodeID, a caller.Address)
}

// Dynamic is what a controller needs for a quorum whose voters change (KIP-853).
type Dynamic struct {
	// Directory is unknown on a node that lacks kraft.version 1.
	Directory meta.ReplicaDirectory
	// Address is where the other controllers reach this node. If its host is a guess, the one in the metadata is better.
	Address          caller.Address
	IsAddressGuessed bool
	// StartsDynamic makes the active controller upgrade kraft.version by itself, once it knows the directory of each voter.
	StartsDynamic bool
}

// Config is what a controller is told once.
type Config struct {
	NodeID    int32
	ClusterID string
	// Voters are those of a static quorum, or the first ones of a dynamic quorum; the same on each of them. A node that joins later has none.
	Voters    []Voter
	Bootstrap []caller.Address // the controllers that the configuration names, which Sender knows under their BootstrapID
	Dynamic
	Listener  string           // the name of the quorum's listener
	Users     []meta.ScramUser // of a new cluster
	Tokens    config.DelegationTokens
	Broker    config.Broker // the cluster's defaults
	Overrides []config.KV   // Broker as it was written, for CreateTopics' answer
	// InFlightBytes is the memory for requests; see wire.StructureBytesMax.
	InFlightBytes int64
}

// Role is a node's place in the quorum.
type Role uint8

// The roles, in KRaft's words.
const (
	Unattached Role = iota // no leader is known
	Follower
	Candidate // also a prospective one (pre-vote)
	Leader
)

func (r Role) String() string { return [...]string{"unattached", "follower", "candidate", "leader"}[r] }

// Controller is one node of the quorum. Its parts:
//
//	quorum   the raft node and its timers           (quorum.go, messages.go)
//	members  its voters and observers              (members.go, voters.go, observers.go)
//	journal  the raft log on disk                   (journal.go, frame.go, recover.go)
//	active   what only the active controller has    (active.go, sessions.go)
//	handlers (head image, request) -> records, response: one file per subject
type Controller struct {
	cfg       Config
	sender    Sender
	responder conn.Responder
	gate      *security.Gate
	// strangerQuiet is until when nothing is logged of nodes that may not take part.
	strangerQuiet clock.Instant
	mutations     *quota.Mutations

	quorum  quorum
	journal journal
	image   *meta.Image // committed and applied
	applied int64
	active  *active // nil on all but the active controller
	fetches []metadataFetch
	halted  bool
	leaving bool // the node is about to stop

	tieringVoters         []int32 // the other voters that have tiered storage
	nextTieringRefusalLog clock.Instant
	nextAnnouncementLog   clock.Instant
}

// New returns a controller that waits for Boot.
func New(cfg Config, sender Sender, responder conn.Responder) *Controller {
	k := &Controller{cfg: cfg, sender: sender, responder: responder, image: meta.Empty(),
		mutations: quota.NewMutations(quota.NewWindows(cfg.Broker.ControllerQuotaWindows, cfg.Broker.ControllerQuotaWindowSeconds))}
	k.quorum = quorum{leader: -1, snapshotEntries: snapshotEntriesMax, keptEntries: keptEntries}
	return k
}

// SetGate names who decides what is done for whom; nil lets everybody.
func (k *Controller) SetGate(g *security.Gate) { k.gate = g }

// Boot starts to recover the raft log. Until Ready, requests are refused and
// raft messages dropped.
func (k *Controller) Boot(c *step.Context) { k.boot(c) }

// Ready tells whether the log has been recovered.
func (k *Controller) Ready() bool { return k.quorum.node != nil }

// Role returns this node's place in the quorum.
func (k *Controller) Role() Role { return k.quorum.role }

// Term returns the current raft term, which is the controller epoch.
func (k *Controller) Term() int32 { return int32(k.quorum.term) }

// Applied returns the offset up to which this node has applied the log. After
// a restart it starts at the last snapshot.
func (k *Controller) Applied() int64 { return k.applied }

// Image returns the image at Applied, never nil.
func (k *Controller) Image() *meta.Image { return k.image }

// IsActive tells whether this node is the active controller: it leads the
// quorum and has applied all that was written before its term.
func (k *Controller) IsActive() bool { return k.active != nil }

// ActiveController returns the leader of the quorum as far as this node knows,
// -1 if it knows none.
func (k *Controller) ActiveController() int32 { return k.quorum.leader }

// Disk takes the result of one of the quorum's disk operations.
func (k *Controller) Disk(c *step.Context, r *edge.DiskResult) { k.disk(c, r) }

// Timer takes a due timer.
func (k *Controller) Timer(c *step.Context, id timer.ID) {
	if k.halted || !k.Ready() {
		return
	}
	switch id.Kind {
	case timerElection:
		k.electionTimer(c)
	case timerTick:
		k.tick(c)
	case timerSession:
		k.sessionTimer(c)
	case timerBalance:
		k.balanceTimer(c)
	case timerUnclean:
		k.uncleanTimer(c)
	case timerTokens:
		k.tokensTimer(c)
	case timerIdle:
		k.idleTimer(c)
	case timerFetch:
		k.fetchTimer(c)
	case timerAnnounce:
		k.announceTimer(c)
	}
}

// strangerLogPause is between two lines about nodes that may not take part: they try many times a second.
const strangerLogPause = 10 * time.Second

func (k *Controller) logStranger(c *step.Context, r *conn.Request) {
	if c.Now < k.strangerQuiet {
		return
	}
	k.strangerQuiet = c.Now.Add(strangerLogPause)
	c.Logf(edge.Warn, "controller: closing connections of %s at %s, which is not authorized for the quorum: it needs "+
		"ClusterAction on the cluster, or an entry in super.users",
		r.Session.Principal, r.Peer)
}

// Handle takes a request from the controller listener. It answers now or, when
// the answer depends on a commit, later.
func (k *Controller) Handle(c *step.Context, r *conn.Request) {
	switch r.Key {
	case KeyRaft, KeyMetadataFetch, KeyAnnounce:
		k.gate.SetBindings(k.image.ACLs)
		if !k.gate.MayCluster(r.Session, acl.ClusterAction) {
			k.logStranger(c, r)
			k.responder.Disconnect(c, r.ID)
			return
		}
	}
	switch r.Key {
	case int16(kmsg.Envelope):
		k.envelope(c, r)
	case KeyRaft:
		if k.halted || !k.Ready() {
			k.received(c, r)
			return
		}
		k.receive(c, r)
	case KeyAnnounce:
		k.receiveAnnouncement(c, r)
	case KeyMetadataFetch:
		k.fetch(c, r)
	case int16(kmsg.ApiVersions):
		k.apiVersions(c, r)
	case int16(kmsg.DescribeCluster):
		k.describeCluster(c, r)
	default:
		k.request(c, r)
	}
}
