package library

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// source is a dependency that tells a library's version.
type source struct {
	product string
	// pattern has the product's version as its only group that matches.
	pattern *regexp.Regexp
	// brings lists, for the first version of each range of the product, the library's versions. It is empty for the library itself.
	brings []step
}

type step struct{ since, versions string }

func ofGo(name, module, model string) *Library {
	pattern := regexp.MustCompile(`(?m)^\s*(?:require\s+)?` + module + `\s+(v\S+)`)
	return &Library{Name: name, Model: model, oldest: "2", sources: []source{{product: name, pattern: pattern}}}
}

// ofPython reads the lock files of Poetry, uv, PDM and Pipenv, and then the requirements.
func ofPython(name, pattern, model, oldest string) *Library {
	locked := regexp.MustCompile(`(?i)name = "` + pattern + `"\s+version = "([^"]+)"|"` + pattern + `": \{[^{}]*"version": "([^"]+)"`)
	required := regexp.MustCompile(`(?im)(?:^|["'\s])` + pattern + `(?:\[[\w, -]*\])?(?: *\(?([=~<>!]=?=? *\d[\w.*,=~<>! ]*)|` +
		`["']? *= *(?:\{[^}\n]*version *= *)?["']([^"']+)|=(\d[\d.]*))`)
	return &Library{Name: name, Model: model, oldest: oldest, sources: []source{{name, locked, nil}, {name, required, nil}}}
}

// withFork adds kafka-python-ng, whose every version has the settings and the defaults of kafka-python 2.0.
func withFork(l *Library) *Library {
	fork := source{product: "kafka-python-ng", pattern: regexp.MustCompile(`(?i)kafka[-_]python[-_]ng`), brings: []step{{"0", "2.0.2"}}}
	l.sources = slices.Insert(l.sources, 0, fork)
	return l
}

func ofNode(name, model, oldest string, brings ...step) *Library {
	locked := regexp.MustCompile(`"node_modules/` + name + `": \{\s*"version": "([^"]+)"`)
	required := regexp.MustCompile(`"` + name + `"\s*:\s*"([^"]+)"`)
	return &Library{Name: name, Model: model, oldest: oldest, sources: []source{{name, locked, brings}, {name, required, brings}}}
}

// ofJVM finds an artifact in Maven, in Gradle and in Gradle's catalogs.
func ofJVM(product, artifact string, brings ...step) source {
	const version = `(\$\{?[\w.-]+\}?|[\d\[][\w.,+-]*)`
	pattern := `(?:` + artifact + `)(?:\s*</artifactId>\s*(?:<groupId>[^<]*</groupId>\s*)?<version>\s*|:|["']\)?,? *version *[:=(]? *["']|` +
		`["'] *% *")` + version + `|(?:` + artifact + `)"(?:, *version\.ref *= *|\)\.version(?:Ref)?\()"([\w.-]+)"`
	return source{product, regexp.MustCompile(pattern), brings}
}

const bootArtifacts = `spring-boot-(?:starter-parent|dependencies|gradle-plugin)|springframework\.boot`

var clientsOfBoot = []step{
	{"0", "0.10"}, {"2.0", "1.0.2"}, {"2.1", "2.0.1"}, {"2.2", ">=2.3 <=2.8.2"}, {"2.6", "3.0.0"}, {"2.6.5", "3.0.1"}, {"2.7", ">=3.1.1"},
}

