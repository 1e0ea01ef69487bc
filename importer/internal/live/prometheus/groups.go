package prometheus

import (
	"context"
	"maps"
	"math"
	"regexp"
	"slices"

	"github.com/prometheus/common/model"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// exporterTolerance is how far an exporter's records may be from the brokers', which do not count the markers of transactions.
const exporterTolerance = 0.25

// readGroups takes the groups whose offsets moved at the peak or else, in MSK, those that had a lag.
func (r *reader) readGroups(ctx context.Context) (err error) {
	groups := map[string]*Group{}
	add := func(expression, label string) error {
		samples, err := r.server.at(ctx, expression, r.Peak)
		for _, s := range samples {
			name := string(s.Metric[model.LabelName(label)])
			if groups[name] == nil {
				groups[name] = &Group{Name: name}
			}
			groups[name].Topics = append(groups[name].Topics, string(s.Metric["topic"]))
		}
		return err
	}
	if r.exporter != nil {
		names := r.exporter.naming.client
		commits := r.exporter.offsetRate(ofTopics(metric{name: names.committedOffsets}))
		if err = add("sum by ("+names.groupLabel+", topic) ("+commits+") > 0", names.groupLabel); err == nil {
			err = r.exporter.countMembers(ctx, groups)
		}
	} else if r.naming.hasNameLabel {
		err = add("count by (groupId, topic) ("+r.selector(mskLags)+")", "groupId")
	}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		r.Groups = append(r.Groups, *groups[name])
	}
	return err
}

func (r *reader) countMembers(ctx context.Context, groups map[string]*Group) error {
	names := r.naming.client
	samples, err := r.server.at(ctx, "max by ("+names.groupLabel+") ("+r.selector(metric{name: names.members})+")", r.Peak)
	for _, s := range samples {
		if g := groups[string(s.Metric[model.LabelName(names.groupLabel)])]; g != nil {
			g.Members = count(s.Value)
		}
	}
	return err
}

// findExporter looks for an exporter that is a client of this cluster. Such an exporter has its own job and address, and
// may lack the brokers' other labels. It belongs to this cluster if it has seen the same records.
func (r *reader) findExporter(ctx context.Context) error {
	if !r.naming.hasMBeans() {
		r.exporter = r
		return nil
	}
	ofCluster := lists.Filter(r.selected, func(m matcher) bool { return m.name != "job" && m.name != "instance" })
	other := ""
	for _, selected := range slices.CompactFunc([]matchers{ofCluster, loosened(ofCluster), nil}, slices.Equal) {
		for _, n := range lists.Filter(namings, func(n naming) bool { return !n.hasMBeans() }) {
			exporter := r.readerOf(n, selected)
			samples, err := r.server.at(ctx, exporter.writtenRates(), r.Peak)
			if err != nil {
				return err
			}
			if len(samples) == 0 {
				continue
			}
			if r.hasSameRecords(samples) {
				r.exporter = exporter
				return nil
			}
			other = n.client.endOffsets
		}
	}
	if other != "" {
		r.Warn(fact.Origin{}, "The offsets in %s disagree with these brokers' records, so that exporter's groups are left out. "+
			"It may watch another cluster, or only some topics.", other)
	}
	return nil
}

// loosened returns matchers that also allow any namespace, and a missing label.
func loosened(strict matchers) (loose matchers) {
	for _, m := range strict {
		if m.operator == "=" {
			m = matcher{m.name, "=~", regexp.QuoteMeta(m.value) + "|"}
		}
		if !slices.Contains(namespaceLabels, m.name) {
			loose = append(loose, m)
		}
	}
	return loose
}

// readerOf returns a reader of other series in the same period.
func (r *reader) readerOf(n naming, selected matchers) *reader {
	return &reader{Load: Load{To: r.To, Peak: r.Peak, Window: r.Window}, server: r.server, naming: n, selected: selected}
}

func (r *reader) hasSameRecords(topics model.Vector) bool {
	total := r.Total().Records
	difference := total
	for _, s := range topics {
		own := 0.0
		if t := r.Topic(string(s.Metric["topic"])); t != nil {
			own = t.Records
		}
		difference += math.Abs(float64(s.Value)-own) - own
	}
	return total > 0 && difference <= exporterTolerance*total
}
