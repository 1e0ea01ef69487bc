// Package confirm runs the drill behind a risk on Apache Kafka, without and with its cure. The simulator first finds a small
// cluster in which the cure still decides the symptom, so that the real runs fit one machine. No real run is ever repeated.
package confirm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Kafka runs scenarios on Apache Kafka.
type Kafka interface {
	// Check returns why a scenario cannot run. It starts nothing.
	Check(*spec.Scenario) error
	// Run takes a title for its progress.
	Run(s *spec.Scenario, title string) (*reports.Result, error)
}

// Risk is what to confirm.
type Risk struct {
	Symptom probe.Symptom
	// Cases show the symptom in the simulator, the best first.
	Cases []probe.Case
	// Cured is nil without a cure.
	Weak, Cured *lab.Variant
	// IsOfClient is set if the weakness may depend on a client's library, which no other library can then stand in for.
	IsOfClient bool
}

// Status says what Apache Kafka has shown of a risk, or of its cure.
type Status string

// The statuses.
const (
	Confirmed     Status = "confirmed"
	NotReproduced Status = "not-reproduced"
	NotRunnable   Status = "not-runnable"
)

// Confirmation is the result for one risk.
type Confirmation struct {
	Status Status `json:"status"`
	// CureStatus is empty unless the risk is confirmed and has a cure. A cure is confirmed if its run has no symptom of the risk's kind.
	CureStatus Status `json:"cure_status,omitempty"`
	Text       string `json:"text"`
	Drill      string `json:"drill,omitempty"`
	// Reductions say how the cluster of the runs differs from the user's.
	Reductions []string `json:"reductions,omitempty"`
	Before     *Run     `json:"before,omitempty"`
	After      *Run     `json:"after,omitempty"`
}

// Run is one run on Apache Kafka.
type Run struct {
	// Against names the release.
	Against  string          `json:"against"`
	Symptoms []probe.Symptom `json:"symptoms"`
	Figures  *Figures        `json:"figures"`
	// Simulated has the simulator's figures for the same scenario.
	Simulated *Figures `json:"simulated"`
	Scenario  string   `json:"scenario"`

	// doubt says why the absence of a symptom proves nothing.
	doubt            string
	simulatesClients bool
}

// Figures are those of a run. A run without a consumer cannot see whether reads stop, so ReadsStop is nil there.
type Figures struct {
	probe.Figures
	ReadsStop *float64 `json:"reads_stop_seconds"`
}

func figuresOf(s *spec.Scenario, all *probe.Figures) *Figures {
	switch {
	case all == nil:
		return nil
	case len(s.Workload.Consumers) == 0:
		return &Figures{Figures: *all}
	}
	return &Figures{*all, &all.ReadsStop}
}

// Confirmer remembers its real runs, because several risks can have one cured cluster.
type Confirmer struct {
	Bench *probe.Bench
	Kafka Kafka
	runs  map[string]*Run
}

// Confirm makes at most two real runs.
func (c *Confirmer) Confirm(r Risk) *Confirmation {
	x, err := c.design(r)
	if err != nil {
		return Refusal(err.Error())
	}
	before, err := c.run(x.weak, x.Case, "without the cure")
	if err != nil {
		return Refusal(err.Error())
	}
	result := &Confirmation{Drill: x.Drill.Name, Reductions: x.reductions, Before: before}
	switch seen := ofKind(before.Symptoms, r.Symptom.Kind); {
	case seen != nil:
		result.Status, result.Text = Confirmed, fmt.Sprintf("Confirmed on %s, in the drill %s. %s", before.Against, x.Drill.Name, seen.Text)
	case before.doubt != "":
		result.Status, result.Text = NotRunnable, Refusal(before.doubt).Text
	default:
		result.Status = NotReproduced
		result.Text = fmt.Sprintf("Not reproduced in one run of the drill %s on %s. That does not rule the risk out.%s",
			x.Drill.Name, before.Against, besides(before.Symptoms))
	}
	if result.Status == Confirmed && x.cured != nil {
		c.confirmCure(x, r.Symptom.Kind, result)
	}
	if r.IsOfClient && before.simulatesClients {
		result.Text += " The clients were simulated; --time real runs the real library."
	}
	return result
}