// The libraries. A binding of librdkafka has the library's version unless it says what it brings. What Spring Boot, Spring Kafka
// and Quarkus bring is in the POM of each release.
var (
	Java = &Library{Name: "kafka-clients", Model: "java", oldest: "2.1", sources: []source{
		ofJVM("kafka-clients", "kafka-clients"),
		{product: "kafka-clients", pattern: regexp.MustCompile(
			// The property reaches Spring Boot's parent POM, and not a BOM that is only imported.
			`(?s)spring-boot-starter-parent.*<kafka\.version>([^<]+)|\['kafka\.version'\] *= *'([^']+)`)},
		ofJVM("Spring Boot", bootArtifacts, clientsOfBoot...),
		{"Spring Boot", regexp.MustCompile(`(?i)spring[.-]?boot[.-]?version(?:>|\s*=\s*["']?)(\d[\w.]*)`), clientsOfBoot},
		ofJVM("Spring Kafka", "spring-kafka", step{"0", "0.10"}, step{"2.1", "1.0.2"}, step{"2.2", "2.0.1"}, step{"2.3", ">=2.3 <=2.8.2"},
			step{"2.8", "3.0.0"}, step{"2.8.4", "3.0.1"}, step{"2.9", ">=3.2"}),
		ofJVM("Quarkus", `quarkus(?:-universe)?-bom|io\.quarkus`, step{"0", ">=2.1 <=3.1.1"}, step{"2.10", ">=3.1.1"}),
		ofJVM("Kafka", `kafka-streams|kafka_2\.1\d|connect-api`),
	}}
	Sarama      = ofGo("sarama", `github\.com/(?:IBM|Shopify)/sarama`, "sarama")
	FranzGo     = ofGo("franz-go", `github\.com/twmb/franz-go`, "franz-go")
	KafkaGo     = ofGo("kafka-go", `github\.com/segmentio/kafka-go`, "kafka-go")
	ConfluentGo = ofGo("confluent-kafka-go", `\S+/confluentinc/confluent-kafka-go\S*`, "librdkafka")
	KafkaPython = withFork(ofPython("kafka-python", `kafka[-_]python`, "kafka-python", "2.0.2"))
	AIOKafka    = ofPython("aiokafka", "aiokafka", "aiokafka", "0.8")
	ConfluentPy = ofPython("confluent-kafka", `confluent[-_]kafka`, "librdkafka", "2")
	KafkaJS     = ofNode("kafkajs", "kafkajs", "2")
	NodeRdkafka = ofNode("node-rdkafka", "librdkafka", "2", step{"0", ">=0.11 <=1.1"}, step{"2.7.1", ">=1.1 <=1.4.2"},
		step{"2.9.1", ">=1.4.2 <=1.6.1"}, step{"2.11", ">=1.6.1 <=1.7"}, step{"2.12", ">=1.7"})
	ConfluentNode = ofNode("@confluentinc/kafka-javascript", "librdkafka", "2", step{"0", ">=2.3"})
	ConfluentNET  = &Library{Name: "Confluent.Kafka", Model: "librdkafka", oldest: "2", sources: []source{{product: "Confluent.Kafka",
		pattern: regexp.MustCompile(`(?i)"Confluent\.Kafka"\s*(?:version="|>\s*<Version>)([^"<]+)`)}}}

	// StreamBinder is Spring Cloud Stream's Kafka binder. Its version 5 needs Spring Boot 4, and came with the release train 2025.1.
	StreamBinder = &Library{Name: "the Kafka binder", sources: []source{
		ofJVM("the Kafka binder", `spring-cloud-(?:stream-binder-kafka|starter-stream-kafka|stream-dependencies)`),
		ofJVM("Spring Cloud", "spring-cloud-dependencies", step{"0", "<5"}, step{"2025.1", "<5.0.2"}, step{"2025.1.2", ">=5.0.2"}),
		ofJVM("Spring Boot", bootArtifacts, step{"0", "<5"}, step{"4", ">=5"}),
	}}
)

// levelsMax reaches the top of a project from its deepest package.
const levelsMax = 24

// largeBytes is a size that only a lock file has.
const largeBytes = 1 << 18

// manifests are the dependency files of a directory and of those above it, the nearest first.
type manifests []string

// VersionAt returns the version in the dependency files of a file's project.
func (l *Library) VersionAt(files *userfile.Set, path string) Version {
	dir := filepath.Dir(userfile.Absolute(path))
	return userfile.Derive(files, userfile.File{Name: dir, Key: l.Name}, func() Version {
		texts := manifestsOf(files, dir, levelsMax)
		all := strings.Join(texts, "\n")
		for _, s := range l.sources {
			for _, text := range texts {
				if s.dependsOnProfile(text, all) {
					return Version{}
				}
				if v := s.versionIn(text, all); v.IsKnown() {
					return v
				}
			}
			if s.product == Java.Name && s.pattern.MatchString(all) && !strings.Contains(all, "${kafka.version}") {
				break // the project sets a version of its own, in a form that is not read
			}
		}
		return Version{}
	})
}

func manifestsOf(files *userfile.Set, dir string, levels int) manifests {
	return userfile.Derive(files, userfile.File{Name: dir}, func() (texts manifests) {
		isTop := levels == 0 || dir == filepath.Dir(dir)
		for _, sub := range []string{".", "gradle", "requirements"} {
			entries, _ := os.ReadDir(filepath.Join(dir, sub)) // without a listing there is no version
			for _, entry := range entries {
				path := filepath.Join(dir, sub, entry.Name())
				isTop = isTop || entry.Name() == ".git"
				if (userfile.IsManifest(path) || versionFile.MatchString(entry.Name())) && userfile.IsRegular(path) {
					data, _ := fileio.ReadStart(path, userfile.FileBytesMax)
					if text := userfile.Decode(data); len(text) < largeBytes || userfile.MentionsKafka(text) {
						texts = append(texts, withoutTestScope(WithoutComments(text)))
					}
				}
			}
		}
		if parent := parentPath.FindStringSubmatch(strings.Join(texts, "")); parent != nil && levels > 0 {
			texts = append(texts, manifestsOf(files, filepath.Join(dir, strings.TrimSuffix(parent[1], "pom.xml")), levels-1)...)
		}
		if isTop {
			return texts
		}
		return slices.Concat(texts, manifestsOf(files, filepath.Dir(dir), levels-1))
	})
}

