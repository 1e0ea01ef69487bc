package tiering_test

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/netsim"
)

const usualProperties = `remote.log.storage.system.enable=true remote.log.manager.task.interval.ms=1000
	rlmm.config.remote.log.metadata.topic.num.partitions=1 rlmm.config.remote.log.metadata.topic.min.isr=1
	log.retention.check.interval.ms=1000 log.initial.task.delay.ms=0 log.segment.bytes=1048576 log.segment.delete.delay.ms=0
	transaction.partition.verification.enable=false auto.leader.rebalance.enable=false`

// Goal: what clients, replicas and the store see of a tiered partition. The partition t-0 lies on brokers 0 and 1. Each record is a
// batch of 300 kB, so a segment has three records. Each line of a script is one action.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, file string) {
		var s script
		datadriven.RunTest(t, file, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			for line := range strings.Lines(d.Input) {
				words := strings.Fields(line)
				if text := s.do(t, words[0], words[1:]); text != "" {
					fmt.Fprintf(&out, "%s: %s\n", strings.TrimSpace(line), text)
				}
			}
			return out.String()
		})
	})
}

type script struct {
	*cluster
	topicID    meta.TopicID
	sequences  map[int64]int32
	timestamps map[int64]int64 // by offset
}

func number(text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		panic(err)
	}
	return n
}

func duration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return d
}

func errorText(code int16, message *string) string {
	switch {
	case code == 0:
		return ""
	case message == nil:
		return kerr.TypedErrorForCode(code).Message
	}
	return kerr.TypedErrorForCode(code).Message + " " + *message
}

func (s *script) do(t *testing.T, verb string, args []string) string {
	requests := map[string]func([]string) string{
		"create": s.create, "alter": s.alter, "delete-topic": s.deleteTopic, "delete-records": s.deleteRecords, "produce": s.produce,
		"abort": s.abort, "fetch": s.fetch, "offsets": s.offsets, "time-of": s.timeOf, "state": s.state, "store": s.store,
		"uploads": s.uploads, "grow": s.grow, "coordinator": s.coordinator, "alter-brokers": s.alterBrokers, "grow-metadata": s.growMetadata,
		"registered": s.registered, "awaits-store": s.awaitsStore,
	}
	switch verb {
	case "cluster":
		var properties [nodes][]config.KV
		for i := range properties {
			properties[i] = parseProperties(append(strings.Fields(usualProperties), args...))
		}
		*s = script{cluster: newCluster(t, properties), sequences: map[int64]int32{}, timestamps: map[int64]int64{}}
	case "run":
		s.run(duration(args[0]))
	case "kill":
		s.world.Kill(netsim.HostID(number(args[0])))
	case "power-loss":
		s.world.PowerLoss(netsim.HostID(number(args[0])))
	case "wipe":
		s.world.LoseDisk(netsim.HostID(number(args[0])))
	case "start":
		id := number(args[0])
		s.properties[id] = append(s.properties[id], parseProperties(args[1:])...)
		s.world.Start(netsim.HostID(id), 0)
	case "config":
		return fmt.Sprint(s.nodes[0].Image().TopicConfig(cmp.Or(strings.Join(args, ""), "t")))
	case "errors":
		text := regexp.MustCompile(`t/\S+/0*(\d+)-\w+\.segment`).ReplaceAllString(strings.Join(slices.Compact(s.errors), "\n  "), "object $1")
		s.errors = nil
		return cmp.Or(text, "none")
	default:
		return requests[verb](args)
	}
	return ""
}

func (s *script) create(args []string) string {
	topic := kmsg.CreateTopicsRequestTopic{Topic: "t", NumPartitions: -1, ReplicationFactor: -1}
	topic.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{0, 1}}}
	for _, kv := range parseProperties(args) {
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: kv.Name, Value: &kv.Value})
	}
	req := &kmsg.CreateTopicsRequest{TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{topic}}
	r := call[*kmsg.CreateTopicsResponse](s.cluster, 7, req).Topics[0]
	s.topicID = r.TopicID
	s.run(2 * time.Second)
	return errorText(r.ErrorCode, r.ErrorMessage)
}

// grow adds t-1, on the brokers of t-0.
func (s *script) grow([]string) string {
	assignment := []kmsg.CreatePartitionsRequestTopicAssignment{{Replicas: []int32{0, 1}}}
	topics := []kmsg.CreatePartitionsRequestTopic{{Topic: "t", Count: 2, Assignment: assignment}}
	r := call[*kmsg.CreatePartitionsResponse](s.cluster, 3, &kmsg.CreatePartitionsRequest{TimeoutMillis: 5000, Topics: topics}).Topics[0]
	s.run(2 * time.Second)
	return errorText(r.ErrorCode, r.ErrorMessage)
}

