package supervisor

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: a run with several instances does not pass if one of them has only crashed.
func TestInstanceThatOnlyCrashes(t *testing.T) {
	for name, c := range map[string]struct{ alone, crashed, fetchedEarlier, doubted bool }{
		"it only crashed":             {crashed: true, doubted: true},
		"it fetched before the crash": {crashed: true, fetchedEarlier: true},
		"it is idle":                  {},
		"it is the only instance":     {alone: true, crashed: true},
	} {
		checker := program.New(program.Config{})
		earlier := checker.Process("program-1")
		if c.fetchedEarlier {
			earlier.Connect().Request(kmsg.NewRequestFormatter().AppendRequest(nil, &kmsg.FetchRequest{Version: 11}, 1)[4:], time.Unix(1, 0))
		}
		s := &Supervisor{instances: []*instance{{name: "program-1", last: &Process{checked: checker.Process("program-1")}}}}
		if !c.alone {
			s.instances = append(s.instances, &instance{name: "program-2"})
		}
		if c.crashed {
			s.crashes = []crash{{instance: "program-1", err: errors.New("address already in use")}}
		}
		s.checkAbsent()
		if doubted := len(s.doubts) > 0; doubted != c.doubted || doubted && !strings.Contains(s.doubts[0].Text, "already in use") {
			t.Errorf("%s: got %v", name, s.doubts)
		}
	}
}

// Goal: only the running instances of the target leave their groups, and a request that fails is an error of the fault.
func TestExpel(t *testing.T) {
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	defer cluster.Close()
	admin, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	s := feederAt(t, duringLoad).supervisor
	s.Admin, s.instances = admin, []*instance{{name: "unstarted"}}
	for _, name := range []string{"running", "exited", "bystander"} {
		p := &Process{checked: s.checker.Process(name), exited: make(chan struct{})}
		exchange(p, &kmsg.JoinGroupRequest{Group: "billing"}, &kmsg.JoinGroupResponse{MemberID: name})
		if s.instances = append(s.instances, &instance{name: name, last: p}); name == "exited" {
			close(p.exited)
		}
	}
	target := &spec.Target{Kind: spec.TargetClients, Clients: []string{"unstarted", "running", "exited"}}
	if names, err := s.Expel(t.Context(), target); err != nil || !slices.Equal(names, []string{"running"}) {
		t.Errorf("got %q, %v", names, err)
	}
	admin.Close()
	if names, err := s.Expel(t.Context(), target); err == nil {
		t.Errorf("a closed client has removed %q", names)
	}
}
