package model

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// probe is a small scenario with which the loader is asked whether it accepts some settings.
type probe struct {
	cluster            *yamltree.Node
	producer, consumer *yamltree.Node
}

// probeTopic is the one topic of a probe.
const probeTopic = "t"

func (p probe) load() (*spec.Scenario, error) {
	workload := block().Add("producers", yamltree.List(cmp.Or(p.producer, probeProducer())))
	if p.consumer != nil {
		workload.Add("consumers", yamltree.List(p.consumer))
	}
	topic := flow().Add("partitions", whole(1)).Add("replication.factor", whole(1))
	root := block().
		Add("name", yamltree.Text("probe")).
		Add("duration", yamltree.Text("1s")).
		Add("cluster", p.cluster).
		Add("topics", block().Add(probeTopic, topic)).
		Add("workload", workload)
	return spec.Load(yamltree.Print(root), "probe")
}

func probeProducer() *yamltree.Node {
	return block().
		Add("name", yamltree.Text("p")).
		Add("topic", yamltree.Text(probeTopic)).
		Add("rate", yamltree.Text("1/s")).
		Add("keys", yamltree.Text("uniform")).
		Add("message_size", textf("%dB", recordBytesMin))
}

// reasonOf returns the loader's message without the place in the probe, and without the offending text.
func reasonOf(err error) string {
	if e, ok := errors.AsType[*yamltree.Error](err); ok {
		return strings.TrimSuffix(e.Message, ".")
	}
	if e, ok := errors.AsType[*config.Error](err); ok {
		return e.Name + " " + e.Problem
	}
	return err.Error()
}

// decisive are the properties that decide what can be lost. Of two that contradict each other, such a one stays.
var decisive = []string{"acks", "request.required.acks", "min.insync.replicas", "unclean.leader.election.enable", "retries"}

// usable keeps as many properties of a file as check accepts together. The others it returns as unresolved.
func usable(written []fact.Property, check func([]config.KV) error) []fact.Property {
	if check(pairsOf(written)) == nil {
		return written
	}
	var kept []config.KV
	isDecisive := func(p fact.Property) bool { return slices.Contains(decisive, p.Name) }
	others := slices.DeleteFunc(slices.Clone(written), isDecisive)
	left := lists.Filter(slices.Concat(lists.Filter(written, isDecisive), others), hasValue)
	reasons := map[string]error{}
	// A property may be valid only beside one that comes later.
	for before := len(left) + 1; len(left) < before; {
		before = len(left)
		left = slices.DeleteFunc(left, func(p fact.Property) bool {
			with := append(slices.Clip(kept), config.KV{Name: p.Name, Value: p.Value})
			if reasons[p.Name] = check(with); reasons[p.Name] == nil {
				kept = with
			}
			return reasons[p.Name] == nil
		})
	}
	checked := slices.Clone(written)
	for i, p := range checked {
		if err := reasons[p.Name]; err != nil {
			checked[i].At.Kind = fact.Unresolved
			checked[i].At.Why = fmt.Sprintf("%s is left out: %s.", p.Name, reasonOf(err))
		}
	}
	return checked
}

// pairsOf returns the properties that have a value, sorted by name.
func pairsOf(list []fact.Property) (pairs []config.KV) {
	for _, p := range list {
		if p.At.Kind != fact.Unresolved {
			pairs = append(pairs, config.KV{Name: p.Name, Value: p.Value})
		}
	}
	return sortedByName(pairs)
}

func sortedByName(list []config.KV) []config.KV {
	slices.SortFunc(list, func(a, b config.KV) int { return strings.Compare(a.Name, b.Name) })
	return list
}
