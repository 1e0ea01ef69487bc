// Package lifecycle owns a broker's standing with the controller: it registers,
// sends heartbeats, learns whether the broker is fenced, and walks through a
// controlled shutdown (KIP-631). It never touches partitions.
package lifecycle

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// State is a broker's state, in the words of Kafka's BrokerState.
//
//	NotRunning -> Starting          logs are recovered, Start was called
//	Starting -> Recovery            the controller has answered the registration
//	Recovery -> Running             the controller has unfenced the broker
//	Running -> Recovery             the controller has fenced it
//	any -> PendingControlledShutdown -> ShuttingDown
//	any -> Starting                 the controller no longer knows the registration
//
// The apache-kafka behavior starts in another order; see kafka.go.
type State uint8

// The states, with Kafka's numbers, by which dashboards know them.
const (
	NotRunning                State = 0
	Starting                  State = 1
	Recovery                  State = 2
	Running                   State = 3
	PendingControlledShutdown State = 6
	ShuttingDown              State = 7
)

func (s State) String() string {
	return [...]string{
		NotRunning: "not running", Starting: "starting", Recovery: "recovery", Running: "running",
		PendingControlledShutdown: "pending controlled shutdown", ShuttingDown: "shutting down",
	}[s]
}

const (
	registrationVersion = 4
	heartbeatVersion    = 1
	// retryBackoff is the pause before a failed registration or heartbeat is
	// sent again; the time-out of one attempt is the heartbeat interval.
	retryBackoff = 100 * time.Millisecond
)

const (
	kindRegister uint8 = iota + 1
	kindHeartbeat
)

// Identity is what a broker registers itself as.
type Identity struct {
	NodeID      int32
	ClusterID   string
	Incarnation [16]byte
	Rack        string
	Endpoints   []meta.Endpoint
	// RenewsStoreMarker lets the other brokers expect this broker's marker in the object store to be up to date.
	RenewsStoreMarker bool
}

// Directories are the log directories of a broker that has several (KIP-858).
type Directories struct {
	Online, Offline [][16]byte
}

// Controllers is what the lifecycle tells about the controllers that it asks.
type Controllers interface {
	ControllerFailed(id caller.NodeID)
	SetActiveController(id caller.NodeID)
}

// Manager is the broker's side of registration and heartbeats.
type Manager struct {
	id            Identity
	cfg           config.Broker
	sender        caller.Sender
	controllers   Controllers
	state         State
	epoch         int64 // broker epoch; -1 before the registration
	previousEpoch int64 // of the clean shutdown before this boot, or -1
	fenced        bool
	known         bool               // the controller has had a registration of this process
	seq           uint64             // of the request that is awaited
	metadata      int64              // highest metadata offset that the broker has applied
	refusal       int16              // error code of the last registration, so that it is logged once
	heard         clock.Instant      // when the active controller answered last, or the first request
	alone         bool               // the log has told that none answers
	storeID       string             // proposed with each heartbeat, unless it is empty
	isHeld        bool               // see Hold
	notes         []meta.ConfigValue // go with the registration
	dirs          Directories
	kafka         kafkaState
}

// New returns a manager that does nothing before Start.
func New(id Identity, cfg config.Broker, sender caller.Sender, controllers Controllers) *Manager {
	return &Manager{id: id, cfg: cfg, sender: sender, controllers: controllers, epoch: -1, previousEpoch: -1, fenced: true, metadata: -1}
}

// Start begins to register. previousEpoch is the broker epoch that a clean
// shutdown left on disk, or -1: the controller then knows that the broker may
// have lost the tail of its logs (KIP-966).
func (m *Manager) Start(c *step.Context, previousEpoch int64) {
	m.previousEpoch, m.heard = previousEpoch, c.Now
	if m.followsKafka() {
		m.kafka.started = c.Now
		c.Timers.Set(timerID(timerRegistration), c.Now.Add(clock.Span(m.cfg.InitialRegistrationTimeoutMillis, time.Millisecond)))
	}
	m.register(c)
}

// Hold keeps the broker from registering until Release. Meanwhile it sends registrations without listeners, which every controller
// refuses. So the log still tells of a wrong cluster id, a missing permission, or controllers that do not respond.
func (m *Manager) Hold() { m.isHeld = true }

// IsHeld reports whether the broker waits for Release.
func (m *Manager) IsHeld() bool { return m.isHeld }

