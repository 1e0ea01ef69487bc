package cli

import (
	"bufio"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor"
)

// Goal: on a terminal only a value or y confirms an answer, and a wrong value is asked for again.
func TestInterview(t *testing.T) {
	for typed, want := range map[string]string{"y\n": "3", "many\n2\n": "2", "\n": "", "n\n": "", "": ""} {
		v := &interview{app: &App{Stdout: io.Discard}, lines: bufio.NewScanner(strings.NewReader(typed)), asked: map[string]bool{}}
		q := v.ask([]advisor.Question{{Answers: []advisor.Answer{{Key: "zones", Value: "3"}}}})[0]
		if q.IsConfirmed != (want != "") || q.IsConfirmed && q.Answers[0].Value != want {
			t.Errorf("%q: %+v", typed, q)
		}
	}
}

// Goal: import and size find the file by themselves, and each flag wins over it.
func TestFlagsWinOverTheFile(t *testing.T) {
	sample, err := os.ReadFile("../../../../examples/parcels/kafka.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"a.yaml":          strings.Replace(string(sample), "partitions: 3", "partitions: ${COUNT}", 1),
		"b.yaml":          strings.NewReplacer("parcels", "letters", "scans", "stamps").Replace(string(sample)),
		"old.properties":  "bootstrap.servers=kafka:9092\nacks=0\n",
		".windtunnel.yml": "production: parcels\nskip: old.*\nvariables: { COUNT: 17 }\nfacts: [{ cluster: parcels, zones: 2 }]",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ command, has, lacks string }{
		{"import .", "partitions: 17", "old.properties"},
		{"import .", ".windtunnel.yml:4 says that zones is 2", "stamps"},
		{"import . --var COUNT=19", "partitions: 19", "partitions: 17"},
		{"import . --cluster letters", "stamps", "says that zones"},
		{"import b.yaml", "stamps", "says that zones"},
		{"import . --no-config", "choose one", "partitions"},
		{"size . --write 1MB/s --estimate", "lose their majority with one zone", "letters"},
	} {
		var out strings.Builder
		(&App{Stdout: &out, Stderr: &out}).Main(strings.Fields(c.command))
		if !strings.Contains(out.String(), c.has) || strings.Contains(out.String(), c.lacks) {
			t.Errorf("%+v:\n%s", c, &out)
		}
	}
}
