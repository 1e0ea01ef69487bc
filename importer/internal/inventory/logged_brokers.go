package inventory

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// LoggedBroker is a node as its log or kafka-configs shows it.
type LoggedBroker struct {
	At fact.Origin
	// ID is empty if it is not known, and for the dynamic defaults of all brokers.
	ID string
	// Identity has the node's id, roles, rack and addresses.
	Identity []fact.Property
	HasRack  fact.Fact[bool]
	Release  fact.Fact[string]
	Settings []Logged
	// OnlyDynamic is set if Settings has only what kafka-configs --alter has set.
	OnlyDynamic bool
	// Unknown is the origin of the properties that a cut block lacks.
	Unknown fact.Origin
}

// LoggedTopic is a topic as kafka-configs shows it.
type LoggedTopic struct {
	Name     string
	At       fact.Origin
	Settings []Logged
	Unknown  fact.Origin
}

func (b LoggedBroker) isBroker() bool {
	return fact.Last(b.Identity, "process.roles").Value != "controller"
}

func (b LoggedBroker) listsAll() bool { return !b.OnlyDynamic && b.Unknown == fact.Origin{} }

// reaches reports whether a declared cluster has the address of a logged broker.
func (b LoggedBroker) reaches(c *Candidate) bool {
	return Endpoint{Addresses: advertisedAddresses(b.Identity)}.reaches(c)
}

// mayBeLogged reports whether the logged brokers may be those of a declared cluster. If no address shows their cluster, they may
// be those of any cluster but one of Compose, which is likely to be for development.
func (r *Reader) mayBeLogged(c *Candidate) bool {
	isReached := func(one *Candidate) bool {
		return slices.ContainsFunc(r.Logs.Brokers, func(b LoggedBroker) bool { return b.reaches(one) })
	}
	if slices.ContainsFunc(r.candidates, isReached) {
		return isReached(c)
	}
	return c.Home.Tool != ByCompose
}

// offerLoggedCluster adds the logged brokers to the choice, if the files declare only other clusters.
func (r *Reader) offerLoggedCluster() {
	isDeclared := slices.ContainsFunc(r.candidates, r.mayBeLogged)
	if len(r.Logs.Brokers) > 0 && len(r.candidates) > 0 && !isDeclared {
		r.Offer(Candidate{At: r.Logs.Brokers[0].At, Build: func() Cluster { return Cluster{} }})
	}
}

// addLoggedBrokers follows the building of the chosen cluster, which may be nil.
func (r *Reader) addLoggedBrokers(chosen *Candidate) {
	nodes := latestOfEach(r.Logs.Brokers)
	switch c := &r.Cluster; {
	case len(nodes) == 0:
	case chosen != nil && !r.mayBeLogged(chosen):
		r.Warn(nodes[0].At, "this broker is not of the cluster at %s, so its properties are left out.", chosen.At)
	case c.ManagedBy == "" && len(c.Config) == 0 && !slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.OwnFile }):
		r.buildFromLogs(nodes)
	case !r.Options.FilesWin:
		r.overrideBrokers(nodes)
	}
}

// latestOfEach returns the last state of each node, with the dynamic properties on top of it.
func latestOfEach(all []LoggedBroker) (nodes []LoggedBroker) {
	var dynamic []LoggedBroker
	for _, b := range all {
		switch i := slices.IndexFunc(nodes, func(other LoggedBroker) bool { return other.ID == b.ID }); {
		case b.OnlyDynamic:
			dynamic = append(dynamic, b)
		case i < 0:
			nodes = append(nodes, b)
		default:
			b.Release = cmp.Or(b.Release, nodes[i].Release)
			nodes[i] = b
		}
	}
	// A broker's own dynamic value wins over the default of all brokers, whose ID is empty.
	slices.SortStableFunc(dynamic, func(a, b LoggedBroker) int { return cmp.Compare(a.ID, b.ID) })
	if len(nodes) == 0 {
		for _, b := range dynamic {
			nodes = append(nodes, LoggedBroker{At: b.At, ID: b.ID, Identity: b.Identity, OnlyDynamic: true})
		}
	}
	for i := range nodes {
		for _, b := range dynamic {
			// The output of --all has the dynamic values already, each from its strongest source.
			isIncluded := !nodes[i].OnlyDynamic && nodes[i].At.File == b.At.File
			if !isIncluded && (b.ID == "" || b.ID == nodes[i].ID) {
				nodes[i].Settings = withSettings(nodes[i].Settings, b.Settings)
			}
		}
	}
	return nodes
}

