package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

// pagePorts are the ports that the pages give to their servers.
var pagePorts = []string{"9092", "9093", "9644", "8080"}

var buildServers = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "build", "-o", filepath.Dir(binary), "../brokerd", "../brokerctl").CombinedOutput()
})

// prepareServers puts brokerd and brokerctl on the page's PATH, and chooses the page's ports.
func (s *pageShell) prepareServers(t *testing.T) {
	t.Helper()
	for _, tool := range []string{"openssl", "curl"} {
		if _, err := exec.LookPath(tool); err != nil && os.Getenv("CI") == "" {
			t.Skipf("%s is missing; .ci/install installs it", tool)
		}
	}
	if out, err := buildServers(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, stated := range pagePorts {
		port, err := loopback.Reserve()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(port.Release)
		s.ports = append(s.ports, ":"+stated, fmt.Sprint(":", port.Addr.Port))
	}
	s.ports = append(s.ports, "brokerd --dev 2>", "brokerd --dev --listen localhost"+s.ports[1]+" 2>")
	s.exported = append(s.exported, "BROKERCTL_BROKERS=localhost"+s.ports[1], "XDG_CONFIG_HOME="+t.TempDir())
}

func (s *pageShell) withFreePorts(text string) string {
	return strings.NewReplacer(s.ports...).Replace(text)
}

// startServer runs a command until the end of the page. A server that exits early ends the page, whose next line would wait for ever.
func (s *pageShell) startServer(t *testing.T, line string) {
	t.Helper()
	const shutdownMax = 30 * time.Second
	cmd := s.command(t, "exec "+line)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = shutdownMax
	var output strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		if err := cmd.Wait(); s.ctx.Err() == nil {
			t.Errorf("%s has ended: %v\n%s", line, err, &output)
			s.stop()
		}
	})
	t.Cleanup(running.Wait)
}
