package inventory

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// addBrokerFileCandidates makes clusters of the nodes' .properties files that were found in directories. It returns the
// files that the user has named, which complete whichever cluster is chosen.
func (r *Reader) addBrokerFileCandidates() (named []Member) {
	isNamed := func(m Member) bool { return r.IsNamed(m.Like.At.File) }
	found := slices.DeleteFunc(slices.Clone(r.BrokerFiles), isNamed)
	for _, members := range r.ByQuorum(found) {
		build := func() Cluster { return r.clusterOfFiles(members) }
		r.Offer(Candidate{At: members[0].Like.At, Build: build, Addresses: AddressesOf(members)})
	}
	return lists.Filter(r.BrokerFiles, isNamed)
}

// completeCluster lets .properties files and a list of brokers complete the chosen cluster, or stand for a cluster.
func (r *Reader) completeCluster(files []Member) {
	r.completeWith(r.clusterOfFiles(files))
	c := &r.Cluster
	if c.Counted() {
		r.completeWith(r.Listed)
		return
	}
	for _, n := range r.Listed.Nodes {
		r.AddNode(c, n)
	}
	c.BrokersAt = r.Listed.BrokersAt
	c.RackAware = cmp.Or(r.Listed.RackAware, c.RackAware)
}

func (r *Reader) completeWith(own Cluster) {
	c := &r.Cluster
	if len(own.Nodes) == 0 {
		return
	}
	if len(c.Nodes) == 0 {
		own.At = cmp.Or(own.At, c.At)
		own.Config = r.Override(c.Config, own.Config)
		*c = own
		return
	}
	c.Config = r.Override(c.Config, own.Config)
	for _, n := range own.Nodes {
		c.Config = r.Override(c.Config, n.Config)
		if !n.Broker || !n.ID.Known() || len(n.Zones) == 0 {
			continue
		}
		i := slices.IndexFunc(c.Nodes, func(o Node) bool { return o.Broker && o.ID.Known() && o.ID.Value == n.ID.Value })
		if i < 0 {
			i = slices.IndexFunc(c.Nodes, func(o Node) bool { return o.Broker && !o.ID.Known() })
		}
		if i < 0 {
			r.Warn(n.At, "the cluster of %s has no broker %d, so this one is left out.", c.At, n.ID.Value)
			continue
		}
		c.Nodes[i].ID, c.Nodes[i].Zones = n.ID, n.Zones
		c.Nodes[i].ZonesAt = n.ZonesAt
		c.RackAware = own.RackAware
	}
}

// Override returns the properties of both lists. Where they differ, the second wins and the contradiction is noted.
func (r *Reader) Override(weaker, stronger []fact.Property) []fact.Property {
	for _, p := range stronger {
		if old, ok := fact.Find(weaker, p.Name); ok && old.Value != p.Value && !old.At.InDoubt() && !p.At.InDoubt() &&
			old.At.Kind != fact.Default {
			r.Warn(p.At, "%s is %s here and %s at %s. The scenario has %s.", p.Name, p.Value, old.Value, old.At, p.Value)
		}
		weaker = fact.With(weaker, p)
	}
	return weaker
}

// AddTopic keeps a topic until the cluster is chosen.
func (r *Reader) AddTopic(t *Topic) { r.Declared = append(r.Declared, t) }

// joinTopic joins a topic with an earlier topic of its name. A topic without a usable name gets a number.
func (r *Reader) joinTopic(t *Topic) error {
	if !fact.IsTopicName(t.Name) {
		t.Name = "unnamed-" + strconv.Itoa(len(r.Topics)+1)
		r.Warn(t.At, "the topic's name is unknown or not valid in Kafka. The scenario calls it %s.", t.Name)
	}
	old := r.topics[t.Name]
	if old == nil {
		r.topics[t.Name] = t
		r.Topics = append(r.Topics, t)
		return nil
	}
	if r.Options.SkipsBrokenFiles && r.settleByDistance(old, t) {
		return nil
	}
	notes := len(r.List)
	weaker, stronger := *old, *t
	if old.Observed && !t.Observed {
		weaker, stronger = stronger, weaker
	}
	stronger.Twins = slices.Concat(old.declarations(), t.declarations())
	stronger.Partitions = r.Prefer(weaker.Partitions, stronger.Partitions, "the number of partitions of "+t.Name)
	stronger.Factor = r.Prefer(weaker.Factor, stronger.Factor, "the replication factor of "+t.Name)
	stronger.Config = r.Override(weaker.Config, stronger.Config)
	if len(stronger.Replicas) == 0 && len(weaker.Replicas) > 0 { // the origin of the replicas is that of the topic
		stronger.At = weaker.At
	}
	for partition, ids := range weaker.Replicas {
		if now, listed := stronger.Replicas[partition]; !listed {
			stronger.Replicas[partition] = ids
		} else if !slices.Equal(now, ids) {
			r.Warn(stronger.At, "%s has other replicas at %s. The scenario has these.", t.Name, weaker.At)
		}
	}
	// The order of named files is the user's choice. The order in a directory is not.
	if len(r.List) > notes && old.Observed == t.Observed && old.path() != t.path() && !r.IsNamed(t.At.File) {
		if !r.Options.SkipsBrokenFiles {
			return userfile.ListError("the topic "+t.Name+" is declared twice, with different settings; name the files of one environment",
				[]string{old.path(), t.path()})
		}
		r.Gap(old.At, 0, "%s declares the topic %s too, with other settings, which the scenario has. Name the files of one environment.",
			t.At, t.Name)
	}
	*old = stronger
	return nil
}

// declarations returns each declaration of a topic as its file has it.
func (t *Topic) declarations() []Topic {
	if len(t.Twins) > 0 {
		return t.Twins
	}
	own := *t
	own.Config = slices.Clone(t.Config)
	return []Topic{own}
}

// settleByDistance keeps, of two declarations of a topic, the one in the directory of the cluster, if the other lies outside it.
func (r *Reader) settleByDistance(old, t *Topic) (isSettled bool) {
	if r.Cluster.At.File == "" || old.Observed || t.Observed || r.IsNamed(t.At.File) || r.IsNamed(old.At.File) {
		return false
	}
	isBeside := func(one *Topic) bool { return filepath.Dir(one.At.File) == filepath.Dir(r.Cluster.At.File) }
	if isBeside(old) == isBeside(t) {
		return false
	}
	other := t.At
	if isBeside(t) {
		other, *old = old.At, *t
	}
	r.Warn(other, "the topic %s is also declared beside the cluster, at %s. The scenario has that declaration.", t.Name, old.At)
	return true
}

func (r *Reader) Prefer(weaker, stronger fact.Fact[int], what string) fact.Fact[int] {
	if weaker.Known() && stronger.Known() && weaker.Value != stronger.Value {
		r.Warn(stronger.At, "%s is %d here and %d at %s. The scenario has %d.", what, stronger.Value, weaker.Value, weaker.At, stronger.Value)
	}
	return cmp.Or(stronger, weaker)
}
