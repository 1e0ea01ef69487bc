package setting

import (
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Number reads a whole number. Any other text is 0.
func Number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// Property is a change as Kafka and its Java clients would spell it.
type Property struct {
	tuning.Property
	// Address is that of the change, with the name that the change has.
	Address spec.Address
	Value   string
	// Effective is the property's value in the scenario, if IsNumber.
	Effective int64
	IsNumber  bool

	client Client
}

// PropertyOf translates a change, and looks up the value that a scenario has there.
func PropertyOf(s *spec.Scenario, change reports.Change) (p Property) {
	p.Address = s.ParseAddress(change.Path)
	number := s.Cluster.Brokers.Settings.Number
	for i := range s.Clusters {
		if c := &s.Clusters[i]; p.Address.Kind == spec.OfCluster && p.Address.Owner == c.Name {
			number = c.Brokers.Settings.Number
		}
	}
	if t := s.Topic(p.Address.Owner); p.Address.Kind == spec.OfTopic && t != nil {
		number = t.Settings.Number
	}
	if client, isClient := ClientAt(s, p.Address); isClient {
		p.client, number = client, client.number
	}
	kv := spec.KV{Name: p.Address.Name(), Value: change.Value}
	if p.client.role != 0 {
		kv = p.client.library.Canonical(p.client.role, kv)
		p.Library = p.client.library.Family.String()
	}
	p.Name, p.Value = strings.Replace(kv.Name, "zookeeper.session", "broker.session", 1), kv.Value
	p.Effective, p.IsNumber = number(p.Name)
	return p
}

// Spell writes a number as the property's owner does.
func (p Property) Spell(value int64) string {
	kv := spec.KV{Name: p.Name, Value: strconv.FormatInt(value, 10)}
	if p.client.role != 0 {
		kv, _ = p.client.library.Own(p.client.role, kv)
	}
	return kv.Value
}

// AsWritten gives the change of a client's property the name that the user's file has for it.
func AsWritten(s *spec.Scenario, change reports.Change) reports.Change {
	p := PropertyOf(s, change)
	for _, kv := range p.client.config {
		if p.Address.Property != "" && p.client.library.Canonical(p.client.role, kv).Name == p.Name {
			change.Path = p.Address.Config(kv.Name).String()
		}
	}
	return change
}

// ValueIn returns a property of the brokers, of a topic or of a client as Java spells it, or "" if the scenario leaves it unset.
func ValueIn(s *spec.Scenario, at spec.Address) string {
	config := []spec.KV(s.Cluster.Brokers.Config)
	if client, isClient := ClientAt(s, at); isClient {
		config = client.config
	} else if t := s.Topic(at.Owner); at.Kind == spec.OfTopic && t != nil {
		config = t.Config
	}
	for _, kv := range config {
		if kv.Name == at.Property {
			return PropertyOf(s, reports.Change{Path: at.String(), Value: kv.Value}).Value
		}
	}
	return ""
}
