package spec

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// PoisonPill is the fault poison_pill.
type PoisonPill struct {
	Partition      string        `key:"partition" need:"yes" doc:"topic/partition."`
	ProcessingTime time.Duration `key:"processing_time" min:"1us" max:"1h" doc:"the record can be read, but takes this long each time that it is delivered."`
}

func init() {
	defineVerb(&PoisonPill{}, Verb{
		Name:    "poison_pill",
		Odds:    Odds{Scopes: Unrestricted, Weight: 2},
		Example: "{ at: 10s, fault: poison_pill, partition: orders/1 }",
		doc: "The next record of a partition cannot be deserialized. Each group stalls there until its application skips it " +
			"(on_poison_pill) or an operator resets its offsets (reset_offsets). For share groups use reject instead.",
	})
}

func (*PoisonPill) traits(*Event) Trait { return SkipsRecords }

func (p *PoisonPill) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	if err := l.knownPartition(s, p.Partition, path+"/partition"); err != nil {
		return err
	}
	if !s.canPoison(topicOf(p.Partition)) {
		return l.Refuse(path+"/partition", "no consumer would reach this record: the topic needs a producer, and a consumer that is not in a share group")
	}
	return nil
}

func (s *Scenario) canPoison(topic string) bool {
	return s.written(topic) && s.readBy(topic, func(c *Consumer) bool { return !c.Share })
}

// Poisons reports whether a consumer reads a partition that gets a poison pill.
func (s *Scenario) Poisons(c *Consumer) bool {
	for _, p := range eventsOf[*PoisonPill](s) {
		if !c.Share && slices.Contains(c.Topics, topicOf(p.Partition)) {
			return true
		}
	}
	return false
}

// draw makes every consumer skip the record. One that crashes would do so until the end.
func (p *PoisonPill) draw(g *Generator, _ *Event) bool {
	s := g.Scenario
	at := slices.IndexFunc(s.Topics, func(t Topic) bool { return s.canPoison(t.Name) })
	if at < 0 {
		return false
	}
	p.Partition = g.partition(&s.Topics[at])
	if g.chance("slow record", 25) {
		p.ProcessingTime = 500 * time.Millisecond
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; !c.Share {
			c.OnPoisonPill = "skip"
		}
	}
	return true
}

func (p *PoisonPill) likelyHits(f *forecast, _ *Event) bool {
	topic := topicOf(p.Partition)
	isWritten := slices.ContainsFunc(f.Workload.Producers, func(p Producer) bool { return p.Topic == topic && f.sends(&p) })
	staysToRead := func(c *Consumer) bool { return !c.Share && c.StopAt == 0 && (f.polls(c) || f.FromTheStart(c)) }
	return f.carriesLoad() && isWritten && f.readBy(topic, staysToRead)
}
