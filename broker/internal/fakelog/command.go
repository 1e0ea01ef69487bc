package fakelog

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/windtunnel/windtunnel/broker/internal/security"
)

// Obey carries out those commands of a transcript that are the same whatever is coordinated. It
// returns false for others.
func (h *Host) Obey(t *testing.T, d *datadriven.TestData) bool {
	switch d.Cmd {
	case "advance": // the time
		by, err := time.ParseDuration(d.CmdArgs[0].Key)
		if err != nil {
			t.Fatal(err)
		}
		h.Advance(by)
	case "hold": // what is written waits for its replicas
		h.Log.Hold = true
	case "release":
		h.Release()
	case "doubt": // what waits ends without anybody knowing how
		h.Log.Doubt()
		h.Settle()
	case "refuse": // what is written from now on, or nothing any more
		h.Log.Refuse = int16(Number(d, "code", 0))
	case "authorizer":
		if err := h.Authorize(d.Input); err != nil {
			t.Fatal(err)
		}
	case "as": // this user asks from now on
		h.Peer = security.NewSession(security.User(d.CmdArgs[0].Key), "10.0.0.1")
	default:
		return false
	}
	return true
}

// Text returns an argument of a command.
func Text(d *datadriven.TestData, name, otherwise string) string {
	for _, a := range d.CmdArgs {
		if a.Key == name && len(a.Vals) > 0 {
			return strings.Trim(strings.Join(a.Vals, ","), `"`)
		}
	}
	return otherwise
}

// Number returns an argument that is a number.
func Number(d *datadriven.TestData, name string, otherwise int64) int64 {
	text := Text(d, name, "")
	if text == "" {
		return otherwise
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		panic(d.Pos + ": " + err.Error())
	}
	return n
}
