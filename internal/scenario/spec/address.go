package spec

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Address names one value of a scenario. Its text is the path that --set takes, such as topics.orders.config.retention.ms.
type Address struct {
	Kind OwnerKind
	// Owner is the name of the topic, group, client or mirror, or the index of the event or quota.
	// For a cluster it is empty, unless the address names one of several.
	Owner string
	// Key leads from the owner to the value, or to the section whose config has the Property. Dots join its parts.
	Key string
	// Property is the Kafka property, if the value is one.
	Property string
}

// OwnerKind says what has a value.
type OwnerKind string

// The kinds of owner. A value of any other top-level key has the zero kind.
const (
	OfCluster  OwnerKind = "cluster"
	OfTopic    OwnerKind = "topic"
	OfGroup    OwnerKind = "group"
	OfProducer OwnerKind = "producer"
	OfConsumer OwnerKind = "consumer"
	OfMirror   OwnerKind = "mirror"
	OfEvent    OwnerKind = "event"
	OfQuota    OwnerKind = "quota"
)

// ownerLists has the keys below which the owners of each kind are listed.
var ownerLists = []struct {
	kind OwnerKind
	path string
}{
	{OfCluster, "clusters"}, {OfTopic, "topics"}, {OfGroup, "groups"}, {OfProducer, "workload.producers"},
	{OfConsumer, "workload.consumers"}, {OfMirror, "mirrors"}, {OfEvent, "timeline"}, {OfQuota, "quotas"},
}

// Named returns the address of an owner.
func (k OwnerKind) Named(owner string) Address { return Address{Kind: k, Owner: owner} }

// Numbered returns the address of an event or a quota.
func (k OwnerKind) Numbered(index int) Address { return k.Named(strconv.Itoa(index)) }

// At returns the address of a key below this one.
func (a Address) At(key string) Address {
	a.Key = joinKeys(a.Key, key)
	return a
}

// Config returns the address of a Kafka property of this owner or section. It replaces any property of the address.
func (a Address) Config(property string) Address {
	a.Property = property
	return a
}

// Name is the Kafka property, or else the last key.
func (a Address) Name() string {
	if a.Property != "" || a.Key == "replication.factor" {
		return cmp.Or(a.Property, a.Key)
	}
	return a.Key[strings.LastIndex(a.Key, ".")+1:]
}

// String returns the path.
func (a Address) String() string {
	path := ""
	for _, section := range ownerLists {
		if section.kind == a.Kind {
			path = joinKeys(section.path, a.Owner)
		}
	}
	if a.Kind == OfCluster && a.Owner == "" {
		path = string(OfCluster)
	}
	path = joinKeys(path, a.Key)
	if a.Property != "" {
		path += ".config." + a.Property
	}
	return path
}

func joinKeys(above, below string) string {
	if above == "" || below == "" {
		return above + below
	}
	return above + "." + below
}

// ParseAddress takes a path apart. Names may have dots, so the longest name of the scenario that fits counts, as it does
// for --set. The scenario need not set the value, and may be nil.
func (s *Scenario) ParseAddress(path string) Address {
	return parseAddress(path, func(kind OwnerKind) ownerTest {
		names := s.namesOf(kind)
		return func(name string) bool { return slices.Contains(names, name) }
	})
}

// AddressParser returns a ParseAddress for many paths. It knows the names that the scenario has now.
func (s *Scenario) AddressParser() func(path string) Address {
	tests := map[OwnerKind]ownerTest{}
	for _, section := range ownerLists {
		names := map[string]bool{}
		for _, name := range s.namesOf(section.kind) {
			names[name] = true
		}
		tests[section.kind] = func(name string) bool { return names[name] }
	}
	return func(path string) Address {
		return parseAddress(path, func(kind OwnerKind) ownerTest { return tests[kind] })
	}
}

// ownerTest reports whether a scenario has an owner of some kind with a name.
type ownerTest func(name string) bool

func parseAddress(path string, owners func(OwnerKind) ownerTest) (a Address) {
	rest := path
	if below, found := cutKey(path, string(OfCluster)); found {
		a.Kind, rest = OfCluster, below
	}
	for _, section := range ownerLists {
		if below, found := cutKey(path, section.path); found && below != "" {
			a = section.kind.Named(ownerIn(section.kind, below, owners(section.kind)))
			rest, _ = cutKey(below, a.Owner)
		}
	}
	if above, property, found := strings.Cut("."+rest, ".config."); found && a.Kind != "" && property != "" {
		return a.At(strings.TrimPrefix(above, ".")).Config(property)
	}
	return a.At(rest)
}

// cutKey returns what follows the keys with which a path begins.
func cutKey(path, keys string) (below string, found bool) {
	below, found = strings.CutPrefix(path, keys)
	if !found || below == "" {
		return "", found
	}
	return strings.CutPrefix(below, ".")
}

// ownerIn returns the longest name with which the rest of a path begins.
func ownerIn(kind OwnerKind, rest string, isOwner ownerTest) (owner string) {
	for name, has := rest, true; has && name != ""; name, _, has = strings.CutLast(name, ".") {
		if isOwner(name) {
			return name
		}
	}
	if name, _, isProperty := strings.Cut(rest, ".config."); isProperty && (kind == OfGroup || kind == OfTopic) {
		return name // a setting can add a group or a topic
	}
	owner, _, _ = strings.Cut(rest, ".")
	return owner
}

func (s *Scenario) namesOf(kind OwnerKind) []string {
	switch {
	case s == nil:
	case kind == OfCluster:
		return namesIn(s.Clusters, func(c *Cluster) string { return c.Name })
	case kind == OfTopic:
		return namesIn(s.Topics, func(t *Topic) string { return t.Name })
	case kind == OfProducer:
		return namesIn(s.Workload.Producers, func(p *Producer) string { return p.Name })
	case kind == OfConsumer:
		return namesIn(s.Workload.Consumers, func(c *Consumer) string { return c.Name })
	case kind == OfMirror:
		return namesIn(s.Mirrors, func(m *Mirror) string { return m.Name })
	}
	return nil
}

func namesIn[T any](entries []T, name func(*T) string) []string {
	names := make([]string, len(entries))
	for i := range entries {
		names[i] = name(&entries[i])
	}
	return names
}

// ProducerAt returns the entry of producers that has the value at an address, or nil.
func (w *Workload) ProducerAt(a Address) *Producer {
	for i := range w.Producers {
		if a.Kind == OfProducer && w.Producers[i].Name == a.Owner {
			return &w.Producers[i]
		}
	}
	return nil
}

// ConsumerAt returns the entry of consumers that has the value at an address, or nil.
func (w *Workload) ConsumerAt(a Address) *Consumer {
	for i := range w.Consumers {
		if a.Kind == OfConsumer && w.Consumers[i].Name == a.Owner {
			return &w.Consumers[i]
		}
	}
	return nil
}
