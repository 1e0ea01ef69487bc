package meta

import (
	"fmt"
	"hash/crc64"
	"slices"

	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
)

// snapshotVersion is the first byte of an encoded image. A batch of records
// follows the header; replaying it gives the image, as in Kafka's snapshots.
const snapshotVersion = 1

// Records returns the records that make up the image, in a fixed order.
func (m *Image) Records() []Record {
	var records []Record
	if m.ClusterID != "" || m.LogID != (LogID{}) {
		records = append(records, &ClusterRecord{m.ClusterID, m.LogID})
	}
	if m.Quorum.IsDynamic() {
		records = append(records, &VotersRecord{m.Quorum})
	}
	for _, f := range m.Features {
		records = append(records, &FeatureLevelRecord{f.Name, f.Level})
	}
	for _, b := range m.Brokers {
		records = append(records, b.Record())
	}
	for _, t := range m.Topics {
		records = append(records, &TopicRecord{t.Name, t.ID})
		for i, p := range t.Partitions {
			records = appendPartitionRecords(records, t.ID, int32(i), *p)
		}
	}
	for _, t := range configResources {
		for _, rc := range *t.in(m) {
			for _, v := range rc.Values {
				records = append(records, &ConfigRecord{Type: t.kind, Resource: rc.Resource, Name: v.Name, Value: v.Value})
			}
		}
	}
	for i := range m.ACLs {
		records = append(records, &AccessControlEntryRecord{m.ACLs[i]})
	}
	for _, u := range m.ScramUsers {
		records = append(records, &UserScramCredentialRecord{u.Name, u.Mechanism, u.Credential})
	}
	for _, q := range m.ClientQuotas {
		records = append(records, &ClientQuotaRecord{Quota: q})
	}
	for _, t := range m.Tokens {
		records = append(records, &DelegationTokenRecord{*t})
	}
	if m.NextProducerID != 0 {
		records = append(records, &ProducerIdsRecord{BrokerID: -1, BrokerEpoch: -1, NextProducerID: m.NextProducerID})
	}
	return records
}

// AppendTo encodes the image behind dst.
func (m *Image) AppendTo(dst []byte) []byte {
	e := encoder{dst}
	e.u8(snapshotVersion)
	e.i64(m.Offset)
	e.i32(m.Epoch)
	return AppendRecords(e.b, m.Records())
}

// DecodeImage decodes what AppendTo wrote. Nothing that it returns aliases b.
func DecodeImage(b []byte) (image *Image, err error) {
	d := decoder{b: b}
	version, offset, epoch := d.u8(), d.i64(), d.i32()
	if d.err != nil {
		return nil, fmt.Errorf("metadata snapshot: %w", d.err)
	}
	if version != snapshotVersion {
		return nil, fmt.Errorf("metadata snapshot has version %d, known is %d", version, snapshotVersion)
	}
	records, err := DecodeRecords(d.b)
	if err != nil {
		return nil, fmt.Errorf("metadata snapshot: %w", err)
	}
	if err := checkSnapshot(records); err != nil {
		return nil, fmt.Errorf("metadata snapshot: %w", err)
	}
	m := Empty().Preview(records)
	m.Offset, m.Epoch = offset, epoch
	return m, nil
}

// checkSnapshot refuses what Apply would call a bug: bytes from outside must
// not crash us.
func checkSnapshot(records []Record) error {
	topics := make(map[TopicID]int32)
	names := make(map[string]struct{})
	bindings := make(map[acl.Binding]struct{})
	nextProducerID := int64(0)
	for _, r := range records {
		switch r := r.(type) {
		case *TopicRecord:
			_, name := names[r.Name]
			if _, id := topics[r.TopicID]; id || name {
				return fmt.Errorf("topic %q appears twice", r.Name)
			}
			names[r.Name], topics[r.TopicID] = struct{}{}, 0
		case *PartitionRecord:
			n, ok := topics[r.TopicID]
			if !ok || n != r.PartitionID {
				return fmt.Errorf("partition %d of topic id %s is out of order", r.PartitionID, r.TopicID)
			}
			topics[r.TopicID]++
		case *ProducerIdsRecord:
			if r.NextProducerID < nextProducerID {
				return fmt.Errorf("next producer id %d goes back", r.NextProducerID)
			}
			nextProducerID = r.NextProducerID
		case *AccessControlEntryRecord:
			if _, ok := bindings[r.Binding]; ok {
				return fmt.Errorf("ACL %v appears twice", &r.Binding)
			}
			bindings[r.Binding] = struct{}{}
		case *ClientQuotaRecord:
			if r.Remove {
				return fmt.Errorf("a quota of %+v is removed", r.Entity)
			}
		case *ConfigRecord, *RegisterBrokerRecord, *ClusterRecord, *FeatureLevelRecord, *UserScramCredentialRecord, *DelegationTokenRecord,
			*VotersRecord, *ReplicaDirectoryRecord:
		default:
			return fmt.Errorf("a record of type %T has no place in a snapshot", r)
		}
	}
	return nil
}

