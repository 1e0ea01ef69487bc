package source

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/application"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/library"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/program"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file reads the topics that programs create with an admin client.

// creation is one place that creates a topic. Its values may have placeholders.
type creation struct {
	at fact.Origin
	// token is the name by which the description was found.
	token int
	// A property has no name if the program leaves the value to the brokers.
	name, partitions, factor fact.Property
	hasConfig                bool
	// isOptional is set if a framework runs the code only in some deployments.
	isOptional bool
	// isBesideOtherForm is set if the file also creates topics in a form that is not read.
	isBesideOtherForm bool
}

// topicForm is one library's way to describe a new topic.
type topicForm struct {
	maker
	// positions names the arguments that have no name.
	positions string
}

var topicForms = []topicForm{
	{maker{library: library.Java, languages: jvm, modules: ofJava, names: "NewTopic"}, "name partitions factor"},
	{maker{library: library.Java, languages: jvm, modules: ofSpring, names: "TopicBuilder"}, ""},
	{maker{library: library.Sarama, languages: golang, modules: ofSarama, names: "TopicDetail"}, ""},
	{maker{library: library.KafkaGo, languages: golang, modules: ofKafkaGo, names: "TopicConfig"}, ""},
	{maker{library: library.ConfluentGo, languages: golang, modules: ofConfluent, names: "TopicSpecification"}, ""},
	{maker{library: library.FranzGo, languages: golang, modules: "github.com/twmb/franz-go/pkg/kadm", names: "CreateTopic CreateTopics",
		isMethod: true}, "context partitions factor config name"},
	{maker{library: library.KafkaPython, languages: python, modules: "kafka aiokafka confluent_kafka", names: "NewTopic"},
		"name partitions factor assignment config"},
	{maker{library: library.KafkaJS, languages: javaScript, modules: "kafkajs " + ofRdkafkaJS,
		names: "replicationFactor replication_factor"}, ""},
	{maker{library: library.ConfluentNET, languages: cSharp, modules: "Confluent.Kafka", names: "TopicSpecification"}, ""},
}

// topicFields has the libraries' names of a topic's values, as folded returns them.
var topicFields = map[string]string{
	"name": "name", "topic": "name", "partitions": "partitions", "numpartitions": "partitions",
	"replicas": "factor", "replicationfactor": "factor",
	"assignreplicas": "assignment", "replicaassignment": "assignment", "replicaassignments": "assignment", "replicasassignments": "assignment",
	"config": "config", "configs": "config", "configentries": "config", "topicconfigs": "config", "compact": "config",
}

// description has the expressions of one topic, by the values of topicFields.
type description map[string]program.Expr

func (x *index) findCreations(f *program.File) {
	for _, form := range topicForms {
		if !form.isUsedBy(f) {
			continue
		}
		c := &collector{index: x, maker: &form.maker, file: f}
		for _, token := range f.FindAll(strings.Fields(form.names)...) {
			for _, d := range form.descriptionsAt(f, token) {
				x.creations = append(x.creations, c.creationOf(d, token))
			}
		}
	}
}

// descriptionsAt returns nothing for a name that is only a type or an import.
func (form *topicForm) descriptionsAt(f *program.File, token int) (list []description) {
	chain, _ := f.ChainAt(token)
	start := f.StartOfChain(token)
	path := program.Expr{File: f, From: start, To: token + 1}.Chain()
	switch call := chain[0]; {
	case isInImport(f, token), f.Is(token+1, "["): // the items of an array have the name again
		return nil
	case f.Language == program.JavaScript:
		return objectAround(f, token)
	case form.isMethod && start < token && len(call.Args.Items()) >= len(strings.Fields(form.positions)):
		return []description{form.describe(call.Args, nil)}
	case form.isMethod, f.Language != program.CSharp && (!path.IsPath() || !form.provides(f, path)):
		return nil
	case f.Language == program.Go && f.Is(start-1, "]"):
		for _, item := range call.Body.Items() {
			if item.Begins("{") {
				list = append(list, form.describe(f.Inside(item.From), nil))
			}
		}
		return list
	case call.Body.Exists() && !f.At(call.Body.From-1).IsBlock:
		return []description{form.describe(call.Body, nil)}
	case call.Args.Exists() && f.Language != program.CSharp, len(chain) > 1 && chain[1].Name == "name":
		return []description{form.describe(call.Args, chain[1:])}
	}
	return nil
}

