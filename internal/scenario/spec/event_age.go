package spec

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// EventAge is by how much the timestamp of a record in a topic can be older than the record's send.
func (s *Scenario) EventAge(t *Topic) (most time.Duration) {
	if t.Settings.MessageTimestampType != config.CreateTime {
		return 0 // the leader replaces the producer's timestamp
	}
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.EventAge > 0 && p.Writes(t.Name) {
			most = max(most, p.EventAge)
		}
	}
	return most
}

// mostEventAge is the largest EventAge of any topic.
func (s *Scenario) mostEventAge() (most time.Duration) {
	for i := range s.Topics {
		most = max(most, s.EventAge(&s.Topics[i]))
	}
	return most
}

// checkEventAge refuses old timestamps on records that are copied. A real copy would keep them, and a simulated copy does not.
func (l *loader) checkEventAge(s *Scenario, p *Producer, path string) *yamltree.Error {
	if p.EventAge == 0 {
		return nil
	}
	if s.Cluster.Name != "" {
		return l.Refuse(path+"/event_age", "event_age is not simulated with several clusters")
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; c.CopyTo != "" && slices.ContainsFunc(c.Topics, p.Writes) {
			return l.Refuse(path+"/event_age", fmt.Sprintf("%s copies these records, and simulated copies do not keep an old event time; "+
				"let a producer with event_age write %s instead", c.Name, c.CopyTo))
		}
	}
	return nil
}