// Release registers a broker that has been held since before Start.
func (m *Manager) Release(c *step.Context, notes []meta.ConfigValue) {
	m.isHeld, m.notes = false, notes
	m.register(c)
}

// SetDirectories says which log directories the broker has. The controller learns of a failed one at once.
func (m *Manager) SetDirectories(c *step.Context, dirs Directories) {
	m.dirs = dirs
	if m.epoch >= 0 && m.state != ShuttingDown {
		m.heartbeat(c)
	}
}

// State returns where the broker stands.
func (m *Manager) State() State { return m.state }

// Epoch returns the broker epoch, -1 before the registration.
func (m *Manager) Epoch() int64 { return m.epoch }

// Fenced tells whether the controller's last word was that the broker is fenced.
func (m *Manager) Fenced() bool { return m.fenced }

// SetMetadataOffset says up to which offset the broker has applied metadata.
// The heartbeat carries it; the controller unfences a broker that has caught up
// with its own registration.
func (m *Manager) SetMetadataOffset(c *step.Context, offset int64) {
	caughtUp := m.metadata < m.epoch && offset >= m.epoch
	m.metadata = offset
	if m.epoch >= 0 && caughtUp && m.fenced && m.state != ShuttingDown && !m.followsKafka() {
		m.heartbeat(c) // do not wait an interval to be unfenced
	}
}

// Shutdown begins a controlled shutdown: heartbeats ask for it until the
// controller has moved the leaders away, or none has answered for as long as a
// session lasts.
func (m *Manager) Shutdown(c *step.Context) {
	if m.followsKafka() {
		m.kafkaShutdown(c)
		return
	}
	if !m.known {
		m.state = ShuttingDown
		return
	}
	if m.state != PendingControlledShutdown && m.state != ShuttingDown {
		m.state, m.heard = PendingControlledShutdown, c.Now
		if m.epoch >= 0 {
			m.heartbeat(c)
		}
		// Else it registers anew. It may have been a deposed controller that did not know
		// it, and it leads still: the heartbeat follows the answer.
	}
}

func (m *Manager) register(c *step.Context) {
	if m.state != PendingControlledShutdown {
		m.state = Starting
	}
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.SetVersion(registrationVersion)
	req.BrokerID, req.ClusterID, req.IncarnationID = m.id.NodeID, m.id.ClusterID, m.id.Incarnation
	for _, e := range m.id.Endpoints {
		listener := kmsg.NewBrokerRegistrationRequestListener()
		listener.Name, listener.Host, listener.Port, listener.SecurityProtocol = e.Name, e.Host, uint16(e.Port), e.Protocol
		req.Listeners = append(req.Listeners, listener)
	}
	if m.isHeld {
		req.Listeners = nil
	}
	req.Features = Features(&m.cfg.Release)
	for _, note := range m.notes {
		req.Features = append(req.Features, kmsg.BrokerRegistrationRequestFeature{Name: meta.NoteFeature(note)})
	}
	if m.cfg.Tiering.Enabled {
		tiering := kmsg.BrokerRegistrationRequestFeature{Name: config.TieringFeature, MaxSupportedVersion: 1}
		if m.id.RenewsStoreMarker {
			tiering.MaxSupportedVersion = config.MarkerRenewalLevel
		}
		req.Features = append(req.Features, tiering)
	}
	if m.id.Rack != "" {
		req.Rack = &m.id.Rack
	}
	req.PreviousBrokerEpoch, req.LogDirs = m.previousEpoch, m.dirs.Online
	m.send(c, req, kindRegister)
}

// Features are what a broker registers as able to work with.
func Features(r *config.Release) (list []kmsg.BrokerRegistrationRequestFeature) {
	for _, f := range r.Features() {
		list = append(list, kmsg.BrokerRegistrationRequestFeature{Name: f.Name, MinSupportedVersion: f.Min, MaxSupportedVersion: f.Max})
	}
	return list
}

// featureFromZeroVersion is from where on clients can read that a feature is
// supported from level 0 on. Java's before cannot, and give the connection up
// (KAFKA-17011, KAFKA-17492).
const featureFromZeroVersion = 4