func (s *script) growMetadata([]string) string {
	topics := []kmsg.CreatePartitionsRequestTopic{{Topic: remotelog.Topic, Count: 2}}
	r := call[*kmsg.CreatePartitionsResponse](s.cluster, 3, &kmsg.CreatePartitionsRequest{TimeoutMillis: 5000, Topics: topics}).Topics[0]
	return errorText(r.ErrorCode, r.ErrorMessage)
}

// registered lists the brokers that clients can use.
func (s *script) registered([]string) string {
	var ids []int32
	for _, b := range call[*kmsg.MetadataResponse](s.cluster, 12, new(kmsg.MetadataRequest)).Brokers {
		ids = append(ids, b.NodeID)
	}
	return fmt.Sprint(ids)
}

// awaitsStore shows whether a follower needs its state from the store, and whether that blocks its fetcher.
func (s *script) awaitsStore(args []string) string {
	p := s.replica(int(number(args[0])))
	return fmt.Sprintf("%t, blocks the fetcher: %t", p.AwaitsRemoteState(), p.AwaitsOtherRestore())
}

// uploads shows what the next upload of each partition on broker 0 waits for.
func (s *script) uploads([]string) string {
	var states []string
	for _, p := range s.nodes[0].Partitions().Partitions() {
		if p.Key().Topic == "t" {
			states = append(states, []string{"idle", "copier", "quota", "catalog", "storing"}[s.nodes[0].UploadState(p)])
		}
	}
	return strings.Join(states, " ")
}

func (s *script) coordinator([]string) string {
	return fmt.Sprint("broker ", s.nodes[0].Image().Topic(remotelog.Topic).Partitions[0].Leader)
}

func (s *script) alter(args []string) string {
	return s.alterResource(kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t"}, args)
}

func (s *script) alterBrokers(args []string) string {
	text := s.alterResource(kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker}, args)
	return cmp.Or(text, fmt.Sprint(s.nodes[0].Image().BrokerConfigs))
}

func (s *script) alterResource(resource kmsg.IncrementalAlterConfigsRequestResource, args []string) string {
	for _, kv := range parseProperties(args) {
		resource.Configs = append(resource.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: kv.Name, Value: &kv.Value})
	}
	req := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{resource}}
	r := call[*kmsg.IncrementalAlterConfigsResponse](s.cluster, 1, req).Resources[0]
	s.run(100 * time.Millisecond)
	return errorText(r.ErrorCode, r.ErrorMessage)
}

func (s *script) deleteTopic(args []string) string {
	r := call[*kmsg.DeleteTopicsResponse](s.cluster, 5, &kmsg.DeleteTopicsRequest{TopicNames: args, TimeoutMillis: 5000}).Topics[0]
	return errorText(r.ErrorCode, r.ErrorMessage)
}

func (s *script) deleteRecords(args []string) string {
	topic := kmsg.DeleteRecordsRequestTopic{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: number(args[0])}}}
	req := &kmsg.DeleteRecordsRequest{TimeoutMillis: 5000, Topics: []kmsg.DeleteRecordsRequestTopic{topic}}
	return errorText(call[*kmsg.DeleteRecordsResponse](s.cluster, 2, req).Topics[0].Partitions[0].ErrorCode, nil)
}

// produce takes a number of records, a producer id, and the words "transactional" or "again". With the word "second" it writes to t-1.
func (s *script) produce(args []string) (text string) {
	options := record.NoProducer(record.None)
	options.ProducerID, options.ProducerEpoch, options.Transactional = number(args[1]), 0, slices.Contains(args, "transactional")
	if slices.Contains(args, "again") {
		s.sequences[options.ProducerID]--
	}
	for range number(args[0]) {
		s.run(10 * time.Millisecond)
		options.BaseSequence, options.BaseTimestamp = s.sequences[options.ProducerID], 1e12+s.world.Now().Millis()
		s.sequences[options.ProducerID]++
		var b record.Builder
		b.Reset(nil, options)
		b.Append(options.BaseTimestamp, nil, make([]byte, 300_000), nil)
		topic := kmsg.ProduceRequestTopic{Topic: "t", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: b.Finish()}}}
		if slices.Contains(args, "second") {
			topic.Partitions[0].Partition = 1
		}
		req := &kmsg.ProduceRequest{TransactionID: new("x"), Acks: -1, TimeoutMillis: 30000, Topics: []kmsg.ProduceRequestTopic{topic}}
		r := call[*kmsg.ProduceResponse](s.cluster, 9, req).Topics[0].Partitions[0]
		s.timestamps[r.BaseOffset] = options.BaseTimestamp
		text = cmp.Or(errorText(r.ErrorCode, nil), fmt.Sprint("up to offset ", r.BaseOffset))
	}
	return text
}

