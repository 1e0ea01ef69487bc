package spec

import (
	"cmp"
	"slices"
	"time"
)

// These methods return a key that has the same meaning in several verbs, for code that treats those verbs alike. They return
// zero for any other verb. Code that is about one verb reads that verb's struct.

// RestartAfter is when the nodes of a kill or a power loss start again. In a loaded event it equals For.
func (e *Event) RestartAfter() time.Duration {
	return cmp.Or(As[Kill](e.Action).RestartAfter, As[PowerLoss](e.Action).RestartAfter)
}

// SetRestartAfter changes RestartAfter, if the verb has that key.
func (e *Event) SetRestartAfter(d time.Duration) {
	Edit[Kill](&e.Action).RestartAfter, Edit[PowerLoss](&e.Action).RestartAfter = d, d
}

// Upgrade returns the keys of an upgrade or a downgrade.
func (e *Event) Upgrade() Upgrade {
	if keys, ok := e.Action.(*Downgrade); ok {
		return Upgrade(*keys)
	}
	return As[Upgrade](e.Action)
}

// DownFor is how long an operator keeps each process down.
func (e *Event) DownFor() time.Duration {
	a := e.Action
	return cmp.Or(As[Restart](a).DownFor, As[RollingRestart](a).DownFor, As[FailOver](a).DownFor, e.Upgrade().DownFor,
		As[ReplaceDisk](a).DownFor)
}

// SetDownFor changes DownFor, if the verb has that key.
func (e *Event) SetDownFor(d time.Duration) {
	a := &e.Action
	Edit[Restart](a).DownFor, Edit[RollingRestart](a).DownFor, Edit[FailOver](a).DownFor = d, d, d
	Edit[Upgrade](a).DownFor, Edit[Downgrade](a).DownFor, Edit[ReplaceDisk](a).DownFor = d, d, d
}

// Gap is the wait between two steps of an operator.
func (e *Event) Gap() time.Duration {
	return cmp.Or(As[RollingRestart](e.Action).Gap, As[RecreateTopic](e.Action).Gap, e.Upgrade().Gap)
}

// WaitFor is what a roll waits for before the next node.
func (e *Event) WaitFor() string {
	return cmp.Or(As[RollingRestart](e.Action).WaitFor, e.Upgrade().WaitFor)
}

// ChangeIP reports whether the targets get new addresses.
func (e *Event) ChangeIP() bool {
	a := e.Action
	return As[DNSFault](a).ChangeIP || As[Restart](a).ChangeIP || As[RollingRestart](a).ChangeIP || e.Upgrade().ChangeIP
}

// Topic is the topic that the event names.
func (e *Event) Topic() string {
	a := e.Action
	return cmp.Or(As[AddPartitions](a).Topic, As[AlterConfig](a).Topic, As[Reassign](a).Topic, As[RecreateTopic](a).Topic,
		As[RefuseWrite](a).Topic, As[ResetOffsets](a).Topic, As[DeleteTopic](a).Topic, As[PreferredElection](a).Topic,
		As[UncleanElection](a).Topic)
}

// Topics are the topics that the loader has found for a reassignment or a reset of offsets.
func (e *Event) Topics() []string {
	return slices.Concat(As[Reassign](e.Action).Topics, As[ResetOffsets](e.Action).Topics)
}

// Partition is the partition that the event names, such as orders/3.
func (e *Event) Partition() string {
	a := e.Action
	return cmp.Or(As[DeleteRecords](a).Partition, As[MoveLeader](a).Partition, As[PoisonPill](a).Partition, As[Reassign](a).Partition,
		As[ResetOffsets](a).Partition, As[PreferredElection](a).Partition, As[UncleanElection](a).Partition)
}

// ByDuration is how far back in time a group's offsets are set.
func (e *Event) ByDuration() time.Duration {
	return cmp.Or(As[FailOver](e.Action).ByDuration, As[ResetOffsets](e.Action).ByDuration)
}

// Latency is the delay of a disk, a link or the object store.
func (e *Event) Latency() time.Duration {
	return cmp.Or(As[DiskFault](e.Action).Latency, As[LinkFault](e.Action).Latency, As[StoreFault](e.Action).Latency)
}

// Bandwidth is the limit of a disk, a link or the object store.
func (e *Event) Bandwidth() Bandwidth {
	return cmp.Or(As[DiskFault](e.Action).Bandwidth, As[LinkFault](e.Action).Bandwidth, As[StoreFault](e.Action).Bandwidth)
}

// Zones are the two ends of a link, or the zones of new nodes.
func (e *Event) Zones() []string {
	return slices.Concat(As[LinkFault](e.Action).Zones, As[AddBrokers](e.Action).Zones, As[AddControllers](e.Action).Zones)
}

// Between has the two sides of a partition or a link.
func (e *Event) Between() [][]string {
	if keys, ok := e.Action.(*LinkFault); ok {
		return keys.Between
	}
	return As[Partition](e.Action).Between
}

// SetBetween changes Between, if the verb has that key.
func (e *Event) SetBetween(sides [][]string) {
	Edit[Partition](&e.Action).Between, Edit[LinkFault](&e.Action).Between = sides, sides
}

// From is the senders of held requests. Change this target, and that of To, only in a Clone.
func (e *Event) From() *Target {
	if keys, ok := e.Action.(*HoldRPC); ok {
		return &keys.From
	}
	return new(Target)
}

// To is the receivers of held requests, or where something moves.
func (e *Event) To() *Target {
	switch keys := e.Action.(type) {
	case *FailOver:
		return &keys.To
	case *HoldRPC:
		return &keys.To
	case *MoveLeader:
		return &keys.To
	case *Reassign:
		return &keys.To
	}
	return new(Target)
}
