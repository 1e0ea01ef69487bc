package userfile

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// setting is a group of names that configure the same part of Kafka. A name is evidence enough, because a client's configuration often
// has no other sign of Kafka. Only the user can say that another product has borrowed the name.
type setting struct {
	reach fact.Reach
	// names are in lower case and without separators, so minisr stands for min.isr, MIN_ISR and minIsr.
	names []string
	// shape must match the line too, unless it is nil. It is for names that are also parts of other words.
	shape *regexp.Regexp
	// needs is for names that many products use.
	needs context
}

// context is a set of signs around a line.
type context uint8

const (
	inFileAboutKafka context = 1 << iota
	inFileAboutTopics
	inSectionOfClient
)

var settings = []setting{
	{reach: fact.OfCluster, names: strings.Fields(`mininsyncreplicas uncleanleader offsetstopicreplicationfactor statelogminisr
		advertisedlisteners numberofbrokernodes`)},
	{reach: fact.OfCluster, names: []string{"minisr"}, shape: regexp.MustCompile(`(?i)(\b|_)min[._-]?isr["']?\s*[:=]`)},
	{reach: fact.OfCluster, names: []string{"defaultreplicationfactor"}, needs: inFileAboutTopics},
	{reach: fact.OfCluster, names: []string{"kafka"},
		shape: regexp.MustCompile(`(?i)^\[?kafka[_-]?(broker|controller)s?(\]|:\s*$)|^[\s-]*image:.*[/-]kafka(:|\s*$)`)},
	{reach: fact.OfCluster, names: strings.Fields("addconfig deleteconfig kubectl"), needs: inFileAboutKafka, shape: clusterCommand},
	{reach: fact.OfTopics, names: []string{"replicationfactor"}, needs: inFileAboutTopics},
	{reach: fact.OfTopics, names: []string{"topic"}, needs: inFileAboutKafka,
		shape: regexp.MustCompile(`(?i)TopicBuilder\b|\bNewTopic\(|\bKafkaTopic["']?\s*$|` + topicCommand.String())},
	{reach: fact.OfProducers, names: []string{"acks"},
		shape: regexp.MustCompile(acksKey + `(["']?\s*[:=,(]|` + acksAfterSpace + `)|ACKS_CONFIG|_ACKS["']?\s*$`)},
	{reach: fact.OfProducers, names: strings.Fields(`enableidempotence deliverytimeoutms messagetimeoutms messagesendmaxretries
		maxinflightrequestsperconnection springkafkaproducerproperties springkafkaproducertransaction springkafkaproducerretries
		producerconfigretries`)},
	// XML has Kafka's address only where it makes a client, such as the appender of a log.
	{reach: fact.OfProducers, names: []string{"bootstrapservers"}, shape: regexp.MustCompile(`^\s*<\w.*["'>]bootstrap\.servers["=]`)},
	{reach: fact.OfProducers, names: []string{"ack:", "ack=", `ack"`, "ack ="}, needs: inSectionOfClient,
		shape: regexp.MustCompile(`(?i)(\b|_)ack["']?\s*[:=]`)},
	{reach: fact.OfProducers, names: strings.Fields("retries idempoten inflight"), needs: inSectionOfClient,
		shape: regexp.MustCompile(`(?i)(retries|idempoten(t|ce|cy)|in.?flight\w*)["']?\s*[:=]`)},
	{reach: fact.OfConsumers, names: strings.Fields(`autooffsetreset enableautocommit enableautooffsetstore maxpollinterval
		springkafkaconsumerisolation springkafkaconsumerproperties`)},
	{reach: fact.OfConsumers, names: strings.Fields("autocommit offsetreset frombeginning ackmode"), needs: inSectionOfClient,
		shape: regexp.MustCompile(`(?i)(commit(.?enabled?)?|reset|beginning|mode)["']?\s*[:=]`)},
}

const (
	// acksKey matches acks, RequiredAcks and producerAcks, but not callbacks.
	acksKey = `((?i:(\b|_|required)acks)|[a-z]Acks)\b`
	// acksAfterSpace matches the value of acks in a command, in XML or in a list of pairs.
	acksAfterSpace = `["'> ]+(value=")?(?i:-?[01]\b|(all|leader|none)["'<]|\$)`
	// SettingLineMax leaves out the long lines of generated files.
	SettingLineMax = 1000
	// sectionLinesMax bounds the search for the heading of a line's section.
	sectionLinesMax = 100
)

var (
	// topicCommand matches a command that creates or changes topics.
	topicCommand = regexp.MustCompile(`kafka-topics.*--(create|alter)|--replication-factor|rpk topic (create|alter)`)
	// clusterCommand matches a command that changes a running cluster. The credentials and quotas of kafka-configs have no dot in their names.
	clusterCommand = regexp.MustCompile(`--(add|delete)-config[ ="']+[a-z]+\.[a-z]|` +
		`kubectl.* (patch|scale) (kafka|(sts|statefulset)[ /]\S*kafka)`)
	// fewAcks matches the setting of a client that can lose the most.
	fewAcks     = regexp.MustCompile(acksKey + `["']?\s*[:=]\s*["']?(?i:0|1|leader|none)\b`)
	CommentLine = regexp.MustCompile(`^\s*(#|//|\*|;|<!--|import |from \S+ import )`)
	// label matches the text of a user interface, such as "acks": "Number of acknowledgments".
	label       = regexp.MustCompile(`^\s*"[\w.-]+"\s*:\s*"([^"=:]*[^\x00-\x7f]|\p{Lu}[^"=:]* )[^"=:]*",?\s*$`)
	kafkaNames  = append(strings.Fields("kafka karafka sarama franz-go msk insync bootstrap.servers bootstrap_servers"), "rpk topic")
	otherStores = strings.Fields("cassandra scylla keyspace hdfs hadoop yugabyte loki mimir ingester elastic opensearch")
)

