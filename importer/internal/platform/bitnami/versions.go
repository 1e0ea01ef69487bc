package bitnami

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// The facts in this file are from the history of bitnami/kafka in github.com/bitnami/charts, from version 7.1.1 to 32.4.4.

// version is a version of the chart without its patch level: 2902 is 29.2.
type version int

const (
	perMajor  = 100
	lastMinor = perMajor - 1

	oldest         version = 700
	kraftByDefault version = 2200
	// withSections has a controller and a broker section in place of replicaCount, and mounts a complete server.properties.
	withSections version = 2400
	// withoutZooKeeper also has overrideConfiguration in place of extraConfig.
	withoutZooKeeper version = 3200
	newest           version = 3299
	// never is the end of a key that the newest chart reads.
	never = newest + 1
)

func (v version) String() string {
	if v%perMajor == 0 {
		return strconv.Itoa(int(v / perMajor))
	}
	return fmt.Sprintf("%d.%d", v/perMajor, v%perMajor)
}

// releases has the first chart with each release of Kafka as its default.
var releases = []struct {
	since   version
	release string
}{
	{oldest, "2.4"}, {1002, "2.5"}, {1107, "2.6"}, {1204, "2.7"}, {1217, "2.8"}, {1500, "3.1"}, {1700, "3.2"}, {1900, "3.3"}, {2100, "3.4"},
	{2300, "3.5"}, {2600, "3.6"}, {2700, "3.7"}, {3000, "3.8"}, {3100, "3.9"}, {3200, "4.0"},
}

func (v version) defaultRelease() (release string) {
	for _, r := range releases {
		if r.since <= v {
			release = r.release
		}
	}
	return release
}

// isFork reports whether a chart has a release of Kafka that not even the next major version of Bitnami's chart had.
func isFork(chart, appVersion string) bool {
	v := parseVersion(chart)
	return v >= oldest && v < newest-perMajor && parseVersion(appVersion) > parseVersion((v+perMajor).defaultRelease())
}

// span is the versions from since up to, and without, until.
type span struct{ since, until version }

func (s span) has(v version) bool { return s.since <= v && v < s.until }

// chartsOf returns the charts that came with a release of Kafka such as 3.7. Without a release it returns all.
func chartsOf(release string) span {
	charts := span{oldest, never}
	for _, r := range releases {
		if release != "" && r.release <= release {
			charts.since = r.since
		} else if release != "" {
			charts.until = min(charts.until, max(r.since, charts.since+1))
		}
	}
	return charts
}

// chartKey is a key that only some versions read.
type chartKey struct {
	path string
	span
	// property is the one that the key sets, and byDefault is the chart's default if that is not Kafka's.
	property, byDefault string
	// inSections is set if the controller and broker sections have the key too.
	inSections bool
}

var (
	beforeSections = span{oldest, withSections}
	withZooKeeper  = span{oldest, withoutZooKeeper}
)

var chartKeys = []chartKey{
	{path: "defaultReplicationFactor", span: beforeSections, property: "default.replication.factor"},
	{path: "offsetsTopicReplicationFactor", span: beforeSections, property: "offsets.topic.replication.factor", byDefault: "1"},
	{path: "transactionStateLogReplicationFactor", span: beforeSections, property: "transaction.state.log.replication.factor", byDefault: "1"},
	{path: "transactionStateLogMinIsr", span: beforeSections, property: "transaction.state.log.min.isr", byDefault: "1"},
	{path: "autoCreateTopicsEnable", span: beforeSections, property: "auto.create.topics.enable"},
	{path: "logFlushIntervalMessages", span: beforeSections, property: "log.flush.interval.messages"},
	{path: "logFlushIntervalMs", span: beforeSections, property: "log.flush.interval.ms"},
	{path: "logRetentionBytes", span: beforeSections, property: "log.retention.bytes", byDefault: "1073741824"},
	{path: "logRetentionHours", span: beforeSections, property: "log.retention.hours"},
	{path: "logSegmentBytes", span: beforeSections, property: "log.segment.bytes"},
	{path: "logsDirs", span: beforeSections, property: "log.dirs"},
	{path: "maxMessageBytes", span: beforeSections, property: "message.max.bytes"},
	{path: "numIoThreads", span: beforeSections, property: "num.io.threads"},
	{path: "numNetworkThreads", span: beforeSections, property: "num.network.threads"},
	{path: "numPartitions", span: beforeSections, property: "num.partitions"},
	{path: "replicaCount", span: beforeSections},
	{path: "persistence", span: beforeSections},
	{path: "resources", span: beforeSections},
	{path: "affinity", span: beforeSections},
	{path: "nodeSelector", span: beforeSections},
	{path: "auth.clientProtocol", span: beforeSections},
	{path: "auth.interBrokerProtocol", span: beforeSections},
	{path: "zookeeper", span: withZooKeeper},
	{path: "externalZookeeper", span: withZooKeeper},
	{path: "kraft.enabled", span: span{2103, withoutZooKeeper}},
	{path: "controller", span: span{withSections, never}},
	{path: "broker", span: span{withSections, never}},
	{path: "listeners.client", span: span{withSections, never}},
	{path: "listeners.interbroker", span: span{withSections, never}},
	{path: "extraConfig", span: span{withSections, withoutZooKeeper}, inSections: true},
	{path: "extraConfigYaml", span: span{2902, withoutZooKeeper}, inSections: true},
	{path: "overrideConfiguration", span: span{withoutZooKeeper, never}, inSections: true},
	{path: "brokerRackAssignment", span: span{1901, withoutZooKeeper}},
	{path: "brokerRackAwareness", span: span{withoutZooKeeper, never}},
}

