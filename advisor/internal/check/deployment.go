package check

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// describeDeployment says which failures of this kind of deployment the verdict does not cover.
func (c *Check) describeDeployment() {
	s := c.base.Scenario
	isUnclean := func(t spec.Topic) bool { return t.Settings.UncleanLeaderElection }
	if i := slices.IndexFunc(s.Topics, isUnclean); i >= 0 && !s.Cluster.Brokers.Settings.ElectsUncleanLeaders() {
		place := c.PlaceOf(setting.TopicProperty(&s.Topics[i], setting.Unclean, true).Path)
		c.note("%s is true (%s). KRaft ignores this setting before Kafka 3.9, "+
			"so the cluster can start to lose records after an upgrade. "+
			"To test that, add --set cluster.release=3.9.", setting.Unclean, cmp.Or(place.Location(), "topic "+s.Topics[i].Name))
	}
	switch cluster := &s.Cluster; {
	case cluster.ManagedBy == spec.ByCompose: // also if the gap about that host is accepted
		c.Report.uncovered = append(c.Report.uncovered, "the failure of the Docker host")
	case cluster.HasManagedQuorum():
		c.Report.uncovered = append(c.Report.uncovered, "the provider's controllers")
		c.note("The provider runs the controllers, so the check assumes that their quorum survives the loss of a zone.")
	}
}
