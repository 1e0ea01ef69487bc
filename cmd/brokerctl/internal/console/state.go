package console

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// state is what one poll found. It is not modified once it is published.
type state struct {
	// number counts the successful polls.
	number int
	// err is why the latest poll failed. The other fields are then those of the last good one.
	err error
	// snapshot is nil before the first successful poll. baseline is an older one.
	snapshot, baseline *survey.Snapshot
	// measured is snapshot as the cluster has reported it, before withoutUnreachable.
	measured *survey.Snapshot
	configs  map[string]survey.Config
	brokers  map[int32]kadm.BrokerDetail
	voters   []int32
	remote   ops.RemoteUsage
	rates    map[string]rate
	// positions are the end offsets of the latest polls; the last is this poll's.
	positions []positions
	// silentControllers and storeFindings need requests of their own. They are also in findings.
	silentControllers, storeFindings []ops.Finding
	findings                         []ops.Finding
	topics                           []topicRow
	groups                           []groupRow
	summary
}

// summary is the figures of the whole cluster.
type summary struct {
	Controller  int32
	Controllers *show.Share
	// Limited is set if the user may not describe the cluster, so that topics may be hidden.
	Limited            bool
	Zones              []zone
	Brokers, BrokersUp int
	Topics             int
	Partitions         partitionCounts
	Rate               rate
	Lag                survey.Sum
}

// partitionCounts counts partitions by condition. An offline one is in no other count but All.
type partitionCounts struct{ All, UnderReplicated, BelowMinimum, Offline int }

func (c *partitionCounts) add(other partitionCounts) {
	c.All += other.All
	c.UnderReplicated += other.UnderReplicated
	c.BelowMinimum += other.BelowMinimum
	c.Offline += other.Offline
}

// rate is records and bytes per second.
type rate struct{ Records, Bytes survey.Sum }

var unknownRate = rate{survey.Sum{Missing: 1}, survey.Sum{Missing: 1}}

// ratesBetween returns the rate of each topic, or nil without an earlier snapshot.
// A rate is held in thousandths, so that slow topics do not round to zero.
func ratesBetween(earlier, later *survey.Snapshot) map[string]rate {
	if earlier == nil {
		return nil
	}
	seconds := later.At.Sub(earlier.At).Seconds()
	rates := make(map[string]rate, len(later.Metadata.Topics))
	for name := range later.Metadata.Topics {
		written := later.WrittenSince(earlier, name)
		written.Records.Value = int64(float64(written.Records.Value) * rateScale / seconds)
		written.Bytes.Value = int64(float64(written.Bytes.Value) * rateScale / seconds)
		rates[name] = rate(written)
	}
	return rates
}

const rateScale = 1000

type zone struct {
	// Name is the brokers' rack; empty if they have none, or are down and were never seen.
	Name    string
	Brokers []brokerRow
}

type brokerRow struct {
	ID                int32
	Address           string
	Up, Unreachable   bool
	Controller        bool
	Leaders, Replicas int
	Size              survey.Sum
}

type topicRow struct {
	Name       string
	Internal   bool
	Replicas   int
	Partitions partitionCounts
	Stored     survey.Volume
	Rate       rate
	// Compacted and Retention are from the topic's properties; Retention is empty if those are unknown.
	Compacted bool
	Retention string
}

type groupRow struct {
	Name, Type, State string
	Members           int
	Topics            []string
	Lag               survey.Sum
	// Problem is why the group could not be read.
	Problem string
}

// minInSync returns how many replicas of a partition must be in sync for acks=all.
// Brokers never require more than the partition has (KIP-966).
func (s *state) minInSync(p kadm.PartitionDetail) (minimum int, known bool) {
	minimum, err := strconv.Atoi(s.configs[p.Topic][ops.MinInSyncReplicas].Value)
	return min(minimum, len(p.Replicas)), err == nil
}

// zoneOf returns the rack of a broker, or "".
func (s *state) zoneOf(broker int32) string {
	if rack := s.brokers[broker].Rack; rack != nil {
		return *rack
	}
	return ""
}

// liveAddress returns the first seed that is a live broker's address, or else that of any live broker. Without one it
// returns the first seed.
func (s *state) liveAddress(seeds []string) string {
	var live []string
	if s.snapshot != nil {
		for _, b := range s.snapshot.Metadata.Brokers {
			if s.snapshot.Unreachable[b.NodeID] == nil {
				live = append(live, address(b))
			}
		}
	}
	if i := slices.IndexFunc(seeds, func(seed string) bool { return slices.Contains(live, seed) }); i >= 0 {
		return seeds[i]
	}
	return append(live, seeds...)[0]
}

var errNotDescribed = errors.New("a broker lists this group, but its coordinator does not know it")

