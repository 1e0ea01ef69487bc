//go:build libraries

package advice

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/template"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// start is one client that a program of testdata/libraries constructs. The program prints a line with "ok" or the error.
type start struct {
	Role  string
	Lines []string
	// refused is set for a cure without the settings that complete adds.
	refused bool
}

const (
	goProgram = `cp "$DRIVERS/_go/driver.mod" go.mod && cp "$DRIVERS/_go/driver.sum" go.sum && GOWORK=off go run main.go`
	assignors = "partition.assignment.strategy=org.apache.kafka.clients.consumer."
	// choices are the cures that are no numbers.
	choices = `enable.idempotence=true acks=all compression.type=gzip partitioner.ignore.keys=true partitioner.ignore.keys=false
		auto.offset.reset=earliest isolation.level=read_committed enable.auto.commit=false ` +
		assignors + "CooperativeStickyAssignor " + assignors + "RoundRobinAssignor"
)

// programs use the versions of the libraries that real runs use.
var programs = map[string]struct{ file, command string }{
	"sarama":     {"main.go", goProgram},
	"franz-go":   {"main.go", goProgram},
	"kafkajs":    {"main.js", `cp "$DRIVERS/_node/package.json" . && npm install --ignore-scripts --no-audit >&2 && node main.js`},
	"librdkafka": {"main.py", `python3 -m pip install -q --target=. -r "$DRIVERS/_python/requirements.txt" >&2 && python3 main.py`},
	"java": {"Main.java", `mvn -q -B -f "$ROOT/examples/no-transaction/pom.xml" dependency:build-classpath -Dmdep.outputFile="$PWD/jars" >&2 &&
		java -cp "$(cat jars)" Main.java`},
}

// curesOf has both ends of every documented range.
func curesOf(library string) (cures []clientCure) {
	add := func(name, value string) {
		cures = append(cures, clientCure{library, "producer", "", name, value}, clientCure{library, "consumer", "", name, value})
	}
	for word := range strings.FieldsSeq(choices) {
		name, value, _ := strings.Cut(word, "=")
		add(name, value)
	}
	for _, entry := range tuning.Documented() {
		for _, name := range entry.Names {
			if r := tuning.Documented().Find(tuning.Property{Name: name, Library: library}); entry.Client && r != nil && r.Library == entry.Library {
				add(name, fmt.Sprint(r.Least))
				add(name, fmt.Sprint(max(r.Least, r.Most)))
			}
		}
	}
	return append(cures, slices.DeleteFunc(slices.Collect(maps.Keys(companions)), func(c clientCure) bool { return c.library != library })...)
}

// printed returns the lines of a cure, after those of the settings that it leaves alone.
func printed(s *spec.Scenario, cure []reports.Change) []string {
	entry, _, _ := strings.Cut(cure[0].Path, ".config.")
	var kept []reports.Change
	for _, old := range s.Settings() {
		isChanged := slices.ContainsFunc(cure, func(c reports.Change) bool { return c.Path == old.Path })
		if strings.HasPrefix(old.Path, entry+".config.") && !isChanged {
			kept = append(kept, reports.Change(old))
		}
	}
	return importer.Snippets(s, append(kept, cure...))[0].Lines
}

func startsOf(t *testing.T, library string) (starts []start) {
	for _, c := range curesOf(library) {
		s, changes, err := c.completed(t)
		if len(changes) == 0 {
			continue // the library lacks the property
		}
		if err != nil {
			if setting.PropertyOf(s, changes[0]).IsNumber && library != "java" { // Java's names are not narrowed to a role
				t.Errorf("%v: %v", c, err)
			}
			continue
		}
		starts = append(starts, start{Role: c.role, Lines: printed(s, changes)})
		if companions[c] != "" {
			starts = append(starts, start{Role: c.role, Lines: printed(s, changes[:1]), refused: true})
		}
	}
	return starts
}

// Goal: each real library takes the printed lines of every completed cure, and refuses the cures that are not complete.
func TestRealLibraries(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "t"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	t.Setenv("BROKER", cluster.ListenAddrs()[0])
	for library, program := range programs {
		t.Run(library, func(t *testing.T) {
			starts := startsOf(t, library)
			var source, log strings.Builder
			text := template.New(library + ".tmpl").Funcs(template.FuncMap{"quote": strconv.Quote})
			if err := template.Must(text.ParseFiles("testdata/libraries/"+text.Name())).Execute(&source, starts); err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(t.Context(), "sh", "-c", program.command)
			cmd.Dir = t.TempDir()
			cmd.Env = append(cmd.Environ(), "ROOT="+root, "DRIVERS="+root+"/internal/run/real/clientdriver")
			cmd.Stderr = &log
			if err := os.WriteFile(filepath.Join(cmd.Dir, program.file), []byte(source.String()), 0o600); err != nil {
				t.Fatal(err)
			}
			out, err := cmd.Output()
			results := strings.Split(strings.TrimSpace(string(out)), "\n")
			if err != nil || len(results) != len(starts) || len(starts) < 30 {
				t.Fatalf("%d results of %d: %v\n%s", len(results), len(starts), err, &log)
			}
			for i, s := range starts {
				if (results[i] == "ok") == s.refused {
					t.Errorf("%+v: %s", s, results[i])
				}
			}
			t.Logf("%d clients", len(starts))
		})
	}
}
