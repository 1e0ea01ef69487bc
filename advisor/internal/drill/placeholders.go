package drill

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/spelling"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const (
	zoneNodes = "$zone_nodes"
	// An event with eachEntry is repeated for each entry of consumers, up to repeatsMax times.
	eachEntry  = "$each_consumer_entry"
	repeatsMax = 500
	// rolledMax bounds the brokers of a rolling restart, whose cost would grow with the square of the cluster.
	rolledMax = 9
)

// placeholder is what a word that begins with $ stands for.
type placeholder struct {
	words []string
	// single is set if it is one word, and not a list.
	single bool
	// lacking says why it has no words.
	lacking NotApplicable
}

type placeholders map[string]placeholder

func placeholdersOf(s *spec.Scenario, victim spec.Node) placeholders {
	c := &s.Cluster
	var producers, consumers, entries, firsts, groups, three []string
	for _, p := range s.Workload.Producers {
		producers = append(producers, namesOfClient(s, p.Name, p.Count)...)
	}
	for _, entry := range s.Workload.Consumers {
		consumers = append(consumers, namesOfClient(s, entry.Name, entry.Count)...)
		entries = append(entries, entry.Name)
		firsts = append(firsts, entry.Name+"-1")
	}
	if len(consumers) > 0 {
		largest := slices.MaxFunc(s.Workload.Consumers, func(a, b spec.Consumer) int { return cmp.Compare(a.Count, b.Count) })
		groups = []string{largest.Group}
	}
	order := c.AcrossZones(victim)
	for _, id := range order[:min(3, len(order))] {
		three = append(three, fmt.Sprintf("broker-%d", id))
	}
	brokers := c.NodeNames(func(n spec.Node) bool { return !n.Controller })
	rolled := brokers
	if len(brokers) > rolledMax { // neighbours in this order are in different zones, so they share partitions
		rolled = nil
		for _, id := range order[:rolledMax] {
			rolled = append(rolled, fmt.Sprintf("broker-%d", id))
		}
	}
	others := c.NodeNames(func(n spec.Node) bool { return !n.Controller && n != victim })
	inside := c.FailingWith(victim.Zone)
	outside := c.NodeNames(func(n spec.Node) bool { return !slices.Contains(inside, n.Name) })
	if c.ManagedBy == spec.ByCompose && (len(outside) == 0 || slices.Contains(s.Guessed, importer.SubjectZones)) {
		inside = nil
	}
	waitFor := spec.WaitForInSync
	if c.ManagedBy == spec.ByStatefulSet || c.ManagedBy == spec.ByCompose {
		waitFor = spec.WaitForReady
	}
	const noConsumers = "there are no consumers"
	return placeholders{
		"$broker":          {words: []string{victim.Name}},
		"$machine":         {words: c.WithPartners(victim.Name)},
		"$other_brokers":   {words: others, lacking: "there is only one broker"},
		"$three_brokers":   {words: three},
		"$all_brokers":     {words: brokers},
		"$nine_machines":   {words: c.WithPartners(rolled...)},
		"$all_machines":    {words: c.WithPartners(brokers...)},
		zoneNodes:          {words: inside, lacking: "Compose runs all nodes on one host"},
		"$outside_zone":    {words: slices.Concat(outside, producers, consumers)},
		"$producers":       {words: producers, lacking: "there are no producers"},
		"$first_consumers": {words: firsts, lacking: noConsumers},
		eachEntry:          {words: entries, lacking: noConsumers},
		"$group":           {words: groups, single: true, lacking: noConsumers},
		"$wait_for":        {words: []string{waitFor}, single: true},
		"$consumers":       {words: consumers, lacking: noConsumers},
		"$first_machine":   {words: c.WithPartners(brokers[0])},
		"$all_nodes":       {words: c.NodeNames(func(spec.Node) bool { return true })},

		"$broker_with_disks":     {words: brokerWithDisks(c, victim), lacking: "no broker is known to have several disks"},
		"$ephemeral_nodes":       {words: ephemeralNodes(c), lacking: "no storage is known to be ephemeral"},
		"$one_bootstrap_clients": {words: oneBootstrapClients(s), lacking: "no client is known to list only one broker"},
		"$short_lived_topics":    {words: ShortLivedTopics(s), lacking: "no group needs a topic with so short a retention"},
		"$latest_topics":         {words: topicsReadFromLatest(s), lacking: "no consumer is known to reset to latest"},
	}.withRegions(s)
}

