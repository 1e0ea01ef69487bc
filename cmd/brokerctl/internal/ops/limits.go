package ops

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// More topic properties on which it depends whether a record survives.
const (
	MinInSyncReplicas   = "min.insync.replicas"
	UncleanElection     = "unclean.leader.election.enable"
	localRetentionAge   = "local.retention.ms"
	localRetentionBytes = "local.retention.bytes"
	compactionLag       = "min.compaction.lag.ms"
	tombstoneRetention  = "delete.retention.ms"
)

// settings are the values of a topic's guarded properties.
type settings map[string]string

const unlimited = math.MaxInt64

// limit reads a number, where a negative number means no limit. A broker deletes nothing by a value that is no number.
func (v settings) limit(name string) int64 {
	number, err := strconv.ParseInt(strings.TrimSpace(v[name]), 10, 64)
	if err != nil || number < 0 {
		return unlimited
	}
	return number
}

func (v settings) isOn(name string) bool {
	return strings.EqualFold(strings.TrimSpace(v[name]), "true")
}

func (v settings) isCompacted() bool { return PolicyOf(v[CleanupPolicy]).Compact }

// retention returns a limit of age or size. A topic ignores these limits unless its cleanup.policy has delete.
func (v settings) retention(name string) int64 {
	if !PolicyOf(v[CleanupPolicy]).Delete {
		return unlimited
	}
	return v.limit(name)
}

// localRetention returns a limit for the brokers' disks, which only a tiered topic has (KIP-405).
func (v settings) localRetention(name string) int64 {
	if !v.isOn(RemoteStorage) {
		return unlimited
	}
	return v.limit(name)
}

// harm is an effect of new settings. amount counts what it concerns in some topics, and may be nil.
type harm struct {
	what   string
	amount func(s *Session, topics []string) (Amount, error)
}

// harmsBetween lists what a topic keeps with the settings before, and does not keep with the settings after.
func harmsBetween(before, after settings) []harm {
	var harms []harm
	for _, find := range []func(before, after settings) []harm{retentionHarms, compactionHarms, tieringHarms, replicationHarms} {
		harms = append(harms, find(before, after)...)
	}
	return harms
}

func retentionHarms(before, after settings) (harms []harm) {
	if was, age := before.retention(RetentionMillis), after.retention(RetentionMillis); age < was {
		what := fmt.Sprintf("Records older than %s will be deleted (until now: %s).", ageText(age), ageText(was))
		harms = append(harms, harm{what, func(s *Session, topics []string) (Amount, error) { return s.countOlder(topics, age) }})
	}
	if was, size := before.retention(RetentionBytes), after.retention(RetentionBytes); size < was {
		what := fmt.Sprintf("The oldest records will be deleted above %s a partition (until now: %s).", sizeText(size), sizeText(was))
		harms = append(harms, harm{what, func(s *Session, topics []string) (Amount, error) { return s.countAbove(topics, size) }})
	}
	return harms
}

func compactionHarms(before, after settings) (harms []harm) {
	if !after.isCompacted() {
		return nil
	}
	if !before.isCompacted() {
		const what = "Compaction will delete every record without a key, and all but the last record of each key."
		return []harm{{what, (*Session).countAll}}
	}
	if was, lag := before.limit(compactionLag), after.limit(compactionLag); lag < was {
		what := fmt.Sprintf("Compaction will delete a key's older values after %s (until now: %s).", ageText(lag), ageText(was))
		harms = append(harms, harm{what: what})
	}
	if was, age := before.limit(tombstoneRetention), after.limit(tombstoneRetention); age < was {
		const what = "Tombstones will be deleted after %s (until now: %s), so a slower consumer misses that a key was deleted."
		harms = append(harms, harm{what: fmt.Sprintf(what, ageText(age), ageText(was))})
	}
	return harms
}

func tieringHarms(before, after settings) (harms []harm) {
	if before.isOn(RemoteStorage) && !after.isOn(RemoteStorage) {
		return []harm{{"The records that are only in the object store will be deleted.", (*Session).countRemoteOnly}}
	}
	const what = "The brokers will delete their copies of the records %s (until now: %s). Only the object store will have those records."
	if was, age := before.localRetention(localRetentionAge), after.localRetention(localRetentionAge); age < was {
		was = min(was, before.retention(RetentionMillis))
		harms = append(harms, harm{what: fmt.Sprintf(what, "older than "+ageText(age), ageText(was))})
	}
	if was, size := before.localRetention(localRetentionBytes), after.localRetention(localRetentionBytes); size < was {
		was = min(was, before.retention(RetentionBytes))
		harms = append(harms, harm{what: fmt.Sprintf(what, "above "+sizeText(size)+" a partition", sizeText(was))})
	}
	return harms
}

func replicationHarms(before, after settings) (harms []harm) {
	if after.isOn(UncleanElection) && !before.isOn(UncleanElection) {
		const what = "A replica that is not in sync may become the leader. The acknowledged records that it lacks are then lost."
		harms = append(harms, harm{what, (*Session).countLeaderless})
	}
	if was, minimum := before.limit(MinInSyncReplicas), after.limit(MinInSyncReplicas); minimum < was {
		const what = "A write may be acknowledged with only %d in sync (until now: %d replicas), so fewer broker failures can lose it."
		harms = append(harms, harm{what: fmt.Sprintf(what, minimum, was)})
	}
	return harms
}

// ageText writes milliseconds so that a wrong unit stands out: 7m reads as "7 min", and 604800 as "10 min 5 s".
func ageText(millis int64) string {
	if millis > math.MaxInt64/int64(time.Millisecond) {
		return "no limit"
	}
	const day = 24 * 60 * 60 * 1000
	if millis >= day && millis%day == 0 {
		return plural.Of(millis/day, "day")
	}
	return quantity.SecondsText(float64(millis) / 1000)
}

func sizeText(bytes int64) string {
	if bytes == unlimited {
		return "no limit"
	}
	return show.Bytes(bytes).String()
}
