// Package promtest runs a real Prometheus on loopback, and records its responses so that tests can replay them without one.
package promtest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// Server is a running Prometheus.
type Server struct {
	URL     string
	process *exec.Cmd
	port    *loopback.Port
}

// Start runs the program that PROMETHEUS names, or else prometheus, with the text of a configuration. Its files go into dir.
func Start(ctx context.Context, dir, config string) (*Server, error) {
	program, err := exec.LookPath(cmp.Or(os.Getenv("PROMETHEUS"), "prometheus"))
	if err != nil {
		return nil, fmt.Errorf("%w; install Prometheus 2.33 or later, and put it on the PATH or into PROMETHEUS", err)
	}
	file := filepath.Join(dir, "prometheus.yaml")
	if err := os.WriteFile(file, []byte(config), 0o644); err != nil {
		return nil, err
	}
	s := &Server{}
	if s.port, err = loopback.Reserve(); err != nil {
		return nil, err
	}
	s.URL = "http://" + s.port.Addr.String()
	s.process = exec.Command(program, "--config.file", file, "--web.listen-address", s.port.Addr.String(),
		"--storage.tsdb.path", filepath.Join(dir, "tsdb"), "--storage.tsdb.min-block-duration", "90d", "--storage.tsdb.retention.time", "50y",
		"--web.enable-remote-write-receiver", "--log.level", "error")
	s.process.Stderr = os.Stderr
	if err := s.process.Start(); err != nil {
		s.port.Release()
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for wait.Sleep(ctx, 100*time.Millisecond) {
		if response, err := http.Get(s.URL + "/-/ready"); err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK {
			return s, nil
		}
	}
	s.Close()
	return nil, fmt.Errorf("wait for Prometheus: %w", ctx.Err())
}

// Close kills the server.
func (s *Server) Close() {
	_ = s.process.Process.Kill() // it may have ended already
	_ = s.process.Wait()
	s.port.Release()
}
