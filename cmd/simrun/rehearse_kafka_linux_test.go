//go:build jvm

package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
)

// startKafka starts three nodes of Apache Kafka. Their ids and racks are not those of a scenario.
func startKafka(t *testing.T) *staging {
	t.Helper()
	kafka, err := kafkajvm.Fetch(t.Context(), "4.4", func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	files := &staging{t: t, dir: t.TempDir()}
	var addresses, voters, configs []string
	launches := map[int][]string{}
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
		launches[id] = kafka.Node(configs[id], false).Args
	}
	if err := kafka.Format(t.Context(), process.ClusterID, configs); err != nil {
		t.Fatal(err)
	}
	files.launch(launches)
	return newStaging(t, files.dir, addresses)
}

// Goal: Apache Kafka passes a zone's failure, and loses records with acks=1.
func TestRehearsalOnApacheKafka(t *testing.T) {
	s := startKafka(t)
	expectZoneFailurePasses(s)
	expectLossIsNamed(s)
}
