package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// StreamsGroups holds the settings of streams groups (KIP-1071). Times are milliseconds.
type StreamsGroups struct {
	Membership
	Assignor                    string // of a single group
	StandbyReplicas             int64  // how many members besides who works on a task keep its state
	MaxStandbyReplicas          int64
	InitialRebalanceDelayMillis int64 // for which a group without members waits for others than the first
	TaskOffsetIntervalMillis    int64 // how often members tell how far they have read the states of tasks
	MinTaskOffsetIntervalMillis int64
	AcceptableRecoveryLag       int64   // records that a state may be behind to count as complete
	RackAwareTags               TagKeys // that members are to have
}

// OfAssignor returns those on which the assignment of a group rests, as its log has them.
func (g *StreamsGroups) OfAssignor() []KV {
	list := []KV{{"num.standby.replicas", strconv.FormatInt(g.StandbyReplicas, 10)}}
	if len(g.RackAwareTags) > 0 {
		list = append(list, KV{"rack.aware.assignment.tags", strings.Join(g.RackAwareTags, ",")})
	}
	return list
}

// TagKeys is a list of different texts.
type TagKeys []string

// Parse implements Parser.
func (k *TagKeys) Parse(text string) error {
	*k = lists.Split(text)
	for i, key := range *k {
		if slices.Contains((*k)[:i], key) {
			return fmt.Errorf("names %s twice", key)
		}
	}
	return nil
}

const (
	streamsLagDoc  = "How many records a task's state may lag and still count as caught up."
	streamsTagsDoc = "The client tags that members should have for rack-aware standby assignment. Members are notified of " +
		"missing tags; the assignor does not use them."
)

// streamsOwnRows are those of a single group.
func streamsOwnRows() []Row[Groups] {
	lag := ownRow("streams.acceptable.recovery.lag", "10000", 0, streamsLagDoc, func(g *Groups) any { return &g.StreamsGroups.AcceptableRecoveryLag })
	lag.Type = TypeLong
	return []Row[Groups]{
		lag,
		ownRow("streams.initial.rebalance.delay.ms", "3000", 0, "How long a new group waits for more members before its first assignment.",
			func(g *Groups) any { return &g.StreamsGroups.InitialRebalanceDelayMillis }),
		ownRow("streams.num.standby.replicas", "0", 0, "The number of standby replicas of each task.",
			func(g *Groups) any { return &g.StreamsGroups.StandbyReplicas }),
		ownRow("streams.task.offset.interval.ms", "60000", 1, "How often members report their task offsets.",
			func(g *Groups) any { return &g.StreamsGroups.TaskOffsetIntervalMillis }),
		{Property{Name: "streams.rack.aware.assignment.tags", Type: TypeList, Synonyms: []Synonym{{"group.streams.rack.aware.assignment.tags", 1}}, Doc: streamsTagsDoc},
			func(g *Groups) any { return &g.StreamsGroups.RackAwareTags }},
		{Property{Name: "streams.assignor.name", Type: TypeString, Default: "sticky", Valid: []string{"sticky"}, Synonyms: []Synonym{{"group.streams.assignors", 1}},
			Doc: "The assignor of the group."}, func(g *Groups) any { return &g.StreamsGroups.Assignor }},
	}
}

func streamsBrokerRows() []Row[Broker] {
	row := func(name, value string, least int64, doc string, field func(*StreamsGroups) any) Row[Broker] {
		return groupRow("streams."+name, value, least, doc, func(g *Groups) any { return field(&g.StreamsGroups) })
	}
	lag := row("acceptable.recovery.lag", "10000", 0, streamsLagDoc, func(g *StreamsGroups) any { return &g.AcceptableRecoveryLag })
	lag.Type = TypeLong
	return append(membershipRows("streams", func(g *Groups) *Membership { return &g.StreamsGroups.Membership }),
		lag,
		Row[Broker]{Property{Name: "group.streams.assignors", Type: TypeList, Default: "sticky", Valid: []string{"sticky"},
			Doc: "The assignor of streams groups."},
			func(b *Broker) any { return &b.StreamsGroups.Assignors }},
		Row[Broker]{Property{Name: "group.streams.rack.aware.assignment.tags", Type: TypeList, Doc: streamsTagsDoc},
			func(b *Broker) any { return &b.StreamsGroups.RackAwareTags }},
		row("max.size", "2147483647", 1, "The most members in one streams group.",
			func(g *StreamsGroups) any { return &g.SizeMax }),
		row("initial.rebalance.delay.ms", "3000", 0, "How long a new streams group waits for more members before its first assignment.",
			func(g *StreamsGroups) any { return &g.InitialRebalanceDelayMillis }),
		row("num.standby.replicas", "0", 0, "The number of standby replicas of each task in a streams group.",
			func(g *StreamsGroups) any { return &g.StandbyReplicas }),
		row("max.standby.replicas", "2", 0, "The most standby replicas that a group may set.",
			func(g *StreamsGroups) any { return &g.MaxStandbyReplicas }),
		row("task.offset.interval.ms", "60000", 1, "How often members of streams groups report their task offsets.",
			func(g *StreamsGroups) any { return &g.TaskOffsetIntervalMillis }),
		row("min.task.offset.interval.ms", "15000", 1, "The shortest task offset interval that a group may set.",
			func(g *StreamsGroups) any { return &g.MinTaskOffsetIntervalMillis }))
}
