package config

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// The Parse functions are strict: they refuse every property that has no effect. Callers that
// accept Kafka's own files and requests first take the harmless properties out with a Split
// function, and warn about them. Whatever is unknown or unsafe stays in, for Parse to refuse.

// ignorable reports whether an unimplemented property can be left out without changing
// safety or meaning.
func (p *Property) ignorable(value string) bool {
	value = strings.TrimSpace(value)
	switch {
	case !p.Inert || !p.Harmless && p.Instead == "":
		return false
	case p.Harmless || value == "":
		return true
	case p.Name == cleanerThreads:
		return value != "0"
	case p.Name == rebalanceProtocols:
		words := lists.Split(strings.ToLower(value))
		return slices.Contains(words, "classic") && slices.Contains(words, "consumer")
	}
	return slices.ContainsFunc(p.HarmlessValues, func(v string) bool { return strings.EqualFold(v, value) })
}

// ignores reports whether the table has the property as an ignorable one with a valid value.
func (t *Table[T]) ignores(kv KV) bool {
	i, ok := t.index[kv.Name]
	return ok && t.rows[i].ignorable(kv.Value) && t.check(&t.rows[i], kv.Value) == nil
}

func split(properties []KV, ignore func(KV) bool) (applied []KV, ignored []string) {
	for _, kv := range properties {
		if ignore(kv) {
			ignored = append(ignored, kv.Name)
		} else {
			applied = append(applied, kv)
		}
	}
	return applied, ignored
}

// SplitTopic separates the names of harmless unimplemented topic properties from the rest.
func SplitTopic(properties []KV) (applied []KV, ignored []string) {
	return split(properties, topicTable.ignores)
}

// SplitGroup is SplitTopic for a group.
func SplitGroup(properties []KV) (applied []KV, ignored []string) {
	return split(properties, groupTable.ignores)
}

// SplitDynamic is SplitTopic for the dynamic properties of brokers. Kafka can resize its
// thread pools while it runs; here their sizes are read at the start. A change of TLS or SASL
// is never ignored, because its sender would take an old password or key for replaced.
func SplitDynamic(properties []KV) (applied []KV, ignored []string) {
	return split(properties, func(kv KV) bool {
		if isSecurityProperty(kv.Name) {
			return false
		}
		pool := slices.Contains([]string{"num.io.threads", "num.network.threads", "num.recovery.threads.per.data.dir", "num.replica.fetchers"}, kv.Name)
		return brokerTable.ignores(kv) || pool && brokerTable.accepts(kv)
	})
}

// SplitSimulated is SplitTopic for the brokers of a scenario. It also takes out identities,
// addresses, directories and credentials, which the simulator replaces. Limits would change
// a result, so they stay in, and those that only brokerd enforces are refused.
func SplitSimulated(properties []KV) (applied []KV, ignored []string) {
	limits := []string{"max.connections", "max.connections.per.ip", "queued.max.request.bytes", "windtunnel.log.dirs.max.bytes"}
	return split(properties, func(kv KV) bool {
		if ofProcess(kv.Name) || strings.HasPrefix(kv.Name, listenerPrefix) || strings.HasPrefix(kv.Name, "config.providers") {
			return !slices.Contains(limits, kv.Name)
		}
		return brokerTable.ignores(kv) || ofVendor(kv)
	})
}

// SplitSettings is SplitTopic for the properties of a brokerd node, whose names must be
// distinct. It also rewrites a property that Kafka lets a SASL mechanism have into the
// listener's own where both mean the same.
func SplitSettings(properties []KV) (applied []KV, ignored []string) {
	file := nodeFile(properties)
	applied, ignored = split(properties, file.ignores)
	for i := range applied {
		applied[i].Name = file.withoutMechanism(applied[i].Name)
	}
	return applied, ignored
}

// ofProcess reports whether only a real process has the property.
func ofProcess(name string) bool {
	return slices.Contains(nodeTable.names, name) || slices.Contains(tlsTable.names, name) || slices.Contains(saslTable.names, name)
}

// nodeFile is all properties of a node. Whether one is harmless can depend on the others.
type nodeFile []KV

func (f nodeFile) get(name string) string {
	value, _ := find(f, name)
	return strings.TrimSpace(value)
}

