package controller

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A broker's life, as the controller sees it:
//
//	(none) --register--> fenced --caught up--> unfenced --wants to stop--> controlled shutdown
//	fenced <--session timed out, asks for it-- unfenced
//	fenced <--nothing left to lead, all have seen it-- controlled shutdown --> told to stop
//	any --new incarnation registers--> fenced      any --unregister--> (none)

// registerBroker is BrokerRegistration (62). The broker's epoch is the offset
// of its registration record.
func (t *change) registerBroker(req *kmsg.BrokerRegistrationRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.BrokerRegistrationResponse)
	resp.BrokerEpoch = -1
	switch {
	case req.ClusterID != t.k.cfg.ClusterID:
		resp.ErrorCode = errcode.InconsistentClusterID
		return resp
	case req.BrokerID < 0 || !validListeners(req.Listeners) || !t.validDirectories(req):
		resp.ErrorCode = errcode.InvalidRegistration
		return resp
	}
	features := make([]config.Feature, len(req.Features))
	for i, f := range req.Features {
		features[i] = config.Feature{Name: f.Name, Min: f.MinSupportedVersion, Max: f.MaxSupportedVersion}
	}
	for _, l := range t.image.Features {
		if config.Supports(features, l) != "" { // it is older than what the cluster has agreed on
			resp.ErrorCode = errcode.UnsupportedVersion
			return resp
		}
	}
	old := t.image.Broker(req.BrokerID)
	if old != nil && old.Incarnation != req.IncarnationID && t.k.holdsID(old, t.c.Now) {
		resp.ErrorCode = errcode.DuplicateBrokerRegistration
		return resp
	}
	if !hasTiering(features) && !t.admitWithoutTiering(req.BrokerID) {
		resp.ErrorCode = errcode.UnsupportedVersion
		return resp
	}
	r := &meta.RegisterBrokerRecord{
		BrokerID: req.BrokerID, BrokerEpoch: t.offset, IncarnationID: req.IncarnationID,
		Fenced: true, Features: features, Directories: directoryIDs(req.LogDirs),
	}
	for i := range req.Listeners {
		l := &req.Listeners[i]
		r.Endpoints = append(r.Endpoints, meta.Endpoint{Name: l.Name, Host: l.Host, Port: int32(l.Port), Protocol: l.SecurityProtocol})
	}
	if req.Rack != nil {
		r.Rack = *req.Rack
	}
	known := false
	switch {
	case old != nil && old.Incarnation == req.IncarnationID:
		// The same process has lost the answer to its first attempt (KAFKA-16952).
		r.BrokerEpoch, r.Fenced, r.InControlledShutdown = old.Epoch, old.Fenced, old.InControlledShutdown
		r.Directories = old.Directories // its heartbeats name those that have failed since
		known = old.Rack == r.Rack && slices.Equal(old.Endpoints, r.Endpoints) && slices.Equal(old.Features, r.Features)
	case old != nil && req.Version >= 3 && req.PreviousBrokerEpoch == old.Epoch:
		t.changePartitions(transition{removed: old.ID, unclean: nobody, added: nobody})
	default:
		// It cannot show the epoch under which it last ran, so it did not stop
		// cleanly, and may have lost records that it had acknowledged (KIP-966).
		// Without a registration there is no telling at all.
		if old != nil {
			t.c.Logf(edge.Warn, "controller: broker %d registered after an unclean shutdown", old.ID)
		}
		if !t.k.cfg.Broker.Bugs.Has(bugs.TrustUncleanShutdown) {
			t.changePartitions(transition{removed: nobody, unclean: req.BrokerID, added: nobody})
		}
	}
	if !known {
		// Each attempt with a record of its own would wait anew: where commits take longer
		// than a broker waits for an answer it would never hear of any.
		t.add(r)
	}
	t.k.active.sessions.touch(r.BrokerID, r.BrokerEpoch, t.c.Now)
	resp.BrokerEpoch = r.BrokerEpoch
	return resp
}

// listenersMax bounds the endpoints of one broker.
const listenersMax = 64

// validListeners tells whether a broker can be reached, and by one address
// under each name.
func validListeners(list []kmsg.BrokerRegistrationRequestListener) bool {
	if len(list) == 0 || len(list) > listenersMax {
		return false
	}
	for i := range list {
		if list[i].Port == 0 || list[i].Name == "" {
			return false
		}
		for j := range i {
			if list[j].Name == list[i].Name {
				return false
			}
		}
	}
	return true
}

