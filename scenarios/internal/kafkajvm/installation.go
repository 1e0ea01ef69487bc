// Package kafkajvm runs Apache Kafka's own code: it finds the jars, builds the command
// lines of brokers and controllers, and drives the Java clients through a small program
// of ours (Driver.java). It knows nothing of scenarios, faults or checkers.
package kafkajvm

import (
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

//go:embed Driver.java Format.java pom.xml
var sources embed.FS

// Installation is a JDK and the jars of one release of Apache Kafka.
type Installation struct {
	Version string // for example 4.4.0

	java    string
	jars    []string
	classes string // the directory of the compiled Driver and Format
}

// majorMin is the oldest supported release. The driver needs ConsumerRecords.nextOffsets (KIP-1094).
const majorMin = 4

// Find returns the Kafka in home, which is an unpacked release or a directory of jars.
// With an empty home, Maven fetches the release that the conformance tests use. The class
// path and the compiled driver are kept in the user's cache directory.
func Find(ctx context.Context, home string, progress func(string)) (*Installation, error) {
	in := &Installation{}
	var err error
	if home != "" {
		in.jars, err = jarsIn(home)
	} else {
		in.jars, err = jarsFromMaven(ctx, progress)
	}
	if err != nil {
		return nil, err
	}
	if in.Version, err = versionOf(in.jars); err != nil {
		return nil, fmt.Errorf("--kafka-home %s: %w", home, err)
	}
	if in.java, err = jdkTool("java"); err != nil {
		return nil, err
	}
	if in.classes, err = in.compile(ctx, progress); err != nil {
		return nil, err
	}
	return in, nil
}

func jarsIn(home string) (jars []string, err error) {
	dir, err := filepath.Abs(home)
	if err != nil {
		return nil, fmt.Errorf("--kafka-home: %w", err)
	}
	entries, err := os.ReadDir(filepath.Join(dir, "libs"))
	if err == nil {
		dir = filepath.Join(dir, "libs")
	} else if entries, err = os.ReadDir(dir); err != nil {
		return nil, fmt.Errorf("--kafka-home: %w; name the directory of an unpacked Kafka release", err)
	}
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), ".jar") {
			jars = append(jars, filepath.Join(dir, entry.Name()))
		}
	}
	return jars, nil
}

var brokerJar = regexp.MustCompile(`^kafka_2\.\d+-((\d+)\.\d+\.\d+.*)\.jar$`)

// versionOf reads the release from the name of the broker's jar.
func versionOf(jars []string) (string, error) {
	for _, jar := range jars {
		m := brokerJar.FindStringSubmatch(filepath.Base(jar))
		if m == nil {
			continue
		}
		if major, _ := strconv.Atoi(m[2]); major < majorMin {
			return "", fmt.Errorf("this is Kafka %s, and simrun needs %d.0 or later", m[1], majorMin)
		}
		return m[1], nil
	}
	return "", errors.New("there is no kafka_2.13-VERSION.jar in it or in its libs directory; name the directory of an unpacked binary release of Kafka")
}

func jarsFromMaven(ctx context.Context, progress func(string)) ([]string, error) {
	dir, err := cacheEntry("jars", "")
	if err != nil {
		return nil, err
	}
	listed := func() []string {
		text, _ := os.ReadFile(filepath.Join(dir, "classpath")) // no file is no jars
		return filepath.SplitList(strings.TrimSpace(string(text)))
	}
	if jars := listed(); len(jars) > 0 && !slices.ContainsFunc(jars, missing) {
		return jars, nil
	}
	maven, err := exec.LookPath("mvn")
	if err != nil {
		return nil, errors.New("--against kafka needs Apache Kafka: name an unpacked release with --kafka-home DIR, or install Maven (mvn) so that simrun can fetch one")
	}
	progress("fetching Apache Kafka with Maven")
	if err := os.RemoveAll(dir); err != nil {
		return nil, fmt.Errorf("remove an outdated class path: %w", err)
	}
	err = build(dir, func(work string) *exec.Cmd {
		return exec.CommandContext(ctx, maven, "-q", "-B", "dependency:build-classpath", "-Dmdep.outputFile="+filepath.Join(work, "classpath"))
	})
	if err != nil {
		return nil, fmt.Errorf("fetch Apache Kafka with Maven (or name an unpacked release with --kafka-home DIR): %w", err)
	}
	return listed(), nil
}

func (in *Installation) compile(ctx context.Context, progress func(string)) (string, error) {
	dir, err := cacheEntry("driver", in.Version)
	if err != nil || !missing(dir) {
		return dir, err
	}
	javac, err := jdkTool("javac")
	if err != nil {
		return "", err
	}
	progress("compiling the Java driver")
	err = build(dir, func(work string) *exec.Cmd {
		return exec.CommandContext(ctx, javac, "--release", "17", "-proc:none", "-nowarn", "-cp", pathList(in.jars), "-d", work, "Driver.java", "Format.java")
	})
	if err != nil {
		return "", fmt.Errorf("compile the Java driver for Kafka %s, which needs a JDK 17 or later: %w", in.Version, err)
	}
	return dir, nil
}

// jdkTool looks in JAVA_HOME and then on the PATH, as Kafka's scripts do.
func jdkTool(name string) (string, error) {
	if home := os.Getenv("JAVA_HOME"); home != "" {
		if path, err := exec.LookPath(filepath.Join(home, "bin", name)); err == nil {
			return filepath.Abs(path)
		}
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("--against kafka needs a JDK 17 or later, and %s is neither in JAVA_HOME nor on the PATH", name)
	}
	return path, nil
}

// cacheEntry names a directory that depends on the embedded sources and on key.
func cacheEntry(kind, key string) (string, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find a cache directory for the Java driver: %w", err)
	}
	entries, _ := sources.ReadDir(".") // embedded at build time
	sum := []byte(key)
	for _, entry := range entries {
		text, _ := sources.ReadFile(entry.Name())
		sum = append(sum, text...)
	}
	hash := sha256.Sum256(sum)
	return filepath.Join(root, "windtunnel", fmt.Sprintf("kafka-%s-%x", kind, hash[:8])), nil
}

// build runs a command among the embedded sources and renames its directory to dir, so
// that a concurrent run never sees half of the result.
func build(dir string, command func(work string) *exec.Cmd) error {
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	work, err := os.MkdirTemp(filepath.Dir(dir), "building-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }() // after the rename there is nothing to remove
	if err := os.CopyFS(work, sources); err != nil {
		return err
	}
	cmd := command(work)
	cmd.Dir = work
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, bytes.TrimSpace(out))
	}
	if err := os.Rename(work, dir); err != nil && missing(dir) { // otherwise another run was faster
		return err
	}
	return nil
}

func missing(path string) bool {
	_, err := os.Stat(path)
	return err != nil
}

func pathList(paths []string) string { return strings.Join(paths, string(os.PathListSeparator)) }