// objectAround returns the object of JavaScript that has a key, if that object describes a topic.
func objectAround(f *program.File, key int) []description {
	object := f.At(key).Parent
	if !f.Is(object, "{") || f.At(object).IsBlock || !f.Is(key-1, "{", ",") || f.Is(f.At(object).Partner+1, "=", ":") {
		return nil
	}
	if d := new(topicForm).describe(f.Inside(object), nil); d["name"].Exists() {
		return []description{d}
	}
	return nil
}

// describe takes the arguments or the fields of a topic, and the calls that follow them.
func (form *topicForm) describe(list program.Expr, calls program.Chain) description {
	d := description{}
	positions, items := strings.Fields(form.positions), list.Items()
	if len(items) == 2 && form.library == library.Java {
		positions[1] = "assignment"
	}
	for i, item := range items {
		key, value, isNamed := item.Cut("=", ":")
		switch {
		case isNamed && key.Len() == 1:
			d[topicFields[folded(strings.Trim(key.Text(), `"'`))]] = value
		case item.Begins("...", "**", "*"):
			d["assignment"], d["config"] = item, item
		case i < len(positions):
			d[positions[i]] = item
		default: // a shorthand of JavaScript
			d[topicFields[folded(item.Text())]] = item
		}
	}
	for _, call := range calls {
		if call.Args.Exists() {
			d[topicFields[folded(call.Name)]] = call.Args
		} else if call.Body.Exists() { // a block of Kotlin may set anything
			d["assignment"], d["config"] = call.Body, call.Body
		}
	}
	return d
}

var (
	// isEmptyValue matches what leaves a value to the brokers.
	isEmptyValue = regexp.MustCompile(`^(Optional\.(<\w+>)?empty(<\w+>)?\(\)|\{\}|\[\])$`)
	// otherForm matches Kafka's tool, Strimzi's resource, and the plain requests of the protocol.
	otherForm = regexp.MustCompile(`kafka-topics|--replication-factor|["']KafkaTopic["']|CreateTopicsRequestTopic|CreatableTopic|AdminUtils`)
	// laterFactor and laterConfig match the statements that complete a topic after it has been described.
	laterFactor = regexp.MustCompile(`\.(?i:replication_?factor)\s*=[^=]|(?m)^\s*\w+\.replicas\(`)
	laterConfig = regexp.MustCompile(`\.Config(s|Entries)?(\[.*\])?\s*=[^=]|(?m)^\s*\w+\.(configs?|compact)\(`)
)

func (c *collector) creationOf(d description, token int) creation {
	f := c.file
	text := program.Expr{File: f, From: 0, To: len(f.Tokens)}.Text()
	made := creation{at: f.Start(token).WholeLine(), token: token}
	made.name = c.topicValue("the topic's name", d["name"])
	made.partitions = c.topicValue("the number of partitions", d["partitions"])
	made.factor = c.topicValue("the replication factor", d["factor"])
	if isGiven(d["assignment"]) || laterFactor.MatchString(text) {
		made.factor = computed("the replication factor", made.at)
	}
	made.isBesideOtherForm = otherForm.MatchString(text)
	made.hasConfig = isGiven(d["config"]) || laterConfig.MatchString(text)
	made.isOptional = strings.Contains(text, "@Profile") || strings.Contains(text, "@ConditionalOn") || strings.Contains(text, "@IfBuild")
	return made
}

func isGiven(e program.Expr) bool {
	return e.Exists() && !e.IsNull() && !isEmptyValue.MatchString(e.Text())
}

func computed(what string, at fact.Origin) fact.Property {
	return fact.Prop(what, "", at.UnresolvedBy("the program computes %s. Add the output of kafka-topics --describe, or use --brokers.", what))
}

