package model

import (
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// model is the scenario while it is being derived from a cluster.
type model struct {
	*Cluster
	origins
	fact.Notes
	// brokers is Cluster.brokers, completed by the files.
	brokers map[string]survey.Config
	zones   []string
	// zoneOfRack maps the cluster's rack names to the scenario's zones.
	zoneOfRack             map[string]string
	zoneNames, clientNames inventory.Namer
	// nodes[i] is the scenario's broker i+1.
	nodes           []node
	controllers     []node
	behavior        string
	release         string
	zooKeeper       bool
	heap, openFiles int64 // of each broker; 0 if no file states it
	// brokerConfig is what all brokers share, and settings the same after parsing.
	brokerConfig []config.KV
	settings     config.Broker
	topicList    []*topic
	// offsets is __consumer_offsets. Its replicas are nil if the controller may place them.
	offsets   topic
	producers []producer
	// fittedKeys are the keys and properties of producers that follow from the metrics.
	fittedKeys   map[string]bool
	replays      []replay
	consumers    []consumer
	quotaEntries []*yamltree.Node
	description  string
	schedule     schedule
	timeline     []*yamltree.Node
	// targets are the clusters after the first.
	targets []target
	mirrors []inventory.Mirror
}
