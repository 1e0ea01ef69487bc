package reports

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/internal/text/uplot"
)

//go:embed assets/page.html
var pageTemplate string

//go:embed assets/page.css
var pageCSS string

// StyleSheet is the CSS of the HTML report, for pages that link to reports.
func StyleSheet() string { return pageCSS }

//go:embed assets/page.js
var pageJS string

//go:embed assets/timeline.css
var timelineCSS string

//go:embed assets/timeline.js
var timelineJS string

// Every page is a copy of uPlot, so every page carries its licence.
var uplotJS, uplotCSS, uplotLicence = uplot.JS, uplot.CSS, uplot.License

const uplotVersion = uplot.Version

// The page shows the worst and the first of long lists; result.json has the rest.
const (
	pageAnomaliesMax      = 200
	pageFaultsMax         = 200
	pageUnavailabilityMax = 48
	pagePartitionsMax     = 96
	pageTableRowsMax      = 72
)

var page = sync.OnceValue(func() *template.Template { return template.Must(template.New("page").Parse(pageTemplate)) })

// HTML is one self-contained page: it loads nothing, so that it works from a
// file and without a network, and everything in it that came from outside is
// escaped.
func HTML(r *Result) ([]byte, error) {
	var b bytes.Buffer
	if err := page().Execute(&b, newPageView(r)); err != nil {
		return nil, fmt.Errorf("render the page of %s seed %d: %w", r.Scenario, r.Seed, err)
	}
	return b.Bytes(), nil
}

// pageView is what the template needs, with all figures already spelled.
type pageView struct {
	R              *Result
	Icon, Verdict  string
	Lede           string
	Shortfalls     string
	Answer         answer
	Caveats        []string
	CaveatSummary  string
	Causes         []causeRow
	CausesMore     int
	Program        string
	OnlyProgram    bool // the result has no figures of the cluster
	Tiles          []tile
	ClaimsHeld     string
	Claims         []markedRow
	Thresholds     []thresholdRow
	Faults         []faultRow
	FaultsMore     int
	Latency        []latencyRow
	Anomalies      []anomalyRow
	AnomaliesMore  int
	AnomaliesTotal string
	ThresholdsHeld string
	Gaps           []gapRow
	GapsMore       string
	NoGap          string
	Stalls         []tile
	Partitions     []latencyRow
	PartitionsMore int
	Facts          []tile
	Picture        *picture
	Matrix         *matrix
	Breakdown      *breakdownTable
	Headroom       *headroomTable
	SeriesEvery    string
	SeriesRows     []seriesRow
	Data           chartData

	Linearizability linearizabilityView

	CSS, TimelineCSS, UplotCSS template.CSS
	JS, TimelineJS, UplotJS    template.JS
	UplotVersion               string
}

// tile is a figure with its name; Bad colours it.
type tile struct {
	Name, Value, Note string
	Bad               bool
}

// Wide reports whether the note needs two columns, lest it make the whole row of tiles taller.
func (t tile) Wide() bool { return textlayout.Width(t.Note) > 48 }

// NoteParts splits the note after each underscore or dot between two letters. A tile is too narrow for a name such as
// NETWORK_EXCEPTION or request.timeout.ms, and the page lets it wrap at these places.
func (t tile) NoteParts() (parts []string) {
	start := 0
	for i := 1; i < len(t.Note)-1; i++ {
		if (t.Note[i] == '_' || t.Note[i] == '.') && unicode.IsLetter(rune(t.Note[i-1])) && unicode.IsLetter(rune(t.Note[i+1])) {
			parts, start = append(parts, t.Note[start:i+1]), i+1
		}
	}
	return append(parts, t.Note[start:])
}

type markedRow struct{ Class, Sign, Word, Name, Why string }

type thresholdRow struct {
	Class, Sign, Word string
	Threshold
}

type faultRow struct {
	Number                     int
	Name, Target, Detail, When string
	Lasted                     string
}

