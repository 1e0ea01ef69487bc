package patch

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// locator finds the values of the files that stand behind the paths of a scenario.
type locator struct {
	scenario *spec.Scenario
	// first is the reading before any edit.
	first *reading
	// changed has the new value of each path of all cures.
	changed map[string]string
	// keysAt has the results of clientKeysAt.
	keysAt map[spec.Address][]key
}

// keysOf returns nothing for a change that no file can state.
func (l *locator) keysOf(c change) []key {
	switch {
	case l.first == nil:
	case c.kind == ofMirror:
		return l.mirrorKeys(c)
	case c.site != "":
		return l.targetKeys(c)
	case c.role != 0 && (c.isProperty || c.name == oneBootstrap):
		return l.clientKeys(c)
	case c.kind == ofTopic && (c.isProperty || c.name == factor || c.name == partitions):
		return l.topicKeys(c)
	case c.isHardware():
		return l.poolKeys(c)
	case c.isOfAllBrokers():
		return l.brokerKeys(c.name)
	case c.kind == ofCluster && slices.Contains([]string{brokers, controllers, racks}, c.name):
		if by := l.first.Cluster.ManagedBy; by != "" && by != inventory.ByCompose {
			return []key{{theCluster, c.name}}
		}
	}
	return nil
}

// brokerKeys includes the controllers, which apply properties such as broker.session.timeout.ms.
func (l *locator) brokerKeys(name string) (keys []key) {
	for i, n := range l.first.pools {
		if n.OwnFile {
			keys = append(keys, key{owner{ofNodes, i}, name})
		}
	}
	switch {
	case slices.ContainsFunc(keys, func(k key) bool { return l.first.pools[k.index].Broker }):
		return keys
	case l.first.Cluster.ManagedBy != "":
		return []key{{theCluster, name}}
	}
	return nil
}

func (l *locator) topicIndex(name string) int {
	if indexes := l.first.declarations[name]; len(indexes) > 0 {
		return indexes[0]
	}
	return -1
}

// topicKeys prefers the brokers' default.replication.factor, if every topic that inherits it gets the same new value.
func (l *locator) topicKeys(c change) []key {
	if t := l.scenario.Topic(c.owner); t != nil && t.Implied && len(l.scenario.Clusters) > 0 { // a mirror creates it
		return nil
	}
	isLeftOut := func(t spec.Topic) bool {
		return !t.Implied && l.changed[factorPath(t.Name)] != c.Value && l.inheritsFactor(t.Name)
	}
	if c.name == factor && l.inheritsFactor(c.owner) && !slices.ContainsFunc(l.scenario.Topics, isLeftOut) {
		if keys := l.brokerKeys("default." + factor); len(keys) > 0 {
			return keys
		}
	}
	if i := l.topicIndex(c.owner); i < 0 || l.first.Topics[i].Observed {
		return nil
	}
	// The joined topic comes last, because it follows from the edits of its twins.
	indexes := l.first.declarations[c.owner]
	var keys []key
	for _, i := range slices.Concat(indexes[1:], indexes[:1]) {
		keys = append(keys, key{owner{ofTopic, i}, c.name})
	}
	return keys
}

func factorPath(topic string) string { return spec.OfTopic.Named(topic).At(factor).String() }

func (l *locator) inheritsFactor(topic string) bool {
	if i := l.topicIndex(topic); i >= 0 {
		return l.first.Topics[i].Factor.At == origin{} && !l.first.Topics[i].Observed
	}
	isUnstated := func(o spec.Origin) bool { return o.Assumed+o.Default != "" }
	return slices.ContainsFunc(l.scenario.OriginsOf(factorPath(topic)), isUnstated)
}

