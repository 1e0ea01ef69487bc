// Package container reads the containers of Compose and of Kubernetes: those that run one of Kafka's images, those that
// create topics, and those of applications.
package container

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/kafkaenv"
)

// Reader reads the containers of Compose and of Kubernetes.
type Reader struct{ kube.Reader }

// NewReader returns a reader that adds to an inventory.
func NewReader(r *inventory.Reader) Reader { return Reader{kube.Reader{Reader: r}} }

// Container is a service of Compose or a container of a pod.
type Container struct {
	At    fact.Origin
	Image *tree.Node
	spec  *tree.Node
	// name is that of the service or the workload, and builtFrom the absolute directory from which Compose builds the image.
	name, builtFrom string
	// isBuiltAsBroker is set if the Dockerfile of a service makes a broker.
	isBuiltAsBroker bool
	// Environment has variables by their own names, the weakest first.
	Environment []fact.Property
	// script has the lines of the command and its arguments.
	script []fact.Property
	// Mounted is the content of a mounted server.properties.
	Mounted []fact.Property
	// Mounts are the paths of that file in the container. They are unknown if an init container or a script puts the file in place.
	Mounts []string
	// replicas and graceSeconds are those of an application's workload.
	replicas, graceSeconds fact.Fact[int]
}

// image is a family of images that run Kafka.
type image struct {
	product string
	name    *regexp.Regexp
	// startsFromSample is set if variables change Kafka's sample server.properties, and do not replace it.
	startsFromSample bool
	logDirectory     string
	// volume is the VOLUME for data in the image's Dockerfile, or empty.
	volume string
}

var (
	// prepareServerConfigs in Kafka's KafkaDockerWrapper.scala, and docker/jvm/Dockerfile. The directory is Kafka's own default.
	apacheImage = &image{product: "Apache Kafka's image", name: regexp.MustCompile(`(^|/)apache/kafka(-native)?$`),
		logDirectory: "/tmp/kafka-logs", volume: "/var/lib/kafka/data"}
	// kafka/Dockerfile.ubi9, and configure and kafka.properties.template in kafka/include, of confluentinc/kafka-images
	confluentImage = &image{product: "Confluent's image", name: regexp.MustCompile(`(^|/)cp-(kafka|server|enterprise-kafka)$`),
		logDirectory: "/var/lib/kafka/data", volume: "/var/lib/kafka/data"}
	bitnamiImage = &image{product: "Bitnami's image", name: regexp.MustCompile(`(^|/)bitnami\w*/kafka$`), startsFromSample: true,
		logDirectory: "/bitnami/kafka/data"}
	images = []*image{
		apacheImage, confluentImage, bitnamiImage,
		{product: "wurstmeister's image", name: regexp.MustCompile(`(^|/)wurstmeister/kafka$`), startsFromSample: true,
			logDirectory: "/kafka/kafka-logs-$HOSTNAME"},
		// configureDefaults in local/include of confluentinc/kafka-images
		{product: "Confluent's local image", name: regexp.MustCompile(`(^|/)confluent-local$`), startsFromSample: true,
			logDirectory: "/tmp/kraft-combined-logs", volume: "/var/lib/kafka/data"},
	}
	// developmentImage matches the images that their makers offer only for development and tests.
	developmentImage = regexp.MustCompile(`(^|/)(spotify/kafka|confluent-local|apache/kafka-native)$`)
)

// family returns nil for an image that is not known to run Kafka.
func (c Container) family() *image {
	name, _ := fact.SplitImage(c.Image.String())
	return lists.First(images, func(known *image) bool { return known.name.MatchString(name) })
}

var (
	startsKafka      = regexp.MustCompile(`kafka-server-start|/docker/(run|launch)|kafka/run\.sh|(^|\s)/run\.sh|start-kafka`)
	identityVariable = regexp.MustCompile(`^KAFKA_(CFG_)?(PROCESS_ROLES|(ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME)$`)
)

func (c Container) runs(command *regexp.Regexp) bool {
	return slices.ContainsFunc(c.script, func(line fact.Property) bool { return command.MatchString(line.Value) })
}

func (c Container) mayBeKafka() bool {
	name, _ := fact.SplitImage(c.Image.String())
	return c.family() != nil || strings.HasSuffix(name, "kafka")
}

// isNode tells a broker or controller from a container that uses the same image for Kafka's tools.
func (c Container) isNode() bool {
	mayBeKafka := c.mayBeKafka()
	hasIdentity := slices.ContainsFunc(c.Environment, func(p fact.Property) bool { return identityVariable.MatchString(p.Name) })
	hasID := fact.Last(c.Environment, "KAFKA_NODE_ID", "KAFKA_BROKER_ID", "KAFKA_CFG_NODE_ID", "KAFKA_CFG_BROKER_ID",
		"KAFKA_PROCESS_ROLES", "KAFKA_CONTROLLER_QUORUM_VOTERS", "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS").Exists()
	switch {
	case c.runs(startsKafka):
		return mayBeKafka || hasIdentity || c.isOwnBroker()
	case c.runs(topicsTool) || c.runs(clientTool) || c.isZooKeeper() || c.tool() != nil:
		return false
	case !mayBeKafka:
		// Applications sometimes get a copy of the listeners, but not of a node's id or its quorum.
		mountsID := fact.Last(c.Mounted, "broker.id", "node.id", "process.roles", "zookeeper.connect").Exists()
		return hasIdentity && hasID || mountsID || c.isOwnBroker()
	}
	image, _ := fact.SplitImage(c.Image.String())
	isKafkaImage := c.family() != nil || path.Base(image) == "kafka"
	startsBroker := isKafkaImage || hasID || len(c.Mounted) > 0 || c.isOwnBroker() // and no program such as orders-to-kafka
	return hasIdentity || len(c.script) == 0 && startsBroker || len(c.Mounted) > 0 && !c.onlyWaits()
}

