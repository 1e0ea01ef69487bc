//go:build jvm

package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

const kafkaCommands = `node:
  kill: kill -KILL "$(cat "$NODE_ID.pid")"; rm "$NODE_ID.pid"
  start: sh "$NODE_ID.sh"
  pause: kill -STOP "$(cat "$NODE_ID.pid")"
  resume: kill -CONT "$(cat "$NODE_ID.pid")"
`

// startKafka starts three nodes of Apache Kafka. Their ids and racks are not those of a scenario.
func startKafka(t *testing.T) *staging {
	t.Helper()
	kafka, err := kafkajvm.Fetch(t.Context(), "4.4", func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	files := &staging{t: t, dir: t.TempDir()}
	var addresses, voters, configs []string
	for id := range 3 {
		addresses, voters = append(addresses, freeAddress(t)), append(voters, fmt.Sprint(id, "@", freeAddress(t)))
	}
	for id := range 3 {
		configs = append(configs, files.write(fmt.Sprint(id, ".properties"), fmt.Sprintf(`node.id=%d
process.roles=broker,controller
broker.rack=us-east-1%c
listeners=PLAINTEXT://%s,CONTROLLER://%s
controller.listener.names=CONTROLLER
controller.quorum.voters=%s
offsets.topic.num.partitions=3
log.dirs=%s
`, id, 'a'+id, addresses[id], voters[id][2:], strings.Join(voters, ","), filepath.Join(files.dir, fmt.Sprint("data-", id)))))
		var words []string
		for _, word := range kafka.Node(configs[id], false).Args {
			words = append(words, textlayout.ShellWord(word))
		}
		const launch = "[ -e %d.pid ] || { %s >> %[1]d.log 2>&1 & echo $! > %[1]d.pid; }"
		files.write(fmt.Sprint(id, ".sh"), fmt.Sprintf(launch, id, strings.Join(words, " ")))
	}
	if err := kafka.Format(t.Context(), process.ClusterID, configs); err != nil {
		t.Fatal(err)
	}
	files.write("commands.yaml", kafkaCommands)
	inDir := func(script string) {
		if err := exec.Command("sh", "-c", `cd "$0"; `+script, files.dir).Run(); err != nil {
			t.Error(script, err)
		}
	}
	t.Cleanup(func() { inDir("kill -KILL $(cat ./*.pid)") })
	inDir("sh 0.sh; sh 1.sh; sh 2.sh")
	return newStaging(t, files.dir, addresses)
}

func freeAddress(t *testing.T) string {
	t.Helper()
	port, err := loopback.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Release)
	return port.Addr.String()
}

// Goal: Apache Kafka passes a zone's failure, and loses records with acks=1.
func TestRehearsalOnApacheKafka(t *testing.T) {
	s := startKafka(t)
	expectZoneFailurePasses(s)
	expectLossIsNamed(s)
}
