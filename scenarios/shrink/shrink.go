// Package shrink reduces a failing scenario to a small one: fewer events, clients,
// partitions and nodes, shorter times and lower rates. It runs nothing itself: the
// caller says whether a candidate still fails, and can use Failures and KeepsFailover
// to check that it fails in the same way.
package shrink

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// AttemptsMax bounds how many candidates one call tries.
const AttemptsMax = 400

// Shrink returns the smallest scenario that it finds for which stillFails holds
// with the same seed. The caller should let stillFails hold only for the same
// kind of failure. What it returns is as the loader reads it; if nothing smaller
// fails, or s itself cannot be loaded again, it is s.
func Shrink(s *spec.Scenario, seed uint64, stillFails func(s *spec.Scenario, seed uint64) bool) *spec.Scenario {
	k := &shrinker{best: s, seed: seed, stillFails: stillFails, left: AttemptsMax, rejected: map[[sha256.Size]byte]bool{}}
	// The passes that shorten a run the most come first, because all later attempts gain by them.
	passes := []func() bool{
		k.minimums, k.recoveries, k.ending, k.clients, k.events, k.times, k.expectations, k.topics, k.nodes, k.loads, k.settings,
	}
	for progress := true; progress && k.left > 0; {
		progress = false
		for _, pass := range passes {
			progress = pass() || progress
		}
	}
	return k.best
}

// Kind is what a reason has in common with that of a smaller run: its first line without numbers.
func Kind(reason string) string {
	line, _, _ := strings.Cut(reason, "\n")
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1
		}
		return r
	}, line)
}

type shrinker struct {
	best       *spec.Scenario
	seed       uint64
	stillFails func(*spec.Scenario, uint64) bool
	left       int // attempts
	// rejected has the hashes of the candidates that did not fail. A run repeats, so they would not fail the next time either.
	rejected map[[sha256.Size]byte]bool
}

// try changes a copy of the best and keeps it if it still fails. A copy that the
// loader refuses, or that is no different or has been tried, costs nothing.
func (k *shrinker) try(change func(*spec.Scenario)) bool {
	if k.left <= 0 {
		return false
	}
	before := spec.Marshal(k.best)
	candidate, err := spec.Load(before, k.best.File)
	if err != nil {
		return false
	}
	change(candidate)
	stayHonest(candidate)
	candidate.Expect.Minimums.Faults = min(candidate.Expect.Minimums.Faults, faults(candidate))
	if len(candidate.Timeline) == 0 {
		candidate.Expect.DuringFault, candidate.Expect.AfterHeal = nil, nil
	}
	after := spec.Marshal(candidate)
	hash := sha256.Sum256(after)
	if bytes.Equal(before, after) || k.rejected[hash] {
		return false
	}
	if candidate, err = spec.Load(after, k.best.File); err != nil {
		return false
	}
	k.left--
	if !k.stillFails(candidate, k.seed) {
		k.rejected[hash] = true
		return false
	}
	k.best = candidate
	return true
}

// stayHonest withdraws the expectation that everything is read once a consumer
// may start behind what is there already: its failure would prove nothing.
func stayHonest(s *spec.Scenario) {
	for i := range s.Workload.Consumers {
		if s.FromTheStart(&s.Workload.Consumers[i]) {
			continue
		}
		s.Expect.Safety = slices.DeleteFunc(slices.Clone(s.Expect.Safety), func(claim string) bool { return claim == "all_read" })
	}
	s.Groups = slices.DeleteFunc(slices.Clone(s.Groups), func(g spec.Group) bool {
		return !slices.ContainsFunc(s.Workload.Consumers, func(c spec.Consumer) bool { return c.Group == g.Name })
	})
	if len(s.Workload.Consumers) == 0 {
		s.Expect.Safety = slices.DeleteFunc(slices.Clone(s.Expect.Safety), func(claim string) bool { return claim == "all_read" })
	}
}

func faults(s *spec.Scenario) (n int64) {
	for i := range s.Timeline {
		if s.Timeline[i].Fault != "" {
			n++
		}
	}
	return n
}

// drop removes items of a list: halves first, then one by one from the end.
func drop[T any](k *shrinker, list func(*spec.Scenario) *[]T, least int) (progress bool) {
	for size := len(*list(k.best)) / 2; size > 0; size /= 2 {
		for at := len(*list(k.best)) - size; at >= 0; at -= size {
			if n := len(*list(k.best)); at+size > n || n-size < least {
				continue
			}
			cut := func(s *spec.Scenario) { l := list(s); *l = slices.Delete(slices.Clone(*l), at, at+size) }
			progress = k.try(cut) || progress
		}
	}
	if least == 0 && len(*list(k.best)) == 1 {
		progress = k.try(func(s *spec.Scenario) { *list(s) = nil }) || progress
	}
	return progress
}

