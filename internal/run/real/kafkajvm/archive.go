package kafkajvm

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/internal/run/real/usercache"
)

// Trainer returns the command that runs one node with some clients, and writes the names of their classes to a file. The node
// must listen on localhost:9092.
func (in *Installation) Trainer(node Formatting, classList string, options ...string) *exec.Cmd {
	flags := slices.Concat(lightFlags, []string{"-XX:DumpLoadedClassList=" + classList}, options)
	return exec.Command(in.java, in.arguments(flags, "Train", in.formatClass(), node.lines(), node.Config)...)
}

// ArchiveClasses returns the option with which a JVM takes Kafka's classes from an archive, in which they are already parsed and
// verified. Most of a node's start is that work. train returns the list of a Trainer; it is called only if the cache lacks the archive.
func (in *Installation) ArchiveClasses(ctx context.Context, train func() ([]byte, error)) (option string, err error) {
	// A JVM ignores the archive after any change of itself or of a jar, and would then make other system calls.
	var key []byte
	for _, name := range append([]string{in.java}, in.jars...) {
		info, err := os.Stat(name)
		if err != nil {
			return "", err
		}
		key = fmt.Appendln(key, name, info.Size(), info.ModTime().UnixNano())
	}
	entry, err := usercache.Find("kafka-classes", string(key), sources)
	const archive = "classes.jsa"
	option = "-XX:SharedArchiveFile=" + filepath.Join(entry.Dir, archive)
	if err != nil || entry.Built() {
		return option, err
	}
	classes, err := train()
	if err != nil {
		return "", err
	}
	list, err := os.CreateTemp("", "windtunnel-classes-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.Remove(list.Name()) }() // it is in the temporary directory
	_, err = list.Write(classes)
	if err := errors.Join(err, list.Close()); err != nil {
		return "", err
	}
	dump := []string{"-Xshare:dump", "-XX:SharedClassListFile=" + list.Name(), "-XX:SharedArchiveFile=" + archive, "-cp", pathList(in.jars)}
	return option, entry.Build(exec.CommandContext(ctx, in.java, slices.Concat([]string{"-Xmx1G"}, lightFlags, dump)...))
}
