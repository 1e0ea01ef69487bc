// Package k6script writes a k6 script that puts a scenario's load on a real cluster.
package k6script

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports/document"
)

//go:embed script.js.tmpl
var scriptText string

var scriptTemplate = template.Must(template.New("script").Funcs(template.FuncMap{"json": literal}).Parse(scriptText))

// DefaultPrefix begins the names of the topics and groups that a script uses.
const DefaultPrefix = "windtunnel-"

// Script is a k6 script, with what it lacks of its scenario.
type Script struct {
	Text    []byte
	LeftOut []string
}

// script is what the template is filled with.
type script struct {
	Name, Prefix   string
	Seconds        float64
	Topics         []topic
	Producers      []producer
	Consumers      []consumer
	Always         thresholds
	Healthy, Drill thresholds
	// SkippedHealthy and SkippedInDrill are the thresholds that a run without and with DRILL does not apply.
	SkippedHealthy, SkippedInDrill []skipped
	AllowsLoss                     bool
	LeftOut                        []string

	stated map[string][]string // the scenario's keys below each path that ends in a dot
}

type topic struct {
	Name              string            `json:"name"`
	Partitions        int64             `json:"partitions"`
	ReplicationFactor int64             `json:"replicationFactor"`
	Config            map[string]string `json:"config"`
}

var legalPrefix = regexp.MustCompile(`^[A-Za-z0-9._-]{0,100}$`)

// Write returns the script of a scenario. With an empty prefix it uses the scenario's own topic names.
func Write(s *spec.Scenario, prefix string) (*Script, error) {
	if !legalPrefix.MatchString(prefix) {
		return nil, fmt.Errorf("--topic-prefix %q: a topic's name may contain only letters, digits, dots, dashes and underscores", prefix)
	}
	if len(s.Clusters) > 0 {
		return nil, errors.New("a k6 script loads one cluster, and the scenario has several; " +
			"write a scenario with the key cluster and the clients of that cluster")
	}
	out := &script{Name: s.Name, Prefix: prefix, Seconds: s.Duration.Seconds(), AllowsLoss: s.Expect.Loss != "none"}
	out.stated = keysByPath(s)
	out.addFaults(s)
	out.addTopics(s)
	out.addClients(s)
	if len(out.Producers) == 0 {
		return nil, errors.New("the scenario has no producer that k6 can run: set rate, stages, records or vus on a producer")
	}
	out.addThresholds(s)
	var text bytes.Buffer
	if err := scriptTemplate.Execute(&text, out); err != nil {
		return nil, err
	}
	return &Script{text.Bytes(), out.LeftOut}, nil
}

// literal is a value as JavaScript, on one line.
func literal(value any) (string, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(value)
	return strings.TrimSpace(b.String()), err
}

func (out *script) leaveOut(format string, args ...any) {
	if text := document.Clean(fmt.Sprintf(format, args...)); !slices.Contains(out.LeftOut, text) {
		out.LeftOut = append(out.LeftOut, text)
	}
}

// eventsListedMax bounds the events that are named.
const eventsListedMax = 10

func (out *script) addFaults(s *spec.Scenario) {
	for i := range s.Timeline[:min(len(s.Timeline), eventsListedMax)] {
		e := &s.Timeline[i]
		out.leaveOut("This k6 script does not inject the timeline's %s at %s. "+
			"Run simrun with --timeline-only beside it, and k6 with DRILL=true.",
			e.Verb(), quantity.MomentText(e.At.Seconds()))
	}
	if more := len(s.Timeline) - eventsListedMax; more > 0 {
		out.leaveOut("This k6 script does not inject the other %d events of the timeline either.", more)
	}
	out.leaveOut("The cluster section is not applied: the script uses the brokers that KAFKA_URL names, " +
		"with their own settings and network.")
	for _, section := range []struct {
		name, instead string
		given         bool
	}{
		{"quotas", "Set the quotas on your cluster before the test.", len(s.Quotas) > 0},
		{"groups", "Set the consumer groups' properties on your cluster before the test.", len(s.Groups) > 0},
		{"new_clients", "The script reuses its clients.", len(s.Workload.ClientMakers(s.Duration)) > 0},
		{"program", "Start your program yourself, or test it with simrun exec.", s.Program != nil},
	} {
		if section.given {
			out.leaveOut("The %s section is not applied. %s", section.name, section.instead)
		}
	}
}

// brokerDefaults are the brokers' settings that decide about loss. A topic can have them under the same names.
var brokerDefaults = []string{"min.insync.replicas", "unclean.leader.election.enable"}

func (out *script) addTopics(s *spec.Scenario) {
	for i := range s.Topics {
		t := &s.Topics[i]
		one := topic{Name: t.Name, Partitions: t.Partitions, ReplicationFactor: t.ReplicationFactor, Config: map[string]string{}}
		for _, kv := range s.Cluster.Brokers.Config {
			if slices.Contains(brokerDefaults, kv.Name) {
				one.Config[kv.Name] = kv.Value
			}
		}
		for _, kv := range t.Config {
			one.Config[kv.Name] = kv.Value
		}
		out.Topics = append(out.Topics, one)
		out.leaveOutKeys("topics."+t.Name+".", "partitions", "replication.factor", "config.")
	}
}

// keysByPath lists each of a scenario's settings under all of the paths that lead to it.
func keysByPath(s *spec.Scenario) map[string][]string {
	keys := map[string][]string{}
	for _, setting := range s.Settings() {
		for i, c := range []byte(setting.Path) {
			if c == '.' {
				path := setting.Path[:i+1]
				keys[path] = append(keys[path], setting.Path[i+1:])
			}
		}
	}
	return keys
}

// leaveOutKeys names the scenario's keys below a path, except the carried ones. One that ends in a dot stands for all below it.
func (out *script) leaveOutKeys(path string, carried ...string) {
	var keys []string
	for _, key := range out.stated[path] {
		isCarried := slices.ContainsFunc(carried, func(c string) bool { return key == c || strings.HasSuffix(c, ".") && strings.HasPrefix(key, c) })
		if !isCarried {
			name, isProperty := strings.CutPrefix(key, "config.")
			if !isProperty {
				name, _, _ = strings.Cut(name, ".")
			}
			keys = append(keys, name)
		}
	}
	if keys = slices.Compact(keys); len(keys) > 0 {
		out.leaveOut("This k6 script ignores these settings of %s: %s. Use simrun to test their effect.",
			strings.TrimSuffix(path, "."), strings.Join(keys, ", "))
	}
}
