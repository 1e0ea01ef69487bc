package process

import (
	"io"
	"os"
	"os/exec"
	"testing"
	"time"
)

const tiedTo = "WINDTUNNEL_TIED" // set in the process that is killed

// TestNobodyIsLeft kills a process that has started another one. Both have the same pipe,
// which is at its end when both are gone.
func TestNobodyIsLeft(t *testing.T) {
	if os.Getenv(tiedTo) != "" {
		child := exec.Command("sleep", "60")
		child.Stdout = os.Stdout
		tie(child)
		if err := child.Start(); err != nil {
			t.Fatal(err)
		}
		_, _ = os.Stdout.WriteString("!")
		_ = child.Wait()
		return
	}
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = read.Close() }()
	parent := exec.Command(os.Args[0], "-test.run", "^TestNobodyIsLeft$")
	parent.Env, parent.Stdout = append(os.Environ(), tiedTo+"=1"), write
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	_ = write.Close()
	if err := read.SetReadDeadline(time.Now().Add(30 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(read, make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	if err := parent.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = parent.Wait()
	if _, err := io.ReadAll(read); err != nil {
		t.Errorf("the other process lives on: %v", err)
	}
}
