package container

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// tool is a ready-made program that is a client of Kafka, and that no scenario has.
type tool struct {
	name string
	// sign matches the tool's image, its command, or the name of a variable for one of its topics.
	sign *regexp.Regexp
	// carriesRecords is set if the tool can lose the user's records.
	carriesRecords bool
}

var (
	mirrorMaker = &tool{"MirrorMaker", regexp.MustCompile(`mirror-?maker`), true}
	tools       = []*tool{
		mirrorMaker,
		{"Kafka Connect", regexp.MustCompile(`(kafka|server)-connect(-base|-debezium|:|$)|debezium/(connect|server)|` +
			`connect-(distributed|standalone)|^(CONNECT_)?(OFFSET|CONFIG)_STORAGE_TOPIC$`), true},
		{"ksqlDB", regexp.MustCompile(`ksql(db)?-server`), true},
		{"REST proxy", regexp.MustCompile(`kafka-rest|kafka-bridge`), true},
		{"schema registry", regexp.MustCompile(`schema-registry(:|$)|karapace|apicurio-registry-kafkasql`), false},
		{"Cruise Control", regexp.MustCompile(`cruise-control`), false},
	}
)

// tool returns nil for any other container. A command counts by its program, because a broker's script may mention a tool.
func (c Container) tool() *tool {
	signs := []string{c.Image.String()}
	if len(c.script) == 1 && !c.runs(startsKafka) {
		signs = append(signs, programs.FindAllString(c.script[0].Value, -1)...)
	}
	for _, variable := range c.Environment {
		if strings.HasSuffix(variable.Name, "_TOPIC") {
			signs = append(signs, variable.Name)
		}
	}
	return lists.First(tools, func(t *tool) bool { return slices.ContainsFunc(signs, t.sign.MatchString) })
}

var programs = regexp.MustCompile(`\b(connect|kafka)-(mirror-maker|distributed|standalone)\b`)

// NoteTools must follow all readers, because MirrorMaker needs no note if its command names a file that was read.
func (r Reader) NoteTools() {
	for _, d := range r.Deployments {
		isRunBy := func(m *inventory.Mirror) bool { return strings.Contains(d.Command, filepath.Base(m.At.File)) }
		switch t := lists.First(tools, func(t *tool) bool { return t.name == d.Tool }); {
		case t == nil, t == mirrorMaker && slices.ContainsFunc(r.Flows, isRunBy):
		case t.carriesRecords:
			r.Gap(d.At, 0, userfile.ClientsLeftOut, t.name)
		default:
			r.Warn(d.At, userfile.ToolLeftOut, t.name)
		}
	}
}
