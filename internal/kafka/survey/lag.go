package survey

import (
	"cmp"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

var (
	errUnread   = errors.New("no member has read it yet")
	errNoOffset = errors.New("its leader did not return an offset")
)

// TotalLag adds up the lag of all partitions. It is not known if that of one partition is not.
func (g Group) TotalLag() (lag int64, known bool) {
	sum := g.LagSum()
	return sum.Value, sum.Missing == 0
}

// LagSum adds up the lag of the listed topics, or of all if none is listed.
func (g Group) LagSum(topics ...string) Sum {
	var sum Sum
	if g.Error() != nil {
		sum.Missing++
	}
	for topic, partitions := range g.Lag {
		if len(topics) > 0 && !slices.Contains(topics, topic) {
			continue
		}
		for _, p := range partitions {
			if !errors.Is(p.Err, errUnread) {
				sum.Add(p.Lag, p.Err == nil)
			}
		}
	}
	return sum
}

// addLag fills in the lag of every group that could be described.
func (groups Groups) addLag(starts, ends kadm.ListedOffsets) {
	for name, g := range groups {
		if g.Error() == nil {
			g.Lag = g.computeLag(starts, ends)
			groups[name] = g
		}
	}
}

// computeLag has a row for each partition that the group has committed, is assigned or subscribes to.
// For a classic group it also lists the other partitions of a committed topic.
func (g Group) computeLag(starts, ends kadm.ListedOffsets) kadm.GroupLag {
	lag := kadm.GroupLag{}
	add := func(topic string, partition int32, member *kadm.DescribedGroupMember) {
		if topic == "" || partition < 0 { // a broker that returns only ids; an error for a whole topic
			return
		}
		if lag[topic] == nil {
			lag[topic] = map[int32]kadm.GroupMemberLag{}
		}
		row, seen := lag[topic][partition]
		if !seen {
			row = g.partitionLag(listedOr(starts, topic, partition), listedOr(ends, topic, partition))
		}
		if member != nil {
			row.Member = together(row.Member, *member)
		}
		lag[topic][partition] = row
	}
	for i := range g.Members {
		for topic, partitions := range g.Assignment(i) {
			for p := range partitions {
				add(topic, p, &g.Members[i])
			}
		}
	}
	whole := g.Subscription()
	for topic, partitions := range g.commits {
		for p := range partitions {
			add(topic, p, nil)
		}
		if g.Coordinated == nil {
			whole = append(whole, topic)
		}
	}
	for _, topic := range whole {
		for p := range ends[topic] {
			add(topic, p, nil)
		}
	}
	return lag
}

func (g Group) partitionLag(start, end kadm.ListedOffset) kadm.GroupMemberLag {
	row := kadm.GroupMemberLag{
		Topic: end.Topic, Partition: end.Partition, Start: start, End: end, Lag: -1,
		Commit: kadm.Offset{Topic: end.Topic, Partition: end.Partition, LeaderEpoch: -1, At: -1},
	}
	if commit, ok := g.commits.Lookup(row.Topic, row.Partition); ok {
		row.Commit, row.Err = commit.Offset, commit.Err
	}
	if row.Err = cmp.Or(row.Err, end.Err, start.Err); row.Err != nil {
		return row
	}
	row.Lag = max(end.Offset-max(row.Commit.At, start.Offset), 0) // deleted records cannot be read, so they are no lag
	if g.Type() == TypeShare {
		reported, _ := g.shareOffsets.Lookup(row.Topic, row.Partition)
		switch {
		case row.Commit.At < 0:
			row.Lag, row.Err = -1, errUnread
		case reported.Lag >= 0: // brokers before Kafka 4.2 do not report it
			row.Lag = reported.Lag
		}
	}
	return row
}

// together joins the owners of a partition: in a share group there may be several.
func together(others *kadm.DescribedGroupMember, m kadm.DescribedGroupMember) *kadm.DescribedGroupMember {
	if others != nil {
		m.ClientID, m.ClientHost, m.MemberID = others.ClientID+","+m.ClientID, others.ClientHost+","+m.ClientHost, others.MemberID+","+m.MemberID
	}
	return &m
}

// listedOr returns a listed offset, or one whose Err says why there is none.
func listedOr(listed kadm.ListedOffsets, topic string, partition int32) kadm.ListedOffset {
	if found, ok := listed.Lookup(topic, partition); ok {
		return found
	}
	missing := kadm.ListedOffset{Topic: topic, Partition: partition, Offset: -1, Err: errNoOffset}
	if whole, ok := listed.Lookup(topic, -1); ok {
		missing.Err = cmp.Or(whole.Err, error(kerr.UnknownTopicOrPartition))
	}
	return missing
}