// isAutomatic reports whether the scheduler, or MSK, spreads some nodes as a change wants without any edit.
func (l *locator) isAutomatic(c change) bool {
	if l.first == nil || c.kind != ofNodes || c.site != "" {
		return false
	}
	pools := lists.Filter(l.first.pools, func(n inventory.Node) bool { return hasRole(n, c.owner) })
	isSpread := len(pools) == 1 && pools[0].Spread && strings.Join(pools[0].Zones, ",") == c.Value
	return isSpread || c.owner == controllers && l.first.Cluster.ManagedBy == inventory.ByMSK
}

func isAt(origins []spec.Origin, at origin) bool {
	return slices.ContainsFunc(origins, func(o spec.Origin) bool { return int(o.Line) == at.Line && o.File == printable(at.File) })
}

func (l *locator) clientKeys(c change) (keys []key) {
	origins := l.scenario.OriginsOf(c.at.Kind.Named(c.owner).At("config").String())
	var lines []string
	for i, client := range l.first.Clients {
		isOther := func(topic string) bool { return len(client.Topics) > 0 && !slices.Contains(client.Topics, topic) }
		if client.Role != c.role || !isAt(origins, client.At) || slices.ContainsFunc(c.topics, isOther) {
			continue
		}
		k := key{owner{c.kind, i}, c.name}
		for _, p := range client.Config {
			if c.areSame(p.Name, c.name) {
				k.name = p.Name
			}
		}
		if c.only == (owner{}) || c.only == k.owner {
			keys, lines = append(keys, k), append(lines, client.At.String())
		}
	}
	if len(distinct(lines)) < len(lines) { // the scenario's origins cannot tell apart the clients on one line
		return nil
	}
	return keys
}

// byClient makes a change of each client that the scenario has in one entry, so that each gets its own edit or its own reason.
func (l *locator) byClient(changes []change) (list []change) {
	for _, c := range changes {
		var keys []key
		if c.role != 0 {
			keys = l.keysOf(c)
		}
		if len(keys) < 2 {
			list = append(list, c)
			continue
		}
		for _, k := range keys {
			if c.only = k.owner; c.inCode != "" {
				c.inCode = l.first.placeOf(k.owner).String()
			}
			list = append(list, c)
		}
	}
	return list
}

// placeOfKey is where the files have a key, or else its owner.
func (l *locator) placeOfKey(k key) origin {
	if at := l.first.facts[k].At; at.File != "" {
		return at
	}
	return l.first.placeOf(k.owner)
}

func staleError(file string) error {
	return fmt.Errorf("%s no longer matches the scenario; import the files again", file)
}

// checkUnchanged fails unless the files still say what the scenario was tested with.
func (l *locator) checkUnchanged(c change, keys []key) error {
	origins := l.scenario.OriginsOf(c.Path)
	if len(origins) == 0 || origins[0].Measured != "" || c.kind == ofNodes {
		return nil
	}
	o := origins[0]
	if len(keys) == 0 {
		if c.role != 0 && c.isProperty && o.File != "" && o.Assumed == "" {
			return staleError(o.File)
		}
		return nil
	}
	if strings.HasPrefix(o.File, "--var ") {
		return fmt.Errorf("%s sets the value", o.File)
	}
	tested := l.testedValue(c)
	matches := func(k key) bool {
		f, isSet := l.first.facts[k]
		switch {
		case !isSet:
			return o.Default+o.Assumed != "" || k.kind == ofTopic && tested == removed
		case o.Assumed != "": // the import may have replaced the value
			return true
		}
		return isAt(origins, f.At) && c.canonical(f.Value) == c.canonical(tested)
	}
	if !slices.ContainsFunc(keys, matches) {
		return staleError(l.first.placeOf(keys[0].owner).File)
	}
	return nil
}

// canonical undoes the spellings of a value that the scenario's loader rewrites.
func (c change) canonical(value string) string {
	if size, problem := quantity.Size(value); problem == nil {
		return fmt.Sprint(size)
	}
	if length, problem := quantity.Duration(value); problem == nil {
		return fmt.Sprint(length.Milliseconds())
	}
	if c.role != 0 {
		if java, _, _ := c.role.Translate([]spec.KV{{Name: c.name, Value: value}}); len(java) > 0 {
			value = java[0].Value
		}
	}
	return strings.ToLower(value)
}

