// Package strimzi reads the resources of Strimzi's operator.
package strimzi

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/platform"
	"github.com/windtunnel/windtunnel/importer/internal/platform/mirrormaker"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
)

// New returns the platform of Strimzi's operator.
func New(into *inventory.Reader) platform.Platform {
	r := reader{kube.Reader{Reader: into}, mirrormaker.Reader{Reader: into}}
	return platform.Platform{Operator: &kube.Operator{
		Owns:        isOfStrimzi,
		Kinds:       []string{"Kafka", "KafkaNodePool", "KafkaTopic", "KafkaUser", "KafkaMirrorMaker2"},
		ClientKinds: []string{"KafkaConnect", "KafkaMirrorMaker", "KafkaBridge"},
		Read:        r.readStrimzi,
	}}
}

type reader struct {
	kube.Reader
	mirrors mirrormaker.Reader
}

// isOfStrimzi also accepts an excerpt, which often lacks its apiVersion. Strimzi's Kafka has no spec.replicas.
func isOfStrimzi(resource *tree.Node) bool {
	version := resource.Get("apiVersion").String()
	if version == "" && kubernetes.KindOf(resource) == "Kafka" && resource.Get("spec", "replicas") != nil {
		return false
	}
	return strings.Contains(version, "strimzi") || fact.MayEqual(version, "strimzi") && strings.HasPrefix(kubernetes.KindOf(resource), "Kafka")
}

func clusterKeys(name, value string) []inventory.Key {
	if name == inventory.SettingRacks {
		return []inventory.Key{{Section: "spec.kafka.rack", Name: "topologyKey", Value: kube.ZoneLabel}}
	}
	return []inventory.Key{{Section: "spec.kafka.config", Name: name, Value: value}}
}

func topicKeys(name, value string) []inventory.Key {
	if field := map[string]string{inventory.SettingFactor: "replicas", inventory.SettingPartitions: "partitions"}[name]; field != "" {
		return []inventory.Key{{Section: "spec", Name: field, Value: value}}
	}
	return []inventory.Key{{Section: "spec.config", Name: name, Value: value}}
}

func annotation(resource *tree.Node, name string) *tree.Node {
	return resource.Get("metadata", "annotations", "strimzi.io/"+name)
}

func (r reader) readStrimzi() {
	pools := r.OfKind(isOfStrimzi, "KafkaNodePool")
	// Strimzi numbers the nodes of a new cluster pool by pool.
	slices.SortStableFunc(pools, func(a, b *tree.Node) int { return strings.Compare(kubernetes.NameOf(a), kubernetes.NameOf(b)) })
	kafkas := r.OfKind(isOfStrimzi, "Kafka")
	add := func(name string, kafka *tree.Node) {
		build := func() inventory.Cluster { return r.strimziCluster(kafka, r.poolsOf(kafka, pools)) }
		r.Offer(inventory.Candidate{Name: name, Namespace: kubernetes.NamespaceOf(kafka), At: kafka.At,
			Home: inventory.Home{Tool: inventory.ByStrimzi}, Addresses: externalAddresses(kafka), Build: build})
	}
	for _, kafka := range kafkas {
		add(kubernetes.NameOf(kafka), kafka)
	}
	if pool := r.poolWithoutKafka(pools, kafkas); pool != nil {
		r.Gap(pool.At, fact.OfBrokers, "the Kafka resource of this pool is missing. Add its file.")
		add(kube.ClusterLabel(pool).String(), &tree.Node{At: pool.At})
	}
	for _, d := range r.OfKind(isOfStrimzi, "KafkaTopic") {
		spec := d.Get("spec")
		r.checkKeys(spec, "topicName partitions replicas config")
		r.AddTopic(&inventory.Topic{
			Name:         r.Word(cmp.Or(spec.Get("topicName"), d.Get("metadata", "name")), "the topic's name").Value,
			At:           d.At,
			Partitions:   r.Number(spec.Get("partitions"), "partitions", 1),
			Factor:       r.Number(spec.Get("replicas"), "replicas", 1),
			Config:       r.Implemented(inventory.TopicProperties, tree.ConfigOf(spec.Get("config")), nil),
			Home:         inventory.Home{Tool: inventory.ByStrimzi},
			Owner:        kube.OwnerOf(d, kube.ClusterLabel(d)),
			IsOfPlatform: true,
			Keys:         topicKeys,
			Limits:       topicLimits,
		})
	}
	for _, user := range r.OfKind(isOfStrimzi, "KafkaUser") {
		if quotas := user.Get("spec", "quotas"); quotas != nil {
			r.Warn(quotas.At, "the quotas of users are left out. A scenario has quotas by client.id; add them there.")
		}
	}
	r.readStrimziMirrors()
}