type latencyRow struct {
	Kind, Phase string
	Cells       []string
}

type anomalyRow struct{ Kind, Text, Facts, Picture, JSON string }

// newAnomalyRow is a finding as a sentence, what is known about it, and the same for
// tools.
func newAnomalyRow(r *Result, a *Anomaly) anomalyRow {
	row := anomalyRow{Kind: a.Kind, Text: strings.TrimSpace(strings.TrimPrefix(a.sentence(), a.Kind))}
	claim, event, picture := "", "", ""
	if a.Claim != "" {
		claim = "violates " + a.Claim
	}
	if a.Event > 0 {
		event = "at " + clockText(a.AtSeconds) + ", event " + count(int64(a.Event))
	}
	if r.Pictures[a.Picture] != nil {
		row.Picture = a.Picture
	} else if a.Picture != "" { // a stored result has only the name
		picture = "picture: " + a.Picture
	}
	row.Facts = join(claim, event, picture)
	text, err := json.MarshalIndent(a, "", "  ")
	if err != nil {
		text = []byte(err.Error()) // a time that JSON cannot hold
	}
	row.JSON = string(text)
	return row
}

type gapRow struct {
	Partition string
	Bars      []gapBar
}

type gapBar struct{ Kind, Length, At, Percent string }

type seriesRow struct{ Cells []string }

func newPageView(r *Result) *pageView {
	v := &pageView{
		R: r, Icon: r.Verdict.mark().sign, Verdict: strings.ToUpper(string(r.Verdict)),
		CSS: template.CSS(pageCSS), TimelineCSS: template.CSS(timelineCSS), UplotCSS: template.CSS(uplotCSS), TimelineJS: template.JS(timelineJS),
		JS: template.JS(pageJS), UplotJS: template.JS("/*\n" + uplotLicence + "*/\n" + uplotJS), UplotVersion: uplotVersion,
	}
	speed := speedText(r.VirtualSeconds, r.CPUSeconds)
	if speed != "" {
		speed += " real time"
	}
	v.Lede = join(secondsText(r.VirtualSeconds)+" of virtual time", plural.Of(int64(r.Events), "event"),
		secondsText(r.CPUSeconds)+" CPU", speed, BytesText(r.PeakRSSBytes)+" peak memory")
	if r.Real {
		v.Lede = secondsText(r.VirtualSeconds) + " on real processes"
	}
	v.Shortfalls = join(shortfallTexts(r.Shortfalls)...)
	v.Answer = r.answer()
	v.caveats(r)
	v.causes(r)
	v.judgements(r)
	v.Linearizability = newLinearizabilityView(r)
	v.faults(r)
	v.tiles(r)
	v.objectStores(r)
	v.failovers(r)
	v.latency(r)
	v.gaps(r)
	v.partitions(r)
	if r.LoadTest != nil {
		v.loadTest(r)
	}
	if r.Program != nil {
		v.Program = ProgramText(r.Program)
		if r.Records.Offered == 0 { // the tiles are about the scenario's own load
			v.Tiles = nil
		}
		if v.OnlyProgram = r.Events == 0 && !r.Real; v.OnlyProgram {
			v.Lede = secondsText(r.VirtualSeconds) + " of virtual time"
		}
	}
	v.markMissed(r)
	if model := r.Fidelity.model(); len(model) > 0 {
		v.Facts = append(v.Facts, tile{Name: "predicts", Value: strings.Join(model, ", ")})
	}
	v.Picture = newPicture(r)
	v.Matrix = newMatrix(r.ZoneTraffic)
	v.Breakdown = newBreakdownTable(r.LatencyBreakdown)
	v.Headroom = newHeadroomTable(r, r.Headroom)
	v.Data = newChartData(r)
	v.series(r)
	return v
}

// class is how the style sheet calls a mark.
func (m mark) class() string {
	switch m {
	case markHeld:
		return "good"
	case markFailed:
		return "bad"
	case markUndecided:
		return "unsure"
	}
	return "off"
}

