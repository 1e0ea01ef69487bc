package journal

import (
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// progress is the little that the driver needs to know while the run goes on.
type progress struct {
	acked    int64
	ackedEnd map[lin.Partition]int64
	logStart map[lin.Partition]int64
	next     map[readerPartition]int64 // behind what a reader has last received; a truncation takes it back
	reset    map[GroupPartition]int64  // by an operator
}

// GroupPartition is a partition as one group reads it.
type GroupPartition struct {
	Group     string
	Partition lin.Partition
}

func newProgress() progress {
	return progress{
		ackedEnd: map[lin.Partition]int64{}, logStart: map[lin.Partition]int64{},
		next: map[readerPartition]int64{}, reset: map[GroupPartition]int64{},
	}
}

func (x *progress) observe(e *entry) {
	switch p := e.Record.Partition; {
	case e.Kind == acked:
		x.acked++
		x.ackedEnd[p] = max(x.ackedEnd[p], e.Offset+1)
	case e.Kind == appended:
		x.ackedEnd[p] = max(x.ackedEnd[p], e.Offset)
	case e.Kind == logStart:
		x.logStart[p] = e.Offset
	case e.Kind == skipped:
		x.next[readerPartition{e.Reader, p}] = e.Offset
	case e.Kind.isRead():
		x.next[readerPartition{e.Reader, p}] = e.Offset + 1
	}
}

// AckedRecords is how many records have been acknowledged.
func (j *Journal) AckedRecords() int64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.progress.acked
}

// Behind is how many acknowledged records a partition has among some offsets. Their end is that of the log, which may
// lie before what was acknowledged if records were lost.
func (j *Journal) Behind(p lin.Partition, in history.Offsets) int64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return max(0, min(in.To, j.progress.ackedEnd[p])-max(in.From, j.progress.logStart[p]))
}

// Reached is how far a group has come in a partition.
func (j *Journal) Reached(group string, p lin.Partition) int64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	reached := j.progress.reset[GroupPartition{group, p}]
	for _, r := range j.readers {
		if r.group == group {
			reached = max(reached, j.progress.next[readerPartition{r.number, p}])
		}
	}
	return reached
}
