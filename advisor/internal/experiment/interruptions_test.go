package experiment

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: a trigger names the key that the scenario has.
func TestInterruptions(t *testing.T) {
	once := []spec.Window{{}}
	for want, c := range map[string]spec.Consumer{
		"pauses": {Pauses: once}, "stalls": {Stalls: once}, "pauses and stalls": {Pauses: once, Stalls: once},
	} {
		if got := interruptions(c, c); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
