//go:build judges

package advisor_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// judge is a real tool that must accept a sample, before and after its patch.
type judge struct {
	// files is a pattern below the sample's directory. The judge runs for each sample that has such a file.
	files string
	// command runs in the sample's directory. The word FILES stands for the files that match.
	command string
	// setup may be empty. Its lines install the sample's libraries into its directory.
	setup string
	// install says how to get the command's program.
	install string
	// prepare may be nil. It returns further variables of the environment.
	prepare func(*testing.T) []string
	// printsManifests is set if the output is what Kubernetes would get. Strimzi's schemas then judge the output.
	printsManifests bool
}

const (
	conda      = "micromamba install -c conda-forge "
	copyJar    = "mvn -q -B dependency:copy -DoutputDirectory=. -Dmdep.stripVersion -Dartifact="
	copyClient = copyJar + "org.apache.kafka:kafka-clients:2.8.2\n" + copyJar + "org.slf4j:slf4j-api:1.7.36"
	classPath  = " -cp .:kafka-clients.jar:slf4j-api.jar "
	// ofClients are the drills that lead to edits of acks, idempotence, retries and auto.offset.reset.
	ofClients = "broker-replaced connections-break partitions-added"
)

var judges = []judge{
	{files: "Chart.yaml", command: "helm lint --strict .", install: conda + "kubernetes-helm"},
	{files: "Chart.yaml", command: "helm template bus .", install: conda + "kubernetes-helm", printsManifests: true},
	{files: "prod/kustomization.yaml", command: "kustomize build prod", install: conda + "kustomize", printsManifests: true},
	{files: "kafka.yaml", command: "cat FILES", install: conda + "coreutils", printsManifests: true},
	{files: "*.tf", command: "tofu fmt -check -diff", install: conda + "opentofu"},
	{files: "*.tf", command: "tofu validate -no-color", install: conda + "opentofu", prepare: useAWSProvider},

	{files: "*.go", setup: "go mod tidy", command: "go run .", install: conda + "go"},
	{files: "*.go", command: "gofmt -d FILES", install: conda + "go"},
	{files: "*.java", setup: copyClient, command: "java" + classPath + "FILES", install: conda + "openjdk maven"},
	{files: "*.kt", setup: copyClient, command: "kotlinc" + classPath + "FILES", install: conda + "kotlin maven"},
	{files: "*.kt", command: "kotlin" + classPath + "ShopKt", install: conda + "kotlin"},
	{files: "*.py", setup: "python3 -m pip -q install --target . -r requirements.txt", command: "python3 FILES", install: conda + "python"},
	{files: "*.ts", setup: "npm install --silent", command: "npx tsc --strict --skipLibCheck FILES", install: conda + "nodejs"},
	{files: "*.ts", command: "node shop.js", install: conda + "nodejs"},
	{files: "*.cjs", setup: "npm install --silent", command: "node FILES", install: conda + "nodejs"},
	{files: "*.csproj", command: "dotnet build --nologo --disable-build-servers --source .", install: conda + "dotnet-sdk"},
}

// samples has a row for each directory of testdata/patched: the drills that show its weakness, and a line that its patch adds.
// If a judge prints manifests, they must have that line only after the patch. A sample without "rendered" has the same line there.
var samples = map[string]struct{ drills, added, rendered string }{
	"go":              {ofClients, "RequiredAcks: kafka.RequireAll", ""},
	"java":            {ofClients, `ProducerConfig.ACKS_CONFIG, "all"`, ""},
	"kotlin":          {ofClients, `"acks" to "all"`, ""},
	"python":          {ofClients, `acks="all"`, ""},
	"typescript":      {ofClients, "acks: -1", ""},
	"dotnet":          {ofClients, "Acks = Acks.All", ""},
	"kafka-python":    {ofClients, "enable_idempotence=True", ""},
	"kafka-python-ng": {ofClients, `acks="all"`, ""},
	"confluent-node":  {ofClients, "idempotent: true", ""},
	"helm":            {"lone-leader", "minISR: 2", "min.insync.replicas: 2"},
	"kustomize":       {"lone-leader", "value: 2", "min.insync.replicas: 2"},
	"msk":             {"lone-leader", "default = 2", ""},
	"msk-default":     {"stale-broker", "unclean.leader.election.enable = false", ""},
	"strimzi":         {"broker-crash", "default.replication.factor: 3", ""},
}

// Goal: the real tools accept each sample once git has applied its patch.
func TestJudges(t *testing.T) {
	entries, err := os.ReadDir("testdata/patched")
	if err != nil || len(entries) != len(samples) {
		t.Fatalf("each directory of testdata/patched needs a row in samples: %v", err)
	}
	for _, entry := range entries {
		t.Run(entry.Name(), func(t *testing.T) {
			sample, original := samples[entry.Name()], os.DirFS(filepath.Join("testdata/patched", entry.Name()))
			// A compiler leaves files behind, so each state has its own copy.
			before, after := t.TempDir(), t.TempDir()
			for _, dir := range []string{before, after} {
				if err := os.CopyFS(dir, original); err != nil {
					t.Fatal(err)
				}
			}
			t.Chdir(before)
			was := runJudges(t)
			t.Chdir(after)
			r, screen := firstScreen(t, sample.drills)
			t.Logf("%s", r.Patch.Text())
			if sample.added == "" || !strings.Contains(addedLines(r.Patch), sample.added) {
				t.Fatalf("the patch lacks %q: %s", sample.added, screen)
			}
			git := command(t, "apt-get install git", "git", "apply")
			git.Stdin = bytes.NewReader(r.Patch.Text())
			output(t, git)
			is, line := runJudges(t), cmp.Or(sample.rendered, sample.added)
			if is != "" && (strings.Contains(was, line) || !strings.Contains(is, line)) {
				t.Errorf("the patch does not bring %q into the manifests:\n%s", line, is)
			}
		})
	}
}

