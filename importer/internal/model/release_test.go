package model

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/live"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// versionsOf is the response of a broker of a release, in a cluster whose metadata.version is that of another.
func versionsOf(t *testing.T, software, levels string, zooKeeper bool) *kmsg.ApiVersionsResponse {
	r := kmsg.NewPtrApiVersionsResponse()
	kversion.FromString(software).EachMaxKeyVersion(func(key, version int16) {
		if zooKeeper || key != kmsg.LeaderAndISR.Int16() {
			r.ApiKeys = append(r.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
		}
	})
	if zooKeeper {
		return r
	}
	var newest, finalized config.Release
	if err := errors.Join(newest.Parse(software), finalized.Parse(levels)); err != nil {
		t.Fatal(err)
	}
	r.SupportedFeatures = []kmsg.ApiVersionsResponseSupportedFeature{{Name: config.MetadataVersion, MaxVersion: newest.Metadata()}}
	for _, l := range config.FirstLevels(&finalized, nil) {
		r.FinalizedFeatures = append(r.FinalizedFeatures, kmsg.ApiVersionsResponseFinalizedFeature{Name: l.Name, MaxVersionLevel: l.Level})
	}
	return r
}

func clusterWith(r *kmsg.ApiVersionsResponse) *Cluster {
	return &Cluster{Reading: live.Reading{Before: snapshot(0, 10, "t"), After: snapshot(30, 1000, "t"), Software: live.SoftwareOf(r)}}
}

// Goal: the scenario has the cluster's release, and its feature levels where an upgrade has left them behind.
func TestRelease(t *testing.T) {
	for _, release := range strings.Fields("3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4") {
		s, text := load(t, clusterWith(versionsOf(t, release, release, false)), Outage{})
		if s.Cluster.Release != release || s.Cluster.UsesZooKeeper() || strings.Contains(text, "bootstrap.features") {
			t.Errorf("%s is imported as:\n%s", release, text)
		}
	}
	s, text := load(t, clusterWith(versionsOf(t, "4.2", "3.9", false)), Outage{})
	if s.Cluster.Release != "4.2" || s.LeastLevel(config.EligibleLeaderReplicasVersion) != 0 || s.LeastLevel(config.TransactionVersion) != 0 {
		t.Errorf("4.2 at the levels of 3.9 is imported as:\n%s", text)
	}
}

// Goal: a ZooKeeper cluster keeps its session timeout, and the file says what is not modelled.
func TestZooKeeper(t *testing.T) {
	c := clusterWith(versionsOf(t, "2.8", "", true))
	c.Brokers = map[string]survey.Config{"10": {zooKeeperSession: {Value: "6000"}, "broker.session.timeout.ms": {Value: "9000"}}}
	s, text := load(t, c, Outage{})
	if s.Cluster.Brokers.Settings.SessionTimeoutMillis != 6000 || !strings.Contains(text, "uses ZooKeeper") ||
		!strings.Contains(text, "before Kafka 3.6") {
		t.Errorf("it is imported as:\n%s", text)
	}
}