// withoutRacks are the versions that lack brokerRackAssignment, though earlier and later ones have it.
var withoutRacks = span{withSections, 2901}

func (k chartKey) isReadBy(v version) bool {
	return k.has(v) && (k.path != "brokerRackAssignment" || !withoutRacks.has(v))
}

// setsProperties reports whether a key could hide a loss by being ignored.
func (k chartKey) setsProperties() bool { return k.property != "" || k.inSections }

// pathsIn returns the paths at which the key has a value that is not empty.
func (k chartKey) pathsIn(values *tree.Node) [][]string {
	paths := [][]string{strings.Split(k.path, ".")}
	if k.inSections {
		paths = append(paths, []string{"controller", k.path}, []string{"broker", k.path})
	}
	return slices.DeleteFunc(paths, func(path []string) bool { return isEmpty(values.Get(path...)) })
}

func isEmpty(value *tree.Node) bool {
	return value == nil || value.Text == "" && len(value.Values) == 0
}

// generation is what is known about the version of one release.
type generation struct {
	// version decides how the values are read.
	version version
	// possible are all versions that the release may have.
	possible span
	isStated bool
}

var (
	// upperBound matches the end of a range such as >=20.0.0 <24.0.0.
	upperBound = regexp.MustCompile(`<(=?) *v?(\d{1,3})(?:\.(\d{1,2}))?(?:\.(\d+))?[^|]*$`)
	// oneVersion matches 26.4.2, 26.x.x, ~26.4 and ^26.4.2.
	oneVersion = regexp.MustCompile(`^([~^=]?) *v?(\d{1,3})(?:\.(?:(\d{1,2})|[xX*]))?(?:\.\S*)?$`)
)

// parseVersion returns the newest version in a range, which is the one that Helm installs. It returns 0 for a range without an end.
func parseVersion(text string) version {
	number := func(digits string) version {
		n, _ := strconv.Atoi(digits) // a missing part is 0
		return version(n)
	}
	if parts := upperBound.FindStringSubmatch(text); parts != nil {
		bound := number(parts[2])*perMajor + number(parts[3])
		if excludesMinor := parts[1] == "" && number(parts[4]) == 0; excludesMinor {
			return bound - 1
		}
		return bound
	}
	parts := oneVersion.FindStringSubmatch(strings.TrimSpace(text))
	switch {
	case parts == nil:
		return 0
	case parts[1] == "^" || parts[3] == "":
		return number(parts[2])*perMajor + lastMinor
	}
	return number(parts[2])*perMajor + number(parts[3])
}

// generationOf takes the chart's version as written, and the release of Kafka that the image's tag names. Either may be empty.
//
// Without a version it chooses the newest chart that reads the keys. A key shows that the chart is at least as new as the key.
// It does not show that the chart is old, because values keep their keys when a chart is upgraded.
func generationOf(stated, release string, values *tree.Node) generation {
	if v := min(parseVersion(stated), newest); v >= oldest { // a fork may count from 0.1.0
		return generation{v, span{v, v + 1}, true}
	}
	possible := chartsOf(release)
	var ends []version
	for _, k := range lists.Filter(chartKeys, func(k chartKey) bool { return len(k.pathsIn(values)) > 0 }) {
		possible.since = max(possible.since, k.since)
		ends = append(ends, k.until)
	}
	if possible.since >= possible.until { // the image is older than the chart, and so says nothing
		possible.until = never
	}
	ends = append(ends, possible.until)
	if values.Get("kraft", "enabled") == nil && mentionsZooKeeper(values) {
		ends = append(ends, kraftByDefault)
	}
	ends = slices.DeleteFunc(ends, func(end version) bool { return end <= possible.since })
	return generation{version: slices.Min(ends) - 1, possible: possible}
}

func mentionsZooKeeper(values *tree.Node) bool {
	own := values.Get("zookeeper")
	isEnabled := own != nil && (own.Get("enabled") == nil || own.Get("enabled").IsTrue())
	return isEnabled || !isEmpty(values.Get("externalZookeeper", "servers"))
}

// mayCross reports whether the release may be on either side of a change of the chart.
func (g generation) mayCross(change version) bool {
	return g.possible.since < change && change < g.possible.until
}
