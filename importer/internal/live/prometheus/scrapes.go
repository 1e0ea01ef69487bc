package prometheus

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/prometheus/common/model"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/reports"
)

// scrapeLabels tell two scrapes of one broker apart: two jobs, or two replicas of Prometheus.
var scrapeLabels = []string{"job", "prometheus", "prometheus_replica", "replica", "__replica__", "endpoint", "service"}

// noteScrapes finds out how to count each broker once.
func (r *reader) noteScrapes() error {
	scrapes, instances := map[string]target{}, map[model.LabelValue]bool{}
	var varying []string // the labels that differ within one scrape of one address
	for _, t := range r.targets {
		instances[t["instance"]] = true
		if t.mskName() != "" { // the address is that of one broker, whatever the other labels say
			continue
		}
		scrape := t.matchersOf(scrapeLabels).String() + string(t["instance"])
		if other, isShared := scrapes[scrape]; isShared {
			varying = lists.AppendNew(varying, t.differences(other)...)
		}
		scrapes[scrape] = t
	}
	// A collector or a federation may put its own address on the series of all brokers.
	r.sharesInstance = len(varying) > 0 || instances[""]
	if !r.sharesInstance && len(instances) < len(r.targets) {
		r.Inform("Prometheus scrapes some brokers more than once. Each counts once.")
	}
	if len(varying) == 0 || !r.naming.hasMBeans() {
		return nil
	}
	return r.checkBrokerLabels(varying)
}

// differences returns the sorted names of the labels whose values differ.
func (t target) differences(other target) (names []string) {
	for name := range model.LabelSet(t).Merge(model.LabelSet(other)) {
		if t[name] != other[name] {
			names = append(names, string(name))
		}
	}
	slices.Sort(names)
	return names
}

// checkBrokerLabels refuses labels whose values recur at a second address. Either those labels or the addresses are then those of
// scrapers, and a sum would count each broker twice.
func (r *reader) checkBrokerLabels(labels []string) error {
	addresses := map[string]model.LabelValue{}
	for _, t := range r.targets {
		values := t.matchersOf(labels).choice()
		if address, isKnown := addresses[values]; isKnown && address != t["instance"] {
			return fmt.Errorf("each broker seems to be scraped more than once. Choose one scraper, with --prometheus-select %s, "+
				"or with --prometheus-select instance=ADDRESS if that is a collector's address", reports.ShellWord(values))
		}
		addresses[values] = t["instance"]
	}
	return nil
}

// checkSingleCluster finds clusters that no usual label tells apart. A cluster has one active controller.
func (r *reader) checkSingleCluster(ctx context.Context) (err error) {
	controllers := 0.0
	if r.naming.hasMBeans() {
		active := "min_over_time(" + r.selector(r.naming.gauge(controllerBean, "ActiveControllerCount")) + r.window(1) + ")"
		if controllers, err = r.value(ctx, "sum("+r.once(active)+")", r.To); err != nil {
			return err
		}
	}
	instancesOf := map[string][]model.LabelValue{}
	for _, t := range r.targets {
		job := t.matchersOf([]string{"job"})[0].String()
		instancesOf[job] = lists.AppendNew(instancesOf[job], t["instance"])
		slices.Sort(instancesOf[job])
	}
	jobs := slices.Sorted(maps.Keys(instancesOf))
	jobsDiffer := slices.ContainsFunc(jobs, func(job string) bool { return !slices.Equal(instancesOf[job], instancesOf[jobs[0]]) })
	switch {
	case jobsDiffer && (controllers > 1 || controllers == 0 && !r.selected.has("job")):
		return severalClusters(jobs)
	case controllers > 1:
		return fmt.Errorf("the metrics show %g active controllers, so they are of several clusters, or of brokers that are scraped at "+
			"two addresses. Choose by a label, with --prometheus-select NAME=VALUE or NAME=~PATTERN", controllers)
	}
	return nil
}
