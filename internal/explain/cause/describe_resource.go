package cause

import (
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

// saturated completes the description of a resource with who used it.
func (x *explainer) saturated(p *recorder.Part, d description) description {
	d.sentence += x.usersText(p.Wait)
	return d
}

func (x *explainer) describeSlowDisk(p *recorder.Part) description {
	name := x.name(p.Node)
	f := x.faultOn(p.Node, 0, p.To, plan.With(spec.DelaysDisk))
	if f == nil {
		return say(reports.CauseDiskSaturated, "slow disk of "+name, nil, "Every operation on the disk of %s was delayed", name)
	}
	s := x.faultSetting(f, "latency", int64(f.Event.Latency()), int64(f.Event.Latency()/100), duration)
	return x.saturated(p, say(reports.CauseDiskSaturated, "slow disk of "+name, s,
		"Every operation on the disk of %s took %s longer than usual, starting at %s",
		name, quantity.LengthText(f.Event.Latency()), clockText(f.From)))
}

// slowWrite is the write_latency above which the time of an append is the disk's, and not that of the broker's thread.
const slowWrite = 200 * time.Microsecond

func (x *explainer) describeDiskLatency(p *recorder.Part) description {
	disks := &x.Plan.Disks
	if p.Node != recorder.NoHost {
		disks = &x.machine(p.Node).Disks
	}
	name := x.nameOr(p.Node, "the brokers")
	if p.Reason == recorder.DiskSync {
		s := x.diskSetting(p.Node, "sync_latency", int64(disks.SyncLatency), int64(disks.SyncLatency/10), duration, func(o *spec.DiskOverride) bool { return o.SyncLatency != nil })
		return say(reports.CauseDiskSaturated, "fsync on "+name, s, "Writes waited for the disk of %s to sync", name)
	}
	if disks.WriteLatency <= slowWrite {
		return x.describeBrokerWork(p)
	}
	s := x.diskSetting(p.Node, "write_latency", int64(disks.WriteLatency), int64(disks.WriteLatency/10), duration, func(o *spec.DiskOverride) bool { return o.WriteLatency != nil })
	return say(reports.CauseDiskSaturated, "log write on "+name, s,
		"Produce requests waited for %s to write the records to the log", name)
}

// diskLimit is the setting that limited a disk: a fault's, or the lower of its bandwidth and what its IOPS can move.
func (x *explainer) diskLimit(p *recorder.Part) *reports.Setting {
	disks, machine := &x.machine(p.Node).Disks, &x.machine(p.Node).Size
	f := x.faultOn(p.Node, p.From, p.To, plan.With(spec.ThrottlesDisk))
	const operationBytes = 256 << 10
	switch {
	case f != nil && spec.As[spec.DiskFault](f.Event.Action).IOPS > 0 && (p.Reason == recorder.DiskOperations || f.Event.Bandwidth() == 0):
		return x.faultSetting(f, "iops", spec.As[spec.DiskFault](f.Event.Action).IOPS, 10*spec.As[spec.DiskFault](f.Event.Action).IOPS, integer)
	case f != nil:
		return x.faultSetting(f, "bandwidth", int64(f.Event.Bandwidth()), 10*int64(f.Event.Bandwidth()), bandwidth)
	case disks.IOPS > 0 && (p.Reason == recorder.DiskOperations || disks.IOPS*operationBytes < int64(disks.Bandwidth)):
		if disks.IOPS == machine.IOPS {
			return x.largerMachine(p.Node)
		}
		return x.diskSetting(p.Node, "iops", disks.IOPS, 10*disks.IOPS, integer, func(o *spec.DiskOverride) bool { return o.IOPS != nil })
	case machine.DiskBandwidth > 0 && disks.Bandwidth == machine.DiskBandwidth:
		return x.largerMachine(p.Node)
	}
	return x.diskSetting(p.Node, "bandwidth", int64(disks.Bandwidth), 10*int64(disks.Bandwidth), size, func(o *spec.DiskOverride) bool { return o.Bandwidth != nil })
}

func (x *explainer) describeBusyDisk(p *recorder.Part) description {
	name, s := x.name(p.Node), x.diskLimit(p)
	busy := fmt.Sprintf("was %.0f%% busy", 100*x.Recording.Hosts[p.Node].Usage.Disk.Mean(p.Span))
	switch p.Reason {
	case recorder.DiskDirty:
		return x.saturated(p, say(reports.CauseDiskSaturated, "saturated disk of "+name, s,
			"The disk of %s could not write as fast as data arrived, so from %s on the page cache was full and writes waited", name, clockText(p.From)))
	case recorder.DiskCold:
		return x.describeColdReads(p, say(reports.CauseDiskSaturated, "reads from the disk of "+name, s,
			"The disk of %s %s with reads that missed the page cache, and each such read blocks a network thread", name, busy))
	}
	return x.saturated(p, say(reports.CauseDiskSaturated, "saturated disk of "+name, s,
		"Calls of fsync queued for the disk of %s, which %s", name, busy))
}

// describeColdReads opens with the consumer whose reads load a disk, and hints at a quota unless it is the one that waits.
func (x *explainer) describeColdReads(p *recorder.Part, d description) description {
	reader := x.largestClient(p.Wait)
	c := x.consumer(reader)
	if c == nil || c == x.consumer(p.Client) {
		return x.saturated(p, d)
	}
	d.sentence = fmt.Sprintf("Consumer %s read old records, which are not in the page cache. %s", c.Name, d.sentence)
	if s := x.newQuota(reader); s != nil {
		d.setting = s
	}
	return d
}

func (x *explainer) describeProcessor(p *recorder.Part) description {
	name := x.name(p.Node)
	if f := x.stressOn(p); f != nil {
		keys := spec.As[spec.Stress](f.Event.Action)
		return x.saturated(p, say(reports.CauseProcessorSaturated, "processor of "+name,
			x.faultSetting(f, "cpu", int64(keys.CPU), max(int64(keys.CPU)/2, 10_000), percent),
			"Requests queued for the processor of %s, because other processes took %s of its CPU time from %s on",
			name, percent(int64(keys.CPU)), clockText(f.From)))
	}
	s, what := x.processorLimit(p)
	d := say(reports.CauseProcessorSaturated, "processor of "+name, s, "Requests queued for the processor of %s, which kept %s %.0f%% busy",
		name, what, 100*x.Recording.Hosts[p.Node].Usage.Processor.Mean(p.Span))
	return x.saturated(p, d)
}

// processorLimit returns the setting that limited a node's processor, and what was busy.
func (x *explainer) processorLimit(p *recorder.Part) (_ *reports.Setting, what string) {
	m, u := x.machine(p.Node), &x.Recording.Hosts[p.Node].Usage
	if x.Hosts[p.Node].Role != simcluster.RoleBroker {
		return nil, "its thread"
	}
	cores, network, io := u.Cores.Mean(p.Span), u.NetworkThreads.Mean(p.Span), u.IOThreads.Mean(p.Span)
	moreThreads := func(name string, threads int64) *reports.Setting {
		return x.brokerSetting(p.Node, name, threads, min(4*threads, m.Cores))
	}
	var s *reports.Setting
	switch {
	case network > max(cores, io):
		s, what = moreThreads("num.network.threads", m.Settings.NetworkThreads),
			"the busiest of its "+plural.Of(m.Settings.NetworkThreads, "network thread")
	case io > cores:
		s, what = moreThreads("num.io.threads", m.Settings.IOThreads), "its "+plural.Of(m.Settings.IOThreads, "I/O thread")
	case m.Cores == m.Size.Cores:
		s, what = x.largerMachine(p.Node), "its "+plural.Of(m.Cores, "core")
	default:
		at := x.machineAddress(p.Node, allBrokers, func(o *spec.Override) bool { return o.Cores != 0 }).At("cores")
		s, what = newSetting(at, m.Cores, min(4*m.Cores, spec.CoresMax), integer), "its "+plural.Of(m.Cores, "core")
	}
	if m.CPUSpeed < usualSpeed { // a slow processor is the first thing to replace
		s = x.fasterProcessor(p.Node, 4)
	}
	return s, what
}

// largerMachine suggests the next two sizes for a broker that has one.
func (x *explainer) largerMachine(id netsim.HostID) *reports.Setting {
	size := &x.machine(id).Size
	at := x.machineAddress(id, allBrokers, func(o *spec.Override) bool { return o.Machine != "" }).At("machine")
	s := choice(at, size.Name)
	larger := size.Larger()
	for _, next := range larger[:min(len(larger), 2)] {
		s.Try = append(s.Try, next.Name)
	}
	return s
}

func (x *explainer) describeInterface(p *recorder.Part) description {
	name, limit, direction, usage := x.name(p.Node), x.Plan.Network.Interface, "inbound", &x.Recording.Hosts[p.Node].Usage.NetworkIn
	if p.Reason == recorder.InterfaceOut {
		direction, usage = "outbound", &x.Recording.Hosts[p.Node].Usage.NetworkOut
	}
	busy := ""
	if x.Hosts[p.Node].Role.IsNode() {
		limit, busy = x.machine(p.Node).Interface, fmt.Sprintf(", which was %.0f%% busy", 100*usage.Mean(p.Span))
	}
	at := x.machineAddress(p.Node, theCluster.At("network"), func(o *spec.Override) bool { return o.Interface != nil }).At("interface")
	s := newSetting(at, int64(limit), 10*int64(limit), bandwidth)
	if x.Hosts[p.Node].Role.IsNode() && limit > 0 && limit == x.machine(p.Node).Size.Interface {
		s = x.largerMachine(p.Node)
	}
	return x.saturated(p, say(reports.CauseLinkSaturated, direction+" network of "+name, s,
		"Traffic queued for the %s side of the network interface of %s%s", direction, name, busy))
}

func (x *explainer) describeLink(p *recorder.Part) description {
	from, to := x.Hosts[p.Node].Zone, x.Hosts[p.Peer].Zone
	label := fmt.Sprintf("link from zone %s to zone %s", from, to)
	if f := x.fault(p.Fault); f != nil {
		return x.saturated(p, say(reports.CauseLinkSaturated, label,
			x.faultSetting(f, "bandwidth", int64(f.Event.Bandwidth()), 10*int64(f.Event.Bandwidth()), bandwidth),
			"Traffic from %s to %s queued for a link whose bandwidth a fault had limited since %s",
			x.name(p.Node), x.name(p.Peer), clockText(f.From)))
	}
	link, at := x.link(p.Node, p.Peer)
	return x.saturated(p,
		say(reports.CauseLinkSaturated, label, newSetting(at.At("bandwidth"), int64(link.Bandwidth), 10*int64(link.Bandwidth), bandwidth),
			"Traffic queued for the %s", label))
}

// describeFlowLimit names the network's limit, or else the limit that an end of the connection has from its machine.
func (x *explainer) describeFlowLimit(p *recorder.Part) description {
	limit := x.Plan.Network.Flow
	for _, id := range []netsim.HostID{p.Node, p.Peer} {
		if limit == 0 && x.Hosts[id].Role.IsNode() {
			limit = x.machine(id).Flow
		}
	}
	s := newSetting(theCluster.At("network").At("flow"), int64(limit), 10*int64(limit), bandwidth)
	return say(reports.CauseLinkSaturated, fmt.Sprintf("limit of one connection between %s and %s", x.name(p.Node), x.name(p.Peer)), s,
		"The connection between %s and %s sent as fast as the network allows a single connection", x.name(p.Node), x.name(p.Peer))
}

// largeBuffer is a socket buffer that limits no connection of a usual cluster.
const largeBuffer = 8 << 20

// describeSocketBuffer names the smaller of the two buffers that carry the data, and raises the other with it.
func (x *explainer) describeSocketBuffer(p *recorder.Part) description {
	type buffer struct {
		bytes   int64
		setting *reports.Setting
	}
	broker := func(id netsim.HostID, name string, bytes int64) buffer {
		return buffer{bytes, x.brokerSetting(id, name, bytes, max(bytes, largeBuffer))}
	}
	client := func(name string, bytes int64) buffer {
		return buffer{bytes, x.clientSetting(p.Node, name, bytes, max(bytes, largeBuffer))}
	}
	server := x.settingsOf(p.Peer)
	ends := [2]buffer{
		broker(p.Node, "replica.socket.receive.buffer.bytes", x.settingsOf(p.Node).ReplicaSocketReceiveBufferBytes),
		broker(p.Peer, "socket.send.buffer.bytes", server.SocketSendBufferBytes),
	}
	if producer := x.producer(p.Node); producer != nil {
		ends = [2]buffer{client("send.buffer.bytes", producer.Settings.SendBufferBytes), broker(p.Peer, "socket.receive.buffer.bytes", server.SocketReceiveBufferBytes)}
	} else if consumer := x.consumer(p.Node); consumer != nil {
		ends[0] = client("receive.buffer.bytes", consumer.Settings.ReceiveBufferBytes)
	}
	if ends[0].bytes <= 0 || ends[1].bytes > 0 && ends[1].bytes < ends[0].bytes { // -1 leaves the size to the kernel
		ends[0], ends[1] = ends[1], ends[0]
	}
	d := say(reports.CauseSocketBuffer, fmt.Sprintf("socket buffer between %s and %s", x.name(p.Node), x.name(p.Peer)), ends[0].setting,
		"The connection between %s and %s could carry only one socket buffer of data in each round trip", x.name(p.Node), x.name(p.Peer))
	if ends[1].bytes > 0 && len(ends[1].setting.Try) > 0 {
		d.with = []reports.Setting{*ends[1].setting}
	}
	return d
}

func (x *explainer) describePacketLoss(p *recorder.Part) description {
	link, at := x.link(p.Node, p.Peer)
	s := newSetting(at.At("loss"), int64(link.Loss), 0, percent)
	if f := x.fault(p.Fault); f != nil && spec.As[spec.LinkFault](f.Event.Action).Loss > 0 {
		loss := int64(spec.As[spec.LinkFault](f.Event.Action).Loss)
		s = x.faultSetting(f, "loss", loss, max(loss/100, 1), percent)
	} else if f != nil {
		s = nil
	}
	return say(reports.CauseNetworkFault, "packet loss", s, "Packets between %s and %s were lost, and TCP had to send them again", x.name(p.Node), x.name(p.Peer))
}

// describeStuckConnection describes a connection that carries nothing although the network works.
func (x *explainer) describeStuckConnection(p *recorder.Part) description {
	label, what := "TCP retransmission back-off", "After packets had been lost, TCP was still backing off on the connection from %s to %s"
	if p.Reason == recorder.DeadConnection {
		label, what = "dead connection", "The connection from %s to %s had been dropped silently"
	}
	if c := x.consumer(p.Node); c != nil && p.Via&recorder.ViaCoordinator != 0 && p.Length() > millis(c.Settings.RequestTimeoutMillis)+2*time.Second {
		s := x.lower(p.Node, "max.poll.interval.ms", 1000)
		return say(reports.CauseClientTimeout, label, s, what+", with a JoinGroup request in flight", x.name(p.Node), x.name(p.Peer))
	}
	if s := x.lower(p.Node, "request.timeout.ms", 3000); s != nil {
		d := say(reports.CauseClientTimeout, label, s, what, x.name(p.Node), x.name(p.Peer))
		if p.Reason == recorder.DeadConnection {
			x.addIdleTimeout(&d, p.Node)
		}
		return d
	}
	property, timeout := x.settingsOf(p.Node).FollowerTimeout()
	s := x.brokerSetting(p.Node, property, timeout, shorter(timeout, p.Length(), 2*x.settingsOf(p.Node).ReplicaFetchWaitMaxMillis))
	return say(reports.CauseNetworkFault, label, s, what, x.name(p.Node), x.name(p.Peer))
}

// addIdleTimeout names the network's idle timeout and its cure, if a client keeps its idle connections for that long.
func (x *explainer) addIdleTimeout(d *description, id netsim.HostID) {
	idle, kept := x.Plan.Network.IdleTimeout, x.common(id).ConnectionsMaxIdleMillis
	if idle > 0 && (kept < 0 || millis(kept) >= idle) {
		d.setting = x.clientSetting(id, "connections.max.idle.ms", kept, idle.Milliseconds()/2)
		d.sentence += fmt.Sprintf(" The network drops connections that are idle for %s.", quantity.LengthText(idle))
	}
}

func (x *explainer) describeCut(p *recorder.Part) description {
	f, from, to := x.fault(p.Fault), x.name(p.Node), x.name(p.Peer)
	if p.Node == x.AdminHost {
		from = "The administrator"
	}
	when := ""
	if f != nil {
		if when = " from " + clockText(f.From) + " on"; f.To <= x.History.Now() {
			when = fmt.Sprintf(" from %s to %s", clockText(f.From), clockText(f.To))
		}
	}
	if d, found := x.describeBrokerFault(p, f, when); found {
		return d
	}
	if p.Reason == recorder.Held && f != nil {
		keys := spec.As[spec.HoldRPC](f.Event.Action)
		return say(reports.CauseNetworkFault, keys.API+" requests to "+to+" held by the network", nil,
			"The network held the %s requests of %s to %s%s", keys.API, from, to, when)
	}
	return say(reports.CauseNetworkFault, x.name(p.Node)+" cut off from "+to, nil, "%s was cut off from %s%s", from, to, when)
}

func (x *explainer) describeLatency(p *recorder.Part) description {
	const label = "network round trips"
	if f := x.fault(p.Fault); f != nil {
		var s *reports.Setting
		keys := spec.As[spec.LinkFault](f.Event.Action)
		if f.Event.Latency() > 0 && keys.Jitter <= f.Event.Latency()/10 {
			s = x.faultSetting(f, "latency", int64(f.Event.Latency()), int64(f.Event.Latency()/10), duration)
		}
		return say(reports.CauseNetworkLatency, label, s,
			"Requests spent the time in transit, because a fault added %s of network delay each way from %s on",
			quantity.LengthText(max(f.Event.Latency(), keys.Jitter)), clockText(f.From))
	}
	if p.Node == recorder.NoHost {
		return say(reports.CauseNetworkLatency, label, nil, "Requests and responses were in transit on the network")
	}
	link, at := x.link(p.Node, p.Peer)
	var s *reports.Setting
	if len(link.Delays) == 0 {
		s = newSetting(at.At("latency"), int64(link.Latency), int64(link.Latency/10), duration)
	}
	return say(reports.CauseNetworkLatency, label, s,
		"Requests and responses were in transit on the network, mostly between %s and %s", x.name(p.Node), x.name(p.Peer))
}

func (x *explainer) describeDNS(p *recorder.Part) description {
	if x.Hosts[p.Node].Role == simcluster.RoleController {
		return say(reports.CauseNetworkFault, "DNS lookups of the controllers", nil,
			"The controllers could not elect a leader, because %s could not resolve the names of the other controllers: "+
				"its DNS lookups got no response", x.name(p.Node))
	}
	return say(reports.CauseNetworkFault, "DNS lookups of "+x.name(p.Node), nil, "The DNS lookups of %s got no response", x.name(p.Node))
}
