package config

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Groups holds the settings of groups whose members the coordinator assigns. Single groups can have
// some of them for themselves.
type Groups struct {
	ConsumerGroups ConsumerGroups
	ShareGroups    ShareGroups
	StreamsGroups  StreamsGroups
}

// Membership is what all kinds of these groups have in common. Times are milliseconds. What has a Min
// and a Max is what a single group may have for itself, within these bounds.
type Membership struct {
	SessionTimeoutMillis        int64
	MinSessionTimeoutMillis     int64
	MaxSessionTimeoutMillis     int64
	HeartbeatIntervalMillis     int64
	MinHeartbeatIntervalMillis  int64
	MaxHeartbeatIntervalMillis  int64
	AssignmentIntervalMillis    int64
	MinAssignmentIntervalMillis int64
	MaxAssignmentIntervalMillis int64
	SizeMax                     int64
	Assignors                   Words // the first is for groups whose members have no wish
}

// groupTable has what a group can be given for itself (KIP-848, KIP-932, KIP-1071): each property is stronger
// than the broker's of the same meaning.
var groupTable = NewTable("group property",
	membershipGroupRows("consumer", func(g *Groups) *Membership { return &g.ConsumerGroups.Membership }),
	membershipGroupRows("share", func(g *Groups) *Membership { return &g.ShareGroups.Membership }),
	shareGroupRows(),
	membershipGroupRows("streams", func(g *Groups) *Membership { return &g.StreamsGroups.Membership }),
	streamsOwnRows(),
	harmlessRows[Groups]([][2]string{
		{singleThreaded, `
			consumer.assignor.offload.enable
			share.assignor.offload.enable
			streams.assignor.offload.enable`},
		{"no release up to Kafka 4.4 assigns warm-up tasks", `
			streams.num.warmup.replicas`},
	}))

// ownRow is a property that a group can have for itself and brokers have for all groups.
func ownRow(name, value string, least int64, doc string, field func(*Groups) any) Row[Groups] {
	return Row[Groups]{Property{Name: name, Type: TypeInt, Default: value, Min: least, Synonyms: []Synonym{{"group." + name, 1}}, Doc: doc}, field}
}

func membershipGroupRows(kind string, of func(*Groups) *Membership) []Row[Groups] {
	return []Row[Groups]{
		ownRow(kind+".assignment.interval.ms", "1000", 0, "The shortest time between two assignments of the group.",
			func(g *Groups) any { return &of(g).AssignmentIntervalMillis }),
		ownRow(kind+".heartbeat.interval.ms", "5000", 1, "The heartbeat interval of the group's members.",
			func(g *Groups) any { return &of(g).HeartbeatIntervalMillis }),
		ownRow(kind+".session.timeout.ms", "45000", 1, "How long a member of the group may go without a heartbeat before it is removed.",
			func(g *Groups) any { return &of(g).SessionTimeoutMillis }),
	}
}

// GroupProperties is the table of group properties, by name.
func GroupProperties() []*Property { return groupTable.All() }

// ParseGroup returns the broker's settings changed by what a single group has. The error is an
// *Error.
func ParseGroup(overrides []KV, defaults Groups) (Groups, error) {
	out := defaults
	if err := groupTable.Apply(overrides, &out); err != nil {
		return Groups{}, err
	}
	return out, out.check("group property", "")
}

// Single returns the settings of a single group. Bounds that have become narrower since it was
// given its overrides count; those of a newer Kafka do not.
func (g Groups) Single(overrides []KV) Groups {
	if len(overrides) == 0 {
		return g
	}
	single, _ := parseEach(overrides, g, func(kvs []KV, base Groups) (Groups, error) { // a newer release's property is skipped
		err := groupTable.Apply(kvs, &base)
		return base, err
	})
	for _, r := range single.ranges() {
		*r.value = min(max(*r.value, r.min), r.max)
	}
	return single
}

// within is a setting that has bounds of its own.
type within struct {
	kind, name string
	value      *int64
	min, max   int64
}

func (g *Groups) ranges() []within {
	s, t := &g.ShareGroups, &g.StreamsGroups
	return append(slices.Concat(g.ConsumerGroups.ranges("consumer"), s.ranges("share"), t.ranges("streams")),
		within{"share", "record.lock.duration.ms", &s.RecordLockDurationMillis, s.MinRecordLockDurationMillis, s.MaxRecordLockDurationMillis},
		within{"share", "delivery.count.limit", &s.DeliveryCountLimit, s.MinDeliveryCountLimit, s.MaxDeliveryCountLimit},
		within{"share", "partition.max.record.locks", &s.PartitionRecordLocksMax, s.MinPartitionRecordLocksMax, s.MaxPartitionRecordLocksMax},
		within{"streams", "num.standby.replicas", &t.StandbyReplicas, 0, t.MaxStandbyReplicas},
		within{"streams", "task.offset.interval.ms", &t.TaskOffsetIntervalMillis, t.MinTaskOffsetIntervalMillis, math.MaxInt64})
}

