package server

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/properties"
)

// metaProperties is what Kafka keeps in meta.properties (version 1).
type metaProperties struct {
	ClusterID   string
	NodeID      int32
	DirectoryID [16]byte // KIP-858
	// Voters is ours: the first voters of a quorum without controller.quorum.voters.
	Voters string
	// StartsDynamic is ours too: the quorum is to have kraft.version 1 from its start.
	StartsDynamic bool
	// MayBeTiered makes the version 2, which the releases up to 483e1fa6 refuse. A release without tiered storage cannot parse its
	// properties, and would give their topics the default retention. It would also take the local segments for the whole log.
	MayBeTiered bool
}

// tieredVersionNote tells an operator whom an older release has sent to the file what to do.
const tieredVersionNote = `# Version 2: the cluster may use tiered storage.
# Releases before 483e1fa6 would delete records, and must not open this directory.
# Release 483e1fa6 is safe with it. To go back to that release, stop the node and set the version to 1.
`

const (
	votersKey       = "windtunnel.initial.controllers"
	kraftVersionKey = "windtunnel.initial.kraft.version"
)

// encode writes the file as Java's Properties would, keys in name order.
func (p *metaProperties) encode() []byte {
	var out bytes.Buffer
	version := "version=1"
	if p.MayBeTiered {
		version = tieredVersionNote + "version=2"
	}
	fmt.Fprintf(&out, "%s\ndirectory.id=%s\nnode.id=%d\n%s\n",
		properties.Line("cluster.id", p.ClusterID), base64.RawURLEncoding.EncodeToString(p.DirectoryID[:]), p.NodeID, version)
	if p.Voters != "" {
		fmt.Fprintln(&out, properties.Line(votersKey, p.Voters))
	}
	if p.StartsDynamic {
		fmt.Fprintln(&out, properties.Line(kraftVersionKey, "1"))
	}
	return out.Bytes()
}

// parseMetaProperties reads meta.properties.
func parseMetaProperties(b []byte) (metaProperties, error) {
	p := metaProperties{NodeID: -1}
	entries, err := properties.Parse(b)
	if err != nil {
		return p, err
	}
	for _, e := range entries {
		key, value := e.Key, strings.TrimSpace(e.Value)
		switch key {
		case "version":
			if value != "1" && value != "2" {
				return p, fmt.Errorf("meta.properties has version %q; only versions 1 and 2 are supported", value)
			}
			p.MayBeTiered = value == "2"
		case "cluster.id":
			p.ClusterID = value
		case votersKey:
			p.Voters = value
		case kraftVersionKey:
			p.StartsDynamic = value == "1"
		case "node.id":
			n, err := strconv.ParseInt(value, 10, 32)
			if err != nil || n < 0 {
				return p, fmt.Errorf("meta.properties: node.id %q is not a non-negative number", value)
			}
			p.NodeID = int32(n)
		case "directory.id":
			raw, err := base64.RawURLEncoding.DecodeString(value)
			if err != nil || len(raw) != len(p.DirectoryID) {
				return p, fmt.Errorf("meta.properties: directory.id %q is not a UUID", value)
			}
			copy(p.DirectoryID[:], raw)
		}
	}
	if p.NodeID < 0 {
		return p, fmt.Errorf("meta.properties has no node.id")
	}
	return p, nil
}
