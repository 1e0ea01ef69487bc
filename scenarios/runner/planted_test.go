package runner_test

import (
	"flag"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/swarm"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

var (
	plantedFrom = flag.Int("planted-from", 0, "the first seed of TestPlantedHarmNeverPasses")
	plantedRuns = flag.Int("planted-runs", 0, "how many scenarios TestPlantedHarmNeverPasses draws")
)

// Goal: harm fails a run by default, on every release and with any settings, and the result names the record. Method: run a random
// scenario that accepts no harm, and continue the history of one partition with the events of a loss, a duplicate, a reordering or a skip.
func TestPlantedHarmNeverPasses(t *testing.T) {
	kinds := []reports.HarmKind{reports.HarmLost, reports.HarmDuplicated, reports.HarmReordered, reports.HarmSkipped}
	runs, planted := max(*plantedRuns, testtier.Pick(t, 4, 24)), 0
	for seed := *plantedFrom; seed < *plantedFrom+runs; seed++ {
		s, kind := rapid.Custom(swarm.Draw).Example(seed), kinds[seed%len(kinds)]
		s.Expect = spec.Expect{Loss: "none", Stuck: s.Expect.Stuck}
		var victim *reports.Place
		res, err := runner.RunPlanted(s, func(c *simcluster.Cluster) { victim = plant(c, kind) })
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if victim == nil {
			continue
		}
		planted++
		namesVictim := func(harm reports.Harm) bool {
			isHere := func(p reports.Place) bool {
				return p.Partition == victim.Partition && (p.Offset < 0 || p.Offset <= victim.Offset && victim.Offset < p.Offset+p.Records)
			}
			return harm.Kind == kind && !harm.Accepted && (slices.ContainsFunc(harm.Places, isHere) || harm.Records > history.PlacesMax)
		}
		if res.Verdict != reports.Fail || !slices.ContainsFunc(res.Harms, namesVictim) {
			t.Errorf("seed %d: %s with %+v %s: %q, %+v", seed, res.Verdict, *victim, kind, res.ReasonTexts(), res.Harms)
		}
		if kind != reports.HarmSkipped && res.Linearizability.Status != reports.CheckViolated {
			t.Errorf("seed %d: %s, with a record %s", seed, res.Linearizability.Status, kind)
		}
	}
	t.Logf("%d of %d scenarios got their harm", planted, runs)
	if 2*planted < runs {
		t.Errorf("only %d of %d scenarios had a partition for their harm", planted, runs)
	}
}

// planter continues the history of a partition that the final read has read to its end.
type planter struct {
	*history.History
	at      lin.Partition
	end     int64
	auditor int32
	acks    int64 // of the partition's producer
	batches uint64
}

// plant adds a harm to the first partition that can take it, and returns the harmed record; nil if there is no such partition.
func plant(c *simcluster.Cluster, kind reports.HarmKind) *reports.Place {
	h := c.History
	for _, producer := range c.Plan.Workload.Producers {
		for t, topic := range h.Topics {
			at := history.At(t, 0)
			if producer.Topic != topic.Name || topic.Deleted > 0 || !h.Checkers.Log.Current().IsDrained(at) {
				continue
			}
			p := planter{History: h, at: at, end: c.FinalRead.Partitions[t][0].Position, auditor: c.FinalRead.Auditor}
			p.acks = int64(producer.Settings.Acks)
			if topic.Compacted {
				p.auditor++
			}
			if offset := p.plant(kind); offset >= 0 {
				return &reports.Place{Partition: h.Name(at), Offset: offset}
			}
		}
	}
	return nil
}

// plant returns the offset of the harmed record, or -1.
func (p *planter) plant(kind reports.HarmKind) int64 {
	if kind == reports.HarmSkipped && !slices.ContainsFunc(p.Groups, p.isReading) {
		return -1
	}
	first := p.end
	switch kind {
	case reports.HarmLost:
		p.ack(p.send(), first)
		return first
	case reports.HarmDuplicated:
		b := p.send()
		p.ack(b, first+1)
		p.readBack(b, b)
		return first + bit(p.acks != -1) // the place that the checker learns of last
	case reports.HarmReordered:
		earlier, later := p.send(), p.send()
		p.ack(later, first)
		p.ack(earlier, first+1)
		p.readBack(later, earlier)
		return first + 1
	}
	b := p.send()
	p.ack(b, first)
	p.readBack(b)
	p.Appended(p.at, first+1)
	p.LogStarts(p.at, first+1, lin.RetentionReason)
	return first
}

func bit(isSet bool) int64 {
	if isSet {
		return 1
	}
	return 0
}

// isReading reports whether a group still runs, and has received records of the partition. A share group cannot tell a deleted
// record from a compacted one.
func (p *planter) isReading(g *history.Group) bool {
	if !g.Subscribed[p.at.Topic] || g.Presence.Over(p.Now()) || g.Share && p.Topics[p.at.Topic].Compacted {
		return false
	}
	return g.Partition(p.at).Frontier > 0
}

// plantedProducer is a number that no producer of a scenario has.
const plantedProducer = 1 << 20

func (p *planter) send() *history.Batch {
	p.batches++
	id := lin.NewBatchID(plantedProducer, p.batches)
	b := &history.Batch{
		Partition: p.at, ID: id, Count: 1, AcksAll: p.acks == -1, ProducerID: -1, Due: []history.Due{{At: p.Now(), Count: 1}},
		Keys: []lin.Keyed{{Key: int64(id)}},
	}
	p.Queued(p.at, p.Now())
	p.Sent(b)
	return b
}

func (p *planter) ack(b *history.Batch, offset int64) {
	if p.acks == 0 {
		offset = -1
	}
	p.Acked(b, history.Ack{Reported: offset, Base: offset})
}

// readBack lets the final read find some batches behind the old end.
func (p *planter) readBack(batches ...*history.Batch) {
	p.HighWatermark(p.auditor, p.at, p.end+int64(len(batches)), -1)
	for _, b := range batches {
		p.Delivered(&history.Delivery{
			Reader: p.auditor, Partition: p.at, Offset: p.end, Count: 1, Batch: b.ID, ProducerID: -1, Due: b.Due, Fetched: p.Now(),
			FinalRead: true, Keys: b.Keys,
		})
		p.end++
	}
	p.Checkers.Log.Current().Drained(p.auditor, p.at, p.end, p.Event())
}
