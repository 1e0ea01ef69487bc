package config

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// clientMetricsTable has what a subscription to metrics of clients says (KIP-714). It is kept and
// shown: no client is asked for metrics.
var clientMetricsTable = NewTable("property of client metrics", []Row[clientMatch]{
	{Property{Name: "interval.ms", Type: TypeInt, Default: "300000", Min: 100, Max: 3_600_000, Doc: "How often clients push their metrics."}, nil},
	{Property{Name: "match", Type: TypeList, Doc: "The clients that it applies to, as a list of selector=pattern such as " +
		"client_id=app.*; the default is all."},
		func(m *clientMatch) any { return m }},
	{Property{Name: "metrics", Type: TypeList, Doc: "Prefixes of the metric names; * for all."}, nil},
})

// clientMatch is a list of what is asked of clients.
type clientMatch struct{}

var clientSelectors = []string{"client_instance_id", "client_id", "client_software_name", "client_software_version", "client_source_address", "client_source_port"}

// Parse implements Parser.
func (*clientMatch) Parse(text string) error {
	for _, word := range lists.Split(text) {
		selector, pattern, _ := strings.Cut(word, "=")
		_, err := regexp.Compile(strings.TrimSpace(pattern))
		if err != nil || pattern == "" || strings.Contains(pattern, "=") || !slices.Contains(clientSelectors, strings.TrimSpace(selector)) {
			return errors.New("must be a list of selector=pattern, with selectors among " + strings.Join(clientSelectors, ", "))
		}
	}
	return nil
}

// ClientMetricsProperties is the table of what subscriptions say, by name.
func ClientMetricsProperties() []*Property { return clientMetricsTable.All() }

// CheckClientMetrics validates what a subscription says. The error is an *Error.
func CheckClientMetrics(subscription []KV) error {
	return clientMetricsTable.Apply(subscription, new(clientMatch))
}

// DescribeClientMetrics is DescribeTopic for a subscription.
func DescribeClientMetrics(subscription []KV, names []string) []Entry {
	return describe(clientMetricsTable, subscription, SourceClientMetrics, &Layers{}, names)
}