func withSettings(weaker, stronger []Logged) []Logged {
	isReplaced := func(p Logged) bool {
		return slices.ContainsFunc(stronger, func(other Logged) bool { return other.Name == p.Name })
	}
	return append(slices.DeleteFunc(slices.Clone(weaker), isReplaced), stronger...)
}

// clusterOfLogs returns the nodes without their settings.
func (r *Reader) clusterOfLogs(nodes []LoggedBroker) Cluster {
	var members []Member
	for _, b := range nodes {
		m := Member{Like: Node{At: b.At}, Properties: b.Identity}
		if !b.HasRack.Known() {
			m.Properties = append(slices.Clip(m.Properties), fact.AnyAt(b.unknown()))
		}
		members = append(members, m)
	}
	c := r.clusterOfFiles(members)
	for i := range c.Nodes {
		c.Nodes[i].Config = nil
	}
	return c
}

// unknown is the origin of the properties that neither the block nor a file has.
func (b LoggedBroker) unknown() fact.Origin {
	if b.OnlyDynamic {
		return b.At.UnresolvedBy("without --all, kafka-configs shows only the dynamic properties. Add --all.")
	}
	return b.Unknown
}

// buildFromLogs is for a cluster whose properties no file states. A tool may have listed its brokers.
func (r *Reader) buildFromLogs(nodes []LoggedBroker) {
	if len(nodes) > 1 { // the defaults of all brokers are no node
		nodes = slices.DeleteFunc(nodes, func(b LoggedBroker) bool { return b.OnlyDynamic && b.ID == "" })
	}
	c := r.clusterOfLogs(nodes)
	for _, b := range nodes {
		c.Release = cmp.Or(c.Release, b.Release)
		for i := range c.Nodes {
			if c.Nodes[i].At == b.At {
				c.Nodes[i].Config = r.withLogged(nil, b.Settings, b.listsAll(), b.unknown())
			}
		}
	}
	r.Cluster = c
	r.completeCluster(nil)
}

// overrideBrokers gives a broker with a file and an id the settings of its own log. All others get what the logs have in common.
func (r *Reader) overrideBrokers(nodes []LoggedBroker) {
	c := &r.Cluster
	brokers := lists.Filter(nodes, LoggedBroker.isBroker)
	if len(brokers) == 0 {
		r.Warn(nodes[0].At, "this node is only a controller, so its properties are left out. Give the log of a broker.")
		return
	}
	shared := sharedBy(brokers)
	isShared := len(c.Nodes) == 0
	for i := range c.Nodes {
		n := &c.Nodes[i]
		own := slices.IndexFunc(brokers, func(b LoggedBroker) bool { return b.ID == strconv.Itoa(int(n.ID.Value)) })
		if own < 0 {
			own = slices.IndexFunc(brokers, func(b LoggedBroker) bool { return b.OnlyDynamic && b.ID == "" })
		}
		switch hasID := n.OwnFile && n.ID.Known(); {
		case !n.Broker:
		case hasID && own >= 0:
			n.Config = r.withLogged(n.Config, brokers[own].Settings, brokers[own].listsAll(), brokers[own].Unknown)
		case hasID && shared.ID != "": // the log is that of another broker
		case n.OwnFile:
			n.Config = r.withLogged(n.Config, shared.Settings, shared.listsAll(), shared.Unknown)
		default:
			isShared = true
		}
	}
	if isShared || len(c.Config) > 0 {
		c.Config = r.withLogged(c.Config, shared.Settings, shared.listsAll(), shared.Unknown)
	}
	if shared.Release.Known() && shared.Release.Value != c.Release.Value {
		c.Release = shared.Release
	}
	r.overrideRacks(brokers)
}

