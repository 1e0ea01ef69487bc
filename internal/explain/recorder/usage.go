package recorder

import (
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// Usage is how busy the resources of a node were. A series is empty if its resource has no limit.
type Usage struct {
	Disk, DiskSpace, NetworkIn, NetworkOut, Processor Series
	// Processor is the busiest of these.
	Cores, NetworkThreads, IOThreads Series
	// DiskDemand counts writes when they enter the page cache, and can exceed 1. CacheFill is the share of the page cache
	// that is written in a second.
	DiskDemand, CacheFill Series

	devices     []deviceUsage
	networkPool counter
	threads     []counter // of each network thread
	written     int64
	at          clock.Instant
}

// pointsMax bounds a series: when it is reached, neighbours are merged.
const pointsMax = 400

// Series is a share over time, from the scenario's start on.
type Series struct {
	Step   time.Duration
	Shares []float32
	until  time.Duration // the end of what has been recorded
	counter
}

// add records a share for a span of time.
func (s *Series) add(span history.Span, share float64) {
	s.Step = max(s.Step, time.Second)
	from, to := span.From.Sub(history.Origin), span.To.Sub(history.Origin)
	for s.until = to; to > pointsMax*s.Step; {
		for i, v := range s.Shares {
			if s.Shares[i] = 0; i%2 == 0 {
				s.Shares[i/2] = v / 2
			} else {
				s.Shares[i/2] += v / 2
			}
		}
		s.Shares, s.Step = s.Shares[:(len(s.Shares)+1)/2], 2*s.Step
	}
	for from < to {
		i := int(from / s.Step)
		for len(s.Shares) <= i {
			s.Shares = append(s.Shares, 0)
		}
		end := min(to, time.Duration(i+1)*s.Step)
		s.Shares[i] += float32(max(share, 0) * float64(end-from) / float64(s.Step))
		from = end
	}
}

// counter is a resource's busy time at the last sample.
type counter struct{ busy time.Duration }

// share returns the part of a span by which the busy time has grown. What exceeds the span is carried over.
func (c *counter) share(span history.Span, busy time.Duration) float64 {
	if span.Length() == 0 {
		c.busy = busy
		return 0
	}
	grown := min(max(busy-c.busy, 0), span.Length())
	c.busy = max(c.busy+grown, busy-stepMax)
	return float64(grown) / float64(span.Length())
}

// addBusy records the growth of a counter of busy time, and returns its share.
func (s *Series) addBusy(span history.Span, busy time.Duration) float64 {
	share := s.share(span, busy)
	if span.Length() > 0 {
		s.add(span, share)
	}
	return share
}

// Peak is the highest mean share in any stretch of a span, or the mean of a span that is shorter. It counts the steps whose
// middle lies in the span, or else the step in which the span's middle lies.
func (s *Series) Peak(span history.Span, stretch time.Duration) (peak float64) {
	shares := s.Complete()
	if len(shares) == 0 {
		return 0
	}
	from, to := span.From.Sub(history.Origin), span.To.Sub(history.Origin)
	first, end := int((from+s.Step/2)/s.Step), min(int((to+s.Step/2)/s.Step), len(shares))
	if first >= end {
		return float64(shares[min(int((from+to)/2/s.Step), len(shares)-1)])
	}
	width := min(max(int(stretch/s.Step), 1), end-first)
	for i := first; i+width <= end; i++ {
		sum := 0.0
		for _, v := range shares[i : i+width] {
			sum += float64(v)
		}
		peak = max(peak, sum/float64(width))
	}
	return peak
}

// addProcessor takes the busy time of each network thread. The busiest counts, because no connection can move to another thread.
func (u *Usage) addProcessor(span history.Span, p sim.Processor, threads []time.Duration) {
	cores := u.Cores.addBusy(span, p.Busy)
	network := u.networkPool.share(span, p.NetworkBusy)
	u.threads = append(u.threads, make([]counter, len(threads)-len(u.threads))...)
	for i, busy := range threads {
		network = max(network, u.threads[i].share(span, busy))
	}
	u.NetworkThreads.add(span, network)
	io := u.IOThreads.addBusy(span, p.IOBusy)
	u.Processor.add(span, max(cores, network, io))
}

// deviceUsage is Usage.Disk and Usage.DiskDemand for one of a node's disks.
type deviceUsage struct{ busy, demand Series }

// addDisk records the busiest of a node's disks in each step.
func (u *Usage) addDisk(span history.Span, d *disk.Disk, pageCache float64) {
	if u.devices == nil {
		u.devices = make([]deviceUsage, d.Devices())
	}
	seconds, written := span.Length().Seconds(), int64(0)
	for i := range u.devices {
		v, load := &u.devices[i], d.DeviceLoad(u.at, i)
		if v.busy.addBusy(span, load.Busy); seconds > 0 {
			v.demand.add(span, (load.Demand-v.demand.busy).Seconds()/seconds)
		}
		v.demand.busy, written = load.Demand, written+load.Written
	}
	u.Disk, u.DiskDemand = u.devices[0].busy, u.devices[0].demand
	for _, v := range u.devices[1:] {
		u.Disk, u.DiskDemand = u.Disk.atLeast(v.busy), u.DiskDemand.atLeast(v.demand)
	}
	if seconds > 0 {
		u.CacheFill.add(span, float64(written-u.written)/pageCache/seconds)
	}
	u.written = written
}

// atLeast returns the higher share in each step of two series that have recorded the same spans.
func (s *Series) atLeast(other Series) Series {
	other.Shares = slices.Clone(other.Shares)
	for i, share := range s.Shares {
		other.Shares[i] = max(other.Shares[i], share)
	}
	return other
}

// Complete returns the shares of the steps that have been recorded to their end.
func (s *Series) Complete() []float32 {
	return s.Shares[:min(len(s.Shares), int(s.until/max(s.Step, 1)))]
}

// Mean is the mean share within a span.
func (s *Series) Mean(span history.Span) float64 {
	if len(s.Shares) == 0 {
		return 0
	}
	last := min(max(int((span.To.Sub(history.Origin)-1)/s.Step), 0), len(s.Shares)-1)
	first, sum := min(max(int(span.From.Sub(history.Origin)/s.Step), 0), last), 0.0
	for _, v := range s.Shares[first : last+1] {
		sum += float64(v)
	}
	return sum / float64(last+1-first)
}

func (r *Recorder) sampleUsage(now clock.Instant) {
	w := r.cluster.World
	for _, nodes := range [][]netsim.HostID{r.cluster.Controllers, r.cluster.Brokers} {
		for _, id := range nodes {
			u, d := &r.Hosts[id].Usage, w.Disk(id)
			span := history.Span{From: max(u.at, history.Origin), To: now}
			u.at = now
			disks := &r.cluster.Hosts[id].Machine().Disks
			u.addDisk(span, d, float64(disks.PageCache))
			u.addProcessor(span, w.Processor(now, id), w.NetworkThreadsBusy(id))
			if disks.Capacity > 0 {
				u.DiskSpace.add(span, min(float64(d.FullestBytes())/float64(d.Capacity()), 1))
			}
			if in, out := w.Network().Interface(id); in >= 0 && out >= 0 {
				u.NetworkIn.addBusy(span, w.Network().BusyTime(now, in))
				u.NetworkOut.addBusy(span, w.Network().BusyTime(now, out))
			}
		}
	}
}

// Users says who used the resources that were waited for.
type Users map[Resource]*Shares

// Resource is a disk, a processor or a pipe.
type Resource struct {
	Kind  Reason // DiskBandwidth for writes, DiskCold for reads, ProcessorBusy, or LinkFull for every pipe
	Node  netsim.HostID
	Pipe  netsim.PipeID
	Fault int32
}

// ResourceOf returns the resource that a wait is about.
func ResourceOf(w Wait) (Resource, bool) {
	switch w.Reason {
	case DiskBandwidth, DiskOperations, DiskDirty:
		return Resource{Kind: DiskBandwidth, Node: w.Node}, true
	case DiskCold, ProcessorBusy:
		return Resource{Kind: w.Reason, Node: w.Node}, true
	case InterfaceIn, InterfaceOut, LinkFull:
		return Resource{Kind: LinkFull, Pipe: w.Pipe, Fault: w.Fault}, true
	}
	return Resource{}, false
}

// Shares is the amount of a resource that each user took. Only their ratios have a meaning.
type Shares struct {
	Amounts map[User]int64
	at      clock.Instant    // of the last look
	written map[string]int64 // by topic, at that time
}

// User is a topic, or traffic between two hosts. A client stands for all of its entry in the workload.
type User struct {
	Topic    string
	From, To netsim.HostID
	IsStore  bool // the user is tiered storage instead
}

// usersMax bounds the users of one resource; blameEvery is how often they are looked at.
const (
	usersMax     = 256
	blameEvery   = 500 * time.Millisecond
	framesBlamed = 64
)

func (u Users) of(resource Resource) *Shares {
	if u[resource] == nil {
		u[resource] = &Shares{Amounts: map[User]int64{}}
	}
	return u[resource]
}

func (s *Shares) add(u User, amount int64) {
	if _, known := s.Amounts[u]; amount > 0 && (known || len(s.Amounts) < usersMax) {
		s.Amounts[u] += amount
	}
}

// traffic names the user behind a pair of hosts.
func (r *Recorder) traffic(from, to netsim.HostID) User {
	first := func(id netsim.HostID) netsim.HostID { return id - netsim.HostID(r.cluster.Hosts[id].Index) }
	return User{From: first(from), To: first(to)}
}

// blame looks at who uses the resource that a wait is about.
func (r *Recorder) blame(w Wait) {
	resource, is := ResourceOf(w)
	if !is || resource.Kind == DiskCold { // noteRead sees every read
		return
	}
	s, now, world := r.Users.of(resource), r.sampler.step.To, r.cluster.World
	if s.at != 0 && now.Sub(s.at) < blameEvery {
		return
	}
	s.at = now
	switch resource.Kind {
	case LinkFull:
		r.blameStore(s, w)
		r.sampler.scans += world.Network().QueuedIn(now, w.Pipe, func(p netsim.Pair, bytes int64) { s.add(r.traffic(p.From, p.To), bytes) })
	case ProcessorBusy:
		meter := spec.MeterOf(r.cluster.Hosts[w.Node].Machine())
		world.WaitingFrames(w.Node, framesBlamed, func(c edge.ConnID, bytes int) {
			if peer, open := world.Network().Peer(w.Node, c); open {
				s.add(r.traffic(peer, w.Node), int64(meter.Exchange(true).Total()+meter.Bytes(int64(bytes), 0, 0).Total()))
			}
		})
	default:
		r.blameWriters(s, w.Node)
	}
}

// blameWriters adds what a broker has appended of each topic since the last look.
func (r *Recorder) blameWriters(s *Shares, id netsim.HostID) {
	node := r.Hosts[id].process
	if node == nil || node.Partitions() == nil {
		return
	}
	written := map[string]int64{}
	for _, p := range node.Partitions().Partitions() {
		written[p.Key().Topic] += int64(p.Traffic().BytesIn + p.Traffic().ReplicaBytesIn)
		r.sampler.scans += 4
	}
	last := ""
	for _, p := range node.Partitions().Partitions() { // which are in the order of their topics
		if topic := p.Key().Topic; topic != last {
			s.add(User{Topic: topic}, written[topic]-s.written[topic])
			last = topic
		}
	}
	s.written = written
}

// noteRead counts the bytes that a request makes a broker read from its disk.
func (r *Recorder) noteRead(id netsim.HostID, conn edge.ConnID, ops []edge.DiskOp) {
	peer, open := r.cluster.World.Network().Peer(id, conn)
	if !open || r.cluster.Hosts[peer].Role.IsTool() {
		return
	}
	for i := range ops {
		if ops[i].Kind == edge.OpRead {
			r.Users.of(Resource{Kind: DiskCold, Node: id}).add(r.traffic(id, peer), ops[i].Length)
		}
	}
}

// noteFrame counts a frame that has crossed zones.
func (r *Recorder) noteFrame(id netsim.HostID, ev *edge.Event) {
	peer, open := r.cluster.World.Network().Peer(id, ev.Conn)
	if !open {
		return
	}
	to, from := &r.cluster.Hosts[id], &r.cluster.Hosts[peer]
	if to.Zone == from.Zone || to.Role.IsTool() || from.Role.IsTool() {
		return
	}
	if !from.Role.IsNode() {
		id = peer
	}
	r.CrossZone[id] += int64(ev.Frame.Len())
}

// FullDisk is what a disk held when it refused a write.
type FullDisk struct {
	At clock.Instant
	// Topic takes the most space. Its largest replica has ReplicaBytes, of which ActiveBytes are in the newest segment.
	Topic                                 string
	TopicBytes, ReplicaBytes, ActiveBytes int64
	// Backlog is that of the largest replica's partition, if the topic is tiered.
	Backlog UploadBacklog
}

func (r *Recorder) noteFullDisk(now clock.Instant, id netsim.HostID) {
	if r.Hosts[id].FullDisk != nil {
		return
	}
	type size struct{ all, active int64 }
	d, replicas, topics := r.cluster.World.Disk(id), map[string]size{}, map[string]FullDisk{}
	full := FullDisk{}
	d.Walk(func(f disk.FileInfo) { // in the order of paths, so the newest segment comes last
		volume, name := edge.SplitVolume(f.Path)
		if d.Devices() > 1 && !d.DeviceLoad(now, volume).Full {
			return
		}
		directory, _, nested := strings.Cut(name, "/")
		dash := strings.LastIndexByte(directory, '-')
		if !nested || dash < 0 || !strings.HasSuffix(f.Path, ".log") {
			return
		}
		replica, t := size{replicas[directory].all + f.Size, f.Size}, topics[directory[:dash]]
		if t.Topic, t.TopicBytes = directory[:dash], t.TopicBytes+f.Size; replica.all >= t.ReplicaBytes {
			t.ReplicaBytes, t.ActiveBytes = replica.all, replica.active
			t.Backlog = r.backlogOf(now, directory)
		}
		if replicas[directory], topics[t.Topic] = replica, t; t.TopicBytes >= full.TopicBytes {
			full = t
		}
	})
	full.At = now
	r.Hosts[id].FullDisk = &full
}

// CountCrossZone makes the recorder fill CrossZone, although no threshold needs it. Call it after Start.
func (r *Recorder) CountCrossZone() { r.CrossZone = make([]int64, len(r.Hosts)) }
