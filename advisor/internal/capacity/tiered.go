package capacity

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// This file prepares tiered topics for the short runs of the drills.

// ErrTiered is the reason to withhold all advice that follows from the bytes on the disks, if cluster.tiered is set. Tiered brokers keep
// only local.retention.ms (KIP-405). Advice from retention.ms would enlarge volumes many times over, and volumes never shrink.
var ErrTiered = errors.New("the cluster has tiered storage that the scenario does not describe, " +
	"so simrun does not know what its disks must hold")

// TieringFlags let a user describe the tiered storage of such a cluster.
const TieringFlags = "--set cluster.tiered=false --set cluster.brokers.config." + TieringSwitch + "=true, and for each tiered topic " +
	"--set topics.NAME.config.remote.storage.enable=true --set topics.NAME.config.local.retention.ms=MS"

// The brokers' properties for tiered storage.
const (
	TieringSwitch = "remote.log.storage.system.enable"
	CopyQuota     = "remote.log.manager.copy.max.bytes.per.second"
	fetchQuota    = "remote.log.manager.fetch.max.bytes.per.second"
)

// HasUploads reports whether any topic uploads its segments.
func HasUploads(s *spec.Scenario) bool {
	return slices.ContainsFunc(s.Topics, func(t spec.Topic) bool { return t.Settings.Uploads() })
}

// retainedLocally is retained, unless some of those bytes would follow from a retention that may be mostly remote.
func (a *assessor) retainedLocally() (bytes map[string]float64, assumed bool, err error) {
	bytes, assumed = a.retained()
	if assumed && a.stated.Cluster.Tiered {
		return nil, true, ErrTiered
	}
	return bytes, assumed, nil
}

// copiedByFollower is what an empty replica of each topic copies. With KIP-1023 that is only what the leader has not uploaded.
func (a *assessor) copiedByFollower() (bytes map[string]float64, assumed bool, err error) {
	s := a.stated
	bytes, assumed, err = a.retainedLocally()
	if err != nil || !s.Cluster.Brokers.Settings.TieringInEffect().FollowerSkipsUploaded {
		return bytes, assumed, err
	}
	for i := range s.Topics {
		if st := storeOf(s, &s.Topics[i]); st.Settings.Uploads() {
			bytes[st.Name] = min(bytes[st.Name], a.Headroom*st.pendingUpload(st.peak))
		}
	}
	return bytes, assumed, nil
}

// segmentMin is the least segment.bytes, also in a scale model.
const segmentMin = 1 << 20

// uploadOften lets the leaders upload small segments without a wait, so that a few seconds have the mean traffic to the store.
// Each history is then local, and an empty follower copies all of it: the drill has chosen that amount.
func uploadOften(s *spec.Scenario) {
	if !HasUploads(s) {
		return
	}
	b := &s.Cluster.Brokers
	b.Config = withProperties(b.Config,
		property("remote.log.manager.task.interval.ms", 1000), spec.KV{Name: "follower.fetch.last.tiered.offset.enable", Value: "false"})
	b.Settings.Tiering.TaskIntervalMillis, b.Settings.Tiering.FollowerSkipsUploaded = 1000, false
	segment := min(scaleMax*segmentMin, b.Settings.Tiering.CopyQuota.BytesPerSecond)
	for i := range s.Topics {
		if t := &s.Topics[i]; t.Settings.Uploads() {
			limitSegments(t, segment)
			configure(t, property("local.retention.ms", -2), property("local.retention.bytes", -2),
				property("remote.copy.lag.ms", 0), property("remote.copy.lag.bytes", -1))
		}
	}
}

// staggerSegments gives each tiered partition a history of more than one segment. The seed then decides how full each active segment is,
// so segments close one after another from the first second on.
func (a *assessor) staggerSegments(s *spec.Scenario) {
	const segments = 1.25
	for i := range a.stated.Topics {
		t := s.Topic(a.stated.Topics[i].Name)
		if t == nil || !t.Settings.Uploads() || t.Implied || !s.AllowsHistory(t) {
			continue
		}
		if t.History.Size == 0 {
			st := storeOf(a.stated, &a.stated.Topics[i])
			setHistory(s, t, min(segments*segmentOfEach(t), st.kept(st.rate)), spec.History{})
		}
		limitSegments(t, int64(float64(t.History.Size)/float64(t.Partitions)/segments))
	}
}

func limitSegments(t *spec.Topic, bytes int64) {
	configure(t, property("segment.bytes", min(t.Settings.SegmentBytes, max(bytes, segmentMin, 2*t.Settings.MaxMessageBytes))))
}

// segmentOfEach is the bytes of one full segment in each partition.
func segmentOfEach(t *spec.Topic) float64 {
	return float64(t.Partitions) * float64(t.Settings.SegmentBytes)
}

// moveHistoryToStore leaves only the newest hundredth of a history on the brokers, in whole segments.
func moveHistoryToStore(t *spec.Topic) {
	if t.History.Size > 0 {
		t.History.Age = max(time.Duration(min(wholeOf(t).retention()/2, 3600)), 1) * time.Second
		configure(t, property("local.retention.ms", t.History.Age.Milliseconds()/100))
	}
}

func property(name string, value int64) spec.KV {
	return spec.KV{Name: name, Value: fmt.Sprint(value)}
}

func withProperties(old []spec.KV, changed ...spec.KV) []spec.KV {
	kept := lists.Filter(old, func(kv spec.KV) bool {
		return !slices.ContainsFunc(changed, func(other spec.KV) bool { return other.Name == kv.Name })
	})
	return append(kept, changed...)
}

// configure sets valid properties of a topic.
func configure(t *spec.Topic, properties ...spec.KV) {
	settings, err := config.ParseTopic(properties, t.Settings)
	if err != nil {
		panic(err)
	}
	t.Config, t.Settings = withProperties(t.Config, properties...), settings
}
