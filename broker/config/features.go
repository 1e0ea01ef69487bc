package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Feature is one whose level all nodes of a cluster agree on (KIP-584), and the levels that a
// node can work with.
type Feature struct {
	Name     string
	Min, Max int16
}

// The features that more than one part asks for.
const (
	// MetadataVersion is the release that every broker of the cluster has reached: what they
	// ask one another is no newer, and nobody who is older gets in.
	MetadataVersion = "metadata.version"
	// EligibleLeaderReplicasVersion is the feature with which the controller knows who has all
	// that is committed besides the ISR, at level 1 (KIP-966).
	EligibleLeaderReplicasVersion = "eligible.leader.replicas.version"
	// TransactionVersion is the feature with which each transaction has an epoch of its own,
	// at level 2 (KIP-890).
	TransactionVersion = "transaction.version"
	// ShareVersion is the feature with which there are share groups, at level 1 (KIP-932), and
	// dead-letter queues of theirs, at level 2 (KIP-1191).
	ShareVersion = "share.version"
	// StreamsVersion is the feature with which there are streams groups, at level 1 (KIP-1071).
	StreamsVersion = "streams.version"
)

// Metadata4_2 is the metadata.version 4.2-IV0, before which some broker may not know the
// versions of WriteTxnMarkers and of the share coordinator's requests that came with 4.2.
const Metadata4_2 = 28

// features are those of this software, sorted by name.
var features = [...]struct {
	Feature
	since []int16 // the metadata.versions from which on a new cluster has it at level 1, 2 and so on
	needs int16   // the one without which it cannot be had
}{
	{Feature{EligibleLeaderReplicasVersion, 0, 1}, []int16{26}, 23},
	{Feature{"group.version", 0, 1}, []int16{22}, 0},
	{Feature{MetadataVersion, releases[0].metadata, releases[len(releases)-1].metadata}, nil, 0},
	{Feature{ShareVersion, 0, 2}, []int16{Metadata4_2, 33}, 0},
	{Feature{StreamsVersion, 0, 1}, []int16{29}, 0},
	{Feature{TransactionVersion, 0, 2}, []int16{24, 24}, 0},
}

func featureIndex(name string) int {
	for i := range features {
		if features[i].Name == name {
			return i
		}
	}
	return -1
}

// metadataChanges are the metadata.versions with which Kafka's records changed: it does not go
// back behind one of them.
var metadataChanges = []int16{14, 15, 17, 23, 30, 32, 33}

// FeatureLevel is the level of one feature.
type FeatureLevel struct {
	Name  string
	Level int16
}

// FeatureLevels are those of a cluster, by name. A feature that is not among them is at 0.
type FeatureLevels []FeatureLevel

// String returns the levels as windtunnel.bootstrap.features has them.
func (l FeatureLevels) String() string {
	words := make([]string, len(l))
	for i, f := range l {
		words[i] = fmt.Sprintf("%s=%d", f.Name, f.Level)
	}
	return strings.Join(words, ", ")
}

// Of returns the level of a feature.
func (l FeatureLevels) Of(name string) int16 {
	if i := l.index(name); i >= 0 {
		return l[i].Level
	}
	return 0
}

func (l FeatureLevels) index(name string) int {
	return slices.IndexFunc(l, func(x FeatureLevel) bool { return x.Name == name })
}

// With returns the levels with others in the place of theirs.
func (l FeatureLevels) With(others FeatureLevels) (out FeatureLevels) {
	for i := range features {
		level := FeatureLevel{features[i].Name, l.Of(features[i].Name)}
		if at := others.index(level.Name); at >= 0 {
			level = others[at]
		}
		if level.Level > 0 {
			out = append(out, level)
		}
	}
	return out
}

// Towards returns those of a release's levels that an upgrade from these changes, or a downgrade, as
// kafka-features --release-version has it: an upgrade leaves alone what the release does not have.
func (l FeatureLevels) Towards(release FeatureLevels, down bool) (changed FeatureLevels) {
	for i := range features {
		level := FeatureLevel{features[i].Name, release.Of(features[i].Name)}
		if level.Level != l.Of(level.Name) && (down || level.Level > 0) {
			changed = append(changed, level)
		}
	}
	return changed
}

