package size

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// The defaults of Options.
const (
	DefaultHeadroom        = 0.3
	DefaultCompressibility = 0.5
)

// Options say what to search for. Errors name them by the flags of simrun size.
type Options struct {
	Seed   uint64
	Prices *price.List
	// Service names one of the prices' services. If it is empty, today's cluster decides.
	Service string
	// Machines keeps the machines whose names contain one of these words; without a word, all.
	Machines []string
	// Headroom is the share by which the load and the data exceed the scenario's. If it is nil, it is DefaultHeadroom,
	// or the growth within capacity.Horizon if that is more.
	Headroom *float64
	// MaxP99 limits Kafka's produce latency at the peak, also without a zone; 0 is no limit.
	MaxP99 time.Duration
	// MaxBrokers and MaxRebuild limit a cluster's brokers and the time of a rebuild. 0 is the service's limit, and a day.
	MaxBrokers int
	MaxRebuild time.Duration
	// LocalRetention is what the brokers keep of a topic that the search tiers; 0 is 12 hours. NoTiering tiers no further topic.
	LocalRetention time.Duration
	NoTiering      bool
	// TodaysMachine is the name that [TodaySettings] has put into the scenario, or "".
	TodaysMachine string
	// Release is that of today's Kafka as the user's files write it, or "".
	Release string
	// OnlyEstimate simulates nothing. Estimated may be nil, and receives the estimate before a simulation begins.
	OnlyEstimate bool
	Estimated    func(*Estimate)
	// P99Error is the factor by which Kafka's p99 may be above the simulator's.
	P99Error float64
	// Compressibility is the share of a record that compression removes, unless the scenario states it.
	Compressibility float64
	// IsNew says that the scenario's brokers only stand in for a cluster that does not exist yet.
	IsNew bool
	// SpreadsPartitions says that the partitions are only assumed. Each cluster then gets a multiple of its number of brokers.
	SpreadsPartitions bool
	// AssumesClients says that the clients are those that a Load has chosen, which are never a limit.
	AssumesClients bool
	// Exact runs every drill at full size. NoSavings leaves out the savings.
	Exact, NoSavings bool
	// Stage may be nil. It receives a phrase on what is simulated next.
	Stage func(string)
}

// simulator runs the drills. Tests replace it.
type simulator interface {
	// assessSeeds runs the drills with each of some seeds.
	assessSeeds(s *spec.Scenario, o capacity.Options, seeds []uint64) ([]*capacity.Assessment, error)
	roundTripNote(s *spec.Scenario, o capacity.Options, r *capacity.Result) string
	// events counts the work so far.
	events() uint64
	isStopped() bool
}

type labSimulator struct{ *lab.Lab }

func (l labSimulator) assessSeeds(s *spec.Scenario, o capacity.Options, seeds []uint64) ([]*capacity.Assessment, error) {
	all, errs, workers := make([]*capacity.Assessment, len(seeds)), make([]error, len(seeds)), l.Workers()
	for i := range all {
		own := o
		own.Seed = seeds[i]
		workers.Go(func() { all[i], errs[i] = capacity.Assess(l.Lab, s, own) })
	}
	workers.Wait()
	return all, cmp.Or(errs...)
}

func (l labSimulator) roundTripNote(s *spec.Scenario, o capacity.Options, r *capacity.Result) string {
	return capacity.RoundTripNote(l.Lab, s, o, r)
}

func (l labSimulator) events() uint64 {
	const recordsPerEvent, eventsPerReplica = 4, 100 // by their processor time
	_, events := l.Spent()
	return events + l.Records()/recordsPerEvent + l.Replicas()*eventsPerReplica
}

func (l labSimulator) isStopped() bool { return l.Stopped() }

// Find searches for the cheapest cluster for the load of a scenario. It is no error if every simulated cluster fails.
func Find(l *lab.Lab, s *spec.Scenario, o Options) (*Report, error) {
	return find(labSimulator{l}, s, o)
}

