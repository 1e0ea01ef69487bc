package size

import (
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Tiering describes the tiered storage of a cluster.
type Tiering struct {
	// LocalSeconds is the longest local retention of a tiered topic. It is 0 if no topic has one in time.
	LocalSeconds float64 `json:"local_seconds,omitempty"`
	// RemoteBytes is what the object store holds, and ReadCost what it costs to read all of that once.
	RemoteBytes int64   `json:"remote_bytes"`
	ReadCost    float64 `json:"read_cost"`
	// Steps has sentences on the settings that the cluster does not have yet. They are among the cluster's changes.
	Steps []string `json:"steps,omitempty"`
}

// describeTiering returns nil unless a topic is tiered.
func (z *sizer) describeTiering(d *demand) *Tiering {
	if !capacity.HasUploads(d.scenario) {
		return nil
	}
	tiering := &Tiering{RemoteBytes: int64(z.storeUsage(d).Bytes), Steps: z.tieringSteps(d)}
	if store := z.service.ObjectStore; store != nil {
		tiering.ReadCost = store.ReadCost(float64(tiering.RemoteBytes))
	}
	for _, t := range d.scenario.Topics {
		if t.Settings.Uploads() {
			tiering.LocalSeconds = max(tiering.LocalSeconds, float64(t.Settings.LocalRetention().Millis)/1000)
		}
	}
	return tiering
}

// propertiesBelow spells the changes whose paths have a prefix.
func (l changeList) propertiesBelow(prefix string) string {
	var properties []string
	for _, c := range l {
		if name, has := strings.CutPrefix(c.Path, prefix); has {
			properties = append(properties, name+"="+c.Value)
		}
	}
	return strings.Join(properties, ", ")
}

func (z *sizer) tieringSteps(d *demand) (steps []string) {
	switch ofBrokers := d.tieringChanges.propertiesBelow(brokerConfig); {
	case ofBrokers == "":
	case isMSK(z.service):
		steps = append(steps, "Set the cluster's storage mode to TIERED, which MSK cannot undo.")
	case z.scenario.Cluster.ManagedBy == "strimzi":
		steps = append(steps, "Add spec.kafka.tieredStorage, and an image with a plugin for your object store. The test had "+ofBrokers+".")
	default:
		steps = append(steps, "Give the brokers a plugin for your object store, and "+ofBrokers+".")
	}
	var kinds []string
	topics := map[string][]string{}
	for _, t := range d.scenario.Topics {
		properties := d.tieringChanges.propertiesBelow(spec.OfTopic.Named(t.Name).At("config").String() + ".")
		if properties == "" {
			continue
		}
		kinds, topics[properties] = lists.AppendNew(kinds, properties), append(topics[properties], t.Name)
		if t.Settings.RetentionMillis != z.scenario.Topic(t.Name).Settings.RetentionMillis {
			steps = lists.AppendNew(steps, "MSK keeps a tiered topic for at least 3 days, which is longer than you have stated.")
		}
	}
	for _, properties := range kinds {
		steps = append(steps, fmt.Sprintf("Set %s on %s.", properties, yamltree.ListNames(topics[properties])))
	}
	return steps
}

// tieringLines describes the tiered storage of the recommended cluster, or of the estimate.
func (r *Report) tieringLines() []string {
	c := r.Recommended
	if r.OnlyEstimate {
		c = r.Estimate.Clusters[0]
	}
	if c == nil || c.Tiering == nil {
		return nil
	}
	text := fmt.Sprintf("The object store holds %s, for %s of the bill. Reading all of that once costs %s more.",
		bytesText(float64(c.Tiering.RemoteBytes)), r.money(c.Bill.ObjectStore), r.money(c.Tiering.ReadCost))
	if c.Tiering.LocalSeconds > 0 {
		text = "The brokers keep " + capacity.DurationText(c.Tiering.LocalSeconds) + ". " + text
	}
	lines := []string{text}
	if outage := (&capacity.Assessment{Results: c.Drills}).Of(capacity.StoreOutage); outage != nil && outage.OutageText() != "" {
		lines = append(lines, outage.OutageText())
	}
	return append(lines, c.Tiering.Steps...)
}

// tieringNotes says what the answer would be without tiering, or why tiering was not tried.
func (x *search) tieringNotes() []string {
	plain := lists.First(x.candidates, func(c *candidate) bool { return !c.addsTiering })
	isTried := len(x.candidates) > 0 && x.candidates[0].addsTiering
	switch {
	case capacity.HasUploads(x.scenario) && x.service.ObjectStore == nil:
		return []string{"The bills leave out tiered storage. " + x.whyNoTiering()}
	case x.NoTiering, x.best != nil && isTried && !x.best.addsTiering:
	case isTried && plain == nil:
		return []string{"Without tiered storage, no cluster is within the limits."}
	case isTried:
		return []string{fmt.Sprintf("With --no-tiering, the lowest estimate is %s a month.", price.Money(plain.cost, x.Prices.Currency))}
	case x.whyNoTiering() != "" && (x.service.ObjectStore != nil || x.LocalRetention > 0):
		return []string{"simrun has not tried tiered storage. " + x.whyNoTiering()}
	case x.LocalRetention > 0 && (!x.AssumesClients || !capacity.HasUploads(x.scenario)):
		return []string{"--local-retention has changed nothing: it is for topics without a local retention, and only if it lowers the bill."}
	}
	return nil
}