func (v *pageView) judgements(r *Result) {
	made, held := r.claimTally()
	v.ClaimsHeld = fmt.Sprintf("%d of %d passed", held, made)
	for _, m := range []mark{markFailed, markUndecided, markHeld, markNotChecked, markNotMade} {
		for i := range r.Claims {
			if c := &r.Claims[i]; r.claimMark(c) == m {
				row := markedRow{m.class(), m.sign, m.word, c.title(), c.Why}
				if !c.checks() { // the tally leaves it out
					row.Class, row.Sign, row.Word = markNotMade.class(), markNotMade.sign, "for information"
				}
				v.Claims = append(v.Claims, row)
			}
		}
	}
	v.ThresholdsHeld = fmt.Sprintf("%d of %d met", r.thresholdTally(), len(r.Thresholds))
	for _, h := range r.Thresholds {
		m := r.thresholdMark(&h)
		row := thresholdRow{m.class(), m.sign, m.word, h}
		row.Measured = h.measuredText()
		switch m {
		case markFailed:
			row.Word = "missed"
		case markHeld:
			row.Word = "met"
		}
		v.Thresholds = append(v.Thresholds, row)
	}
	for i := range r.Anomalies[:min(len(r.Anomalies), pageAnomaliesMax)] {
		v.Anomalies = append(v.Anomalies, newAnomalyRow(r, &r.Anomalies[i]))
	}
	v.AnomaliesTotal = count(int64(max(r.AnomaliesTotal, len(r.Anomalies))))
	v.AnomaliesMore = max(r.AnomaliesTotal-len(v.Anomalies), 0)
}

func (v *pageView) faults(r *Result) {
	for i, f := range r.Faults[:min(len(r.Faults), pageFaultsMax)] {
		row := faultRow{Number: i + 1, Name: f.Name, Target: f.Target, Detail: f.Detail, When: clockText(f.FromSeconds), Lasted: "an instant"}
		if f.ToSeconds > f.FromSeconds {
			row.When += " – " + clockText(f.ToSeconds)
			row.Lasted = secondsText(f.ToSeconds - f.FromSeconds)
		}
		v.Faults = append(v.Faults, row)
	}
	v.FaultsMore = len(r.Faults) - len(v.Faults)
}

// recoveryTiles shows no time for a run without a fault, unless a client never caught up.
func (r *Result) recoveryTiles() []tile {
	recovery := func(name string, seconds float64, note string) tile {
		if len(r.Faults) == 0 && seconds >= 0 {
			return tile{name, "–", "there was no fault", false}
		}
		return tile{name, r.eventually(seconds), note, seconds < 0 && !r.Partial}
	}
	note := "from the fault to full service"
	if len(r.Outages) > 1 && r.RTOSeconds >= 0 {
		note = "the longest of " + plural.Of(len(r.Outages), "outage")
	}
	return []tile{recovery("RTO", r.RTOSeconds, note), recovery("lag recovery", r.LagRecoverySeconds, "peak "+count(r.PeakLagRecords)+" records")}
}

