package main

import (
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// Goal: a node ends with the terminal that it was started in, and does not keep its port
// and its directory from the next one. Method: a terminal of our own, which closes.
func TestEndsWithItsTerminal(t *testing.T) {
	t.Parallel()
	ours, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(ours.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	if err := unix.IoctlSetPointerInt(int(ours.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	its, err := os.OpenFile("/dev/pts/"+strconv.Itoa(number), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	cmd := command(t, "--dev", "--data", t.TempDir(), "--listen", "localhost:0")
	cmd.Stdin = its
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	p := start(t, cmd)
	_ = its.Close() // the node has its own
	p.signal(syscall.SIGHUP)
	p.awaitLog("reloaded the settings")
	if err := ours.Close(); err != nil {
		t.Fatal(err)
	}
	p.awaitEnd()
	if status := cmd.ProcessState.ExitCode(); status != 0 || !strings.Contains(p.log.String(), "shut down cleanly") {
		t.Errorf("exit status %d", status)
	}
}
