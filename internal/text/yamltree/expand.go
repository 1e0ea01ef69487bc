package yamltree

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// DefaultsKey is the top-level key whose values complete entries.
const DefaultsKey = "defaults"

// ReadDefaults returns the mappings below DefaultsKey by their keys. n may be nil.
func (s *Source) ReadDefaults(n *Node, schema *Schema) map[string]*Node {
	defaults, known := map[string]*Node{}, schema.keys(schema.Defaults)
	if n == nil || n.Kind == Null {
		return defaults
	}
	if n.Kind != Mapping {
		s.Record(s.FailAt(n, fmt.Sprintf("defaults must be a mapping with %s or %s", strings.Join(known[:len(known)-1], ", "), known[len(known)-1])))
	}
	for i, key := range n.Keys {
		switch value := n.Values[i]; {
		case !slices.Contains(known, key.Text):
			s.Record(s.FailAt(key, "unknown key in defaults; choose from: "+strings.Join(known, ", "), nearest(key.Text, known)))
		case value.Kind != Mapping:
			s.Record(s.Fail(key, fmt.Sprintf("the defaults of %s must be a mapping, not %s", key.Text, value.Kind), ""))
		default:
			defaults[key.Text] = value
		}
	}
	return defaults
}

// withDefaults returns an entry with the keys that it lacks, at any depth.
func withDefaults(entry, defaults *Node) *Node {
	if defaults == nil || defaults.Kind != Mapping || entry.Kind != Mapping && entry.Kind != Null {
		return entry
	}
	out, index := entry.Empty(Mapping), map[string]int{}
	for i, key := range entry.Keys {
		index[key.Text] = i
		out.Put(key, entry.Values[i])
	}
	for i, key := range defaults.Keys {
		if at, has := index[key.Text]; has {
			out.Values[at] = withDefaults(out.Values[at], defaults.Values[i])
		} else {
			out.Put(key, defaults.Values[i])
		}
	}
	return out
}

// copies returns the names that a node stands for, and charges an entry once for each.
func (s *Source) copies(name, entry, defaults *Node) ([]string, *Error) {
	names, err := s.namesOf(name)
	for i := 0; i < len(names) && err == nil && (defaults != nil || len(names) > 1); i++ {
		err = s.charge(name, entry, 0)
	}
	return names, err
}

// ExpandNamed completes the entries of a mapping with the defaults, and repeats each for the names in its key's range.
func (s *Source) ExpandNamed(n, defaults *Node) (*Node, *Error) {
	if n == nil || n.Kind != Mapping {
		return n, nil
	}
	out, lines := n.Empty(Mapping), map[string]int{}
	for i, key := range n.Keys {
		entry := withDefaults(n.Values[i], defaults)
		names, err := s.copies(key, entry, defaults)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if line, repeated := lines[name]; repeated {
				s.Record(s.Fail(key, fmt.Sprintf("duplicate name; line %d has it too", line), name))
				continue
			}
			lines[name] = key.Line
			out.Put(key.WithText(name), entry)
		}
		if len(out.Keys) > KeysMax {
			return nil, s.FailAt(key, fmt.Sprintf("more than %d names", KeysMax))
		}
	}
	return out, nil
}

// Clients describes a list of entries that have the key name.
type Clients struct {
	Defaults *Node
	// Divided are the keys whose ranges are divided among the copies of an entry.
	Divided []string
	// TopicKey is the one of them that may give each copy several names, and may have patterns that match Topics.
	TopicKey string
	Topics   []string
	Max      int
}

// ExpandClients repeats each entry for the names in its range. The ranges in its other keys are
// divided among the copies.
func (s *Source) ExpandClients(n *Node, list Clients) (*Node, *Error) {
	if n == nil || n.Kind != Sequence {
		return n, nil
	}
	out := n.Empty(Sequence)
	for _, entry := range n.Values {
		entry = withDefaults(entry, list.Defaults)
		name := entry.Get("name")
		if name == nil || name.Kind != Scalar {
			out.Values = append(out.Values, entry)
			continue
		}
		names, err := s.copies(name, entry, list.Defaults)
		if err != nil {
			return nil, err
		}
		clients := make([]*Node, len(names))
		for i := range names {
			clients[i] = entry.With("name", name.WithText(names[i]))
		}
		for _, key := range list.Divided {
			if err := s.divide(clients, key, list); err != nil {
				return nil, err
			}
		}
		if out.Values = append(out.Values, clients...); len(out.Values) > list.Max {
			return nil, s.FailAt(name, fmt.Sprintf("more than %d clients", list.Max))
		}
	}
	return out, nil
}

