package api

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
)

// Goal: clients whose ApiVersions is older than 4 hear of no feature that is
// supported from level 0 on, which Java's cannot read. Method: every version, and
// what its answer says of features.
func TestFeaturesByVersion(t *testing.T) {
	none := []string(nil)
	all := []string{
		"SupportedFeatures: MaxVersion=1 Name=eligible.leader.replicas.version",
		"SupportedFeatures: MaxVersion=1 Name=group.version",
		"SupportedFeatures: MaxVersion=33 MinVersion=14 Name=metadata.version",
		"SupportedFeatures: MaxVersion=2 Name=share.version",
		"SupportedFeatures: MaxVersion=1 Name=streams.version",
		"SupportedFeatures: MaxVersion=2 Name=transaction.version",
	}
	want := [][]string{none, none, none, all[2:3], all, all}
	var got [][]string
	for version := range served(new(config.Release))[kmsg.ApiVersions].Max + 1 {
		d := newDesk(t)
		req := kmsg.NewPtrApiVersionsRequest()
		req.SetVersion(version)
		req.ClientSoftwareName, req.ClientSoftwareVersion = "apache-kafka-java", "3.8.0"
		d.asked[1] = &conn.Request{ID: 1, Key: req.Key(), Version: version, Body: req.AppendTo(nil), Session: d.peer}
		d.server.Handle(d.context(), d.asked[1])
		said := none
		for _, line := range strings.Split(d.said.String(), "\n") {
			if strings.Contains(line, "Features:") {
				said = append(said, strings.TrimSpace(line))
			}
		}
		got = append(got, said)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("features by version (-want +got):\n%s", diff)
	}
}
