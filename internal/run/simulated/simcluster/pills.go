package simcluster

import (
	"slices"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Pill is a record that no consumer can deserialize: the first that a consumer reaches at or above From.
type Pill struct {
	Partition lin.Partition
	From      int64
	Work      time.Duration // if it is not 0, the record can be read, and takes so long
	Reached   bool
	offset    int64 // once it is reached
}

// Pills are the poison pills of a run.
type Pills []*Pill

// unreadable reports whether the record that a consumer has reached is a poison pill.
func (p *Pills) unreadable(tp client.TopicPartition, offset int64) bool {
	for _, pill := range *p {
		if pill.Partition == at(tp) && !pill.Reached && offset >= pill.From {
			pill.Reached, pill.offset = true, offset
		}
	}
	return p.At(at(tp), offset)
}

// At reports whether a consumer has found a poison pill at an offset.
func (p *Pills) At(in lin.Partition, offset int64) bool {
	return slices.ContainsFunc(*p, func(pill *Pill) bool { return pill.isAt(in, offset) && pill.Work == 0 })
}

func (p *Pill) isAt(in lin.Partition, offset int64) bool {
	return p.Partition == in && p.Reached && p.offset == offset
}

func (p *Pills) extraWork(tp client.TopicPartition, offset int64) (work time.Duration) {
	for _, pill := range *p {
		if pill.isAt(at(tp), offset) {
			work += pill.Work
		}
	}
	return work
}