// MentionsKafka reports whether a text has the name of Kafka, of one of its libraries, or of one of its settings.
func MentionsKafka(text string) bool { return hasAny(text, kafkaNames...) || SettingsInText(text) != 0 }

// SettingsInText returns what the settings in a text could set.
func SettingsInText(text string) fact.Reach {
	_, reach := FindSettings(File{Text: text})
	return reach
}

// hasAny takes words in lower case.
func hasAny(text string, words ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

// isOfOtherStore reports whether a text is about another system that has a replication factor.
func isOfOtherStore(text string) bool {
	return hasAny(text, otherStores...) && !hasAny(text, kafkaNames...)
}

// FindSettings searches a file of any format. It returns the first line with one of Kafka's settings, or in a client's file the first
// with few acks, and what all such lines could set.
func FindSettings(f File) (first fact.Origin, reach fact.Reach) {
	if IsProgram(f.Name) {
		return findSettingsBut(f, fact.OfApplications)
	}
	return findSettingsBut(f, 0)
}

// findSettingsBut leaves out the settings that another reader finds in the file.
func findSettingsBut(f File, read fact.Reach) (first fact.Origin, reach fact.Reach) {
	letters := withoutSeparators(f.Text)
	candidates := lists.Filter(settings, func(s setting) bool { return s.reach&^read != 0 && s.isNamedIn(letters) })
	if len(candidates) == 0 {
		return first, 0
	}
	if IsProgram(f.Name) && !topicCall.MatchString(f.Text) {
		read |= fact.OfTopics
	}
	lines, hasFewAcks := strings.Split(f.Text, "\n"), false
	contextOfFile := sync.OnceValue(func() context { return contextOf(f) })
	for i, lettersOfLine := range strings.Split(letters, "\n") {
		for _, s := range candidates {
			if !s.isNamedIn(lettersOfLine) || !s.isSetBy(lines[i]) {
				continue
			}
			if s.needs != 0 && s.needs&(contextOfFile()|sectionAt(f, lines[:i+1])) == 0 {
				continue
			}
			if (reach|read)&s.reach != s.reach {
				first, reach = cmp.Or(first, f.At(i+1)), reach|s.reach
			}
			if reach&fact.OfCluster == 0 && read == 0 && !hasFewAcks && fewAcks.MatchString(lines[i]) {
				first, hasFewAcks = f.At(i+1), true
			}
		}
	}
	return first, reach
}

// withoutSeparators also turns a text's ASCII letters into lower case. The text keeps its lines.
func withoutSeparators(text string) string {
	letters := make([]byte, 0, len(text))
	for _, c := range []byte(text) {
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		if c != '.' && c != '_' && c != '-' {
			letters = append(letters, c)
		}
	}
	return string(letters)
}

func (s setting) isNamedIn(letters string) bool {
	return slices.ContainsFunc(s.names, func(name string) bool { return strings.Contains(letters, name) })
}

// isSetBy takes a line that has one of the setting's names.
func (s setting) isSetBy(line string) bool {
	if len(line) > SettingLineMax || s.shape != nil && !s.shape.MatchString(line) {
		return false
	}
	isOfOtherFactor := s.needs == inFileAboutTopics && isOfOtherStore(line)
	return !isOfOtherFactor && !CommentLine.MatchString(line) && !label.MatchString(line)
}

func contextOf(f File) context {
	switch text := f.Name + "\n" + f.Text; {
	case hasAny(text, kafkaNames...), hasAny(withoutSeparators(f.Text), "bootstrapservers", "lingerms", ":9092"):
		return inFileAboutKafka | inFileAboutTopics
	case hasAny(f.Text, "topic", "partition") && !isOfOtherStore(text):
		return inFileAboutTopics
	}
	return 0
}

// sectionAt looks for a client's name in the last of some lines, and in the heading of that line's section. A heading is indented
// less than the line, or is in brackets. A line without a heading belongs to the file's name.
func sectionAt(f File, lines []string) context {
	indentOf := func(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
	own, heading := lines[len(lines)-1], filepath.Base(f.Name)
	for _, line := range slices.Backward(lines[max(0, len(lines)-sectionLinesMax):]) {
		if strings.HasPrefix(line, "[") || line != "" && indentOf(line) < indentOf(own) && !CommentLine.MatchString(line) {
			heading = line
			break
		}
	}
	if hasAny(heading+"\n"+own, "kafka", "producer", "consumer") {
		return inSectionOfClient
	}
	return 0
}
