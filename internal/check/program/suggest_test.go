package program

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: results that fit no source record get selectors under which they do, and never an id that records share.
func TestSuggestedMatch(t *testing.T) {
	orders := list{`k={"amount": 5, "id": 71}`, `k={"amount": 6, "id": 72}`}
	for want, results := range map[string]list{
		"&{json:id json:order.ref}":   {`k={"amount": 5, "order": {"ref": "71"}}`, `k={"amount": 6, "order": {"ref": "72"}}`},
		"&{{partition}-{offset} key}": {"0-0=x", "0-1=x"},
		"&{json:id within:value}":     {"invoice 1 for order 71", "invoice 2 for order 72"},
		"<nil>":                       {`k={"version": 5}`, `k={"version": 5}`},
	} {
		p := newPlay(t, Config{Work: []Work{{From: "in", To: "out", Match: byValue}}})
		p.connect(p.Process("program-1")).consume(orders, results...)
		if got := fmt.Sprint(p.finish().Work[0].Suggested); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// Goal: a paused process loses all its sessions, and a killed process keeps the session of a static member.
func TestEndSessions(t *testing.T) {
	p := newPlay(t, Config{})
	process := p.Process("program-1")
	c := p.connect(process)
	c.call(&kmsg.JoinGroupRequest{Group: "g"}, &kmsg.JoinGroupResponse{MemberID: "dynamic"})
	c.call(&kmsg.JoinGroupRequest{Group: "g", InstanceID: new("pod-1")}, &kmsg.JoinGroupResponse{MemberID: "static"})
	c.call(&kmsg.ConsumerGroupHeartbeatRequest{Group: "h", MemberID: "modern"}, &kmsg.ConsumerGroupHeartbeatResponse{})
	paused := process.EndSessions()
	process.End(Killed, p.now)
	if killed := process.EndSessions(); len(paused) != 3 || len(killed) != 2 || killed[0].(*kmsg.LeaveGroupRequest).MemberID != "dynamic" {
		t.Errorf("paused: %v, killed: %v", paused, killed)
	}
}