// waitingScript matches a line that has only the shell's words for doing nothing.
var waitingScript = regexp.MustCompile(`^(((/usr)?(/bin/)?(ba)?sh|-[cf]|exec|trap|TERM|INT|while|true|do|done|wait|tail|/dev/null|` +
	`sleep|inf(inity)?|\d+[smhd]?)\b|[\s:;&'"])*$`)

// onlyWaits reports whether a container's command starts no program, as in a pod from which an operator runs Kafka's tools.
func (c Container) onlyWaits() bool {
	return !slices.ContainsFunc(c.script, func(line fact.Property) bool { return !waitingScript.MatchString(line.Value) })
}

var (
	startsZooKeeper = regexp.MustCompile(`zookeeper-server-start`)
	// clientTool matches Kafka's own producers and consumers. Their container often has a copy of a broker's variables.
	clientTool = regexp.MustCompile(`kafka-((console|verifiable)-(producer|consumer)|(producer|consumer)-perf-test)`)
)

func (c Container) isZooKeeper() bool {
	name, _ := fact.SplitImage(c.Image.String())
	isNamedSo := strings.HasSuffix(name, "zookeeper") || c.spec.Get("name").String() == "zookeeper"
	return isNamedSo || c.runs(startsZooKeeper)
}

// bitnamiAlias matches the properties that Bitnami's image also takes from variables without CFG_.
var bitnamiAlias = regexp.MustCompile(`^((advertised\.)?listeners|listener\.security.*|inter\.broker\.listener.*|(broker|node)\.id|` +
	`controller\.quorum\.voters|process\.roles|(default|offsets\.topic)\.replication\.factor|transaction\.state\.log\.(min|rep).*|` +
	`(delete\.topic|auto\.create\.topics)\.enable|log\.(dirs|flush\.interval.*|retention\.(bytes|hours)|segment\.bytes)|message\.max\.bytes|` +
	`num\.(partitions|(io|network|recovery)\.threads.*)|socket\..*bytes|zookeeper\.connect.*)$`)

var (
	exportedVariable = regexp.MustCompile(`(?:^|\s)(KAFKA_\w+)=("[^"]*"|[^\s;]*)`)
	overrideFlag     = regexp.MustCompile(`--override\s+["']?([a-z][\w.-]*)=([^\s;]*)`)
)

// assignments returns what a script assigns. The shell computes a value that has a variable or a command.
func (c Container) assignments(pattern *regexp.Regexp) (list []fact.Property) {
	for _, line := range c.script {
		for _, parts := range pattern.FindAllStringSubmatch(line.Value, -1) {
			p := fact.Prop(parts[1], strings.Trim(parts[2], `"'`), line.At)
			if variable := fact.Last(c.Environment, strings.Trim(p.Value, "${}()")); variable.Exists() {
				p.Value, p.At = variable.Value, variable.At
			}
			if old := fact.Last(list, p.Name); old.Exists() && old.Value != p.Value || strings.ContainsAny(p.Value, "$`") {
				p.Value, p.At = "", p.At.UnresolvedBy("the container's script computes %s. Use --brokers.", p.Name)
			}
			list = fact.With(list[:min(len(list), assignmentsMax)], p)
		}
	}
	return list
}

// assignmentsMax is above the number of Kafka's properties.
const assignmentsMax = 500

var (
	// removesData matches rm -r of a directory that is named like a broker's data, and not of a single lock or meta.properties.
	removesData  = regexp.MustCompile(`\brm\s+-\w*[rR][^;&|]*(logs?|data|LOG_DIRS?\}?|kafka)/?\*?["']?\s*($|[;&|])`)
	shellCommand = regexp.MustCompile(`^\$\(\w+ `)
)

// noteStartProblems names what a node does at each start, and what no property shows.
func (r Reader) noteStartProblems(c Container) {
	for _, line := range c.script {
		if removesData.MatchString(line.Value) {
			r.Gap(line.At, 0, "this command seems to delete the node's records at each start. That is not simulated. Remove it.")
		}
	}
	for _, v := range c.Environment {
		if shellCommand.MatchString(v.Value) && kafkaenv.PurposeOf(v.Name) == kafkaenv.SetsProperty && len(c.script) == 0 {
			r.Gap(v.At, 0, "no shell runs the command in %s, so the node may not start. Compute the value in the container's command.", v.Name)
		}
	}
}

