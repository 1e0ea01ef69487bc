package meta

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
)

// ReplicaDirectory identifies the storage of one copy of the metadata log. A controller that gets an empty disk keeps its node id,
// and has another ReplicaDirectory (KIP-853). The zero value is unknown.
type ReplicaDirectory [16]byte

// String returns the id as Kafka's tools print it.
func (d ReplicaDirectory) String() string { return base64.RawURLEncoding.EncodeToString(d[:]) }

// IsKnown reports whether the id is set.
func (d ReplicaDirectory) IsKnown() bool { return d != ReplicaDirectory{} }

// ParseReplicaDirectory reads what String returns.
func ParseReplicaDirectory(text string) (ReplicaDirectory, error) {
	id, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(id) != len(ReplicaDirectory{}) {
		return ReplicaDirectory{}, fmt.Errorf("%q is not a directory id, which has 22 characters of base64", text)
	}
	return ReplicaDirectory(id), nil
}

// Controller is a node that replicates the metadata log, with the address of its controller listener.
type Controller struct {
	ID        int32
	Host      string
	Port      int32
	Directory ReplicaDirectory
}

// Quorum lists the controllers of a dynamic quorum, each list by id. A static quorum is not in the metadata, and has empty lists.
type Quorum struct {
	Voters []Controller
	// Observers receive the log, and do not count towards a majority.
	Observers []Controller
}

// IsDynamic reports whether the metadata names the voters.
func (q *Quorum) IsDynamic() bool { return len(q.Voters) > 0 }

// Equal reports whether two quorums have the same voters and observers.
func (q *Quorum) Equal(o *Quorum) bool {
	return slices.Equal(q.Voters, o.Voters) && slices.Equal(q.Observers, o.Observers)
}

// VotersRecord replaces the quorum. The controller writes it only once every node supports kraft.version 1.
type VotersRecord struct{ Quorum }

func (*VotersRecord) recordType() recordType { return typeVoters }

func (r *VotersRecord) encode(e *encoder) {
	for _, list := range [][]Controller{r.Voters, r.Observers} {
		e.uv(uint64(len(list)))
		for i := range list {
			e.controller(&list[i])
		}
	}
}

func (r *VotersRecord) decode(d *decoder) {
	r.Voters, r.Observers = d.controllers(), d.controllers()
	if d.err == nil && !r.IsDynamic() {
		d.fail(errors.New("a quorum without voters"))
	}
}

func (e *encoder) controller(c *Controller) {
	e.i32(c.ID)
	e.str(c.Host)
	e.i32(c.Port)
	e.id(c.Directory)
}

func (d *decoder) controller() Controller {
	return Controller{ID: d.i32(), Host: d.str(), Port: d.i32(), Directory: d.id()}
}

// controllerBytesMin is the size of an encoded Controller without a host.
const controllerBytesMin = 25

func (d *decoder) controllers() (list []Controller) {
	for n := d.count(controllerBytesMin); n > 0 && d.err == nil; n-- {
		list = append(list, d.controller())
	}
	return list
}

// AppendTo encodes the controller behind dst, for the requests between controllers.
func (c *Controller) AppendTo(dst []byte) []byte {
	e := encoder{dst}
	e.controller(c)
	return e.b
}

// CutController decodes a controller from the start of b, and returns the rest.
func CutController(b []byte) (c Controller, rest []byte, err error) {
	d := decoder{b: b}
	c = d.controller()
	return c, d.b, d.err
}
