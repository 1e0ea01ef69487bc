package api

import (
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Data answers the requests for records and offsets. It decodes them into the
// partition manager's own structs, and as its Answerer encodes what became of
// them.
type Data struct {
	partitions  *partition.Manager
	responder   Requests
	listeners   []listener.Listener
	gate        *security.Gate
	quotas      *quota.Clients
	produce     wire.ProduceRequest
	produceResp wire.ProduceResponse
	fetch       wire.FetchRequest
	endpoints   []wire.NodeEndpoint
	asked       once
}

// Requests is what Data needs of the table of requests.
type Requests interface {
	conn.Responder
	Get(id conn.RequestID) *conn.Request
}

// NewData returns the handlers of Produce, Fetch, ListOffsets and
// OffsetForLeaderEpoch, and makes them the manager's Answerer.
func NewData(partitions *partition.Manager, responder Requests, listeners []listener.Listener) *Data {
	d := &Data{partitions: partitions, responder: responder, listeners: listeners}
	partitions.SetAnswerer(d)
	return d
}

// endpoint adds the address of a leader that an answer names (KIP-951), once: the
// one of the listener by which the request came.
func (d *Data) endpoint(id conn.RequestID, leader int32) {
	if leader < 0 {
		return
	}
	for i := range d.endpoints {
		if d.endpoints[i].NodeID == leader {
			return
		}
	}
	b, r := d.partitions.Image().Broker(leader), d.responder.Get(id)
	if b == nil || r == nil {
		return
	}
	if e, ok := b.Endpoint(d.listeners[r.Listener].Name); ok {
		d.endpoints = append(d.endpoints, wire.NodeEndpoint{NodeID: leader, Host: e.Host, Port: e.Port,
			Rack: wire.NullableString{String: b.Rack, Valid: b.Rack != ""}})
	}
}

// The first versions of Produce and Fetch whose clients know KAFKA_STORAGE_ERROR (KIP-112).
const (
	produceStorageErrorVersion = 4
	fetchStorageErrorVersion   = 6
)

// knownCode gives an older client an error that makes it look for the new leader.
func knownCode(code int16, knowsStorageError bool) int16 {
	if code == errcode.KafkaStorageError && !knowsStorageError {
		return errcode.NotLeaderForPartition
	}
	return code
}