// PropertiesOf returns what a node starts with: its image's defaults, a mounted file, its variables and its command line.
func (r Reader) PropertiesOf(c Container) []fact.Property {
	r.noteStartProblems(c)
	family := c.family()
	var plain, ofBitnami []fact.Property
	for _, v := range append(slices.Clip(c.Environment), c.assignments(exportedVariable)...) {
		p := fact.Prop(kafkaenv.Property(v.Name), v.Value, v.At)
		hasCFG := strings.HasPrefix(v.Name, kafkaenv.BitnamiPrefix)
		switch {
		case v.Name == fact.AnyProperty:
			plain = append(plain, v)
		case kafkaenv.PurposeOf(v.Name) != kafkaenv.SetsProperty || v.Value == "" && !v.At.InDoubt():
		case family == bitnamiImage && !hasCFG && !bitnamiAlias.MatchString(p.Name), family != nil && family != bitnamiImage && hasCFG:
			if inventory.BrokerProperties.Implemented(p.Name) || p.Name == "broker.rack" {
				r.Warn(v.At, "%s ignores %s, and so does the scenario. Bitnami's image takes KAFKA_CFG_*, and the others KAFKA_*.",
					family.product, v.Name)
			}
		case hasCFG:
			ofBitnami = append(ofBitnami, p)
		default:
			plain = append(plain, p)
		}
	}
	variables := slices.Concat(plain, ofBitnami)
	if family == bitnamiImage { // its script copies each alias over the variable with CFG_
		variables = append(variables, lists.Filter(plain, func(p fact.Property) bool { return p.Name != fact.AnyProperty })...)
	}
	mounted, variables := r.sourcesOf(c, variables)
	var defaults []fact.Property
	switch {
	case len(mounted) > 0:
	case family == nil:
		defaults = []fact.Property{fact.AnyAt(c.At.UnresolvedBy("this image may have its own server.properties. Use --brokers."))}
	case family.startsFromSample || len(plain) == 0 || c.skipsEntrypoint():
		for _, name := range kafkaenv.SingleReplica {
			defaults = append(defaults, fact.Prop(name, "1", c.At.DefaultOf(family.product)))
		}
	}
	return fact.Latest(slices.Concat(defaults, mounted, variables, c.assignments(overrideFlag)))
}

// memberOf completes a member with what its container says.
func (r Reader) memberOf(c Container, m inventory.Member) inventory.Member {
	m.Properties = r.PropertiesOf(c)
	m.Release = r.ReleaseOfImage(c.Image)
	name, _ := fact.SplitImage(c.Image.String())
	m.IsMarkedLocal = developmentImage.MatchString(name)
	if c.isNamedAsBroker() && !c.mayBeKafka() {
		m.Release = fact.Fact[string]{At: c.Image.At.UnresolvedBy("this image has its own versions, so the newest release that fits " +
			"applies. Set cluster.release.")}
	}
	if c.family() == nil && m.Release.Known() {
		m.Release.At = m.Release.At.Assuming("the image's tag is taken to be the release of Kafka. Set cluster.release.")
	}
	if options := fact.Last(c.Environment, "KAFKA_HEAP_OPTS"); options.Exists() {
		m.Like.Machine.HeapBytes = HeapOf(options.Value, options.At)
	}
	return m
}

// tagVersion matches 3.9.1-debian-12, 2.13-2.8.1 (with Scala's version) and 0.45.0-kafka-3.9.0.
var tagVersion = regexp.MustCompile(`^(?:2\.1[123]-|.*kafka-|v)?(\d{1,2})\.(\d{1,2})`)

func (r Reader) ReleaseOfImage(reference *tree.Node) fact.Fact[string] {
	text := r.Word(reference, "the image")
	name, tag := fact.SplitImage(text.Value)
	parts := tagVersion.FindStringSubmatch(tag)
	switch {
	case !text.Known():
		return text
	case parts == nil:
		return fact.Fact[string]{At: text.At.UnresolvedBy("the image's tag names no release, so the newest that fits applies. Set " +
			"cluster.release.")}
	}
	major, _ := strconv.Atoi(parts[1])
	minor, _ := strconv.Atoi(parts[2])
	if confluentImage.name.MatchString(name) || strings.Contains(name, "confluent") {
		// Confluent Platform 5.0 has Kafka 2.0, 6.0 has 2.6, 7.0 has 3.0, and 8.0 has 4.0.
		switch {
		case major >= 7:
			major -= 4
		case major == 6:
			major, minor = 2, minor+6
		default:
			major = max(major-3, 0)
		}
	}
	return fact.Of(fmt.Sprintf("%d.%d", major, minor), text.At)
}

var heapOption = regexp.MustCompile(`-Xmx(\w+)`)

func HeapOf(options string, at fact.Origin) fact.Fact[int64] {
	all := heapOption.FindAllStringSubmatch(options, -1)
	if all == nil {
		return fact.Fact[int64]{}
	}
	return kube.BytesOf(fact.Of(all[len(all)-1][1], at))
}
