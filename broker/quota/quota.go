// Package quota owns what clients may use of a node: whom a quota is for, which of
// them holds for a client, how much it has used of late, and for how long it has to be
// silent when that was too much. It never mutes anybody: package conn does.
package quota

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
)

// Entity is whom a client quota is for (KIP-546): a user, a client id, a user with a
// client id, or an IP address.
type Entity struct{ User, ClientID, IP Name }

// Name is one part of an entity. The zero value is a part that the entity does not have.
type Name struct {
	Given bool
	Text  string // empty: the default, for all who have no quota of their own
}

// Parts are the types of an entity's parts, as requests name them.
var Parts = [...]string{"user", "client-id", "ip"}

// Part returns the part of a type; nil is none.
func (e *Entity) Part(kind string) *Name {
	switch kind {
	case "user":
		return &e.User
	case "client-id":
		return &e.ClientID
	case "ip":
		return &e.IP
	}
	return nil
}

// Key names what a quota limits, in the numbers of the metadata log.
type Key uint8

// The keys.
const (
	ProducerByteRate       Key = iota + 1 // bytes/s of Produce requests
	ConsumerByteRate                      // bytes/s of answers to consumers' fetches
	RequestPercentage                     // of one processor's time (KIP-124)
	ControllerMutationRate                // partitions created and deleted a second (KIP-599)
	ConnectionCreationRate                // connections a second, of an IP address (KIP-612)
)

// Keys is how many there are, and one.
const Keys = int(ConnectionCreationRate) + 1

var keyNames = [Keys]string{"", "producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate", "connection_creation_rate"}

func (k Key) String() string { return keyNames[k] }

// KeyNamed finds a key by its name; 0 is none.
func KeyNamed(name string) Key { return Key(max(0, slices.Index(keyNames[:], name))) }

// Quota is one limit of one entity.
type Quota struct {
	Entity
	Key   Key
	Value float64 // above 0, in the key's unit
}

// Check tells what is wrong with an entity.
func (e *Entity) Check() error {
	switch {
	case *e == Entity{}:
		return errors.New("a client quota needs an entity")
	case !e.IP.Given:
		return nil
	case e.User.Given || e.ClientID.Given:
		return errors.New("an IP quota cannot be combined with a user or a client id")
	case e.IP.Text == "":
		return nil
	}
	// Kafka also takes the name of a host and asks for its address; nobody here can.
	if _, err := netip.ParseAddr(e.IP.Text); err != nil {
		return fmt.Errorf("%q is not an IP address", e.IP.Text)
	}
	return nil
}

// Check tells what is wrong with a quota.
func (q *Quota) Check() error {
	if err := q.Entity.Check(); err != nil {
		return err
	}
	most := 0.0 // of whole numbers
	switch q.Key {
	case ProducerByteRate, ConsumerByteRate:
		most = math.MaxInt64
	case ConnectionCreationRate:
		most = math.MaxInt32
	}
	switch {
	case (q.Key == ConnectionCreationRate) != q.IP.Given:
		return fmt.Errorf("%s is not a quota for this entity type", q.Key)
	case !(q.Value > 0): //lint:float a comparison is exact; of NaN, too
		return fmt.Errorf("%s must be greater than 0", q.Key)
	case most == 0: //lint:float it was set to that
	case q.Value > most: //lint:float a comparison is exact
		return fmt.Errorf("%s must be at most %.0f", q.Key, most)
	case math.Mod(q.Value, 1) > 1e-6: //lint:float the remainder is exact
		return fmt.Errorf("%s must be a whole number", q.Key)
	}
	return nil
}

// units is the quota as a whole number of so many parts of its unit.
func (q *Quota) units(parts float64) int64 {
	v := q.Value * parts    //lint:float one product, which is rounded alike everywhere
	if v >= math.MaxInt64 { //lint:float a comparison is exact
		return math.MaxInt64
	}
	return max(1, int64(v))
}

// Compare is the order of a cluster's quotas: those of one entity follow each other.
func Compare(a, b *Quota) int {
	return cmp.Or(a.User.compare(b.User), a.ClientID.compare(b.ClientID), a.IP.compare(b.IP), cmp.Compare(a.Key, b.Key))
}

func (n Name) compare(o Name) int {
	if n.Given != o.Given {
		if o.Given {
			return -1
		}
		return 1
	}
	return cmp.Compare(n.Text, o.Text)
}
