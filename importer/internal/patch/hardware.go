package patch

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// This file has the changes of the brokers' machines and volumes.

const (
	machine   = inventory.SettingMachine
	capacity  = inventory.SettingCapacity
	bandwidth = inventory.SettingBandwidth
)

// hardwareKeys are the keys of a cluster that the files can state for its brokers.
var hardwareKeys = []string{"brokers." + machine, "disks." + capacity, "disks." + bandwidth}

func (c change) isHardware() bool {
	return c.kind == ofCluster && c.site == "" && !c.isProperty && slices.Contains(hardwareKeys, c.at.Key)
}

// amountText spells a volume's capacity or throughput in one way, so that a change can be compared with a reading.
func amountText(name string, bytes int64) string {
	switch {
	case name == capacity && bytes%(1<<30) == 0:
		return fmt.Sprintf("%dGiB", bytes>>30)
	case name == bandwidth && bytes%(1<<20) == 0:
		return fmt.Sprintf("%dMiB", bytes>>20)
	}
	return fmt.Sprintf("%dB", bytes)
}

// withAmountText gives a change of a volume the spelling of amountText.
func (c change) withAmountText() change {
	if bytes, problem := quantity.Size(c.Value); c.isHardware() && problem == nil {
		c.Value = amountText(c.name, bytes)
	}
	return c
}

func (r *reading) addHardware(o owner, m inventory.Machine) {
	addFact(r, key{o, machine}, m.Type)
	for name, f := range map[string]fact.Fact[int64]{capacity: m.DiskBytes, bandwidth: m.DiskBytesPerSecond} {
		if f.At != (origin{}) {
			r.facts[key{o, name}] = textFact{Value: amountText(name, f.Value), At: f.At}
		}
	}
}

// poolKeys returns a key for each pool of brokers, or none unless the files state the value for all of them.
func (l *locator) poolKeys(c change) (keys []key) {
	for i, n := range l.first.pools {
		k := key{owner{ofNodes, i}, c.name}
		if n.Broker && (c.Value == removed || !l.first.isWritten(k)) {
			return nil
		}
		if n.Broker {
			keys = append(keys, k)
		}
	}
	return keys
}

// amountProposals tries an amount as Kubernetes writes it, and as the bare number that AWS takes.
func (p proposer) amountProposals(f *file, old textFact) (list []proposal) {
	for _, spelling := range []string{strings.TrimRight(p.value, "GMiB"), strings.TrimSuffix(p.value, "B")} {
		p.value = spelling
		list = append(list, each(p.replacements(f, old))...)
	}
	return list
}

// checkSharedHardware fails if an edit would also resize another cluster, whose load was not tested.
func (e *editor) checkSharedHardware(k key) error {
	if e.src.Environments == nil || k.kind != ofNodes || !slices.Contains([]string{machine, capacity, bandwidth}, k.name) {
		return nil
	}
	for _, other := range e.src.Environments.readings {
		if other.Request.Cluster != e.first.Request.Cluster && e.isSharedWith(other, k) {
			return fmt.Errorf("%s also sizes %s, so set the value only for this environment",
				e.placeOfKey(k), cmp.Or(other.Request.Cluster, "another cluster"))
		}
	}
	return nil
}

// shrinkLimit has what no platform does to a running cluster without a loss of data.
func (l *locator) shrinkLimit(c change) inventory.Limit {
	count, _ := strconv.Atoi(c.Value)
	bytes, _ := quantity.Size(c.Value)
	switch {
	case c.isBrokerCount() && count < len(layoutOf(l.scenario)[brokers]):
		return inventory.Limit{Verdict: inventory.AfterStep, Text: "First move all replicas off the brokers that go away."}
	case c.isHardware() && c.name == capacity && c.Value != removed && bytes < int64(l.scenario.Cluster.Disks.Capacity):
		return inventory.Limit{Verdict: inventory.Manual, Text: "A volume cannot shrink, so only new brokers can have smaller volumes."}
	}
	return inventory.Limit{}
}

// stricter returns the limit with the graver verdict, or else the first that says anything.
func stricter(a, b inventory.Limit) inventory.Limit {
	if b.Verdict > a.Verdict {
		return b
	}
	return cmp.Or(a, b)
}