// namesOfClient returns the name of an application. If a zone has that name too, a partition would take the name for the zone, and
// would not cut the application off. The result then has the name of each instance.
func namesOfClient(s *spec.Scenario, name string, instances int64) (names []string) {
	if !slices.Contains(s.Cluster.Zones, name) {
		return []string{name}
	}
	for i := range instances {
		names = append(names, fmt.Sprintf("%s-%d", name, i+1))
	}
	return names
}

// Word is what a placeholder stands for outside the standard drills. If Text is empty, Lacking says why.
type Word struct {
	Text    string
	Lacking NotApplicable
}

// Fill returns a drill's events with other placeholders than those of a cluster. The error may be a NotApplicable.
func (d *Drill) Fill(words map[string]Word) (*yamltree.Node, error) {
	p := placeholders{}
	for name, word := range words {
		p[name] = placeholder{words: strings.Fields(word.Text), single: true, lacking: word.Lacking}
	}
	return p.timeline(d)
}

// needed returns the words of all that a drill needs, or why one of them has none.
func (p placeholders) needed(d *Drill) (words []string, err error) {
	for _, need := range d.Needs {
		value, err := p.lookUp(d, need)
		if err != nil {
			return nil, err
		}
		words = append(words, value.words...)
	}
	return words, nil
}

// timeline returns a drill's events without placeholders. It leaves out an optional event that does not apply.
func (p placeholders) timeline(d *Drill) (*yamltree.Node, error) {
	if _, err := p.needed(d); err != nil && d.needed == nil {
		return nil, err
	}
	list := yamltree.List()
	for _, event := range d.Timeline {
		for _, values := range p.repeats(event) {
			filled, err := values.fill(d, event)
			switch {
			case err == nil:
				list.Values = append(list.Values, filled)
			case !errors.As(err, new(NotApplicable)) || !isOptional(event):
				return nil, err
			}
		}
	}
	if len(list.Values) == 0 && len(d.Timeline) > 0 && d.Load == nil && d.Slowdown == nil {
		return nil, NotApplicable("none of its events has a target")
	}
	return list, nil
}

const optionalKey = "optional"

func isOptional(event *yamltree.Node) bool {
	value := event.Get(optionalKey)
	if value == nil {
		return false
	}
	optional, _ := parseBool(value.Text, &yamltree.Field{Key: optionalKey})
	return optional
}

// repeats returns the placeholders for each copy of an event.
func (p placeholders) repeats(event *yamltree.Node) (copies []placeholders) {
	entries := p[eachEntry].words
	if len(entries) == 0 || !mentions(event, eachEntry) {
		return []placeholders{p}
	}
	for names := range slices.Chunk(entries, 1+len(entries)/repeatsMax) {
		values := maps.Clone(p)
		values[eachEntry] = placeholder{words: names}
		copies = append(copies, values)
	}
	return copies
}

// fill returns a copy of a node without placeholders. The copy keeps the places of the drill's file.
func (p placeholders) fill(d *Drill, n *yamltree.Node) (*yamltree.Node, error) {
	if strings.HasPrefix(n.Text, "$") {
		return p.fillWord(d, n)
	}
	filled := *n
	filled.Keys, filled.Values = nil, nil
	for i, child := range n.Values {
		value, err := p.fill(d, child)
		switch {
		case err != nil:
			return nil, err
		case n.Kind == yamltree.Sequence:
			filled.Values = append(filled.Values, value)
		case n.Keys[i].Text != optionalKey:
			filled.Put(n.Keys[i], value)
		}
	}
	return &filled, nil
}

func (p placeholders) fillWord(d *Drill, n *yamltree.Node) (*yamltree.Node, error) {
	value, err := p.lookUp(d, n)
	if err != nil {
		return nil, err
	}
	if value.single {
		return n.WithText(value.words[0]), nil
	}
	list := n.Empty(yamltree.Sequence)
	list.Values = yamltree.Words(value.words).Values
	return list, nil
}

// lookUp returns a NotApplicable for a placeholder without words.
func (p placeholders) lookUp(d *Drill, n *yamltree.Node) (placeholder, error) {
	value, known := p[n.Text]
	if !known {
		names := slices.Sorted(maps.Keys(p))
		message := "unknown placeholder; choose from: " + strings.Join(names, ", ")
		return value, d.refuse(n, yamltree.Error{Message: message, Got: n.Text, Suggestion: spelling.Nearest(n.Text, names)})
	}
	if len(value.words) == 0 {
		return value, value.lacking
	}
	return value, nil
}
