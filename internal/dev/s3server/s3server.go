// Package s3server runs SeaweedFS as a real S3 service for tests and trials. All of its ports are on loopback, and its telemetry is off.
package s3server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// The only bucket, and the only keys. The keys cannot create a bucket.
const (
	Bucket    = "segments"
	AccessKey = "windtunnel"
	SecretKey = "windtunnel-secret"
)

const (
	identities = `{"identities": [{"name": "broker", "actions": ["Read", "Write", "List"],
		"credentials": [{"accessKey": "` + AccessKey + `", "secretKey": "` + SecretKey + `"}]}]}`
	startTime = 2 * time.Minute
	pollPause = 200 * time.Millisecond
)

// Server keeps its ports and its objects when it is killed and started again.
type Server struct {
	dir    string
	ports  map[string]*loopback.Port // by flag
	cmd    *exec.Cmd
	exited chan struct{}
}

// New prepares a server that keeps its files in an existing directory.
func New(dir string) (*Server, error) {
	s := &Server{dir: dir, ports: map[string]*loopback.Port{}}
	if err := os.WriteFile(filepath.Join(dir, "identities.json"), []byte(identities), 0o600); err != nil {
		return nil, err
	}
	for _, part := range []string{"master", "volume", "filer", "s3"} {
		for _, flag := range []string{part + ".port", part + ".port.grpc"} {
			port, err := loopback.Reserve()
			if err != nil {
				s.Close()
				return nil, err
			}
			s.ports[flag] = port
		}
	}
	return s, nil
}

// Endpoint is the URL of the S3 service.
func (s *Server) Endpoint() string { return "http://" + s.ports["s3.port"].Addr.String() }

// Properties returns the settings with which brokerd uses the server, as name=value.
func (s *Server) Properties() []string {
	const store = "windtunnel.object.store"
	return []string{
		store + "=s3://" + Bucket + "/brokerd", store + ".endpoint=" + s.Endpoint(), store + ".region=us-east-1",
		store + ".access.key=" + AccessKey, store + ".secret.key=" + SecretKey,
	}
}

// Start runs the program weed from the PATH, and waits until the bucket takes objects.
func (s *Server) Start(ctx context.Context) error {
	log, err := os.Create(filepath.Join(s.dir, "log"))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // the process has its own descriptor
	cmd := s.command()
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start SeaweedFS, which make s3-server installs: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	s.cmd, s.exited = cmd, make(chan struct{})
	go func() {
		_ = cmd.Wait() // the usual end is SIGKILL
		cancel()
		close(s.exited)
	}()
	for wait.Sleep(ctx, pollPause) {
		if err = s.probe(ctx); err == nil {
			return nil
		}
	}
	const shownBytes = 2000
	text, _ := os.ReadFile(log.Name()) // it only adds to the message
	return fmt.Errorf("wait for SeaweedFS: %w\n%s", errors.Join(err, ctx.Err()), text[max(0, len(text)-shownBytes):])
}

func (s *Server) command() *exec.Cmd {
	cmd := exec.Command("weed", "-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
		"-master.peers=none", "-master.electionTimeout=1s", "-master.volumeSizeLimitMB=1024", "-volume.max=100",
		"-filer.localSocket=filer.sock", "-s3", "-s3.config=identities.json", "-s3.localSocket=s3.sock", "-s3.port.iceberg=0")
	for flag, port := range s.ports {
		cmd.Args = append(cmd.Args, fmt.Sprintf("-%s=%d", flag, port.Addr.Port))
	}
	cmd.Dir, cmd.Env = s.dir, []string{"HOME=."} // without the user's own settings and AWS keys
	return cmd
}

// probe checks the S3 port, and writes a file through the filer, which creates the bucket.
func (s *Server) probe(ctx context.Context) error {
	if err := request(ctx, http.MethodGet, s.Endpoint()+"/status"); err != nil {
		return err
	}
	return request(ctx, http.MethodPut, fmt.Sprintf("http://%s/buckets/%s/ready", s.ports["filer.port"].Addr, Bucket))
}

func request(ctx context.Context, method, url string) error {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader("ready"))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s %s: %s", method, url, response.Status)
	}
	return errors.Join(err, response.Body.Close())
}

// Kill sends SIGKILL, and waits for the process to end.
func (s *Server) Kill() {
	if s.cmd != nil {
		_ = s.cmd.Process.Kill() // it may have ended already
		<-s.exited
	}
}

// Close kills the server and frees its ports.
func (s *Server) Close() {
	s.Kill()
	for flag, port := range s.ports {
		if part, ok := strings.CutSuffix(flag, ".port.grpc"); ok { // no flag moves this Unix socket, and older releases have none
			_ = os.Remove(fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", part, port.Addr.Port))
		}
		port.Release()
	}
}
