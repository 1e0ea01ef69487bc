package patch

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/importer/internal/clusterfile"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/model"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func write(name, text string) { must(0, os.WriteFile(name, []byte(text), 0o600)) }

func read(name string) string { return string(must(os.ReadFile(name))) }

func scenarioOf(d *inventory.Description) *spec.Scenario {
	text, _, err := model.FromFiles(d).Scenario(model.Outage{None: true})
	return must(spec.Load(must(text, err), "imported"))
}

func importOf(paths ...string) *spec.Scenario {
	return scenarioOf(must(clusterfile.Read(paths, userfile.Options{})))
}

// cureOf reads changes between semicolons.
func cureOf(text string) (cure []reports.Change) {
	for word := range strings.SplitSeq(text, ";") {
		cure = append(cure, reports.Change(must(yamltree.ParseSetting(strings.TrimSpace(word)))))
	}
	return cure
}

func git(t *testing.T, input []byte, args ...string) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	cmd := exec.Command("git", append([]string{"-c", "core.autocrlf=false"}, args...)...)
	cmd.Stdin = bytes.NewReader(input)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s\n%s", err, out, input)
	}
}

func screenOf(p *Patch) string {
	var lines []string
	for _, in := range p.Cures {
		lines = append(append(lines, in.Lines()...), in.AllSteps()...)
	}
	return strings.TrimSuffix(strings.Join(append(lines, p.Omitted), "\n"), "\n") + "\n"
}

// Goal: each format gets the edit that its user would make, or words. A case has a cure on each line, and then its files.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, must(filepath.Abs("testdata")), func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, c *datadriven.TestData) string {
			head, files, _ := strings.Cut(c.Input, "-- ")
			var cures [][]reports.Change
			for line := range strings.Lines(strings.ReplaceAll(head, ";\n", ";")) {
				cures = append(cures, cureOf(line))
			}
			d, err := filetest.Read(t, "-- "+files)
			var src Source
			if c.Cmd == "scenario" {
				src.Scenario = must(spec.Load([]byte(read("s.yaml")), "s.yaml"))
			} else {
				src.Scenario = scenarioOf(must(d, err))
			}
			p := Make(src, cures...)
			if len(p.Files()) > 0 {
				git(t, p.Text(), "apply")
			}
			if c.Cmd == "scenario" {
				return screenOf(p) + read("s.yaml")
			}
			screen := screenOf(p)
			for _, path := range p.Files() {
				if c.Cmd == "source" { // the whole program shows that the edit fits in
					screen += "== " + filepath.Base(path) + "\n" + read(path)
				}
			}
			return screen
		})
	})
}

const acksAll = "workload.producers.to-example.config.acks=all"

// Goal: git applies a patch from a subdirectory, whatever the file's name, and every byte but the edits stays.
func TestBytesAreKept(t *testing.T) {
	t.Chdir(t.TempDir())
	git(t, nil, "init", "-q")
	must(0, os.Mkdir("app", 0o700))
	t.Chdir("app")
	const name = `my "é".properties`
	write(name, "\ufeffacks = 1\r\n# why\r\nssl.key.password=hunter2\r\nlinger.ms = 5")
	p := Make(Source{Scenario: importOf("."), Root: ".."}, cureOf(acksAll+"; workload.producers.to-example.config.retries=9"))
	git(t, p.Text(), "apply")
	if got := read(name); got != "\ufeffacks = all\r\n# why\r\nssl.key.password=hunter2\r\nlinger.ms = 5\r\nretries = 9" {
		t.Errorf("got %q", got)
	}
	if strings.Contains(screenOf(p), "hunter2") {
		t.Error(screenOf(p))
	}
}

// Goal: a file that a patch must not touch gets the library's syntax, and the reason.
func TestFilesThatAreLeftAlone(t *testing.T) {
	for why, prepare := range map[string]func(*Source){
		"no longer matches":    func(*Source) { write("p.properties", "acks=0\n") },
		"no file or directory": func(*Source) { must(0, os.Remove("p.properties")) },
		"outside":              func(src *Source) { src.Root = t.TempDir() },
		"line ends":            func(*Source) { write("p.properties", "acks=1\r") },
		"stopped":              func(src *Source) { src.Stopped = func() bool { return true } },
	} {
		t.Chdir(t.TempDir())
		write("p.properties", "acks=1\n")
		src := Source{Scenario: importOf("p.properties")}
		prepare(&src)
		p := Make(src, cureOf(acksAll))
		if text := screenOf(p); len(p.Files()) > 0 || !p.Partial || !strings.Contains(text, why) || !strings.Contains(text, "  acks=all") {
			t.Errorf("%s:\n%s", why, text)
		}
	}
}

// Goal: each change is written as Kafka spells it, under the file that it belongs in.
func TestSnippets(t *testing.T) {
	t.Chdir(t.TempDir())
	write("c.properties", "group.id=billing\nmax.poll.records=9\n")
	got := Snippets(importOf("."), []reports.Change{
		{Path: "workload.consumers.billing.config.max.poll.records", Value: "50"},
		{Path: "topics.orders.config.segment.ms", Value: "null"},
		{Path: "workload.consumers.billing.racks", Value: "true"},
		{Path: "topics.orders.partitions", Value: "6"},
		{Path: "cluster.disks.flush", Value: "before_ack"},
		{Path: "cluster.brokers.count", Value: "6"},
		{Path: "cluster.network.dns_cache", Value: "1m"},
	})
	want := []Snippet{
		{"consumer.properties of billing", []string{"max.poll.records=50", "client.rack=<the instance's zone>"}},
		{"the configuration of topic orders", []string{
			"# remove segment.ms", "# Raise the number of partitions of orders to 6, with kafka-topics --alter.",
		}},
		{"server.properties of brokers and controllers", []string{"log.flush.interval.messages=1"}},
		{"the cluster", []string{"# Run 6 brokers.", "# Set networkaddress.cache.ttl=60 in the JVMs' java.security."}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