func (s *script) abort(args []string) string {
	marker := kmsg.WriteTxnMarkersRequestMarker{ProducerID: number(args[0])}
	marker.Topics = []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: "t", Partitions: []int32{0}}}
	req := &kmsg.WriteTxnMarkersRequest{Markers: []kmsg.WriteTxnMarkersRequestMarker{marker}}
	return errorText(call[*kmsg.WriteTxnMarkersResponse](s.cluster, 1, req).Markers[0].Topics[0].Partitions[0].ErrorCode, nil)
}

// fetch reads with read_committed, and shows each batch as offset/producer. A second argument is fetch.min.bytes.
func (s *script) fetch(args []string) string {
	part, req := kmsg.NewFetchRequestTopicPartition(), kmsg.NewPtrFetchRequest()
	part.FetchOffset, part.PartitionMaxBytes = number(args[0]), 1<<20
	req.MinBytes, req.MaxWaitMillis, req.IsolationLevel = 1, 100, 1
	if len(args) > 1 {
		req.MinBytes, req.MaxWaitMillis = int32(number(args[1])), 30000
	}
	req.Topics = []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{part}}}
	begun := s.world.Now()
	r := call[*kmsg.FetchResponse](s.cluster, 12, req).Topics[0].Partitions[0]
	var words []string
	for b, rest := record.Split(r.RecordBatches); b != nil; b, rest = record.Split(rest) {
		words = append(words, fmt.Sprintf("%d/%d", b.BaseOffset(), b.ProducerID()))
	}
	for _, a := range r.AbortedTransactions {
		words = append(words, fmt.Sprintf("aborted:%d/%d", a.FirstOffset, a.ProducerID))
	}
	waited := s.world.Now().Sub(begun).Round(100 * time.Millisecond)
	if len(args) > 1 {
		words = append(words, fmt.Sprint("after ", waited))
	}
	return cmp.Or(errorText(r.ErrorCode, nil), strings.Join(words, " "), fmt.Sprint("nothing after ", waited))
}

func (s *script) listOffset(timestamp int64) string {
	parts := []kmsg.ListOffsetsRequestTopicPartition{{CurrentLeaderEpoch: -1, Timestamp: timestamp}}
	req := &kmsg.ListOffsetsRequest{ReplicaID: -1, TimeoutMillis: 1000}
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: "t", Partitions: parts}}
	r := call[*kmsg.ListOffsetsResponse](s.cluster, 11, req).Topics[0].Partitions[0]
	return cmp.Or(errorText(r.ErrorCode, nil), fmt.Sprintf("%d (epoch %d)", r.Offset, r.LeaderEpoch))
}

func (s *script) offsets([]string) string {
	return fmt.Sprintf("earliest %s, local %s, tiered %s, pending %s", s.listOffset(-2), s.listOffset(-4), s.listOffset(-5), s.listOffset(-6))
}

func (s *script) timeOf(args []string) string { return s.listOffset(s.timestamps[number(args[0])]) }

// state shows each replica as start, local start and end, and then the catalog and the first offset of each object.
func (s *script) state([]string) string {
	var parts, listed []string
	for id := range brokers {
		if p := s.replica(id); p != nil {
			parts = append(parts, fmt.Sprintf("%s %d has %d..%d..%d", p.Role(), id, p.StartOffset(), p.Log().LocalStartOffset(), p.EndOffset()))
		}
		catalog, _ := s.nodes[id].RemoteCatalog(remotelog.PartitionID{Topic: s.topicID})
		for _, segment := range catalog {
			if s.world.Machine(netsim.HostID(id)) != nil {
				listed = append(listed, fmt.Sprintf("%d-%d%s", segment.Base, segment.End, []string{"", ":copying", "", ":deleting"}[segment.State]))
			}
		}
	}
	var stored []int64
	for key := range s.objects {
		stored = append(stored, number(path.Base(key)[:20]))
	}
	slices.Sort(stored)
	return strings.Join(append(parts, fmt.Sprint("catalog ", listed), fmt.Sprint("objects ", stored)), "; ")
}

func (s *script) store(args []string) string {
	switch args[0] {
	case "up":
		s.failure, s.latency = edge.StoreOK, 20*time.Millisecond
	case "down", "silent":
		s.failure, s.isSilent = edge.StoreUnavailable, args[0] == "silent"
	case "latency":
		s.latency = duration(args[1])
	case "flip": // a byte of each object; a negative position counts from the end
		for _, object := range s.objects {
			object[(int(number(args[1]))+len(object))%len(object)] ^= 1
		}
	case "requests":
		defer clear(s.counts)
		return fmt.Sprint(s.counts)
	}
	return ""
}
