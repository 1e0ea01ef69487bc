package deployment

import (
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Commands is a file that says how to inject and heal faults.
type Commands struct {
	Node        CommandSet       `key:"node" json:"node"`
	Zone        CommandSet       `key:"zone" json:"zone"`
	Controllers []ControllerZone `key:"controllers" json:"-"`
	// Timeout bounds a command, and then the wait for its effect.
	Timeout time.Duration `key:"timeout" default:"1m" json:"timeout_ns"`
	// Recovery bounds the wait until all nodes serve again, and then the wait until all replicas are in sync.
	Recovery time.Duration `key:"recovery" default:"10m" json:"recovery_ns"`
	// Dir is the directory of the file, in which the commands run.
	Dir string `json:"dir"`
}

// CommandSet has a shell command for each verb, or "".
type CommandSet struct {
	Kill      string `key:"kill" json:"kill,omitempty"`
	Stop      string `key:"stop" json:"stop,omitempty"`
	Start     string `key:"start" json:"start,omitempty"`
	Pause     string `key:"pause" json:"pause,omitempty"`
	Resume    string `key:"resume" json:"resume,omitempty"`
	Isolate   string `key:"isolate" json:"isolate,omitempty"`
	Reconnect string `key:"reconnect" json:"reconnect,omitempty"`
}

// ControllerZone is the zone of a dedicated controller, which no request reports.
type ControllerZone struct {
	ID   int32  `key:"id" need:"yes"`
	Zone string `key:"zone" need:"yes"`
}

// verb is the key of a command.
type verb string

const (
	kill      verb = "kill"
	stop      verb = "stop"
	start     verb = "start"
	pause     verb = "pause"
	resume    verb = "resume"
	isolate   verb = "isolate"
	reconnect verb = "reconnect"
)

// undo returns the verb that heals a fault.
func (v verb) undo() verb {
	return map[verb]verb{kill: start, stop: start, pause: resume, isolate: reconnect}[v]
}

// endsProcess reports whether the verb takes a node down.
func (v verb) endsProcess() bool { return v.undo() == start }

func (s *CommandSet) of(v verb) string {
	all := map[verb]string{
		kill: s.Kill, stop: s.Stop, start: s.Start, pause: s.Pause, resume: s.Resume, isolate: s.Isolate, reconnect: s.Reconnect,
	}
	return strings.TrimSpace(all[v])
}

// has reports whether a verb has a command for some nodes, which may be a whole zone.
func (c *Commands) has(v verb, isZone bool) bool {
	return c.Node.of(v) != "" || isZone && c.Zone.of(v) != ""
}

var schema = newSchema()

func newSchema() *yamltree.Schema {
	s := &yamltree.Schema{Root: reflect.TypeFor[Commands](), MayBeEmpty: []string{"node", "zone", "controllers"}}
	yamltree.RegisterScalar(s, parseLimit, nil)
	yamltree.RegisterScalar(s, parseNodeID, nil)
	return s
}

func parseLimit(text string, f *yamltree.Field) (time.Duration, *quantity.Problem) {
	limit, problem := quantity.Duration(text)
	if problem == nil && (limit < time.Second || limit > 24*time.Hour) {
		problem = &quantity.Problem{Message: f.Key + " must be from 1s to 24h"}
	}
	return limit, problem
}

func parseNodeID(text string, _ *yamltree.Field) (int32, *quantity.Problem) {
	id, problem := quantity.Count(text)
	if problem != nil || id < 0 || id > math.MaxInt32 {
		return 0, &quantity.Problem{Message: "id must be the controller's node.id"}
	}
	return int32(id), nil
}

// NoCommands is what applies without a file.
func NoCommands() *Commands { return new(yamltree.Blank[Commands](schema)) }

// ParseCommands reads the text of the file at a path. The error has the place of each mistake.
func ParseCommands(text []byte, path string) (*Commands, error) {
	c, d := NoCommands(), schema.NewDecoder(path)
	root, problem := d.Parse(text)
	if problem != nil {
		return nil, problem
	}
	d.Decode(d.Canonical(root, schema, schema.Root), "", "a file of commands", c)
	for _, v := range []verb{kill, stop, pause, isolate} {
		for _, section := range []string{"node", "zone"} {
			place, isZone := section+"/"+string(v), section == "zone"
			if d.Has(place) && !c.has(v.undo(), isZone) {
				d.Report(place, d.Refuse(place, fmt.Sprintf("simrun could not heal this fault; add the command %s.%s", section, v.undo())))
			}
		}
	}
	if problem := d.Errors(); problem != nil {
		return nil, problem
	}
	dir, err := filepath.Abs(filepath.Dir(path))
	c.Dir = dir
	return c, err
}
