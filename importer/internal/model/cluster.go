// Package model turns what a running cluster has reported, what files declare, or both into a scenario file. The file holds no
// address, credential or payload, and its notes list everything that was guessed or left out.
package model

import (
	"fmt"

	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/live"
	"github.com/windtunnel/windtunnel/importer/internal/live/prometheus"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Cluster is what was read from a cluster and from files.
type Cluster struct {
	live.Reading
	// recording is nil unless the traffic has been recorded.
	recording *live.Recorder
	files     inventory.Description
	// metrics is nil without Prometheus.
	metrics *prometheus.Load
	fit     Fit
}

// FromFiles returns the cluster that files describe.
func FromFiles(files *inventory.Description) *Cluster {
	return &Cluster{Reading: live.Reading{Before: &survey.Snapshot{}, After: &survey.Snapshot{}}, files: *files}
}

// SetLive adds a running cluster. Where it disagrees with the files, the running cluster wins.
func (c *Cluster) SetLive(reading live.Reading) { c.Reading = reading }

func (c *Cluster) isLive() bool { return len(c.After.Metadata.Brokers) > 0 }

// Outage is what fails in the scenario's timeline, by the cluster's own rack names and broker ids.
// The zero value picks the zone whose loss hurts most or, in a live cluster of one zone, such a broker.
type Outage struct {
	Zones   []string
	Brokers []int32
	// None leaves out the timeline and the thresholds, and places no replica to suit an outage.
	None bool
	// ProbesBrokersTopics adds load for an automatically created topic and for the transaction log, where the files make them weak.
	ProbesBrokersTopics bool
}

// Scenario returns the text of a scenario file that the loader accepts, and a few lines that say what was found, assumed and not read.
func (c *Cluster) Scenario(outage Outage) (text []byte, summary []string, err error) {
	written, err := c.Write(outage)
	return written.Text, written.Summary, err
}

// Written is a scenario and its summaries.
type Written struct {
	Text    []byte
	Summary []string
	// LoadSummary is the part of Summary that is about the metrics.
	LoadSummary []string
}

// Write is like Scenario.
func (c *Cluster) Write(outage Outage) (Written, error) {
	m := c.newModel()
	m.Inform("The scenario leaves out users and ACLs.")
	m.addMachines()
	if c.recording != nil {
		m.addReplays()
	} else {
		m.addProducers()
	}
	m.fitBatching()
	m.addMetricsNotes()
	m.addConsumers()
	if outage.ProbesBrokersTopics {
		m.addProbes()
	}
	m.addStoredBytes()
	m.addHistory()
	m.fitLags()
	m.addQuotas()
	if err := m.addTimeline(outage); err != nil {
		return Written{}, fmt.Errorf(notWritable, err)
	}
	m.addMirrors()
	m.addTieringOrigins()
	entries := m.entries()
	m.addNamedPaths(entries)
	root := m.tree(entries)
	s, err := spec.Load(yamltree.Print(root), "the imported scenario")
	if err != nil {
		return Written{}, fmt.Errorf(notWritable, err)
	}
	root.Layout.Above = append([]string{m.header()}, noteComments(s.ImportNotes())...)
	return Written{yamltree.Print(root), m.summary(s), m.loadSummary()}, nil
}

const notWritable = "this cluster cannot be written as a scenario: %w"

// newModel returns a model with the nodes and topics.
func (c *Cluster) newModel() *model {
	m := &model{Cluster: c, zoneOfRack: map[string]string{}, zoneNames: inventory.Namer{}, clientNames: inventory.Namer{}}
	m.byPath, m.fittedKeys = map[string][]origin{}, map[string]bool{}
	m.addNotesOfFiles()
	if c.isLive() {
		m.addLiveNodes()
	} else {
		m.addDeclaredNodes()
	}
	m.addBrokerConfig()
	m.addRelease()
	m.addInternalTopics()
	m.addTopics()
	m.addTiering()
	m.addRacks()
	return m
}
