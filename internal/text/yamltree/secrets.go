package yamltree

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/secret"
)

// WithoutSecrets returns a valid file as it may be copied into a report. A file without secrets is returned as it is. Any other
// file is printed again, without its comments.
func (s *Schema) WithoutSecrets(data []byte, known *secret.Set) []byte {
	var source Source
	root, problem := source.Parse(data)
	if problem != nil {
		return []byte(known.Hide(string(data)))
	}
	root = source.Canonical(root, s, s.Root)
	hidden := HideSecrets(root, known)
	isSecretComment := func(line string) bool {
		_, comment, _ := strings.Cut(line, "#")
		return known.Hide(comment) != comment
	}
	if hidden == root && !slices.ContainsFunc(source.lines, isSecretComment) {
		return data
	}
	return Print(hidden)
}

// HideSecrets returns a canonical tree without its secrets. It returns the same node wherever there is nothing to hide.
// Only a Kafka property is known by its name: any other key is the schema's, or names something such as a topic.
func HideSecrets(root *Node, known *secret.Set) *Node { return hideBelow(root, "", known) }

// configPrefix begins the path of a Kafka property.
const configPrefix = "config."

// hideBelow receives the path from the key config to the node, or "" outside of Kafka's properties.
func hideBelow(n *Node, property string, known *secret.Set) *Node {
	if n.Kind == Scalar {
		text := known.Hide(secret.Value(strings.TrimPrefix(property, configPrefix), n.Text))
		if text == n.Text {
			return n
		}
		return n.WithText(text)
	}
	values := make([]*Node, len(n.Values))
	for i, value := range n.Values {
		switch {
		case n.Kind != Mapping:
			values[i] = hideBelow(value, property, known)
		case property != "":
			values[i] = hideBelow(value, property+"."+n.Keys[i].Text, known)
		case n.Keys[i].Text == "config":
			values[i] = hideProperties(value, known)
		default:
			values[i] = hideBelow(value, "", known)
		}
	}
	if slices.Equal(values, n.Values) {
		return n
	}
	hidden := *n
	hidden.Values = values
	return &hidden
}

// hideProperties hides the secrets of Kafka properties in any of the forms that DecodeProperties reads.
func hideProperties(n *Node, known *secret.Set) *Node {
	pairs := propertyMapping(n)
	if hidden := hideBelow(pairs, "config", known); hidden != pairs {
		return hidden
	}
	return n
}

// Shown returns the setting as it may be printed or stored.
func (s Setting) Shown() Setting {
	_, property, _ := strings.Cut(s.Path, configPrefix)
	value, err := parseSettingValue(s.Value)
	if err != nil || value == nil || value.Kind == Scalar || secret.IsName(property) {
		s.Value = secret.Value(property, s.Value)
		return s
	}
	hidden := hideBelow(value, "", nil)
	if property != "" || strings.HasSuffix(s.Path, "config") {
		hidden = hideProperties(value, nil)
	}
	if hidden != value {
		s.Value = Inline(hidden)
	}
	return s
}

// hideSecrets keeps an error from copying a secret into the log of a build. The line would show the secret, or a part of it.
func (e *Error) hideSecrets() {
	hidden := secret.Hide(e.Source)
	if hidden == e.Source {
		return
	}
	if !strings.Contains(hidden, e.Got) {
		e.Got = ""
	}
	e.Source = ""
}