// lower brings a number down: to the least at once, or else by halves.
func lower[N ~int64](k *shrinker, number func(*spec.Scenario) *N, least N) (progress bool) {
	if *number(k.best) <= least {
		return false
	}
	if k.try(func(s *spec.Scenario) { *number(s) = least }) {
		return true
	}
	for *number(k.best)-least > 1 {
		half := least + (*number(k.best)-least)/2
		if !k.try(func(s *spec.Scenario) { *number(s) = half }) {
			break
		}
		progress = true
	}
	return progress
}

// minimums lowers what is expected of the load, since the loader refuses one that is lighter.
func (k *shrinker) minimums() bool {
	return k.try(func(s *spec.Scenario) {
		least := &s.Expect.Minimums
		*least = spec.Minimums{Acked: min(1, least.Acked), Faults: least.Faults}
	})
}

// recoveries drops all that is expected after the faults, since the loader keeps the consumers that it speaks of.
func (k *shrinker) recoveries() bool {
	return k.try(func(s *spec.Scenario) { s.Expect.AfterHeal = nil })
}

// expectations drops what the failure does not need.
func (k *shrinker) expectations() (progress bool) {
	for _, list := range []func(*spec.Scenario) *[]spec.Assertion{
		func(s *spec.Scenario) *[]spec.Assertion { return &s.Expect.Thresholds },
		func(s *spec.Scenario) *[]spec.Assertion { return &s.Expect.DuringFault },
	} {
		progress = drop(k, list, 0) || progress
	}
	progress = drop(k, func(s *spec.Scenario) *[]spec.Recovery { return &s.Expect.AfterHeal }, 0) || progress
	return drop(k, func(s *spec.Scenario) *[]string { return &s.Expect.Safety }, 0) || progress
}

// events drops events first as a whole, then narrows what is left.
func (k *shrinker) events() bool {
	progress := drop(k, func(s *spec.Scenario) *[]spec.Event { return &s.Timeline }, 0)
	for i := range k.best.Timeline {
		progress = drop(k, func(s *spec.Scenario) *[]string { return &s.Timeline[i].Target.Nodes }, 1) || progress
		link := func(s *spec.Scenario) *spec.LinkFault { return spec.Edit[spec.LinkFault](&s.Timeline[i].Action) }
		progress = lower(k, func(s *spec.Scenario) *spec.PPM { return &link(s).Loss }, 0) || progress
		progress = lower(k, func(s *spec.Scenario) *spec.PPM { return &link(s).Duplicate }, 0) || progress
		progress = lower(k, func(s *spec.Scenario) *spec.PPM { return &link(s).Reorder }, 0) || progress
	}
	return progress
}

func (k *shrinker) clients() bool {
	progress := drop(k, func(s *spec.Scenario) *[]spec.Consumer { return &s.Workload.Consumers }, 0)
	progress = drop(k, func(s *spec.Scenario) *[]spec.Producer { return &s.Workload.Producers }, 1) || progress
	for i := range k.best.Workload.Producers {
		progress = lower(k, func(s *spec.Scenario) *int64 { return &s.Workload.Producers[i].Count }, 1) || progress
	}
	for i := range k.best.Workload.Consumers {
		progress = lower(k, func(s *spec.Scenario) *int64 { return &s.Workload.Consumers[i].Count }, 1) || progress
		progress = drop(k, func(s *spec.Scenario) *[]spec.Window { return &s.Workload.Consumers[i].Pauses }, 0) || progress
		progress = drop(k, func(s *spec.Scenario) *[]spec.Window { return &s.Workload.Consumers[i].Stalls }, 0) || progress
	}
	return progress
}

func (k *shrinker) topics() bool {
	progress := drop(k, func(s *spec.Scenario) *[]spec.Topic { return &s.Topics }, 1)
	for i := range k.best.Topics {
		progress = lower(k, func(s *spec.Scenario) *int64 { return &s.Topics[i].Partitions }, 1) || progress
		progress = lower(k, func(s *spec.Scenario) *int64 { return &s.Topics[i].ReplicationFactor }, 1) || progress
	}
	return progress
}

