package kafkajvm

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/run/real/usercache"
)

// classPathGoal names its version, because Maven would otherwise choose the plugin's release.
const classPathGoal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath"

// jarSums has a line in the format of sha256sum for each jar that simrun may run. make kafka-sums writes the file.
//
//go:embed jars.sha256
var jarSums string

// mavenRequest is a version of Kafka, and optionally a profile of pom.xml.
type mavenRequest struct{ version, profile string }

// fetchJars returns the class path of a request. It checks the jars on every call, because they lie in Maven's own repository, where
// other programs can change them.
func (r mavenRequest) fetchJars(ctx context.Context, progress func(string)) ([]string, error) {
	entry, err := usercache.Find("kafka-jars", r.version+" "+r.profile, sources)
	if err != nil {
		return nil, err
	}
	jars := classPathIn(entry)
	if len(jars) == 0 || slices.ContainsFunc(jars, missing) {
		if err := r.runMaven(ctx, entry, progress); err != nil {
			return nil, err
		}
		jars = classPathIn(entry)
	}
	if err := checkJars(jars); err != nil {
		return nil, errors.Join(fmt.Errorf("simrun does not run Apache Kafka %s: %w", r.version, err), os.RemoveAll(entry.Dir))
	}
	return jars, nil
}

func classPathIn(entry usercache.Entry) []string {
	text, _ := os.ReadFile(filepath.Join(entry.Dir, "classpath")) // no file is no jars
	return filepath.SplitList(strings.TrimSpace(string(text)))
}

// runMaven downloads the jars, and writes their class path into the entry.
func (r mavenRequest) runMaven(ctx context.Context, entry usercache.Entry, progress func(string)) error {
	if err := CheckJDK(); err != nil { // Maven needs it too
		return err
	}
	maven, err := exec.LookPath("mvn")
	if err != nil {
		return fmt.Errorf("this run needs Apache Kafka %s: install Maven (mvn) so that simrun can fetch it, "+
			"or name an unpacked release with --against kafka --kafka-home DIR", r.version)
	}
	progress("fetching Apache Kafka " + r.version + " with Maven")
	if err := os.RemoveAll(entry.Dir); err != nil {
		return fmt.Errorf("remove an outdated class path: %w", err)
	}
	// Without --strict-checksums, Maven 3 only warns of a damaged download, and keeps it (MNG-5728).
	args := []string{"-q", "-B", "--strict-checksums", classPathGoal, "-Dkafka.version=" + r.version, "-Dmdep.outputFile=classpath"}
	if r.profile != "" {
		args = append(args, "-P"+r.profile)
	}
	if err := entry.Build(exec.CommandContext(ctx, maven, args...)); err != nil {
		return fmt.Errorf("fetch Apache Kafka %s with Maven (or name an unpacked release with --kafka-home DIR): %w", r.version, err)
	}
	return nil
}

// checkJars refuses a class path unless jarSums has each of its jars, with the jar's present contents.
func checkJars(jars []string) error {
	if len(jars) == 0 {
		return errors.New("the class path from Maven is empty; name an unpacked release with --kafka-home DIR")
	}
	for _, jar := range jars {
		if !strings.Contains(jarSums, "  "+filepath.Base(jar)+"\n") {
			return fmt.Errorf("%s is no jar of that release. Check the repositories in Maven's settings, "+
				"or name an unpacked release with --kafka-home DIR", jar)
		}
		line, err := sumLineOf(jar)
		if err != nil {
			return err
		}
		if !strings.Contains(jarSums, line) {
			return fmt.Errorf("%s is damaged: its SHA-256 sum is not that of the published jar. Delete the file, "+
				"so that Maven fetches it again. If the error stays, check the mirrors in Maven's settings", jar)
		}
	}
	return nil
}

// sumLineOf returns the line that sha256sum prints for a jar in the current directory.
func sumLineOf(jar string) (string, error) {
	file, err := os.Open(jar)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }() // it was only read
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", err
	}
	return fmt.Sprintf("%x  %s\n", hash.Sum(nil), filepath.Base(jar)), nil
}

func missing(path string) bool {
	_, err := os.Stat(path)
	return err != nil
}
