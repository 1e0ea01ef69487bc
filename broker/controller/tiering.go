package controller

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// The properties of tiered storage reach the metadata log only while every node has tiered storage. An older broker cannot parse them,
// and a broker without an object store would drop the remote part of its logs.

// supportsTiering is the body of the response to KeyRaft from a voter that has tiered storage. Older voters ignore the body.
const supportsTiering = 1

func (k *Controller) noteTieringSupport(r *caller.Reply) {
	if r.Status != caller.OK || !k.cfg.Broker.Tiering.Enabled {
		return
	}
	k.tieringVoters = slices.DeleteFunc(k.tieringVoters, func(id int32) bool { return id == r.From })
	if len(r.Body) > 0 && r.Body[0] == supportsTiering {
		k.tieringVoters = append(k.tieringVoters, r.From)
	}
}

func hasTiering(features []config.Feature) bool {
	return slices.ContainsFunc(features, func(f config.Feature) bool { return f.Name == config.TieringFeature })
}

// nodeWithoutTiering names a node that is not known to have tiered storage, or returns "". Once the metadata has a property of
// tiered storage, a voter that is down does not count.
func (t *change) nodeWithoutTiering() string {
	if t.image.HasTieringProperty() {
		return ""
	}
	if !t.k.cfg.Broker.Tiering.Enabled {
		return fmt.Sprintf("controller %d", t.k.cfg.NodeID)
	}
	for _, v := range t.k.Voters() {
		if v.ID != t.k.cfg.NodeID && !slices.Contains(t.k.tieringVoters, v.ID) {
			return fmt.Sprintf("controller %d", v.ID)
		}
	}
	for _, b := range t.image.Brokers {
		if !hasTiering(b.Features) {
			return fmt.Sprintf("broker %d", b.ID)
		}
	}
	return ""
}

// withoutIdleTiering takes out the valid properties of tiered storage that have no effect, unless every node has tiered storage.
func (t *change) withoutIdleTiering(r target, values []meta.ConfigValue) (kept []meta.ConfigValue, ignored []string) {
	if !slices.ContainsFunc(values, meta.IsTieringValue) || meta.IsTiered(values) || t.nodeWithoutTiering() == "" {
		return values, nil
	}
	for _, v := range values {
		_, err := config.ParseTopic([]config.KV{v}, config.Topic{})
		if r.kind == kmsg.ConfigResourceTypeBroker {
			_, err = config.ParseBroker([]config.KV{v})
		}
		if meta.IsTieringValue(v) && err == nil {
			ignored = append(ignored, v.Name)
		} else {
			kept = append(kept, v)
		}
	}
	return kept, ignored
}

func (t *change) checkTieringSupport(values []meta.ConfigValue) *failure {
	if !slices.ContainsFunc(values, meta.IsTieringValue) {
		return nil
	}
	if node := t.nodeWithoutTiering(); node != "" {
		return fail(kerr.InvalidConfig, "Tiered storage is off, because %s is down or lacks it. "+
			"Run every node with remote.log.storage.system.enable=true, or remove %s.", node, namesOfTiering(values))
	}
	return nil
}

func namesOfTiering(values []meta.ConfigValue) string {
	var names []string
	for _, v := range lists.Filter(values, meta.IsTieringValue) {
		names = append(names, v.Name)
	}
	return strings.Join(names, " and ")
}

// admitWithoutTiering reports whether a broker without tiered storage may register. It then removes the properties that are left over.
func (t *change) admitWithoutTiering(broker int32) bool {
	if topic := t.image.TieredTopic(); topic != "" {
		if t.c.Now >= t.k.nextTieringRefusalLog { // the broker tries again ten times a second
			t.k.nextTieringRefusalLog = t.c.Now.Add(time.Minute)
			t.c.Logf(edge.Error, "controller: broker %d cannot register, because topic %s is tiered: "+
				"start the broker with remote.log.storage.system.enable=true", broker, topic)
		}
		return false
	}
	if removals := t.tieringRemovals(); len(removals) > 0 {
		t.c.Logf(edge.Warn, "controller: removing the unused properties of tiered storage, because broker %d lacks tiered storage", broker)
		t.add(removals...)
	}
	if t.image.StoreID() != "" { // the cluster may use another store when it is tiered again
		t.add(meta.StoreIDRecord(""))
	}
	return true
}

// storeIDBytesMax bounds the id that a broker proposes.
const storeIDBytesMax = 64

// recordStoreID records the first id of an object store that a broker proposes while a topic is tiered.
func (t *change) recordStoreID(req *kmsg.BrokerHeartbeatRequest) {
	req.UnknownTags.Each(func(tag uint32, id []byte) {
		isProposal := tag == meta.StoreIDTag && len(id) > 0 && len(id) <= storeIDBytesMax
		if isProposal && t.image.StoreID() == "" && t.image.TieredTopic() != "" {
			t.c.Logf(edge.Info, "controller: the cluster's object store is that of broker %d, with the id %s", req.BrokerID, id)
			t.add(meta.StoreIDRecord(string(id)))
		}
	})
}

// tieringRemovals returns the records that would remove all properties of tiered storage.
func (t *change) tieringRemovals() (records []meta.Record) {
	remove := func(kind meta.ConfigResource, resources []meta.ResourceConfig) {
		for _, r := range resources {
			for _, v := range lists.Filter(r.Values, meta.IsTieringValue) {
				records = append(records, &meta.ConfigRecord{Type: kind, Resource: r.Resource, Name: v.Name, Remove: true})
			}
		}
	}
	remove(meta.ResourceTopic, t.image.TopicConfigs)
	remove(meta.ResourceBroker, t.image.BrokerConfigs)
	return records
}