func (c *collector) topicValue(what string, e program.Expr) fact.Property {
	if !isGiven(e) {
		return fact.Property{}
	}
	at := placeOf(e).WholeLine()
	if chain := e.Chain(); len(chain) == 2 && chain[0].Name == "Optional" && chain[1].Name == "of" {
		e = chain[1].Args
	}
	if e.Len() > 3 && e.Begins("(") && e.File.Is(e.From+1, "short", "int") {
		e.From += 3
	}
	switch v := c.evaluate(e, 0); {
	case !v.isKnown:
		return computed(what, at)
	case v.isFallback:
		return fact.Prop(what, v.text, at.Assuming("%s has this value only if the deployment sets no other.", what))
	default:
		return fact.Prop(what, v.text, at)
	}
}

const (
	// guessedPartitions spreads a topic over the brokers of a small cluster.
	guessedPartitions = 3
	usualFactor       = 3
)

// addTopic takes nil for a program outside any application. A file that declares the same topic wins. The program may still
// come first, so its lower replication factor is a gap.
func (r *Reader) addTopic(made creation, a *application.Application) {
	r.isAdded[made.at] = true
	if !made.isBesideOtherForm {
		r.Drop(func(n fact.Note) bool {
			return n.At.File == made.at.File && n.Reach == fact.OfTopics && !slices.Contains(r.found.notes.List, n)
		})
	}
	r.Files = lists.AppendNew(r.Files, made.at.File)
	var lookup userfile.Variables
	if a != nil {
		lookup = a.LookupFor(fact.OfTopics)
	}
	count := func(p fact.Property) fact.Fact[int] {
		text := r.Resolve(p, lookup)
		return r.Count(fact.Prop(p.Name, text.Value, text.At), 1)
	}
	t := &inventory.Topic{Name: r.Resolve(made.name, lookup).Value, At: made.at}
	t.Partitions, t.Factor = count(made.partitions), count(made.factor)
	if t.Partitions.At.Kind == fact.Unresolved {
		t.Partitions = fact.Of(guessedPartitions, made.at.Assuming("this topic is taken to have %d partitions.", guessedPartitions))
	}
	if made.hasConfig {
		t.Config = []fact.Property{fact.AnyAt(made.at.UnresolvedBy("the properties that this program gives its topic are not read. " +
			"Add the output of kafka-topics --describe, or use --brokers."))}
	}
	if strings.HasPrefix(t.Name, "__") { // a scenario reserves such names
		t.Name = strings.TrimLeft(t.Name, "_")
	}
	isOfFile := func(other *inventory.Topic) bool { return !userfile.IsProgram(other.At.File) }
	isNamed := fact.IsTopicName(t.Name)
	if made.isOptional || !isNamed && slices.ContainsFunc(r.Declared, isOfFile) {
		t.Factor.At = cmp.Or(t.Factor.At, made.at).DependingOn(made.at.Assuming("the program may not be what creates this topic."))
	}
	isSame := func(other *inventory.Topic) bool { return isNamed && other.Name == t.Name && isOfFile(other) }
	if declared := lists.First(r.Declared, isSame); declared != nil {
		if t.Factor.Known() && t.Factor.Value < cmp.Or(declared.Factor.Value, usualFactor) {
			r.Gap(made.at, 0, "if this program creates the topic %s before %s does, the topic has a replication factor of %d. "+
				"Give both places the same factor.", t.Name, declared.At, t.Factor.Value)
		}
		t.IsFallback = true
		r.AddTopic(t)
		return
	}
	if !isNamed {
		t.Name = "created-by-" + nameOf(made.at.File)
	}
	r.addDistinct(t)
}

// addDistinct leaves out a topic that is like an earlier topic of its name, and gives any other such topic a number.
func (r *Reader) addDistinct(t *inventory.Topic) {
	name := t.Name
	for number := 2; ; number++ {
		other := lists.First(r.Declared, func(other *inventory.Topic) bool { return other.Name == t.Name })
		if other == nil {
			r.AddTopic(t)
			return
		}
		if other.Factor.Value == t.Factor.Value && other.Factor.At.Kind == t.Factor.At.Kind && len(other.Config) == len(t.Config) {
			return
		}
		t.Name = name + "-" + strconv.Itoa(number)
	}
}