// runJudges runs each judge that has files in the working directory, and returns the manifests that they print.
func runJudges(t *testing.T) (manifests string) {
	isJudged := false
	for _, j := range judges {
		files, _ := filepath.Glob(j.files)
		if len(files) == 0 {
			continue
		}
		for line := range strings.Lines(j.setup) {
			output(t, command(t, j.install, strings.Fields(line)...))
		}
		words := strings.Fields(j.command)
		if i := slices.Index(words, "FILES"); i >= 0 {
			words = slices.Replace(words, i, i+1, files...)
		}
		cmd := command(t, j.install, words...)
		if j.prepare != nil {
			cmd.Env = append(os.Environ(), j.prepare(t)...)
		}
		if text := output(t, cmd); j.printsManifests {
			checkStrimziSchemas(t, text)
			manifests += text
		}
		isJudged = true
	}
	if !isJudged {
		t.Fatal("no judge has files in this sample")
	}
	return manifests
}

func command(t *testing.T, install string, words ...string) *exec.Cmd {
	if _, err := exec.LookPath(words[0]); err != nil {
		t.Fatalf("%s is not on the PATH. Install it: %s", words[0], install)
	}
	return exec.CommandContext(t.Context(), words[0], words[1:]...)
}

func output(t *testing.T, cmd *exec.Cmd) string {
	var problems strings.Builder
	cmd.Stderr = &problems
	text, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, text, &problems)
	}
	return string(text)
}

func writeTemporary(t *testing.T, name string, data []byte) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// useAWSProvider lets OpenTofu validate with a provider that is installed already, so that it sends no request.
func useAWSProvider(t *testing.T) []string {
	for _, bin := range filepath.SplitList(os.Getenv("PATH")) {
		if found, _ := filepath.Glob(filepath.Join(bin, "../plugins/*/hashicorp/aws/*/*/terraform-provider-aws*")); len(found) > 0 {
			const form = "provider_installation {\n dev_overrides { \"hashicorp/aws\" = %q }\n}\n"
			settings := writeTemporary(t, "tofurc", fmt.Appendf(nil, form, filepath.Dir(found[0])))
			return []string{"TF_CLI_CONFIG_FILE=" + settings, "AWS_EC2_METADATA_DISABLED=true"}
		}
	}
	t.Fatal("no environment on the PATH has OpenTofu's provider for AWS. Install it: " + conda + "terraform-provider-aws")
	return nil
}

// checkStrimziSchemas gives each resource of Strimzi to the schema of its kind and version.
func checkStrimziSchemas(t *testing.T, manifests string) {
	for document := range strings.SplitSeq(manifests, "\n---\n") {
		var resource struct {
			APIVersion string `yaml:"apiVersion"`
			Kind       string
		}
		if err := yaml.Unmarshal([]byte(document), &resource); err != nil {
			t.Fatalf("%v:\n%s", err, document)
		}
		if version, isOfStrimzi := strings.CutPrefix(resource.APIVersion, "kafka.strimzi.io/"); isOfStrimzi {
			output(t, command(t, conda+"check-jsonschema", "check-jsonschema", "--schemafile", strimziSchema(t, resource.Kind, version),
				writeTemporary(t, "resource.yaml", []byte(document))))
		}
	}
}

// strimziSchema writes the schema of a custom resource definition into a file.
func strimziSchema(t *testing.T, kind, version string) string {
	files, _ := filepath.Glob(filepath.Join(os.Getenv("STRIMZI_CRDS"), "*-Crd-"+strings.ToLower(kind)+".yaml"))
	if len(files) != 1 {
		t.Fatalf("the definition of %s is missing. Unpack a release of Strimzi, 1.0 or newer, and set STRIMZI_CRDS to the absolute "+
			"path of its directory install/cluster-operator", kind)
	}
	var definition struct {
		Spec struct {
			Versions []struct {
				Name   string
				Schema map[string]map[string]any
			}
		}
	}
	data, err := os.ReadFile(files[0])
	if err = cmp.Or(err, yaml.Unmarshal(data, &definition)); err != nil {
		t.Fatal(err)
	}
	for _, v := range definition.Spec.Versions {
		if schema := v.Schema["openAPIV3Schema"]; v.Name == version {
			forbidUnknownFields(schema)
			if data, err = json.Marshal(schema); err != nil {
				t.Fatal(err)
			}
			return writeTemporary(t, "schema.json", data)
		}
	}
	t.Fatalf("%s has no version %s", files[0], version)
	return ""
}

// forbidUnknownFields makes a schema refuse the fields that Kubernetes would drop in silence.
func forbidUnknownFields(schema map[string]any) {
	properties, _ := schema["properties"].(map[string]any)
	if len(properties) > 0 && schema["x-kubernetes-preserve-unknown-fields"] == nil {
		schema["additionalProperties"] = false
	}
	for _, inner := range append(slices.Collect(maps.Values(properties)), schema["items"]) {
		if object, isObject := inner.(map[string]any); isObject {
			forbidUnknownFields(object)
		}
	}
}