// TellFeatures completes an answer to ApiVersions from version 3 on: what is supported
// here, and what the cluster has agreed on.
func TellFeatures(resp *kmsg.ApiVersionsResponse, supported []config.Feature, image *meta.Image) {
	if resp.Version < 3 {
		return
	}
	for _, f := range supported {
		if f.Min == 0 && resp.Version < featureFromZeroVersion {
			continue
		}
		out := kmsg.NewApiVersionsResponseSupportedFeature()
		out.Name, out.MinVersion, out.MaxVersion = f.Name, f.Min, f.Max
		resp.SupportedFeatures = append(resp.SupportedFeatures, out)
	}
	for _, f := range image.Features {
		finalized := kmsg.NewApiVersionsResponseFinalizedFeature()
		finalized.Name, finalized.MaxVersionLevel, finalized.MinVersionLevel = f.Name, f.Level, f.Level
		resp.FinalizedFeatures = append(resp.FinalizedFeatures, finalized)
	}
	resp.FinalizedFeaturesEpoch = image.Offset
}

func (m *Manager) heartbeat(c *step.Context) {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.SetVersion(heartbeatVersion)
	req.BrokerID, req.BrokerEpoch, req.CurrentMetadataOffset = m.id.NodeID, m.epoch, m.metadata
	req.WantFence = m.followsKafka() && !m.kafka.logsRecovered
	req.WantShutdown = m.state == PendingControlledShutdown
	req.OfflineLogDirs = m.dirs.Offline
	if m.storeID != "" {
		req.UnknownTags.Set(meta.StoreIDTag, []byte(m.storeID))
	}
	m.send(c, req, kindHeartbeat)
}

// ProposeStoreID has the heartbeats offer the id of this broker's object store to the controller.
func (m *Manager) ProposeStoreID(id string) { m.storeID = id }

func (m *Manager) send(c *step.Context, req kmsg.Request, kind uint8) {
	m.seq++
	call := caller.EncodeCall(caller.ActiveController, caller.ChannelControl, req,
		edge.Token{Owner: step.OwnerLifecycle, Kind: kind, B: m.seq})
	call.Timeout = time.Duration(m.cfg.HeartbeatIntervalMillis) * time.Millisecond
	c.Timers.Cancel(timerID(0))
	c.Timers.Cancel(timerID(timerResend))
	m.kafka.resendUntil = c.Now.Add(m.interval())
	m.sender.Send(c, call)
}

func (m *Manager) again(c *step.Context, after time.Duration) {
	c.Timers.Set(timerID(0), c.Now.Add(after))
}

// Timer sends the next heartbeat, or the registration again.
func (m *Manager) Timer(c *step.Context, id timer.ID) {
	switch {
	case m.state == ShuttingDown:
	case id.Kind != 0:
		m.kafkaTimer(c, id.Kind)
	default:
		m.communicate(c)
	}
}

func (m *Manager) communicate(c *step.Context) {
	if m.epoch < 0 {
		m.register(c)
	} else {
		m.heartbeat(c)
	}
}

// Reply takes the controller's answer.
func (m *Manager) Reply(c *step.Context, r *caller.Reply) {
	// Overtaken by a newer request, or come when the broker is on its way out: an
	// answer then must not make it one that runs again.
	if r.Token.B != m.seq || mark.If(m.state == ShuttingDown, "ended-while-it-registers") {
		return
	}
	if r.Status != caller.OK {
		m.retryUndelivered(c, r, r.Status.String())
		return
	}
	if r.Token.Kind == kindRegister {
		m.registered(c, r)
		return
	}
	m.heartbeatAnswered(c, r)
}

const notActive = "not the active controller"

// missed notes that a controller is of no use. When none has been for as long as a
// session lasts, the cluster takes this broker for dead, and the log says why. One that
// is to stop need not ask any longer: its leaders have been moved, or nobody can move
// them, as when all nodes stop and this is the last.
func (m *Manager) missed(c *step.Context, id caller.NodeID, why string) {
	m.controllers.ControllerFailed(id)
	silence := c.Now.Sub(m.heard)
	if silence < clock.Span(m.cfg.SessionTimeoutMillis, time.Millisecond) {
		return
	}
	if m.state == PendingControlledShutdown && !m.followsKafka() {
		m.state = ShuttingDown
		c.Logf(edge.Warn, "stopping without the controllers' approval: no active controller has responded for %v", silence.Round(time.Second))
		return
	}
	if m.alone {
		return
	}
	m.alone = true
	c.Logf(edge.Warn, "no active controller has responded for %v (node %d: %s): is a majority of controller.quorum.voters "+
		"running, and does this node list all of them?", silence.Round(time.Second), id, why)
}

