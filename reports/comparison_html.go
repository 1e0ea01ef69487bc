package reports

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/internal/text/uplot"
)

var (
	//go:embed assets/comparison.html
	comparisonTemplate string
	//go:embed assets/comparison.css
	comparisonCSS string
	//go:embed assets/comparison.js
	comparisonJS string

	comparisonPage = sync.OnceValue(func() *template.Template { return template.Must(template.New("comparison").Parse(comparisonTemplate)) })
)

const (
	// comparisonRunsMax is how many runs of a variant the page lists.
	comparisonRunsMax = 20
	// plotLinesMax is the number of colours. A grid with more lines is plotted by variant number.
	plotLinesMax = 6
	// plotLabelMax is the longest value that can label the x axis.
	plotLabelMax = 16
)

type comparisonView struct {
	Title, Subtitle string
	Repeats         string
	Notes           []string
	Heads           []comparisonHead
	Metrics         []string
	Thresholds      []string
	Rows            []comparisonRow
	Constant        string
	Plots           comparisonPlots

	CSS          template.CSS
	JS           template.JS
	UplotVersion string
}

type comparisonHead struct{ Label, Path string }

type comparisonRow struct {
	Number      int
	Labels      []string
	Verdict     Verdict
	VerdictCell comparisonCell
	Metrics     []comparisonCell
	Thresholds  []thresholdCell
	Runs        []comparisonRunRow
	RunsMore    int
}

type thresholdCell struct {
	comparisonCell
	Missed bool
}

type comparisonRunRow struct {
	Name, Reason, Cause, Replay, Report string
	Verdict                             Verdict
}

// comparisonPlots is the data of the page's script. All plots share their x axis and their lines.
type comparisonPlots struct {
	XLabel string   `json:"x_label"`
	X      []string `json:"x"`
	Lines  []string `json:"lines"`
	// Connect is set if neighbours on the x axis differ in one setting only.
	Connect bool             `json:"connect"`
	Plots   []comparisonPlot `json:"plots"`
}

type comparisonPlot struct {
	Title  string      `json:"title"`
	Unit   metricUnit  `json:"unit"`
	Points []plotPoint `json:"points"`
}

type plotPoint struct {
	X    int `json:"x"`
	Line int `json:"line"`
	spreadJSON
	Text string `json:"text"`
}

// HTML returns one page with the table, a plot of each metric and the runs. It loads nothing.
func (c *Comparison) HTML() ([]byte, error) {
	varying, constant := splitConstant(c.metricColumns())
	view := comparisonView{
		Title: c.Title, Repeats: c.Repeats(), Subtitle: c.mode() + c.subtitle(), Notes: c.allNotes(), Constant: strings.ReplaceAll(constant, glue, " "), Plots: c.plots(varying),
		CSS: template.CSS(uplot.CSS + comparisonCSS), JS: template.JS("/*\n" + uplot.License + "*/\n" + uplot.JS + "\n" + comparisonJS), UplotVersion: uplot.Version,
	}
	if c.hasNames() {
		view.Heads = append(view.Heads, comparisonHead{Label: "report"})
	}
	for i, label := range c.pathLabels() {
		view.Heads = append(view.Heads, comparisonHead{label, c.Paths[i]})
	}
	for _, m := range varying {
		view.Metrics = append(view.Metrics, m.label)
	}
	for _, v := range c.Variants {
		for _, t := range v.thresholds {
			view.Thresholds = lists.AppendNew(view.Thresholds, t.name)
		}
	}
	for i := range c.Variants {
		view.Rows = append(view.Rows, c.row(i, varying, view.Thresholds))
	}
	var b bytes.Buffer
	if err := comparisonPage().Execute(&b, view); err != nil {
		return nil, fmt.Errorf("render the page of %s: %w", c.Title, err)
	}
	return b.Bytes(), nil
}

func (c *Comparison) row(index int, metrics []metricColumn, thresholds []string) comparisonRow {
	v := c.Variants[index]
	row := comparisonRow{Number: index + 1, Labels: v.Values, Verdict: v.verdict(), VerdictCell: v.verdictCell(), RunsMore: max(0, len(v.runs)-comparisonRunsMax)}
	if c.hasNames() {
		row.Labels = append([]string{v.Name}, v.Values...)
	}
	for _, m := range metrics {
		row.Metrics = append(row.Metrics, m.cells[index])
	}
	for _, name := range thresholds {
		cell := thresholdCell{comparisonCell: comparisonCell{Text: "–"}}
		if t := v.threshold(name); t != nil {
			cell = thresholdCell{comparisonCell{fmt.Sprintf("met in %d of %d", t.met, t.decided), t.measured}, t.met < t.decided}
		}
		row.Thresholds = append(row.Thresholds, cell)
	}
	passedLast := func(run variantRun) int { return slices.Index([]Verdict{Fail, Inconclusive, Pass}, run.verdict) }
	runs := slices.SortedStableFunc(slices.Values(v.runs), func(a, b variantRun) int { return cmp.Compare(passedLast(a), passedLast(b)) })
	for _, run := range runs[:len(runs)-row.RunsMore] {
		row.Runs = append(row.Runs, comparisonRunRow{run.name, run.reason, run.cause, run.replay, run.report, run.verdict})
	}
	return row
}

func (c *Comparison) plots(metrics []metricColumn) comparisonPlots {
	plots, places := c.gridLayout()
	if !plots.Connect {
		plots, places = c.listLayout()
	}
	plots.Plots = []comparisonPlot{}
	for _, m := range metrics {
		if m.isConstant() {
			continue
		}
		plot := comparisonPlot{Title: m.label, Unit: m.unit}
		for i, s := range m.spreads {
			if len(s) > 0 {
				point := places[i]
				point.spreadJSON, point.Text = s.json(), join(m.cells[i].Text, m.cells[i].Below)
				plot.Points = append(plot.Points, point)
			}
		}
		plots.Plots = append(plots.Plots, plot)
	}
	return plots
}

// gridLayout puts the path with most values on the x axis, with a line for each combination of
// the others. Connect is false if the variants do not fit that.
func (c *Comparison) gridLayout() (plots comparisonPlots, places []plotPoint) {
	if c.hasNames() || len(c.Paths) == 0 {
		return plots, nil
	}
	indexIn := func(list *[]string, text string) int {
		*list = lists.AppendNew(*list, text)
		return slices.Index(*list, text)
	}
	axis, labels := 0, c.pathLabels()
	for p := range c.Paths {
		var values []string
		for _, v := range c.Variants {
			indexIn(&values, v.Values[p])
		}
		if len(values) > len(plots.X) {
			axis, plots.X = p, values
		}
	}
	for _, v := range c.Variants {
		var others []string
		for p, label := range labels {
			if p != axis {
				others = append(others, label+"="+v.Values[p])
			}
		}
		places = append(places, plotPoint{X: indexIn(&plots.X, v.Values[axis]), Line: indexIn(&plots.Lines, cmp.Or(strings.Join(others, ", "), "median"))})
	}
	tooLong := slices.ContainsFunc(plots.X, func(value string) bool { return textlayout.Width(value) > plotLabelMax })
	plots.XLabel, plots.Connect = labels[axis], len(plots.Lines) <= plotLinesMax && !tooLong
	return plots, places
}

func (c *Comparison) listLayout() (plots comparisonPlots, places []plotPoint) {
	plots = comparisonPlots{XLabel: "variant", Lines: []string{"median"}}
	for i := range c.Variants {
		plots.X, places = append(plots.X, "#"+strconv.Itoa(i+1)), append(places, plotPoint{X: i})
	}
	return plots, places
}
