package ops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

// Resource is what has a configuration.
type Resource struct {
	Kind kmsg.ConfigResourceType
	Name string // empty for the defaults of all brokers
}

func (r Resource) String() string {
	switch {
	case r.Kind == kmsg.ConfigResourceTypeTopic:
		return "topic " + r.Name
	case r.Kind == kmsg.ConfigResourceTypeGroupConfig:
		return "group " + r.Name
	case r.Name == "":
		return "all brokers"
	}
	return "broker " + r.Name
}

// SynonymRow is a place that a property's value can come from.
type SynonymRow struct {
	Name   string `json:"name" doc:"name of the property it falls back to"`
	Value  string `json:"value" doc:"its value there"`
	Source string `json:"source" doc:"the source of that value"`
}

// ConfigRow is one property of a topic, group or broker.
type ConfigRow struct {
	Name      string       `json:"name" head:"PROPERTY" doc:"name of the property"`
	Value     string       `json:"value" head:"VALUE" doc:"its value as Kafka writes it; (hidden) for a secret"`
	Source    string       `json:"source" head:"SOURCE" doc:"topic, broker, all brokers, file, default or group"`
	Sensitive bool         `json:"sensitive" head:"SECRET" wide:"yes" doc:"whether the value is hidden"`
	ReadOnly  bool         `json:"readOnly" head:"READ ONLY" wide:"yes" doc:"whether only a restart can change it"`
	Synonyms  []SynonymRow `json:"synonyms" doc:"every source that the value could come from, in order of precedence"`
	Doc       string       `json:"doc" head:"MEANING" wide:"yes" doc:"its documentation, if the broker reports it"`
}

// sourceNames are what the sources of DescribeConfigs mean to people.
var sourceNames = map[kmsg.ConfigSource]string{
	kmsg.ConfigSourceDynamicTopicConfig:         "topic",
	kmsg.ConfigSourceDynamicBrokerConfig:        "broker",
	kmsg.ConfigSourceDynamicDefaultBrokerConfig: "all brokers",
	kmsg.ConfigSourceStaticBrokerConfig:         "file",
	kmsg.ConfigSourceDefaultConfig:              "default",
	kmsg.ConfigSourceGroupConfig:                "group",
}

func sourceName(source kmsg.ConfigSource) string {
	if name, ok := sourceNames[source]; ok {
		return name
	}
	return strings.ToLower(source.String())
}

// SetOnly leaves out what nobody has set. That includes what a cluster writes down for
// all brokers by itself, as Kafka 4 does with the default of min.insync.replicas.
func SetOnly(rows []ConfigRow) []ConfigRow {
	defaults, everywhere := sourceNames[kmsg.ConfigSourceDefaultConfig], sourceNames[kmsg.ConfigSourceDynamicDefaultBrokerConfig]
	out := []ConfigRow{}
	for _, row := range rows {
		unchanged := slices.ContainsFunc(row.Synonyms, func(s SynonymRow) bool { return s.Source == defaults && s.Value == row.Value })
		if row.Source != defaults && (row.Source != everywhere || !unchanged) {
			out = append(out, row)
		}
	}
	return out
}

// DescribeConfig reads all properties of a topic or broker. It sends the request
// itself because kadm leaves out which are read-only and what they mean.
func (s *Session) DescribeConfig(kind kmsg.ConfigResourceType, name string) ([]ConfigRow, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.IncludeSynonyms, request.IncludeDocumentation = true, true
	wanted := kmsg.NewDescribeConfigsRequestResource()
	wanted.ResourceType, wanted.ResourceName = kind, name
	request.Resources = append(request.Resources, wanted)
	ctx, cancel := s.Limited()
	defer cancel()
	response, err := request.RequestWith(ctx, s.client)
	if err != nil {
		return nil, err
	}
	rows := []ConfigRow{}
	for _, r := range response.Resources {
		if err := kerr.ErrorForCode(r.ErrorCode); err != nil {
			words := ""
			if r.ErrorMessage != nil {
				words = *r.ErrorMessage
			}
			if kind == kmsg.ConfigResourceTypeTopic {
				return nil, s.TopicProblem("read the configuration of topic", name, err, words)
			}
			return nil, Refusal(fmt.Sprintf("read the configuration of %s", Resource{kind, name}), err, words)
		}
		for _, c := range r.Configs {
			rows = append(rows, configRowOf(c))
		}
	}
	slices.SortFunc(rows, func(a, b ConfigRow) int { return strings.Compare(a.Name, b.Name) })
	return rows, nil
}

func configRowOf(c kmsg.DescribeConfigsResponseResourceConfig) ConfigRow {
	row := ConfigRow{Name: c.Name, Source: sourceName(c.Source), Sensitive: c.IsSensitive, ReadOnly: c.ReadOnly, Synonyms: []SynonymRow{}}
	switch {
	case c.IsSensitive:
		row.Value = "(hidden)"
	case c.Value != nil:
		row.Value = secret.Value(c.Name, *c.Value) // a broker may not know that a plug-in's property is a secret
	}
	if c.Documentation != nil {
		row.Doc = *c.Documentation
	}
	for _, synonym := range c.ConfigSynonyms {
		out := SynonymRow{Name: synonym.Name, Source: sourceName(synonym.Source)}
		if synonym.Value != nil && !c.IsSensitive {
			out.Value = secret.Value(synonym.Name, *synonym.Value)
		}
		row.Synonyms = append(row.Synonyms, out)
	}
	return row
}

// NamedConfigs picks properties by name, in the order of the names.
func NamedConfigs(rows []ConfigRow, names []string) ([]ConfigRow, error) {
	byName := map[string]ConfigRow{}
	var known []string
	for _, row := range rows {
		byName[row.Name] = row
		known = append(known, row.Name)
	}
	var out []ConfigRow
	for _, name := range names {
		row, ok := byName[name]
		if !ok {
			return nil, problem.Missing("property %q does not exist%s", name, problem.Nearest(name, known, "brokerctl config get --all lists those that do"))
		}
		out = append(out, row)
	}
	return out, nil
}
