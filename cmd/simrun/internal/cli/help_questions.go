package cli

import (
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// question leads from what a user wants to know to one command, and to the page of the manual that teaches that command.
type question struct{ text, command, page string }

// questions is the table in simrun's help. The manual's first page has the same table, which a test writes from this one.
var questions = []question{
	{"What breaks the cluster in my files?", "simrun check DIR", "cluster/check.md"},
	{"What breaks my running cluster?", "simrun check --brokers HOST:PORT", "cluster/check.md"},
	{"How many brokers do I need, and what do they cost?", "simrun size --write 50MB/s", "sizing/size.md"},
	{"How do I get a scenario of my cluster?", "simrun import DIR", "cluster/model-your-cluster.md"},
	{"What happens in the failure that my scenario describes?", "simrun SCENARIO", "start/getting-started.md"},
	{"Which settings make my scenario pass?", "simrun fix SCENARIO", "cluster/fix.md"},
	{"Which value of a setting is best?", "simrun sweep SCENARIO --vary KEY=A,B", "cluster/sweep.md"},
	{"How much load, or how long an outage, can I take?", "simrun limit SCENARIO KEY", "cluster/fix.md#find-a-limit"},
	{"Which failures have I not thought of?", "simrun hunt SCENARIO", "cluster/hunt.md"},
	{"Does my real cluster survive this fault?", "simrun SCENARIO --against kafka://HOST:PORT", "real-clusters/rehearse.md"},
	{"How fast is my real cluster?", "simrun k6 SCENARIO", "real-clusters/load-tests.md"},
	{"Does my service lose or repeat records? (Start here.)", "simrun exec --from IN --to OUT -- PROGRAM", "services/program-drills.md"},
	{"Does my service survive a fault that I choose?", "simrun exec SCENARIO -- PROGRAM", "services/test-your-own-service.md"},
	{"Does my Go service have a rare bug, which a seed can repeat?", "simrun test ./...", "services/property-tests.md"},
	{"How do I inject a fault in a Go test?", "go test, with the package kafkatest", "services/kafkatest.md"},
	{"How do I inject a fault in a Python or Java test?", "pytest or JUnit, with the plugin", "services/test-frameworks.md"},
	{"How do I inject a fault in a test in another language?", "simrun serve", "services/test-frameworks.md#simrun-serve"},
}

// questionSection is the table of questions for a terminal.
func questionSection() string {
	var rows [][]string
	for _, q := range questions {
		rows = append(rows, []string{q.text, q.command})
	}
	return "Which command to take:\n  " + strings.Join(textlayout.Table(rows, nil), "\n  ")
}
