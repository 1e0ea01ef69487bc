package inventory

import (
	"regexp"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// PropertyKind sorts the properties of brokers, topics or clients.
type PropertyKind struct {
	Implemented func(name string) bool
	// Harmless reports whether a property that is not implemented can be left out without a word.
	Harmless func(config.KV) bool
	// OfKafka reports whether Apache Kafka has a property. It may be nil if the caller names the properties that it leaves out.
	OfKafka func(name string) bool
}

// CouldDecide reports whether a property that the simulator lacks could hide a loss or an outage.
func (k PropertyKind) CouldDecide(kv config.KV) bool {
	return !k.Implemented(kv.Name) && !k.Harmless(kv) && k.OfKafka != nil && k.OfKafka(kv.Name)
}

// TieringSwitch is the brokers' property that allows tiered topics.
const TieringSwitch = "remote.log.storage.system.enable"

const confluentTiering = "confluent.tier.enable"

// ConfluentTieringGap is the note on a property for which EnablesConfluentTiering is true.
const ConfluentTieringGap = confluentTiering + " enables Confluent's tiered storage, " +
	"which is not simulated and can cause outages of its own."

// EnablesConfluentTiering reports whether a property switches on Confluent's own tiered storage. An unresolved value may do so.
func EnablesConfluentTiering(kv config.KV) bool {
	return kv.Name == confluentTiering && !strings.EqualFold(kv.Value, "false")
}

// ZooKeeperSession is the one property of ZooKeeper that a scenario has.
const ZooKeeperSession = "zookeeper.session.timeout.ms"

func ignoredBy(split func([]config.KV) ([]config.KV, []string)) func(config.KV) bool {
	return func(kv config.KV) bool {
		_, ignored := split([]config.KV{kv})
		return len(ignored) > 0
	}
}

var (
	BrokerProperties = PropertyKind{
		Implemented: func(name string) bool {
			p, ok := config.LookupBroker(name)
			return ok && !p.Inert && p.Type != config.TypePassword && name != "broker.rack" || name == ZooKeeperSession
		},
		Harmless: func(kv config.KV) bool { return kv.Name == "broker.rack" || ignoredBy(config.SplitSimulated)(kv) },
		OfKafka:  func(name string) bool { _, ok := config.LookupBroker(name); return ok },
	}
	TopicProperties = PropertyKind{
		Implemented: func(name string) bool {
			p, ok := config.LookupTopic(name)
			return ok && !p.Inert
		},
		Harmless: ignoredBy(config.SplitTopic),
		OfKafka:  func(name string) bool { _, ok := config.LookupTopic(name); return ok },
	}
)

// propertyName keeps out of the notes what only looks like a name, such as a line of a pasted private key.
var propertyName = regexp.MustCompile(`^[a-z][a-z0-9]*(\.[a-z0-9_-]+)+$`)

// Implemented returns the properties that the simulator has, with their values resolved. The last of a name wins.
func (r *Reader) Implemented(kind PropertyKind, written []fact.Property, lookup userfile.Variables) (kept []fact.Property) {
	for _, p := range written {
		if !kind.Implemented(p.Name) && (p.Name != fact.AnyProperty || p.At.Kind != fact.Unresolved) {
			r.noteUnmodelled(kind, p)
			continue
		}
		text := r.Resolve(p, lookup)
		p.At = text.At
		p.Value = userfile.PlainNumber(strings.Trim(fact.InlineComment.ReplaceAllString(text.Value, ""), `"'`))
		kept = r.Override(kept, []fact.Property{p})
	}
	return kept
}

// noteUnmodelled names a property once for each file, because a file of topics may repeat the property hundreds of times.
func (r *Reader) noteUnmodelled(kind PropertyKind, p fact.Property) {
	kv := config.KV{Name: p.Name, Value: strings.Trim(fact.InlineComment.ReplaceAllString(p.Value, ""), `"'`)}
	inFile := fact.Property{Name: p.Name, At: fact.Origin{File: p.At.File}}
	if kv.Name == confluentTiering && !EnablesConfluentTiering(kv) {
		return // a note about a topic without tiering would hide a later topic with it
	}
	if kind.Harmless(kv) || len(p.Name) >= 100 || !propertyName.MatchString(p.Name) || r.unmodelled[inFile] {
		return
	}
	r.unmodelled[inFile] = true
	switch {
	case EnablesConfluentTiering(kv):
		r.TieringGap(p.At, ConfluentTieringGap)
	case kind.CouldDecide(kv):
		r.Gap(p.At, 0, NotSimulated, p.Name)
	default:
		r.Warn(p.At, "%s is not a property of Kafka's brokers, topics or plain clients, so the scenario runs without it.", p.Name)
	}
}

func (r *Reader) WithServiceDefaults(kind PropertyKind, written, defaults []fact.Property) []fact.Property {
	defaults = lists.Filter(defaults, func(p fact.Property) bool { return kind.Implemented(p.Name) })
	return fact.WithDefaults(r.Implemented(kind, written, nil), defaults...)
}

// NotSimulated is the gap of a property that could decide a drill. It takes the name.
const NotSimulated = "%s is not simulated, and could cause a loss or an outage of its own."

const StreamsNotRead = "Kafka Streams and Connect change the defaults of their clients. " +
	"Add the log of its start: kubectl logs POD | simrun check . -"
