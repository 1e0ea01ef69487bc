package spec

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// expand writes out what a file says once for many: defaults, ranges of names, and patterns of topics.
func (s *source) expand(root *node) (*node, *Error) {
	if root.kind != nodeMapping {
		return root, nil
	}
	defaults := s.readDefaults(valueOf(root, "defaults"))
	root = root.with("defaults", nil)
	for _, key := range []string{"topics", "groups"} {
		entries, err := s.expandNamed(valueOf(root, key), defaults[key])
		if err != nil {
			return nil, err
		}
		root = root.with(key, entries)
	}
	workload, topics := valueOf(root, "workload"), keysOf(valueOf(root, "topics"))
	if workload == nil || workload.kind != nodeMapping {
		return root, nil
	}
	for _, key := range []string{"producers", "consumers"} {
		entries, err := s.expandClients(valueOf(workload, key), defaults[key], topics)
		if err != nil {
			return nil, err
		}
		workload = workload.with(key, entries)
	}
	return root.with("workload", workload), nil
}

// with returns a copy of a mapping in which a key that it has holds another value; nil removes the key.
func (n *node) with(key string, value *node) *node {
	out := n.empty(nodeMapping)
	for i := range n.keys {
		if n.keys[i].text != key {
			out.put(n.keys[i], n.values[i])
		} else if value != nil {
			out.put(n.keys[i], value)
		}
	}
	return out
}

func (s *source) readDefaults(n *node) map[string]*node {
	defaults, known := map[string]*node{}, []string{"topics", "producers", "consumers"}
	if n == nil || n.kind == nodeNull {
		return defaults
	}
	if n.kind != nodeMapping {
		s.record(s.failAt(n, "defaults must be a mapping with topics, producers or consumers"))
	}
	for i, key := range n.keys {
		switch value := n.values[i]; {
		case !slices.Contains(known, key.text):
			s.record(s.failAt(key, "unknown key in defaults; choose from: "+strings.Join(known, ", "), nearest(key.text, known)))
		case value.kind != nodeMapping:
			s.record(s.fail(key, fmt.Sprintf("the defaults of %s must be a mapping, not %s", key.text, nodeKindNames[value.kind]), ""))
		default:
			defaults[key.text] = value
		}
	}
	return defaults
}

// withDefaults returns an entry with the keys that it lacks, at any depth.
func withDefaults(entry, defaults *node) *node {
	if defaults == nil || defaults.kind != nodeMapping || entry.kind != nodeMapping && entry.kind != nodeNull {
		return entry
	}
	out, index := entry.empty(nodeMapping), map[string]int{}
	for i, key := range entry.keys {
		index[key.text] = i
		out.put(key, entry.values[i])
	}
	for i, key := range defaults.keys {
		if at, has := index[key.text]; has {
			out.values[at] = withDefaults(out.values[at], defaults.values[i])
		} else {
			out.put(key, defaults.values[i])
		}
	}
	return out
}

// copies returns the names that a node stands for, and charges an entry once for each.
func (s *source) copies(name, entry, defaults *node) ([]string, *Error) {
	names, err := s.namesOf(name)
	for i := 0; i < len(names) && err == nil && (defaults != nil || len(names) > 1); i++ {
		err = s.charge(name, entry, 0)
	}
	return names, err
}

func (s *source) expandNamed(n, defaults *node) (*node, *Error) {
	if n == nil || n.kind != nodeMapping {
		return n, nil
	}
	out, lines := n.empty(nodeMapping), map[string]int{}
	for i, key := range n.keys {
		entry := withDefaults(n.values[i], defaults)
		names, err := s.copies(key, entry, defaults)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if line, repeated := lines[name]; repeated {
				s.record(s.fail(key, fmt.Sprintf("duplicate name; line %d has it too", line), name))
				continue
			}
			lines[name] = key.line
			out.put(key.withText(name), entry)
		}
		if len(out.keys) > keysMax {
			return nil, s.failAt(key, fmt.Sprintf("more than %d names", keysMax))
		}
	}
	return out, nil
}

