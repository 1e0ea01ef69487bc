package prometheus

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/common/model"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/reports"
)

// target is the labels that a scrape adds to the series of a broker or an exporter.
type target model.Metric

var (
	// clusterLabels tell the clusters of one server apart.
	clusterLabels = []string{
		"strimzi_io_cluster", "kafka_cluster", "kafka_cluster_id", "msk_cluster", "cluster", "cluster_name", "clusterName", "cluster_id",
		"kafka_cluster_alias", "kafka_cluster_name", "k8s_cluster_name", "k8s_namespace_name",
		"namespace", "kubernetes_namespace", "exported_namespace", "env", "environment", "region",
	}
	// mskAddress has the cluster's name, the rest of the broker's host, and the port of the JMX exporter.
	mskAddress = regexp.MustCompile(`^b-\d+\.([^.]+)(\..+\.amazonaws\.com(?:\.cn)?):11001$`)
)

// matchersOf returns the target's value for each label, which is empty for a label that it lacks.
func (t target) matchersOf(labels []string) (list matchers) {
	for _, name := range labels {
		list = append(list, matcher{name, "=", string(t[model.LabelName(name)])})
	}
	return list
}

// cluster returns the matchers of the target's cluster.
func (t target) cluster() matchers {
	list := lists.Filter(t.matchersOf(clusterLabels), func(m matcher) bool { return m.value != "" })
	if parts := mskAddress.FindStringSubmatch(string(t["instance"])); parts != nil {
		list = append(list, matcher{"instance", "=~", "b-[0-9]+[.]" + strings.ReplaceAll(parts[1]+parts[2], ".", "[.]") + ":.*"})
	}
	return list
}

// mskName returns the cluster's name in the address of an MSK broker, or "".
func (t target) mskName() string {
	if parts := mskAddress.FindStringSubmatch(string(t["instance"])); parts != nil {
		return parts[1]
	}
	return ""
}

// candidate is the series that have the same cluster labels.
type candidate struct {
	// labels lacks those that the user has selected.
	labels matchers
	// naming is the most preferred one that the series have, and targets are the targets with that naming.
	naming  naming
	targets []target
	// strays are further brokers, whose MBeans have another naming.
	strays []target
}

func (c *candidate) hasMBeans() bool { return c.naming.hasMBeans() }

// findCluster chooses the naming and the matchers, from the series at the end of the period.
func (r *reader) findCluster(ctx context.Context, declared Declared) error {
	all, err := r.listCandidates(ctx)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return r.lacksMetrics()
	}
	if all, err = r.dropOwnExporters(ctx, all); err != nil {
		return err
	}
	if err := r.chooseCluster(all, declared); err != nil {
		return err
	}
	if err := r.noteScrapes(); err != nil {
		return err
	}
	return r.checkSingleCluster(ctx)
}

// listCandidates returns the candidates with MBeans first.
func (r *reader) listCandidates(ctx context.Context) (all []*candidate, err error) {
	for _, n := range namings {
		samples, err := r.server.at(ctx, "count without (topic, partition, name) ("+r.selector(n.written())+")", r.To)
		if err != nil {
			return nil, err
		}
		for _, s := range samples {
			all = r.addTarget(all, n, target(s.Metric))
		}
	}
	return all, nil
}

func (r *reader) addTarget(all []*candidate, n naming, t target) []*candidate {
	// The user's matcher for a label says that all its values are one cluster, as with a region for each rack.
	labels := lists.Filter(t.cluster(), func(m matcher) bool { return !r.selected.has(m.name) })
	c := lists.First(all, func(c *candidate) bool {
		if c.hasMBeans() && !n.hasMBeans() { // an exporter may lack some of its brokers' labels
			return len(lists.Without(labels, c.labels)) == 0
		}
		return slices.Equal(labels, c.labels)
	})
	hasAddress := func(other target) bool { return other["instance"] == t["instance"] }
	switch {
	case c == nil:
		return append(all, &candidate{labels: labels, naming: n, targets: []target{t}})
	case c.naming == n:
		c.targets = append(c.targets, t)
	case n.hasMBeans() && !slices.ContainsFunc(c.targets, hasAddress):
		c.strays = append(c.strays, t)
	}
	return all
}

// dropOwnExporters removes the exporters that watch the server's only brokers under other labels, as from another namespace.
// Such an exporter sees the same records as the brokers.
func (r *reader) dropOwnExporters(ctx context.Context, all []*candidate) ([]*candidate, error) {
	kept := lists.Filter(all, (*candidate).hasMBeans)
	if len(kept) != 1 || len(all) == 1 {
		return all, nil
	}
	brokers := r.readerOf(kept[0].naming, r.selected.with(kept[0].labels...))
	brokers.targets, brokers.Peak = kept[0].targets, r.To
	if err := errors.Join(brokers.noteScrapes(), brokers.readRates(ctx)); err != nil {
		return nil, err
	}
	for _, c := range all[1:] {
		samples, err := r.server.at(ctx, r.readerOf(c.naming, r.selected.with(c.labels...)).writtenRates(), r.To)
		if err != nil {
			return nil, err
		}
		if !brokers.hasSameRecords(samples) {
			kept = append(kept, c)
		}
	}
	return kept, nil
}