// sizer is one question.
type sizer struct {
	Options
	simulator simulator
	// scenario is the user's. The changes of a size are relative to it.
	scenario *spec.Scenario
	service  *price.Service
	machines []*price.Machine
	// factor is 1 plus the headroom.
	factor float64
	// failedDrill has failed last, and failedSeeds has the seed with which each drill has. They are likely to fail the next cluster too.
	failedDrill capacity.Drill
	failedSeeds map[capacity.Drill]uint64
}

func find(sim simulator, s *spec.Scenario, o Options) (*Report, error) {
	z, err := newSizer(sim, s, o)
	if err != nil {
		return nil, err
	}
	if err := capacity.Applies(z.scenario); err != nil {
		return nil, fmt.Errorf("%w, and a size depends on the load. State it with --write 50MB/s, or measure it with --prometheus URL", err)
	}
	x := z.firstSearch()
	estimate := x.estimate()
	if estimate == nil && (o.OnlyEstimate || !x.mayKeepToday()) {
		return nil, z.explainNoCandidate(x.demand)
	}
	if o.OnlyEstimate {
		return x.newReport(estimate, nil), nil
	}
	if estimate != nil && o.Estimated != nil {
		o.Estimated(estimate)
	}
	today := x.assessToday()
	x.run()
	x.tryRoomier()
	r := x.newReport(estimate, today)
	if r.Recommended == nil && o.MaxP99 > 0 && !sim.isStopped() {
		o.MaxP99, o.Estimated, o.NoSavings = 0, nil, true
		if unlimited, err := find(sim, s, o); err == nil && unlimited.Recommended != nil {
			r.WithoutMaxP99 = unlimited.headline("once they are tuned")
		}
	}
	return r, nil
}

func newSizer(sim simulator, s *spec.Scenario, o Options) (z *sizer, err error) {
	if len(s.Clusters) > 0 {
		return nil, errors.New("the scenario has several clusters; size one at a time, from a scenario or files that have only that cluster")
	}
	if s.Cluster.Tiered {
		return nil, fmt.Errorf("%w, and recommends no size. To describe it, add %s", capacity.ErrTiered, capacity.TieringFlags)
	}
	z = &sizer{Options: o, simulator: sim, scenario: s, factor: 1 + DefaultHeadroom, failedSeeds: map[capacity.Drill]uint64{}}
	if o.Headroom != nil {
		z.factor = 1 + *o.Headroom
	} else {
		z.factor = max(z.factor, math.Ceil(100*math.Pow(monthlyGrowth(s), float64(capacity.Horizon/month)))/100)
	}
	if z.service, err = z.chooseService(); err != nil {
		return nil, err
	}
	if z.scenario, err = z.onPlatform(); err != nil {
		return nil, err
	}
	var names []string
	for i := range z.service.Machines {
		m := &z.service.Machines[i]
		if m.Unknown != "" || !z.isMigration() && !mskrules.Offers(m.Name, o.Release) {
			continue
		}
		hasSeveralDisks := m.Disks != nil && m.Disks.Count > 1
		if hasSeveralDisks && z.scenario.Cluster.Brokers.Settings.TieringNeedsOneDisk() {
			continue
		}
		names = append(names, m.Name)
		if len(o.Machines) == 0 || slices.ContainsFunc(o.Machines, func(word string) bool { return strings.Contains(m.Name, word) }) {
			z.machines = append(z.machines, m)
		}
	}
	if len(z.machines) == 0 {
		return nil, fmt.Errorf("%s has no such machine that runs this release of Kafka and that the simulator can model; "+
			"--machine chooses from: %s",
			z.service.Title, cmp.Or(strings.Join(names, ", "), "none"))
	}
	return z, nil
}

const month = 30 * 24 * time.Hour

// monthlyGrowth is a factor, and 1 if the growth is unknown.
func monthlyGrowth(s *spec.Scenario) float64 {
	if s.Workload.Growth == nil {
		return 1
	}
	return 1 + float64(*s.Workload.Growth)/1e6
}