func (k *shrinker) nodes() bool {
	progress := drop(k, func(s *spec.Scenario) *[]string { return &s.Cluster.Zones }, 1)
	progress = drop(k, func(s *spec.Scenario) *[]string { return &s.Cluster.Controllers.Nodes }, 1) || progress
	for _, count := range []func(c *spec.Cluster) *int64{
		func(c *spec.Cluster) *int64 { return &c.Brokers.PerZone }, func(c *spec.Cluster) *int64 { return &c.Brokers.Count },
		func(c *spec.Cluster) *int64 { return &c.Controllers.PerZone }, func(c *spec.Cluster) *int64 { return &c.Controllers.Count },
	} {
		progress = lower(k, func(s *spec.Scenario) *int64 { return count(&s.Cluster) }, 1) || progress
	}
	return progress
}

// times shortens events and then the whole.
func (k *shrinker) times() (progress bool) {
	for i := range k.best.Timeline {
		whole := func(s *spec.Scenario) *time.Duration { return &s.Timeline[i].For }
		for *whole(k.best) > 200*time.Millisecond && k.try(func(s *spec.Scenario) { halve(&s.Timeline[i]) }) {
			progress = true
		}
		for k.best.Timeline[i].At > time.Second && k.try(func(s *spec.Scenario) { s.Timeline[i].At = half(s.Timeline[i].At) }) {
			progress = true
		}
	}
	progress = k.ending() || progress
	for k.best.Duration > 2*time.Second && k.try(func(s *spec.Scenario) { s.Duration = (s.Duration / 2).Round(time.Second) }) {
		progress = true
	}
	return progress
}

// ending cuts off what follows the last event.
func (k *shrinker) ending() bool {
	return k.try(func(s *spec.Scenario) {
		s.Duration = min(s.Duration, timelineEnd(s).Truncate(time.Second)+afterTimeline)
	})
}

// afterTimeline is how long a shortened scenario goes on after its last event.
const afterTimeline = 2 * time.Second

func timelineEnd(s *spec.Scenario) (end time.Duration) {
	for i := range s.Timeline {
		end = max(end, s.Timeline[i].End())
	}
	return end
}

// half is about half of a time, and a round figure.
func half(d time.Duration) time.Duration {
	if d >= 2*time.Second {
		return (d / 2).Truncate(time.Second)
	}
	return (d / 2).Truncate(100 * time.Millisecond)
}

// halve shortens an event; both spellings of its length stay equal.
func halve(e *spec.Event) {
	e.For = half(e.For)
	if e.RestartAfter() > 0 {
		e.SetRestartAfter(e.For)
	}
}

func (k *shrinker) loads() (progress bool) {
	for i := range k.best.Workload.Producers {
		p := func(s *spec.Scenario) *spec.Producer { return &s.Workload.Producers[i] }
		ramp := func(s *spec.Scenario) *spec.RampingRate { return spec.Edit[spec.RampingRate](&p(s).Load) }
		for _, number := range []func(*spec.Scenario) *int64{
			func(s *spec.Scenario) *int64 { return &spec.Edit[spec.ConstantRate](&p(s).Load).Rate.Count },
			func(s *spec.Scenario) *int64 { return &ramp(s).Rate.Count },
			func(s *spec.Scenario) *int64 { return &spec.Edit[spec.SharedIterations](&p(s).Load).Records },
			func(s *spec.Scenario) *int64 { return &spec.Edit[spec.SharedIterations](&p(s).Load).VUs },
			func(s *spec.Scenario) *int64 { return &spec.Edit[spec.ConstantVUs](&p(s).Load).VUs },
		} {
			progress = lower(k, number, 1) || progress
		}
		progress = lower(k, func(s *spec.Scenario) *spec.Size { return &p(s).MessageSize }, 32) || progress
		progress = drop(k, func(s *spec.Scenario) *[]spec.Stage { return &ramp(s).Stages }, 1) || progress
	}
	return progress
}

// settings drops Kafka properties: what is left is what the failure needs.
func (k *shrinker) settings() bool {
	type lists = func(*spec.Scenario) *[]spec.KV
	all := []lists{func(s *spec.Scenario) *[]spec.KV { return &s.Cluster.Brokers.Config }}
	for i := range k.best.Topics {
		all = append(all, func(s *spec.Scenario) *[]spec.KV { return &s.Topics[i].Config })
	}
	for i := range k.best.Workload.Producers {
		all = append(all, func(s *spec.Scenario) *[]spec.KV { return &s.Workload.Producers[i].Config })
	}
	for i := range k.best.Workload.Consumers {
		all = append(all, func(s *spec.Scenario) *[]spec.KV { return &s.Workload.Consumers[i].Config })
	}
	for i := range k.best.Groups {
		all = append(all, func(s *spec.Scenario) *[]spec.KV { return &s.Groups[i].Config })
	}
	progress := false
	for _, list := range all {
		progress = drop(k, list, 0) || progress
	}
	return progress
}