// Equal tells whether two images hold the same state at the same offset.
// Empty and nil slices are the same.
func (m *Image) Equal(o *Image) bool { return m.EqualGiven(o, nil, nil) }

// EqualGiven is Equal for a caller who knows that mBefore equals oBefore; both may be nil. It skips the
// brokers, topics and partitions that m still shares with mBefore and o with oBefore.
func (m *Image) EqualGiven(o, mBefore, oBefore *Image) bool {
	if m == nil || o == nil {
		return m == o
	}
	if mBefore == nil || oBefore == nil {
		mBefore, oBefore = &Image{}, &Image{}
	}
	return m.Offset == o.Offset && m.Epoch == o.Epoch && m.ClusterID == o.ClusterID && m.LogID == o.LogID &&
		m.NextProducerID == o.NextProducerID && m.Quorum.Equal(&o.Quorum) &&
		slices.Equal(m.Features, o.Features) &&
		equalGiven(m.Brokers, o.Brokers, mBefore.Brokers, oBefore.Brokers, func(a, b, _, _ *Broker) bool { return equalBroker(a, b) }) &&
		slices.Equal(m.ACLs, o.ACLs) && slices.Equal(m.ScramUsers, o.ScramUsers) && slices.Equal(m.ClientQuotas, o.ClientQuotas) &&
		slices.EqualFunc(m.Tokens, o.Tokens, equalToken) &&
		equalGiven(m.Topics, o.Topics, mBefore.Topics, oBefore.Topics, equalTopic) && m.equalConfigs(o)
}

func (m *Image) equalConfigs(o *Image) bool {
	for _, t := range configResources {
		if !slices.EqualFunc(*t.in(m), *t.in(o), equalResource) {
			return false
		}
	}
	return true
}

func equalBroker(a, b *Broker) bool {
	return a == b || a.ID == b.ID && a.Epoch == b.Epoch && a.Incarnation == b.Incarnation && a.Rack == b.Rack &&
		slices.Equal(a.Endpoints, b.Endpoints) && a.Fenced == b.Fenced && a.InControlledShutdown == b.InControlledShutdown &&
		slices.Equal(a.Features, b.Features) && slices.Equal(a.Directories, b.Directories)
}

// equalGiven compares two lists of which an earlier state is known to be equal. The function also gets
// the earlier elements of the same index, or nil.
func equalGiven[T any](a, b, aBefore, bBefore []*T, equal func(a, b, aBefore, bBefore *T) bool) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		var x, y *T
		if i < len(aBefore) {
			x, y = aBefore[i], bBefore[i]
		}
		if a[i] != b[i] && (a[i] != x || b[i] != y) && !equal(a[i], b[i], x, y) {
			return false
		}
	}
	return true
}

func equalTopic(a, b, aBefore, bBefore *Topic) bool {
	if aBefore == nil {
		aBefore, bBefore = &Topic{}, &Topic{}
	}
	return a.Name == b.Name && a.ID == b.ID &&
		equalGiven(a.Partitions, b.Partitions, aBefore.Partitions, bBefore.Partitions, func(p, q, _, _ *Partition) bool { return p.Equal(q) })
}

// Equal compares two partitions, taking nil and empty slices for the same.
func (p *Partition) Equal(o *Partition) bool {
	return p == o || slices.Equal(p.Replicas, o.Replicas) && slices.Equal(p.AddingReplicas, o.AddingReplicas) &&
		slices.Equal(p.RemovingReplicas, o.RemovingReplicas) && slices.Equal(p.ISR, o.ISR) &&
		slices.Equal(p.ELR, o.ELR) && slices.Equal(p.LastKnownELR, o.LastKnownELR) &&
		p.Leader == o.Leader && p.LeaderEpoch == o.LeaderEpoch && p.PartitionEpoch == o.PartitionEpoch &&
		p.Recovering == o.Recovering && slices.Equal(p.Directories, o.Directories)
}

func equalResource(a, b ResourceConfig) bool {
	return a.Resource == b.Resource && slices.Equal(a.Values, b.Values)
}

var hashTable = crc64.MakeTable(crc64.ECMA)

// Hash is a digest of the state, offset and epoch: equal images have equal
// hashes. It encodes the whole image, so it is for checks, not for hot paths.
func (m *Image) Hash() uint64 { return crc64.Checksum(m.canonical(), hashTable) }

// canonical is AppendTo with empty slices written as nil ones.
func (m *Image) canonical() []byte {
	e := encoder{}
	e.i64(m.Offset)
	e.i32(m.Epoch)
	records := m.Records()
	for _, r := range records {
		if p, ok := r.(*PartitionRecord); ok {
			for _, s := range []*[]int32{&p.Partition.Replicas, &p.Partition.AddingReplicas, &p.Partition.RemovingReplicas,
				&p.Partition.ISR, &p.Partition.ELR, &p.Partition.LastKnownELR} {
				if len(*s) == 0 {
					*s = nil
				}
			}
		}
	}
	return AppendRecords(e.b, records)
}