// poolWithoutKafka returns a pool that no Kafka resource could have, or nil. A sample counts only if the files have nothing else.
func (r reader) poolWithoutKafka(pools, kafkas []*tree.Node) *tree.Node {
	for _, pool := range pools {
		isNear := func(kafka *tree.Node) bool { return !r.AreApart(pool.At.File, kafka.At.File) }
		if r.SampleDirectoryOf(pool.At.File) == "" && !slices.ContainsFunc(kafkas, isNear) {
			return pool
		}
	}
	if len(kafkas) == 0 && len(pools) > 0 {
		return pools[0]
	}
	return nil
}

// checkKeys names the keys of a resource that are neither read nor harmless.
func (r reader) checkKeys(spec *tree.Node, known string) {
	for key, value := range spec.Entries() {
		switch {
		case slices.Contains(strings.Fields(known), key) || !fact.IsTopicName(key):
		case key == "quotas": // a broker can then block producers for reasons of its own
			r.Gap(value.At, 0, "%s is not modelled, and can cause outages of its own.", key)
		default:
			r.Warn(value.At, "%s is not modelled, and the scenario runs without it.", key)
		}
	}
}

// poolsOf returns the pools whose nearest cluster of the right name is this cluster.
func (r reader) poolsOf(kafka *tree.Node, pools []*tree.Node) (own []*tree.Node) {
	for _, pool := range pools {
		owner := kube.OwnerOf(pool, kube.ClusterLabel(pool))
		owners := r.Nearest(pool.At.File, func(c *inventory.Candidate) bool { return c.Home.Tool == inventory.ByStrimzi && owner.Matches(c) })
		switch {
		case r.AreApart(pool.At.File, kafka.At.File):
		case len(owners) == 0:
			r.Gap(pool.At, 0, "this pool is left out: no Kafka resource has its label strimzi.io/cluster and its namespace.")
		case !slices.ContainsFunc(owners, func(c *inventory.Candidate) bool {
			return c.At == kafka.At && c.Namespace == kubernetes.NamespaceOf(kafka)
		}):
		case len(own) > 0 && fact.IsTopicName(kubernetes.NameOf(pool)) && kubernetes.NameOf(own[len(own)-1]) == kubernetes.NameOf(pool):
			r.Gap(pool.At, fact.OfBrokers|fact.Overrides, "%s has a pool of the same name. Name the files of one environment.", own[len(own)-1].At)
		default:
			own = append(own, pool)
		}
	}
	return own
}

const strimziKeys = `version metadataVersion replicas image listeners config storage authorization rack brokerRackInitImage livenessProbe
	readinessProbe jvmOptions jmxOptions resources metricsConfig metrics logging template tieredStorage`

func (r reader) strimziCluster(kafka *tree.Node, pools []*tree.Node) inventory.Cluster {
	spec, zooKeeper := kafka.Get("spec", "kafka"), kafka.Get("spec", "zookeeper")
	r.checkKeys(spec, strimziKeys)
	balancer := kafka.Get("spec", "cruiseControl")
	if balancer != nil {
		r.Warn(balancer.At, "Cruise Control is left out, so no replica moves unless the timeline reassigns it.")
	}
	byDefault := kafka.At.DefaultOf("Strimzi")
	c := inventory.Cluster{
		At: kafka.At, ManagedBy: inventory.ByStrimzi, Keys: clusterKeys, Limits: clusterLimits,
		Release:         r.releaseOf(spec.Get("image"), cmp.Or(spec.Get("version"), kafka.Get("status", "kafkaVersion"))),
		MetadataVersion: r.Word(cmp.Or(spec.Get("metadataVersion"), kafka.Get("status", "kafkaMetadataVersion")), "metadataVersion"),
		ZooKeeper:       zooKeeper != nil && annotation(kafka, "kraft").String() != "enabled",
		RackAware:       fact.Of(false, byDefault),
		Config:          r.Implemented(inventory.BrokerProperties, tree.ConfigOf(spec.Get("config")), nil),
		TLS:             fact.Of(true, byDefault), // Strimzi encrypts replication, whatever the clients' listeners use
	}
	c.HasCruiseControl = balancer != nil
	if storage := spec.Get("tieredStorage"); storage != nil { // the operator then sets the switch
		c.Config = fact.WithDefaults(c.Config, fact.Prop(inventory.TieringSwitch, "true", storage.At.WholeLine()))
	}
	if rack := spec.Get("rack"); rack != nil {
		c.RackAware = r.RacksByLabel(rack.Get("topologyKey").String(), cmp.Or(rack.Get("topologyKey"), rack).At)
	}
	usesPools := annotation(kafka, "node-pools").String() == "enabled"
	if c.ZooKeeper && len(pools) > 0 && spec.Get("replicas") != nil && !usesPools {
		r.Warn(pools[0].At, "Strimzi ignores the pools, because %s lacks the annotation strimzi.io/node-pools: enabled.", kafka.At)
		pools = nil
	}
	for _, pool := range pools {
		r.addPool(&c, pool, spec)
	}
	switch {
	case len(pools) == 0 && spec.Get("replicas") != nil && !usesPools:
		r.addStrimziNodes(&c, inventory.Node{At: spec.At, Broker: true}, spec, nil)
	case !c.Counted():
		n := inventory.Node{At: kafka.At, Broker: true}
		r.Schedule(&n, spec.Get("template", "pod"), nil)
		c.AddNodes(n, fact.Fact[int]{At: kafka.At.UnresolvedBy("no KafkaNodePool gives this cluster brokers. Add the file with its pools.")})
	}
	if c.ZooKeeper {
		r.addStrimziNodes(&c, inventory.Node{At: zooKeeper.At, Controller: true}, zooKeeper, nil)
	}
	return c
}

