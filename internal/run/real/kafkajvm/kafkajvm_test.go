package kafkajvm

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
)

// Goal: a wrong installation is refused with the cure. make against-kafka runs the real one.

func TestWrongHome(t *testing.T) {
	for file, want := range map[string]string{
		"libs/kafka_2.13-3.5.2.jar":   "this is Kafka 3.5.2, and simrun needs 3.6 or later",
		"kafka-clients-4.4.0.jar":     "there is no kafka_2.13-VERSION.jar",
		"core/src/main/scala/x.scala": "unpacked binary release",
	} {
		home := t.TempDir()
		path := filepath.Join(home, file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, nil, 0o644)); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(t.Context(), home, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with %s: %v, want %q", file, err, want)
		}
	}
}

func TestReleaseIsThatOfTheConformanceTests(t *testing.T) {
	pom, err := os.ReadFile("../../../../conformance/jvm/pom.xml")
	if want := "<kafka.version>" + patches[new(config.Release).String()] + "<"; err != nil || !strings.Contains(string(pom), want) {
		t.Errorf("conformance/jvm/pom.xml lacks %s (%v)", want, err)
	}
}

func TestEveryReleaseHasAPatch(t *testing.T) {
	for minor := range 20 {
		var release config.Release
		if name := fmt.Sprintf("%d.%d", 3+minor/10, minor%10); (release.Parse(name) == nil) != strings.HasPrefix(patches[name], name+".") {
			t.Errorf("release %s has the patch %q", name, patches[name])
		}
	}
}

func TestEscapeProperty(t *testing.T) {
	if got, want := EscapeProperty("log.dirs=C:\\é 😀\n"), "log.dirs=C:"+strings.ReplaceAll("/u005c/u00e9 /ud83d/ude00/u000a", "/", `\`); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
