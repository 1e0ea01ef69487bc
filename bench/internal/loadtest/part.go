package loadtest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/reports"
)

// FilePart is the file in a report's directory that has the Part.
const FilePart = reports.FileLoad

// partVersion 2 has the histories and the waits of each second. An earlier simrun must refuse such a part,
// because it would pass a history that is not linearizable.
const partVersion = 2

// Part is all that one load generator has measured, or several together.
type Part struct {
	Version    int      `json:"version"`
	Tool       string   `json:"tool"`
	Name       string   `json:"name"`
	Target     string   `json:"target,omitempty"`
	Generators []uint64 `json:"generators"`
	Segment    string   `json:"segment,omitempty"` // of a k6 process that ran a part of the test, such as 0:1/2

	Records        reports.Records  `json:"records"` // without what Checks has
	ProduceErrors  int64            `json:"produce_errors"`
	ConsumerErrors int64            `json:"consumer_errors"`
	Errors         map[string]int64 `json:"errors"`
	Running        Period           `json:"running"`
	Sending        Period           `json:"sending"`
	Receiving      Period           `json:"receiving"`
	Seconds        []Second         `json:"seconds"`
	Produce        Histogram        `json:"produce"`
	EndToEnd       Histogram        `json:"end_to_end"`

	Stalls   map[string]Stalls `json:"stalls"`
	States   States            `json:"states"`
	AckedTo  map[string]int64  `json:"acked_to"` // by partition
	Progress []Progress        `json:"progress"`

	// Received counts the deliveries of each consumer that has polled, by a description of it.
	Received map[string]int64 `json:"received"`
	// Dropped counts the iterations that k6 had no VU for.
	Dropped int64 `json:"dropped,omitempty"`
	// ScriptErrors counts the iterations that an exception has ended. FirstScriptError is one of them.
	ScriptErrors     int64  `json:"script_errors,omitempty"`
	FirstScriptError string `json:"first_script_error,omitempty"`

	Checked    bool        `json:"checked"`
	Checks     []Check     `json:"checks"`
	Thresholds []Threshold `json:"thresholds"`
	Skipped    []Skipped   `json:"skipped,omitempty"`
	// Faults is the timeline that has run beside the test. Only a merge has one.
	Faults *faultlog.Log `json:"faults,omitempty"`
	// Failure says why the tool has failed, and Interruption why it has ended early.
	Failure      string `json:"failure,omitempty"`
	Interruption string `json:"interruption,omitempty"`
}

// Period is a time in Unix nanoseconds. The zero value is none.
type Period struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

func (p *Period) cover(from, to int64) {
	if from != 0 {
		p.From, p.To = min(cmp.Or(p.From, from), from), max(p.To, to)
	}
}

func (p Period) rate(records int64) float64 {
	if p.To <= p.From {
		return 0
	}
	return float64(records) / time.Duration(p.To-p.From).Seconds()
}

// Second is what has happened in one second of the wall clock.
type Second struct {
	Unix      int64  `json:"unix"`
	Acked     int64  `json:"acked,omitempty"`
	Delivered int64  `json:"delivered,omitempty"`
	Errors    int64  `json:"errors,omitempty"`
	Lag       int64  `json:"lag,omitempty"`
	Produce   Packed `json:"produce,omitempty"`
	EndToEnd  Packed `json:"end_to_end,omitempty"`
	// Failed has how long each record waited for its error.
	Failed Packed `json:"failed,omitempty"`
	// ProduceWait and FetchWait are the longest that any partition has had since the second before.
	ProduceWait Wait `json:"produce_wait,omitzero"`
	FetchWait   Wait `json:"fetch_wait,omitzero"`
}

// Progress is how far a group has read a partition.
type Progress struct {
	Group     string    `json:"group"`
	Partition string    `json:"partition"`
	Position  int64     `json:"position"`
	End       int64     `json:"end"`
	Delivered Stretches `json:"delivered,omitempty"`
	// Stuck is set if the owner of the partition has stopped at Position, although acknowledged records were waiting.
	Stuck bool `json:"stuck,omitempty"`
}

// Check is the check of one topic by one generator.
type Check struct {
	audit.Result
	Idempotent bool `json:"idempotent"`
	TopicKey
}

// TopicKey tells apart the topics that have one name.
type TopicKey struct {
	Cluster string `json:"cluster,omitempty"`
	// Incarnation counts the topics of that name that the generator has deleted before.
	Incarnation int `json:"incarnation,omitempty"`
}

// Histogram is stored in HdrHistogram's compressed V2 format.
type Histogram struct{ *hdrhistogram.Histogram }

