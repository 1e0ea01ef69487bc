package lossguard

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// limit is a static setting that decides what a broker deletes. Synonyms such as log.retention.hours count as the one that is named here.
type limit struct {
	name string
	scale
	value func(*config.Broker) int64
	loss  string // what a change deletes; NEW stands for the new value
}

// scale is how the values of a limit compare and read.
type scale struct {
	deletesMore func(before, after int64) bool
	readable    func(int64) string
	word        func(int64) string // in a confirmation
}

var (
	age      = scale{isLowerBound, readableMillis, decimal}
	minutes  = scale{isLowerBound, func(n int64) string { return readableMillis(n * time.Minute.Milliseconds()) }, decimal}
	size     = scale{isLowerBound, readableBytes, decimal}
	policies = scale{hasNewBit, policyWord, policyWord}
	onOrOff  = scale{hasNewBit, boolWord, boolWord}
)

const inheriting = ", in each topic that does not override it"

var limits = []limit{
	{"log.retention.ms", age, func(b *config.Broker) int64 { return b.TopicDefaults.RetentionMillis },
		"deletes the records that are older than NEW" + inheriting},
	{"log.retention.bytes", size, func(b *config.Broker) int64 { return b.TopicDefaults.RetentionBytes },
		"deletes the oldest records above NEW a partition" + inheriting},
	{"log.local.retention.ms", age, func(b *config.Broker) int64 { return b.TopicDefaults.Tiering.LocalRetentionMillis },
		"deletes the local copy of tiered records that are older than NEW" + inheriting},
	{"log.local.retention.bytes", size, func(b *config.Broker) int64 { return b.TopicDefaults.Tiering.LocalRetentionBytes },
		"deletes the local copy of tiered records above NEW a partition" + inheriting},
	{"log.cleanup.policy", policies, func(b *config.Broker) int64 { return int64(b.TopicDefaults.CleanupPolicy) },
		"deletes all but the last record of each key (compact), or the records beyond the retention (delete)" + inheriting},
	{"log.cleaner.enable", onOrOff, func(b *config.Broker) int64 { return bit(!b.LogCleanerDisabled) },
		"deletes all but the last record of each key in compacted topics"},
	{"log.cleaner.min.compaction.lag.ms", age, func(b *config.Broker) int64 { return b.TopicDefaults.MinCompactionLagMillis },
		"lets compaction delete overwritten records after NEW" + inheriting},
	{"log.cleaner.max.compaction.lag.ms", age, func(b *config.Broker) int64 { return b.TopicDefaults.MaxCompactionLagMillis },
		"makes compaction delete overwritten records after NEW" + inheriting},
	{"log.cleaner.delete.retention.ms", age, func(b *config.Broker) int64 { return b.TopicDefaults.DeleteRetentionMillis },
		"deletes tombstones after NEW" + inheriting},
	{"unclean.leader.election.enable", onOrOff, func(b *config.Broker) int64 { return bit(b.TopicDefaults.UncleanLeaderElection) },
		"lets a replica that is behind lead, which deletes the records that it lacks" + inheriting},
	{"offsets.retention.minutes", minutes, func(b *config.Broker) int64 { return b.OffsetsRetentionMinutes },
		"deletes the committed offsets of groups that have been idle for NEW"},
	{"transactional.id.expiration.ms", age, func(b *config.Broker) int64 { return b.TransactionalIDExpirationMillis },
		"deletes the state of transactional ids that have been idle for NEW"},
	{"producer.id.expiration.ms", age, func(b *config.Broker) int64 { return b.ProducerIDExpirationMillis },
		"deletes what detects the duplicates of producers that have been idle for NEW"},
}

// isLowerBound compares two bounds, of which a negative one is none.
func isLowerBound(before, after int64) bool { return after >= 0 && (before < 0 || after < before) }

func hasNewBit(before, after int64) bool { return after&^before != 0 }

func bit(isSet bool) int64 {
	if isSet {
		return 1
	}
	return 0
}

func decimal(n int64) string  { return strconv.FormatInt(n, 10) }
func boolWord(n int64) string { return strconv.FormatBool(n != 0) }

func policyWord(n int64) string {
	return [...]string{"none", "delete", "compact", "compact+delete"}[n&int64(config.CleanupDelete|config.CleanupCompact)]
}

func readableMillis(n int64) string {
	switch {
	case n < 0 || n > math.MaxInt64/int64(time.Millisecond):
		return "unlimited"
	case n == 0:
		return "0ms"
	}
	return quantity.Format(n*int64(time.Millisecond), quantity.Durations)
}

func readableBytes(n int64) string {
	if n < 0 {
		return "unlimited"
	}
	return quantity.Format(n, quantity.Sizes)
}

// limitValues holds the known values of limits, by name.
type limitValues map[string]int64

func limitsOf(b *config.Broker) limitValues {
	values := limitValues{}
	for _, l := range limits {
		values[l.name] = l.value(b)
	}
	return values
}

func (v limitValues) encode() (list []meta.ConfigValue) {
	for _, l := range limits {
		list = append(list, meta.ConfigValue{Name: l.name, Value: decimal(v[l.name])})
	}
	return list
}

func decodeLimits(find func(name string) (string, bool)) limitValues {
	values := limitValues{}
	for _, l := range limits {
		text, _ := find(l.name)
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			values[l.name] = n
		}
	}
	return values
}

// checkLimitsOfNewcomer compares a broker without logs with the registered brokers, its own previous process among them.
// It would copy their records, delete them by its own limits, and make the other replicas follow once it leads.
func (g *Guard) checkLimitsOfNewcomer(image *meta.Image) error {
	if len(g.topics) > 0 || len(image.Topics) == 0 {
		return nil
	}
	var others []limitValues
	for _, b := range image.Brokers {
		others = append(others, decodeLimits(b.Note))
	}
	var topics []string
	for _, t := range image.Topics {
		topics = append(topics, t.Name)
	}
	return g.checkLimits(others, "in the cluster", "This node may get replicas of "+abridged(usersFirst(topics)))
}

// checkLimits refuses the unconfirmed limits that delete more than in each of the baselines that knows them.
func (g *Guard) checkLimits(baselines []limitValues, where, atStake string) error {
	var changes, missing []string
	for _, l := range limits {
		value := l.value(&g.Settings.Broker)
		before, ok := l.undercut(baselines, value)
		if !ok {
			continue
		}
		change := fmt.Sprintf("%s was %s %s and is %s now. That %s.",
			l.name, l.readable(before), where, l.readable(value), strings.ReplaceAll(l.loss, "NEW", l.readable(value)))
		if confirmation := l.name + ":" + l.word(value); !g.isConfirmed(confirmation) {
			changes, missing = append(changes, change), append(missing, confirmation)
		} else {
			g.Logger.Warn("deleting more than before, as confirmed", "change", change)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return fmt.Errorf("refusing to start with settings that delete more than before:\n  %s\n"+
		"%s. Where it leads, the other replicas can lose the same data.\nCorrect the settings, or accept the loss: %s",
		strings.Join(changes, "\n  "), atStake, g.howToConfirm(missing...))
}

// undercut reports whether a value deletes more than all known values of the limit, and returns one of those.
func (l *limit) undercut(baselines []limitValues, value int64) (before int64, ok bool) {
	known := lists.Filter(baselines, func(v limitValues) bool { _, has := v[l.name]; return has })
	for _, v := range known {
		if before = v[l.name]; !l.deletesMore(before, value) {
			return 0, false
		}
	}
	return before, len(known) > 0
}
