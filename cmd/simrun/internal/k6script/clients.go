package k6script

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// producer is one entry's producers for one topic.
type producer struct {
	Name      string         `json:"name"`
	Topic     string         `json:"topic"`
	Clients   int64          `json:"clients"`
	StartAt   float64        `json:"startAt"`
	Seconds   float64        `json:"seconds"`
	InFlight  int64          `json:"inFlight,omitempty"` // of a closed loop, in all
	ThinkTime float64        `json:"thinkTime,omitempty"`
	Load      load           `json:"load"`
	Config    producerConfig `json:"config"`
}

// load is what generate gets, for all of the producers together.
type load struct {
	N               int64    `json:"n,omitempty"`
	Rate            float64  `json:"rate,omitempty"`
	Stages          []stage  `json:"stages,omitempty"`
	Size            int64    `json:"size"`
	Keys            int64    `json:"keys,omitempty"`
	HotKeyShare     float64  `json:"hotKeyShare,omitempty"`
	Zipf            float64  `json:"zipf,omitempty"`
	Compressibility *float64 `json:"compressibility,omitempty"`
}

type stage struct {
	Duration string  `json:"duration"`
	Target   float64 `json:"target"`
}

type producerConfig struct {
	RequiredAcks    int    `json:"requiredAcks"`
	Idempotence     bool   `json:"idempotence"`
	Compression     string `json:"compression,omitempty"`
	BatchTimeout    string `json:"batchTimeout"`
	BatchBytes      int64  `json:"batchBytes"`
	MaxAttempts     int64  `json:"maxAttempts,omitempty"`
	DeliveryTimeout string `json:"deliveryTimeout"`
	WriteTimeout    string `json:"writeTimeout"`
	ReadTimeout     string `json:"readTimeout"`
	Balancer        string `json:"balancer,omitempty"`
}

type consumer struct {
	Name           string         `json:"name"`
	Group          string         `json:"group"`
	Topics         []string       `json:"topics"`
	Clients        int64          `json:"clients"`
	StartAt        float64        `json:"startAt"`
	StopAt         float64        `json:"stopAt,omitempty"`
	ProcessingTime float64        `json:"processingTime,omitempty"`
	PollRecords    int64          `json:"pollRecords"`
	Static         bool           `json:"static,omitempty"`
	Config         consumerConfig `json:"config"`
}

type consumerConfig struct {
	MinBytes          int64    `json:"minBytes"`
	MaxBytes          int64    `json:"maxBytes"`
	MaxWait           string   `json:"maxWait"`
	SessionTimeout    string   `json:"sessionTimeout"`
	HeartbeatInterval string   `json:"heartbeatInterval"`
	RebalanceTimeout  string   `json:"rebalanceTimeout"`
	CommitInterval    string   `json:"commitInterval"`
	IsolationLevel    string   `json:"isolationLevel,omitempty"`
	GroupBalancers    []string `json:"groupBalancers,omitempty"`
}

const (
	// clientsMax bounds the VUs of one entry. Fewer producers then send its whole load.
	clientsMax = 200
	// batchOverheadBytes is more than a batch and a record add to a value.
	batchOverheadBytes = 512
	zipfKeysMax        = 1_000_000
	perMillion         = 1e6
)

func (out *script) addClients(s *spec.Scenario) {
	out.leaveOut("The clients' libraries and zones are ignored: every client uses franz-go, on the machine where you start k6.")
	for i := range s.Workload.Producers {
		out.addProducer(s, &s.Workload.Producers[i])
	}
	for i := range s.Workload.Consumers {
		out.addConsumer(s, &s.Workload.Consumers[i])
	}
}

func millis(n int64) string { return (time.Duration(n) * time.Millisecond).String() }

func perSecond(r spec.Rate) float64 {
	if r.Count == 0 {
		return 0
	}
	return float64(r.Count) / r.Per.Seconds()
}

