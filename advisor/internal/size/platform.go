package size

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// This file has what the chosen service offers.

// chooseService prefers the service of today's machine. A cluster that an operator or a StatefulSet runs stays on plain machines,
// and so does one with zones that MSK does not offer.
func (z *sizer) chooseService() (*price.Service, error) {
	if z.Service != "" {
		return z.Prices.Service(z.Service)
	}
	c, services := &z.scenario.Cluster, z.Prices.Services
	if i := slices.IndexFunc(services, func(s price.Service) bool { return s.Machine(z.todaysMachine()) != nil }); i >= 0 {
		return &services[i], nil
	}
	isSelfManaged := c.ManagedBy != "" && c.ManagedBy != spec.ByMSK || !z.hasZonesOfMSK()
	if i := slices.IndexFunc(services, func(s price.Service) bool { return !isMSK(&s) }); i >= 0 && isSelfManaged {
		return &services[i], nil
	}
	return &services[0], nil
}

func isMSK(s *price.Service) bool { return mskrules.IsStandard(s.Machines[0].Name) }

// isMigration reports whether today's cluster cannot become a cluster of the chosen service.
func (z *sizer) isMigration() bool {
	c := &z.scenario.Cluster
	if mskrules.IsExpress(c.Brokers.Machine) {
		return true
	}
	if z.IsNew || c.ManagedBy == "" || z.service.Machine(c.Brokers.Machine) != nil {
		return false
	}
	return (c.ManagedBy == spec.ByMSK) != isMSK(z.service)
}

// volumeMin is the size of today's volumes, if a platform runs them: none lets a volume shrink.
func (z *sizer) volumeMin() price.Bytes {
	if c := &z.scenario.Cluster; !z.IsNew && c.ManagedBy != "" && !z.isMigration() {
		return price.Bytes(c.Disks.Capacity)
	}
	return 0
}

func (z *sizer) hasZonesOfMSK() bool {
	zones := len(z.scenario.Cluster.BrokersByZone())
	return zones >= mskrules.ZonesMin && zones <= mskrules.ZonesMax
}

// onPlatform returns the user's scenario with the service's defaults, if no file has described the brokers.
func (z *sizer) onPlatform() (*spec.Scenario, error) {
	b := &z.scenario.Cluster.Brokers
	if isMSK(z.service) && !z.hasZonesOfMSK() {
		return nil, fmt.Errorf("a cluster of %s has %d or %d zones; change the zones, or choose plain machines with --service ec2",
			z.service.Title, mskrules.ZonesMin, mskrules.ZonesMax)
	}
	isNew := z.IsNew || mskrules.IsExpress(z.TodaysMachine)
	isStatedMSK := isNew && isMSK(z.service) || z.TodaysMachine != "" && mskrules.IsStandard(b.Machine)
	if !isStatedMSK {
		return z.scenario, nil
	}
	var defaults changeList
	for _, kv := range []spec.KV{
		{Name: "num.network.threads", Value: mskrules.NetworkThreads}, {Name: "num.replica.fetchers", Value: mskrules.ReplicaFetchers},
	} {
		if !slices.ContainsFunc(b.Config, func(stated spec.KV) bool { return stated.Name == kv.Name }) {
			defaults.set("cluster.brokers.config."+kv.Name, kv.Value)
		}
	}
	return withChanges(z.scenario, defaults)
}

// brokersMax returns the most brokers of a candidate, and a phrase on the rule behind that number.
func (z *sizer) brokersMax() (most int, rule string) {
	most = int(z.service.BrokersMax)
	rule = fmt.Sprintf("the prices allow %d brokers in a cluster (brokers_max)", most)
	if isMSK(z.service) && most == mskrules.KRaftBrokers { // another number is a quota that the user has had raised
		if z.scenario.Cluster.Metadata == "zookeeper" && !z.isMigration() {
			most = mskrules.ZooKeeperBrokers
		}
		rule = fmt.Sprintf("MSK's default quota for this cluster is %d brokers", most)
	}
	if z.MaxBrokers > 0 && z.MaxBrokers < most {
		return z.MaxBrokers, fmt.Sprintf("--max-brokers is %d", z.MaxBrokers)
	}
	return most, rule
}

// serviceOf returns the service that lists a machine. Today's may be another than the chosen one.
func (z *sizer) serviceOf(m *price.Machine) *price.Service {
	for i := range z.Prices.Services {
		if s := &z.Prices.Services[i]; s != z.service && s.Machine(m.Name) == m {
			return s
		}
	}
	return z.service
}
