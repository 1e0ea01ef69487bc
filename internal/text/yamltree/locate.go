package yamltree

// Step is one key or entry of a list on the way to the value of a Setting.
type Step struct {
	// Key is the key in its documented spelling, or the name or else the index of the entry.
	Key    string
	InList bool
	// Line and Column are where the file has the key or the entry, and 0 if it has none. What an alias, a range of names or
	// the defaults supply has the place at which it is written.
	Line, Column int

	// before and after are the value without and with the setting. Each may be nil.
	before, after *Node
}

// Value returns the step's value with the setting applied, as YAML on one line. It is null for a value that is removed.
func (s Step) Value() string {
	if s.after == nil {
		return "null"
	}
	return Inline(s.after)
}

// Follow returns the steps by which Apply reaches the value of a setting in a file. It returns none if the path does not
// fit the file, or if there is nothing to remove. It does not check the value.
func (s *Schema) Follow(data []byte, setting Setting) []Step {
	e := &editor{schema: s, check: func([]byte) error { return nil }, origins: map[*Node]int{}}
	if e.read(data) != nil || e.apply(setting) != nil {
		return nil
	}
	return e.steps
}

// Locate returns the node at the path of a Setting or, if the tree lacks that node, the nearest node above it.
func (n *Node) Locate(path string) *Node {
	segments, _ := splitPath(path) // a malformed path has no segments, and leads nowhere
	trial := pathEdit{segments: segments, value: Text(""), added: func(*Node) {}}
	_, _ = trial.descend(n, shape{}, 0) // a trial that fails has still recorded its steps
	for _, step := range trial.steps {
		if step.before != nil {
			n = step.before
		}
	}
	return n
}
