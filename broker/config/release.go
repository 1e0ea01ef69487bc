package config

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// Release is the release of Apache Kafka that a node passes for: it serves no API, no version of
// one and no feature level that came later. What Kafka 4.0 has ended (KIP-896) does not come back
// with an older one. The zero value is the newest, which limits nothing.
type Release struct {
	name     string
	versions *kversion.Versions
	features []Feature
	// hasDynamicQuorum adds kraft.version and the requests that change the voters.
	hasDynamicQuorum bool
}

// Equal says that two nodes pass for the same.
func (r Release) Equal(o Release) bool { return r.name == o.name }

// releases are those that a node can pass for, with their metadata.version. Older ones cannot say
// whether a partition belongs to a transaction, for which leaders ask (KIP-890).
var releases = [...]struct {
	name     string
	metadata int16
}{{"3.6", 14}, {"3.7", 19}, {"3.8", 20}, {"3.9", 21}, {"4.0", 25}, {"4.1", 27}, {"4.2", 29}, {"4.3", 30}, {"4.4", 33}}

// ofKRaft are keys that brokers of 3.x had with KRaft only. kversion knows those with ZooKeeper.
var ofKRaft = []struct {
	key   kmsg.Key
	since string
	max   int16
}{
	{kmsg.DescribeQuorum, "3.9", 2}, {kmsg.DescribeQuorum, "3.6", 1}, {kmsg.UnregisterBroker, "3.6", 0},
	{kmsg.ListConfigResources, "3.7", 0}, {kmsg.DescribeTopicPartitions, "3.8", 0},
	{kmsg.AddRaftVoter, "3.9", 0}, {kmsg.RemoveRaftVoter, "3.9", 0},
}

// releaseText matches 3.9, and also 3.9.1, v3.9, 4 and Amazon MSK's 3.7.x.kraft.
var releaseText = regexp.MustCompile(`^[vV]?([0-9]+)(?:\.([0-9]+))?(?:\.(?:[0-9]+|x)(?:\.kraft)?)?$`)

// Parse implements Parser.
func (r *Release) Parse(text string) error {
	var names []string
	for _, known := range releases {
		names = append(names, known.name)
	}
	if m := releaseText.FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		text = m[1] + "." + cmp.Or(m[2], "0")
	}
	if !slices.Contains(names, text) {
		return fmt.Errorf("must be one of %s", strings.Join(names, ", "))
	}
	*r = Release{name: text, versions: kversion.FromString(text)}
	for _, f := range new(Release).Features() {
		r.versions.EachSupportedFeature(func(name string, lowest, highest int16) {
			if name == f.Name {
				f.Min, f.Max = max(f.Min, lowest), min(f.Max, highest)
				r.features = append(r.features, f)
			}
		})
	}
	return nil
}

// Newest returns the newest version of an API that is served, of those up to ours; ok is false if
// the release did not have the API.
func (r *Release) Newest(key kmsg.Key, ours int16) (version int16, ok bool) {
	if ChangesVoters(key) && !r.hasDynamicQuorum {
		return 0, false
	}
	if r.versions == nil {
		return ours, true
	}
	if version, ok = r.versions.LookupMaxKeyVersion(int16(key)); ok {
		return min(version, ours), true
	}
	for _, k := range ofKRaft {
		if k.key == key && k.since <= r.name {
			return min(k.max, ours), true
		}
	}
	return 0, false
}

// Features are those that the release had, sorted by name.
func (r *Release) Features() []Feature {
	if r.hasDynamicQuorum {
		return append(slices.Clip(r.metadataFeatures()), Feature{KRaftVersion, 0, 1})
	}
	return r.metadataFeatures()
}

// metadataFeatures are the features that a new cluster gets with its metadata.version.
func (r *Release) metadataFeatures() []Feature {
	if r.versions != nil {
		return r.features
	}
	all := make([]Feature, len(features))
	for i := range features {
		all[i] = features[i].Feature
	}
	return all
}

// Metadata is the metadata.version of a new cluster.
func (r *Release) Metadata() int16 {
	i := slices.IndexFunc(r.Features(), func(f Feature) bool { return f.Name == MetadataVersion })
	return r.Features()[i].Max
}

// String returns the release's name, as 3.9.
func (r *Release) String() string {
	if r.name == "" {
		return releases[len(releases)-1].name
	}
	return r.name
}

// Before reports whether the release is older than another, such as 4.0.
func (r *Release) Before(other string) bool { return r.String() < other }

// olderDefaults are the defaults of broker properties that changed with a release.
var olderDefaults = []struct {
	before string
	KV
}{
	{"4.0", KV{"num.recovery.threads.per.data.dir", "1"}},
	{"4.0", KV{"log.message.timestamp.after.max.ms", "9223372036854775807"}},
	{"4.3", KV{"group.consumer.assignment.interval.ms", "0"}},
	{"4.3", KV{"group.share.assignment.interval.ms", "0"}},
}

// Defaults returns the broker properties whose defaults in this release differ from those in the newest.
func (r *Release) Defaults() (list []KV) {
	for _, d := range olderDefaults {
		if r.Before(d.before) {
			list = append(list, d.KV)
		}
	}
	return list
}

// FollowsKafkaBefore reports whether the node follows the rules of an Apache Kafka release older than another.
func (b *Broker) FollowsKafkaBefore(release string) bool {
	return b.Behavior.IsKafka() && b.Release.Before(release)
}

// ElectsUncleanLeaders reports whether the controller acts on unclean.leader.election.enable by itself. KRaft's does so
// since Kafka 3.9 (KAFKA-12670); before that an operator had to request the election.
func (b *Broker) ElectsUncleanLeaders() bool { return b.ZooKeeper || !b.FollowsKafkaBefore("3.9") }

// ReleaseWith returns the newest release all of whose metadata.versions lie up to a level, or the oldest release.
func ReleaseWith(metadata int16) string {
	name := releases[0].name
	for _, r := range releases {
		if r.metadata <= metadata {
			name = r.name
		}
	}
	return name
}