func (m *Membership) ranges(kind string) []within {
	return []within{
		{kind, "assignment.interval.ms", &m.AssignmentIntervalMillis, m.MinAssignmentIntervalMillis, m.MaxAssignmentIntervalMillis},
		{kind, "heartbeat.interval.ms", &m.HeartbeatIntervalMillis, m.MinHeartbeatIntervalMillis, m.MaxHeartbeatIntervalMillis},
		{kind, "session.timeout.ms", &m.SessionTimeoutMillis, m.MinSessionTimeoutMillis, m.MaxSessionTimeoutMillis},
	}
}

// check holds the rules between two properties, whose names begin with prefix.
func (g *Groups) check(what, prefix string) error {
	fail := func(kind, name string, value int64, problem string, other int64) error {
		return &Error{What: what, Name: prefix + kind + "." + name, Value: strconv.FormatInt(value, 10), Problem: fmt.Sprintf("%s (%d)", problem, other)}
	}
	for _, r := range g.ranges() {
		switch {
		case *r.value < r.min:
			return fail(r.kind, r.name, *r.value, "must not be less than group."+r.kind+".min."+r.name, r.min)
		case *r.value > r.max:
			return fail(r.kind, r.name, *r.value, "must not exceed group."+r.kind+".max."+strings.TrimPrefix(r.name, "num."), r.max)
		}
	}
	for _, m := range [...]struct {
		kind string
		*Membership
	}{{"consumer", &g.ConsumerGroups.Membership}, {"share", &g.ShareGroups.Membership}, {"streams", &g.StreamsGroups.Membership}} {
		if m.HeartbeatIntervalMillis >= m.SessionTimeoutMillis {
			return fail(m.kind, "heartbeat.interval.ms", m.HeartbeatIntervalMillis, "must be less than "+prefix+m.kind+".session.timeout.ms", m.SessionTimeoutMillis)
		}
	}
	return nil
}

// groupRow is a property that brokers have for all groups.
func groupRow(name, value string, least int64, doc string, field func(*Groups) any) Row[Broker] {
	return Row[Broker]{Property{Name: "group." + name, Type: TypeInt, Default: value, Min: least, Doc: doc},
		func(b *Broker) any { return field(&b.Groups) }}
}

func membershipRows(kind string, of func(*Groups) *Membership) []Row[Broker] {
	row := func(name, value string, least int64, doc string, field func(*Membership) any) Row[Broker] {
		return groupRow(kind+"."+name, value, least, doc, func(g *Groups) any { return field(of(g)) })
	}
	return []Row[Broker]{
		row("assignment.interval.ms", "1000", 0, "The shortest time between two assignments of a "+kind+" group.",
			func(m *Membership) any { return &m.AssignmentIntervalMillis }),
		row("min.assignment.interval.ms", "0", 0, "The shortest assignment interval that a group may set.",
			func(m *Membership) any { return &m.MinAssignmentIntervalMillis }),
		row("max.assignment.interval.ms", "15000", 0, "The longest assignment interval that a group may set.",
			func(m *Membership) any { return &m.MaxAssignmentIntervalMillis }),
		row("heartbeat.interval.ms", "5000", 1, "The heartbeat interval of members of "+kind+" groups.",
			func(m *Membership) any { return &m.HeartbeatIntervalMillis }),
		row("min.heartbeat.interval.ms", "5000", 1, "The shortest heartbeat interval that a group may set.",
			func(m *Membership) any { return &m.MinHeartbeatIntervalMillis }),
		row("max.heartbeat.interval.ms", "15000", 1, "The longest heartbeat interval that a group may set.",
			func(m *Membership) any { return &m.MaxHeartbeatIntervalMillis }),
		row("session.timeout.ms", "45000", 1, "How long a member of a "+kind+" group may go without a heartbeat before it is removed.",
			func(m *Membership) any { return &m.SessionTimeoutMillis }),
		row("min.session.timeout.ms", "45000", 1, "The shortest session timeout that a group may set.",
			func(m *Membership) any { return &m.MinSessionTimeoutMillis }),
		row("max.session.timeout.ms", "60000", 1, "The longest session timeout that a group may set.",
			func(m *Membership) any { return &m.MaxSessionTimeoutMillis }),
	}
}