func (c *Confirmer) confirmCure(x experiment, kind probe.SymptomKind, result *Confirmation) {
	after, err := c.run(x.cured, x.Case, "with the cure")
	if result.After = after; err != nil {
		after = &Run{doubt: err.Error()}
	}
	switch left := ofKind(after.Symptoms, kind); {
	case left != nil:
		result.CureStatus, result.Text = NotReproduced, result.Text+" The cure did NOT work there. "+left.Text
	case after.doubt != "":
		result.CureStatus, result.Text = NotRunnable, result.Text+" The run with the cure proves nothing: "+sentence(after.doubt)
	default:
		result.CureStatus, result.Text = Confirmed, result.Text+" With the cure, that does not happen."+besides(after.Symptoms)
	}
}

// Refusal is the result for a risk that cannot run.
func Refusal(why string) *Confirmation {
	return &Confirmation{Status: NotRunnable, Text: "Not runnable here: " + sentence(why)}
}

// sentence joins the lines of an error that lists several reasons.
func sentence(text string) string {
	text = strings.ReplaceAll(strings.ReplaceAll(strings.TrimSpace(text), ":\n", ": "), "\n", "; ")
	return strings.TrimSuffix(strings.Join(strings.Fields(text), " "), ".") + "."
}

func besides(symptoms []probe.Symptom) string {
	if len(symptoms) == 0 {
		return ""
	}
	return " But that run has another problem. " + symptoms[0].Text
}

// Assume says that the runs had guessed values. Kafka can confirm what follows from a guess, but not the guess.
func (c *Confirmation) Assume(keys []string) {
	if c.Status == Confirmed && len(keys) > 0 {
		c.Text = "Only if the assumed " + strings.Join(keys, ", ") + " is right, which no run can show: " + c.Text
	}
}

// Details adds to the text how the cluster was reduced.
func (c *Confirmation) Details() string {
	if len(c.Reductions) == 0 {
		return c.Text
	}
	return c.Text + " The real cluster had " + strings.Join(c.Reductions, "; ") + "."
}

func ofKind(symptoms []probe.Symptom, kind probe.SymptomKind) *probe.Symptom {
	if i := slices.IndexFunc(symptoms, func(s probe.Symptom) bool { return s.Kind == kind }); i >= 0 {
		return &symptoms[i]
	}
	return nil
}

func symptomsOf(o *probe.Outcome) []probe.Symptom {
	return append(append([]probe.Symptom{}, o.Symptoms...), o.Inherent...)
}

func (c *Confirmer) run(v *lab.Variant, in probe.Case, title string) (*Run, error) {
	s, err := c.Bench.ForRealRun(v, in)
	if err != nil {
		return nil, err
	}
	text := string(spec.Marshal(s))
	if known := c.runs[text]; known != nil {
		return known, nil
	}
	if s, err = spec.Load([]byte(text), s.File); err != nil { // the loader completes the thresholds
		return nil, err
	}
	result, err := c.Kafka.Run(s, in.Drill.Name+" "+title)
	if err != nil {
		return nil, err
	}
	o := c.Bench.AssessReal(s, in, result)
	if c.runs == nil {
		c.runs = map[string]*Run{}
	}
	c.runs[text] = &Run{
		Against: result.Against, Symptoms: symptomsOf(o), Scenario: text, doubt: cmp.Or(o.Doubt, o.Skipped),
		Figures: figuresOf(s, o.Figures), Simulated: figuresOf(s, c.simulate(v, in).Figures), simulatesClients: result.RanKafka(),
	}
	return c.runs[text], nil
}