// heartbeat is BrokerHeartbeat (63).
func (t *change) heartbeat(req *kmsg.BrokerHeartbeatRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.BrokerHeartbeatResponse)
	resp.IsFenced = true
	b := t.image.Broker(req.BrokerID)
	switch {
	case b == nil:
		resp.ErrorCode = errcode.BrokerIDNotRegistered
		return resp
	case b.Epoch != req.BrokerEpoch:
		resp.ErrorCode = errcode.StaleBrokerEpoch
		return resp
	}
	t.recordStoreID(req)
	b = t.takeDirectoriesOffline(b, directoryIDs(req.OfflineLogDirs))
	s := t.k.active.sessions.touch(b.ID, b.Epoch, t.c.Now)
	s.offset, s.tracked = req.CurrentMetadataOffset, true
	s.heard.hear(t.c.Wall, s.offset, t.k.applied)
	// Caught up: it has replayed its own registration, so it knows at least
	// what it is told to lead.
	resp.IsCaughtUp = req.CurrentMetadataOffset >= b.Epoch
	switch {
	case b.Fenced:
		if req.WantShutdown {
			resp.ShouldShutdown = true
		} else if !req.WantFence && resp.IsCaughtUp {
			t.unfence(b)
		}
	case req.WantShutdown:
		resp.ShouldShutdown = t.controlledShutdown(b, s)
	case req.WantFence:
		t.fence(b)
	}
	b = t.image.Broker(b.ID)
	resp.IsFenced = b.Fenced
	t.k.sessionsChanged(t.c)
	return resp
}

func (t *change) fence(b *meta.Broker) {
	t.changePartitions(transition{removed: b.ID, unclean: nobody, added: nobody})
	t.add(&meta.BrokerRegistrationChangeRecord{BrokerID: b.ID, BrokerEpoch: b.Epoch, Fenced: meta.FencingFence})
}

func (t *change) unfence(b *meta.Broker) {
	t.c.Logf(edge.Info, "controller: broker %d is unfenced with epoch %d", b.ID, b.Epoch)
	t.add(&meta.BrokerRegistrationChangeRecord{BrokerID: b.ID, BrokerEpoch: b.Epoch, Fenced: meta.FencingUnfence})
	t.changePartitions(transition{removed: nobody, unclean: nobody, added: b.ID})
}

// controlledShutdown moves leaders away from a broker and tells whether it may
// stop: when it leads nothing and the others have learned of that. One that led nothing
// may at once.
func (t *change) controlledShutdown(b *meta.Broker, s *session) bool {
	if !b.InControlledShutdown && t.leads(b.ID) {
		t.c.Logf(edge.Info, "controller: broker %d began a controlled shutdown; moving its leaderships", b.ID)
		t.add(&meta.BrokerRegistrationChangeRecord{
			BrokerID: b.ID, BrokerEpoch: b.Epoch, Fenced: meta.FencingNoChange, InControlledShutdown: true,
		})
		t.changePartitions(transition{removed: b.ID, unclean: nobody, added: nobody})
		s.shutdownOffset = t.offset
	}
	if b.InControlledShutdown && s.shutdownOffset < 0 { // the previous controller moved the leaders
		s.shutdownOffset = t.offset - 1
	}
	// ZooKeeper's controller pushes the new leaders to the brokers, and waits for no heartbeat of theirs.
	if t.leads(b.ID) || t.lowestActiveOffset() < s.shutdownOffset && !t.k.cfg.Broker.ZooKeeper {
		return false
	}
	t.c.Logf(edge.Info, "controller: broker %d leads no partitions and may shut down", b.ID)
	t.fence(b)
	return true
}

func (t *change) leads(id int32) bool {
	for _, topic := range t.image.Topics {
		for _, p := range topic.Partitions {
			if p.Leader == id {
				return true
			}
		}
	}
	return false
}

// lowestActiveOffset is how far every active broker has followed the log.
func (t *change) lowestActiveOffset() int64 {
	lowest := t.offset
	for _, b := range t.image.Brokers {
		if s := t.k.active.sessions.get(b.ID); t.image.Active(b.ID) && s != nil {
			lowest = min(lowest, s.offset)
		}
	}
	return lowest
}

// unregisterBroker is UnregisterBroker (64).
func (t *change) unregisterBroker(req *kmsg.UnregisterBrokerRequest) kmsg.Response {
	b := t.image.Broker(req.BrokerID)
	if b == nil {
		return refuse(req, kerr.BrokerIDNotRegistered)
	}
	t.c.Logf(edge.Info, "controller: broker %d is unregistered", b.ID)
	t.changePartitions(transition{removed: b.ID, unclean: nobody, added: nobody})
	t.add(&meta.UnregisterBrokerRecord{BrokerID: b.ID, BrokerEpoch: b.Epoch})
	return req.ResponseKind()
}

// checkBrokerEpoch keeps requests of an earlier incarnation out.
func (t *change) checkBrokerEpoch(id int32, epoch int64) *kerr.Error {
	b := t.image.Broker(id)
	if b == nil || b.Epoch != epoch {
		return kerr.StaleBrokerEpoch
	}
	return nil
}

// producerIDBlock is how many producer ids a broker gets at a time.
const producerIDBlock = 1000

// allocateProducerIDs is AllocateProducerIds (67).
func (t *change) allocateProducerIDs(req *kmsg.AllocateProducerIDsRequest) kmsg.Response {
	if e := t.checkBrokerEpoch(req.BrokerID, req.BrokerEpoch); e != nil {
		return refuse(req, e)
	}
	resp := req.ResponseKind().(*kmsg.AllocateProducerIDsResponse)
	resp.ProducerIDStart, resp.ProducerIDLen = t.image.NextProducerID, producerIDBlock
	t.add(&meta.ProducerIdsRecord{
		BrokerID: req.BrokerID, BrokerEpoch: req.BrokerEpoch, NextProducerID: t.image.NextProducerID + producerIDBlock,
	})
	return resp
}
