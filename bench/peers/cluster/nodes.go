//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/system/wait"
)

const (
	clusterID = "4L6g3nShT-eMCtK--X86sw"
	// readyTimeMax bounds the wait for a cluster or a topic, pollEvery is the pause between two checks.
	readyTimeMax = 10 * time.Minute
	pollEvery    = 100 * time.Millisecond
	logTailBytes = 2000
)

// system is a build of brokerd, or Apache Kafka.
type system struct {
	name      string
	brokerd   string // the program
	classpath string // of Kafka
}

// java runs a class with the heap and the collector that kafka-server-start.sh chooses.
func (s system) java(args ...string) *exec.Cmd {
	return exec.Command("java", append([]string{"-Xms1g", "-Xmx1g", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
		"-XX:InitiatingHeapOccupancyPercent=35", "-XX:+ExplicitGCInvokesConcurrent", "-XX:MaxInlineLevel=15",
		"-Djava.awt.headless=true", "-cp", s.classpath}, args...)...)
}

// cluster is a system's nodes, each a broker and a controller.
type cluster struct {
	system
	nodes  []*node
	seeds  []string
	filled []string // topics
}

type node struct {
	properties string // the file
	admin      string // brokerd's address for profiles
	cmd        *exec.Cmd
	exited     chan struct{}
}

// newCluster configures nodes and formats Kafka's directories. Both systems get the same
// properties: their defaults, but for two delays that would only lengthen the benchmark, and
// for the time to register, which three JVMs that start together on two cores can exceed.
func newCluster(s system, dir string, size int) (*cluster, error) {
	addresses, err := freeAddresses(3 * size)
	if err != nil {
		return nil, err
	}
	c := &cluster{system: s, seeds: addresses[:size]}
	var voters []string
	for i := range size {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addresses[size+i]))
	}
	for i := range size {
		base := filepath.Join(dir, fmt.Sprintf("%s-%d-of-%d", s.name, i+1, size))
		n := &node{properties: base + ".properties", admin: addresses[2*size+i]}
		text := fmt.Sprintf(`process.roles=broker,controller
node.id=%d
controller.quorum.voters=%s
listeners=PLAINTEXT://%s,CONTROLLER://%s
controller.listener.names=CONTROLLER
log.dirs=%s
offsets.topic.replication.factor=%d
group.initial.rebalance.delay.ms=0
log.segment.delete.delay.ms=100
initial.broker.registration.timeout.ms=600000
`, i+1, strings.Join(voters, ","), addresses[i], addresses[size+i], base, size)
		if err := os.WriteFile(n.properties, []byte(text), 0o644); err != nil {
			return nil, err
		}
		if s.classpath != "" {
			if out, err := s.java("kafka.tools.StorageTool", "format", "-t", clusterID, "-c", n.properties).CombinedOutput(); err != nil {
				return nil, fmt.Errorf("format a directory for Kafka: %w\n%s", err, out)
			}
		}
		c.nodes = append(c.nodes, n)
	}
	return c, nil
}

func freeAddresses(n int) (addresses []string, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer func() { _ = l.Close() }() // open until all are chosen, so that they differ
		addresses = append(addresses, l.Addr().String())
	}
	return addresses, nil
}

// start starts the nodes and waits until all are registered.
func (c *cluster) start(ctx context.Context) error {
	for _, n := range c.nodes {
		cmd := c.java("kafka.Kafka", n.properties)
		if c.classpath == "" {
			cmd = exec.Command(c.brokerd, "--config", n.properties, "--cluster-id", clusterID, "--override", "windtunnel.admin.listener="+n.admin,
				"--override", "windtunnel.admin.profiles.enable=true")
		}
		log, err := os.Create(n.properties + ".log")
		if err != nil {
			return err
		}
		cmd.Stdout, cmd.Stderr = log, log
		if err := errors.Join(cmd.Start(), log.Close()); err != nil {
			return fmt.Errorf("start %s: %w", c.name, err)
		}
		exited := make(chan struct{})
		n.cmd, n.exited = cmd, exited
		go func() {
			_ = cmd.Wait() // await reports an early exit
			close(exited)
		}()
	}
	return c.await(ctx, func(ctx context.Context, admin *kadm.Client) error {
		brokers, err := admin.ListBrokers(ctx)
		if err == nil && len(brokers) < len(c.nodes) {
			err = fmt.Errorf("%d brokers are registered", len(brokers))
		}
		return err
	})
}

// await repeats a check until it succeeds, each time with a client that has cached nothing.
func (c *cluster) await(ctx context.Context, check func(context.Context, *kadm.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeMax)
	defer cancel()
	for {
		client, err := c.client(kgo.RequestRetries(0))
		if err != nil {
			return err
		}
		err = check(ctx, kadm.NewClient(client))
		if client.Close(); err == nil {
			return nil
		}
		wait.Sleep(ctx, pollEvery)
		if failure := errors.Join(c.checkRunning(), ctx.Err()); failure != nil {
			return fmt.Errorf("wait for %s: %w; last: %w", c.name, failure, err)
		}
	}
}

func (c *cluster) checkRunning() error {
	for _, n := range c.nodes {
		select {
		case <-n.exited:
			log, err := os.ReadFile(n.properties + ".log")
			return errors.Join(err, fmt.Errorf("a node has exited; its log has\n%s", failureIn(log)))
		default:
		}
	}
	return nil
}

// failureIn returns a log's last error, or its end. Kafka logs pages of shutdown after the cause.
func failureIn(log []byte) []byte {
	from := bytes.LastIndex(log, []byte(" ERROR "))
	if from < 0 {
		from = max(0, len(log)-logTailBytes)
	}
	return log[from:min(len(log), from+logTailBytes)]
}

func (c *cluster) client(more ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(more, kgo.SeedBrokers(c.seeds...), kgo.ProducerBatchCompression(kgo.NoCompression()))...)
}

// stop signals all nodes and waits until they have exited.
func (c *cluster) stop(signal syscall.Signal) {
	for _, n := range c.nodes {
		if n.cmd != nil {
			_ = n.cmd.Process.Signal(signal) // it may have exited
		}
	}
	for _, n := range c.nodes {
		if n.cmd != nil {
			<-n.exited
		}
	}
}

// usage is what a cluster's processes have used.
type usage struct {
	cpuSeconds       float64 // of all nodes, user and system
	rssMiB           float64 // of the largest node
	calls, bytesRead uint64  // of read and write system calls, on files and sockets
}

func (c *cluster) usage() (u usage, err error) {
	for _, n := range c.nodes {
		proc, err := procfs.NewProc(n.cmd.Process.Pid)
		if err != nil {
			return u, errors.Join(err, c.checkRunning())
		}
		stat, err := proc.Stat()
		if err != nil {
			return u, err
		}
		counters, err := proc.IO()
		if err != nil {
			return u, err
		}
		u.calls, u.bytesRead = u.calls+counters.SyscR+counters.SyscW, u.bytesRead+counters.RChar
		u.cpuSeconds += stat.CPUTime()
		u.rssMiB = max(u.rssMiB, float64(stat.ResidentMemory())/(1<<20))
	}
	return u, nil
}
