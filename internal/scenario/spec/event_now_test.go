package spec

import (
	"strings"
	"testing"
)

// Goal: an event of no timeline is read by the same rules, and lasts until it is ended.
func TestEventNow(t *testing.T) {
	s, err := Load(read(t, shippedDir+"smoke.yaml"), "smoke.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for text, lasts := range map[string]bool{
		"{ fault: kill, target: { leader_of: orders/0 } }":                       true,
		`{"fault": "pause", "target": {"node": "broker-1"}, "for": "3s"}`:        false,
		"fault: partition\nbetween: [[a], [b]]":                                  true,
		"{ fault: dns, target: { node: broker-1 }, change_ip: true }":            false,
		"{ operator: move_leader, partition: orders/0, to: { node: broker-2 } }": false,
		"{ fault: reset_connections, target: brokers }":                          false,
	} {
		e, err := s.EventNow([]byte(text))
		if err != nil || (e.For == forEver) != lasts || e.At != 0 {
			t.Errorf("%s: %v, %+v", text, err, e)
		}
	}
	for text, want := range map[string]string{
		"{ fault: kil, target: one }":                        `event:1:10: unknown fault`,
		"{ fault: kill, target: one, at: 3s }":               "event:1:29: this event happens at once; remove the key at",
		"{ fault: kill, target: { leader_of: invoices/0 } }": "unknown topic",
		"kill":            "the event must be a mapping",
		"{ fault: kill }": `kill needs the key "target"`,
		"":                "",
	} {
		if _, err := s.EventNow([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
	if len(s.Timeline) != 0 || s.Duration == forEver {
		t.Errorf("the scenario has changed: %+v", s)
	}
}
