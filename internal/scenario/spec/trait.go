package spec

// Trait is a set of properties of an event. Code that is not about one verb tests these.
type Trait uint64

// What an event does to processes.
const (
	TakesDown       Trait = 1 << iota // they end for as long as it lasts
	LosesPower                        // and their unsynced data is gone
	Freezes                           // they are paused
	Restarts                          // they are shut down cleanly and launched again
	OneAtATime                        // and each only when the one before it is back
	SetsClock                         // timestamps and ages can be wrong
	ChangesSoftware                   // nodes return as another Kafka release

	// To disks.

	ReplacesDisk  // by an empty one, or an old copy
	DamagesData   // under a node that runs
	HaltsBroker   // its log directory fails
	FailsSyncs    // which may lose what they were to save
	DelaysDisk    // each operation takes longer
	ThrottlesDisk // its bandwidth or its operations are limited
	SlowsCleaners // a pass of a log cleaner may last as long as the event

	// To the network.

	HitsClients // a zone as its target includes the clients there
	CutsNetwork // packets between two sides are dropped
	Isolates    // and its target is one of the sides

	// To the cluster and its topics.

	KeepsReplicas     // every replica goes on following its leader
	MovesReplicas     // to other brokers
	AddsBrokers       // that the cluster does not have at the start
	RetiresBroker     // its target leaves the cluster for good
	ChangesVoters     // which needs a dynamic quorum
	AddsControllers   // that the cluster does not have at the start
	RetiresController // its target leaves the quorum and the cluster for good
	ChangesPartitions // a topic gets other partitions, which groups must assign
	DeletesRecords    // whether or not they have been read
	DeletesTopic      // and may create another of its name
	ElectsLeaders     // of the partitions that need it, of which a healthy cluster has none
	ElectsUncleanly   // a new leader may lack committed records
	SkipsRecords      // a group may never receive some
	ChangesQuotas     // of a client.id
	LimitsCapacity    // of a processor, a disk or a link

	MovesClients // to another cluster

	// When it has an effect, and for how long.

	NeedsProcess  // it has none on a node that is down
	ReachesPeers  // except on the peers of one without power, which still hold its connections and address
	AwaitsProcess // or on one that comes back
	Prepared      // a driver must know of it before the run
	Permanent     // a fault that lasts for good unless it has an end
	Instant       // an operator action that is over as it begins
	Repairs       // it ends an outage that has begun by itself

	NeedsOwnProgram // it acts on the user's own program, so the simulator has no such event
	NeedsTiering    // it acts on the object store
	NeedsDisks      // it acts on one disk of a broker with several
)

// Has reports whether the set has any of some traits.
func (t Trait) Has(some Trait) bool { return t&some != 0 }

// when returns the traits if a condition holds, and none otherwise.
func when(condition bool, t Trait) Trait {
	if condition {
		return t
	}
	return 0
}
