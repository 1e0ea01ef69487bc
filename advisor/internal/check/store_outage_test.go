package check

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: each risk of the object store gets its cure, and a pass says how long the store can be down, or that this is unknown.
func TestStoreOutageInTheReport(t *testing.T) {
	const tiered = `{ name: tiered, duration: 1m,
  cluster: { zones: 3, controllers: 3, disks: { %s }, brokers: { count: 3, config: { remote.log.storage.system.enable: true, %s } } },
  topics: { t: { partitions: 6, replication.factor: 3, config: { remote.storage.enable: true, local.retention.ms: 1h } } },
  workload: { producers: [{ name: app, topic: t, rate: 10000/s, message_size: 990B, config: { linger.ms: 20, batch.size: 131072 } }] } }`
	for _, c := range []struct {
		disks, config, want string
		starves             bool
	}{
		{disks: "capacity: 360GB", want: "can be down for 9 h"},
		{want: "because the disks' capacity is unknown"},
		{want: "1 drill skipped"},
		{disks: "capacity: 100GB", want: "Set cluster.disks.capacity=270GiB."},
		{config: capacity.CopyQuota + ": 3000000", want: "Set " + capacity.CopyQuota + "=6700000."},
		{starves: true, want: "Set " + capacity.CopyQuota + "=2"},
	} {
		s := must(spec.Load(fmt.Appendf(nil, tiered, c.disks, c.config), "tiered.yaml"))
		wantText(t, withBehaviour(s, false, func(s *spec.Scenario) behaviour {
			isUnlimited := s.Name == string(capacity.StoreOutage) && s.Cluster.Brokers.Settings.Tiering.CopyQuota.BytesPerSecond > 1e9
			return behaviour{gain: 100e6, percent: 50, fallsBehind: c.starves && isUnlimited}
		}, capacity.StoreOutage), c.want)
	}
}
