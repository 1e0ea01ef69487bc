package source

import (
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/library"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/program"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// collector gathers the entries of one client's configuration, in the order in which the program writes them.
type collector struct {
	*index
	maker *maker
	// file and call are where the client is made.
	file    *program.File
	call    program.Link
	entries []entry
	// ignored are the entries that the library ignores.
	ignored []entry
	// unread is the first thing that may set anything.
	unread       program.Expr
	inheritsBoot bool
	// hasWatermillDefaults is set if the entries lie on top of Watermill's configuration of sarama.
	hasWatermillDefaults bool
	binding              binding
	topics               []program.Expr
	slot                 *slot
	// visited keeps a variable that refers to itself from being read for ever.
	visited map[program.Expr]bool
}

// entry is one setting as the program writes it.
type entry struct {
	name       string
	key, value program.Expr
	// whole is the item of a list, the link of a chain or the statement. It does not exist if no edit may imitate it.
	whole program.Expr
	shape shape
	// doubt says why the client may have another value.
	doubt string
	// isFallback is set if an earlier entry wins.
	isFallback bool
	// isInBlock is set within the block kafkaJS of Confluent's client for JavaScript.
	isInBlock bool
}

// shape says how an entry stands among its neighbours.
type shape uint8

const (
	asItem shape = iota
	asStatement
	asLink
)

// scope is what the entries of one expression share.
type scope struct {
	// prefix stands before the names of a nested object.
	prefix        string
	isConditional bool
	isInBlock     bool
	depth         int
	// hasReceiver is set in an extension function of Kotlin, whose this has been collected.
	hasReceiver bool
	// idle is a function that was called without arguments, so that its parameters are empty unless they have defaults.
	idle *program.Function
}

// depthMax bounds the variables and functions between a client and its settings.
const depthMax = 16

// aboutOtherThings matches the settings for a client's credentials, serializers or monitoring.
var aboutOtherThings = regexp.MustCompile(
	credential.String() + `|scram|iam|logg|metric|hook|trac(e|ing)|otel|serializ|schema|registry|bootstrap`)

const mayBeReplaced = "may be replaced"

// open notes that an expression may set anything, also over the entries before it.
func (c *collector) open(e program.Expr) {
	if !c.unread.Exists() {
		c.unread = e
	}
	for i := range c.entries {
		c.entries[i].doubt = mayBeReplaced
	}
}

// ignore takes entries out of the configuration.
func (c *collector) ignore(isIgnored func(entry) bool) {
	c.ignored = lists.Filter(c.entries, isIgnored)
	c.entries = slices.DeleteFunc(c.entries, isIgnored)
}

func placeOf(e program.Expr) fact.Origin { return e.File.Start(e.From) }

// merge collects an expression whose value is a configuration.
func (c *collector) merge(e program.Expr, s scope) {
	if e = e.Bare(); e.Len() <= 0 || e.IsNull() || c.visited[e] {
		return
	}
	if isCapacity := e.Len() == 1 && e.First().Kind == program.Number; isCapacity || s.hasReceiver && e.Is("this") {
		return
	}
	c.visited[e] = true
	s.depth++
	parts := e.Split("+", "|")
	if alternatives := e.Alternatives(); alternatives != nil {
		parts, s.isConditional = alternatives, true
	}
	chain := e.Chain()
	switch {
	case s.depth > depthMax:
		c.open(e)
	case len(parts) > 1:
		for _, part := range parts {
			c.merge(part, s)
		}
	case chain == nil:
		c.open(e)
	case chain.IsPath():
		c.mergeVariable(e, chain, s)
	case e.File.Language == program.Go && chain.Last().Body.Exists():
		c.items(chain.Last().Body, s)
	default:
		c.mergeCall(e, chain, s)
	}
}

func words(text string) func(string) bool {
	list := strings.Fields(text)
	return func(word string) bool { return slices.Contains(list, word) }
}

var (
	// isContainer is for the constructors and functions whose result has all entries of their arguments.
	isContainer = words(`Properties HashMap LinkedHashMap TreeMap Hashtable ConcurrentHashMap Dictionary ProducerConfig ConsumerConfig
		ClientConfig new dict OrderedDict mapOf mutableMapOf hashMapOf linkedMapOf emptyMap buildMap ofEntries copyOf unmodifiableMap
		newHashMap assign freeze append deepcopy Kafka`)
	// isCopy is for the methods that return the entries of their object.
	isCopy = words("copy toMap toMutableMap toProperties apply also build AsEnumerable")
	// bootSettings matches the methods of Spring Boot's KafkaProperties.
	bootSettings = regexp.MustCompile(`^build(Producer|Consumer)Properties$`)
)

func (c *collector) mergeCall(e program.Expr, chain program.Chain, s scope) {
	head, rest := chain.Head()
	call, f := head.Last(), e.File
	c.noteBinding(chain)
	if last := chain[len(chain)-1:]; len(chain) > 1 && f.Language == program.Kotlin && c.isExtension(f, last) {
		c.merge(program.Expr{File: f, From: e.From, To: last[0].At - 1}, s)
		s.hasReceiver = true
		c.mergeResults(e, last, s)
		return
	}
	isOfLibrary := len(head) == 2 && c.maker.provides(f, head)
	switch {
	case call.Name == "" && call.Index.Exists(), call.Name == "" && call.Body.Exists():
		c.items(call.Body, s)
		c.items(call.Index, s)
	case bootSettings.MatchString(call.Name) && c.function(f, head) == nil, chain.Last().Name == "buildProperties":
		c.inheritsBoot, rest = true, lists.Filter(rest, func(l program.Link) bool { return l.Name != "buildProperties" })
	case isWatermillDefault(f, head) && !s.isConditional:
		c.hasWatermillDefaults = true
	case isOfLibrary && c.maker.library == library.FranzGo:
		c.option(e, call, s)
	case isOfLibrary && call.Name == "NewClient":
		c.merge(call.Args.Item(1), s)
	case isOfLibrary && call.Name == "NewConfig", head.Path() == "make", head.Path() == "ImmutableMap.builder": // these are empty
	case (call.Name == "of" || call.Name == "singletonMap") && len(head) > 1 && isCapitalized(head[len(head)-2].Name) && !call.Body.Exists():
		c.pairs(call.Args, s)
	case isContainer(call.Name) && !call.Index.Exists():
		c.items(call.Args, s)
		c.body(call.Body, s)
	case len(head) > 1 && (isCopy(call.Name) && call.Args.Len() == 0 || call.Name == "plus"):
		c.merge(program.Expr{File: f, From: e.From, To: call.At - 1}, s)
		rest = chain[len(head)-1:]
	default:
		c.mergeResults(e, head, s)
	}
	for _, link := range rest {
		if !c.change(f, link, asLink, s) && !isCopy(link.Name) {
			c.open(e)
		}
	}
}

func (c *collector) isExtension(f *program.File, call program.Chain) bool {
	fn := c.function(f, call)
	return fn != nil && fn.Body.File.Is(fn.Start-2, ".")
}

// mergeResults collects what a function of the program returns.
func (c *collector) mergeResults(e program.Expr, call program.Chain, s scope) {
	var results []program.Expr
	if fn := c.function(e.File, call); fn != nil && (call.Last().Args.Exists() || len(fn.Parameters) == 0) {
		if call.Last().Args.Len() == 0 && hasEmptyDefaults(fn) {
			s.idle = fn
		}
		results = lists.Filter(fn.Results(), func(r program.Expr) bool { return !r.IsNull() })
	}
	if len(results) == 0 {
		c.open(e)
		return
	}
	results = slices.CompactFunc(results, func(a, b program.Expr) bool { return a.Text() == b.Text() })
	s.isConditional = s.isConditional || len(results) > 1
	for _, result := range results {
		c.merge(result, s)
	}
}

// hasEmptyDefaults reports whether each default of a function's parameters is null or an empty map.
func hasEmptyDefaults(fn *program.Function) bool {
	f := fn.Body.File
	if !f.Is(fn.Start, "(") {
		return false
	}
	return !slices.ContainsFunc(f.Inside(fn.Start).Items(), func(parameter program.Expr) bool {
		_, value, hasDefault := parameter.Cut("=")
		return hasDefault && !value.IsNull() && !slices.Contains([]string{"{}", "emptyMap()", "mapOf()"}, value.Text())
	})
}

// body collects the braces after a constructor, which have entries or statements.
func (c *collector) body(body program.Expr, s scope) {
	switch {
	case !body.Exists():
	case body.File.At(body.From - 1).IsBlock:
		c.statements(body, s)
	case body.Begins("{") && body.First().IsBlock: // Java's double braces
		c.statements(body.File.Inside(body.From), s)
	default:
		c.items(body, s)
	}
}

// items collects a literal, or the arguments of a call.
func (c *collector) items(list program.Expr, s scope) {
	isLiteral := list.Exists() && list.File.Is(list.From-1, "{")
	hasPlainKeys := c.maker.library == library.KafkaJS || c.maker.library == library.KafkaGo
	if isLiteral && hasPlainKeys && !s.isConditional && s.prefix == "" {
		c.slot = &slot{list: list, format: "%s: %s"} // in case the literal has no entry to imitate
	}
	for _, item := range list.Items() {
		c.item(item, s)
	}
}

func (c *collector) item(item program.Expr, s scope) {
	f := item.File
	e := entry{whole: item}
	inner := item.Chain().Last()
	var isPair bool
	if e.key, e.value, isPair = item.Cut("=", ":", "to"); item.Begins("...", "**") {
		isPair = false
	}
	isIdentifier := e.key.Len() == 1 && e.key.First().Kind == program.Name
	switch {
	case isPair && isIdentifier && (f.Is(e.key.To, "=") || f.Language == program.JavaScript || c.hasFields()):
		e.name = e.key.Text()
	case isPair && e.key.Begins("["):
		e.key = f.Inside(e.key.From)
	case isPair:
	case f.Language == program.CSharp && item.Begins("{"):
		e.key, e.value = inner.Body.Item(0), inner.Body.Item(1)
	case (inner.Name == "entry" || inner.Name == "Pair") && len(inner.Args.Items()) == 2:
		e.key, e.value = inner.Args.Item(0), inner.Args.Item(1)
	case f.Language == program.JavaScript && f.Is(item.First().Parent, "{") && item.First().Kind == program.Name:
		e = entry{name: item.First().Text, key: item, value: item} // a shorthand, or a method
	default:
		c.merge(item, s)
		return
	}
	c.add(e, s)
}

// hasFields reports whether the configuration is a struct of Go.
func (c *collector) hasFields() bool {
	return c.file.Language == program.Go && c.maker.library != library.ConfluentGo
}

// pairs collects the arguments of Map.of, which takes at most ten entries.
func (c *collector) pairs(list program.Expr, s scope) {
	const pairsMax = 10
	items := list.Items()
	for pair := range slices.Chunk(items, 2) {
		e := entry{key: pair[0], value: pair[len(pair)-1]}
		if len(items) < 2*pairsMax {
			e.whole = program.Expr{File: list.File, From: e.key.From, To: e.value.To}
		}
		c.add(e, s)
	}
}

// option collects one option of franz-go.
func (c *collector) option(e program.Expr, call program.Link, s scope) {
	key := program.Expr{File: e.File, From: call.At, To: call.At + 1}
	c.add(entry{name: call.Name, key: key, value: call.Args, whole: e}, s)
}

// nested has the keys whose values are further settings, with the prefix of those settings.
var nested = map[string]string{"retry": "retry.", "default.topic.config": "", "conf": "", "config": "", "producer_conf": ""}

// add works out the name of an entry that has only a key.
func (c *collector) add(e entry, s scope) {
	if e.name == "" {
		if e.name = c.nameOfKey(e.key); e.name == "" {
			c.open(e.key)
			return
		}
	}
	if e.name == "kafkaJS" {
		s.isInBlock = true
		c.merge(e.value, s)
		return
	}
	e.isInBlock = s.isInBlock
	if prefix, isNested := nested[e.name]; isNested {
		s.prefix += prefix
		if prefix == "" {
			c.merge(e.value, s)
		} else {
			c.mergeRetries(e.value, s)
		}
		return
	}
	if e.name = s.prefix + e.name; s.isConditional {
		e.doubt = "is set under a condition"
	} else if e.whole.Exists() && s.prefix == "" && !e.isFallback && c.isGoodNeighbour(e) {
		c.slot = &slot{like: e}
	}
	c.entries = append(c.entries, e)
}

var credential = regexp.MustCompile(`(?i)ssl|sasl|tls|secur|auth|cred|cert|jaas|kerberos|passw`)

// isGoodNeighbour reports whether a new setting belongs beside an entry. It belongs beside credentials only if there is no other
// place, and never in a function that is named after them.
func (c *collector) isGoodNeighbour(e entry) bool {
	isForCredentials := func(fn *program.Function) bool { return credential.MatchString(fn.Name) && !fn.Body.Has(c.call.At) }
	hasPlace := c.slot != nil && (c.slot.like.whole.Exists() || c.slot.statement.Exists())
	return !slices.ContainsFunc(e.whole.File.FunctionsAround(e.whole.From), isForCredentials) && (!hasPlace || !credential.MatchString(e.name))
}
