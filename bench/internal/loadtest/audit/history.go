package audit

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/windtunnel/windtunnel/internal/system/extsort"
	"github.com/windtunnel/windtunnel/linearizability"
)

// History is the check of what one generator has observed of one partition. A history is linearizable if it has no violation and no
// doubt, and if Counts shows that each record is in the log once and in order.
type History struct {
	Violation *Violation `json:"violation,omitempty"`
	// Doubt says why the check could not be finished.
	Doubt string `json:"doubt,omitempty"`
	// HasUnplaced is set if some acknowledgements had no offset, so that their order in time is unknown.
	HasUnplaced bool `json:"has_unplaced,omitempty"`
	// Porcupine is nil if porcupine has received no write.
	Porcupine *Porcupine `json:"porcupine,omitempty"`
	// Log is what the generator has seen of the log, for the comparison with other generators.
	Log []Epoch `json:"log,omitempty"`
}

// Violation is an observation that no single log explains.
type Violation struct {
	Kind   string `json:"kind"` // the name of a linearizability.Kind
	Offset int64  `json:"offset"`
	Text   string `json:"text"`
}

func newViolation(kind linearizability.Kind, offset int64, format string) *Violation {
	return &Violation{Kind: kind.String(), Offset: offset, Text: fmt.Sprintf(format, offset)}
}

// Epoch is the offsets at which a generator has seen the records of one leader epoch.
type Epoch struct {
	Number int32 `json:"number"`
	From   int64 `json:"from"`
	To     int64 `json:"to"`
}

// CompareLogs returns a violation if two generators have seen different logs. An offset and a leader epoch identify a record and all
// records before it (KIP-101), so the comparison needs neither the records nor a clock.
func CompareLogs(one, other []Epoch) *Violation {
	for _, a := range one {
		for _, b := range other {
			from := max(a.From, b.From)
			if a.Number != b.Number && from < min(a.To, b.To) {
				return newViolation(linearizability.InconsistentOffset, from, "two load generators saw different records at offset %d")
			}
		}
	}
	return nil
}

// checkHistory first compares each observation with the log, and then checks their order in time.
func (p *partition) checkHistory(s *Spool) History {
	if p.acked() == 0 { // no final read has covered it, so the deliveries are all that is known of the log
		p.bounds = bounds{readFrom: unknownEnd, readTo: unknownEnd, logEnd: unknownEnd}
	}
	h := History{HasUnplaced: p.withoutOffset, Log: p.epochs(s)}
	var err error
	if h.Violation, err = p.compareWithLog(s); h.Violation == nil && err == nil {
		err = p.checkOrderInTime(s, &h)
	}
	if err = cmp.Or(s.failure(), err); err != nil { // a part of a history can look like a violation
		return History{Doubt: tempFileError(err).Error()}
	}
	if h.Violation == nil && p.deliveredTo > p.readTo {
		h.Doubt = cmp.Or(h.Doubt, "the final read did not reach all records that consumers had received")
	}
	return h
}

func (p *partition) epochs(s *Spool) (epochs []Epoch) {
	for r := range p.log(s) {
		if last := len(epochs) - 1; last >= 0 && epochs[last].Number == r.epoch {
			epochs[last].To = r.end()
		} else {
			epochs = append(epochs, Epoch{r.epoch, r.offset, r.end()})
		}
	}
	return epochs
}

// observation is records that an acknowledgement or a delivery has shown at some offsets.
type observation struct {
	run
	isDelivery bool
}

// observationMax bounds the records of an observation, and so the part of the log that is in memory.
const observationMax = 4096

// compareWithLog returns the first observation that the log contradicts. checkByOffset compares the records without an ID.
func (p *partition) compareWithLog(s *Spool) (*Violation, error) {
	if len(p.truncations) > 0 {
		return phantomRead(p.truncations[0].from), nil
	}
	var first *Violation
	for _, c := range []*chain{&p.generated, &p.delivered, &p.redelivered} {
		v, err := p.compareChain(s, c)
		if err != nil {
			return nil, err
		}
		if v != nil && (first == nil || v.Offset < first.Offset) {
			first = v
		}
	}
	return first, nil
}

// compareChain sorts a chain only if it must, because that takes longer than all other steps of the check.
func (p *partition) compareChain(s *Spool, c *chain) (*Violation, error) {
	observations := func(yield func(observation) bool) {
		for r := range c.runs(s) {
			for i := int64(0); i < r.count && r.offset != noOffset; i += observationMax {
				o := observation{r.record(i), c != &p.generated}
				if o.count = min(r.count-i, observationMax); !yield(o) {
					return
				}
			}
		}
	}
	if !c.goesBack {
		return p.firstContradiction(s, observations), nil
	}
	sorted := extsort.New(func(a, b observation) int { return cmp.Compare(a.offset, b.offset) }, extsort.Options{})
	defer sorted.Close()
	for o := range observations {
		sorted.Add(o)
	}
	return p.firstContradiction(s, sorted.Sorted()), sorted.Err()
}

// firstContradiction takes observations in the order of their offsets.
func (p *partition) firstContradiction(s *Spool, observations iter.Seq[observation]) *Violation {
	pull, stop := iter.Pull(p.log(s))
	defer stop()
	var window []run
	var next run
	more := true // next begins as an empty run, so the log is not read without an observation
	for o := range observations {
		for ; more && next.offset < o.end(); next, more = pull() {
			if next.end() > o.offset {
				window = append(window, next)
			}
		}
		for len(window) > 0 && window[0].end() <= o.offset {
			window = window[1:]
		}
		if offset, differs := o.firstDifference(window, p.logEnd); differs {
			return o.violation(offset)
		}
	}
	return nil
}

func (o *observation) firstDifference(log []run, logEnd int64) (offset int64, differs bool) {
	if after := slices.IndexFunc(log, func(r run) bool { return r.offset >= o.end() }); after >= 0 {
		log = log[:after]
	}
	for _, stored := range log {
		offset = max(o.offset, stored.offset)
		seen, there := o.record(offset-o.offset), stored.record(offset-stored.offset)
		hasOtherContent := seen.hash != 0 && there.hash != 0 && seen.hash != there.hash
		hasOtherEpoch := o.isDelivery && seen.epoch != there.epoch
		if seen.id != there.id || hasOtherContent || hasOtherEpoch {
			return offset, true
		}
	}
	return max(o.offset, logEnd), o.end() > logEnd
}

func (o *observation) violation(offset int64) *Violation {
	if o.isDelivery {
		return phantomRead(offset)
	}
	return newViolation(linearizability.InconsistentOffset, offset, "a record was acknowledged at offset %d, and is not there in the log")
}

func phantomRead(offset int64) *Violation {
	return newViolation(linearizability.PhantomRead, offset, "a consumer received a record at offset %d that is not there in the log")
}
