package kafkatest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
	"github.com/windtunnel/windtunnel/scenarios/internal/simcluster"
)

// An Option changes what [Start] builds, or what is checked at the end.
type Option func(*settings)

type settings struct {
	brokers      int
	seed         uint64
	topics       []topicSettings
	brokerConfig []string
	fastFailover bool
	expect       program.Expect
	work         []Work
}

type topicSettings struct {
	name       string
	partitions int
	config     []string
}

// Brokers sets the number of brokers; the default is 3. Their ids start at 1, and they are placed in the zones "a",
// "b" and "c" in turn. Each zone also has one controller.
func Brokers(n int) Option { return func(s *settings) { s.brokers = n } }

// Topic creates a topic before [Start] returns. Config holds Kafka's topic properties, such as
// "min.insync.replicas=2", and may hold "replication.factor=N". The default is 3 replicas, or one on each broker if
// there are fewer.
func Topic(name string, partitions int, config ...string) Option {
	return func(s *settings) { s.topics = append(s.topics, topicSettings{name, partitions, config}) }
}

// BrokerConfig sets Kafka's broker properties, such as "auto.create.topics.enable=false". A later value wins.
func BrokerConfig(config ...string) Option {
	return func(s *settings) { s.brokerConfig = append(s.brokerConfig, config...) }
}

// FastFailover shortens the cluster's waits, for tests that run in real time. A dead broker is replaced after 1 s
// instead of 9 s, a slow follower leaves the ISR after 2 s instead of 30 s, a process starts at once instead of in 3 to
// 9 s, and a new group does not wait 3 s for more members. [BrokerConfig] overrides these values.
func FastFailover() Option { return func(s *settings) { s.fastFailover = true } }

// Seed sets the seed of the cluster's random choices; the default is 1. The package comment says what it repeats.
func Seed(seed uint64) Option { return func(s *settings) { s.seed = seed } }

// placeholderTopic is the topic of the placeholder workload. Neither is ever created.
const placeholderTopic = "kafkatest-placeholder"

// scenario writes the settings as a scenario file and loads it, so that one loader validates both. The loader refuses
// events that cannot hit anything, so a placeholder workload stands for the test's clients.
func (s *settings) scenario() (*scenarios.Scenario, error) {
	if s.brokers < 1 {
		return nil, fmt.Errorf("the cluster needs at least one broker; got Brokers(%d)", s.brokers)
	}
	brokerConfig, err := parseProperties(append(s.defaultBrokerConfig(), s.brokerConfig...))
	if err != nil {
		return nil, err
	}
	zones, startTime := make([]string, s.brokers), ""
	for i := range zones {
		zones[i] = []string{"a", "b", "c"}[i%3]
	}
	if s.fastFailover {
		startTime = "start_time: 0s, "
	}
	text := fmt.Sprintf(`name: kafkatest
duration: 720h
workload:
  producers: [{name: test-producer, zone: %[1]s, topic: %[2]s, executor: constant-arrival-rate, rate: 1/h}]
  consumers: [{name: test-consumer, zone: %[1]s, topic: %[2]s, group: placeholder}]
cluster:
  zones: [a, b, c, %[1]s]
  controllers: {%[3]snodes: [a, b, c]}
  brokers: {%[3]snodes: [%[4]s], config: %[5]s}
topics:
  %[2]s: {partitions: 1, replication.factor: %[6]d, config: {min.insync.replicas: 1, cleanup.policy: delete}}
`, simcluster.ExternalZone, placeholderTopic, startTime, strings.Join(zones, ", "), brokerConfig, s.replicas())
	for _, t := range s.topics {
		config, err := parseProperties(append([]string{"replication.factor=" + strconv.Itoa(s.replicas())}, t.config...))
		if err != nil {
			return nil, fmt.Errorf("topic %s: %w", t.name, err)
		}
		replicas := config["replication.factor"]
		delete(config, "replication.factor")
		text += fmt.Sprintf("  %q: {partitions: %d, replication.factor: %q, config: %s}\n", t.name, t.partitions, replicas, config)
	}
	loaded, err := scenarios.Load([]byte(text), "kafkatest")
	return loaded, withoutPosition(err)
}

func (s *settings) replicas() int { return min(3, s.brokers) }

// defaultBrokerConfig is Kafka's, but that the internal topics fit on fewer than three brokers.
func (s *settings) defaultBrokerConfig() (config []string) {
	if s.brokers < 3 {
		for _, name := range []string{"offsets.topic", "transaction.state.log", "share.coordinator.state.topic"} {
			config = append(config, name+".replication.factor="+strconv.Itoa(s.brokers))
		}
		config = append(config, "transaction.state.log.min.isr=1", "share.coordinator.state.topic.min.isr=1")
	}
	if s.fastFailover {
		config = append(config, "broker.session.timeout.ms=1000", "broker.heartbeat.interval.ms=200",
			"replica.lag.time.max.ms=2000", "group.initial.rebalance.delay.ms=0")
	}
	return config
}

// properties are values by name.
type properties map[string]string

func parseProperties(lines []string) (properties, error) {
	p := properties{}
	for _, line := range lines {
		name, value, ok := strings.Cut(line, "=")
		if !ok {
			return nil, fmt.Errorf("a property is written name=value; got %q", line)
		}
		p[strings.TrimSpace(name)] = strings.TrimSpace(value)
	}
	return p, nil
}

// String is a YAML mapping.
func (p properties) String() string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		pairs = append(pairs, fmt.Sprintf("%q: %q", name, p[name]))
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

// withoutPosition drops the line and column from an error of the loader: the caller has seen no file.
func withoutPosition(err error) error {
	first, ok := errors.AsType[*scenarios.Error](err)
	if !ok {
		return err
	}
	var lines []string
	for e := first; e != nil; e = e.Next {
		line := e.Message
		if e.Got != "" {
			line += fmt.Sprintf("; got %q", e.Got)
		}
		if e.Suggestion != "" {
			line += fmt.Sprintf("; did you mean %q?", e.Suggestion)
		}
		lines = append(lines, line)
	}
	return errors.New(strings.Join(lines, "\n"))
}
