package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Every secret in testdata/secrets and in writingCommands begins with MADE-UP. A shard has its scenario in base64 too.
var (
	plantedSecret = regexp.MustCompile(`.{0,80}MADE-UP.{0,20}`)
	base64Text    = regexp.MustCompile(`"[A-Za-z0-9+/]{100,}=*"`)
)

// checkSecrets looks for a secret in what a command has printed, in its output and in the cache.
func checkSecrets(t *testing.T, w workspace, dir, printed string) {
	files := filesIn(t, dir)
	maps.Copy(files, filesIn(t, filepath.Join(w.base, "cache")))
	// A program's own lines pass through to the terminal as they are.
	files["the terminal"] = regexp.MustCompile(`(?m)^the program .*`).ReplaceAllString(printed, "")
	for name, text := range files {
		if found := plantedSecret.FindString(unpacked(text)); found != "" {
			t.Errorf("%s has %q", name, found)
		}
	}
}

// unpacked returns a file together with what it has in a compressed or encoded form.
func unpacked(text string) string {
	var all bytes.Buffer
	if packed, err := gzip.NewReader(strings.NewReader(text)); err == nil {
		_, _ = io.Copy(&all, packed)
	}
	for _, quoted := range base64Text.FindAllString(text, -1) {
		decoded, _ := base64.StdEncoding.DecodeString(strings.Trim(quoted, `"`))
		all.Write(decoded)
	}
	return text + all.String()
}

// Goal: a report without its secrets replays with the same trace.
func TestReportWithoutSecretsReplays(t *testing.T) {
	w := newWorkspace(t, writingCommands["replay"])
	status, stdout, stderr := w.run(w.newDir(), "replay ../in/report")
	if status != 0 || !strings.Contains(stdout, "identical to the report") {
		t.Errorf("exit status %d:\n%s%s", status, stdout, stderr)
	}
}

// Goal: neither an error nor a command that only prints repeats a secret.
func TestMessagesHideSecrets(t *testing.T) {
	w := newWorkspace(t, "")
	for call, wantStatus := range map[string]int{
		"validate ../in/orders.yaml SET": 0,
		"k6 ../in/orders.yaml SET":       0,
		"show smoke SET":                 0,
		"../in/mistakes.yaml":            2,
		"../in/orders.yaml SET --set workload.producers.0.key.pasword=MADE-UP-TYPO":                       2,
		"../in/orders.yaml --set workload.producers.9.config={sasl.jaas.config:MADE-UP-FLOW}":             2,
		"../in/orders.yaml --sasl-password=MADE-UP-FLAG":                                                  2,
		"exec --from orders --to b --dependency postgres://app:MADE-UP-URL@localhost -- sh":               2,
		"exec --from http://app:MADE-UP-URL@example.invalid/ --to b -- sh":                                2,
		"check ../in/orders.yaml --prometheus http://me:MADE-UP-URL@127.0.0.1:9 --var A=MADE-UP-VARIABLE": 2,
	} {
		status, stdout, stderr := w.run(w.newDir(), call)
		if status != wantStatus || plantedSecret.MatchString(stdout+stderr) {
			t.Errorf("%s: exit status %d:\n%s%s", call, status, stdout, stderr)
		}
	}
}