// found notes the active controller.
func (m *Manager) found(c *step.Context, id caller.NodeID) {
	m.controllers.SetActiveController(id)
	m.heard = c.Now
	if m.alone {
		m.alone = false
		c.Logf(edge.Info, "node %d is the active controller", id)
	}
}

func (m *Manager) registered(c *step.Context, r *caller.Reply) {
	resp := kmsg.NewPtrBrokerRegistrationResponse()
	resp.SetVersion(r.Version)
	if err := resp.ReadFrom(r.Body); err != nil {
		c.Logf(edge.Error, "broker registration: %v", err)
		m.retryRefused(c)
		return
	}
	if resp.ErrorCode != 0 {
		if resp.ErrorCode == errcode.NotController {
			m.retryUndelivered(c, r, notActive)
			return
		}
		m.heard = c.Now
		if m.state == PendingControlledShutdown && resp.ErrorCode == errcode.DuplicateBrokerRegistration {
			m.state = ShuttingDown // another process has its place: it leads nothing
			return
		}
		if isExpected := m.isHeld && resp.ErrorCode == errcode.InvalidRegistration; !isExpected && resp.ErrorCode != m.refusal {
			m.refusal = resp.ErrorCode
			c.Logf(edge.Warn, "broker registration refused: %v%s; trying again", kerr.ErrorForCode(resp.ErrorCode), m.cure(resp.ErrorCode))
		}
		m.retryRefused(c)
		return
	}
	m.found(c, r.From)
	m.noteRegistration(c)
	m.epoch, m.fenced, m.known = resp.BrokerEpoch, true, true
	c.Timers.Cancel(timerID(timerRegistration))
	if m.state == Starting && !m.followsKafka() {
		m.state = Recovery
	}
	c.Logf(edge.Info, "registered as broker %d with epoch %d", m.id.NodeID, m.epoch)
	m.heartbeat(c)
}

// cure says what an operator can do about a refused registration.
func (m *Manager) cure(code int16) string {
	switch code {
	case errcode.DuplicateBrokerRegistration:
		return " Another process uses it, or the session of a killed one has not expired yet (broker.session.timeout.ms)"
	case errcode.InvalidRegistration:
		if len(m.dirs.Online) > 0 {
			return " If a log directory is a copy of another broker's, empty that directory"
		}
	case errcode.ClusterAuthorizationFailed:
		return " The node's user needs ClusterAction on the cluster, or an entry in super.users"
	case errcode.UnsupportedVersion:
		if !m.cfg.Tiering.Enabled {
			return " This broker lacks tiered storage: if a topic is tiered, set remote.log.storage.system.enable=true and " +
				config.ObjectStoreProperty + ". Otherwise the broker is too old for the cluster's feature levels"
		}
	}
	return ""
}

func (m *Manager) heartbeatAnswered(c *step.Context, r *caller.Reply) {
	resp := kmsg.NewPtrBrokerHeartbeatResponse()
	resp.SetVersion(r.Version)
	if err := resp.ReadFrom(r.Body); err != nil {
		c.Logf(edge.Error, "broker heartbeat: %v", err)
		m.retryRefused(c)
		return
	}
	switch resp.ErrorCode {
	case 0:
	case errcode.NotController:
		m.retryUndelivered(c, r, notActive)
		return
	case errcode.StaleBrokerEpoch, errcode.BrokerIDNotRegistered:
		// The controller has another registration of this broker, or none. The
		// broker may have lost nothing, but cannot know what happened meanwhile.
		c.Logf(edge.Warn, "heartbeat refused (%v), registering again", kerr.ErrorForCode(resp.ErrorCode))
		m.epoch, m.previousEpoch = -1, m.epoch
		m.register(c)
		return
	default:
		c.Logf(edge.Warn, "heartbeat refused: %v", kerr.ErrorForCode(resp.ErrorCode))
		m.retryRefused(c)
		return
	}
	m.found(c, r.From)
	m.fenced = resp.IsFenced
	if m.followsKafka() {
		m.kafkaHeartbeatAccepted(c, resp)
		return
	}
	switch {
	case m.state == PendingControlledShutdown:
		if resp.ShouldShutdown {
			m.state = ShuttingDown
			return
		}
	case m.fenced:
		m.state = Recovery
	default:
		m.state = Running
	}
	next := time.Duration(m.cfg.HeartbeatIntervalMillis) * time.Millisecond
	if m.state == PendingControlledShutdown {
		next = min(next, 10*retryBackoff) // the leaders move within a few rounds
	}
	m.again(c, next)
}
