package meta

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// The id of the cluster's object store is a property of a broker resource whose name is no broker's. No client can describe or alter
// that resource, and every release keeps it in its snapshots without reading it.
const (
	storeResource = "object-store"
	storeIDName   = "id"
)

// StoreIDTag is the tagged field of BrokerHeartbeat in which a broker proposes the id of its object store. Kafka's tags count up from 0.
const StoreIDTag = 10_000

// StoreID returns the id of the cluster's object store, or "" if none is recorded.
func (m *Image) StoreID() string {
	id, _ := Lookup(m.BrokerConfig(storeResource), storeIDName)
	return id
}

// StoreIDRecord returns the record that sets the id of the cluster's object store. An empty id removes it.
func StoreIDRecord(id string) Record {
	return &ConfigRecord{Type: ResourceBroker, Resource: storeResource, Name: storeIDName, Value: id, Remove: id == ""}
}

// IsTiered reports whether a topic's overrides switch tiered storage on.
func IsTiered(values []ConfigValue) bool {
	value, _ := Lookup(values, config.RemoteStorageProperty)
	return strings.EqualFold(strings.TrimSpace(value), "true")
}

// IsTieringValue reports whether a property of a topic or a broker is one of tiered storage.
func IsTieringValue(v ConfigValue) bool { return config.IsTieringProperty(v.Name) }

// TieredTopic returns the name of some tiered topic, or "".
func (m *Image) TieredTopic() string {
	return lists.First(m.TopicConfigs, func(r ResourceConfig) bool { return IsTiered(r.Values) }).Resource
}

// HasTieringProperty reports whether any topic or broker has a property of tiered storage.
func (m *Image) HasTieringProperty() bool {
	has := func(r ResourceConfig) bool { return slices.ContainsFunc(r.Values, IsTieringValue) }
	return slices.ContainsFunc(m.TopicConfigs, has) || slices.ContainsFunc(m.BrokerConfigs, has)
}