func (out *script) addProducer(s *spec.Scenario, p *spec.Producer) {
	path := "workload.producers." + p.Name
	if p.Trace() != "" {
		out.leaveOut("%s is left out, because k6 cannot replay a trace of recorded traffic. Give that producer a rate or stages.", path)
		return
	}
	topics := p.Topics
	if len(topics) == 0 {
		topics = []string{p.Topic}
	}
	for _, topic := range topics {
		one := producer{
			Name: p.Name, Topic: topic, Clients: min(p.Count, clientsMax), StartAt: p.StartAt.Seconds(), Seconds: (s.LoadEnd(p) - p.StartAt).Seconds(),
			Load: loadOf(p, float64(len(topics))), Config: producerConfigOf(p),
		}
		if p.Records() == 0 && p.VUs() > 0 {
			one.InFlight, one.ThinkTime = max(1, p.Count*p.VUs()/int64(len(topics))), spec.As[spec.ConstantVUs](p.Load).ThinkTime.Seconds()
		}
		out.Producers = append(out.Producers, one)
	}
	if p.Count > clientsMax {
		out.leaveOut("%s has %d producers. This k6 script starts only %d producers, which send the same total load.",
			path, p.Count, clientsMax)
	}
	out.leaveOutKeys(path+".", "name", "client", "count", "spread", "zone", "topic", "executor",
		"rate", "stages", "stages.", "vus", "think_time",
		"records", "compressibility", "message_size", "keys", "keys.", "start_at", "for",
		"config.acks", "config.enable.idempotence", "config.compression.type", "config.linger.ms", "config.batch.size", "config.retries",
		"config.delivery.timeout.ms", "config.request.timeout.ms")
}

// loadOf returns the load of one of several topics.
func loadOf(p *spec.Producer, topics float64) load {
	l := load{N: int64(math.Ceil(float64(p.Records()) / topics)), Rate: perSecond(p.Rate()) / topics, Size: int64(p.MessageSize)}
	for _, next := range p.Stages() {
		l.Stages = append(l.Stages, stage{next.Duration.String(), perSecond(next.Target) / topics})
	}
	if p.Compressibility != nil {
		l.Compressibility = new(float64(*p.Compressibility) / perMillion)
	}
	switch k := &p.Keys; k.Distribution {
	case "", "none":
	case "zipf":
		l.Keys, l.Zipf = min(k.Cardinality, zipfKeysMax), float64(k.Exponent)/100
	case "hot":
		l.Keys, l.HotKeyShare = k.Cardinality, float64(k.Share)/perMillion
	default:
		l.Keys = k.Cardinality
	}
	return l
}

var codecs = map[clientconfig.Compression]string{
	clientconfig.CompressionGzip: "gzip", clientconfig.CompressionSnappy: "snappy", clientconfig.CompressionLZ4: "lz4", clientconfig.CompressionZstd: "zstd",
}

var balancers = map[clientconfig.Placement]string{
	clientconfig.PlaceByCRC32: "balancer_crc32", clientconfig.PlaceByFNV1a: "balancer_hash", clientconfig.PlaceInTurn: "balancer_roundrobin",
}

func producerConfigOf(p *spec.Producer) producerConfig {
	// franz-go's limits for the time-outs of a request.
	const timeoutMillisMin, overheadMillis = 100, 1000
	c := &p.Settings
	config := producerConfig{
		RequiredAcks: int(c.Acks), Idempotence: c.EnableIdempotence && c.Acks == clientconfig.AcksAll, Compression: codecs[c.Compression],
		BatchTimeout: millis(min(c.LingerMillis, time.Minute.Milliseconds())),
		// franz-go refuses a record that is larger than a batch, where Java gives it a batch of its own.
		BatchBytes:      max(c.BatchSizeBytes, int64(p.MessageSize)+batchOverheadBytes),
		DeliveryTimeout: millis(cmp.Or(c.DeliveryTimeoutMillis, math.MaxInt32)),
		WriteTimeout:    millis(max(c.RequestTimeoutMillis, timeoutMillisMin)), ReadTimeout: millis(overheadMillis),
		Balancer: balancers[c.Placement],
	}
	if c.Retries < math.MaxInt32 {
		config.MaxAttempts = c.Retries + 1
	}
	if c.Partitioner == clientconfig.PartitionerRoundRobin {
		config.Balancer = balancers[clientconfig.PlaceInTurn]
	}
	return config
}

