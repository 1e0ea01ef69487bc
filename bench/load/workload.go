package load

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/windtunnel/windtunnel/bench/workloads"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	"github.com/windtunnel/windtunnel/internal/text/textfile"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Workload is an OpenMessaging Benchmark workload file, with that project's key
// names. What the generator cannot carry out is refused when the file is read.
type Workload struct {
	Name                    string  `yaml:"name"`
	Topics                  int     `yaml:"topics"`             // how many are made
	PartitionsPerTopic      int     `yaml:"partitionsPerTopic"` // of each
	KeyDistributor          string  `yaml:"keyDistributor"`     // NO_KEY, KEY_ROUND_ROBIN or RANDOM_NANO
	MessageSize             int     `yaml:"messageSize"`        // bytes, at least messageSizeMin
	UseRandomizedPayloads   bool    `yaml:"useRandomizedPayloads"`
	RandomBytesRatio        float64 `yaml:"randomBytesRatio"` // 0 to 1: the part of a payload that does not compress
	RandomizedPayloadPool   int     `yaml:"randomizedPayloadPoolSize"`
	PayloadFile             string  `yaml:"payloadFile"` // accepted and not opened: payloads carry the time of their send
	SubscriptionsPerTopic   int     `yaml:"subscriptionsPerTopic"`
	ConsumerPerSubscription int     `yaml:"consumerPerSubscription"`
	ProducersPerTopic       int     `yaml:"producersPerTopic"`
	ProducerRate            int     `yaml:"producerRate"` // messages a second of all producers; 0 searches for the highest sustainable rate
	ConsumerBacklogSizeGB   int64   `yaml:"consumerBacklogSizeGB"`
	BacklogDrainRatio       float64 `yaml:"backlogDrainRatio"` // the part of the backlog to drain; 0 means all
	TestDurationMinutes     float64 `yaml:"testDurationMinutes"`
	WarmupDurationMinutes   float64 `yaml:"warmupDurationMinutes"`
}

const (
	// messageSizeMin holds the intended time of the send and the message's id.
	messageSizeMin = loadgen.ShortStampBytes
	messageSizeMax = 16 << 20
	topicsMax      = 1_000_000
	producersMax   = 1 << 23
	backlogGBMax   = 1 << 20
	clientsMax     = 10_000
)

// ReadWorkload reads a workload file. An error names the file, the line and
// what would be right.
func ReadWorkload(path string) (*Workload, error) {
	w := &Workload{
		KeyDistributor: "NO_KEY", Topics: 1, PartitionsPerTopic: 1, SubscriptionsPerTopic: 1,
		ConsumerPerSubscription: 1, ProducersPerTopic: 1, WarmupDurationMinutes: 1,
	}
	if err := readYAML(path, w); err != nil {
		return nil, err
	}
	if err := w.check(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return w, nil
}

func (w *Workload) check() error {
	for _, bound := range []struct {
		key             string
		value, min, max int
	}{
		{"topics", w.Topics, 1, topicsMax},
		{"partitionsPerTopic", w.PartitionsPerTopic, 1, topicsMax},
		{"messageSize", w.MessageSize, messageSizeMin, messageSizeMax},
		{"subscriptionsPerTopic", w.SubscriptionsPerTopic, 0, clientsMax},
		{"consumerPerSubscription", w.ConsumerPerSubscription, 0, clientsMax},
		{"producersPerTopic", w.ProducersPerTopic, 1, clientsMax},
		{"producerRate", w.ProducerRate, 0, 1<<31 - 1},
		{"consumerBacklogSizeGB", int(w.ConsumerBacklogSizeGB), 0, backlogGBMax},
	} {
		if bound.value < bound.min || bound.value > bound.max {
			return fmt.Errorf("%s: %d is not in %d..%d", bound.key, bound.value, bound.min, bound.max)
		}
	}
	switch {
	case w.TestDurationMinutes <= 0:
		return errors.New("testDurationMinutes: must be more than 0")
	case w.WarmupDurationMinutes < 0:
		return errors.New("warmupDurationMinutes: must not be negative")
	case w.Topics*w.ProducersPerTopic > producersMax:
		return fmt.Errorf("topics times producersPerTopic is more than %d producers", producersMax)
	case w.ConsumerBacklogSizeGB > 0 && (w.ProducerRate == 0 || w.subscriptions() == 0):
		return errors.New("consumerBacklogSizeGB: a backlog needs consumers, and a producerRate above 0")
	case w.BacklogDrainRatio < 0 || w.BacklogDrainRatio > 1:
		return fmt.Errorf("backlogDrainRatio: %v is not in 0..1", w.BacklogDrainRatio)
	case w.RandomBytesRatio < 0 || w.RandomBytesRatio > 1:
		return fmt.Errorf("randomBytesRatio: %v is not in 0..1", w.RandomBytesRatio)
	}
	return w.checkKeys()
}

func (w *Workload) checkKeys() error {
	if w.KeyDistributor != "" && keyDistributors[w.KeyDistributor] == nil {
		return fmt.Errorf("keyDistributor: %q is not one of %s", w.KeyDistributor, strings.Join(sortedKeys(keyDistributors), ", "))
	}
	return nil
}

// subscriptions counts the subscriptions of a topic that have a consumer.
func (w *Workload) subscriptions() int {
	return w.SubscriptionsPerTopic * min(w.ConsumerPerSubscription, 1)
}

func (w *Workload) duration() time.Duration { return minutes(w.TestDurationMinutes) }
func (w *Workload) warmup() time.Duration   { return minutes(w.WarmupDurationMinutes) }

func minutes(m float64) time.Duration { return time.Duration(m * float64(time.Minute)) }

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// Driver is an OpenMessaging Benchmark driver file for Kafka: what its topics
// and clients are configured with, in Kafka's own property names.
type Driver struct {
	Name              string `yaml:"name"`
	DriverClass       string `yaml:"driverClass"` // accepted: the driver is always franz-go
	ReplicationFactor int    `yaml:"replicationFactor"`
	Reset             bool   `yaml:"reset"` // accepted: every run makes topics of its own and deletes them
	TopicConfig       string `yaml:"topicConfig"`
	CommonConfig      string `yaml:"commonConfig"`
	ProducerConfig    string `yaml:"producerConfig"`
	ConsumerConfig    string `yaml:"consumerConfig"`
}

// ReadDriver reads a driver file; an empty path is the default driver: acks of
// all, one replica.
func ReadDriver(path string) (*Driver, error) {
	d := &Driver{Name: "Kafka", ReplicationFactor: 1}
	if path == "" {
		return d, nil
	}
	if err := readYAML(path, d); err != nil {
		return nil, err
	}
	if d.ReplicationFactor < 1 || d.ReplicationFactor > 1<<15-1 {
		return nil, fmt.Errorf("%s: replicationFactor: %d is not in 1..32767", path, d.ReplicationFactor)
	}
	return d, nil
}

func readYAML(path string, into any) error {
	text, err := workloads.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	if text, err = textfile.DecodeStrict(text, "#"); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if err := yaml.UnmarshalWithOptions(text, into, yaml.Strict()); err != nil {
		return fmt.Errorf("%s: %w", path, errors.Join(err, yamltree.FindLookalike(text)))
	}
	return nil
}
