//go:build unix

package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/reports"
)

const plainCommands = `node:
  kill: kill -KILL "$(cat "$NODE_ID.pid")"; rm "$NODE_ID.pid"
  start: sh "$NODE_ID.sh"
  pause: kill -STOP "$(cat "$NODE_ID.pid")"
  resume: kill -CONT "$(cat "$NODE_ID.pid")"
`

// launch starts a plain process for each node id, and writes the commands for those processes.
func (s *staging) launch(arguments map[int][]string) {
	s.t.Helper()
	inDir := func(script string) {
		if err := exec.Command("sh", "-c", `cd "$0"; `+script, s.dir).Run(); err != nil {
			s.t.Error(script, err)
		}
	}
	s.t.Cleanup(func() { inDir("kill -KILL $(cat ./*.pid)") })
	s.write("commands.yaml", plainCommands)
	for id, args := range arguments {
		var words []string
		for _, word := range args {
			words = append(words, textlayout.ShellWord(word))
		}
		const script = "[ -e %d.pid ] || { %s >> %[1]d.log 2>&1 & echo $! > %[1]d.pid; }"
		s.write(fmt.Sprint(id, ".sh"), fmt.Sprintf(script, id, strings.Join(words, " ")))
		inDir(fmt.Sprint("sh ", id, ".sh"))
	}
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

// Goal: only the quorum shows the fault of a dedicated controller, and a zone includes the controllers that the file puts there.
func TestRehearsalOfDedicatedControllers(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	if out, err := buildServers(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	files, launches := &staging{t: t, dir: t.TempDir()}, map[int][]string{}
	var brokers, controllers, voters []string
	for i := range 3 {
		brokers, controllers = append(brokers, freeAddress(t)), append(controllers, freeAddress(t))
		voters = append(voters, fmt.Sprint(101+i, "@", controllers[i]))
	}
	configure := func(id int, own string) {
		config := files.write(fmt.Sprint(id, ".properties"), fmt.Sprintf("node.id=%d\nlog.dirs=%s\ncontroller.quorum.voters=%s\n"+
			"controller.listener.names=CONTROLLER\noffsets.topic.num.partitions=3\n%s\n",
			id, filepath.Join(files.dir, fmt.Sprint("data-", id)), strings.Join(voters, ","), own))
		launches[id] = []string{filepath.Join(filepath.Dir(binary), "brokerd"), "--config", config, "--cluster-id", process.ClusterID}
	}
	for i := range 3 {
		configure(i, fmt.Sprintf("process.roles=broker\nbroker.rack=east-%d\nlisteners=PLAINTEXT://%s", i, brokers[i]))
		configure(101+i, "process.roles=controller\nlisteners=CONTROLLER://"+controllers[i])
	}
	files.launch(launches)
	s := newStaging(t, files.dir, brokers)
	scenario := fmt.Sprintf(rehearsed, "32s", gentleLoad, `
  - { at: 1s, for: 6s, fault: pause, target: active_controller }
  - { at: 24s, for: 6s, fault: zone_outage, target: { zone: c }, mode: kill }`)
	if o := s.run(s.arguments(scenario)...); !strings.Contains(o.stderr, "list it under controllers") {
		t.Error(o)
	}
	s.write("commands.yaml", plainCommands+"controllers: [{ id: 101, zone: east-0 }, { id: 102, zone: east-1 }, { id: 103, zone: east-2 }]")
	o, res := s.rehearse(scenario)
	if res.Without(reports.MachineStarved).Verdict != reports.Pass || len(res.Faults) != 2 || res.Faults[1].Target != "broker-3,controller-3" {
		t.Error(res.ReasonTexts(), o)
	}
}
