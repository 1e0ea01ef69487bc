package mskrules

import (
	"slices"
	"time"
)

// The rules are those of "Tiered storage constraints and limitations" and "Guidelines for tiered storage topic-level configuration".
const (
	// TieredSegmentBytes is the default of log.segment.bytes in a tiered cluster.
	TieredSegmentBytes = 128 << 20
	// TieredRetentionMin is the least retention.ms of a tiered topic.
	TieredRetentionMin = 3 * 24 * time.Hour

	tieredSegmentBytesMin, tieredSegmentAgeMin = 48 << 20, 10 * time.Minute
)

// OffersTiering reports whether a size and a release of Kafka can have tiered storage. Either may be unknown.
func OffersTiering(machine, release string) bool {
	version := versionOf(release)
	hasTiering := version == nil || slices.Equal(version, []int{2, 8, 2}) || slices.Compare(version, []int{3, 6, 0}) >= 0
	return hasTiering && machine != "kafka.t3.small"
}

// TieredMinimum returns the least value that MSK takes for a property of a tiered topic, or 0. It also takes a retention of -1.
func TieredMinimum(property string) int64 {
	return map[string]int64{
		"retention.ms": TieredRetentionMin.Milliseconds(), "segment.bytes": tieredSegmentBytesMin,
		"segment.ms": tieredSegmentAgeMin.Milliseconds(),
	}[property]
}
