package meta

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
)

// The metadata knows the log directories only of brokers that have several (KIP-858). It stores them in forms that every release can
// read and keeps in its snapshots: a broker's directories as a note of its registration, and a replica's directory as a property of a
// broker resource whose name is no broker's. The codec converts both, so the rest of the code sees only typed fields.
const (
	directoriesNote     = "log.directories"
	directoriesResource = "log-directories"
)

// DirectoryID is the id of a log directory. A disk that is replaced gets a new one. The zero value means "not assigned".
type DirectoryID [16]byte

// String is Kafka's notation, as in meta.properties.
func (id DirectoryID) String() string { return base64.RawURLEncoding.EncodeToString(id[:]) }

// ParseDirectoryID reads Kafka's notation.
func ParseDirectoryID(text string) (id DirectoryID, ok bool) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(raw) != len(id) {
		return id, false
	}
	return DirectoryID(raw), true
}

// Directory returns the log directory of a broker's replica; the zero id if none is assigned.
func (p *Partition) Directory(broker int32) DirectoryID {
	if p.Directories != nil {
		if i := slices.Index(p.Replicas, broker); i >= 0 {
			return p.Directories[i]
		}
	}
	return DirectoryID{}
}

// HasOnline reports whether a directory is online. As in Kafka, that holds for a replica whose directory is not known.
func (b *Broker) HasOnline(id DirectoryID) bool {
	return b.Directories == nil || id == DirectoryID{} || slices.Contains(b.Directories, id)
}

// InOfflineDirectory reports whether a broker's replica lies in a log directory that has failed or is gone.
func (m *Image) InOfflineDirectory(p *Partition, broker int32) bool {
	if p.Directories == nil {
		return false
	}
	b := m.Broker(broker)
	return b != nil && !b.HasOnline(p.Directory(broker))
}

// directoriesFor returns the directories of another list of replicas. A replica that is new has none.
func (p *Partition) directoriesFor(replicas []int32) []DirectoryID {
	ids := make([]DirectoryID, len(replicas))
	for i, broker := range replicas {
		ids[i] = p.Directory(broker)
	}
	if !slices.ContainsFunc(ids, func(id DirectoryID) bool { return id != DirectoryID{} }) {
		return nil
	}
	return ids
}

// ReplicaDirectoryRecord says in which log directory a broker keeps its replica. Unlike Kafka's PartitionChangeRecord it leaves the
// partition epoch alone, because an older release would not raise that.
type ReplicaDirectoryRecord struct {
	TopicID     TopicID
	PartitionID int32
	BrokerID    int32
	Directory   DirectoryID
}

func (*ReplicaDirectoryRecord) recordType() recordType { return typeConfig }

func (r *ReplicaDirectoryRecord) encode(e *encoder) {
	var name encoder
	name.id(r.TopicID)
	name.i32(r.PartitionID)
	name.i32(r.BrokerID)
	stored := ConfigRecord{Type: ResourceBroker, Resource: directoriesResource, Name: hex.EncodeToString(name.b), Value: r.Directory.String()}
	stored.encode(e)
}

func (*ReplicaDirectoryRecord) decode(*decoder) {
	panic("meta: a replica's directory is decoded as a ConfigRecord")
}

// typedRecord returns the ReplicaDirectoryRecord that a decoded record stands for, or else the record itself.
func typedRecord(r Record, d *decoder) Record {
	stored, isConfig := r.(*ConfigRecord)
	if !isConfig || stored.Type != ResourceBroker || stored.Resource != directoriesResource {
		return r
	}
	raw, err := hex.DecodeString(stored.Name)
	name := decoder{b: raw, err: err}
	typed := &ReplicaDirectoryRecord{TopicID: name.id(), PartitionID: name.i32(), BrokerID: name.i32()}
	id, isID := ParseDirectoryID(stored.Value)
	if name.err != nil || !isID {
		d.fail(fmt.Errorf("%s=%s is not the log directory of a replica", stored.Name, stored.Value))
	}
	typed.Directory = id
	return typed
}

// assignDirectory skips a replica that does not exist: the snapshot of an older release keeps the entries of replicas that are gone.
func (a *applier) assignDirectory(r *ReplicaDirectoryRecord) {
	t := a.m.TopicByID(r.TopicID)
	if t == nil || r.PartitionID < 0 || int(r.PartitionID) >= len(t.Partitions) {
		return
	}
	p := *t.Partitions[r.PartitionID]
	i := slices.Index(p.Replicas, r.BrokerID)
	if i < 0 {
		return
	}
	ids := make([]DirectoryID, len(p.Replicas))
	copy(ids, p.Directories)
	ids[i] = r.Directory
	p.Directories = ids
	a.topic(r.TopicID).Partitions[r.PartitionID] = &p
}

// appendPartitionRecords adds the records of a snapshot that make up one partition.
func appendPartitionRecords(records []Record, topic TopicID, index int32, p Partition) []Record {
	ids := p.Directories
	p.Directories = nil
	records = append(records, &PartitionRecord{topic, index, p})
	for i, id := range ids {
		if id != (DirectoryID{}) {
			records = append(records, &ReplicaDirectoryRecord{topic, index, p.Replicas[i], id})
		}
	}
	return records
}

// storedFeatures returns the features of a registration, and the note with its directories.
func (r *RegisterBrokerRecord) storedFeatures() []config.Feature {
	if len(r.Directories) == 0 {
		return r.Features
	}
	ids := make([]string, len(r.Directories))
	for i, id := range r.Directories {
		ids[i] = id.String()
	}
	note := config.Feature{Name: NoteFeature(ConfigValue{Name: directoriesNote, Value: strings.Join(ids, ",")})}
	return append(slices.Clip(r.Features), note)
}

// addStoredFeature is the reverse of storedFeatures. A note that does not list directories stays a note, because a broker can send any.
func (r *RegisterBrokerRecord) addStoredFeature(f config.Feature) {
	list, isNote := strings.CutPrefix(f.Name, NoteFeature(ConfigValue{Name: directoriesNote}))
	var ids []DirectoryID
	for text := range strings.SplitSeq(list, ",") {
		id, isID := ParseDirectoryID(text)
		if !isNote || !isID {
			r.Features = append(r.Features, f)
			return
		}
		ids = append(ids, id)
	}
	r.Directories = ids
}

// IsDirectoriesNote reports whether a feature has the name that is reserved for the directories of a registration.
func IsDirectoriesNote(feature string) bool {
	return strings.HasPrefix(feature, NoteFeature(ConfigValue{Name: directoriesNote}))
}

// Record returns the record that registers a broker as it is.
func (b *Broker) Record() *RegisterBrokerRecord {
	return &RegisterBrokerRecord{
		BrokerID: b.ID, BrokerEpoch: b.Epoch, IncarnationID: b.Incarnation, Rack: b.Rack, Endpoints: b.Endpoints,
		Fenced: b.Fenced, InControlledShutdown: b.InControlledShutdown, Features: b.Features, Directories: b.Directories,
	}
}
