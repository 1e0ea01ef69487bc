package source

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/application"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/library"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/program"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file names the clients that cannot be read, so that no check passes because of them.

// framework is a library that makes clients with settings of its own.
type framework struct {
	title string
	// A program has such a client if it imports the module and uses one of the names.
	module, names string
}

var frameworks = []framework{
	{kafkaStreams, "org.apache.kafka.streams", "KafkaStreams"},
	{kafkaStreams, ofSpring, "EnableKafkaStreams StreamsBuilderFactoryBean"},
	{"Spring Kafka", ofSpring, "ReactiveKafkaProducerTemplate ReactiveKafkaConsumerTemplate DefaultKafkaProducerFactoryCustomizer"},
	{"Reactor Kafka", "reactor.kafka", "SenderOptions ReceiverOptions"},
	{"Vert.x", "io.vertx.kafka.client", "KafkaProducer KafkaConsumer KafkaWriteStream"},
	{"Micronaut", "io.micronaut.configuration.kafka", "KafkaClient KafkaListener"},
	{"Alpakka", "akka.kafka", "ProducerSettings ConsumerSettings"},
	{"Pekko", "org.apache.pekko.kafka", "ProducerSettings ConsumerSettings"},
	{"Flink", "org.apache.flink", "KafkaSink KafkaSource FlinkKafkaProducer FlinkKafkaConsumer FlinkKafkaProducer011 FlinkKafkaConsumer011"},
	{"Rapids and Rivers", "no.nav.helse.rapids_rivers", "RapidApplication"},
	{"Beam", "org.apache.beam", "KafkaIO"},
	{"Storm", "org.apache.storm", "KafkaBolt KafkaSpout"},
	{"Kafka's old client", "kafka.javaapi", "Producer ConsumerConnector"},
	{"Flink", "pyflink", "KafkaSink KafkaSource FlinkKafkaProducer FlinkKafkaConsumer"},
	{"Faust", "faust", "App"},
	{"FastStream", "faststream", "KafkaBroker KafkaRouter"},
	{"Quix Streams", "quixstreams", "Application"},
	{"Bytewax", "bytewax", "KafkaSink KafkaSource"},
	{"PyKafka", "pykafka", "KafkaClient"},
	{"Airflow", "airflow.providers.apache.kafka", "ProduceToTopicOperator ConsumeFromTopicOperator"},
	{"NestJS", ofNest, "KAFKA"},
	{"kafka-node", "kafka-node", "Producer HighLevelProducer Consumer ConsumerGroup"},
	{"Platformatic's client", "@platformatic/kafka", "Producer Consumer"},
	{"Watermill", ofWatermill, "NewPublisher NewSubscriber"},
	{"Goka", "github.com/lovoo/goka", "NewEmitter NewProcessor"},
	{"sarama-cluster", "github.com/bsm/sarama-cluster", "NewConsumer"},
	{"go-queue", "github.com/zeromicro/go-queue/kq", "NewPusher MustNewQueue"},
	{"kafka-go's lower level", ofKafkaGo, "ConsumerGroupConfig ProduceRequest ReadBatch WriteCompressedMessages SetRequiredAcks"},
	{"CloudEvents", "github.com/cloudevents/sdk-go/protocol/kafka_sarama", "NewSender NewProtocol"},
	{"Dafda", "Dafda", "AddProducerFor AddOutboxProducer"},
	{"MassTransit", "MassTransit", "UsingKafka"},
	{"KafkaFlow", "KafkaFlow", "AddKafka AddKafkaFlowHostedService"},
	{"Streamiz", "Streamiz", "KafkaStream"},
	{"Aspire", "Aspire", "AddKafkaProducer AddKafkaConsumer"},
	// Some of these take the name of a format or an address, which is a string. Such a row has only that name.
	{"Spark", "pyspark", `kafka`},
	{"Spark", "org.apache.spark", `kafka`},
	{"Camel", "org.apache.camel", `kafka:`},
	{"Camel", "org.apache.camel.builder.endpoint", "EndpointRouteBuilder"},
}

const (
	kafkaStreams = "Kafka Streams"
	notRead      = "the clients of %s are not read. %s"
)

// cureIn says how a user learns what a program's client really does. Only Java's clients log their settings.
func cureIn(language program.Language) string {
	if family(language) == program.Java {
		return "Add the program's log: simrun check . LOG"
	}
	return "Test the program itself with simrun exec."
}

// nameEach notes a gap at the line of each token.
func (x *index) nameEach(f *program.File, tokens []int, reach fact.Reach, text string) {
	for _, i := range tokens {
		x.notes.Gap(f.Start(i).WholeLine(), reach, "%s", text)
	}
}

