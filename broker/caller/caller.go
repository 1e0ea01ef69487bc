// Package caller owns every request that a node sends to another node: the
// connections, the correlation ids, the time-outs. It never knows what a
// request means; the reply goes back to the component named by its token.
package caller

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// NodeID is a broker's or controller's node.id.
type NodeID = int32

// ActiveController addresses whichever controller is active, as far as is
// known; the caller asks the voters in turn while it is not.
const ActiveController NodeID = -1

// Network is a Sender that can also give up what it has been given.
type Network interface {
	Sender
	// HangUp ends the connection of a channel to a node, if there is one, and what waits
	// for an answer on it as Disconnected.
	HangUp(c *step.Context, to NodeID, channel Channel)
}

// Channel is one of the connections that a node keeps to another one. Requests
// on a channel are answered in order, so that one that may wait long (a fetch)
// does not share a channel with one that must not (a heartbeat).
type Channel uint8

// The channels.
const (
	ChannelControl       Channel = iota // registration, heartbeats, AlterPartition
	ChannelMetadata                     // the long poll for metadata records
	ChannelForward                      // clients' admin requests, forwarded
	ChannelRaft                         // messages between controllers
	ChannelSnapshot                     // those with a snapshot, which take long
	ChannelFetch                        // replica fetches (and OffsetForLeaderEpoch)
	ChannelMarkers                      // WriteTxnMarkers, which waits for replicas
	ChannelVerification                 // whether a partition belongs to a transaction, and where it ends
	ChannelShareState                   // what share coordinators keep, which waits for replicas
	ChannelDeadLetters                  // what share groups have given up, which does so, too
	ChannelCatalogReads                 // the lists of remote segments
	ChannelCatalogWrites                // changes of those lists, which wait for replicas
)

// extraFetchChannels lies just below the channels of a follower's second and later fetchers.
const extraFetchChannels Channel = 127

// FetchChannel returns the channel of one of a follower's fetchers for a leader
// (num.replica.fetchers). The index is in 0 .. 127.
func FetchChannel(index int) Channel {
	if index == 0 {
		return ChannelFetch
	}
	return extraFetchChannels + Channel(index)
}

// toBrokers tells a channel to brokers from one to controllers.
func (c Channel) toBrokers() bool { return c >= ChannelFetch }

// Call is a request to another node.
type Call struct {
	To      NodeID
	Channel Channel
	Key     int16
	Version int16
	Body    []byte // the encoded request without its header; read during Send only
	Token   edge.Token
	Timeout time.Duration // from now to the reply; the connection is closed when it passes. Zero: request.timeout.ms
	// ConnectTimeout ends the wait for a connection before Timeout does. Zero: it does not.
	ConnectTimeout time.Duration
}

// Status tells how a call ended.
type Status uint8

// The ways in which a call ends.
const (
	OK           Status = iota
	Disconnected        // no connection, or it was lost before the reply: the request may have been carried out
	TimedOut            // sent, and no reply in time: the request may have been carried out
	Unknown             // the node's address, or the active controller, is not known
)

func (s Status) String() string {
	return [...]string{"ok", "disconnected", "timed out", "unknown node"}[s]
}

// Reply is how a call ended. Body aliases Frame, which lives during the
// dispatch of the reply only, unless it is retained. The frame of a fetch may be
// in pieces; read it with wire.FetchResponse.ReadFrame.
type Reply struct {
	Token   edge.Token
	From    NodeID // the node that answered, also for ActiveController
	Version int16
	Status  Status
	Body    []byte // the encoded response without its header
	Frame   *edge.Buffer
	BodyAt  int // where Body begins in Frame
}

// EncodeCall builds a call for a kmsg request; its version must be set.
func EncodeCall(to NodeID, channel Channel, req kmsg.Request, token edge.Token) Call {
	return Call{
		To: to, Channel: channel, Key: req.Key(), Version: req.GetVersion(),
		Body: req.AppendTo(nil), Token: token,
	}
}
