package model

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

type imported struct {
	*spec.Scenario
	text    string
	summary []string
	values  map[string]string
}

// importSample returns nil if the readers refuse the files.
func importSample(t *testing.T, input string) *imported {
	d, err := filetest.Read(t, input)
	if err != nil {
		if strings.Contains(err.Error(), "hunter2") {
			t.Errorf("a secret in: %v", err)
		}
		return nil
	}
	text, summary, err := FromFiles(d).Scenario(Outage{None: true})
	if err != nil {
		t.Fatalf("%v\n%s", err, input)
	}
	s, err := spec.Load(text, "imported")
	must(t, err)
	out := &imported{s, string(text), summary, map[string]string{}}
	for _, setting := range s.Settings() {
		section, _, _ := strings.Cut(setting.Path, ".")
		if slices.Contains([]string{"cluster", "clusters", "mirrors", "topics", "workload"}, section) {
			out.values[setting.Path] = setting.Value
		}
	}
	return out
}

// Goal: in every sample, each value has an origin, each subject of guessed is in a summary of ten lines, and no secret gets out.
func TestEveryValueHasAnOrigin(t *testing.T) {
	testtier.Long(t)
	for _, input := range filetest.Samples(t) {
		s := importSample(t, input)
		if s == nil {
			continue
		}
		summary := strings.Join(s.summary, "\n")
		for path := range s.values {
			if len(s.OriginsOf(path)) == 0 {
				t.Errorf("%s has no origin:\n%s", path, input)
			}
		}
		for _, o := range s.Origins {
			if o.Subject != "" && (!slices.Contains(s.Guessed, o.Subject) || !strings.Contains(summary, o.Subject)) {
				t.Errorf("%s is assumed in silence:\n%s", o.Subject, summary)
			}
			if strings.HasPrefix(o.Assumed, "No file states "+o.Of[0]) {
				t.Errorf("the reader forgot the origin of %s:\n%s", o.Of[0], input)
			}
		}
		if strings.Count(summary, "\n") >= 10 || strings.Contains(s.text+summary, "hunter2") {
			t.Errorf("the summary is too long, or a secret got out:\n%s\n%s", summary, s.text)
		}
	}
}

// flowKey matches a key with a plain value between braces.
var flowKey = regexp.MustCompile(`[\w.-]+: [\w./-]+, |, [\w.-]+: [\w./-]+ `)

// withoutOnePart returns a sample without each of its files, lines and keys in turn. The other values keep their places.
func withoutOnePart(input string) (variants []string) {
	whole := txtar.Parse([]byte(input))
	for i, f := range whole.Files {
		add := func(files ...txtar.File) {
			changed := &txtar.Archive{Comment: whole.Comment, Files: slices.Replace(slices.Clone(whole.Files), i, i+1, files...)}
			variants = append(variants, string(txtar.Format(changed)))
		}
		add()
		for _, span := range slices.Concat(regexp.MustCompile(`.*[:=] *[^{\[\s].*`).FindAllIndex(f.Data, -1), flowKey.FindAllIndex(f.Data, -1)) {
			blank := []byte(strings.Repeat(" ", span[1]-span[0]))
			add(txtar.File{Name: f.Name, Data: slices.Concat(f.Data[:span[0]], blank, f.Data[span[1]:])})
		}
	}
	return variants
}

// unexplained returns the values that differ although they are marked neither as assumed nor as a default.
//
// A value may also differ without a mark if a file still states it: a weaker line takes over, or a broker or topic is gone.
// The scenario's origins then point to other lines than before, or to a formula.
func unexplained(before, after *imported) (paths []string) {
	all := maps.Clone(before.values)
	maps.Copy(all, after.values)
	for path := range all {
		if before.values[path] == after.values[path] {
			continue
		}
		was, now := before.OriginsOf(path), after.OriginsOf(path)
		if isOfNodes.MatchString(path) {
			for _, part := range []string{pathBrokerCount, pathBrokerZones, pathControllerCount} {
				was = append(was, before.OriginsOf(part)...)
				now = append(now, after.OriginsOf(part)...)
			}
		}
		isMarked := slices.ContainsFunc(now, func(o spec.Origin) bool { return o.Assumed+o.Default != "" })
		if !isMarked && placesOf(was) == placesOf(now) && !slices.ContainsFunc(now, isFormula) {
			paths = append(paths, fmt.Sprintf("%s: %q instead of %q", path, after.values[path], before.values[path]))
		}
	}
	return paths
}

// isOfNodes matches what follows from the number of nodes and their zones: their lists, and which machine they all share.
var isOfNodes = regexp.MustCompile(`^cluster\.(zones|brokers\.(nodes|overrides|cores|memory)|disks\.count|controllers)`)