func (f nodeFile) ignores(kv KV) bool {
	if f.missingProtection(kv) != "" {
		return false
	}
	value := strings.TrimSpace(kv.Value)
	if listener, name, ok := cutListener(kv.Name); ok {
		return f.ignoresOfListener(listener, KV{name, value})
	}
	switch kv.Name {
	case "broker.id":
		return f.get("node.id") != "" && (value == f.get("node.id") || value == "-1")
	case "log.dir":
		return f.get("log.dirs") != ""
	case "controller.quorum.bootstrap.servers":
		return f.get("controller.quorum.voters") != ""
	case "sasl.enabled.mechanisms", "sasl.mechanism.inter.broker.protocol", "sasl.mechanism.controller.protocol":
		// GSSAPI is Kafka's default. A listener that needs the property refuses to start without it.
		return value == "" || value == "GSSAPI"
	case "sasl.oauthbearer.token.endpoint.url":
		return value == "" || f.unusedTokenEndpoint(value)
	case "socket.send.buffer.bytes", "socket.receive.buffer.bytes", "replica.socket.receive.buffer.bytes", "num.io.threads", "num.network.threads":
		return brokerTable.accepts(kv) || brokerTable.ignores(kv) // only the simulator applies them
	case "num.recovery.threads.per.data.dir", "initial.broker.registration.timeout.ms":
		return f.get(BehaviorProperty) != BehaviorApacheKafka.String() && brokerTable.accepts(kv)
	}
	return brokerTable.ignores(kv) || WhyForeign(kv) != "" || value == "" && emptyMeansUnset(kv.Name)
}

// emptyMeansUnset reports whether a property has no default, and no meaning for an empty value.
func emptyMeansUnset(name string) bool {
	return nodeTable.refusesEmpty(name) || tlsTable.refusesEmpty(name) || saslTable.refusesEmpty(name) || brokerTable.refusesEmpty(name)
}

func (t *Table[T]) refusesEmpty(name string) bool {
	p, ok := t.Lookup(name)
	return ok && p.Null && !p.Numeric() && !t.accepts(KV{Name: name})
}

func (t *Table[T]) accepts(kv KV) bool {
	var probe T
	return t.Apply([]KV{kv}, &probe) == nil
}

// unusedTokenEndpoint reports whether a URL names an issuer that this node would never call.
func (f nodeFile) unusedTokenEndpoint(url string) bool {
	return strings.HasPrefix(url, "http") &&
		f.get("sasl.mechanism.inter.broker.protocol") != "OAUTHBEARER" && f.get("sasl.mechanism.controller.protocol") != "OAUTHBEARER"
}

func (f nodeFile) ignoresOfListener(listener string, kv KV) bool {
	mechanism, name := cutMechanism(kv.Name)
	switch {
	case mechanism == "gssapi":
		return true
	case name == "sasl.jaas.config":
		return mechanism == ""
	case name == "sasl.oauthbearer.token.endpoint.url" && f.unusedTokenEndpoint(kv.Value), name == "num.network.threads", name == "num.io.threads":
		return true
	case ofProcess(name) && f.ofOtherNodes(listener):
		return true
	}
	return brokerTable.ignores(KV{name, kv.Value})
}

// ofOtherNodes reports whether the file declares a listener that this node neither has nor
// connects to: brokers and controllers often share one file. A listener that is not even
// declared may be misspelt, which is an error.
func (f nodeFile) ofOtherNodes(listener string) bool {
	names := func(property string) bool {
		return slices.ContainsFunc(lists.Split(f.get(property)), func(item string) bool {
			name, _, _ := strings.Cut(item, ":")
			return strings.EqualFold(strings.TrimSpace(name), listener)
		})
	}
	byDefault := f.get("listeners") == "" && strings.EqualFold(listener, "PLAINTEXT") ||
		f.get("controller.listener.names") == "" && strings.EqualFold(listener, "CONTROLLER")
	return names("listener.security.protocol.map") && !names("listeners") && !names("controller.listener.names") && !byDefault
}

// withoutMechanism turns listener.name.L.MECHANISM.P into listener.name.L.P if P applies to
// that mechanism alone anyway.
func (f nodeFile) withoutMechanism(full string) string {
	listener, rest, _ := cutListener(full)
	mechanism, name := cutMechanism(rest)
	prefix := listenerPrefix + listener + "."
	enabled := f.get(prefix + "sasl.enabled.mechanisms")
	if enabled == "" {
		enabled = f.get("sasl.enabled.mechanisms")
	}
	same := mechanism == "oauthbearer" && strings.HasPrefix(name, "sasl.oauthbearer.") ||
		mechanism != "" && name == "connections.max.reauth.ms" && strings.EqualFold(enabled, mechanism)
	if _, taken := find(f, prefix+name); same && !taken {
		return prefix + name
	}
	return full
}

// cutListener takes listener.name.LISTENER.NAME apart.
func cutListener(full string) (listener, name string, ok bool) {
	rest, ok := strings.CutPrefix(full, listenerPrefix)
	if !ok {
		return "", "", false
	}
	return strings.Cut(rest, ".")
}

// cutMechanism takes MECHANISM.NAME apart. The mechanism is empty if there is none.
func cutMechanism(name string) (mechanism, rest string) {
	mechanism, rest, _ = strings.Cut(name, ".")
	if slices.ContainsFunc(mechanismNames, func(m string) bool { return strings.ToLower(m) == mechanism }) {
		return mechanism, rest
	}
	return "", name
}