func (v *pageView) tiles(r *Result) {
	n := &r.Records
	lost := tile{"lost", count(n.Lost), "after being acknowledged", n.Lost > 0}
	switch p := r.PermittedLoss; {
	case r.lossPermitted():
		lost = tile{"lost, as permitted", count(n.Lost), "exactly as predicted from the elections", false}
		if p.Unpredictable {
			lost.Note = "a number which cannot be predicted"
		}
	case p != nil && n.Lost == 0 && p.Predicted == 0:
		lost.Note = "although the configuration permits loss"
	case p != nil && p.Unpredictable:
		lost.Note = "a number which cannot be predicted"
	case p != nil && p.Predicted == n.Lost:
		lost.Note = "in leader elections"
	case p != nil:
		lost.Note, lost.Bad = "the elections explain "+count(p.Predicted), true
	}
	v.Tiles = []tile{
		{"records acked", shortCount(n.Acked), "of " + count(n.Offered) + " offered", false},
		lost,
		r.unlessClaimed("no_broker_duplicates", tile{"duplicated", count(n.Duplicated), "stored at two offsets", n.Duplicated > 0}),
		r.unlessClaimed("no_reorder", tile{"reordered", count(n.Reordered), "compared with the send order", n.Reordered > 0}),
	}
	v.Tiles = append(v.Tiles, r.shortfallTiles()...)
	v.Tiles = append(v.Tiles, r.outageTile())
	v.Tiles = append(v.Tiles, latencyTile(produceLabel, &r.Latency.Produce))
	if r.Latency.E2E.Whole.Count > 0 {
		v.Tiles = append(v.Tiles, latencyTile(endToEndLabel, &r.Latency.E2E))
	}
	if !r.Real { // only the simulator measures these
		v.Tiles = append(v.Tiles, r.recoveryTiles()...)
		v.Facts = []tile{
			{Name: "leader elections", Value: count(int64(r.Elections))},
			{Name: "controller elections", Value: count(int64(r.ControllerElections))},
			{Name: "ISR shrinks", Value: count(int64(r.ISRShrinks))},
			{Name: "ISR expands", Value: count(int64(r.ISRExpands))},
			{Name: "produce retries", Value: count(r.ProduceRetries)},
			{Name: "RPO", Value: fmt.Sprintf("%s records, %s, %s", count(r.RPO.Records), BytesText(r.RPO.Bytes), secondsText(r.RPO.Seconds)), Bad: r.RPO.Records > 0 && !r.lossPermitted()},
			{Name: "trace hash", Value: r.TraceHash},
		}
	}
	v.Facts = append(v.Facts, []tile{
		{Name: "rebalances", Value: count(int64(r.Rebalances))},
		{Name: "errors to applications", Value: count(r.ProduceErrors)},
		{Name: "delivered", Value: count(n.Delivered)},
		{Name: "redelivered", Value: count(n.Redelivered)},
		{Name: "unknown outcome", Value: count(n.Unknown)},
		{Name: "failed, not appended", Value: count(n.Failed)},
		{Name: "unverified", Value: count(n.Unverified), Bad: n.Unverified > 0},
		{Name: "compacted away", Value: count(n.Compacted)},
	}...)
	v.Facts = append(v.Facts, r.fates()...)
	for i := range r.Groups {
		if g := &r.Groups[i]; g.disturbed() {
			v.Facts = append(v.Facts, tile{Name: "group " + g.Group, Value: g.cost()})
		}
	}
	for _, text := range r.frequentErrors(errorsMax) {
		v.Facts = append(v.Facts, tile{Name: "client error, " + text, Value: count(r.ClientErrors[text])})
	}
}

// unlessClaimed takes the colour from what the configuration does not rule out.
func (r *Result) unlessClaimed(claim string, t tile) tile {
	is := func(made, held bool) bool {
		return slices.ContainsFunc(r.Claims, func(c Claim) bool { return c.Name == claim && c.Made == made && (!made || c.Held == held) })
	}
	if t.Bad && is(false, false) && !is(true, false) {
		t.Bad, t.Note = false, "which the configuration permits"
	}
	return t
}

func (v *pageView) latency(r *Result) {
	for _, kind := range []struct {
		name   string
		phases *Phases
	}{{"produce", &r.Latency.Produce}, {"end to end", &r.Latency.E2E}} {
		for _, q := range kind.phases.named() {
			if q.Count > 0 {
				v.Latency = append(v.Latency, latencyRow{kind.name, q.Name, []string{millisText(q.P50), millisText(q.P95),
					millisText(q.P99), millisText(q.P999), millisText(q.Max), count(q.Count)}})
			}
		}
	}
}