func (r reader) addPool(c *inventory.Cluster, pool, inherited *tree.Node) {
	r.checkKeys(pool.Get("spec"), "replicas roles storage resources jvmOptions template")
	roles := pool.Get("spec", "roles").Words()
	like := inventory.Node{At: pool.At, Broker: slices.Contains(roles, "broker"), Controller: slices.Contains(roles, "controller")}
	if !like.Broker && !like.Controller {
		like.Broker = true
		c.BrokersAt = pool.At.Assuming("this pool has no known role. The scenario takes its nodes to be brokers.")
	}
	nodes := r.addStrimziNodes(c, like, pool.Get("spec"), inherited)
	ids := nodeIDs(pool)
	for i := range min(len(ids), len(nodes)) {
		nodes[i].ID = fact.Of(ids[i], pool.At)
	}
}

// addStrimziNodes adds the nodes of a pool. What the pool leaves open it inherits from the Kafka resource.
func (r reader) addStrimziNodes(c *inventory.Cluster, like inventory.Node, spec, inherited *tree.Node) []inventory.Node {
	get := func(path ...string) *tree.Node { return cmp.Or(spec.Get(path...), inherited.Get(path...)) }
	pod := get("template", "pod")
	r.Schedule(&like, pod, nil)
	like.GraceSeconds = r.GracePeriodOf(pod) // Strimzi's liveness probe passes while a broker recovers its logs
	if selector := pod.Get("nodeSelector"); selector != nil {
		r.Warn(selector.At, "Strimzi's pod template has no nodeSelector, so this has no effect. Use affinity.")
	}
	storage := get("storage")
	volumes := storage.Get("volumes").Items()
	for _, volume := range append([]*tree.Node{storage}, volumes...) {
		if kind := volume.Get("type"); kind.String() == "ephemeral" {
			like.Ephemeral = fact.Of(true, kind.At)
		}
	}
	if like.Broker {
		like.Machine = r.MachineOf(get("resources"), sizeOfVolume(storage))
		like.Machine.HeapBytes = kube.BytesOf(r.Word(get("jvmOptions").Get("-Xmx"), "-Xmx"))
		r.addVolumes(&like.Machine, storage)
	}
	return c.AddNodes(like, r.Number(spec.Get("replicas"), "replicas", 0))
}

// addVolumes gives a broker a disk for each volume of a JBOD. All disks of a simulated broker have one size. Kafka gives each volume
// as many replicas, so the smallest volume is full first.
func (r reader) addVolumes(m *inventory.Machine, storage *tree.Node) {
	volumes := storage.Get("volumes").Items()
	differ := false
	for i, volume := range volumes {
		size := r.Quantity(sizeOfVolume(volume), "size", 1)
		differ = differ || i > 0 && size.Value != m.DiskBytes.Value
		if m.DiskBytes.Value == 0 || size.Value > 0 && size.Value < m.DiskBytes.Value {
			m.DiskBytes = size
		}
	}
	if len(volumes) > 1 {
		m.HasSeveralVolumes, m.Disks = true, fact.Of(int64(len(volumes)), storage.At)
	}
	if differ {
		m.DiskBytes.At = storage.At.Assuming("these %d volumes are all simulated with the size of the smallest.", len(volumes))
	}
}

func sizeOfVolume(volume *tree.Node) *tree.Node {
	return cmp.Or(volume.Get("size"), volume.Get("sizeLimit"))
}

var idRange = regexp.MustCompile(`(\d{1,9})(?:\s*-\s*(\d{1,9}))?`)

// nodeIDs reads a pool's status or, failing that, an annotation such as [3, 10-12].
func nodeIDs(pool *tree.Node) (ids []int32) {
	text := strings.Join(cmp.Or(pool.Get("status", "nodeIds"), annotation(pool, "next-node-ids")).Words(), ",")
	for _, parts := range idRange.FindAllStringSubmatch(text, userfile.NodesMax) {
		first, _ := strconv.Atoi(parts[1])
		last, _ := strconv.Atoi(cmp.Or(parts[2], parts[1]))
		for id := first; id <= last && len(ids) < userfile.NodesMax; id++ {
			ids = append(ids, int32(id))
		}
	}
	return ids
}