// sharedBy returns the first broker, with an assumption for each value in which another broker differs.
func sharedBy(brokers []LoggedBroker) LoggedBroker {
	shared := brokers[0]
	shared.Settings = slices.Clone(shared.Settings)
	for _, b := range brokers[1:] {
		shared.Release, shared.Unknown = cmp.Or(shared.Release, b.Release), cmp.Or(shared.Unknown, b.Unknown)
		for _, other := range b.Settings {
			i := slices.IndexFunc(shared.Settings, func(p Logged) bool { return p.Name == other.Name })
			if i >= 0 && shared.Settings[i].Value == other.Value {
				continue
			}
			if i < 0 || shared.Settings[i].IsDefault {
				shared.Settings = withSettings(shared.Settings, []Logged{other})
				i = len(shared.Settings) - 1
			}
			p := &shared.Settings[i]
			p.At = p.At.Assuming("%s is %s here, but not on all brokers. A scenario has one value for all.", p.Name, shownValue(p.Value))
		}
	}
	return shared
}

// overrideRacks takes the names of the racks only if they cannot be mixed with other names for the same zones.
func (r *Reader) overrideRacks(brokers []LoggedBroker) {
	c := &r.Cluster
	for _, b := range brokers {
		if b.HasRack.Known() && !b.HasRack.Value {
			c.RackAware = preferLogged(c.RackAware, b.HasRack)
			return
		}
	}
	if !brokers[0].HasRack.Known() {
		return
	}
	before := c.RackAware
	declared := lists.Filter(c.Nodes, func(n Node) bool { return n.Broker })
	namesZones := slices.ContainsFunc(declared, func(n Node) bool { return len(n.Zones) > 0 })
	if len(declared) > 0 && (len(brokers) >= len(declared) || !namesZones) {
		r.completeWith(r.clusterOfLogs(brokers))
	}
	c.RackAware = preferLogged(before, brokers[0].HasRack)
}

// addLoggedTopics follows the brokers and the declared topics.
func (r *Reader) addLoggedTopics() {
	for _, logged := range r.Logs.Topics {
		t := r.topics[logged.Name]
		if t == nil {
			unknown := fact.Fact[int]{At: logged.At.UnresolvedBy("kafka-configs shows no partitions and no replicas. " +
				"Add the output of kafka-topics --describe.")}
			t = &Topic{Name: logged.Name, At: logged.At, Partitions: unknown, Factor: unknown}
			r.topics[t.Name], r.Topics = t, append(r.Topics, t)
		} else if r.Options.FilesWin {
			continue
		}
		settings := slices.Clone(logged.Settings)
		for i, p := range settings {
			settings[i].IsDefault = p.IsInherited && !p.At.InDoubt() && r.Cluster.givesTopics(p.Property)
			t.ShowsMinISR = t.ShowsMinISR || p.Name == "min.insync.replicas"
		}
		listsAll := logged.Unknown == fact.Origin{} && slices.ContainsFunc(settings, func(p Logged) bool { return p.IsInherited })
		t.Config = r.withLogged(t.Config, settings, listsAll, logged.Unknown)
	}
}

// givesTopics reports whether the scenario's brokers are sure to give a topic a value. The topic then need not state it, and a
// cure of the brokers' property reaches the topic.
func (c *Cluster) givesTopics(p fact.Property) bool {
	row, _ := config.LookupTopic(p.Name)
	var configs [][]fact.Property
	for _, n := range c.Nodes {
		if n.Broker && n.OwnFile {
			configs = append(configs, slices.Concat(c.Config, n.Config))
		}
	}
	isDescribed := len(configs) > 0 || c.ManagedBy != ""
	if len(configs) == 0 {
		configs = append(configs, c.Config)
	}
	isDecisive := p.Name == "min.insync.replicas" || p.Name == "unclean.leader.election.enable"
	return !slices.ContainsFunc(configs, func(list []fact.Property) bool {
		hasUnknown := fact.Last(list, fact.AnyProperty).Exists()
		return isDecisive && (hasUnknown || !isDescribed) || !IsSameValue(p.Name, inheritedValue(row, list), p.Value)
	})
}

// inheritedValue returns what a topic gets from some properties of a broker. It is empty if the broker's value is in doubt.
func inheritedValue(row *config.Property, list []fact.Property) string {
	for _, synonym := range row.Synonyms {
		p := fact.Last(list, synonym.Name)
		number, err := strconv.ParseInt(p.Value, 10, 64)
		switch {
		case !p.Exists():
		case p.At.InDoubt():
			return ""
		case err == nil && number > 0 && synonym.Scale > 1:
			return strconv.FormatInt(number*synonym.Scale, 10)
		default:
			return p.Value
		}
	}
	return row.Default
}