// summarize computes the rows and totals that all pages share.
func (s *state) summarize() {
	s.topics, s.groups = nil, nil
	s.summary = summary{Controller: s.Controller, Controllers: s.Controllers, Limited: s.Limited}
	for _, topic := range s.snapshot.Metadata.Topics.Sorted() {
		row := s.topicRow(topic)
		s.topics = append(s.topics, row)
		s.Partitions.add(row.Partitions)
		if !row.Internal {
			s.Topics++
			s.Rate.Records.Merge(row.Rate.Records)
			s.Rate.Bytes.Merge(row.Rate.Bytes)
		}
	}
	for _, name := range slices.Sorted(slices.Values(s.snapshot.ListedGroups)) {
		g, isDescribed := s.snapshot.Groups[name]
		if !isDescribed {
			g.DescribeErr = cmp.Or(s.snapshot.GroupsErr, errNotDescribed)
		}
		row := groupRow{Name: name, Type: g.Type(), State: g.State, Members: len(g.Members), Topics: slices.Sorted(maps.Keys(g.Lag)), Lag: g.LagSum()}
		if err := g.Error(); err != nil {
			row.Problem = err.Error()
		}
		s.groups = append(s.groups, row)
		s.Lag.Merge(row.Lag)
	}
	if s.snapshot.GroupsErr != nil {
		s.Lag.Missing++
	}
	s.summarizeBrokers()
}

func (s *state) topicRow(topic kadm.TopicDetail) topicRow {
	row := topicRow{Name: topic.Topic, Internal: topic.IsInternal, Replicas: len(topic.Partitions[0].Replicas), Stored: s.snapshot.Stored(topic.Topic), Rate: unknownRate}
	if known, ok := s.rates[topic.Topic]; ok {
		row.Rate = known
	}
	for _, p := range topic.Partitions {
		row.Partitions.add(s.condition(p))
	}
	if config, ok := s.configs[topic.Topic]; ok {
		policy := ops.PolicyOf(config[ops.CleanupPolicy].Value)
		row.Compacted, row.Retention = policy.Compact, retentionText(policy, config)
	}
	return row
}

// condition counts one partition.
func (s *state) condition(p kadm.PartitionDetail) partitionCounts {
	c := partitionCounts{All: 1}
	if p.Leader < 0 {
		c.Offline = 1
		return c
	}
	if len(p.ISR) < len(p.Replicas) {
		c.UnderReplicated = 1
	}
	if minimum, _ := s.minInSync(p); len(p.ISR) < minimum {
		c.BelowMinimum = 1
	}
	return c
}

// retentionText is a topic's limits of age and size in a few characters.
func retentionText(policy ops.Policy, config survey.Config) string {
	millis, ageErr := strconv.ParseInt(config[ops.RetentionMillis].Value, 10, 64)
	bytes, sizeErr := strconv.ParseInt(config[ops.RetentionBytes].Value, 10, 64)
	switch {
	case ageErr != nil || sizeErr != nil:
		return ""
	case !policy.Delete || millis < 0 && bytes < 0:
		return "no limit"
	case bytes < 0:
		return show.Millis(millis).String()
	case millis < 0:
		return show.Bytes(bytes).String()
	}
	return show.Millis(millis).String() + " or " + show.Bytes(bytes).String()
}

// summarizeBrokers lists, by zone, the live brokers and those that are down but hold replicas.
func (s *state) summarizeBrokers() {
	rows := map[int32]*brokerRow{}
	row := func(id int32) *brokerRow {
		if rows[id] == nil {
			rows[id] = &brokerRow{ID: id, Controller: id == s.Controller}
			if b, ok := s.brokers[id]; ok {
				rows[id].Address = address(b)
			}
			dirs, described := s.snapshot.LogDirs[id]
			rows[id].Size.Add(dirs.Size(), described)
		}
		return rows[id]
	}
	for _, b := range s.snapshot.Metadata.Brokers {
		r := row(b.NodeID)
		r.Up, r.Unreachable = true, s.snapshot.Unreachable[b.NodeID] != nil
		if !r.Unreachable {
			s.BrokersUp++
		}
	}
	s.snapshot.Metadata.Topics.EachPartition(func(p kadm.PartitionDetail) {
		for _, id := range p.Replicas {
			row(id).Replicas++
		}
		if p.Leader >= 0 {
			row(p.Leader).Leaders++
		}
	})
	s.Brokers = len(rows)
	byZone := func(a, b int32) int { return cmp.Or(cmp.Compare(s.zoneOf(a), s.zoneOf(b)), cmp.Compare(a, b)) }
	for _, id := range slices.SortedFunc(maps.Keys(rows), byZone) {
		if len(s.Zones) == 0 || s.Zones[len(s.Zones)-1].Name != s.zoneOf(id) {
			s.Zones = append(s.Zones, zone{Name: s.zoneOf(id)})
		}
		last := &s.Zones[len(s.Zones)-1]
		last.Brokers = append(last.Brokers, *rows[id])
	}
}

// points returns this poll's value of every chart. A sum of which no term is known is left out, which the chart shows as a gap.
func (s *state) points() map[series]point {
	points := make(map[series]point, 2*len(s.topics)+len(s.groups)+3)
	add := func(metric metric, name string, sum survey.Sum, scale float64) {
		if sum.Missing == 0 || sum.Counted > 0 {
			points[series{metric, name}] = point{value: float64(sum.Value) / scale, known: true, partial: sum.Missing > 0}
		}
	}
	add(clusterRecords, "", s.Rate.Records, rateScale)
	add(clusterBytes, "", s.Rate.Bytes, rateScale)
	add(clusterLag, "", s.Lag, 1)
	for _, t := range s.topics {
		add(topicRecords, t.Name, t.Rate.Records, rateScale)
		add(topicBytes, t.Name, t.Rate.Bytes, rateScale)
	}
	for _, g := range s.groups {
		add(groupLag, g.Name, g.Lag, 1)
	}
	return points
}
