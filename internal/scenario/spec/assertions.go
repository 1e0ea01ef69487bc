package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// decodeAssertions reads { metric: "p99<20ms" }, { metric: [..] } and
// { metric: { series: "max<=15s" } }.
func decodeAssertions(d *yamltree.Decoder, n *yamltree.Node, path string, f *yamltree.Field, out *[]Assertion) *yamltree.Error {
	what := f.Key
	if n.Kind != yamltree.Mapping {
		return d.FailAt(n, fmt.Sprintf("%s must be a mapping from metrics to assertions, not %s", what, n.Kind))
	}
	names := make([]string, len(metrics))
	for i, m := range metrics {
		names[i] = m.name
	}
	if len(n.Keys) == 0 {
		return d.FailAt(n, what+" asserts nothing: name a metric, or leave it out")
	}
	for i, key := range n.Keys {
		m, ok := findMetric(yamltree.Spelled(key.Text, names))
		if !ok {
			d.Report(path, d.Unknown(key, "metric", key.Text, names))
			continue
		}
		d.SetPlace(path+"/"+m.name, key)
		d.Report(path, decodeMetric(d, n.Values[i], path+"/"+m.name, m, out))
	}
	return nil
}

func decodeMetric(d *yamltree.Decoder, n *yamltree.Node, path string, m metric, out *[]Assertion) *yamltree.Error {
	if n.Kind != yamltree.Mapping {
		return decodeAssertionTexts(d, n, m, "", out)
	}
	if len(n.Keys) == 0 {
		return d.FailAt(n, m.name+" needs an assertion, such as "+exampleOf(m))
	}
	for i, series := range n.Keys {
		d.SetPlace(path+"/"+series.Text, series)
		if !slices.Contains(m.series, series.Text) && m.clients == "" && (series.Text != ProgramName || !slices.Contains(programMetrics, m.name)) {
			return d.FailAt(series, fmt.Sprintf("%s has no such series; it has: %s", m.name, strings.Join(m.series, ", ")), nearest(series.Text, m.series))
		}
		name := series.Text
		if name == "count" || name == "total" {
			name = ""
		}
		d.Report(path, decodeAssertionTexts(d, n.Values[i], m, name, out))
	}
	return nil
}

func decodeAssertionTexts(d *yamltree.Decoder, n *yamltree.Node, m metric, series string, out *[]Assertion) *yamltree.Error {
	items := []*yamltree.Node{n}
	if n.Kind == yamltree.Sequence {
		items = n.Values
	}
	if len(items) == 0 {
		return d.FailAt(n, m.name+" needs an assertion, such as "+exampleOf(m))
	}
	for _, item := range items {
		if item.Kind != yamltree.Scalar || item.Text == "" {
			return d.FailAt(item, fmt.Sprintf("an assertion is a text such as %q", exampleOf(m)))
		}
		a, problem, suggestion := parseAssertion(m, series, item.Text)
		if problem != "" {
			d.Report("expect", d.FailAt(item, problem, suggestion))
			continue
		}
		*out = append(*out, a)
	}
	return nil
}

// encodeAssertions groups assertions by metric and series, in the order of
// their first mention.
func encodeAssertions(list []Assertion) *yamltree.Node {
	out := &yamltree.Node{Kind: yamltree.Mapping}
	for i, a := range list {
		first := true
		for _, earlier := range list[:i] {
			first = first && earlier.Metric != a.Metric
		}
		if first {
			out.Add(a.Metric, encodeMetric(list[i:], a.Metric))
		}
	}
	return out
}

func encodeMetric(list []Assertion, name string) *yamltree.Node {
	bySeries := &yamltree.Node{Kind: yamltree.Mapping}
	for _, a := range list {
		if a.Metric != name {
			continue
		}
		at := -1
		for i, key := range bySeries.Keys {
			if key.Text == a.Series {
				at = i
			}
		}
		if at < 0 {
			bySeries.Add(a.Series, &yamltree.Node{Kind: yamltree.Sequence})
			at = len(bySeries.Keys) - 1
		}
		bySeries.Values[at].Values = append(bySeries.Values[at].Values, yamltree.Text(a.Text))
	}
	if len(bySeries.Keys) == 1 && bySeries.Keys[0].Text == "" {
		return bySeries.Values[0]
	}
	for _, key := range bySeries.Keys {
		if m, ok := findMetric(name); ok && key.Text == "" {
			key.Text = m.series[len(m.series)-1] // count or total, which come last
		}
	}
	return bySeries
}
