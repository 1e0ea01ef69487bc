package recorder

import "github.com/windtunnel/windtunnel/netsim"

// Wait is why something made no progress at one instant. It is comparable, so that equal waits add up.
type Wait struct {
	Reason Reason
	Via    Via
	Error  int16 // the code after which a producer backs off; otherwise 0
	// Node is where the time goes, and Peer the other end if a connection is involved. Either may be NoHost.
	Node, Peer netsim.HostID
	// Follower is the replica that a leader waits for, if it is slow and not down; otherwise NoHost.
	Follower netsim.HostID
	// Fault is the index in the timeline of the network fault that is responsible, or NoFault.
	Fault int32
	Pipe  netsim.PipeID // of a saturated interface or link
	Topic string        // that is offline, or has too few in-sync replicas
}

// NoHost and NoFault stand for none.
const (
	NoHost  = netsim.HostID(-1)
	NoFault = -1
)

func waitOn(reason Reason, node netsim.HostID) Wait { return waitBetween(reason, node, NoHost) }

func waitBetween(reason Reason, node, peer netsim.HostID) Wait {
	return Wait{Reason: reason, Node: node, Peer: peer, Follower: NoHost, Fault: NoFault}
}

// Unexplained is the wait for which no reason was found.
var Unexplained = waitOn(Unknown, NoHost)

func (w Wait) found() bool { return w.Reason != Unknown }

// isUnusual reports whether a reason was found that a healthy cluster does not have all the time.
func (w Wait) isUnusual() bool { return w.found() && !w.Reason.Routine() }

func (w Wait) via(v Via) Wait {
	if w.found() {
		w.Via |= v
	}
	return w
}

func (w Wait) in(topic string) Wait {
	if w.found() {
		w.Topic = topic
	}
	return w
}

func (w Wait) because(fault int32) Wait {
	w.Fault = fault
	return w
}

// Via is the set of detours by which a Reason delays a client.
type Via uint16

// The detours.
const (
	ViaOffline          Via = 1 << iota // the partition has no leader
	ViaLiveReplica                      // and a replica outside its ISR serves
	ViaMinISR                           // the partition has too few in-sync replicas
	ViaBuffer                           // the delayed batches fill buffer.memory, which blocks send
	ViaCoordinator                      // the group's coordinator is affected
	ViaTxnCoordinator                   // the transaction's coordinator is affected
	ViaShareCoordinator                 // the coordinator of a share group's state is affected
	ViaTransaction                      // a delayed transaction holds back readers of committed records
	ViaBootstrap                        // the client can reach no broker at all
	ViaReplication                      // the work is that of a follower's fetch, for which acks=all waits
	ViaChangelog                        // a member cannot write or restore its state
	ViaRestore                          // a follower needs its epochs and producers from the object store
	ViaFetcher                          // and its fetcher's other partitions wait meanwhile
)

// Reason is the root of a Wait.
type Reason uint8

// The reasons. Their comments say what Wait.Node and Wait.Peer are.
const (
	Unknown Reason = iota

	// The states of a broker (Node) that does not serve, in the order of its return.
	DiskFull
	DiskOffline // the replica is in a failed log directory of Node, which runs
	NodeDown
	NodeStarting
	NodeRegistering
	NodeRecovering
	NodeUnfencing
	ReplicationThrottle
	CatchingUp

	LeaderUnfenced      // Node has failed, and the metadata still names it as the leader
	FollowerUnfenced    // Node has failed, and is still in the ISR of the leader Peer
	FollowerCut         // the fetches of Node do not get to its leader Peer, and it is still in the ISR
	ReadReplicaUnfenced // Node has failed, and consumers in its rack are still sent to it (KIP-392)
	NoQuorum            // Node is one of the controllers that are missing
	ControllerElection  // Node is the controller that was active last
	LeaderChanging      // Node has not acted on the newest metadata yet
	ReplicaBackoff      // Node waits for replica.fetch.backoff.ms
	ReplicaFetchWait    // the fetch of Node waits at Peer without the partition

	// The resources of Node.
	DiskSlow       // a fault adds latency to every operation
	DiskWrite      // a write to the page cache
	DiskSync       // the device's latency
	DiskBandwidth  // syncs wait for the device's bandwidth
	DiskOperations // or for its limit of IOPS
	DiskDirty      // writers wait for the write-back
	DiskCold       // reads miss the page cache
	ProcessorBusy
	Collecting        // the JVM has stopped for a garbage collection
	BrokerWork        // a thread works on the request or its response
	NetworkThreadBusy // the thread that serves the connection from Peer has a backlog
	FetcherBusy       // the thread that fetches from Peer has a backlog
	AppendsQueue      // the appends to one partition of Topic wait for each other

	// The network between Node and Peer.
	InterfaceIn  // of Node is saturated
	InterfaceOut // of Node is saturated
	LinkFull     // the link from Node's zone to Peer's, or the rate of a fault
	SocketBuffer // Node has dialed
	FlowLimit    // Node has dialed
	PacketLoss
	Retransmission // after a cut or a reboot, TCP still backs off
	Cut
	Held
	Latency
	DNS // Node cannot resolve names

	// A client's own waits. Node is the broker, if there is one.
	RequestTimeout
	DeadConnection
	ConnectTimeout
	Unreachable // it has no address at which a broker answers
	RetryBackoff
	ReconnectBackoff
	MetadataRefresh  // it has no leader for a partition, and does not ask for one
	KnownBrokersDown // every broker in its metadata is down, so it cannot learn of the brokers that run
	Linger
	FetchWait
	Throttled
	Rejected // the leader refuses the records whatever the state of the cluster

	// Applications and groups. Node is the client.
	ClientDown
	ClientWork // its thread works on a request
	ClientBusy // that thread has no time to spare
	GroupStopped
	Processing
	Hung
	PollLate
	Restoring   // Node reads the changelog of a state store
	MemberLost  // the coordinator waits for the session of Node to end
	MemberBusy  // the coordinator waits for Node to poll
	Rebalancing // Node learns of the rebalance with its next heartbeat
	GroupForming
	UnknownPartition // Node has not refreshed its metadata since partitions were added
	Unassigned       // the group is stable, but its assignment lacks a topic of Node

	CoordinatorLoading  // Node
	Verifying           // the leader Peer waits for a response from Node, the transaction coordinator, before it appends
	VerificationBackoff // the leader Node waits for add.partitions.to.txn.retry.backoff.ms
	VerificationLost    // the leader Peer waits for Node, a transaction coordinator that is gone, to verify a transaction
	NoOffsetsTopic
	TransactionOpen       // of the producer Node
	TransactionAbandoned  // by the producer Node
	TransactionCompleting // the markers of the last one of the producer Node are not all written

	// Tiered storage. Node is the broker that uses the object store.

	StoreFailing // a fault delays or fails the requests of Node
	StoreRead
	StoreReaders // all reader threads are busy
	StoreReadQuota
	RemoteCatalog // Node waits for __remote_log_metadata
	Uploading
	UploadCopiers // all copier threads are busy
	UploadQuota
	UploadNotDue // the copy lag or an open transaction holds the segment back
	UploadTask   // Node waits for remote.log.manager.task.interval.ms

	ReasonCount
)

// Routine reports whether a healthy cluster has waits of this reason all the time.
func (r Reason) Routine() bool {
	switch r {
	case Latency, Linger, FetchWait, DiskWrite, DiskSync, ReplicaFetchWait, BrokerWork, ClientWork, Verifying:
		return true
	}
	return false
}
