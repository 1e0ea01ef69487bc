package check

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

var (
	firstSeed  = flag.Uint64("check.seed", 1, "the first seed")
	soundSeeds = flag.Int("check.seeds", 1, "the seeds of each drill on the sound files")
	allDrills  = flag.Bool("check.all", false, "run every drill on each planted weakness")
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func optionsFor(seeds int, drills ...string) Options {
	return Options{
		Lab:    lab.Options{Engine: runner.Run, Parallel: runtime.NumCPU(), Stopped: func() bool { return false }},
		Drills: must(drill.Select(drill.Standard(), drills)), Seed: *firstSeed, Seeds: seeds,
	}
}

func imported(paths ...string) *spec.Scenario {
	text, _, err := must(importer.Read(paths, importer.Options{})).Scenario(importer.Outage{None: true})
	return must(spec.Load(must(text, err), "imported"))
}

func findRisks(s *spec.Scenario, o Options) *Check {
	c := must(New(s, o))
	c.RunDrills()
	c.FindRisks()
	return c
}

func textOf(r *Report) string { return Terminal{}.Table(r) + Terminal{}.Findings(r) }

// Sound files have no risk, and pass with the flags that the output prints.
func TestSoundFiles(t *testing.T) {
	testtier.Long(t)
	t.Logf("-check.seed=%d", *firstSeed)
	for _, dirs := range [][]string{{"strimzi"}, {"terraform"}, {"compose", "spring"}, {"helm", "transactions"}} {
		t.Run(dirs[0], func(t *testing.T) {
			t.Chdir("testdata/sound")
			c := findRisks(imported(dirs...), optionsFor(*soundSeeds))
			if len(c.Report.Findings) > 0 {
				t.Fatal(textOf(&c.Report))
			}
			o := c.options
			o.Given = map[string]string{}
			for _, a := range lists.Filter(c.Report.Assumptions, func(a Assumption) bool { return len(a.Drills) > 0 }) {
				o.Given[a.Key] = a.Value
			}
			stated := must(New(c.Source, o))
			stated.bench.Lab = c.bench.Lab // which remembers the runs
			stated.RunDrills()
			if stated.Report.Verdict != reports.Pass {
				t.Error(textOf(&stated.Report))
			}
		})
	}
}

// weakness replaces a text in a sound file. Its finding must point at that line, or at the line that has the text at.
type weakness struct{ file, sound, weak, rule, drill, at string }

const (
	kafkaFile     = "strimzi/kafka.yaml"
	topicsFile    = "strimzi/topics.yaml"
	terraformFile = "terraform/main.tf"
	composeFile   = "compose/compose.yaml"
	helmFile      = "helm/values.yaml"
	springFile    = "spring/application.yml"
)

var weaknesses = []weakness{
	{topicsFile, "replicas: 3", "replicas: 2", "replication-factor", "broker-crash", ""},
	{topicsFile, "insync.replicas: 2", "insync.replicas: 1", "min-insync-replicas", "lone-leader", ""},
	{topicsFile, "insync.replicas: 2", "insync.replicas: 3", "no-spare-replica", "broker-crash", ""},
	{kafkaFile, "topic.replication.factor: 3", "topic.replication.factor: 1", "offsets-replication-factor", "broker-crash", ""},
	{kafkaFile, "default.replication.factor: 3", "default.replication.factor: 1", "replication-factor", "broker-replaced", ""},
	{kafkaFile, "rack: {", "# {", "racks", "zone-power-loss", "apiVersion"},
	{kafkaFile, "[a, b, c]", "[a, b]", "controller-zones", "zone-power-loss", ""},
	{kafkaFile, "replicas: 3", "replicas: 1", "controllers", "controller-crash", ""},
	{kafkaFile, "enable: false", "enable: true", "unclean-election", "stale-broker", ""},
	{terraformFile, `, "subnet-c"`, "", "zones", "zone-cut-off", ""},
	{terraformFile, "replicas = 2", "replicas = 1", "min-insync-replicas", "lone-leader", ""},
	{terraformFile, "factor = 3", "factor = 1", "replication-factor", "broker-replaced", ""},
	{composeFile, "TOPIC_REPLICATION_FACTOR: 3", "TOPIC_REPLICATION_FACTOR: 2", "offsets-replication-factor", "coordinator-crash", ""},
	{composeFile, "REPLICAS: 2", "REPLICAS: 1", "min-insync-replicas", "lone-leader", ""},
	{composeFile, `"false"`, `"true"`, "unclean-election", "stale-broker", ""},
	{composeFile, "MS: 9000", "MS: 1500", "broker.session.timeout.ms", "noise-pauses", ""},
	{springFile, "acks: all", "acks: 1", "acks", "broker-replaced", ""},
	{springFile, "retries: 2147483647", "retries: 0", "retries", "connections-break", ""},
	{springFile, "linger.ms: 5", "enable.idempotence: false", "idempotence", "connections-break", ""},
	{springFile, "timeout.ms: 120000", "timeout.ms: 6000", "delivery.timeout.ms", "broker-crash", ""},
	{springFile, "acks: all", "acks: 0", "acks", "broker-replaced", ""},
	{springFile, "reset: earliest", "reset: latest", "offset-reset", "partitions-added", ""},
	{springFile, "shop-kafka-bootstrap", "shop-brokers-0.shop-kafka-brokers", "bootstrap-servers", "bootstrap-down", ""},
	{kafkaFile, "replicas: 3", "replicas: 2", "controllers", "controller-crash", ""},
	{kafkaFile, "persistent-claim, size: 100Gi", "ephemeral", "ephemeral-storage", "pods-deleted", ""},
	{kafkaFile, "persistent-claim, size: 10Gi", "ephemeral", "ephemeral-storage", "pods-deleted", ""},
	{helmFile, "enabled: true", "enabled: false", "ephemeral-storage", "pods-deleted", ""},
	{helmFile, "[a, b, c]", "[a]", "zones", "zone-power-loss", ""},
	{helmFile, "segment.ms: 3600000", "retention.ms: 600000", "retention", "applications-down", ""},
	{helmFile, "minutes=4320", "minutes=1", "log.retention.minutes", "applications-down", ""},
	{composeFile, "LOG_REPLICATION_FACTOR: 3", "LOG_REPLICATION_FACTOR: 1", "transactions-replication-factor", "broker-crash", ""},
}

// applications has the clients without which the weakness of a rule does no harm.
var applications = map[string][]string{
	"retention": {"spring"}, "log.retention.minutes": {"spring"}, "transactions-replication-factor": {"transactions"},
}

// plant changes to a copy of the sound files that has the weakness, and returns the weakness's line.
func (w weakness) plant(t *testing.T) int64 {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/sound")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	text := string(must(os.ReadFile(w.file)))
	if err := os.WriteFile(w.file, []byte(strings.Replace(text, w.sound, w.weak, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(text, cmp.Or(w.at, w.sound))
	return int64(1 + strings.Count(before, "\n"))
}

// Each planted weakness shows with every seed, and gives exactly one finding, with its file, its line and a cure.
func TestPlantedWeaknesses(t *testing.T) {
	t.Logf("-check.seed=%d", *firstSeed)
	for _, w := range weaknesses {
		dir := filepath.Dir(w.file)
		t.Run(dir+"/"+w.rule, func(t *testing.T) {
			testtier.LongUnless(t, w.rule == "retries")
			line := w.plant(t)
			paths := append([]string{dir}, applications[w.rule]...)
			if w.file == springFile {
				paths = append(paths, "strimzi")
			}
			o := optionsFor(2, w.drill)
			if *allDrills {
				o = optionsFor(1)
			}
			c := findRisks(imported(paths...), o)
			r := &c.Report
			if r.Verdict != reports.Fail || len(r.Findings) != 1 {
				t.Fatal(textOf(r))
			}
			if f := r.Findings[0]; f.Rule != w.rule || f.File != w.file || f.Line != line || f.Cure == nil {
				t.Errorf("want %s at %s:%d\n%s", w.rule, w.file, line, textOf(r))
			}
			for _, o := range c.outcomes {
				if o.Drill.Name == w.drill && !o.AtRisk() {
					t.Errorf("seed %d does not show it", o.Seed)
				}
			}
		})
	}
}