var assignors = map[clientconfig.Assignor]string{
	clientconfig.AssignorRange: "group_balancer_range", clientconfig.AssignorRoundRobin: "group_balancer_round_robin",
	clientconfig.AssignorSticky: "group_balancer_cooperative_sticky", clientconfig.AssignorCooperativeSticky: "group_balancer_cooperative_sticky",
}

func (out *script) addConsumer(s *spec.Scenario, c *spec.Consumer) {
	path := "workload.consumers." + c.Name
	if c.Share {
		out.leaveOut("%s is left out, because k6 cannot join a share group. To use a consumer group, remove the key 'share'.",
			path)
		return
	}
	if !slices.ContainsFunc(out.Producers, func(p producer) bool { return slices.Contains(c.Topics, p.Topic) }) {
		out.leaveOut("%s is left out, because the script writes to none of the topics that these consumers read. "+
			"Add a producer for one of the topics.", path)
		return
	}
	out.Consumers = append(out.Consumers, consumer{
		Name: c.Name, Group: c.Group, Topics: c.Topics, Clients: min(c.Count, clientsMax), StartAt: c.StartAt.Seconds(), StopAt: c.StopAt.Seconds(),
		ProcessingTime: c.ProcessingTime.Seconds(), PollRecords: max(1, c.Settings.MaxPollRecords),
		Static: c.InstanceIDs, Config: consumerConfigOf(&c.Settings),
	})
	if c.Count > clientsMax {
		out.leaveOut("%s has %d consumers. This k6 script starts only %d consumers.", path, c.Count, clientsMax)
	}
	out.leaveOutKeys(path+".", "name", "client", "count", "spread", "zone", "topic", "group",
		"processing_time", "start_at", "stop_at", "instance_ids",
		"config.group.id", "config.fetch.min.bytes", "config.fetch.max.bytes", "config.fetch.max.wait.ms", "config.session.timeout.ms",
		"config.heartbeat.interval.ms", "config.auto.commit.interval.ms", "config.isolation.level", "config.partition.assignment.strategy",
		"config.max.poll.records")
}

func consumerConfigOf(c *clientconfig.Consumer) consumerConfig {
	// franz-go's least values, and Java's defaults for a group protocol in which the broker decides.
	const waitMillisMin, commitMillisMin, sessionMillis, heartbeatMillis = 10, 100, 45_000, 3000
	config := consumerConfig{
		MinBytes: c.FetchMinBytes, MaxBytes: min(c.FetchMaxBytes, 50<<20),
		MaxWait:           millis(2 * max(c.FetchMaxWaitMillis, waitMillisMin)), // a fetch waits for half of it
		SessionTimeout:    millis(cmp.Or(c.SessionTimeoutMillis, sessionMillis)),
		HeartbeatInterval: millis(cmp.Or(c.HeartbeatIntervalMillis, heartbeatMillis)),
		RebalanceTimeout:  millis(c.MaxPollIntervalMillis), CommitInterval: millis(max(c.AutoCommitIntervalMillis, commitMillisMin)),
	}
	if c.Isolation == clientconfig.ReadCommitted {
		config.IsolationLevel = "isolation_level_read_committed"
	}
	if all := c.Assignors.All(); len(all) > 0 { // members with the same list agree on the first
		config.GroupBalancers = []string{assignors[all[0]]}
	}
	return config
}

// tag selects the samples of one entry's clients. The script gives them the tag.
func tag(entry string) string { return fmt.Sprintf("{clients:%s}", entry) }
