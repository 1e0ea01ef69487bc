package size

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// Load is a load as people state it. Only one of Bytes and Records is required. A zero field is assumed.
type Load struct {
	// Bytes and Records are what producers write in a second at the peak. Bytes are those that reach the brokers.
	Bytes, Records float64
	// AverageBytes, AverageRecords or AverageShare is the mean over a day.
	AverageBytes, AverageRecords, AverageShare float64
	RecordBytes                                int64
	// Groups is the number of consumer groups, each of which reads everything. It may be nil.
	Groups    *int
	Retention time.Duration
	// LocalRetention is what the brokers keep, if the cluster is tiered today.
	LocalRetention time.Duration
	// Partitions is that of all topics together.
	Partitions, ReplicationFactor, Zones int
}

// The bounds of a Load.
const (
	recordBytesMin, recordBytesMax = 32, 1_000_000
	recordsMin                     = 1.0 / 3600
	bytesMax, groupsMax            = 1e12, 100
	partitionsMax, zonesMax        = 10_000, 6
)

// What a load is assumed to have. Clients and partitions carry so many bytes a second that they are not the limit.
const (
	assumedRecordBytes, assumedRetention = 1000, 7 * 24 * time.Hour
	bytesPerClient, bytesPerPartition    = 30e6, 5e6
	recordsPerClient                     = 300e3
	// partitionStep divides evenly among 3, 6, 9, 12 and 18 brokers.
	partitionStep     = 36
	usualLingerMillis = 10
	// From largeBatchesFrom bytes a second on, producers are taken to have room for all that they collect in linger.ms.
	usualBatchBytes, largeBatchBytes, largeBatchesFrom = 128 << 10, 512 << 10, 300e6
)

// statement completes a Load.
type statement struct{ Load }

// Scenario returns a scenario with the load, and a phrase on each value that it assumes. The load replaces the topics and the clients
// of the scenario base. Without a base, the scenario has a small cluster that stands in for a new one.
func (l Load) Scenario(base []byte, file string) (text []byte, assumed []string, err error) {
	st := statement{Load: l}
	if err := st.completeRate(); err != nil {
		return nil, nil, err
	}
	if err := st.checkBounds(); err != nil {
		return nil, nil, err
	}
	hasFiles := base != nil
	if !hasFiles {
		base = st.newCluster()
	} else if l.Zones > 0 {
		if base, err = withZones(base, file, l.Zones); err != nil {
			return nil, nil, err
		}
	}
	s, err := spec.Load(base, file)
	if err != nil {
		return nil, nil, err
	}
	if err := st.completeTopic(s); err != nil {
		return nil, nil, err
	}
	if text, err = spec.Apply(base, file, st.settings(s)); err != nil {
		return nil, nil, err
	}
	if s, err = spec.Load(text, file); err != nil {
		return nil, nil, err
	}
	return text, l.Assumed(s, hasFiles), nil
}

// withZones replaces the zones that an import has guessed.
func withZones(base []byte, file string, zones int) ([]byte, error) {
	s, err := spec.Load(base, file)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(s.Guessed, importer.SubjectZones) {
		if len(s.Cluster.BrokersByZone()) == zones {
			return base, nil
		}
		return nil, errors.New("the files decide the zones; leave out --zones, or the files")
	}
	brokers := len(brokersOf(s))
	var l changeList
	for _, key := range []string{"brokers.nodes", "brokers.per_zone", "controllers.nodes", "controllers.per_zone"} {
		l.set("cluster."+key, removed)
	}
	l.set("cluster.zones", strconv.Itoa(zones))
	l.set("cluster.brokers.count", strconv.Itoa(brokers))
	l.set("cluster.controllers.count", strconv.Itoa(len(s.Cluster.Nodes())-brokers))
	l.set("timeline", removed)
	l.set("expect", removed)
	l.set("guessed", removed)
	if others := lists.Without(s.Guessed, []string{importer.SubjectZones}); len(others) > 0 {
		l.set("guessed", "["+strings.Join(others, ", ")+"]")
	}
	return spec.Apply(base, file, settingsOf(l))
}

