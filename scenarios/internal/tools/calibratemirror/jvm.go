package main

import (
	"bufio"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/scenarios/internal/real/kafkajvm"
)

// jvm is the process of a broker or a worker.
type jvm struct {
	process *os.Process
	exited  chan struct{}
}

// startJVM appends the command's output to a file, and passes each line to onLine.
func startJVM(cmd *exec.Cmd, logPath string, onLine func(string)) (*jvm, error) {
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
	j := &jvm{process: cmd.Process, exited: make(chan struct{})}
	go func() {
		defer close(j.exited)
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

func (j *jvm) running() bool {
	select {
	case <-j.exited:
		return false
	default:
		return true
	}
}

// kill sends SIGKILL and waits for the process to end.
func (j *jvm) kill() {
	_ = j.process.Kill() // it may have ended already
	<-j.exited
}

func writeProperties(path string, properties map[string]string) error {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		text.WriteString(kafkajvm.EscapeProperty(name+"="+properties[name]) + "\n")
	}
	return os.WriteFile(path, []byte(text.String()), 0o644)
}
