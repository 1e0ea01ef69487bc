// Package kafkajvm runs Apache Kafka's own code: it finds the jars, builds the command
// lines of brokers, controllers and the driver of the Java clients (Driver.java; see package
// clientdriver). It knows nothing of scenarios, faults or checkers.
package kafkajvm

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/windtunnel/windtunnel/internal/run/real/usercache"
)

//go:embed Driver.java Format.java FormatByMain.java SimulatedStore.java Train.java pom.xml
var sources embed.FS

// Installation is a JDK and the jars of one release of Apache Kafka.
type Installation struct {
	Version string // for example 4.4.0
	Release string // for example 4.4

	java    string
	jars    []string
	classes string // the directory of the compiled Java files of this package
}

// patches are the latest patch releases on Maven Central. After a change, run make kafka-sums.
var patches = map[string]string{
	"3.6": "3.6.2", "3.7": "3.7.2", "3.8": "3.8.1", "3.9": "3.9.2", "4.0": "4.0.2", "4.1": "4.1.2", "4.2": "4.2.2", "4.3": "4.3.2", "4.4": "4.4.0",
}

const oldestRelease = "3.6"

// Open returns the Kafka in home, which is an unpacked release or a directory of jars. The compiled driver is kept in the
// user's cache directory.
func Open(ctx context.Context, home string, progress func(string)) (*Installation, error) {
	jars, err := jarsIn(home)
	if err != nil {
		return nil, err
	}
	in := &Installation{jars: jars}
	if err := in.readVersion(); err != nil {
		return nil, fmt.Errorf("--kafka-home %s: %w", home, err)
	}
	return in, in.compile(ctx, progress)
}

// Fetch returns the latest patch of a release such as 3.9, which Maven fetches on first use.
func Fetch(ctx context.Context, release string, progress func(string)) (*Installation, error) {
	in := &Installation{Version: patches[release], Release: release}
	if in.Version == "" {
		return nil, fmt.Errorf("simrun cannot fetch Kafka %s", release)
	}
	var err error
	in.jars, err = mavenRequest{version: in.Version}.fetchJars(ctx, progress)
	if err != nil {
		return nil, err
	}
	return in, in.compile(ctx, progress)
}

// AddJars puts plugins on the class path.
func (in *Installation) AddJars(jars ...string) { in.jars = append(in.jars, jars...) }

// Before reports whether the release is older than another, such as 3.9.
func (in *Installation) Before(release string) bool { return in.Release < release }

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

var brokerJar = regexp.MustCompile(`^kafka_2\.\d+-((\d+\.\d+)\.\d+.*)\.jar$`)

// readVersion reads the release from the name of the broker's jar.
func (in *Installation) readVersion() error {
	for _, jar := range in.jars {
		m := brokerJar.FindStringSubmatch(filepath.Base(jar))
		if m == nil {
			continue
		}
		in.Version, in.Release = m[1], m[2]
		if in.Before(oldestRelease) {
			return fmt.Errorf("this is Kafka %s, and simrun needs %s or later", in.Version, oldestRelease)
		}
		return nil
	}
	return errors.New("there is no kafka_2.13-VERSION.jar in it or in its libs directory; name the directory of an unpacked binary release of Kafka")
}

// compile finds the JDK, and compiles the driver unless the cache has it.
func (in *Installation) compile(ctx context.Context, progress func(string)) (err error) {
	if in.java, err = jdkTool("java"); err != nil {
		return err
	}
	entry, err := usercache.Find("kafka-driver", in.Version, sources)
	in.classes = entry.Dir
	if err != nil || entry.Built() {
		return err
	}
	javac, err := jdkTool("javac")
	if err != nil {
		return err
	}
	progress("compiling the Java driver")
	err = entry.Build(exec.CommandContext(ctx, javac, "--release", "17", "-proc:none", "-nowarn", "-cp", pathList(in.jars), "-d", ".",
		"Driver.java", "SimulatedStore.java", "Train.java", in.formatClass()+".java"))
	if err != nil {
		return fmt.Errorf("compile the Java driver for Kafka %s, which needs a JDK 17 or later: %w", in.Version, err)
	}
	return nil
}

func (in *Installation) formatClass() string {
	if in.Before("3.9") {
		return "FormatByMain"
	}
	return "Format"
}

// CheckJDK returns an error unless there is a JDK. A runtime alone cannot compile the driver.
func CheckJDK() error {
	_, err := jdkTool("javac")
	return err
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
		return "", fmt.Errorf("the brokers and Java clients of Kafka need a JDK 17 or later, and %s is neither in JAVA_HOME nor on the "+
			"PATH; install a JDK and Maven, for example with apt install default-jdk-headless maven, or brew install openjdk maven", name)
	}
	return path, nil
}

func pathList(paths []string) string { return strings.Join(paths, string(os.PathListSeparator)) }
