package size

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// present is today's cluster, after the tuning that it needs.
type present struct {
	*trial
	// untuned is why the cluster does not pass as it is. It is empty if the trial has changed nothing.
	untuned string
	// bare is its trial without the headroom, if it has not passed with the headroom.
	bare *trial
	// host is the machine that stands for a pod's node, or nil.
	host *price.Machine
}

// TodaySettings returns the settings that give a scenario so many brokers of a machine, from the prices or from the known sizes.
func TodaySettings(o Options, brokers int) []yamltree.Setting {
	var l changeList
	l.set("cluster.brokers.per_zone", removed)
	l.set("cluster.brokers.count", strconv.Itoa(brokers))
	for _, service := range o.Prices.Services {
		m := cmp.Or(service.Machine(o.TodaysMachine), service.Machine("kafka."+o.TodaysMachine), service.Machine("ec2."+o.TodaysMachine))
		switch {
		case m == nil, m.Name != o.TodaysMachine && o.Service != "" && !strings.EqualFold(service.Name, o.Service):
			continue
		case m.IsKnown:
			l.set("cluster.brokers.machine", m.Name)
			return settingsOf(l)
		}
		z, c := &sizer{scenario: &spec.Scenario{}, service: &service}, &candidate{Usage: price.Usage{Machine: m}}
		if m.Disks == nil {
			c.Bandwidth = service.Volume.Bandwidth
		}
		z.addMachine(&l, m)
		z.addDisks(&l, c)
		return settingsOf(l)
	}
	l.set("cluster.brokers.machine", o.TodaysMachine)
	return settingsOf(l)
}

// assessToday returns nil if there is no such cluster. If it passes and has a price, it is the cluster to beat.
func (x *search) assessToday() *present {
	if x.IsNew {
		return nil
	}
	p := &present{host: x.hostOfPod()}
	x.stage("today's cluster")
	p.trial = x.withClientCures(func() *trial { return x.tryToday(p) })
	machine := p.scenario.Cluster.Machine(brokersOf(p.scenario)[0])
	if p.passes() && machine.Size.Unknown != "" {
		p.leaveUndecided("The machine " + machine.Size.Name + " does not set " + machine.Size.Unknown + ".")
	}
	if b := p.exhausted(); p.host != nil && b != nil && b != &processors { // what simrun has assumed fails no cluster
		r := p.obstacle()
		r.Status, r.Why = capacity.Undecided, r.Why+" The network and the disks of the pods' nodes are only assumed."
	}
	isOffered := p.candidate != nil && !x.isMigration() && x.service.Machine(p.Machine.Name) != nil
	if p.passes() && isOffered && p.Brokers <= cmp.Or(x.MaxBrokers, p.Brokers) {
		x.today = p.trial
	}
	if r := p.obstacle(); r != nil && (r.Status == capacity.Failed || r.Narrow) && x.factor > 1 {
		p.bare = &trial{scenario: p.scenario, demand: p.demand, rigor: severalSeeds}
		if p.bare.checkSpace(1); p.bare.obstacle() == nil {
			x.runDrills(p.bare, 1)
		}
	}
	return p
}

// tryToday tries the cluster as it is, and then with the settings and the volumes that a candidate would get.
func (x *search) tryToday(p *present) *trial {
	d := new(*x.demand.on(len(brokersOf(x.demand.scenario))))
	if p.host != nil {
		d.scenario = onHost(d.scenario, p.host)
	}
	t := &trial{candidate: x.todaysCandidate(d, p.host), scenario: d.scenario, demand: d, rigor: severalSeeds}
	machine := d.scenario.Cluster.Machine(brokersOf(d.scenario)[0])
	if mskrules.IsExpress(x.todaysMachine()) {
		t.leaveUndecided("Express brokers do not store and replicate as Apache Kafka does, so no drill applies to them.")
		return t
	}
	if machine.Interface == 0 { // an unlimited network would pass any load
		t.leaveUndecided("Its machines are unknown. State them, as with --set cluster.brokers.machine=ec2.m5.large.")
		return t
	}
	if t.checkSpace(x.factor); t.obstacle() == nil {
		x.runDrills(t, x.factor)
	}
	p.untuned = ""
	if t.passes() || t.obstacle().Failure == capacity.Stops {
		return t
	}
	tuned := x.withLargerVolumes(t)
	if t.exhausted() == &processors {
		x.addThreads(&tuned.changes, machine.Cores)
	}
	x.addWidePaths(&tuned.changes, d)
	if tuned = x.tune(tuned); tuned.passes() {
		p.untuned = t.why()
	}
	return tuned
}

