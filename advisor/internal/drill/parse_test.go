package drill

import (
	"bytes"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

func applyFile(t *testing.T, text string) (*Drill, *spec.Scenario, error) {
	t.Helper()
	drills, err := Parse([]byte(text), "own.yaml")
	if err != nil {
		return nil, nil, err
	}
	last := drills[len(drills)-1]
	s, err := last.Apply(load(t, "zones: 3, controllers: 3, brokers: 3", "replication.factor: 3"))
	return last, s, err
}

const ownDrill = "drills:\n  - name: a\n    title: b\n    duration: 9s\n"

// Goal: a mistake in a user's drill is an error with its line and column, and with the word that was probably meant.
func TestBadDrills(t *testing.T) {
	const kill = "timeline: [{ at: 1s, fault: kill, target: { nodes: $broker } }]"
	for _, c := range []struct{ line, place, want string }{
		{"kind: outge", "5:11", `did you mean "outage"?`},
		{"timelime: []", "5:5", `did you mean "timeline"?`},
		{"per_restart: -1s", "5:18", "at least 0s"},
		{"load: { at: 1s, for: 1s, times: 101 }", "5:37", "from 2 to 100"},
		{"timeline: []", "2:5", "add a timeline"},
		{"timeline: { at: 1s }", "5:17", "must be a list"},
		{"needs: $consumer\n    " + kill, "5:12", `did you mean "$consumers"?`},
		{strings.Replace(kill, "$broker", "$brokr", 1), "5:56", `did you mean "$broker"?`},
		{strings.Replace(kill, "kill", "kil", 1), "5:33", `did you mean "kill"?`},
		{strings.Replace(kill, "at:", "att:", 1), "5:18", `did you mean "at"?`},
		{kill + "\n  - { name: Big, title: b, duration: 9s }", "6:13", "lower-case"},
		{kill + strings.Repeat("\n# a comment", yamltree.FileBytesMax/10), "1:1", "the file has more than"},
	} {
		_, _, err := applyFile(t, ownDrill+"    "+c.line+"\n")
		if err == nil || !strings.HasPrefix(err.Error(), "own.yaml:"+c.place+": ") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.70s: got %v, want %s at %s", c.line, err, c.want, c.place)
		}
	}
	for _, text := range []string{"", "drills: []", "drills:", "drills: [~]", "- a", ownDrill + "---\nother: 1\n"} {
		if _, err := Parse([]byte(text), "own.yaml"); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

// Goal: any valid YAML for a drill means the same, also the YAML that a scenario may not have.
func TestSpellingsOfADrill(t *testing.T) {
	const plain = ownDrill + `    outlasts_lag: true
    load: { at: 1s, for: 2s, times: 3 }
    timeline:
      - { at: 1s, for: 2s, fault: pause, target: { nodes: $broker } }
      - { at: 2s, for: 1s, fault: pause, target: { nodes: $ephemeral_nodes }, optional: true }
`
	_, want, err := applyFile(t, plain)
	if err != nil || len(want.Timeline) != 1 {
		t.Fatal(err)
	}
	edited := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(plain) }
	for name, text := range map[string]string{
		"tags":          edited("name: a", "name: !!str a", "times: 3", "times: !!int 3"),
		"directive":     "%YAML 1.1\n%TAG ! tag:example.com,2000:\n---\n" + plain + "...\n",
		"long line":     "# " + strings.Repeat("x", 2*yamltree.LineBytesMax) + "\n" + plain,
		"two documents": edited("name: a", "name: first") + "---\n" + plain + "---\n",
		"YAML 1.1":      edited("true", "Y", "times: 3", "times: 0x3"),
		"float":         edited("times: 3", "times: 3.0", "9s", "+8000ms1s"),
		"empty values":  plain + "    kind: ''\n    needs: ''\n    per_restart: ~\n",
		"merge":         edited("  - name: a", "  - &first\n    name: first") + "  - { <<: *first, name: a }\n",
		"tag and merge": edited("  - name: a", "  - &first\n    name: !!str first") + "  - { <<: *first, name: a }\n",
		"tabs":          edited("name: a", "name:\ta\t# the name", "{ at: 1s,", "{\tat: 1s,\t"),
	} {
		d, got, err := applyFile(t, text)
		if err != nil || !bytes.Equal(spec.Marshal(got), spec.Marshal(want)) || !d.OutlastsLag || d.Kind != Disruption {
			t.Errorf("%s: %+v, %v", name, d, err)
		}
	}
}
