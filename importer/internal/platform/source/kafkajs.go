package source

import (
	"regexp"
	"slices"

	"github.com/windtunnel/windtunnel/importer/internal/library"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/program"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
)

// A client of kafkajs takes its settings in three places: new Kafka, producer or consumer, and send, subscribe or run.

// hasObjectsOf reports whether a file can have an object of a library whose clients are made by methods.
func (x *index) hasObjectsOf(m *maker, f *program.File, all []*program.File) bool {
	if f.Uses("kafkajs") || f.Uses(ofCompat) {
		return m.isUsedBy(f)
	}
	return slices.ContainsFunc(all, m.isUsedBy) && (m.library == library.KafkaJS || !slices.ContainsFunc(all, usesKafkaJS))
}

func usesKafkaJS(f *program.File) bool { return f.Uses("kafkajs") }

// receiver is what stands before .producer or .consumer.
func (c *collector) receiver() program.Expr {
	return program.Expr{File: c.file, From: c.file.StartOfChain(c.call.At), To: c.call.At - 1}
}

var kafkaObject = regexp.MustCompile(`(?i)kafka|client|redpanda`)

func (c *collector) isOfKafka() bool {
	return c.maker.isUsedBy(c.file) || kafkaObject.MatchString(c.receiver().Text())
}

// clientOptions returns the argument of the new Kafka from which the client comes, or the zero Expr.
func (c *collector) clientOptions() program.Expr {
	var calls []program.Expr
	for _, f := range c.holding("Kafka", program.JavaScript) {
		for _, i := range f.Find("Kafka") {
			if f.Is(f.StartOfChain(i)-1, "new") && f.Is(i+1, "(") {
				calls = append(calls, f.Inside(i+1))
			}
		}
	}
	if only, found := nearest(c.file, calls, func(e program.Expr) *program.File { return e.File }); found {
		return only
	}
	if len(calls) > 0 && len(c.holding("retry", program.JavaScript)) == 0 { // no choice among them can matter
		return calls[0]
	}
	isOwn := func(e program.Expr) bool { return e.File == c.file }
	if i := slices.IndexFunc(calls, isOwn); i >= 0 && len(c.file.Find("retry")) == 0 {
		return calls[i]
	}
	return program.Expr{}
}

func (c *collector) kafkaJS(call program.Link) {
	options := c.clientOptions()
	c.mergeRetries(options, scope{})
	if !options.Exists() {
		c.entries = append(c.entries, entry{name: "retry.retries", key: c.receiver(), value: c.receiver()})
	}
	c.slot = &slot{list: call.Args, format: "{ %s: %s }"}
	if call.Args.Len() > 0 {
		c.slot = nil
		c.merge(call.Args.Item(0), scope{})
	}
	keys := []string{"acks"}
	if c.maker.role == consumer {
		keys = []string{"fromBeginning", "autoCommit", "autoCommitInterval"}
	}
	c.ignore(func(e entry) bool { return slices.Contains(keys, e.name) })
	for _, e := range c.ignored {
		c.notes.Warn(placeOf(e.key), "kafkajs ignores %s here, as the scenario does. It is an option of send, subscribe or run.", e.name)
	}
	for _, key := range keys {
		c.optionOfCalls(key)
	}
}

// mergeRetries collects options of which only the retries can decide a drill. What cannot be read puts only those in doubt.
func (c *collector) mergeRetries(options program.Expr, s scope) {
	inner := *c
	inner.entries, inner.unread = nil, program.Expr{}
	inner.merge(options, s)
	if inner.unread.Exists() {
		c.entries = append(c.entries, entry{name: "retry.retries", key: inner.unread, value: inner.unread})
	}
	c.entries = append(c.entries, inner.entries...)
}

// optionOfCalls collects an option of send, subscribe or run. It looks in the client's file, and else in the files to which no
// other client is nearer.
func (c *collector) optionOfCalls(key string) {
	own := c.optionsIn(c.file, key)
	for _, f := range c.holding(key, program.JavaScript) {
		isNearer := func(other *program.File) bool {
			makesClient := len(c.maker.callsIn(other)) > 0
			return makesClient && userfile.SharedDepth(other.Name, f.Name) > userfile.SharedDepth(c.file.Name, f.Name)
		}
		hasOwn := len(own) > 0 && own[0].key.File == c.file
		if !hasOwn && !slices.ContainsFunc(c.holding(c.call.Name, program.JavaScript), isNearer) {
			own = append(own, c.optionsIn(f, key)...)
		}
	}
	// Of several values, one that is not acks=-1 decides what can be lost.
	isSafe := func(e entry) bool { return c.evaluate(e.value, 0).text == "-1" }
	if i := slices.IndexFunc(own, func(e entry) bool { return !isSafe(e) }); i >= 0 {
		own = own[i:]
	}
	c.entries = append(c.entries, own[:min(len(own), 1)]...)
}

// optionsIn returns the entries of a name in the objects of a file, but not in the options of a constructor.
func (c *collector) optionsIn(f *program.File, key string) (list []entry) {
	for _, i := range f.Find(key) {
		object := f.At(i).Parent
		isOfConstructor := f.Is(object-1, "(") && f.Is(object-2, "producer", "consumer", "Kafka")
		if !f.Is(object, "{") || f.At(object).IsBlock || !f.Is(i-1, "{", ",") || isOfConstructor || f.Is(f.At(object).Partner+1, "=", ":") {
			continue
		}
		e := entry{name: key, key: program.Expr{File: f, From: i, To: i + 1}, whole: f.ExprAt(i)}
		if e.value = e.key; f.Is(i+1, ":") {
			e.value = f.ExprAt(i + 2)
		}
		list = append(list, e)
	}
	return list
}
