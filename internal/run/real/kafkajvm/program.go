package kafkajvm

import (
	"context"
	"fmt"
	"io/fs"
	"os/exec"
	"slices"

	"github.com/windtunnel/windtunnel/internal/run/real/usercache"
)

// WithClasses compiles the Java files of a directory, and returns an installation that has their classes on its class path.
func (in *Installation) WithClasses(ctx context.Context, dir fs.FS) (*Installation, error) {
	entry, err := usercache.Find("kafka-classes", in.Version, dir)
	if err != nil {
		return nil, err
	}
	if !entry.Built() {
		javac, err := jdkTool("javac")
		if err != nil {
			return nil, err
		}
		files, _ := fs.Glob(dir, "*.java") // the pattern is valid
		args := append([]string{"--release", "17", "-proc:none", "-cp", pathList(in.jars), "-d", "."}, files...)
		if err := entry.Build(exec.CommandContext(ctx, javac, args...)); err != nil {
			return nil, fmt.Errorf("compile %v for Kafka %s: %w", files, in.Version, err)
		}
	}
	extended := *in
	extended.jars = append(slices.Clip(in.jars), entry.Dir)
	return &extended, nil
}

// Program returns the command that runs a main class with the compilers and the collector of a broker. options override those flags.
func (in *Installation) Program(mainClass string, options ...string) *exec.Cmd {
	return exec.Command(in.java, in.arguments(slices.Concat(serverFlags, options), mainClass)...)
}