// withLargerVolumes returns a new trial of today's brokers. Volumes can get more space and throughput while the brokers run.
func (z *sizer) withLargerVolumes(today *trial) *trial {
	t := &trial{candidate: today.candidate, demand: today.demand, rigor: today.rigor}
	if t.candidate == nil || t.Machine.Disks != nil || today.scenario.Cluster.Disks.Count > 1 {
		return t
	}
	service := z.serviceOf(t.Machine)
	t.candidate = new(*t.candidate)
	if t.need.held > float64(t.Capacity) {
		t.Capacity = max(t.Capacity, volumeFor(service, t.need))
		t.changes.set("cluster.disks.capacity", sizeText(t.Capacity))
	}
	if bandwidth := bandwidthsFor(service, t.Machine, t.need)[0]; bandwidth > t.Bandwidth {
		t.Bandwidth = bandwidth
		t.changes.set(bandwidthPath, sizeText(bandwidth))
	}
	t.cost = z.billOf(t.Usage, t.demand.traffic()).Total
	return t
}

// checkSpace fails a cluster whose disks are smaller than those of a candidate with as many brokers would have to be.
func (t *trial) checkSpace(factor float64) {
	brokers := brokersOf(t.scenario)
	held := t.demand.needOf(len(brokers), factor).held
	for _, n := range brokers {
		own := t.scenario.Cluster.Machine(n).Disks
		space := float64(own.Capacity) * float64(own.Count)
		if space == 0 && t.candidate != nil {
			space = float64(t.Capacity)
		}
		if space > 0 && space < held {
			t.Results = append(t.Results, capacity.Result{
				Drill: capacity.DiskSpace, Title: "retention fills the disks", Status: capacity.Failed, Failure: capacity.DiskFills, Projected: true,
				Why: "A broker must hold " + bytesText(held) + ", and has " + bytesText(space) + ".",
			})
			return
		}
	}
}

// hostOfPod returns the cheapest machine with a volume on which today's pod fits. It returns nil unless the scenario states
// only the cores and the memory.
func (z *sizer) hostOfPod() *price.Machine {
	b := &z.scenario.Cluster.Brokers
	if z.todaysMachine() != "" || b.Cores == 0 || b.Memory == 0 || z.scenario.Cluster.Network.Interface > 0 {
		return nil
	}
	var host *price.Machine
	cost := func(m *price.Machine) float64 { return z.service.Bill(price.Usage{Machine: m, Brokers: 1}).Total }
	for i := range z.service.Machines {
		m := &z.service.Machines[i]
		fits := m.Cores >= b.Cores && m.Memory >= price.Bytes(b.Memory)
		if fits && m.Disks == nil && m.Unknown == "" && (host == nil || cost(m) < cost(host)) {
			host = m
		}
	}
	return host
}

// onHost gives pods the network and the volumes of a machine. They keep their cores and their memory.
func onHost(s *spec.Scenario, host *price.Machine) *spec.Scenario {
	change := reports.Change{Path: "cluster.network.interface", Value: fmt.Sprintf("%dbit", host.Network)}
	if host.IsKnown {
		change = reports.Change{Path: "cluster.brokers.machine", Value: host.Name}
	}
	if hosted, err := withChanges(s, changeList{change}); err == nil {
		return hosted
	}
	return s
}

func (z *sizer) todaysMachine() string {
	return cmp.Or(z.scenario.Cluster.Brokers.Machine, z.TodaysMachine)
}

// todaysCandidate returns nil if the brokers differ from each other, or if no service has a price for their machine.
func (z *sizer) todaysCandidate(d *demand, host *price.Machine) *candidate {
	c, brokers := &d.scenario.Cluster, brokersOf(d.scenario)
	m := cmp.Or(host, z.service.Machine(z.todaysMachine()))
	for i := range z.Prices.Services {
		m = cmp.Or(m, z.Prices.Services[i].Machine(z.todaysMachine()))
	}
	isOtherMachine := func(o spec.Override) bool { return o.Machine != "" || o.Cores > 0 || o.Memory > 0 }
	if m == nil || slices.ContainsFunc(c.Brokers.Overrides, isOtherMachine) {
		return nil
	}
	today := &candidate{Usage: price.Usage{Machine: m, Brokers: len(brokers)}, need: d.needOf(len(brokers), z.factor)}
	today.Store = z.storeUsage(d)
	own := c.Machine(brokers[0]).Disks
	today.Capacity, today.Bandwidth = price.Bytes(own.Count)*price.Bytes(own.Capacity), price.Bytes(c.Disks.Bandwidth)
	if m.Disks != nil {
		today.Bandwidth = price.Bytes(own.Count) * price.Bytes(own.Bandwidth)
	} else if today.Capacity == 0 {
		today.Capacity = volumeFor(z.serviceOf(m), today.need)
	}
	today.cost = z.billOf(today.Usage, d.traffic()).Total
	return today
}

// mayKeepToday reports whether today's cluster is worth a simulation although there is no candidate.
func (x *search) mayKeepToday() bool {
	c := x.todaysCandidate(x.demand, nil)
	return !x.IsNew && c != nil && plannedUse*worstShortage(x.serviceOf(c.Machine), c.Machine, c.need).ratio() <= 1
}