var formula = regexp.MustCompile(`\w\(.*\b(var|local)\.`)

// isFormula reports whether the line of an origin computes its value from other lines, with a function of Terraform.
func isFormula(o spec.Origin) bool {
	text, err := os.ReadFile(o.File)
	return err == nil && o.Line > 0 && formula.MatchString(strings.Split(string(text), "\n")[o.Line-1])
}

func placesOf(origins []spec.Origin) (text string) {
	for _, o := range origins {
		text += fmt.Sprintln(o.File, o.Line, o.Column, o.Assumed)
	}
	return text
}

// Goal: without any one file or key of a sample, the scenario is the same, or each value that differs says why.
func TestNothingIsAssumedInSilence(t *testing.T) {
	testtier.QuickChecks(t, 40)
	inputs := filetest.Samples(t)
	check := func(fail func(string, ...any), input string, variants ...string) {
		before := importSample(t, input)
		// A mirror decides which cluster the path cluster stands for, so values cannot be compared across its removal.
		for i := 0; before != nil && len(before.Mirrors) == 0 && i < len(variants); i++ {
			if after := importSample(t, variants[i]); after != nil && len(after.Mirrors) == 0 {
				if paths := unexplained(before, after); len(paths) > 0 {
					fail("%s\n%s", paths, variants[i])
				}
			}
		}
	}
	if testtier.IsLong(t) {
		for _, input := range inputs {
			check(t.Errorf, input, withoutOnePart(input)...)
		}
		return
	}
	rapid.Check(t, func(rt *rapid.T) {
		input := rapid.SampledFrom(inputs).Draw(rt, "sample")
		check(rt.Errorf, input, rapid.SampledFrom(withoutOnePart(input)).Draw(rt, "variant"))
	})
}

// Goal: what was not read makes the values in its reach assumptions, and no others.
func TestGapsMakeAssumptions(t *testing.T) {
	const files = `
-- k.yaml --
{ kind: Kafka, spec: { kafka: { replicas: 3, config: { min.insync.replicas: 2 } } } }
-- p.properties --
acks=all
`
	paths := []string{pathBrokerConfig + "." + minISR, pathBrokerConfig + ".log.retention.ms", pathProducers + ".to-example.config.acks"}
	for more, want := range map[string][]bool{
		"": {false, false, false},
		"-- kustomization.yaml --\n{ resources: [k.yaml], patches: [{ patch: x }] }": {true, true, false},
		"-- kafka.j2 --\nmin.insync.replicas={{ n }}":                                {false, true, false},
		"-- shop.sh --\nkafka-console-producer --producer-property acks=1":           {false, false, true},
	} {
		s := importSample(t, files+more)
		for i, path := range paths {
			if got := s.OriginsOf(path)[0]; (got.Assumed != "") != want[i] || got.File == "" {
				t.Errorf("with %q, %s has the origin %+v", more, path, got)
			}
		}
	}
}

// Goal: topics alone leave the brokers' min.insync.replicas open, unless each topic sets its own. A heap leaves the rest to the page cache.
func TestDecidingValues(t *testing.T) {
	for config, assumed := range map[string]bool{"{}": true, "{ min.insync.replicas: 2 }": false} {
		s := importSample(t, "-- t.yaml --\n{ kind: KafkaTopic, metadata: { name: t }, spec: { replicas: 3, config: "+config+" } }")
		if slices.Contains(s.Guessed, SubjectMinISR) != assumed {
			t.Errorf("with %s, guessed is %q", config, s.Guessed)
		}
	}
	s := importSample(t, `-- k.yaml --
{ kind: Kafka, spec: { kafka: { replicas: 3, resources: { limits: { memory: 8Gi } }, jvmOptions: { -Xmx: 7g } } } }`)
	if s.Cluster.Disks.PageCache != 1<<30 {
		t.Errorf("the page cache has %d bytes", s.Cluster.Disks.PageCache)
	}
}

// Goal: a scenario says in a whole sentence that it lacks the origins which do not fit into its file.
func TestNoteAboutOriginsThatDoNotFit(t *testing.T) {
	d, err := filetest.Read(t, "-- k.yaml --\n{ kind: Kafka, metadata: { name: bus }, spec: { kafka: { replicas: 3 } } }\n")
	must(t, err)
	m := FromFiles(d).newModel()
	m.addMachines()
	m.tree([]*entry{{paths: []string{strings.Repeat("x", originBytesMax)}}})
	const want = "The scenario leaves out the origins of some values, because its file has no room for them."
	if got := m.List[len(m.List)-1].Text; got != want {
		t.Error(got)
	}
}
