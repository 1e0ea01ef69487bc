package config

// ConsumerGroups holds the settings of consumer groups (KIP-848).
type ConsumerGroups struct {
	Membership
	RegexRefreshIntervalMillis int64
	MigrationPolicy            string
}

var migrationPolicies = [...]string{"bidirectional", "disabled", "downgrade", "upgrade"}

// Migrates says that consumer groups may have members that speak the classic protocol.
func (g *ConsumerGroups) Migrates() bool { return g.MigrationPolicy != "disabled" }

// Upgrades says that classic groups with members may become consumer groups.
func (g *ConsumerGroups) Upgrades() bool {
	return g.MigrationPolicy == "upgrade" || g.MigrationPolicy == "bidirectional"
}

// Downgrades says that consumer groups with members may become classic groups.
func (g *ConsumerGroups) Downgrades() bool {
	return g.MigrationPolicy == "downgrade" || g.MigrationPolicy == "bidirectional"
}

func consumerGroupRows() []Row[Broker] {
	return append(membershipRows("consumer", func(g *Groups) *Membership { return &g.ConsumerGroups.Membership }),
		Row[Broker]{Property{Name: "group.consumer.assignors", Type: TypeList, Default: "uniform,range", Valid: []string{"uniform", "range"},
			Doc: "The assignors that members of consumer groups may request; the first is the default."},
			func(b *Broker) any { return &b.ConsumerGroups.Assignors }},
		Row[Broker]{Property{Name: "group.consumer.migration.policy", Type: TypeString, Default: "bidirectional", Valid: migrationPolicies[:],
			Doc: "Which online migrations are allowed: classic to consumer when a consumer-protocol member joins (upgrade), back " +
				"when the last such member leaves (downgrade), both or neither."},
			func(b *Broker) any { return &b.ConsumerGroups.MigrationPolicy }},
		groupRow("consumer.max.size", "2147483647", 1, "The most members in one consumer group.",
			func(g *Groups) any { return &g.ConsumerGroups.SizeMax }),
		groupRow("consumer.regex.refresh.interval.ms", "600000", 10_000, "How often a consumer group's regular expressions are "+
			"resolved again even without new topics, so that ACL changes take effect.",
			func(g *Groups) any { return &g.ConsumerGroups.RegexRefreshIntervalMillis }))
}
