package recorder

import (
	"math/bits"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
)

// rowsMax bounds the rows of a profile. Half of them are reserved for waits of old records.
const rowsMax = 1 << 14

// Profile adds up the samples of a run by who waited for what, and by how old the records were. It explains latency
// and lag, which need not come from a stall.
type Profile struct {
	Rows         []Row
	index        map[RowKey]int32
	perPartition bool // a threshold is about single partitions
}

// RowKey says who waited for what.
type RowKey struct {
	Wait
	Fetch bool  // a group waited; otherwise a producer
	Entry int32 // the group's number, or the producer's index in workload.producers; -1 for a consumer that copies
	// Partition.Index is -1 unless a threshold is about single partitions. Both are -1 for a blocked application.
	Partition lin.Partition
	Due       phase.Wait  // where the wait of the record counts so far
	Now       phase.Phase // when it waited
}

// Row is the time spent in one wait.
type Row struct {
	RowKey
	// Oldest is the sample with the oldest record.
	Oldest struct {
		Age       time.Duration
		At        clock.Instant
		Client    netsim.HostID
		Partition lin.Partition
	}
	// Span is the series of consecutive samples that the oldest belongs to.
	Span    history.Span
	current history.Span
	seconds [ageBuckets]float32
	samples [ageBuckets]uint16
}

// Ages are counted in powers of two of ageUnit.
const (
	ageUnit    = 125 * time.Microsecond
	ageBuckets = 28
)

func bucketOf(age time.Duration) int {
	return min(bits.Len64(uint64(max(age, 0)/ageUnit)), ageBuckets-1)
}

func newProfile(s *plan.Cluster) Profile {
	p := Profile{index: map[RowKey]int32{}}
	for _, name := range []string{"produce_latency", "e2e_latency"} {
		p.perPartition = p.perPartition || metric.Asserted(s, name, "per_partition")
	}
	return p
}

func (p *Profile) add(key RowKey, step history.Span, s sample) {
	at, age := key.Partition, step.To.Sub(s.due)
	if !p.perPartition {
		key.Partition.Index = -1
	}
	if key.Reason.Routine() && age < longWait && len(p.Rows) >= rowsMax/4 {
		key.Node, key.Peer = NoHost, NoHost // a large cluster has too many pairs
	}
	i, found := p.index[key]
	if !found {
		if len(p.Rows) >= rowsMax || len(p.Rows) >= rowsMax/2 && age < longWait {
			return
		}
		i, p.Rows = int32(len(p.Rows)), append(p.Rows, Row{RowKey: key})
		p.index[key] = i
	}
	row, bucket := &p.Rows[i], bucketOf(age)
	row.seconds[bucket] += float32(step.Length().Seconds())
	row.samples[bucket] = max(row.samples[bucket], row.samples[bucket]+1) // it saturates
	if !found || step.From.Sub(row.current.To) > stepMax {
		row.current.From = max(step.From, s.due)
	}
	row.current.To = step.To
	if o := &row.Oldest; !found || age > o.Age {
		o.Age, o.At, o.Client, o.Partition, row.Span = age, step.To, s.client, at, row.current
	} else if row.Span.From == row.current.From {
		row.Span = row.current
	}
}

// Between returns the time and the number of the samples whose records were about as old as a range of ages.
func (r *Row) Between(least, most time.Duration) (waited time.Duration, samples int) {
	for i := bucketOf(least); i <= bucketOf(most); i++ {
		waited, samples = waited+time.Duration(float64(r.seconds[i])*float64(time.Second)), samples+int(r.samples[i])
	}
	return waited, samples
}
