package patch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// A cure has up to three stages: the patch, the manual steps, and the edits that are safe only after those steps.

// laterHeading is followed by the sentences of Instructions.Later.
const laterHeading = "Last, once the steps above are done and all replicas are in sync:"

// AllSteps returns the manual steps, and then the later edits.
func (in Instructions) AllSteps() []string {
	if len(in.Later) == 0 {
		return in.Steps
	}
	return slices.Concat(in.Steps, []string{laterHeading}, in.Later)
}

// isManual reports whether no edit of the files makes a change in a running cluster.
func (e *editor) isManual(c change) bool { return e.limitOf(c, e.zones).Verdict >= inventory.Manual }

// isImmediate reports whether an edit changes the running cluster as soon as it is deployed. New brokers, racks and a higher
// replication factor do not: existing partitions keep their replicas until a reassignment ends, even if a tool starts it.
func (c change) isImmediate() bool {
	return c.isProperty && !c.isFactor() || c.role != 0 || c.name == partitions
}

// addLater adds one sentence for all changes that differ only in their owners and places.
func (e *editor) addLater(in *Instructions, changes []change) {
	type edit struct{ text, why string }
	var edits []edit
	places := map[edit][]string{}
	for _, c := range changes {
		one := edit{"Set " + c.name + "=" + c.Value, e.waits[c.Path]}
		if c.Value == removed {
			one.text = "Remove " + c.name
		}
		var where []string
		for _, k := range e.keysOf(c) {
			if c.Value != removed && k.name != c.name { // such as the brokers' default for a topic's factor
				one.text = "Set " + k.name + "=" + c.Value
			}
			where = append(where, e.placeOfKey(k).String())
		}
		switch {
		case c.name == racks:
			one.text = strings.TrimSuffix(c.sentence(), ".")
		case len(where) == 0:
			where = []string{c.home()}
		}
		edits = lists.AppendNew(edits, one)
		places[one] = lists.AppendNew(places[one], where...)
	}
	for _, one := range edits {
		in.Later = append(in.Later, fmt.Sprintf("%s (%s). %s", one.text, yamltree.ListNames(places[one]), one.why))
	}
}

// stepAfter returns what a running cluster needs once the files have a change.
func (e *editor) stepAfter(c change) string {
	switch {
	case e.limitOf(c, e.zones).Verdict == inventory.Completed:
		return ""
	case c.kind == ofTopic && c.name == factor && e.first != nil && e.topicIndex(c.owner) < 0:
		c.name = "default." + factor // the import may have invented the topic's name
	}
	return c.followUp()
}
