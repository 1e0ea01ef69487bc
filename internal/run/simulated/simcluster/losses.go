package simcluster

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Loss is the acknowledged records of a partition that one election lost for good.
type Loss struct {
	Partition   lin.Partition
	Records     int64
	FirstOffset int64
	Acked       history.Span // from the first acknowledgement to the last
	AckedBy     int32        // the broker that gave the first; -1 if it is unknown
	Election    verdict.Election
}

// Losses lists what the newest leaders do not have.
func (c *Cluster) Losses() (list []Loss) {
	for t := range c.predictor.parts {
		for i := range c.predictor.parts[t] {
			list = c.predictor.parts[t][i].appendLosses(list, history.At(t, i))
		}
	}
	return list
}

func (p *predicted) appendLosses(list []Loss, at lin.Partition) []Loss {
	first := len(list)
	for _, b := range p.missing {
		e := p.lostBy(&b)
		k := slices.IndexFunc(list[first:], func(l Loss) bool { return l.Election.Epoch == e.epoch })
		if k < 0 {
			l := Loss{Partition: at, FirstOffset: b.base, Acked: history.Span{From: b.at, To: b.at}, AckedBy: -1,
				Election: verdict.Election{Leader: e.leader, Epoch: e.epoch, LogEnd: e.begin, At: e.at}}
			if by := slices.IndexFunc(p.epochs, func(e epochBegin) bool { return e.epoch == b.epoch }); by >= 0 {
				l.AckedBy = p.epochs[by].leader
			}
			k, list = len(list)-first, append(list, l)
		}
		l := &list[first+k]
		l.Records, l.FirstOffset = l.Records+int64(b.count), min(l.FirstOffset, b.base)
		l.Acked = history.Span{From: min(l.Acked.From, b.at), To: max(l.Acked.To, b.at)}
	}
	if len(list) > first {
		list[first].Records += p.more
	}
	return list
}

// lostBy returns the first election whose leader lacked a missing batch: its log was too short, or had another batch there.
func (p *predicted) lostBy(b *ackedBatch) epochBegin {
	for i, e := range p.epochs {
		if then := (predicted{epochs: p.epochs[:i+1]}); !then.holds(b, true) {
			return e
		}
	}
	return p.epochs[len(p.epochs)-1]
}

// MinISR is a topic's current min.insync.replicas.
func (c *Cluster) MinISR(topic string) int { return c.minISROf(topic) }

// Machine is the hardware and the settings of a controller or broker.
func (h *Host) Machine() *spec.Machine { return h.machine }