// MarshalText implements encoding.TextMarshaler.
func (h Histogram) MarshalText() ([]byte, error) {
	return h.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *Histogram) UnmarshalText(text []byte) (err error) {
	defer func() {
		if recover() != nil { // the library trusts the lengths in its input
			err = errPacked
		}
	}()
	h.Histogram, err = hdrhistogram.Decode(text)
	return err
}

// NewPart returns an empty part.
func NewPart(generators ...uint64) Part {
	return Part{
		Version: partVersion, Generators: generators, Produce: Histogram{NewHistogram()}, EndToEnd: Histogram{NewHistogram()},
		Errors: map[string]int64{}, Received: map[string]int64{}, Stalls: map[string]Stalls{}, AckedTo: map[string]int64{}, States: newStates(),
	}
}

// errorTextsMax bounds the different errors that are counted.
const errorTextsMax = 32

func (p *Part) countError(text string, count int64) {
	if p.Errors[text] == 0 && len(p.Errors) >= errorTextsMax {
		text = "other errors"
	}
	p.Errors[text] += count
}

// AddStalls keeps those that are longer than the partition's.
func (p *Part) AddStalls(partition string, s Stalls) {
	longest := p.Stalls[partition]
	if longest.Add(s); longest.Produce.Length+longest.Fetch.Length > 0 {
		p.Stalls[partition] = longest
	}
}

// LongestStalls returns those of all partitions.
func (p *Part) LongestStalls() (longest Stalls) {
	for _, s := range p.Stalls {
		longest.Add(s)
	}
	return longest
}

// AddStates adds the changes that a watcher has seen. Of two watchers of one partition it takes the one that began first, and
// the other from where that has ended: their polls are not in step, so both together would show changes twice.
func (p *Part) AddStates(s States) {
	add := func(to, from map[string][]State) {
		for name, other := range from {
			first := to[name]
			if len(first) == 0 || len(other) > 0 && other[0].From.Before(first[0].From) {
				first, other = other, first
			}
			to[name] = slices.Clone(first)
			for _, state := range other {
				if state.From.After(first[len(first)-1].From.Add(pollTimeout)) {
					noteState(to, name, state)
				}
			}
		}
	}
	add(p.States.Partitions, s.Partitions)
	add(p.States.Brokers, s.Brokers)
}

// Counts sums up the checks.
func (p *Part) Counts() (total audit.Counts) {
	for i := range p.Checks {
		total.Add(p.Checks[i].Total())
	}
	return total
}

// Unread returns the records that each group had left at the end.
func (p *Part) Unread() map[string]int64 {
	unread := map[string]int64{}
	for _, g := range p.Progress {
		unread[g.Group] += max(0, min(g.End, cmp.Or(p.AckedTo[g.Partition], g.End))-g.Position)
	}
	return unread
}

// IdleConsumers returns those that have polled and received nothing.
func (p *Part) IdleConsumers() (idle []string) {
	for _, name := range slices.Sorted(maps.Keys(p.Received)) {
		if p.Received[name] == 0 {
			idle = append(idle, name)
		}
	}
	return idle
}

// Write puts the report into a directory, with the part beside it.
func (p *Part) Write(dir string, result *reports.Result) error {
	text, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("encode the measurements: %w", err)
	}
	return reports.Write(dir, result, map[string][]byte{FilePart: text})
}

// secondsMax is the longest test that has a report.
const secondsMax = 90 * 24 * 3600

// ReadPart returns what Write has put into a directory.
func ReadPart(dir string) (*Part, error) {
	path := filepath.Join(dir, FilePart)
	text, err := output.Read(path)
	if err != nil {
		return nil, err
	}
	p, err := decodePart(text)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w; copy the directory again from the load generator", path, err)
	}
	return p, nil
}

func decodePart(text []byte) (*Part, error) {
	p := NewPart()
	p.Version = 0
	if err := json.Unmarshal(text, &p); err != nil {
		return nil, err
	}
	if p.Version < 1 || p.Version > partVersion {
		return nil, fmt.Errorf("it has version %d, and this program reads versions 1 to %d", p.Version, partVersion)
	}
	var check Buckets
	var errs []error
	for i, s := range p.Seconds {
		errs = append(errs, s.Produce.addTo(&check), s.EndToEnd.addTo(&check), s.Failed.addTo(&check))
		if s.Unix < 0 || i > 0 && s.Unix <= p.Seconds[i-1].Unix || s.Unix-p.Seconds[0].Unix > secondsMax {
			errs = append(errs, errors.New("its seconds are out of order"))
		}
	}
	for _, t := range p.Thresholds {
		errs = append(errs, t.Latencies.addTo(&check))
	}
	if p.Faults != nil {
		errs = append(errs, p.Faults.Check())
	}
	return &p, cmp.Or(errs...)
}