// gaps are the longest outages of each partition, the longest first, as bars on one
// scale; what was never unavailable has none.
func (v *pageView) gaps(r *Result) {
	longest := func(u *Unavailability) float64 { return max(u.LongestSeconds, u.FetchLongestSeconds) }
	list := slices.DeleteFunc(slices.Clone(r.Unavailability), func(u Unavailability) bool { return !(longest(&u) > 0) })
	slices.SortStableFunc(list, func(a, b Unavailability) int {
		return cmp.Or(cmp.Compare(b.LongestSeconds, a.LongestSeconds), cmp.Compare(b.FetchLongestSeconds, a.FetchLongestSeconds))
	})
	v.NoGap = r.produceGaps().none
	scale := 0.0
	for i := range list {
		scale = max(scale, longest(&list[i]))
	}
	bar := func(kind string, length, from float64) gapBar {
		return gapBar{kind, secondsText(length), clockText(from), fmt.Sprintf("%.1f", 100*length/scale)}
	}
	for i := range list {
		u := &list[i]
		if i == pageUnavailabilityMax {
			v.GapsMore = fmt.Sprintf("and %s, with no produce outage longer than %s",
				plural.Of(int64(len(list)-i), "partition"), secondsText(u.LongestSeconds))
			break
		}
		row := gapRow{Partition: u.Partition}
		if u.LongestSeconds > 0 {
			row.Bars = append(row.Bars, bar("produce", u.LongestSeconds, u.FromSeconds))
		}
		if u.FetchLongestSeconds > 0 {
			row.Bars = append(row.Bars, bar("fetch", u.FetchLongestSeconds, u.FetchFromSeconds))
		}
		v.Gaps = append(v.Gaps, row)
	}
	for _, s := range r.Stalls {
		row := tile{Name: s.What, Value: "never"}
		if s.LongestSeconds > 0 {
			row.Value = "at most " + secondsText(s.LongestSeconds) + ", from " + clockText(s.FromSeconds)
		}
		v.Stalls = append(v.Stalls, row)
	}
}

// partitions is the table of single partitions' latencies, the slowest outside of
// faults first.
func (v *pageView) partitions(r *Result) {
	list := slices.Clone(r.PartitionLatency)
	slices.SortStableFunc(list, func(a, b PartitionLatency) int { return cmp.Compare(b.Outside.P99, a.Outside.P99) })
	for _, p := range list[:min(len(list), pagePartitionsMax)] {
		row := latencyRow{p.Kind, p.Partition, nil}
		for _, q := range []*Quantiles{&p.Before, &p.During, &p.After} {
			row.Cells = append(row.Cells, dashIfZero(q.P50), dashIfZero(q.P99), dashIfZero(q.Max))
		}
		v.Partitions = append(v.Partitions, row)
	}
	v.PartitionsMore = len(list) - len(v.Partitions)
}

// series is the table beside the charts, for those who cannot see them.
func (v *pageView) series(r *Result) {
	rows, every := thin(r.Series, pageTableRowsMax)
	v.SeriesEvery = plural.Of(every, "second")
	for _, p := range rows {
		lag, under := count(p.Lag), count(int64(p.UnderReplicated))
		if !r.hasLag() {
			lag = "–"
		}
		if !r.hasReplicas() {
			under = "–"
		}
		v.SeriesRows = append(v.SeriesRows, seriesRow{[]string{clockText(float64(p.Second)), count(p.Acked), count(p.Delivered),
			dashIfZero(p.ProduceP50), dashIfZero(p.ProduceP99), dashIfZero(p.ProduceMax), dashIfZero(p.E2EP99),
			lag, under, count(p.Errors)}})
	}
}

func dashIfZero(ms float64) string {
	if ms <= 0 || math.IsNaN(ms) {
		return "–"
	}
	return millisText(ms)
}

// Warnings returns the result's warnings with their labels.
func (v *pageView) Warnings() (lines []string) {
	for _, text := range v.R.Warnings {
		lines = append(lines, labelledWarning(text))
	}
	return lines
}