func (x *index) nameFrameworks(f *program.File, collectors []*collector) {
	isUnread := func(i int) bool {
		isRead := slices.ContainsFunc(collectors, func(c *collector) bool { return c.file == f && c.call.At == i })
		return !isRead && !isInImport(f, i) && !f.Is(f.At(i).Parent-1, "EventPattern", "MessagePattern") // NestJS's handlers
	}
	for _, fw := range frameworks {
		if !f.Uses(fw.module) || strings.HasSuffix(fw.module, ".endpoint") && len(f.Find("kafka")) == 0 {
			continue
		}
		first := -1
		if !isCapitalized(fw.names) { // the only name is that of a format or an address
			first = slices.IndexFunc(f.Tokens, func(t program.Token) bool {
				isText := t.Kind == program.String || t.Kind == program.Template
				return isText && (t.Content() == fw.names || strings.HasSuffix(fw.names, ":") && strings.HasPrefix(t.Content(), fw.names))
			})
		} else if uses := lists.Filter(f.FindAll(strings.Fields(fw.names)...), isUnread); len(uses) > 0 {
			first = uses[0]
		}
		if first >= 0 && fw.title == kafkaStreams {
			x.notes.Gap(f.Start(first).WholeLine(), 0, inventory.StreamsNotRead)
		} else if first >= 0 {
			x.notes.Gap(f.Start(first).WholeLine(), 0, notRead, fw.title, cureIn(f.Language))
		}
	}
}

// otherClient matches the constructors of the usual libraries in the languages that are not read.
var otherClient = regexp.MustCompile(`\b(Future|Base|Threaded)Producer\b|\b(Stream|Base)Consumer\b|rskafka::|Kafka(Producer|Consumer)\b|` +
	`(Producer|Consumer)Settings\b|Kafka(Sink|Source|Streams)\b|format\("kafka"\)|\bKafka\.new\b|Rdkafka::Config|WaterDrop::|Karafka::App|` +
	`RdKafka(\\|::)(Producer|KafkaConsumer|Consumer)|\brd_kafka_new\b|\bbrod[.:]|KafkaEx\.|BroadwayKafka|` +
	`(Producer|Consumer)Builder\b|resty\.kafka|"acks"`)

var importLine = regexp.MustCompile(`^\s*(use|require) `)

func (x *index) nameOtherLanguage(f userfile.File) {
	for i, line := range strings.Split(f.Text, "\n") {
		isOfClient := userfile.SettingsInText(line)&fact.OfApplications != 0 || otherClient.MatchString(line)
		if isOfClient && !userfile.CommentLine.MatchString(line) && !importLine.MatchString(line) {
			x.notes.Gap(f.At(i+1), 0, notRead, "programs in "+userfile.OtherLanguages[strings.ToLower(filepath.Ext(f.Name))], cureIn(0))
			return
		}
	}
}

// nameClientsOfElsewhere names a program that uses a library's client, if no program that could make such a client was found.
func (x *index) nameClientsOfElsewhere(read []*program.File) {
	for _, m := range makers {
		isMade := slices.ContainsFunc(x.sites, func(s *site) bool {
			return s.role == m.role && s.maker.library.Model == m.library.Model && slices.Equal(s.maker.languages, m.languages)
		})
		isNamed := slices.ContainsFunc(x.notes.Gaps(), func(n fact.Note) bool {
			return slices.Contains(m.languages, program.LanguageOf(n.At.File))
		})
		isOfFramework := m.library == library.Java && len(x.marks) > 0
		if isMade || isNamed || isOfFramework {
			continue
		}
		if at, found := m.firstUseIn(read); found {
			x.notes.Gap(at, 0, "this uses a %s of %s, and the place that makes it was not found. %s",
				roleNames[m.role], m.library.Name, cureIn(m.languages[0]))
		}
	}
}

func (m *maker) firstUseIn(files []*program.File) (at fact.Origin, found bool) {
	for _, f := range lists.Filter(files, m.isUsedBy) {
		for _, i := range f.FindAll(strings.Fields(m.uses)...) {
			if !isInImport(f, i) {
				return f.Start(i).WholeLine(), true
			}
		}
	}
	return at, false
}

// javaClasses are the classes with which a program on the JVM configures a client or a topic.
var javaClasses = strings.Fields(`KafkaProducer KafkaConsumer DefaultKafkaProducerFactory DefaultKafkaConsumerFactory ProducerConfig
	ConsumerConfig KafkaTemplate KafkaListener KafkaStreams DefaultKafkaProducerFactoryCustomizer AckMode NewTopic TopicBuilder`)

