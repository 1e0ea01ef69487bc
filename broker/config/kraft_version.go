package config

import "github.com/twmb/franz-go/pkg/kmsg"

// KRaftVersion is the feature with which the voters of the metadata quorum are in the metadata log and can change, at level 1 (KIP-853).
// It does not follow from the metadata.version: the first controllers are formatted with it, or an operator upgrades it.
const KRaftVersion = "kraft.version"

// DynamicQuorumSince is the first release of Kafka that has KRaftVersion.
const DynamicQuorumSince = "3.9"

// WithDynamicQuorum returns the release as a node serves it whose storage has a directory id.
func (r *Release) WithDynamicQuorum() Release {
	with := *r
	with.hasDynamicQuorum = r.String() >= DynamicQuorumSince
	return with
}

// HasDynamicQuorum reports whether a node supports KRaftVersion.
func (r *Release) HasDynamicQuorum() bool { return r.hasDynamicQuorum }

// ChangesVoters reports whether a request needs KRaftVersion.
func ChangesVoters(key kmsg.Key) bool { return key == kmsg.AddRaftVoter || key == kmsg.RemoveRaftVoter }
