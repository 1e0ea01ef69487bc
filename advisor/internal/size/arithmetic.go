package size

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// This file has the arithmetic that chooses the clusters which are worth a simulation. It knows bytes, and no processor time.

// Limit names what sets the number of a cluster's brokers.
type Limit string

// The limits.
const (
	byReplicas       Limit = "replicas" // no fewer brokers can hold the replicas of a partition
	byDiskSpace      Limit = "disk space"
	byDiskThroughput Limit = "disk speed"
	byNetwork        Limit = "network"
	byRebuild        Limit = "rebuild time"
	byPartitions     Limit = "partitions"
	byChoice         Limit = "choice" // fewer brokers might do
	byProcessors     Limit = "processors"
)

// plannedUse is the highest use of a disk or a network that the arithmetic plans. From 85 % on a pass is within the model's error.
// A rebuild takes what is free, and its limit has a margin of its own, so it is planned with rebuildUse.
const plannedUse, rebuildUse = 0.8, 0.95

// need is what the busiest broker of a cluster must have, with the headroom.
type need struct {
	replicas float64
	// held is the data on its disks, also after an outage of the object store.
	held float64
	// The rest is in bytes a second: what the broker appends, sends in the hardest drill, copies while it is rebuilt,
	// reads from its disks in a backfill or after an outage of the object store, and reads from that store in a backfill.
	appended, sent, copied, reread, downloaded float64
}

func (n need) received() float64 { return n.appended + max(n.copied, n.downloaded) }
func (n need) disk() float64     { return n.appended + max(n.copied, n.reread) }

// spread is an amount that some topics put on the busiest broker.
type spread struct{ even, roundedUp, ofOneTopic float64 }

// add adds so many replicas for each broker. Of 10 replicas on 4 brokers, one broker has 3.
func (s *spread) add(replicas, each float64) {
	whole := math.Ceil(replicas)
	s.even += each * replicas
	s.roundedUp, s.ofOneTopic = max(s.roundedUp, each*(whole-replicas)), max(s.ofOneTopic, each*whole)
}

func (s *spread) most() float64 { return s.even + s.roundedUp }

// needOf returns the need of each of so many brokers, if the load and the data are multiplied by a factor.
func (d *demand) needOf(brokers int, factor float64) (n need) {
	const backfillSpeed = 1.25 // a group that reads its inflow and no more never catches up
	d = d.on(brokers)
	count := float64(brokers)
	var held, copied, appended spread
	var busiestPartition, uploaded float64
	for _, t := range d.scenario.Topics {
		partitions, replicas := float64(t.Partitions), float64(t.Partitions*t.ReplicationFactor)/count
		n.replicas += replicas
		held.add(replicas, max(float64(d.retained[t.Name]), capacity.TierOf(d.scenario, &t).InOutage)/partitions)
		if t.Settings.Uploads() {
			uploaded += d.written[t.Name]
		}
		appended.add(replicas, d.written[t.Name]/partitions)
		if t.ReplicationFactor > 1 {
			copied.add(replicas, float64(d.retained[t.Name])/partitions)
		}
		busiestPartition = max(busiestPartition, d.written[t.Name]/partitions)
	}
	n.held, n.appended = factor*held.most(), factor*appended.most()
	n.copied = factor * max(copied.even, copied.ofOneTopic) / capacity.SafeRebuildSeconds(d.rebuildMax)
	n.reread = factor * backfillSpeed * max(min(d.Read, d.Written), uploaded) / count
	n.downloaded = factor * backfillSpeed * min(d.Read, uploaded) / count

	lost := count / float64(len(d.zones))
	if len(d.zones) == 1 {
		lost = 1
	}
	survivors, leaders := max(count-lost, 1), cmp.Or(d.Written, 1)/cmp.Or(busiestPartition, 1)/count
	withoutZone := d.Read + uploaded + max(0, d.Stored*survivors/count-d.Written)
	n.sent = factor * withoutZone / count * min(count, afterFailover(leaders, lost/survivors))
	// A broker that is rebuilt leads nothing. Its peers take over, and also send it its old records.
	const peersMax = 4
	peers, healthy := min(survivors, peersMax, math.Ceil(n.replicas)), d.Read+uploaded+d.Stored-d.Written
	n.sent = max(n.sent, factor*healthy/count*min(count, afterFailover(leaders, 1/peers))+n.copied/peers)
	return n
}

// afterFailover is the factor by which the busiest broker has more leaders than the mean had, if each broker inherits a share
// of that mean. The placement is random, so the busiest broker is taken to be one and a half standard deviations above the others.
func afterFailover(leaders, share float64) float64 {
	const deviations, rounding = 1.5, 1e-6
	own, mean := math.Ceil(leaders-rounding), leaders*share
	return (own + min(own, mean+deviations*math.Sqrt(mean*(1-share)))) / leaders
}