// LevelsAt returns what a new cluster has that begins with a metadata.version.
func LevelsAt(metadata int16) (l FeatureLevels) {
	for i := range features {
		f := &features[i]
		level := FeatureLevel{Name: f.Name}
		for _, since := range f.since {
			if metadata >= since {
				level.Level++
			}
		}
		if f.Name == MetadataVersion {
			level.Level = metadata
		}
		if level.Level > 0 {
			l = append(l, level)
		}
	}
	return l
}

// FirstLevels returns the levels of a new cluster: those of the release that its controllers pass
// for, or of the metadata.version that was asked for, and what else was.
func FirstLevels(r *Release, asked FeatureLevels) FeatureLevels {
	metadata := r.Metadata()
	if l := asked.Of(MetadataVersion); l > 0 {
		metadata = l
	}
	return LevelsAt(metadata).With(asked)
}

// Supports says what keeps a node with such features from working with a level; empty if nothing.
func Supports(features []Feature, wanted FeatureLevel) string {
	i := slices.IndexFunc(features, func(f Feature) bool { return f.Name == wanted.Name })
	switch {
	case i < 0:
		return "does not support " + wanted.Name
	case wanted.Level < features[i].Min || wanted.Level > features[i].Max:
		return fmt.Sprintf("supports levels %d to %d", features[i].Min, features[i].Max)
	}
	return ""
}

// Refuse says why a cluster of these levels cannot take one as an upgrade, or as a downgrade;
// empty if it can. next are the levels that it will have then.
func (l FeatureLevels) Refuse(wanted FeatureLevel, down bool, next FeatureLevels) string {
	now := l.Of(wanted.Name)
	switch {
	case wanted.Level < now && !down:
		return fmt.Sprintf("it is at %d, and a lower level is a downgrade", now)
	case wanted.Level > now && down:
		return fmt.Sprintf("it is at %d, and a higher level is an upgrade", now)
	case wanted.Name == MetadataVersion:
		for _, v := range slices.Backward(metadataChanges) {
			if wanted.Level < v && v <= now {
				return fmt.Sprintf("it is at %d, and cannot go below %d, which changed the metadata format", now, v)
			}
		}
		return ""
	}
	if needs := features[featureIndex(wanted.Name)].needs; wanted.Level > 0 && next.Of(MetadataVersion) < needs {
		return fmt.Sprintf("it needs metadata.version %d", needs)
	}
	return ""
}

// Parse implements Parser.
func (l *FeatureLevels) Parse(text string) error {
	*l = nil
	for _, entry := range strings.Split(text, ",") {
		if strings.TrimSpace(entry) == "" {
			continue
		}
		name, level, found := strings.Cut(entry, "=")
		if !found {
			return fmt.Errorf("must be NAME=LEVEL,..: %q has no level", strings.TrimSpace(name))
		}
		parsed, err := ParseFeatureLevel(KV{Name: strings.TrimSpace(name), Value: strings.TrimSpace(level)})
		if err != nil {
			return err
		}
		*l = append(*l, parsed)
	}
	return nil
}

// ParseFeatureLevel reads a level that this software can work with.
func ParseFeatureLevel(kv KV) (FeatureLevel, error) {
	i := featureIndex(kv.Name)
	if i < 0 {
		var names []string
		for _, f := range features {
			names = append(names, f.Name)
		}
		return FeatureLevel{}, fmt.Errorf("%q is not a feature; the features are %s", kv.Name, strings.Join(names, ", "))
	}
	f := &features[i]
	n, err := strconv.ParseInt(kv.Value, 10, 16)
	if err != nil || int16(n) < f.Min || int16(n) > f.Max {
		return FeatureLevel{}, fmt.Errorf("%s has levels %d to %d", f.Name, f.Min, f.Max)
	}
	return FeatureLevel{f.Name, int16(n)}, nil
}