func (st *statement) completeRate() error {
	switch {
	case st.Bytes <= 0 && st.Records <= 0:
		return errors.New("the load needs a rate above zero, such as --write 50MB/s or --write 20000/s")
	case st.RecordBytes == 0 && st.Bytes > 0 && st.Records > 0:
		st.RecordBytes = int64(math.Round(st.Bytes / st.Records))
	case st.RecordBytes == 0:
		st.RecordBytes = assumedRecordBytes
	}
	if st.RecordBytes < recordBytesMin || st.RecordBytes > recordBytesMax {
		return errors.New("--record-size must be from 32B to 1MB")
	}
	st.Records = cmp.Or(st.Records, st.Bytes/float64(st.RecordBytes))
	st.Bytes = st.Records * float64(st.RecordBytes)
	st.AverageShare = cmp.Or(st.AverageShare, st.AverageBytes/st.Bytes, st.AverageRecords/st.Records)
	if st.AverageShare == 0 {
		st.AverageShare = 1
	}
	return nil
}

func (st *statement) checkBounds() error {
	switch {
	case st.Records < recordsMin:
		return errors.New("--write is less than one record an hour. Write bytes with a prefix, such as 50GB/day, and records such as 1bn/day")
	case st.Bytes > bytesMax:
		return errors.New("--write must be at most 1TB/s")
	case st.AverageShare > 1 || st.AverageShare < 0.001:
		return errors.New("--average must be from a thousandth of --write up to --write, which is the peak")
	case st.Groups != nil && (*st.Groups < 0 || *st.Groups > groupsMax):
		return fmt.Errorf("--groups must be from 0 to %d", groupsMax)
	case st.Retention != 0 && (st.Retention < time.Minute || st.Retention > 10*365*24*time.Hour):
		return errors.New("--retention must be from 1m to ten years, such as 3d")
	case st.Partitions < 0 || st.Partitions > partitionsMax:
		return fmt.Errorf("--partitions must be from 1 to %d. For more, divide the partitions and --write by the same number, "+
			"and multiply the brokers and the bill by that number. The result then leaves out the controllers' limits", partitionsMax)
	case st.ReplicationFactor < 0 || st.ReplicationFactor > zonesMax:
		return fmt.Errorf("--replication-factor must be from 1 to %d", zonesMax)
	case st.Zones < 0 || st.Zones > zonesMax:
		return fmt.Errorf("--zones must be from 1 to %d", zonesMax)
	}
	return nil
}

// newCluster has a managed quorum if it has two zones, because no other quorum survives the loss of either.
func (st *statement) newCluster() []byte {
	if st.Zones == 0 {
		st.Zones = 3
	}
	replicas := cmp.Or(st.ReplicationFactor, st.usualFactor())
	manager := ""
	if st.Zones == 2 {
		manager = "\n  managed_by: msk"
	}
	return fmt.Appendf(nil, `name: stated-load
duration: 2m
cluster:%s
  zones: %d
  controllers: 3
  brokers: { per_zone: %d, tls: true, config: { offsets.topic.replication.factor: %d } }
topics:
  events: { partitions: 1, replication.factor: 1 }
workload:
  producers:
    - { name: app, topic: events, rate: 1/s }
`, manager, st.Zones, roundUp(max(replicas, 2), st.Zones)/st.Zones, max(replicas, 2))
}

// usualFactor is MSK's default, and Kafka's advice in one zone.
func (st *statement) usualFactor() int {
	if st.Zones == 2 {
		return 2
	}
	return 3
}

