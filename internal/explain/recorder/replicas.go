package recorder

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/netsim"
)

// MissingReplica is a replica outside its partition's ISR.
type MissingReplica struct {
	Partition log.Partition
	Host      netsim.HostID
	IsMoving  bool // a reassignment is adding the replica
	Wait      Wait
}

// FarthestReplica diagnoses the replicas that are out of sync now, and returns the one that is farthest from its ISR. The
// track UnderReplicated lacks the replicas that a reassignment adds, as Kafka's metric does (KIP-455).
func (r *Recorder) FarthestReplica() (farthest MissingReplica, found bool) {
	d := r.waits
	d.begin(r.cluster.World.Now())
	for _, t := range d.image.Topics {
		for index, p := range t.Partitions {
			for _, id := range p.Replicas {
				if slices.Contains(p.ISR, id) {
					continue
				}
				key := log.Partition{Topic: t.Name, Index: int32(index)}
				m := MissingReplica{Partition: key, Host: d.hostOf(id), IsMoving: slices.Contains(p.AddingReplicas, id)}
				m.Wait = d.ofMissingReplica(&m)
				if m.Wait.found() && (!found || m.isFartherThan(&farthest)) {
					farthest, found = m, true
				}
			}
		}
	}
	return farthest, found
}

// isFartherThan puts the replicas of reassignments first, because no track has their waits.
func (m *MissingReplica) isFartherThan(other *MissingReplica) bool {
	if m.IsMoving != other.IsMoving {
		return m.IsMoving
	}
	return progressOf(m.Wait) < progressOf(other.Wait)
}

func (d *diagnosis) ofMissingReplica(m *MissingReplica) Wait {
	l, w := d.leaderOf(m.Partition)
	if l.Partition == nil {
		return w
	}
	return d.ofReplica(m.Host, m.Partition, l)
}
