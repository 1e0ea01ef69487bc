package kafkatest

import (
	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
)

// An Option changes what [Start] builds, or what is checked at the end.
type Option func(*settings)

type settings struct {
	live.Settings
	seed   uint64
	expect live.Expectations
	work   []Work
}

func newSettings(options []Option) *settings {
	s := &settings{Settings: live.Settings{Brokers: 3}, seed: 1}
	for _, apply := range options {
		apply(s)
	}
	return s
}

// Brokers sets the number of brokers; the default is 3. Their ids start at 1, and they are placed in the zones "a",
// "b" and "c" in turn. Each zone also has one controller.
func Brokers(n int) Option { return func(s *settings) { s.Brokers = n } }

// Topic creates a topic before [Start] returns. Config holds Kafka's topic properties, such as
// "min.insync.replicas=2", and may hold "replication.factor=N". The default is 3 replicas, or one on each broker if
// there are fewer.
func Topic(name string, partitions int, config ...string) Option {
	return func(s *settings) {
		s.Topics = append(s.Topics, live.TopicSettings{Name: name, Partitions: partitions, Config: config})
	}
}

// BrokerConfig sets Kafka's broker properties, such as "auto.create.topics.enable=false". A later value wins.
func BrokerConfig(config ...string) Option {
	return func(s *settings) { s.BrokerConfig = append(s.BrokerConfig, config...) }
}

// FastFailover shortens the cluster's waits, for tests that run in real time. A dead broker is replaced after 1 s
// instead of 9 s, a slow follower leaves the ISR after 2 s instead of 30 s, a process starts at once instead of in 3 to
// 9 s, and a new group does not wait 3 s for more members. [BrokerConfig] overrides these values.
func FastFailover() Option { return func(s *settings) { s.FastFailover = true } }

// Seed sets the seed of the cluster's random choices; the default is 1. The package comment says what it repeats.
func Seed(seed uint64) Option { return func(s *settings) { s.seed = seed } }