// nameWithoutImports names a program that uses such a class and has no import, because the other rules go by the imports.
func (x *index) nameWithoutImports(read []*program.File) {
	for _, f := range read {
		hasGap := slices.ContainsFunc(x.notes.Gaps(), func(n fact.Note) bool { return n.At.File == f.Name })
		if family(f.Language) != program.Java || len(f.Modules) > 0 || hasGap {
			continue
		}
		isUnknown := func(i int) bool {
			hasPackage := f.Is(i-1, ".") && !f.Is(i-2, "ContainerProperties")
			return slices.Contains(javaClasses, f.At(i).Text) && !hasPackage && !x.isDefined(f, pathTo(f, i))
		}
		for i := range f.Tokens {
			if isUnknown(i) {
				x.notes.Gap(f.Start(i).WholeLine(), fact.OfApplications|fact.OfTopics|fact.Overrides,
					"this file has no imports, so the library of %s is unknown. Add the imports.", f.At(i).Text)
				break
			}
		}
	}
}

// clientPackage matches a dependency on a client in any language, and any package of npm or Go that is named after Kafka.
var clientPackage = regexp.MustCompile(`(?i)/sarama\b|franz-go\b|kafka-go\b|kafka[-_]python|aiokafka|confluent[-_.]kafka|kafkajs|rdkafka|` +
	`kafka-node|kafka-clients|spring-kafka|starter-kafka|(stream|binder|messaging)-kafka|kafka-streams|karafka|ruby-kafka|` +
	`kafka[\w./-]*(":\s*"[~^]?| v)\d`)

// dependsOnKafka reports whether a dependency file of a program's project names a client.
func (r *Reader) dependsOnKafka(path string) bool {
	return slices.ContainsFunc(r.manifests, func(m userfile.File) bool { return isBelow(path, m) && dependencyIn(m, clientPackage).Line > 0 })
}

var micronautKafka = regexp.MustCompile(`micronaut[\w.:-]*kafka`)

// lacksMicronautKafka reports whether an application has a build file, and uses Micronaut's Kafka neither there nor in its code.
func (r *Reader) lacksMicronautKafka(a *application.Application) bool {
	own := lists.Filter(r.manifests, func(m userfile.File) bool { return isBelow(a.Sources[0].Name, m) })
	return len(own) > 0 && !slices.ContainsFunc(own, func(m userfile.File) bool { return dependencyIn(m, micronautKafka).Line > 0 }) &&
		!slices.ContainsFunc(r.programs, func(f userfile.File) bool { return micronautKafka.MatchString(f.Text) })
}

func isBelow(path string, manifest userfile.File) bool {
	dir := strings.TrimSuffix(filepath.Dir(userfile.Absolute(manifest.Name)), string(filepath.Separator)+"requirements")
	return userfile.IsWithin(userfile.Absolute(path), dir)
}

var notInProduction = regexp.MustCompile(`(?i)test|// indirect|instrument|exclu`)

// dependencyIn returns the first line of a dependency file that names a package for production.
func dependencyIn(manifest userfile.File, name *regexp.Regexp) fact.Origin {
	lines := strings.Split(library.WithoutComments(manifest.Text), "\n")
	for i, line := range lines {
		const scopeReach = 3 // Maven's scope follows the artifact and its version
		isOfTests := strings.Contains(strings.Join(lines[i:min(i+scopeReach, len(lines))], ""), "<scope>test")
		if name.MatchString(line) && !notInProduction.MatchString(line) && !isOfTests {
			return manifest.At(i + 1)
		}
	}
	return fact.Origin{}
}

// nameUnusedDependencies names a project that depends on a client, and in which no client was found or named. A module may only
// help the clients of other modules, unless the tree has no client, or the module is a whole project of Go or npm.
func (r *Reader) nameUnusedDependencies() {
	for _, m := range r.manifests {
		mayHelp := len(r.Clients) > 0 && filepath.Ext(m.Name) != ".mod" && filepath.Ext(m.Name) != ".json" &&
			slices.ContainsFunc(r.programs, func(f userfile.File) bool { return isBelow(f.Name, m) })
		isNamed := slices.ContainsFunc(r.found.notes.Gaps(), func(n fact.Note) bool { return n.Reach != fact.OfTopics && isBelow(n.At.File, m) })
		isFound := mayHelp || isNamed || slices.ContainsFunc(r.found.marks, func(k mark) bool { return isBelow(k.at.File, m) }) ||
			slices.ContainsFunc(r.Clients, func(c inventory.Client) bool { return isBelow(c.At.File, m) })
		hasNoCode := strings.Contains(m.Text, "<packaging>pom") || notInProduction.MatchString(filepath.Base(m.Name))
		if isFound || hasNoCode {
			continue
		}
		if at := dependencyIn(m, clientPackage); at.Line > 0 {
			r.Gap(at, 0, "this project depends on a Kafka client, and no code that makes one was found. Add that code, or its log.")
		}
	}
}
