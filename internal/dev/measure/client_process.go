package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/clientdriver"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

// The libraries that are measured.
const (
	java       = "java"
	librdkafka = "librdkafka"
)

// clientCommand is a line to programs/Clients.java or programs/clients.py. Each is answered by "reply " and a clientReply.
//
//	produce  starts a producer, which sends Burst records of Bytes, Rate times a second
//	consume  starts a consumer of all partitions at their ends
//	stop     closes all clients
//	latency  returns the publish latency since the last such command (Java only)
//	echo     returns a port on which one connection gets its bytes back (Java only)
type clientCommand struct {
	Verb       string `json:"verb"`
	Broker     string `json:"broker"`
	Topic      string `json:"topic"`
	Partitions int    `json:"partitions"`
	Rate       int    `json:"rate"`
	Burst      int    `json:"burst"`
	Bytes      int    `json:"bytes"`
	Linger     int64  `json:"linger"` // in milliseconds
	// Keyed gives each record a random key (Java only). Otherwise the records of a burst go to the partitions in turn.
	Keyed bool `json:"keyed"`
}

type clientReply struct {
	Port    int           `json:"port"`
	Records int64         `json:"records"`
	P50     time.Duration `json:"p50"`
	P99     time.Duration `json:"p99"`
}

// clientProcess runs the clients of one library.
type clientProcess struct {
	*harness.JVM
	input   io.Writer
	replies chan string
}

func (b *bench) startClientProcess(ctx context.Context, library string) (*clientProcess, error) {
	cmd, err := b.clientProgram(ctx, library)
	if err != nil {
		return nil, err
	}
	c := &clientProcess{replies: make(chan string, 1)}
	if c.input, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	c.JVM, err = harness.StartJVM(cmd, filepath.Join(b.dir, library+".log"), func(line string) {
		if reply, found := strings.CutPrefix(line, "reply "); found {
			c.replies <- reply
		}
	})
	return c, err
}

func (b *bench) clientProgram(ctx context.Context, library string) (*exec.Cmd, error) {
	if library == java {
		return b.kafka.Program("Clients", "-Xms1G", "-Xmx1G", "-XX:+AlwaysPreTouch", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"), nil
	}
	driver, err := clientdriver.Librdkafka.Install(ctx, harness.Progress)
	if err != nil {
		return nil, err
	}
	script, _ := programs.ReadFile("programs/clients.py") // embedded at build time
	cmd := driver()
	cmd.Dir = filepath.Dir(cmd.Args[1]) // the driver lies beside confluent-kafka, and -c imports from the working directory
	cmd.Args = []string{cmd.Args[0], "-c", string(script)}
	return cmd, nil
}

func (c *clientProcess) call(command clientCommand) (reply clientReply, err error) {
	_ = json.NewEncoder(c.input).Encode(command) // it fails only if the process has exited
	select {
	case line := <-c.replies:
		return reply, json.Unmarshal([]byte(line), &reply)
	case <-c.Exited:
		log, _ := os.ReadFile(c.LogPath) // it only adds to the message
		return reply, fmt.Errorf("%s: the client has exited: %s", command.Verb, kafkajvm.LastError(string(log)))
	case <-time.After(harness.AwaitMax):
		return reply, fmt.Errorf("%s: the client did not reply within %s", command.Verb, harness.AwaitMax)
	}
}

// startClients runs some commands, and makes the end of the load close their clients.
func (c *clientProcess) startClients(l *load, commands ...clientCommand) {
	for _, command := range commands {
		if _, err := c.call(command); err != nil {
			l.Fail(err)
		}
	}
	l.Run(func() error {
		<-l.Context.Done()
		_, err := c.call(clientCommand{Verb: "stop"})
		return err
	})
}
