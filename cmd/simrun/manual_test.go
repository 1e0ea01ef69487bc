package main

import (
	"context"
	"errors"
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

var manualTools = flag.String("manual-tools", "", "the bin directory of make manual-check; with it, every task page runs in full")

var (
	fencedBlock = regexp.MustCompile("(?s)(?:Save this as `([^`]+)`:\n\n)?```(\\w+)\n(.*?)```")
	exitStatus  = regexp.MustCompile(`# .*exit status (\d)`)
	figure      = regexp.MustCompile(`\d[\d,.]*`)
)

// liveBroker is the pages' name for the reader's own cluster. The test puts a cluster of simrun serve in its place.
const liveBroker = "kafka-1:9092"

// manualPage says when a page's commands run, and how they differ from the page. Each list has pairs of old and new text.
type manualPage struct {
	path    string
	slow    bool     // it runs only in make manual-check
	replace []string // in every run
	shorten []string // except in make manual-check
	serves  bool     // it starts servers: a line that ends in & runs until the end of the page, and each port is a free one
}

const shortLoadTest = "simrun k6 scenario.yaml --set duration=3s --set timeline.0.at=1s --set timeline.0.for=1s"

// slowCommands run only in make manual-check, because they take a minute or need its tools.
var slowCommands = regexp.MustCompile(`^simrun (exec|size) |bin/k6 `)

var manualPages = []manualPage{
	{
		path: "README.md",
		replace: []string{
			"go run ./cmd/simrun ", "simrun ", // the test's simrun is built from that package
			"simrun k6 scenario.yaml", shortLoadTest,
		},
	},
	{path: "docs/start/install.md", replace: []string{
		"go install ./cmd/...", `GOBIN="$PWD/installed" go install -C "$REPOSITORY" ./cmd/...`, "\nsimrun ", "\ninstalled/simrun ",
	}},
	{path: "docs/start/getting-started.md"},
	{path: "docs/start/linearizability.md", slow: true},
	{path: "docs/cluster/applications.md"},
	{path: "docs/cluster/clients.md"},
	{path: "docs/sizing/capacity.md", slow: true},
	{path: "docs/sizing/machines.md"},
	{path: "docs/real-clusters/real.md", slow: true},
	{path: "docs/real-clusters/console.md", serves: true},
	{path: "docs/brokerd/deploy.md", serves: true},
	{path: "docs/brokerd/operate.md", serves: true},
	{path: "docs/brokerd/object-store.md", serves: true, slow: true},
	{path: "docs/brokerd/security.md", serves: true},
	{path: "docs/cluster/check.md"},
	{path: "docs/cluster/read-a-failure.md"},
	{path: "docs/cluster/speed.md"},
	{path: "docs/cluster/tiered-storage.md"},
	{path: "docs/services/test-frameworks.md"},
	{
		path:    "docs/cluster/model-your-cluster.md",
		replace: []string{"kafka-topics.sh --bootstrap-server " + liveBroker + " --describe", "cat " + describedTopics},
		shorten: []string{
			liveBroker + " >", liveBroker + " --sample 1s >",
			"simrun my-cluster.yaml", "simrun my-cluster.yaml --experiments 0",
		},
	},
	{path: "docs/cluster/gate.md"},
	{path: "docs/cluster/confirm.md", slow: true},
	{path: "docs/cluster/patches.md", slow: true},
	{path: "docs/cluster/ci.md", slow: true},
	{path: "docs/cluster/sweep.md", slow: true},
	{path: "docs/cluster/failover.md", slow: true},
	{path: "docs/sizing/size.md", slow: true},
	{path: "docs/services/program-drills.md", slow: true},
	{path: "docs/cluster/hunt.md", slow: true},
	{path: "docs/cluster/fix.md", slow: true, replace: []string{
		"simrun fix ", "simrun fix --for 20m ", // on a busy machine, the default time ends the search too early
	}},
	{path: "docs/services/test-your-own-service.md", slow: true, replace: []string{"--runs 20", "--runs 2"}},
	{path: "docs/real-clusters/load-tests.md", slow: true, replace: []string{
		"simrun k6 scenario.yaml", shortLoadTest,
		"--max-regression 10%", "--max-regression 1000%", // runs of 3 s on a shared machine differ by more than 10%
	}},
}

// pagesOfOtherTests are the remaining pages in the folders of the tasks, and what runs their examples.
var pagesOfOtherTests = map[string]string{
	"docs/brokerd/controllers.md":     "TestVotersChange of cmd/brokerd",
	"docs/cluster/on-kafka.md":        "make against-kafka",
	"docs/real-clusters/rehearse.md":  "TestRehearsalByHand and its neighbors",
	"docs/start/gallery.md":           "make site",
	"docs/start/questions.md":         "it has no example",
	"docs/start/trust.md":             "it has no example",
	"docs/services/kafkatest.md":      "scenarios/kafkatest/manual_test.go",
	"docs/services/property-tests.md": "make test-seeded",
	"docs/services/virtual-time.md":   "make virtual-examples",
}

// Goal: a new task page cannot stay without a test.
func TestEveryTaskPageIsRun(t *testing.T) {
	pages, err := fs.Glob(os.DirFS("../.."), "docs/*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatal(pages, err)
	}
	for _, page := range pages {
		isTask := !slices.Contains([]string{"reference", "appendix", "decisions"}, strings.Split(page, "/")[1])
		isRun := slices.ContainsFunc(manualPages, func(p manualPage) bool { return p.path == page })
		if isTask && !isRun && pagesOfOtherTests[page] == "" {
			t.Errorf("add %s to manualPages", page)
		}
	}
}

// runByMake are the beginnings of the commands that build, install or test. The comments name the targets that do the same.
var runByMake = []string{
	"go build ",     // build, manual-check
	"go test ./...", // test
	"make k6",       // manual-check
	"pip install ",  // integrations
	"mvn ",          // integrations
}

// Goal: the steps of the README and of the task pages work as written.
// Method: save each file that the page says to save, run each line of its sh blocks, and look for its text blocks in the last
// command's output. A command must exit with 0, unless its comment states a status. Figures are ignored, since they move with the model.
func TestManualSteps(t *testing.T) {
	testtier.Long(t)
	for _, page := range manualPages {
		t.Run(filepath.Base(page.path), func(t *testing.T) {
			if page.slow && *manualTools == "" {
				t.Skip("make manual-check runs this page")
			}
			t.Parallel()
			shell := &pageShell{page: page, dir: withSamples(t)}
			shell.ctx, shell.stop = context.WithCancel(t.Context())
			if page.serves {
				shell.prepareServers(t)
			}
			shell.saveFiles(t, page.path)
			for _, block := range readBlocks(t, page.path) {
				switch language, content := block[2], block[3]; language {
				case "sh":
					shell.runBlock(t, content)
				case "text":
					if !shell.isSkipped {
						checkExcerpts(t, content, shell.output)
					}
				}
			}
			if shell.output == "" {
				t.Error("the page has no command to run")
			}
		})
	}
}

func readBlocks(t *testing.T, page string) [][]string {
	t.Helper()
	text, err := os.ReadFile("../../" + page)
	if err != nil {
		t.Fatal(err)
	}
	return fencedBlock.FindAllStringSubmatch(string(text), -1)
}

const describedTopics = "importer/internal/model/testdata/topics.txt"

// withSamples returns a directory with the files of the repository that the pages use.
func withSamples(t *testing.T) string {
	t.Helper()
	const shop = "examples/shop"
	dir := t.TempDir()
	err := os.CopyFS(filepath.Join(dir, shop), os.DirFS("../../"+shop))
	names := []string{"scenarios/zone-failure.yaml", "examples/commit-before-processing/scenario.yaml", "examples/parcels/kafka.yaml"}
	for _, name := range append(names, "scenarios/museum/elect-trust-unclean-shutdown.yaml", describedTopics) {
		text, readErr := os.ReadFile("../../" + name)
		err = errors.Join(err, readErr, os.CopyFS(dir, fstest.MapFS{name: {Data: text}}))
	}
	if *manualTools != "" {
		err = errors.Join(err, os.Symlink(*manualTools, filepath.Join(dir, "bin")))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// pageShell is the terminal of a page's reader.
type pageShell struct {
	ctx       context.Context // ends with the page, or at stop
	stop      context.CancelFunc
	page      manualPage
	dir       string
	exported  []string
	cluster   *servedCluster
	ports     []string // pairs of a port on the page and a free one
	output    string   // of the last command
	isSkipped bool     // the last command is one of slowCommands, and has not run
}

func (s *pageShell) saveFiles(t *testing.T, page string) {
	t.Helper()
	for _, block := range readBlocks(t, page) {
		if file, content := block[1], block[3]; file != "" {
			if err := os.WriteFile(filepath.Join(s.dir, file), []byte(s.withFreePorts(content)), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func (s *pageShell) runBlock(t *testing.T, block string) {
	t.Helper()
	block = strings.NewReplacer(s.page.replace...).Replace(block)
	if *manualTools == "" {
		block = strings.NewReplacer(s.page.shorten...).Replace(block)
	}
	block = s.withFreePorts(block)
	if address := s.withFreePorts(liveBroker); strings.Contains(block, address) {
		block = strings.ReplaceAll(block, address, s.brokerAddress(t))
	}
	block = strings.ReplaceAll(block, "\\\n", " ")
	if !s.page.serves {
		block = strings.ReplaceAll(block, "&\n", "& ") // the next line waits for the background job
	}
	for line := range strings.Lines(block) {
		begins := func(prefix string) bool { return strings.HasPrefix(line, prefix) }
		switch {
		case slices.ContainsFunc(runByMake, begins):
		case slowCommands.MatchString(line) && *manualTools == "":
			s.isSkipped = true
		case begins("export "):
			s.exported = append(s.exported, strings.Fields(line)[1:]...)
		case strings.HasSuffix(line, "&\n"):
			s.startServer(t, strings.TrimSuffix(line, "&\n"))
		default:
			s.run(t, line)
		}
	}
}

// brokerAddress starts the page's cluster at the first call.
func (s *pageShell) brokerAddress(t *testing.T) string {
	t.Helper()
	if s.cluster == nil {
		s.cluster = startServe(t, "--topic", "orders:3:min.insync.replicas=2")
		t.Cleanup(func() { _ = s.cluster.cmd.Wait() }) // the end of the test kills the process
		s.cluster.produce(t)
	}
	address, _, _ := strings.Cut(s.cluster.BootstrapServers, ",")
	return address
}

func (s *pageShell) command(t *testing.T, line string) *exec.Cmd {
	path := []string{filepath.Dir(binary), s.dir + "/bin", s.dir + "/bin/examples-python/bin", os.Getenv("PATH")}
	cmd := exec.CommandContext(s.ctx, "sh", "-ec", line)
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "PATH="+strings.Join(path, ":"), "K6_NO_USAGE_REPORT=true", "K6_AUTO_EXTENSION_RESOLUTION=false")
	cmd.Env = append(cmd.Env, "TMPDIR="+t.TempDir()) // a failed real run keeps its data there
	cmd.Env = append(cmd.Env, s.exported...)
	repository, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	cmd.Env = append(cmd.Env, "REPOSITORY="+repository)
	return cmd
}

func (s *pageShell) run(t *testing.T, line string) {
	t.Helper()
	want := 0
	if stated := exitStatus.FindStringSubmatch(line); stated != nil {
		want, _ = strconv.Atoi(stated[1]) // a digit
	}
	cmd := s.command(t, line)
	out, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	s.output, s.isSkipped = string(out), false
	t.Logf("$ %s%s", line, out)
	if got := cmd.ProcessState.ExitCode(); got != want {
		t.Errorf("exit status %d, but the page says %d", got, want)
	}
}

var progressLine = regexp.MustCompile(`(?m)^simrun: [0-9][0-9 mins]*: .*\n`)

// checkExcerpts looks for each part of a block; lines of "..." separate the parts.
func checkExcerpts(t *testing.T, block, output string) {
	t.Helper()
	output = progressLine.ReplaceAllString(output, "") // as on a terminal, which erases it
	normalize := func(s string) string { return figure.ReplaceAllString(strings.Join(strings.Fields(s), " "), "0") }
	for excerpt := range strings.SplitSeq(block, "\n...\n") {
		if !strings.Contains(normalize(output), normalize(excerpt)) {
			t.Errorf("the output above lacks what the page shows:\n%s", excerpt)
		}
	}
}