// expandClients repeats each entry for the names in its range. The ranges in its other keys are
// divided among the copies.
func (s *source) expandClients(n, defaults *node, topics []string) (*node, *Error) {
	if n == nil || n.kind != nodeSequence {
		return n, nil
	}
	out := n.empty(nodeSequence)
	for _, entry := range n.values {
		entry = withDefaults(entry, defaults)
		name := valueOf(entry, "name")
		if name == nil || name.kind != nodeScalar {
			out.values = append(out.values, entry)
			continue
		}
		names, err := s.copies(name, entry, defaults)
		if err != nil {
			return nil, err
		}
		clients := make([]*node, len(names))
		for i := range names {
			clients[i] = entry.with("name", name.withText(names[i]))
		}
		for _, key := range []string{"topic", "group", "copy_to", "zone"} {
			if err := s.divide(clients, key, topics); err != nil {
				return nil, err
			}
		}
		if out.values = append(out.values, clients...); len(out.values) > clientsMax {
			return nil, s.failAt(name, fmt.Sprintf("more than %d clients", clientsMax))
		}
	}
	return out, nil
}

// divide gives each copy of an entry its part of the ranges under a key, and all topics that a
// pattern such as orders-* matches.
func (s *source) divide(clients []*node, key string, topics []string) *Error {
	value := valueOf(clients[0], key)
	if value == nil || value.kind == nodeMapping || !slices.ContainsFunc(itemsOf(value), func(n *node) bool { return strings.ContainsAny(n.text, "{*") }) {
		return nil
	}
	several, parts := key == "topic", make([][]*node, len(clients))
	for _, item := range itemsOf(value) {
		names, err := s.namesOf(item)
		if err != nil {
			return err
		}
		each, step := len(names)/len(clients), len(names)/len(clients)
		switch {
		case several && strings.Contains(item.text, "*"):
			if names, err = s.matchTopics(item, names, topics); err != nil {
				return err
			}
			each, step = len(names), 0
		case len(names) == 1:
			each, step = 1, 0
		case !several && len(names) != len(clients):
			return s.failAt(item, fmt.Sprintf("%s has %d names and name has %d; give both ranges the same length", key, len(names), len(clients)))
		case len(names)%len(clients) != 0:
			return s.failAt(item, fmt.Sprintf("%d topics cannot be divided evenly among the %d entries of name", len(names), len(clients)))
		}
		for i := range parts {
			for _, name := range names[i*step:][:each] {
				if err := s.charge(item, item, 0); err != nil {
					return err
				}
				parts[i] = append(parts[i], item.withText(name))
			}
		}
	}
	for i, part := range parts {
		own := part[0]
		if len(part) > 1 {
			own = value.empty(nodeSequence)
			own.values = part
		}
		clients[i] = clients[i].with(key, own)
	}
	return nil
}

func (s *source) matchTopics(at *node, patterns, topics []string) (names []string, err *Error) {
	for _, topic := range topics {
		if slices.ContainsFunc(patterns, func(pattern string) bool { matches, _ := path.Match(pattern, topic); return matches }) {
			names = append(names, topic)
		}
	}
	if s.expanded += len(patterns) * len(topics) / 100; len(names) == 0 {
		return nil, s.failAt(at, "no topic matches this pattern")
	}
	return names, nil
}

// nameRange is {1..200}, {001..200} or {a,b,c}, as in a shell.
var nameRange = regexp.MustCompile(`\{(?:([0-9]{1,9})\.\.([0-9]{1,9})|([^{},]*(?:,[^{},]*)+))\}`)

// namesOf returns the names that a text stands for: itself, or one for each step of its ranges.
func (s *source) namesOf(n *node) ([]string, *Error) {
	if !strings.Contains(n.text, "{") || len(n.text) > nameBytesMax {
		return []string{n.text}, nil
	}
	names, done := []string{""}, 0
	for _, at := range nameRange.FindAllStringIndex(n.text, -1) {
		steps := stepsOf(nameRange.FindStringSubmatch(n.text[at[0]:at[1]]))
		if len(steps) == 0 || len(names)*len(steps) > keysMax {
			return nil, s.failAt(n, fmt.Sprintf("a range must count upwards and have at most %d names", keysMax))
		}
		var longer []string
		for _, name := range names {
			for _, step := range steps {
				longer = append(longer, name+n.text[done:at[0]]+strings.TrimSpace(step))
			}
		}
		names, done = longer, at[1]
	}
	for i := range names {
		names[i] += n.text[done:]
	}
	s.expanded += len(names) * (1 + len(n.text)/64)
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
	for i := first; i <= last && last-first < keysMax; i++ {
		steps = append(steps, fmt.Sprintf("%0*d", len(parts[1]), i))
	}
	return steps
}
