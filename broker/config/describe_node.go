package config

import (
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Described returns the node's properties for DescribeConfigs: Overrides, and those of the
// process. It holds no password.
func (s *Settings) Described() []KV {
	all := slices.Concat(s.Overrides, s.node, s.tls, s.sasl)
	for _, l := range s.listeners {
		all = append(all, KV{l.full, l.Value})
	}
	id := strconv.FormatInt(s.Node.NodeID, 10)
	for _, kv := range []KV{{"node.id", id}, {"broker.id", id}, {"log.dirs", s.Node.LogDirs}} {
		if _, given := find(all, kv.Name); !given {
			all = append(all, kv)
		}
	}
	for i := range all {
		if p := processProperty(all[i].Name); p != nil && p.Type == TypePassword {
			all[i].Value = ""
		}
	}
	return all
}

// processProperty finds a property of a real process, also under a listener's prefix.
func processProperty(name string) *Property {
	if _, own, ok := cutListener(name); ok {
		name = own
	}
	for _, lookup := range []func(string) (*Property, bool){nodeTable.Lookup, tlsTable.Lookup, saslTable.Lookup} {
		if p, ok := lookup(name); ok {
			return p
		}
	}
	return nil
}

// describeProcess lists the read-only properties of a real process. A simulated node has none.
func describeProcess(static []KV, wanted []string) (out []Entry) {
	if _, real := find(static, "node.id"); !real {
		return nil
	}
	names := slices.Concat(nodeTable.names, tlsTable.names, saslTable.names)
	names = slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, jaasSuffix) })
	for _, kv := range static {
		if strings.HasPrefix(kv.Name, listenerPrefix) {
			names = append(names, kv.Name)
		}
	}
	for _, name := range names {
		known := processProperty(name)
		if known == nil || len(wanted) > 0 && !slices.Contains(wanted, name) {
			continue
		}
		p := *known
		p.Name = name
		secret := p.Type == TypePassword
		entry := Entry{Property: &p, ReadOnly: true, Value: p.Default, Null: p.Null, Source: SourceDefault}
		if value, given := find(static, name); given {
			entry.Value, entry.Null, entry.Source = p.canonical(value), secret, SourceStaticBroker
			entry.Synonyms = append(entry.Synonyms, SynonymValue{name, value, secret, SourceStaticBroker})
		}
		if !p.Null {
			entry.Synonyms = append(entry.Synonyms, SynonymValue{name, p.Default, false, SourceDefault})
		}
		out = append(out, entry)
	}
	return out
}

// canonical returns a valid value as Kafka prints it once it is parsed.
func (p *Property) canonical(text string) string {
	text = strings.TrimSpace(text)
	switch {
	case p.Numeric():
		if v, err := strconv.ParseInt(text, 10, 64); err == nil {
			return strconv.FormatInt(v, 10)
		}
	case p.Type == TypeBoolean:
		return strings.ToLower(text)
	case p.Type == TypeList:
		return strings.Join(lists.Split(text), ",")
	case p.Type == TypeDouble:
		return javaDouble(text)
	}
	return text
}

// javaDouble formats a number as Java's Double.toString does.
func javaDouble(text string) string {
	v, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return text
	}
	digits, exponent, _ := strings.Cut(strconv.FormatFloat(v, 'E', -1, 64), "E")
	power, _ := strconv.Atoi(exponent) // 0 for infinity, which no property accepts
	suffix := "E" + strconv.Itoa(power)
	if power >= -3 && power < 7 {
		digits, suffix = strconv.FormatFloat(v, 'f', -1, 64), ""
	}
	if !strings.Contains(digits, ".") {
		digits += ".0"
	}
	return digits + suffix
}
