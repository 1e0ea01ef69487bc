package size

import (
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// Assumed returns a phrase on each value that the load leaves open. The values are those of the scenario that runs,
// which the user may have changed. hasFiles says that files have described the cluster.
func (l Load) Assumed(s *spec.Scenario, hasFiles bool) (phrases []string) {
	add := func(applies bool, format string, args ...any) {
		if applies {
			phrases = append(phrases, fmt.Sprintf(format, args...))
		}
	}
	w, zones := &s.Workload, len(s.Cluster.BrokersByZone())
	if len(w.Producers) == 0 || len(s.Topics) == 0 {
		return nil
	}
	producer, topic := &w.Producers[0], &s.Topics[0]
	add(l.RecordBytes == 0 && l.Bytes*l.Records == 0, "records of %s (--record-size)", bytesText(float64(producer.MessageSize)))
	isFlat := w.Average == nil || *w.Average == 1e6
	add(isFlat && l.AverageShare+l.AverageBytes+l.AverageRecords == 0, "the peak lasts all day (--average)")
	add(!hasFiles && l.Zones == 0, "%s (--zones)", plural.Of(zones, "zone"))
	add(!hasFiles && s.Cluster.Brokers.TLS, "TLS")
	add(!hasFiles && zones == 2, "controllers that survive the loss of either zone")
	add(l.Groups == nil, "%s (--groups)", plural.Of(len(w.Consumers), "consumer group"))
	retention := float64(topic.Settings.RetentionMillis) / 1000
	add(l.Retention == 0 && retention > 0, "a retention of %s (--retention)", capacity.DurationText(retention))
	local := capacity.DurationText(float64(topic.Settings.LocalRetention().Millis) / 1000)
	add(l.LocalRetention == 0 && topic.Settings.Uploads(), "tiered topics that keep %s on the brokers (--local-retention)", local)
	brokersLimit := s.Cluster.Brokers.Settings.TopicDefaults.RetentionBytes
	add(brokersLimit >= 0 && topic.Settings.RetentionBytes < 0,
		"topics with retention.bytes=-1, because your brokers' default keeps only %s of a partition", bytesText(float64(brokersLimit)))
	add(l.ReplicationFactor == 0, "%s (--replication-factor)", plural.Of(topic.ReplicationFactor, "replica"))
	add(topic.ReplicationFactor > 1 && topic.Settings.MinInsyncReplicas == 1,
		"min.insync.replicas=1, which keeps writes going after one failure, but lets a second one lose acknowledged records")
	add(l.Partitions == 0, "%s or more (--partitions)", plural.Of(topic.Partitions, "partition"))
	var settings []string
	for _, kv := range producer.Config {
		settings = append(settings, kv.Name+"="+kv.Value)
	}
	if len(w.Consumers) > 0 {
		settings = append(settings, "and "+plural.Of(w.Consumers[0].Count, "consumer")+" in each group")
	}
	add(true, "%s with %s (--set)", plural.Of(producer.Count, "producer"), strings.Join(settings, ", "))
	return phrases
}
