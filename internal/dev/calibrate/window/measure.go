//go:build linux

package window

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

const (
	// The follower is timed for timedBytes, after it has copied warmUpBytes of a finished backlog.
	backlogBytes, warmUpBytes, timedBytes = 24e6, 1e6, 8e6
	pollEvery                             = 10 * time.Millisecond
)

// pair is a leader and a follower with the link between them.
type pair struct {
	leader      *harness.Broker
	followerDir string
	link        *link
}

// measure stores a run for each of some paths with one MTU. A connection keeps the size of its packets, so each MTU needs new brokers.
func measure(ctx context.Context, kafka *kafkajvm.Installation, l *link, s setup, paths []path) error {
	kernel, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		return err
	}
	linux, _, _ := strings.Cut(strings.TrimSpace(string(kernel)), "-")
	dir, err := os.MkdirTemp("", "calibratewindow")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // it is temporary
	options := harness.BrokerOptions{RemoteHost: remoteHost, Properties: map[string]string{
		"inter.broker.listener.name":          "REMOTE",
		"replica.socket.receive.buffer.bytes": strconv.Itoa(s.receiveBytes),
	}}
	brokers := pair{followerDir: filepath.Join(dir, "follower"), link: l}
	if brokers.leader, err = harness.StartBroker(ctx, kafka, filepath.Join(dir, "leader"), options); err != nil {
		return err
	}
	defer brokers.leader.Close()
	follower, err := brokers.leader.StartFollower(ctx, kafka, brokers.followerDir, options)
	if err != nil {
		return err
	}
	defer follower.Close()
	for _, p := range paths {
		run := storedRun{Setup: s.name, path: p, Kafka: kafka.Version, Linux: linux, Machine: harness.Processor()}
		failure := brokers.copyBacklog(ctx, &run)
		if failure != nil {
			run.Error = strings.ReplaceAll(failure.Error(), dir, "")
		}
		harness.Progress(fmt.Sprintf("%s, %+v: %d bytes a second; %s", s.name, p, run.BytesPerSecond, run.Socket))
		if err := errors.Join(failure, record.Append(run)); err != nil {
			return err
		}
	}
	return nil
}

// copyBacklog times the follower of a new topic. It then deletes the topic, so that the next run has the connection to itself.
func (b pair) copyBacklog(ctx context.Context, run *storedRun) (err error) {
	ctx, cancel := context.WithTimeout(ctx, harness.AwaitMax)
	defer cancel()
	topic := fmt.Sprintf("events-%d-%d", run.MTU, run.RoundTripMillis)
	if err := errors.Join(b.link.setPath(ctx, run.path), b.leader.CreateFollowedTopic(ctx, topic, 1), b.fill(ctx, topic)); err != nil {
		return err
	}
	if run.BytesPerSecond, err = timeGrowth(ctx, filepath.Join(b.followerDir, topic+"-0", "00000000000000000000.log")); err != nil {
		return err
	}
	if run.Socket, err = b.describeSocket(ctx); err != nil {
		return err
	}
	_, err = b.leader.Admin.DeleteTopic(ctx, topic)
	return err
}

func (b pair) fill(ctx context.Context, topic string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(b.leader.Plain), kgo.DefaultProduceTopic(topic), kgo.ProducerBatchMaxBytes(batchBytes),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	if err != nil {
		return err
	}
	defer client.Close()
	value, outcome := make([]byte, recordBytes), kgo.AbortingFirstErrPromise(client)
	for range int(backlogBytes / recordBytes) {
		client.Produce(ctx, &kgo.Record{Value: value}, outcome.Promise())
	}
	return outcome.Err()
}

// timeGrowth returns the bytes a second by which a segment grows, from one append to a later one.
func timeGrowth(ctx context.Context, segment string) (int64, error) {
	from := awaitSize(ctx, segment, awaitSize(ctx, segment, 0)+warmUpBytes)
	start := time.Now()
	to := awaitSize(ctx, segment, from+timedBytes)
	if ctx.Err() != nil {
		return 0, fmt.Errorf("wait for the follower's log to grow: %w", ctx.Err())
	}
	return int64(float64(to-from) / time.Since(start).Seconds()), nil
}

// awaitSize returns the size of a file once it has so many bytes, or 0 when the context ends.
func awaitSize(ctx context.Context, file string, bytes int64) int64 {
	for wait.Sleep(ctx, pollEvery) {
		if info, err := os.Stat(file); err == nil && info.Size() >= bytes {
			return info.Size()
		}
	}
	return 0
}

var socketFigure = regexp.MustCompile(`\b(rtt|mss|snd_wnd|retrans|rwnd_limited|sndbuf_limited):\S+`)

func (b pair) describeSocket(ctx context.Context) (string, error) {
	port := strings.TrimPrefix(b.leader.Remote, remoteHost)
	output, err := exec.CommandContext(ctx, "ss", "-Htin", "state", "established", "sport", "=", port, "dst", remoteHost).Output()
	return strings.Join(socketFigure.FindAllString(string(output), -1), " "), err
}