func (st *statement) completeTopic(s *spec.Scenario) error {
	brokers := len(brokersOf(s))
	st.Zones = len(s.Cluster.BrokersByZone())
	if st.Groups == nil {
		st.Groups = new(1)
	}
	if st.Retention == 0 {
		st.Retention = assumedRetention
	}
	if st.ReplicationFactor == 0 {
		st.ReplicationFactor = min(st.usualFactor(), brokers)
	}
	if st.ReplicationFactor > brokers {
		return fmt.Errorf("--replication-factor is %d, and the files have %s", st.ReplicationFactor, plural.Of(brokers, "broker"))
	}
	if st.Partitions == 0 {
		st.Partitions = min(roundUp(int(math.Ceil(st.Bytes/bytesPerPartition)), partitionStep), partitionsMax)
	}
	return nil
}

// minInSync is the usual 2, unless the loss of a zone leaves fewer replicas.
func (st *statement) minInSync() int64 {
	return max(1, min(2, replicasLeft(int64(st.ReplicationFactor), st.Zones)))
}

// clients returns enough producers, and members of each group, that no assumed client is the limit. A member reads whole partitions,
// so the member with the most partitions decides.
func (st *statement) clients() (producers, members int) {
	const clientsMax = 1000
	needed := max(st.Bytes/bytesPerClient, st.Records/recordsPerClient)
	producers = min(roundUp(int(math.Ceil(needed)), st.Zones), clientsMax)
	partitionsEach := max(1, math.Floor(float64(st.Partitions)/needed))
	members = int(math.Ceil(float64(st.Partitions) / partitionsEach))
	return producers, min(max(members, producers), st.Partitions, clientsMax)
}

func (st *statement) settings(s *spec.Scenario) []yamltree.Setting {
	clients, members := st.clients()
	batchBytes := usualBatchBytes
	if st.Bytes >= largeBatchesFrom {
		batchBytes = largeBatchBytes
	}
	var consumers []string
	for g := 1; g <= *st.Groups; g++ {
		entry := fmt.Sprintf("{ name: group-%d, group: group-%[1]d, count: %d, topic: events }", g, members)
		consumers = append(consumers, entry)
	}
	buffer := ampleBuffer(int64(st.Partitions), int64(batchBytes))
	rate := capacity.RateOf(60 * st.Records)
	workload := fmt.Sprintf("{ average: %.4f%%, producers: [{ name: app, count: %d, topic: events, rate: %d/%.0fs, message_size: %dB, "+
		"config: { acks: all, linger.ms: %d, batch.size: %d, buffer.memory: %d } }]",
		100*st.AverageShare, clients, rate.Count, rate.Per.Seconds(), st.RecordBytes, usualLingerMillis, batchBytes, buffer)
	if len(consumers) > 0 {
		workload += ", consumers: [" + strings.Join(consumers, ", ") + "]"
	}
	var l changeList
	l.removeIf(len(s.Timeline) > 0, "timeline")
	l.set("expect", removed)
	l.set("defaults", removed)
	// No default of the brokers may keep less than the stated retention.
	l.set("topics", fmt.Sprintf("{ events: { partitions: %d, replication.factor: %d, "+
		"config: { min.insync.replicas: %d, retention.ms: %d, retention.bytes: -1, cleanup.policy: delete%s } } }",
		st.Partitions, st.ReplicationFactor, st.minInSync(), st.Retention.Milliseconds(), st.tieredProperties(s)))
	l.removeIf(s.Cluster.Tiered && s.Cluster.HasObjectStore(), "cluster.tiered") // no topic is unknown any more
	l.set("workload", workload+" }")
	ofCluster := []string{importer.SubjectBrokers, importer.SubjectZones, importer.SubjectRacks}
	l.set("guessed", removed)
	if guessed := lists.Filter(s.Guessed, func(subject string) bool { return slices.Contains(ofCluster, subject) }); len(guessed) > 0 {
		l.set("guessed", "["+strings.Join(guessed, ", ")+"]")
	}
	return settingsOf(l)
}

func settingsOf(changes []reports.Change) (settings []yamltree.Setting) {
	for _, c := range changes {
		settings = append(settings, yamltree.Setting(c))
	}
	return settings
}