// shortage is a need beside what a machine can have.
type shortage struct {
	limit Limit
	// format takes the two amounts.
	format      string
	needed, has float64
}

// ratio is above 1 if the machine has too little.
func (s shortage) ratio() float64 { return s.needed / s.has }

func (s shortage) text() string {
	if s.limit == byPartitions {
		return fmt.Sprintf(s.format, plural.Number(int64(math.Ceil(s.needed))), plural.Number(int64(s.has)))
	}
	return fmt.Sprintf(s.format, bytesText(s.needed), bytesText(s.has))
}

// worstShortage returns the need that is nearest to the most that a machine can have, or furthest beyond it.
func worstShortage(service *price.Service, m *price.Machine, n need) shortage {
	var space, bandwidth float64
	if m.Disks != nil {
		space, bandwidth = float64(m.Disks.Count)*float64(m.Disks.Capacity), float64(m.Disks.Count)*float64(m.Disks.Bandwidth)
	} else {
		space, bandwidth = float64(service.Volume.CapacityMax), float64(service.Volume.BandwidthLimit(m))
	}
	network, disk := plannedUse*float64(m.Network)/8, plannedUse*bandwidth
	inRebuild := rebuildUse * min(float64(m.Network)/8, bandwidth)
	all := []shortage{
		{byDiskSpace, "hold %s, and has at most %s", n.held, space},
		{byNetwork, "send %s/s, and its network safely moves %s/s", n.sent, network},
		{byNetwork, "receive %s/s, and its network safely moves %s/s", n.appended + n.downloaded, network},
		{byDiskThroughput, "write and read %s/s, and its disks safely move %s/s", n.appended + n.reread, disk},
		{byRebuild, "copy %s/s to be rebuilt within --max-rebuild, and safely copies %s/s", n.appended + n.copied, inRebuild},
	}
	if m.ReplicasMax > 0 {
		all = append(all, shortage{byPartitions, "have %s replicas, and is meant for %s", n.replicas, float64(m.ReplicasMax)})
	}
	return slices.MaxFunc(all, func(a, b shortage) int { return cmp.Compare(a.ratio(), b.ratio()) })
}

// traffic estimates the bytes a second between zones at the peak.
func (d *demand) traffic() *capacity.CrossZone {
	zones := float64(len(d.zones))
	far := *d.scenario
	if hasSelector(&far) {
		far.Workload.Consumers = lists.Filter(far.Workload.Consumers, func(c spec.Consumer) bool { return !c.Racks })
	}
	traffic := &capacity.CrossZone{Clients: (d.Written + capacity.LoadOf(&far).Read) * (zones - 1) / zones}
	for _, t := range d.scenario.Topics {
		replicas := float64(t.ReplicationFactor)
		traffic.Replication += d.written[t.Name] * (replicas - math.Ceil(replicas/zones))
	}
	return traffic
}

// explainNoCandidate names the limit on the brokers, and what the most capable cluster within that limit lacks.
func (z *sizer) explainNoCandidate(d *demand) error {
	d = cmp.Or(d.tiered, d)
	most, rule := z.brokersMax()
	brokers := most / len(d.zones) * len(d.zones)
	if brokers < d.brokersMin() {
		return fmt.Errorf("the replicas and zones need %d brokers, but %s", d.brokersMin(), rule)
	}
	n := d.needOf(brokers, z.factor)
	closest := slices.MinFunc(z.machines, func(a, b *price.Machine) int {
		return cmp.Compare(worstShortage(z.service, a, n).ratio(), worstShortage(z.service, b, n).ratio())
	})
	worst := worstShortage(z.service, closest, n)
	cure := fmt.Sprintf("The load needs about %d brokers: divide it among %.0f clusters",
		roundUp(int(math.Ceil(float64(brokers)*worst.ratio())), len(d.zones)), math.Ceil(worst.ratio()))
	if n.replicas <= 1 {
		rule, cure = "more brokers would be idle", "Add partitions"
	}
	if z.averageShare() == 1 {
		cure += ", state the mean load"
	}
	retention := "retention"
	if capacity.HasUploads(d.scenario) {
		retention = "local retention of tiered storage"
	} else if z.NoTiering && z.whyNoTiering() == "" {
		cure += ", leave out --no-tiering"
	}
	if worst.limit == byDiskSpace {
		cure += fmt.Sprintf(", lower the %s by at least %.0f%%", retention, min(math.Ceil(100-100/worst.ratio()), 99))
	} else if worst.limit == byRebuild {
		cure += ", lower the " + retention + ", raise --max-rebuild"
	}
	return fmt.Errorf("no listed machine of %s carries this load with %s headroom, because %s. "+
		"Even among %d brokers of %s, one would have to %s. The peak is %s/s. %s, "+
		"try another --service, or list larger machines with --prices FILE",
		z.service.Title, percentText(z.factor-1), rule, brokers, closest.Name, worst.text(), bytesText(d.Written), cure)
}
