package supervisor

import (
	"testing"
	"testing/fstest"
)

// Goal: the reason comes from a broker's log, and is about the request that was refused.
func TestLoggedRefusal(t *testing.T) {
	logged := func(reason string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("level=INFO msg=ready\nlevel=WARN msg=\"closing connection of 127.0.0.1: " + reason + "\"\n")}
	}
	const oldFormat = "Produce version 0 uses record format v0 or v1"
	logs := fstest.MapFS{
		"broker-1.log": logged("FetchSnapshot version 9"), "broker-2.log": logged(oldFormat), "program-1.1.log": logged("Fetch version 1"),
	}
	for request, want := range map[string]string{"Produce": oldFormat, "Fetch": ""} {
		if got := loggedRefusal(logs, request); got != want {
			t.Errorf("%s: %q, want %q", request, got, want)
		}
	}
}
