package kafkatest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
)

// NoDuplicates makes the test fail if a record was stored twice. Without it duplicates are only counted.
func NoDuplicates() Option { return func(s *settings) { s.expect.NoDuplicates = true } }

// NoReordering makes the test fail if a producer's records were stored in another order than it sent them.
func NoReordering() Option { return func(s *settings) { s.expect.NoReordering = true } }

// AllowSkipped lets a consumer group skip records, as one does that is meant to start at the latest offset.
func AllowSkipped() Option { return func(s *settings) { s.expect.AllowSkipped = true } }

// Work is what the code under test must do with each record of a topic.
type Work struct {
	// From is the topic that it consumes.
	From string
	// To is the topic in which each record must lead to another. If it is empty, the effect is outside Kafka, and the
	// code reports it with [Cluster.Processed].
	To string
	// Match is what identifies a record of From, and In is where a record of To holds that: "key", "value",
	// "header:NAME", "json:FIELD.FIELD" or a template such as "{topic}/{partition}/{offset}". Match defaults to
	// "key". In defaults to Match, or to "value" if Match is a template.
	Match, In string
	// ExactlyOnce makes a second result for one record a failure too.
	ExactlyOnce bool
}

// ExpectWork makes the test fail unless the work is done for each record. It may be given several times.
func ExpectWork(w Work) Option { return func(s *settings) { s.work = append(s.work, w) } }

// Processed reports that the code under test has finished the [Work] for a record.
func (c *Cluster) Processed(topic string, partition int32, offset int64) {
	c.process.Processed(topic, partition, offset)
}

func (w Work) parse() (work program.Work, err error) {
	work = program.Work{From: w.From, To: w.To, ExactlyOnce: w.ExactlyOnce}
	switch {
	case w.From == "":
		return work, errors.New("the topic From is missing")
	case w.To == "" && w.Match+w.In != "":
		return work, errors.New("the fields Match and In need the topic To")
	case w.To == "":
		return work, nil
	}
	if work.Match, err = program.ParseSelector(cmp.Or(w.Match, "key")); err == nil && w.In != "" {
		work.In, err = program.ParseSelector(w.In)
	}
	return work, err
}

func (c *Cluster) startChecker(s *settings) error {
	config := program.Config{Start: c.origin, Expect: s.expect, Advice: program.Advice{
		AllowSkipped:    "If that is intended, give Start the option AllowSkipped.",
		FailOnDuplicate: "The option NoDuplicates makes this a failure.",
		DeclareWork:     "The option ExpectWork checks that.",
	}}
	for _, w := range s.work {
		work, err := w.parse()
		if err != nil {
			return fmt.Errorf("ExpectWork: %w", err)
		}
		config.Work = append(config.Work, work)
	}
	c.checker = program.New(config)
	c.process = c.checker.Process("test")
	return nil
}

// Check ends the clients' use of the cluster and returns what they did. Close the clients first. It disconnects any
// that remain, heals all faults, waits until the cluster is healthy, which takes no real time, and reads the topics
// back. It then counts the records that were acknowledged and lost, stored twice, reordered, committed but never
// fetched, skipped by an offset reset and redelivered, and finds transactions that were left open.
//
// Most tests do not call it: the cluster does so at the end of the test, and fails the test unless the result passes.
// A test that calls Check decides for itself, for example because it expects a loss.
func (c *Cluster) Check() *reports.Program {
	c.t.Helper()
	result, err := c.check()
	c.must(err)
	return result
}

func (c *Cluster) check() (*reports.Program, error) {
	c.checked.Do(func() {
		if c.checkErr = c.settle(); c.checkErr == nil {
			c.checkErr = c.readBack()
		}
		c.result = c.checker.Finish()
	})
	return c.result, c.checkErr
}

// settle disconnects the clients and lets the cluster recover.
func (c *Cluster) settle() error {
	c.lock()
	defer c.unlock()
	c.phase = checking
	c.disconnect()
	c.process.End(program.Exited, time.Now())
	c.checker.ExpectFinished()
	c.healAll()
	c.sleep(inFlightMax)
	return errors.Join(c.portErr, c.waitHealthy())
}

// inFlightMax is how long the last requests of the clients get to be stored and replicated.
const inFlightMax = time.Second

func (c *Cluster) readBack() error {
	reader, err := c.newReader()
	if err != nil {
		return err
	}
	defer reader.Close()
	ctx, cancel := context.WithTimeout(context.Background(), waitMax)
	defer cancel()
	return c.checker.ReadCluster(ctx, reader)
}

// finish is the test's cleanup. It fails the test with Fatalf, since rapid overlooks an Errorf in a cleanup.
func (c *Cluster) finish() {
	c.t.Helper()
	defer c.stop()
	c.lock()
	testDecides := c.phase != serving
	c.unlock()
	result, err := c.check()
	switch {
	case !testDecides && err != nil:
		c.t.Fatalf("kafkatest: the clients could not be checked: %v\n%s", err, c.report(result))
	case !testDecides && result.Verdict() != reports.Pass:
		c.t.Fatalf("kafkatest: %s\n%s", result.Verdict(), c.report(result))
	case c.t.Failed():
		c.t.Logf("kafkatest: what the cluster saw\n%s", c.report(result))
	}
}

// report describes the result and the faults for people.
func (c *Cluster) report(result *reports.Program) string {
	c.lock()
	defer c.unlock()
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nFaults, in seconds since Start (seed %d):\n", strings.TrimSpace(reports.ProgramText(result)), c.seed)
	faults := c.faults.Report()
	for _, f := range faults {
		fmt.Fprintf(&b, "  %.3f to %.3f  %s\n", f.FromSeconds, f.ToSeconds, strings.TrimSpace(f.Name+" "+f.Target+" "+parenthesized(f.Detail)))
	}
	if len(faults) == 0 {
		b.WriteString("  none\n")
	}
	return b.String()
}

func parenthesized(text string) string {
	if text == "" {
		return ""
	}
	return "(" + text + ")"
}
