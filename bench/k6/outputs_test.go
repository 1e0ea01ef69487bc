package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const scriptWithSecrets = `import { Writer } from "k6/x/kafka";
const writer = new Writer({ brokers: __ENV.K6_BROKERS.split(","), topic: "orders" });
export default function () {
  throw new Error("no login at https://me:MADE-UP-URL@registry.invalid with " + __ENV.REGISTRY_PASSWORD);
}
`

// Goal: a report has no secret that a script's error quotes, and neither a report nor a log replaces a user's file.
func TestOutputsAreSafe(t *testing.T) {
	t.Parallel()
	address, dir := broker(t), t.TempDir()
	script, report := filepath.Join(dir, "load.js"), filepath.Join(dir, "report")
	if err := os.WriteFile(script, []byte(scriptWithSecrets), 0o644); err != nil {
		t.Fatal(err)
	}
	out, _ := run(t, address, script, "KAFKA_REPORT_DIR="+report, "REGISTRY_PASSWORD=MADE-UP-VARIABLE")
	files, _ := filepath.Glob(filepath.Join(report, "*"))
	var all strings.Builder
	for _, file := range files {
		text, _ := os.ReadFile(file)
		all.Write(text)
	}
	if strings.Contains(all.String(), "MADE-UP") || !strings.Contains(all.String(), "registry.invalid with HIDDEN") {
		t.Errorf("the report has a secret, or lacks the script's error:\n%s", out)
	}
	for variable, name := range map[string]string{"KAFKA_REPORT_DIR": "summary.txt", "KAFKA_HLOG_DIR": "end-to-end.hlog"} {
		own := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(own, []byte("mine"), 0o644); err != nil {
			t.Fatal(err)
		}
		out, err := run(t, address, script, variable+"="+filepath.Dir(own))
		if text, _ := os.ReadFile(own); err == nil || !strings.Contains(out, variable+" would replace "+own) || string(text) != "mine" {
			t.Errorf("%s: got %v, and the file has %q:\n%s", variable, err, text, out)
		}
	}
}
