package loadtest

import "time"

// Stall is a time in which records waited and none got through.
type Stall struct {
	From   time.Time     `json:"from"`
	Length time.Duration `json:"length"`
}

// Stalls are the longest of one partition.
type Stalls struct {
	Produce Stall `json:"produce"`
	Fetch   Stall `json:"fetch"`
}

// Add keeps the longer of each kind.
func (s *Stalls) Add(other Stalls) {
	if other.Produce.Length > s.Produce.Length {
		s.Produce = other.Produce
	}
	if other.Fetch.Length > s.Fetch.Length {
		s.Fetch = other.Fetch
	}
}

// Wait is a time in which a partition had records waiting and served none, however short, in Unix nanoseconds.
type Wait struct {
	Partition string `json:"partition"`
	From      int64  `json:"from"`
	To        int64  `json:"to"`
}

func longerWait(a, b Wait) Wait {
	if b.To-b.From > a.To-a.From {
		return b
	}
	return a
}

// StallMeter finds the longest stall of one partition, for its producers or for one group. Times are Unix nanoseconds.
type StallMeter struct {
	served            int64 // when a record last got through
	failing, failedAt int64 // the first and the last moment of the failures since
	from, length      int64
	recent            Wait // the longest since takeRecent
}

// failuresJoin is how soon after a failure the next record must be due to belong to the same stall.
const failuresJoin = int64(time.Second)

// Served records that a record which was due at one time got through at another.
func (m *StallMeter) Served(due, now int64) {
	m.wait(due, now)
	m.served, m.failedAt = now, 0
}

// Failed records that a record did not get through.
func (m *StallMeter) Failed(due, now int64) { m.failing, m.failedAt = m.wait(due, now), now }

func (m *StallMeter) wait(due, now int64) (from int64) {
	from = max(due, m.served)
	if m.failedAt != 0 && due <= m.failedAt+failuresJoin {
		from = min(from, m.failing)
	}
	if now-from > m.length {
		m.from, m.length = from, now-from
	}
	m.recent = longerWait(m.recent, Wait{From: from, To: now})
	return from
}

// takeRecent returns the longest wait since the last call.
func (m *StallMeter) takeRecent(partition string) Wait {
	recent := m.recent
	m.recent, recent.Partition = Wait{}, partition
	return recent
}

// Longest returns the longest stall so far.
func (m *StallMeter) Longest() Stall { return Stall{time.Unix(0, m.from), time.Duration(m.length)} }
