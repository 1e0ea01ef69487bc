package kafkajvm

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

var (
	// lightFlags save processor time, because all JVMs of a cluster share one machine.
	lightFlags = []string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"}
	// serverFlags choose the compilers and the collector that kafka-server-start.sh does.
	serverFlags = []string{"-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:-UsePerfData"}
	// logFlags send INFO lines to the console: a release logs with Log4j, Maven's jars with slf4j-simple.
	logFlags = []string{"-Dlog4j2.level=INFO", "-Dorg.slf4j.simpleLogger.showDateTime=true",
		"-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS", "-Dorg.slf4j.simpleLogger.showShortLogName=true"}
)

func (in *Installation) arguments(flags []string, mainAndArgs ...string) []string {
	return slices.Concat(flags, logFlags, []string{"-cp", pathList(append(slices.Clip(in.jars), in.classes))}, mainAndArgs)
}

// Node returns the command that runs a broker or controller. A restart takes Kafka's own
// JVM flags, because the time that it takes is part of what a run measures. options override those flags.
func (in *Installation) Node(config string, restart bool, options ...string) *exec.Cmd {
	flags := lightFlags
	if restart {
		flags = serverFlags
	}
	heap := strings.Fields(cmp.Or(os.Getenv("KAFKA_HEAP_OPTS"), "-Xmx1G"))
	return exec.Command(in.java, in.arguments(slices.Concat(heap, flags, options), "kafka.Kafka", config)...)
}

// Driver returns the command that runs Java clients. debug adds their debug log.
func (in *Installation) Driver(debug bool) *exec.Cmd {
	args := in.arguments(append([]string{"-XX:+ExitOnOutOfMemoryError"}, lightFlags...), "Driver")
	if debug { // the later of two values counts
		args = slices.Insert(args, len(args)-1, "-Dlog4j2.level=DEBUG", "-Dorg.slf4j.simpleLogger.defaultLogLevel=debug")
	}
	return exec.Command(in.java, args...)
}

// Format formats the log directory of each configuration file. Kafka checks the
// properties as it does so.
func (in *Installation) Format(ctx context.Context, clusterID string, configs []string) error {
	var nodes []Formatting
	for _, config := range configs {
		nodes = append(nodes, Formatting{ClusterID: clusterID, Config: config})
	}
	out, err := exec.CommandContext(ctx, in.java, in.Formatter(nodes).Args[1:]...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("format the log directories of Kafka %s: %w\n%s", in.Version, err, LastError(string(out)))
	}
	return nil
}

// Formatting is the work of kafka-storage format for one node.
type Formatting struct {
	ClusterID, Config string
	Arguments         []string // further ones, such as --feature
}

func (f Formatting) lines() string {
	return strings.Join(append([]string{"format", "-t", f.ClusterID, "-c", f.Config}, f.Arguments...), "\n")
}

// Formatter returns the command that formats the log directories of some nodes. options override the flags of its JVM.
func (in *Installation) Formatter(nodes []Formatting, options ...string) *exec.Cmd {
	mainAndArgs := []string{in.formatClass()}
	for _, n := range nodes {
		mainAndArgs = append(mainAndArgs, n.lines())
	}
	return exec.Command(in.java, in.arguments(slices.Concat(lightFlags, options), mainAndArgs...)...)
}

var errorLine = regexp.MustCompile(`(?m)^(\S.*)?(Exception|Error)\b.*$`)

// LastError picks the line of a JVM's output that a person needs: the last that names an
// exception, or else the last of all.
func LastError(output string) string {
	if lines := errorLine.FindAllString(output, -1); len(lines) > 0 {
		return lines[len(lines)-1]
	}
	output = strings.TrimSpace(output)
	return output[strings.LastIndexByte(output, '\n')+1:]
}

// EscapeProperty escapes a line of a properties file, which Kafka reads as ISO 8859-1.
func EscapeProperty(line string) string {
	var b strings.Builder
	for _, unit := range utf16.Encode([]rune(line)) {
		if unit < ' ' || unit > '~' || unit == '\\' {
			b.WriteString(`\u` + strconv.FormatInt(0x10000+int64(unit), 16)[1:])
		} else {
			b.WriteByte(byte(unit))
		}
	}
	return b.String()
}
