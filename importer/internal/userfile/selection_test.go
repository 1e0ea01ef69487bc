package userfile_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
)

func writeTree(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		if os.MkdirAll(filepath.Dir(name), 0o700) != nil || os.WriteFile(name, []byte(text), 0o600) != nil {
			t.Fatal("cannot write", name)
		}
	}
}

// Goal: a term of --cluster chooses its own file, and the same environment's values in other charts.
func TestChosenFiles(t *testing.T) {
	writeTree(t, map[string]string{"a/Chart.yaml": "", "b/Chart.yaml": ""})
	for _, c := range []struct {
		term, file string
		want       bool
	}{
		{"./x/prod.tfvars", "x/prod.tfvars", true}, {"a/values-prod.yaml", "b/values-prod.yaml", true}, {"", ".", false},
		{"a/values-prod.yaml", "a/values-test.yaml", false}, {"a/values.yaml", "b/values.yaml", false},
		{"a/values-prod.yaml", "x/values-prod.yaml", false}, {"x/values-prod.yaml", "a/values-prod.yaml", false},
	} {
		r := userfile.NewSet(nil, userfile.Options{Cluster: c.term})
		got := r.IsChosen(userfile.File{Name: c.file})
		if _, isTermUsed := r.OverlayTerms[c.term]; got != c.want || isTermUsed != c.want {
			t.Errorf("%+v: chosen %t, term used %t", c, got, isTermUsed)
		}
	}
}

// Goal: the name of a package below src/main makes a file neither a sample nor documentation.
func TestPackageIsNoSample(t *testing.T) {
	t.Chdir(t.TempDir())
	for path, want := range map[string]bool{
		"shop/src/main/java/org/example/App.java": false, "src/main/kotlin/acme/doc/App.kt": false,
		"examples/src/main/java/App.java": true, "src/examples/App.java": true, "main/docs/App.java": true,
		"a/main/docs/App.java": true, "src/a/docs/App.java": true, "examples/src": true,
	} {
		r := userfile.NewSet([]string{"."}, userfile.Options{})
		if got := r.SampleDirectoryOf(path) != "" || r.IsInDocs(path); got != want {
			t.Errorf("%s is left out: %t", path, got)
		}
	}
}

// Goal: a directory gives every file that can concern Kafka, and no other. Each file that must be read has "yes" in its path.
func TestFilesOfADirectory(t *testing.T) {
	const setting = "kafka acks=1"
	files := map[string]string{
		"yes/Kustomization": "", "yes/kafka.yaml": "a: b", "yes/wide.yaml": "\xff\xfea\x00", "yes/t.yaml": "a: {{ .Values.a }}",
		"yes/big-endian.yaml": "\x00a", "yes/app.py": setting, "page/report.html": "", "page/yes.yaml": setting,
		"data/check.json": "", "data/yes.yaml": setting, "a.yaml": "a: b", "b.py": "kafka", "app_test.go": setting, "a.md": setting,
		"README.md.gotmpl": setting, "yes/values.gotmpl": setting,
		"check/report.html": "", "check/check.json": setting, "run/report.html": "", "run/result.json": setting,
	}
	writeTree(t, files)
	files["yes/link.yaml"] = ""
	if os.Symlink("../a.md", "yes/link.yaml") != nil || os.Symlink("yes", "directory.yaml") != nil {
		t.Skip("no symbolic links")
	}
	r := userfile.NewSet(nil, userfile.Options{})
	if _, err := r.LoadAll([]string{"."}); err != nil || len(r.List) > 0 {
		t.Fatal(err, r.List)
	}
	for name := range files {
		if _, isRead := r.Loaded[userfile.Absolute(name)]; isRead != strings.Contains(name, "yes") {
			t.Errorf("%s: read %t", name, isRead)
		}
	}
	narrowed, err := userfile.NewSet(nil, userfile.Options{Directories: map[string]bool{"page": true}}).LoadAll([]string{"."})
	if err != nil || len(narrowed) != 1 {
		t.Errorf("one directory: %v %v", narrowed, err)
	}
}

// Goal: a large file of data is read only for a word that is Kafka's own.
func TestLargeFiles(t *testing.T) {
	padding := strings.Repeat(" ", 1<<20)
	for word, want := range map[string]bool{"kafka": true, "topic": true, "aws_msk": true, "services": false} {
		if userfile.MayMatter("a.json", []byte(word+padding)) != want {
			t.Errorf("%s: want %t", word, want)
		}
	}
}

// Goal: an unread file is a gap with the reach of its settings, unless it only describes them or they are another system's.
func TestGapsOfUnreadFiles(t *testing.T) {
	const setting, none = "kafka min.insync.replicas: 2\n", "[]"
	ofCluster := fmt.Sprint([]fact.Reach{fact.OfCluster})
	for _, c := range []struct {
		file userfile.File
		want string
	}{
		{userfile.File{Name: "a.txt", Text: setting, Found: true}, ofCluster},
		{userfile.File{Name: "NOTES.txt", Text: setting, Found: true}, none},
		{userfile.File{Name: "Chart.yaml", Text: setting, Found: true}, none},
		{userfile.File{Name: "NOTES.txt", Text: setting}, ofCluster},
		{userfile.File{Name: "a.tpl", Text: setting + "- pattern: a", Found: true}, none},
		{userfile.File{Name: "a.tpl", Text: setting + "- pattern: a\nkind: Kafka", Found: true}, ofCluster},
		{userfile.File{Name: "a.tpl", Text: setting + "apiVersion: v1\nduration: 1h", Found: true}, ofCluster},
		{userfile.File{Name: "kafka.sh", Text: "CASSANDRA_REPLICATION_FACTOR=1", Found: true}, none},
		{userfile.File{Name: "a.sh", Text: "LOKI_KAFKA_MIN_INSYNC_REPLICAS=1", Found: true}, ofCluster},
		{userfile.File{Name: "a.txt", Text: "Set connector.class first.", Found: true}, none},
	} {
		r := userfile.NewSet(nil, userfile.Options{})
		r.NameUnread(c.file)
		var reaches []fact.Reach
		for _, gap := range r.Gaps() {
			reaches = append(reaches, gap.Reach)
		}
		if got := fmt.Sprint(reaches); got != c.want {
			t.Errorf("%+v: got %s, want %s", c.file, got, c.want)
		}
	}
}

// Goal: a word of another format does not take a file from its own reader.
func TestLookalikes(t *testing.T) {
	for name, isMistaken := range map[string]bool{
		"properties as Ansible":  userfile.IsAnsible(userfile.File{Name: "a.properties", Text: "# ansible_managed"}),
		"a manifest as Ansible":  userfile.IsAnsible(userfile.File{Name: "a.yaml", Text: "# ansible_managed\napiVersion: v1"}),
		"prose as Strimzi":       userfile.HasStrimziKind("Kafka is a kind of log"),
		"a placeholder as Helm":  userfile.IsTemplate(userfile.File{Name: "a.yaml", Text: "a: {{ b }}"}),
		"a template as plain":    !userfile.IsTemplate(userfile.File{Name: "templates/a.yaml", Text: "a: {{ b }}"}),
		"Helm's values as plain": !userfile.IsTemplate(userfile.File{Name: "a.yaml", Text: "a: {{ .Values.b }}"}),
		"a topic as plain":       !userfile.IsTemplate(userfile.File{Name: "a.yaml", Text: "kind: KafkaTopic\na: {{ b }}"}),
	} {
		if isMistaken {
			t.Error(name)
		}
	}
}
