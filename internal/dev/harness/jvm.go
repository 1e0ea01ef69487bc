package harness

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// JVM is the process of a broker or of another program of Kafka.
type JVM struct {
	Process *os.Process
	LogPath string
	Exited  chan struct{} // closed when the process has ended
}

// StartJVM appends the command's output to a file, and passes each line to onLine.
func StartJVM(cmd *exec.Cmd, logPath string, onLine func(string)) (*JVM, error) {
	log, err := os.OpenFile(logPath, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	output, err := cmd.StdoutPipe()
	if err == nil {
		cmd.Stderr = cmd.Stdout
		err = cmd.Start()
	}
	if err != nil {
		_ = log.Close() // nothing was written
		return nil, fmt.Errorf("start a JVM: %w", err)
	}
	j := &JVM{Process: cmd.Process, LogPath: logPath, Exited: make(chan struct{})}
	go func() {
		defer close(j.Exited)
		for lines := bufio.NewReader(output); ; {
			line, err := lines.ReadString('\n')
			onLine(line)
			_, _ = log.WriteString(line) // the log only helps with debugging
			if err != nil {
				break
			}
		}
		_ = log.Close()
		_ = cmd.Wait() // the usual end is SIGKILL
	}()
	return j, nil
}

// Running reports whether the process lives.
func (j *JVM) Running() bool {
	select {
	case <-j.Exited:
		return false
	default:
		return true
	}
}

// Kill sends SIGKILL and waits for the process to end.
func (j *JVM) Kill() {
	_ = j.Process.Kill() // it may have ended already
	<-j.Exited
}

const (
	// AwaitMax bounds every wait for a JVM, and awaitStep is the pause between two attempts.
	AwaitMax  = 3 * time.Minute
	awaitStep = 200 * time.Millisecond
)

// Await repeats an attempt until it succeeds. It gives up when the JVM has exited.
func (j *JVM) Await(ctx context.Context, goal string, attempt func() error) error {
	deadline := time.Now().Add(AwaitMax)
	for {
		err := attempt()
		if err == nil {
			return nil
		}
		if !j.Running() {
			log, _ := os.ReadFile(j.LogPath) // it only adds to the message
			return fmt.Errorf("%s: the JVM has exited: %s", goal, kafkajvm.LastError(string(log)))
		}
		if time.Now().After(deadline) || !wait.Sleep(ctx, awaitStep) {
			return fmt.Errorf("%s: %w", goal, err)
		}
	}
}

// WriteProperties writes the configuration file of a JVM.
func WriteProperties(path string, properties map[string]string) error {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		text.WriteString(kafkajvm.EscapeProperty(name+"="+properties[name]) + "\n")
	}
	return os.WriteFile(path, []byte(text.String()), 0o644)
}
