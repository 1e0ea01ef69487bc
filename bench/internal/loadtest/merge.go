package loadtest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// Source is a part with the directory that it was read from.
type Source struct {
	Dir string
	*Part
}

// Merge joins the parts of one test. It refuses them if one is missing, doubled or from another test.
func Merge(sources []Source) (*Part, error) {
	if err := cmp.Or(checkOneTest(sources), checkSegments(sources)); err != nil {
		return nil, err
	}
	first := sources[0]
	whole := NewPart()
	whole.Tool, whole.Name, whole.Target, whole.Checked = first.Tool, first.Name, first.Target, true
	seconds := map[int64]Second{}
	for _, s := range sources {
		whole.add(s.Part)
		for _, second := range s.Seconds {
			seconds[second.Unix] = seconds[second.Unix].plus(second)
		}
		if s.Name != first.Name && !slices.Contains(strings.Split(whole.Name, " + "), s.Name) {
			whole.Name += " + " + s.Name
		}
	}
	for _, unix := range slices.Sorted(maps.Keys(seconds)) {
		whole.Seconds = append(whole.Seconds, seconds[unix])
	}
	if n := len(whole.Seconds); n > 0 && whole.Seconds[n-1].Unix-whole.Seconds[0].Unix > secondsMax {
		return nil, errors.New("the reports are months apart, so they are not parts of one test")
	}
	whole.joinProgress()
	whole.joinThresholds(sources)
	return &whole, nil
}

func checkOneTest(sources []Source) error {
	dirs := map[uint64]string{}
	var earliestEnd, latestStart *Source
	for i := range sources {
		s := &sources[i]
		for _, generator := range s.Generators {
			if other, twice := dirs[generator]; twice {
				return fmt.Errorf("%s and %s have the same load generator; name each report once, and not an earlier merge", other, s.Dir)
			}
			dirs[generator] = s.Dir
		}
		if s.Tool != ToolK6 {
			return fmt.Errorf("%s is a report of %s; merge joins those of k6 processes, and simrun compare sets others side by side", s.Dir, s.Tool)
		}
		if s.Running.From == 0 { // it had no VU
			continue
		}
		if earliestEnd == nil || s.Running.To < earliestEnd.Running.To {
			earliestEnd = s
		}
		if latestStart == nil || s.Running.From > latestStart.Running.From {
			latestStart = s
		}
	}
	if earliestEnd == latestStart {
		return nil
	}
	if apart := time.Duration(latestStart.Running.From - earliestEnd.Running.To); apart > 0 {
		return fmt.Errorf("%s had ended %s before %s began, so it is of an earlier run; start all processes of a test together",
			earliestEnd.Dir, quantity.LengthText(apart), latestStart.Dir)
	}
	return nil
}

// checkSegments demands that execution segments cover the test once.
func checkSegments(sources []Source) error {
	type segment struct {
		from, to *big.Rat
		Source
	}
	var segments []segment
	for _, s := range sources {
		if (s.Segment == "") != (sources[0].Segment == "") {
			return fmt.Errorf("only one of %s and %s ran with --execution-segment; they are not parts of one test", sources[0].Dir, s.Dir)
		}
		fromText, toText, _ := strings.Cut(s.Segment, ":")
		from, fromOK := new(big.Rat).SetString(fromText)
		to, toOK := new(big.Rat).SetString(toText)
		if fromOK && toOK {
			segments = append(segments, segment{from, to, s})
		} else if s.Segment != "" {
			return fmt.Errorf("%s has the execution segment %q, which is not FROM:TO", s.Dir, s.Segment)
		}
	}
	if len(segments) == 0 {
		return nil
	}
	slices.SortFunc(segments, func(a, b segment) int { return a.from.Cmp(b.from) })
	one := big.NewRat(1, 1)
	covered := new(big.Rat)
	var errs []error
	for _, s := range append(segments, segment{from: one, to: one}) {
		switch s.from.Cmp(covered) {
		case 1:
			errs = append(errs, fmt.Errorf("the report of segment %s:%s is missing; without it, its lost records would go unnoticed",
				covered.RatString(), s.from.RatString()))
		case -1:
			errs = append(errs, fmt.Errorf("the segment of %s overlaps another; name the reports of one run, each once", s.Dir))
		}
		covered = s.to
	}
	return errors.Join(errs...)
}

