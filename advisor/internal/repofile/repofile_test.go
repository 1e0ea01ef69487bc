package repofile

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write the JSON Schema again")

func parse(t *testing.T, text string) *File {
	t.Helper()
	f, err := Parse([]byte(text), Name)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Goal: each mistake has its place and its cure, and no error repeats a secret.
func TestErrors(t *testing.T) {
	for text, want := range map[string]string{
		"skips: a":                               `1:1: unknown key in .windtunnel.yaml; got "skips"; did you mean "skip"?`,
		"version: 2":                             "choose from: 1",
		"skip: ['a[']":                           "bracket",
		"skip: [[a]]":                            "skip takes a name",
		"variables: { DB_PASSWORD: hunter2 }":    "looks like a secret",
		"variables: { URL: 'db://a:hunter2@b' }": "looks like a secret",
		"variables: { zones: [a] }":              "single value",
		"variables: a":                           "NAME: VALUE",
		"facts: [{ client: a, sasl.jaas.config: hunter2 }]": "unknown key or property",
		"facts: [{ zone: 3 }]":                              `did you mean "zones"?`,
		"facts: [{ zones: 0 }]":                             "from 1 to 300",
		"facts: [{ zones: 301 }]":                           "from 1 to 300",
		"facts: [{ acks: 2 }]":                              "all or 1 or 0",
		"facts: [{ release: new }]":                         "release",
		"facts: [{ topic: a, zones: 3 }]":                   "in the fact of a topic",
		"facts: [{ topic: a, client: b }]":                  "write two facts",
		"facts: [{ client: [], acks: all }]":                "client needs a name",
		"facts: [{ cluster: a }]":                           "states no value",
		"facts: [zones]":                                    "each fact is a mapping",
		"facts:\n- zones: 3\n- zones: 2":                    "3:3: line 2 has another value for zones",
		"accept: [{ risk: a }]":                             `needs the key "reason"`,
		"accept: [{ risk: a, reason: ' ' }]":                "must not be empty",
		"accept: [{ reason: b }]":                           "either the key risk or the key gap",
		"accept: [{ gap: a, reason: b, until: soon }]":      "year-month-day",
	} {
		if _, err := Parse([]byte(text), Name); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

// Goal: values are read as people type them, and a file without entries is no mistake.
func TestSpellings(t *testing.T) {
	var got []string
	f := parse(t, "facts:\n- { controller_zones: 03, racks: Yes, release: 3.9.1, log.retention.hours: 2 }\n- { topic: a, retention.ms: 5 }\n"+
		"- { client: a, acks: -1 instead of 1, enable.idempotence: TRUE, retries: 0, linger.ms: 5 }\n- { client: b, acks: 1 }")
	for _, fact := range f.Facts {
		for _, p := range fact.Values {
			got = append(got, p.Text+"="+p.Value)
		}
	}
	want := "controller-zones=3 racks=true release=3.9 log.retention.hours=2 retention.ms=5 " +
		"acks=all instead of 1 idempotence=true retries=0 linger.ms=5 acks=1"
	if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" {
		t.Error(diff)
	}
	for _, text := range []string{"", "---\n# nothing\n", "facts:\n  # - { zones: 3 }\naccept:\n", "variables: { create_secret: false }"} {
		parse(t, text)
	}
}

// Goal: an entry applies to one cluster, and never spreads to a cluster that is added later.
func TestEntriesOf(t *testing.T) {
	one, two := []string{"shop prod"}, []string{"shop prod", "shop staging"}
	for _, c := range []struct {
		scope string
		all   []string
		want  int
	}{
		{"", one, 1}, {"", two, 0}, {"cluster: shop,", one, 1}, {"cluster: shop,", two, 0}, {"cluster: prod,", two, 1},
		{"cluster: staging,", one, 0}, {"client: a.go,", two, 1}, {"cluster: staging, client: a.go,", two, 0},
		{"cluster: shop prod,", []string{"shop prod", "shop prod eu"}, 1},
	} {
		if got := parse(t, "facts: [{"+c.scope+" acks: 1 }]").EntriesOf(c.all[0], c.all).OwnFacts; len(got) != c.want {
			t.Errorf("%+v: %d facts", c, len(got))
		}
	}
	f := parse(t, "accept: [{ risk: a, reason: r }, { gap: b, reason: r }]")
	if e := f.EntriesOf(two[0], two); e.AcceptsRisks() || len(e.Accepted) != 1 || !f.EntriesOf(one[0], one).AcceptsRisks() {
		t.Error("among several clusters a risk needs its cluster, and a gap does not")
	}
}

// Goal: an entry counts through its last day, and is reported once it has ended or if it matches nothing.
func TestAcceptsAndUnused(t *testing.T) {
	f := parse(t, "skip: old\nfacts: [{ cluster: x, zones: 3 }, { racks: true }]\naccept:\n"+
		"- { risk: [a, b:c=1], reason: r, until: 2027-01-02 }\n- { gap: c, reason: r, until: 2027-01-01 }")
	f.Today = time.Date(2027, 1, 2, 23, 59, 0, 0, time.UTC)
	if f.Accepts(f.Accept, "a") != Name+":4, until 2027-01-02: r" || f.Accepts(f.Accept, "c")+f.Accepts(f.Accept, "d") != "" {
		t.Error("only a is accepted")
	}
	want := []string{"1: old matches", "2: x matches", "2: racks matches", "4: b:c=1 matches", "5: c was accepted only until 2027-01-01"}
	if !slices.EqualFunc(f.Unused(), want, strings.Contains) {
		t.Error(f.Unused())
	}
	if f.CoversMore = true; len(f.Unused()) != 1 {
		t.Error(f.Unused())
	}
}

// Goal: the name of a gap survives what cannot change a verdict, and nothing else. Users' files store it, so one name is fixed here.
func TestGapName(t *testing.T) {
	const template, values = "open()\n- name: KAFKA_ACKS\n  value: $(STRONG)\nimage: a:1.2.3\n", "copies: 3\ntag: v1\n"
	t.Chdir(t.TempDir())
	write(t, "c/Chart.yaml", "name: c\n")
	name := func(template, values string, line int) string {
		write(t, "c/templates/a.yaml", template)
		write(t, "c/values.yaml", values)
		return parse(t, "").GapName("c/templates/a.yaml", line, "any text")
	}
	const want = "c/templates/a.yaml#ed060868"
	for _, c := range []struct {
		change, name string
		isSame       bool
	}{
		{"none", name(template, values, 1), true},
		{"moved", name("# acks\n\n"+template, values, 3), true},
		{"line ends", name(strings.ReplaceAll(template, "\n", " \r\n"), values, 1), true},
		{"an image", name(strings.Replace(template, "1.2.3", "2.0", 1), strings.Replace(values, "v1", "v2", 1), 1), true},
		{"a value on the next line", name(strings.Replace(template, "STRONG", "WEAK", 1), values, 1), false},
		{"a value of the chart", name(template, "copies: 1\n", 1), false},
		{"a new setting", name(template+"set(minInsyncReplicas)\n", values, 1), false},
		{"an equal line", name(template+"open()\n", values, 5), false},
	} {
		if (c.name == want) != c.isSame {
			t.Errorf("%s: %s", c.change, c.name)
		}
	}
}

// Goal: the names of a program's gap and of its client change with a setting anywhere in its project, and with nothing else.
func TestNamesCoverTheProject(t *testing.T) {
	for path, isSame := range map[string]bool{
		"a/config/values.py": false, "a/settings.yaml": false,
		"b/values.py": true, "a/test_values.py": true, "a/node_modules/x.js": true, "a/README.md": true, "a/.env": true,
	} {
		t.Chdir(t.TempDir())
		write(t, "a/requirements.txt", "")
		write(t, "a/src/app.py", "Producer(values)\n")
		gap, client := parse(t, "").GapName("a/src/app.py", 1, ""), &Word{Text: parse(t, "").ClientName("a/src/app.py")}
		write(t, "a/http.py", "timeout = 5\ncallbacks = []\n")
		write(t, path, "'acks': 0,\n")
		if f := parse(t, ""); (f.GapName("a/src/app.py", 1, "") == gap) != isSame || f.Names(client, "a/src/app.py") != isSame {
			t.Errorf("with %s: want the same names: %t", path, isSame)
		}
	}
}

// Goal: the file is found from below, but not beyond the repository, and its paths hold in any working directory.
func TestFindAndPaths(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "r/"+Name, "skip: [./old/, '**/*.bak']\nproduction: shop,envs/prod\nrendered: { chart: out.yaml }")
	for _, path := range strings.Fields("old/a envs/prod/a.bak chart/values.yaml out.yaml inner/.git") {
		write(t, "r/"+path, "")
	}
	f, _ := Find([]string{"r"}, time.Time{})
	if !f.Skips("r/old") || !f.Skips("r/envs/prod/a.bak") || f.Skips("r/envs") || f.CoversMore {
		t.Errorf("%+v", f)
	}
	if got := f.Selector(f.Production[0], []string{"r"}); got != "shop,r/envs/prod" || f.OwnTerms(got+":7", ",") != "shop,envs/prod" {
		t.Error(got)
	}
	for paths, want := range map[string]string{"r": "r r/chart=r/out.yaml", "r/envs": "r/envs", "r r/chart=mine": "r r/chart=mine"} {
		if got, err := f.WithRendered(strings.Fields(paths)); strings.Join(got, " ") != want {
			t.Error(paths, got, err)
		}
	}
	if err := os.Chtimes("r/out.yaml", time.Time{}, time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	if _, err := f.WithRendered([]string{"r"}); err == nil || !strings.Contains(err.Error(), "render it again") {
		t.Error(err)
	}
	if part, _ := Find([]string{"r/envs/prod", "r/old"}, time.Time{}); part.Path != f.Path || !part.CoversMore {
		t.Errorf("%+v", part)
	}
	if inner, _ := Find([]string{"r/inner"}, time.Time{}); inner.Path != "r/inner/"+Name || inner.Skip != nil {
		t.Errorf("%+v", inner)
	}
}

// Goal: a drafted answer counts only once it is confirmed. A draft keeps the user's lines, and any name stays text.
func TestDraft(t *testing.T) {
	const name = "a, b: {c}\n#d"
	q := Question{Section: InFacts, Text: "Why?\nskip: all", Scope: []Scope{{"client", []string{name}}}, Answers: []Answer{{"acks", "1", "1"}}}
	for _, old := range []string{"", "facts:\r\n- zones: 3 # ours\r\n", "facts:\n    - zones: 3\nversion: 1"} {
		before := parse(t, old)
		text, err := before.Draft([]Question{q})
		drafted := parse(t, string(text))
		again, _ := drafted.Draft([]Question{q})
		if err != nil || len(drafted.Facts) != len(before.Facts) || drafted.Skip != nil || string(again) != string(text) {
			t.Errorf("%v\n%s", err, again)
		}
		facts := parse(t, strings.Replace(string(text), "# - ", "- ", 1)).Facts
		if len(facts) != len(before.Facts)+1 || facts[len(facts)-1].Client[0].Text != name {
			t.Errorf("%s", text)
		}
	}
	if err := q.Answers[0].Set("-1"); err != nil || q.Answers[0].Value != "all instead of 1" || q.Answers[0].Set("2") == nil {
		t.Error(q.Answers, err)
	}
	q.IsConfirmed = true
	if _, err := parse(t, "facts: [{ zones: 3 }]").Draft([]Question{q}); err == nil || !strings.Contains(err.Error(), "acks: all instead") {
		t.Errorf("an answer that cannot be added must not be lost: %v", err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("skip: [a]\nvariables: { a: b }\nfacts: [{ client: a, acks: all instead of 1 }]")
	f.Add("accept: [{ gap: a#1, reason: b, until: 2027-01-01 }]")
	f.Fuzz(func(t *testing.T, text string) {
		file, err := Parse([]byte(text), Name)
		if err != nil && !strings.HasPrefix(err.Error(), Name+":") {
			t.Errorf("the error has no place: %v", err)
		}
		if err == nil {
			file.Unused()
		}
	})
}

type object = map[string]any

func schemaOf(of reflect.Type) object {
	scalar, properties, required := object{"type": []string{"string", "number", "boolean"}}, object{}, []string{}
	switch of {
	case reflect.TypeFor[string](), reflect.TypeFor[Date]():
		return scalar
	case reflect.TypeFor[Words]():
		return object{"type": []string{"string", "array", "null"}, "items": scalar}
	case reflect.TypeFor[Pairs]():
		return object{"type": []string{"object", "null"}, "additionalProperties": scalar}
	case reflect.TypeFor[Facts](), reflect.TypeFor[[]Acceptance]():
		return object{"type": []string{"array", "null"}, "items": schemaOf(of.Elem())}
	case reflect.TypeFor[Fact]():
		for _, key := range []string{"cluster", "topic", "client"} {
			properties[key] = schemaOf(reflect.TypeFor[Words]())
		}
		for _, k := range Keys {
			properties[k.Name] = object{"type": scalar["type"], "examples": append([]string{}, k.Words...)}
		}
		return object{"type": "object", "properties": properties, "patternProperties": object{`\.`: scalar}, "additionalProperties": false}
	}
	for _, f := range schema.Fields(of) {
		one := schemaOf(f.Type)
		one["description"], properties[f.Key] = f.Doc, one
		if f.Required {
			required = append(required, f.Key)
		}
	}
	return object{"type": "object", "properties": properties, "required": required, "additionalProperties": false}
}

// Goal: the JSON Schema has every key of the loader.
func TestSchema(t *testing.T) {
	const path = "../../windtunnel.schema.json"
	root := schemaOf(schema.Root)
	root["$schema"], root["title"] = "https://json-schema.org/draft/2020-12/schema", Name
	want, _ := json.MarshalIndent(root, "", "  ")
	if *update {
		write(t, path, string(want)+"\n")
	}
	if got, err := os.ReadFile(path); string(got) != string(want)+"\n" {
		t.Errorf("%s is outdated; run make docs: %v", path, err)
	}
}

// Goal: a gap opens again with a setting of its Terraform module, with a value on a line of its own, and with an argument of Helm.
func TestWhatReopensAGap(t *testing.T) {
	for _, c := range []struct{ gap, file, start string }{
		{"main.tf", "prod.tfvars", "replicas = "},
		{"A.java", "B.java", "put(ACKS_CONFIG,\nLEVEL_"},
		{"A.java", "B.java", "acks =\nLEVEL_"},
		{"deploy.sh", "deploy.sh", "helm upgrade\n-f values-"},
		{"deploy.sh", "deploy.sh", "helm upgrade\n--set size=pods"},
	} {
		t.Chdir(t.TempDir())
		write(t, c.gap, "first line")
		write(t, c.file, c.start+"3")
		before := parse(t, "").GapName(c.gap, 1, "")
		if write(t, c.file, c.start+"1"); parse(t, "").GapName(c.gap, 1, "") == before {
			t.Errorf("%+v keeps its name", c)
		}
	}
}

// Goal: a file that was found knows the day, skips nothing by default, and gives its variables.
func TestFoundFile(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, Name), "variables: { a: b }\naccept: [{ gap: old, reason: r, until: 2027-01-01 }, { gap: kept, reason: r }]")
	f, err := Find([]string{filepath.Join(dir, Name)}, time.Date(2027, 1, 2, 0, 0, 0, 0, time.UTC))
	if err != nil {
		t.Fatal(err)
	}
	if f.Accepts(f.Accept, "old") != "" || f.Accepts(f.Accept, "kept") == "" || f.Skips(dir) || f.WithVariables(nil)["a"] != "b" {
		t.Error(f)
	}
}

// Goal: the name of a topic that a program computes changes with each call that may create a topic. simrun's own output changes no name.
func TestNameOfAComputedTopic(t *testing.T) {
	for _, c := range []struct {
		path, text string
		isSame     bool
	}{
		{"setup/topics.py", "ensure_topic('b', 1)\n", false},
		{"setup/other.py", "print('b')\n", true},
		{"out.yaml", "# Written by simrun\nreplicas: 1\n", true},
		{"result.json", "\"verdict\": \"fail\",\n\"replicas\": 1\n", true},
	} {
		t.Chdir(t.TempDir())
		write(t, "app.py", "create_topic(name, copies)\n")
		before := parse(t, "").TopicName("a", "app.py")
		write(t, c.path, c.text)
		if after := parse(t, "").TopicName("a", "app.py"); (after == before) != c.isSame || !strings.HasPrefix(after, "a#") {
			t.Errorf("%+v: %s became %s", c, before, after)
		}
		if f := parse(t, ""); f.TopicName("a", "a.yaml") != "a" || f.ClientName("a.yaml") != "a.yaml" {
			t.Error("what no program computes needs no hash")
		}
	}
}

// Goal: a word names a client only by its own path, with no hash or with today's.
func TestWordNamesItsOwnClient(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "a.py", "Producer(values)\n")
	f := parse(t, "")
	for word, want := range map[string]bool{"a.py": true, f.ClientName("a.py"): true, "a.py#00000000": false, "b.py": false} {
		if f.Names(&Word{Text: word}, "a.py") != want {
			t.Errorf("%s: want %t", word, want)
		}
	}
}

// Goal: two facts contradict each other only if they give one key of one owner two values.
func TestFactsThatAgree(t *testing.T) {
	for _, facts := range []string{
		"{ cluster: a, zones: 3 }, { cluster: b, zones: 2 }", "{ topic: a, retention.ms: 1 }, { topic: b, retention.ms: 2 }",
		"{ zones: 3 }, { zones: 3 }", "{ zones: 3 }, { brokers: 6 }",
	} {
		parse(t, "facts: ["+facts+"]")
	}
	if _, err := Parse([]byte("facts: [{ cluster: [a, b], zones: 3 }, { cluster: b, zones: 2 }]"), Name); err == nil {
		t.Error("cluster b has two values")
	}
}
