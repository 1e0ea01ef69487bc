//go:build unix

package kafkajvm

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/run/real/usercache"
)

var update = flag.Bool("update", false, "write jars.sha256 again; needs a JDK and Maven")

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// namedRequests returns every release that a scenario can name, and what the tools in tools/calibrate fetch.
func namedRequests() []mavenRequest {
	requests := []mavenRequest{{"4.2.0", "mirror"}, {"4.4.0", "streams"}, {"4.4.0", "tiered"}}
	for _, version := range patches {
		requests = append(requests, mavenRequest{version: version})
	}
	return requests
}

// Goal: a new release or patch brings its sums.
func TestEveryReleaseHasSums(t *testing.T) {
	if *update {
		writeSums(t)
	}
	for _, r := range namedRequests() {
		if !strings.Contains(jarSums, "  kafka_2.13-"+r.version+".jar\n") {
			t.Errorf("jars.sha256 lacks Kafka %s; run make kafka-sums", r.version)
		}
	}
}

// writeSums downloads into an empty repository, so that no jar of this machine decides a sum.
func writeSums(t *testing.T) {
	t.Setenv("MAVEN_OPTS", os.Getenv("MAVEN_OPTS")+" -Dmaven.repo.local="+t.TempDir())
	var lines []string
	for _, r := range namedRequests() {
		entry, err := usercache.Find("kafka-jars", "", sources)
		check(t, err)
		entry.Dir = filepath.Join(t.TempDir(), "entry")
		check(t, r.runMaven(t.Context(), entry, func(text string) { t.Log(text) }))
		for _, jar := range classPathIn(entry) {
			line, err := sumLineOf(jar)
			check(t, err)
			lines = append(lines, line)
		}
	}
	slices.SortFunc(lines, func(a, b string) int { return cmp.Compare(strings.Fields(a)[1], strings.Fields(b)[1]) })
	jarSums = strings.Join(slices.Compact(lines), "")
	check(t, os.WriteFile("jars.sha256", []byte(jarSums), 0o644))
}

// fakeTools is a PATH whose mvn, java and javac only log their calls. mvn lists the jars of their directory.
type fakeTools struct {
	t   *testing.T
	dir string
}

const publishedJar = "kafka_2.13-4.4.0.jar"

func newFakeTools(t *testing.T) fakeTools {
	f := fakeTools{t, t.TempDir()}
	const logCall = "#!/bin/sh\necho \"${0##*/} $*\" >>\"$PATH/calls\"\n"
	f.write("java", logCall)
	f.write("javac", logCall)
	f.write("mvn", logCall+`set -- "$PATH"/*.jar; IFS=:; echo "$*" >classpath`)
	f.write(publishedJar, "abc")
	for name, value := range map[string]string{"PATH": f.dir, "HOME": f.dir, "XDG_CACHE_HOME": f.dir, "JAVA_HOME": ""} {
		t.Setenv(name, value)
	}
	embedded := jarSums
	t.Cleanup(func() { jarSums = embedded })
	jarSums = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  " + publishedJar + "\n" // of "abc", in FIPS 180
	return f
}

func (f fakeTools) write(name, text string) {
	check(f.t, os.WriteFile(filepath.Join(f.dir, name), []byte(text), 0o755))
}

// fetch also returns the calls that it has caused.
func (f fakeTools) fetch() (calls string, err error) {
	f.write("calls", "")
	_, err = Fetch(f.t.Context(), "4.4", func(string) {})
	text, readErr := os.ReadFile(filepath.Join(f.dir, "calls"))
	check(f.t, readErr)
	return string(text), err
}

// Goal: Maven runs once, with strict checksums and a pinned plugin. A jar that is damaged later is refused all the same.
func TestJarsAreCheckedOnEveryUse(t *testing.T) {
	f := newFakeTools(t)
	calls, err := f.fetch()
	if err != nil || !strings.Contains(calls, "--strict-checksums org.apache.maven.plugins:maven-dependency-plugin:3.") {
		t.Fatalf("the first use: %v\n%s", err, calls)
	}
	if calls, err := f.fetch(); err != nil || calls != "" {
		t.Errorf("the second use: %v\n%s", err, calls)
	}
	f.write(publishedJar, "abd")
	if _, err := f.fetch(); err == nil || !strings.Contains(err.Error(), filepath.Join(f.dir, publishedJar)+" is damaged") {
		t.Errorf("after the damage: %v", err)
	}
}

// Goal: a wrong jar from Maven reaches neither the compiler nor the cache.
func TestWrongJarIsNotCached(t *testing.T) {
	for name, c := range map[string]struct{ jar, text, want string }{
		"a changed byte": {publishedJar, "abd", "is damaged"},
		"an empty jar":   {publishedJar, "", "is damaged"},
		"another jar":    {"other-" + publishedJar, "abc", "is no jar of that release"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeTools(t)
			f.write(c.jar, c.text)
			for range 2 {
				calls, err := f.fetch()
				if err == nil || !strings.Contains(err.Error(), c.want) {
					t.Errorf("got %v, want %q", err, c.want)
				}
				if !strings.HasPrefix(calls, "mvn ") || strings.Count(calls, "\n") != 1 {
					t.Errorf("want only a call of mvn, got:\n%s", calls)
				}
			}
		})
	}
}
