//go:build jvm

package main

import (
	"bytes"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/procfs"
)

// jvmsBelow returns the JVMs that a process has started, also through other processes.
func jvmsBelow(pid int) (jvms []procfs.Proc) {
	all, _ := procfs.AllProcs()
	for _, p := range all {
		if stat, err := p.Stat(); err == nil && stat.PPID == pid {
			below := jvmsBelow(p.PID)
			if jvms = append(jvms, below...); stat.Comm == "java" && len(below) == 0 {
				jvms = append(jvms, p)
			}
		}
	}
	return jvms
}

func hasEnded(p procfs.Proc) bool {
	stat, err := p.Stat()
	return err != nil || stat.State == "Z"
}

// Goal: Ctrl-C ends a check while its JVMs run, and leaves neither a process nor a file.
func TestInterruptedCheckOnKafka(t *testing.T) {
	dir := t.TempDir()
	var output bytes.Buffer
	cmd := exec.CommandContext(t.Context(), binary, "check", "../../examples/shop", "--against", "kafka", "--drill", "broker-crash")
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "TMPDIR="+dir), &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	var jvms []procfs.Proc
	for poll := time.Tick(time.Second); len(jvms) < 4; jvms = jvmsBelow(cmd.Process.Pid) {
		select {
		case <-poll:
		case err := <-ended:
			t.Fatalf("%v before the cluster ran\n%s", err, &output)
		}
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil || <-ended == nil {
		t.Fatalf("the check was not interrupted: %v", err)
	}
	jvms = slices.DeleteFunc(jvms, hasEnded)
	if files, _ := os.ReadDir(dir); len(jvms) > 0 || len(files) > 0 || bytes.Contains(output.Bytes(), []byte("Confirmed")) {
		t.Errorf("%d processes and the files %v are left", len(jvms), files)
	}
	if bytes.Contains(output.Bytes(), []byte("has failed")) {
		t.Error("an interrupted run counts as failed")
	}
	t.Log(&output)
}
