package model

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

type origin = fact.Origin

var measured = origin{Kind: fact.Measured, Why: "the running cluster"}

// origins records where the value at each path of the scenario comes from. The key guessed, the comments and the summary
// are derived from it.
type origins struct {
	paths  []string // in the order of their first origins
	byPath map[string][]origin
	// gaps put the values in their reach in doubt.
	gaps    []fact.Note
	modules userfile.Modules
}

// from records an origin of the value at a path. A value whose reader gave it no origin is an assumption.
func (o *origins) from(path string, at origin) {
	if at == (origin{}) {
		at = at.Assuming("No file states %s.", path)
	}
	at = o.withGaps(path, at)
	if o.byPath[path] == nil {
		o.paths = append(o.paths, path)
	}
	o.byPath[path] = lists.AppendNew(o.byPath[path], at)
}

// replace records the origin of a value that the importer has changed.
func (o *origins) replace(path string, at origin) {
	o.byPath[path] = o.byPath[path][:0]
	o.from(path, at)
}

func (o *origins) assume(path, format string, args ...any) {
	o.from(path, origin{}.Assuming(format, args...))
}

// assumeFor records an assumption about a key of some topics.
func (o *origins) assumeFor(topics []string, key, why string) {
	at := origin{}.Assuming("%s: %s.", why, nameList(topics))
	for _, name := range topics {
		o.from(topicPath(name, key), at)
	}
}

// fromProperties records the origins of some properties, and of all that they leave unset.
func (o *origins) fromProperties(path string, list []fact.Property, unset origin) {
	unknown, hasUnknown := fact.Find(list, fact.AnyProperty)
	for _, p := range list {
		if hasUnknown && p.At.Kind == fact.Default {
			p.At = unknown.At
		}
		if p.Name != fact.AnyProperty {
			o.from(path+"."+p.Name, p.At)
		}
	}
	if unset = cmp.Or(unknown.At, unset); unset != (origin{}) {
		o.from(path, unset)
	}
}

func topicPath(name, key string) string { return pathTopics + "." + name + "." + key }

var reaches = map[string]fact.Reach{
	"cluster": fact.OfBrokers, pathTopics: fact.OfTopics,
	pathProducers: fact.OfProducers, pathConsumers: fact.OfConsumers, pathMirrors: fact.OfMirrors,
}

// withGaps turns a value into an assumption if something that was not read could set it.
func (o *origins) withGaps(path string, at origin) origin {
	if at.InDoubt() || at.Kind == fact.Measured || at.IsInherited || at.File == "" {
		return at
	}
	for prefix, reach := range reaches {
		if !strings.HasPrefix(path, prefix) {
			continue
		}
		for _, g := range o.gaps {
			if g.Reach&reach != 0 && (at.Kind == fact.Default || overrides(g, at)) && o.isInScope(g, reach, at.File) {
				return at.FollowingFromGap(g.At)
			}
		}
	}
	return at
}

// isInScope reports whether a file is in the module of a gap, or in a module that the gap refers to.
func (o *origins) isInScope(gap fact.Note, reach fact.Reach, file string) bool {
	if userfile.IsProgram(file) && !userfile.IsProgram(gap.At.File) { // a file reaches code only through a computed value
		return false
	}
	moduleOf := o.modules.OfCluster
	if reach&fact.OfApplications != 0 {
		moduleOf = o.modules.OfClient
	}
	own := moduleOf(file)
	return slices.ContainsFunc(append(filepath.SplitList(gap.Within), gap.At.File), func(other string) bool { return moduleOf(other) == own })
}

func overrides(gap fact.Note, at origin) bool {
	if gap.Reach&fact.Overrides == 0 || strings.Contains("\n"+gap.Literals, "\n"+at.String()+"\n") {
		return false
	}
	return gap.Within == "" || slices.Contains(filepath.SplitList(gap.Within), userfile.Absolute(at.File))
}

// least returns the least certain origin of the first path that has any.
func (o *origins) least(paths ...string) origin {
	for _, path := range paths {
		if list := o.byPath[path]; len(list) > 0 {
			return slices.MaxFunc(list, func(a, b origin) int { return cmp.Compare(a.Kind, b.Kind) })
		}
	}
	return origin{}
}

func (o *origins) isAssumed(path string) bool { return o.least(path).InDoubt() }

// ofBrokerProperty returns the origin of a value that a topic inherits from the brokers.
func (o *origins) ofBrokerProperty(name string) origin {
	at := o.least(pathBrokerConfig+"."+name, pathBrokerConfig).DefaultOf("the brokers (" + name + ")")
	at.IsInherited = true
	return at
}

// entry is the values that share an origin. Only an assumption has a subject.
type entry struct {
	origin
	subject string
	paths   []string
}

// entries returns the assumptions, and then the other origins.
func (o *origins) entries() []*entry {
	type key struct {
		origin
		subject string
	}
	var assumed, others []*entry
	known := map[key]*entry{}
	for _, path := range o.paths {
		for _, at := range o.byPath[path] {
			at.IsInherited = false // a scenario does not record it
			k, list := key{origin: at}, &others
			if at.InDoubt() {
				k.subject, list = subjectOf(path), &assumed
			}
			if known[k] == nil {
				known[k] = &entry{origin: at, subject: k.subject}
				*list = append(*list, known[k])
			}
			known[k].paths = append(known[k].paths, path)
		}
	}
	return append(assumed, others...)
}

// guessed returns the first assumption of each subject.
func guessed(entries []*entry) (first []*entry) {
	for _, s := range subjects {
		if i := slices.IndexFunc(entries, func(e *entry) bool { return e.subject == s.name }); i >= 0 {
			first = append(first, entries[i])
		}
	}
	return first
}

// originBytesMax keeps the origins of thousands of topics within the size of a scenario file.
const originBytesMax = 1 << 20

// originsTree leaves out the entries for which it has no room.
func originsTree(entries []*entry) *yamltree.Node {
	keys := map[fact.Kind]string{
		fact.Measured: "measured", fact.Default: "default", fact.Assumed: "assumed", fact.Unresolved: "assumed",
	}
	list := yamltree.List()
	room := originBytesMax
	for _, e := range entries {
		n := flow().Add("of", yamltree.Words(e.paths))
		addText(n, "file", e.File)
		addText(n, "line", fmt.Sprint(e.Line))
		addText(n, "column", fmt.Sprint(e.Column))
		addText(n, "subject", e.subject)
		addText(n, keys[e.Kind], e.Why)
		addTrue(n, "unknown", e.IsUnknown && e.subject != "")
		if size := len(yamltree.Inline(n)); size <= room {
			room -= size
			list.Values = append(list.Values, n)
		}
	}
	return list
}

// requestTree is empty if the loader would take a name for a range of names.
func requestTree(r userfile.Request) *yamltree.Node {
	n := flow()
	names := slices.Concat(r.Paths, r.Profiles)
	isOdd := func(name string) bool {
		return name == "" || name != printable(name) || strings.ContainsAny(name, "{[")
	}
	if len(r.Paths) == 0 || slices.ContainsFunc(names, isOdd) {
		return n
	}
	n.Add("paths", wrapped(yamltree.Words(r.Paths)))
	if r.Cluster != "" {
		n.Add("cluster", yamltree.Text(printable(r.Cluster)))
	}
	addIfAny(n, "spring_profiles", yamltree.Words(r.Profiles))
	return n
}
