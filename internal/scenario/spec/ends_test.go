package spec

import (
	"strings"
	"testing"
)

func withEnds(source, sink, work string) string {
	return programBase + "program:\n  sources: [{ name: api, record: { value: '{{n}}' }, " + source + " }]\n" +
		"  sinks: [{ name: rows, " + sink + " }]\n  work: [{ " + work + " }]\n"
}

const (
	freePort = "url: 'http://127.0.0.1:{port}/orders'"
	listsIDs = "command: list"
	apiRows  = "from: api, to: rows, match: value"
)

// Goal: a source or a sink that could not be checked, or that would send records to another machine, is refused.
func TestWrongEnds(t *testing.T) {
	for want, text := range map[string]string{
		"on this machine":         withEnds("url: 'http://shop.example/orders'", listsIDs, apiRows),
		`either "url"`:            withEnds(freePort+", command: store", listsIDs, apiRows),
		"at most 1000/s":          withEnds(freePort+", rate: 1001/s", listsIDs, apiRows),
		`either "command"`:        withEnds(freePort, listsIDs+", endpoint: URL", apiRows),
		"a variable in capitals":  withEnds(freePort, "endpoint: 'http://shop.example:80'", apiRows),
		"nothing would check":     withEnds(freePort, listsIDs, "from: api, to: invoices, match: value"),
		"have no order":           withEnds(freePort, listsIDs, apiRows+", order: key"),
		"have no position":        withEnds(freePort, listsIDs, "from: api, to: rows, match: '{offset}'"),
		"from a topic to a topic": withEnds(freePort, listsIDs, apiRows+", aggregate: count"),
		"belongs under from":      withEnds(freePort, listsIDs, apiRows+" }, { from: rows, to: invoices, match: value"),
		"already has this name":   strings.ReplaceAll(withEnds(freePort, listsIDs, apiRows), "api", "orders"),
	} {
		if _, err := Load([]byte(text), "service.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// Goal: runs take turns if they would share a port or an outbox, but not for a table that they only add to.
func TestRunsAlone(t *testing.T) {
	for text, want := range map[string]bool{
		withEnds(freePort, listsIDs, apiRows):                            false,
		withEnds(freePort, "endpoint: BILLING_URL", apiRows):             false,
		withEnds("command: 'store $SIMRUN_DIR/db'", listsIDs, apiRows):   false,
		withEnds("command: store", listsIDs, apiRows):                    true,
		withEnds("url: 'http://localhost:8080'", listsIDs, apiRows):      true,
		withEnds(freePort, "endpoint: 'http://localhost:9000'", apiRows): true,
		withEnds(freePort, listsIDs, apiRows) + "  setup: truncate":      true,
	} {
		if s, err := Load([]byte(text), "service.yaml"); err != nil || s.Program.RunsAlone() != want {
			t.Errorf("want %v, and got the error %v:\n%s", want, err, text)
		}
	}
}
