package capacity

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// LocalRetentionUsual is what simrun gives a topic that it tiers, as the example in MSK's developer guide does.
const LocalRetentionUsual = 12 * time.Hour

// moreSpace cures disks that fill. A shorter local retention loses no record, and larger volumes never shrink, so that comes first.
// The disks of a tiered cluster also get room for an outage of the store.
func moreSpace(s *spec.Scenario, r *Result) []Cure {
	if !HasUploads(s) {
		return []Cure{{Changes: largerDisks(s, float64(r.Disk.NeededBytes))}}
	}
	s = drill.InProduction(s)
	changes := shortenLocalRetention(s)
	f, needed, fits := futureOf(withWholeReplicas(s)), 0.0, true
	for b, n := range brokersOf(s) {
		grown, _ := f.held(b, Horizon)
		inOutage, _ := f.heldInOutage(b, StoreOutageMin)
		needed = max(needed, grown, inOutage)
		if capacity := capacityOf(s, n); capacity > 0 && max(grown, inOutage) >= capacity {
			fits = false
		}
	}
	if !fits || len(changes) == 0 {
		changes = append(changes, largerDisks(s, needed)...)
	}
	return []Cure{{Changes: changes}}
}

// shortenLocalRetention changes the tiered topics that keep their whole retention on the disks too.
func shortenLocalRetention(s *spec.Scenario) (changes []reports.Change) {
	local := property("local.retention.ms", LocalRetentionUsual.Milliseconds())
	for i := range s.Topics {
		st := storeOf(s, &s.Topics[i])
		keepsAll := st.Settings.Uploads() && !st.hasRemotePart()
		if keepsAll && st.rate > 0 && st.retention() > LocalRetentionUsual.Seconds() {
			configure(st.Topic, local)
			changes = append(changes, setting.Set(setting.Topic(st.Topic).Config(local.Name), local.Value)...)
		}
	}
	return changes
}

// raised returns no change if a property of the brokers is that high already.
func raised(name string, now, wanted int64) []reports.Change {
	if now >= wanted {
		return nil
	}
	return setting.Set(setting.Brokers.Config(name), fmt.Sprint(wanted))
}

// fasterUploads gives the busiest leader twice and four times its load. The first is enough without a zone.
func fasterUploads(s *spec.Scenario, r *Result) (cures []Cure) {
	settings := &s.Cluster.Brokers.Settings.Tiering
	copiersNow, copiersProperty := s.Cluster.Brokers.Settings.Copiers()
	for _, factor := range []float64{2, 4} {
		rate := factor * r.uploads
		copiers := int64(math.Ceil(rate / float64(s.Cluster.ObjectStore.Bandwidth)))
		changes := slices.Concat(raised(CopyQuota, settings.CopyQuota.BytesPerSecond, roundRate(rate)),
			raised(copiersProperty, copiersNow, copiers))
		if len(changes) > 0 {
			cures = append(cures, Cure{Changes: changes})
		}
	}
	return cures
}

// fasterRemoteReads lifts the quota of remote reads, and then adds readers.
func fasterRemoteReads(s *spec.Scenario, r *Result) (cures []Cure) {
	const factor = 4
	settings := &s.Cluster.Brokers.Settings.Tiering
	quota := raised(fetchQuota, settings.FetchQuota.BytesPerSecond, roundRate(factor*r.inflow/float64(len(brokersOf(s)))))
	if quota != nil {
		cures = append(cures, Cure{Changes: quota})
	}
	return append(cures, Cure{Changes: slices.Concat(quota, raised("remote.log.reader.threads", settings.Readers, 2*settings.Readers))})
}

// copyQuotas slow down uploads that starve the clients (KIP-956).
func copyQuotas(s *spec.Scenario, r *Result) (cures []Cure) {
	for _, rate := range backfillRates(s, r) {
		cures = append(cures, Cure{Changes: setting.Set(setting.Brokers.Config(CopyQuota), fmt.Sprint(rate)), IsDynamic: true})
	}
	return cures
}

// tunesTiering reports whether a cure changes a property of the brokers' tiered storage. MSK lets a user set none of them.
func (c Cure) tunesTiering() bool {
	return slices.ContainsFunc(c.Changes, func(change reports.Change) bool {
		name, isOfBrokers := strings.CutPrefix(change.Path, "cluster.brokers.config.")
		return isOfBrokers && config.IsTieringProperty(name)
	})
}

// isOnMSK goes by the machine if there is one, because simrun size also gives plain machines the managed quorum of MSK.
func isOnMSK(s *spec.Scenario) bool {
	machine := s.Cluster.Brokers.Machine
	return mskrules.IsStandard(machine) || machine == "" && s.Cluster.ManagedBy == spec.ByMSK
}