// divide gives each copy of an entry its part of the ranges under a key, and all topics that a
// pattern such as orders-* matches.
func (s *Source) divide(clients []*Node, key string, list Clients) *Error {
	value := clients[0].Get(key)
	if value == nil || value.Kind == Mapping || !slices.ContainsFunc(itemsOf(value), func(n *Node) bool { return strings.ContainsAny(n.Text, "{*") }) {
		return nil
	}
	several, parts := key == list.TopicKey, make([][]*Node, len(clients))
	for _, item := range itemsOf(value) {
		names, err := s.namesOf(item)
		if err != nil {
			return err
		}
		each, step := len(names)/len(clients), len(names)/len(clients)
		switch {
		case several && strings.Contains(item.Text, "*"):
			if names, err = s.matchTopics(item, names, list.Topics); err != nil {
				return err
			}
			each, step = len(names), 0
		case len(names) == 1:
			each, step = 1, 0
		case !several && len(names) != len(clients):
			return s.FailAt(item, fmt.Sprintf("%s has %d names and name has %d; give both ranges the same length", key, len(names), len(clients)))
		case len(names)%len(clients) != 0:
			return s.FailAt(item, fmt.Sprintf("%d topics cannot be divided evenly among the %d entries of name", len(names), len(clients)))
		}
		for i := range parts {
			for _, name := range names[i*step:][:each] {
				if err := s.charge(item, item, 0); err != nil {
					return err
				}
				parts[i] = append(parts[i], item.WithText(name))
			}
		}
	}
	for i, part := range parts {
		own := part[0]
		if len(part) > 1 {
			own = value.Empty(Sequence)
			own.Values = part
		}
		clients[i] = clients[i].With(key, own)
	}
	return nil
}

func (s *Source) matchTopics(at *Node, patterns, topics []string) (names []string, err *Error) {
	for _, topic := range topics {
		if slices.ContainsFunc(patterns, func(pattern string) bool { matches, _ := path.Match(pattern, topic); return matches }) {
			names = append(names, topic)
		}
	}
	if s.expanded += len(patterns) * len(topics) / 100; len(names) == 0 {
		return nil, s.FailAt(at, "no topic matches this pattern")
	}
	return names, nil
}

// nameRange is {1..200}, {001..200} or {a,b,c}, as in a shell.
var nameRange = regexp.MustCompile(`\{(?:([0-9]{1,9})\.\.([0-9]{1,9})|([^{},]*(?:,[^{},]*)+))\}`)

// namesOf returns the names that a text stands for: itself, or one for each step of its ranges.
func (s *Source) namesOf(n *Node) ([]string, *Error) {
	if !strings.Contains(n.Text, "{") || len(n.Text) > nameBytesMax {
		return []string{n.Text}, nil
	}
	names, done := []string{""}, 0
	for _, at := range nameRange.FindAllStringIndex(n.Text, -1) {
		steps := stepsOf(nameRange.FindStringSubmatch(n.Text[at[0]:at[1]]))
		if len(steps) == 0 || len(names)*len(steps) > KeysMax {
			return nil, s.FailAt(n, fmt.Sprintf("a range must count upwards and have at most %d names", KeysMax))
		}
		var longer []string
		for _, name := range names {
			for _, step := range steps {
				longer = append(longer, name+n.Text[done:at[0]]+strings.TrimSpace(step))
			}
		}
		names, done = longer, at[1]
	}
	for i := range names {
		names[i] += n.Text[done:]
	}
	s.expanded += len(names) * (1 + len(n.Text)/64)
	return names, s.charge(n, n, 0)
}

// nameBytesMax bounds a text with ranges.
const nameBytesMax = 4096

// stepsOf lists a match of nameRange. It returns none for a range that is reversed or too long.
func stepsOf(parts []string) (steps []string) {
	if parts[1] == "" {
		return strings.Split(parts[3], ",")
	}
	first, _ := strconv.Atoi(parts[1])
	last, _ := strconv.Atoi(parts[2])
	for i := first; i <= last && last-first < KeysMax; i++ {
		steps = append(steps, fmt.Sprintf("%0*d", len(parts[1]), i))
	}
	return steps
}