func (l *locator) testedValue(c change) string {
	switch t := l.scenario.Topic(c.owner); {
	case c.name == factor && c.kind == ofTopic && t != nil:
		return fmt.Sprint(t.ReplicationFactor)
	case c.name == partitions && t != nil:
		return fmt.Sprint(t.Partitions)
	case c.name == brokers || c.name == controllers:
		return strconv.Itoa(len(layoutOf(l.scenario)[c.name]))
	case c.isHardware() && c.name == machine:
		return l.scenario.Cluster.Brokers.Machine
	case c.isHardware() && c.name == capacity:
		return amountText(capacity, int64(l.scenario.Cluster.Disks.Capacity))
	case c.isHardware():
		return amountText(bandwidth, int64(l.scenario.Cluster.Disks.Bandwidth))
	case c.isFlaw():
		return "true"
	case c.name == racks:
		return strconv.FormatBool(l.scenario.Cluster.HasRacks())
	}
	if i := slices.IndexFunc(c.config, func(kv spec.KV) bool { return c.areSame(kv.Name, c.name) }); i >= 0 {
		return c.config[i].Value
	}
	return removed
}

// reach says where the edit of a change does more or less than the change did in the scenario.
func (l *locator) reach(c change) string {
	cluster := &l.first.Cluster
	lacksFile := func(n inventory.Node) bool { return !n.OwnFile && (n.Broker || !cluster.ZooKeeper) }
	switch by := cluster.ManagedBy; {
	case c.isFlaw(), c.site != "":
	case c.kind == ofMirror:
		return l.mirrorReach(c)
	case c.role != 0:
		return l.otherClients(c)
	case c.kind != ofCluster || !c.isProperty:
	case by == inventory.ByStrimzi || by == inventory.ByMSK:
	case by == inventory.ByConfluent && cluster.ZooKeeper:
	case !cluster.Counted() || cluster.BrokersAt.Kind == fact.Assumed || slices.ContainsFunc(l.first.pools, lacksFile):
		return "Make the same change on any broker or controller that has its properties elsewhere."
	}
	return ""
}

// clientKeysAt keeps its results, because each changed client is compared with each other client.
func (l *locator) clientKeysAt(at spec.Address) []key {
	if l.keysAt == nil {
		l.keysAt = map[spec.Address][]key{}
	}
	keys, isKnown := l.keysAt[at]
	if !isKnown {
		keys = l.clientKeys(changeAt(l.scenario, at, ""))
		l.keysAt[at] = keys
	}
	return keys
}

// otherClients names the scenario's clients that share a client's file, and that no cure changes.
func (l *locator) otherClients(c change) string {
	var others []string
	c.only = owner{}
	keys := l.clientKeys(c)
	add := func(of kind, name string) {
		at := c.at.Kind.Named(name).Config(c.name)
		if of == c.kind && l.changed[at.String()] != c.Value && slices.Equal(keys, l.clientKeysAt(at)) {
			others = append(others, name)
		}
	}
	for i := range l.scenario.Workload.Producers {
		add(ofProducer, l.scenario.Workload.Producers[i].Name)
	}
	for i := range l.scenario.Workload.Consumers {
		add(ofConsumer, l.scenario.Workload.Consumers[i].Name)
	}
	if len(others) == 0 {
		return ""
	}
	return "The file also configures " + yamltree.ListNames(others) + ", for which this change was not tested. Check the patched files again."
}

// confirmInLog is for a value that a log has shown, and that the files did not have. Whatever has set that value may win over the edit.
func (l *locator) confirmInLog(c change) string {
	if slices.ContainsFunc(l.scenario.OriginsOf(c.Path), func(o spec.Origin) bool { return o.Measured != "" && o.File != "" }) {
		return "Code, a variable or a dynamic configuration can override this edit. After you deploy it, check the new log."
	}
	return ""
}
