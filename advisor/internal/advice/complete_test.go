package advice

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// clientCure is one property, with Java's name and value, for a client that has a config.
type clientCure struct{ library, role, config, name, value string }

func (c clientCure) text() []byte {
	const text = `{ name: s, duration: 10s, cluster: { zones: 3, controllers: 3, brokers: 3 },
  topics: { t: { partitions: 1, replication.factor: 3 } }, workload: {
  producers: [{ name: app, topic: t, rate: 1/s, client: %s, config: { %s } }],
  consumers: [{ name: reader, topic: t, group: g, client: %[1]s, config: { %[3]s } }] } }`
	configs := map[string]string{c.role: c.config}
	return fmt.Appendf(nil, text, c.library, configs["producer"], configs["consumer"])
}

// completed also returns the loader's error about the cured scenario.
func (c clientCure) completed(t *testing.T) (*spec.Scenario, []reports.Change, error) {
	s, err := spec.Load(c.text(), "s.yaml")
	if err != nil {
		t.Fatal(err)
	}
	client := setting.Producer(&s.Workload.Producers[0])
	if c.role == "consumer" {
		client = setting.Consumer(&s.Workload.Consumers[0])
	}
	changes := Complete(s, setting.ClientProperty(client, c.name, "").To(c.value))
	var settings []yamltree.Setting
	for _, change := range changes {
		settings = append(settings, yamltree.Setting(change))
	}
	_, err = spec.Apply(c.text(), "s.yaml", settings)
	return s, changes, err
}

// companions has cures that their library refuses without the settings beside them. TestRealLibraries shows that for the real libraries.
var companions = map[clientCure]string{
	{"sarama", "producer", "", setting.Idempotence, "true"}:      "Producer.RequiredAcks=WaitForAll Net.MaxOpenRequests=1",
	{"sarama", "consumer", "", "heartbeat.interval.ms", "15000"}: "Consumer.Group.Session.Timeout=45s",

	{"franz-go", "consumer", "MetadataMinAge: 20s", "metadata.max.age.ms", "10000"}:    "MetadataMinAge=10s",
	{"kafkajs", "consumer", "heartbeatInterval: 10000", "session.timeout.ms", "10000"}: "heartbeatInterval=3000",
	{"java", "producer", "", "delivery.timeout.ms", "30000"}:                           "request.timeout.ms=29000",
	{"java", "producer", "delivery.timeout.ms: 60000", "request.timeout.ms", "120000"}: "delivery.timeout.ms=121000",
	{"java", "producer", "acks: 1, retries: 0", setting.Idempotence, "true"}:           "acks=all retries=null",

	{"librdkafka", "consumer", "max.poll.interval.ms: 60000", "session.timeout.ms", "300000"}:    "max.poll.interval.ms=300000",
	{"librdkafka", "producer", "reconnect.backoff.ms: 2000", "reconnect.backoff.max.ms", "1000"}: "reconnect.backoff.ms=1000",
	{"librdkafka", "producer", "acks: 1, max.in.flight: 9", setting.Idempotence, "true"}:         "acks=all max.in.flight=5",

	{"franz-go", "producer", franzWithoutIdempotence, setting.Idempotence, "true"}: "RequiredAcks=AllISRAcks " + franzInFlight + "=null",
}

const (
	franzInFlight           = "MaxProduceRequestsInflightPerBroker"
	franzWithoutIdempotence = "DisableIdempotentWrite: true, RequiredAcks: LeaderAck, " + franzInFlight + ": 3"
)

// Goal: a cure has the settings that its library requires with it, and no others.
func TestCuresAreComplete(t *testing.T) {
	check := func(c clientCure, want string) {
		_, changes, err := c.completed(t)
		var got []string
		for _, change := range changes[1:] {
			got = append(got, reports.PropertyOf(change.Path)+"="+change.Value)
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%v: got %q, want %s; %v", c, got, want, err)
		}
	}
	for c, want := range companions {
		check(c, want)
	}
	check(clientCure{"java", "consumer", "", "session.timeout.ms", "10000"}, "")
	check(clientCure{"franz-go", "producer", "RequiredAcks: LeaderAck", "acks", "all"}, "DisableIdempotentWrite=false")
}

// Goal: a higher min.insync.replicas of the brokers leaves new topics a replica to spare.
func TestMinISRRaisesTheDefaultFactor(t *testing.T) {
	for factor, want := range map[string]string{"1": "factor=3", "2": "factor=3", "3": "replicas=2"} {
		s, _, _ := clientCure{"java", "producer", "", "acks", "all"}.completed(t)
		s.Cluster.Brokers.Config = []spec.KV{{Name: "default.replication.factor", Value: factor}}
		changes := Complete(s, setting.Set(setting.Brokers.Config(setting.MinISR), "2"))
		if !strings.HasSuffix(changes[len(changes)-1].String(), want) || !(&Guard{Ranges: tuning.Documented()}).permits(s, s, changes) {
			t.Errorf("with a default of %s: %v", factor, changes)
		}
	}
}

// Goal: a setting that the search changes twice is still described by the user's value.
func TestSecondTreatmentKeepsTheUsersValue(t *testing.T) {
	from := func(value string) Treatment {
		return Treatment{Settings: []setting.Setting{setting.Plain(spec.Address{Key: "a.b"}, value)}}
	}
	if got := with([]Treatment{from("5")}, from("2")); len(got) != 1 || got[0].Settings[0].Value != "5" {
		t.Errorf("%+v", got)
	}
}

// Goal: a cure of the internal topics does not leave the remote segments' metadata with one replica.
func TestRemoteMetadataFollowsTheOffsets(t *testing.T) {
	const brokers = "cluster.brokers.config."
	const isOn = brokers + "remote.log.storage.system.enable=true "
	const factor = brokers + "rlmm.config.remote.log.metadata.topic.replication.factor="
	other := Complete(newFixture(t, isOn+factor+"1").base.Scenario, setting.Set(setting.Brokers.Config("num.io.threads"), "3"))
	if len(other) != 1 {
		t.Errorf("another property brings %v", other)
	}
	for settings, want := range map[string]int{isOn + factor + "1": 2, isOn + factor + "3": 1, factor + "1": 1} {
		changes := Complete(newFixture(t, settings).base.Scenario, setting.Set(setting.Brokers.Config("offsets.topic.replication.factor"), "3"))
		if len(changes) != want {
			t.Errorf("%s: %v", settings, changes)
		}
	}
}