var (
	// versionFile matches the files that have versions, and declare no dependency of their own.
	versionFile = regexp.MustCompile(`^((poetry|uv|pdm|Pipfile)\.lock|package-lock\.json|gradle\.properties|.*\.versions\.toml|` +
		`settings\.gradle(\.kts)?|Directory\.\w+\.props|constraints\.txt|.*\.(bzl|bazel)|WORKSPACE|dependencies\.gradle)$`)
	// parentPath matches a parent POM in a directory beside that of its module.
	parentPath = regexp.MustCompile(`<relativePath>((?:\.\./)+[\w-]+(?:/[\w./-]*)?)</`)
	comment    = regexp.MustCompile(`(?s:<!--.*?-->)|(?m)^[ \t]*(#|//).*`)
	// confluentBuild matches Confluent's builds of the Java client, whose 7.0 is Kafka's 3.0.
	confluentBuild = regexp.MustCompile(`^[5-9].*-c(cs|e)$`)
	ofConfluent    = []step{{"5", "2.0.1"}, {"5.1", ">=2.1 <=2.8.2"}, {"7", ">=3.0 <=3.1.1"}, {"7.2", ">=3.2"}}
)

// WithoutComments keeps the lines of a dependency file in their places.
func WithoutComments(text string) string {
	if len(text) >= largeBytes {
		return text
	}
	return comment.ReplaceAllStringFunc(text, func(c string) string { return strings.Repeat("\n", strings.Count(c, "\n")) })
}

// dependency matches a dependency of Maven, or a line of Gradle or sbt with a scope for tests.
var dependency = regexp.MustCompile(`(?s:<dependency>.*?</dependency>)|` +
	`(?m)\b\w*[tT]est\w*(Implementation|Api|Compile|Runtime)\w*[ (].*|^.*% *"?[tT]est\b.*`)

// withoutTestScope removes the dependencies that the deployed program does not have.
func withoutTestScope(text string) string {
	if len(text) >= largeBytes {
		return text
	}
	return dependency.ReplaceAllStringFunc(text, func(found string) string {
		if strings.HasPrefix(found, "<dependency>") && !strings.Contains(found, "<scope>test<") {
			return found
		}
		return ""
	})
}

// dependsOnProfile reports whether the profiles of a POM name several versions. Only the build knows which profile is active.
func (s source) dependsOnProfile(text, all string) bool {
	if !strings.Contains(text, "<profile>") {
		return false
	}
	versions := map[string]bool{}
	for part := range strings.SplitSeq(text, "<profile>") {
		if v := s.versionIn(part, all); v.IsKnown() {
			versions[v.Text] = true
		}
	}
	return len(versions) > 1
}

// versionIn looks in all dependency files for a variable that one file uses.
func (s source) versionIn(text, all string) Version {
	match := s.pattern.FindStringSubmatch(text)
	if match == nil {
		return Version{}
	}
	if len(match) == 1 { // every version of the product brings the same library
		v := parseVersion(s.brings[0].versions)
		v.Text = s.product
		return v
	}
	written := strings.TrimSpace(strings.Join(match[1:], ""))
	if name := strings.Trim(written, "${}()"); variableName.MatchString(name) {
		name = regexp.QuoteMeta(strings.TrimPrefix(name, "versions."))
		definition := regexp.MustCompile(`(?:<|\b)` + name + `(?:>|["']?\]?\s*[=,:]\s*["']?)(\d[\w.+-]*)`).FindStringSubmatch(all)
		if definition == nil {
			return Version{}
		}
		written = definition[1]
	}
	v, brings := parseVersion(written), s.brings
	if confluentBuild.MatchString(written) {
		brings = ofConfluent
	}
	brought := v
	for _, step := range brings {
		if slices.Compare(v.to, parseNumber(step.since)) >= 0 {
			brought.to = parseVersion(step.versions).to
		}
		if v.IsSince(step.since) {
			brought.from = parseVersion(step.versions).from
		}
	}
	brought.isPinned = v.IsKnown() && slices.Equal(v.from, v.to)
	brought.Text = s.product + " " + strings.TrimLeft(strings.Join(constraint.FindAllString(written, 2), ","), "v= ")
	return brought
}

var variableName = regexp.MustCompile(`^([A-Za-uw-z]|v[A-Za-z])[\w.-]*$`)