func (p *Part) add(other *Part) {
	p.Version, p.Faults = min(p.Version, other.Version), cmp.Or(p.Faults, other.Faults)
	p.Generators = append(p.Generators, other.Generators...)
	sum, n := &p.Records, &other.Records
	sum.Offered += n.Offered
	sum.Acked += n.Acked
	sum.Delivered += n.Delivered
	sum.Deliveries += n.Deliveries
	sum.Redelivered += n.Redelivered
	sum.Unknown += n.Unknown
	sum.Failed += n.Failed
	p.ProduceErrors += other.ProduceErrors
	p.ConsumerErrors += other.ConsumerErrors
	for _, text := range slices.Sorted(maps.Keys(other.Errors)) {
		p.countError(text, other.Errors[text])
	}
	for consumer, deliveries := range other.Received {
		p.Received[consumer] += deliveries
	}
	p.Dropped += other.Dropped
	p.ScriptErrors += other.ScriptErrors
	p.FirstScriptError = cmp.Or(p.FirstScriptError, other.FirstScriptError)
	p.Running.cover(other.Running.From, other.Running.To)
	p.Sending.cover(other.Sending.From, other.Sending.To)
	p.Receiving.cover(other.Receiving.From, other.Receiving.To)
	p.Produce.Merge(other.Produce.Histogram)
	p.EndToEnd.Merge(other.EndToEnd.Histogram)
	for partition, stalls := range other.Stalls {
		p.AddStalls(partition, stalls)
	}
	for partition, end := range other.AckedTo {
		p.AckedTo[partition] = max(p.AckedTo[partition], end)
	}
	p.AddStates(other.States)
	p.Progress = append(p.Progress, other.Progress...)
	p.Checks = append(p.Checks, other.Checks...)
	p.Checked = p.Checked && other.Checked
	p.Thresholds = append(p.Thresholds, other.Thresholds...)
	p.Skipped = lists.AppendNew(p.Skipped, other.Skipped...)
	p.Failure, p.Interruption = cmp.Or(p.Failure, other.Failure), cmp.Or(p.Interruption, other.Interruption)
}

func (s Second) plus(other Second) Second {
	return Second{
		Unix: other.Unix, Acked: s.Acked + other.Acked, Delivered: s.Delivered + other.Delivered,
		Errors: s.Errors + other.Errors, Lag: s.Lag + other.Lag,
		Produce: unpack(s.Produce, other.Produce).Pack(), EndToEnd: unpack(s.EndToEnd, other.EndToEnd).Pack(),
		Failed:      unpack(s.Failed, other.Failed).Pack(),
		ProduceWait: longerWait(s.ProduceWait, other.ProduceWait), FetchWait: longerWait(s.FetchWait, other.FetchWait),
	}
}

// joinProgress leaves one entry for each group and partition. A record that a group got in two processes was redelivered.
func (p *Part) joinProgress() {
	var joined []Progress
	index := map[[2]string]int{}
	for _, next := range p.Progress {
		key := [2]string{next.Group, next.Partition}
		if _, known := index[key]; !known {
			index[key] = len(joined)
			joined = append(joined, Progress{Group: next.Group, Partition: next.Partition})
		}
		to := &joined[index[key]]
		to.Stuck = to.Stuck && next.Position <= to.Position || next.Stuck && next.Position >= to.Position
		to.Position, to.End = max(to.Position, next.Position), max(to.End, next.End)
		for _, stretch := range next.Delivered {
			twice := stretch[1] - stretch[0] - to.Delivered.add(stretch)
			p.Records.Delivered -= twice
			p.Records.Redelivered += twice
		}
	}
	p.Progress = joined
}

func (p *Part) joinThresholds(sources []Source) {
	var joined []Threshold
	for rest := p.Thresholds; len(rest) > 0; {
		first := rest[0]
		same := slices.DeleteFunc(slices.Clone(rest), func(t Threshold) bool { return !first.isSame(t) })
		for _, s := range sources {
			same = append(same, s.measureFor(first))
		}
		joined = append(joined, joinThresholds(same, p))
		rest = slices.DeleteFunc(rest, first.isSame)
	}
	p.Thresholds = joined
}