func (r *reader) lacksMetrics() error {
	where := "at the end of the period"
	if len(r.selected) > 0 {
		where = "that matches " + r.selected.String() + " " + where
	}
	return fmt.Errorf("there is no series of a Kafka topic %s, such as %s, %s or %s. Scrape the JMX exporter or kafka_exporter, "+
		"or choose an earlier end with --until", where, namings[0].written().name, namings[1].written().name, kafkaExporter.written().name)
}

// chooseCluster takes one candidate, and adds its labels to the selection. They keep out any cluster that is gone by now.
func (r *reader) chooseCluster(all []*candidate, declared Declared) error {
	chosen := all[0]
	if len(all) > 1 {
		named := lists.Filter(all, declared.isNamedBy)
		if len(named) != 1 {
			var choices []string
			for _, c := range all {
				choices = append(choices, c.labelsAmong(all).choice())
			}
			return severalClusters(slices.Sorted(slices.Values(choices)))
		}
		chosen = named[0]
		r.Inform("Prometheus has %d clusters. The load is that of %s, which has the name of the cluster in the files.", len(all), declared.Name)
	}
	if err := r.checkConflicts(declared.conflictsWith(chosen)); err != nil {
		return err
	}
	r.naming, r.targets = chosen.naming, chosen.targets
	r.Labels = r.labelsText()
	r.selected = r.selected.with(chosen.labelsAmong(all)...)
	return r.checkStrays(chosen.strays)
}

// labelsAmong returns matchers that also keep out each candidate that has the same labels and some more.
func (c *candidate) labelsAmong(all []*candidate) matchers {
	labels := slices.Clone(c.labels)
	for _, other := range all {
		more := lists.Without(other.labels, c.labels)
		switch {
		case len(more) == 0 || len(lists.Without(c.labels, other.labels)) > 0:
		case more[0].name == "instance":
			labels = lists.AppendNew(labels, matcher{"instance", "!~", more[0].value})
		default:
			labels = lists.AppendNew(labels, matcher{more[0].name, "=", ""})
		}
	}
	return labels
}

// checkConflicts refuses a label that contradicts the files, unless the user has selected by that label.
func (r *reader) checkConflicts(conflicts []conflict) error {
	var refused matchers
	var reasons []string
	for _, c := range conflicts {
		if r.selected.has(c.label.name) {
			r.Warn(fact.Origin{}, "The selected load may be that of another cluster: %s.", c.text)
		} else {
			refused, reasons = append(refused, c.label), append(reasons, c.text)
		}
	}
	if len(refused) == 0 {
		return nil
	}
	return fmt.Errorf("the metrics seem to be those of another cluster: %s. Give the server that scrapes your cluster. "+
		"To take this load anyway, add --prometheus-select %s", strings.Join(reasons, "; "), reports.ShellWord(refused.choice()))
}

// checkStrays takes brokers whose series no query reads. In another job, they count as another cluster.
func (r *reader) checkStrays(strays []target) error {
	if len(strays) == 0 {
		return nil
	}
	if jobs := valuesOf(slices.Concat(r.targets, strays), "job"); len(jobs) > 1 && !r.selected.has("job") {
		return severalClusters(jobs)
	}
	r.notePartial("Some brokers have other names for their series than %s, so their load is missing. Give all brokers the same "+
		"exporter and rules.", r.naming.written().name)
	return nil
}

// valuesOf returns the targets' distinct values of a label, each as NAME="VALUE".
func valuesOf(targets []target, label string) (words []string) {
	for _, t := range targets {
		if m := t.matchersOf([]string{label})[0]; m.value != "" {
			words = lists.AppendNew(words, m.String())
		}
	}
	slices.Sort(words)
	return words
}

// labelsText lists the values that the series have, and not the patterns that selected them.
func (r *reader) labelsText() string {
	var words []string
	for _, t := range r.targets {
		if name := t.mskName(); name != "" {
			words = lists.AppendNew(words, fmt.Sprintf("the MSK name %q", name))
		}
	}
	labels := append(slices.Clone(clusterLabels), "job")
	for _, m := range r.selected {
		labels = lists.AppendNew(labels, m.name)
	}
	for _, label := range lists.Without(labels, []string{"instance"}) {
		words = append(words, shortened(valuesOf(r.targets, label), namedMax)...)
	}
	return strings.Join(words, ", ")
}

// shortened replaces the texts past a limit with their number.
func shortened(texts []string, limit int) []string {
	if more := len(texts) - limit; more > 0 {
		return append(texts[:limit], fmt.Sprintf("and %d more", more))
	}
	return texts
}

func severalClusters(choices []string) error {
	const listedMax = 10
	var flags []string
	for _, choice := range choices {
		flags = append(flags, "--prometheus-select "+reports.ShellWord(choice))
	}
	text := "the server has several Kafka clusters. Choose one:\n  " + strings.Join(shortened(flags, listedMax), "\n  ")
	return errors.New(text + "\nIf these are parts of one cluster, join them with a pattern: --prometheus-select 'LABEL=~.+'")
}
