package supervisor

import (
	"context"
	"fmt"
	"io"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: only the rows of a table count, as psql, mysql and sqlite3 print it.
func TestResultLines(t *testing.T) {
	for _, output := range []string{
		"7\n-8",
		"\ufeff7\r\n\r\n-8\r\n",
		" id \n----\n  7\n -8\n(2 rows)\n\n",
		"+----+\n| id |\n+----+\n|  7 |\n| -8 |\n+----+\n",
		"id\n--\n7\n-8\n",
	} {
		if got := fmt.Sprintf("%s", resultLines([]byte(output))); got != "[7 -8]" {
			t.Errorf("%q: got %s", output, got)
		}
	}
}

// Goal: a sink's command knows the lines of earlier runs, and is not run again once it has hung.
func TestCommandSink(t *testing.T) {
	output, runs := "1\n", 0
	var failure error
	sink := &commandSink{run: func(_ context.Context, cmd *exec.Cmd) error {
		runs++
		_, _ = io.WriteString(cmd.Stdout, output)
		return failure
	}}
	if err := sink.noteEarlier(t.Context()); err != nil {
		t.Fatal(err)
	}
	output = "1\n2\n"
	got := ""
	visit := func(line []byte, earlier bool) { got += fmt.Sprintf("%s %v, ", line, earlier) }
	if err := sink.list(t.Context(), visit); err != nil {
		t.Fatal(err)
	}
	failure = errCommandTimeout
	if sink.list(t.Context(), visit) == nil || sink.noteEarlier(t.Context()) == nil || runs != 3 || got != "1 true, 2 false, " {
		t.Errorf("%s after %d runs", got, runs)
	}
}

// Goal: each value of a batch is a result, and a request that only reads is none.
func TestEndpoint(t *testing.T) {
	for request, want := range map[string]string{
		`POST {"id": 1}`:             `{"id": 1};`,
		`PUT [{"id": 1}, {"id": 2}]`: `{"id": 1};{"id": 2};`,
		"POST {}\n{}\n":              "{};{};",
		"POST []":                    "",
		"POST 7 apples":              "7 apples;",
		"DELETE ":                    ";",
		"GET ":                       "",
	} {
		method, body, _ := strings.Cut(request, " ")
		got, response := "", httptest.NewRecorder()
		endpointHandler(func(r *record.Record) { got += string(r.Value) + ";" }).
			ServeHTTP(response, httptest.NewRequest(method, "/charges", strings.NewReader(body)))
		if got != want || response.Code != 200 {
			t.Errorf("%q: got %q with status %d", request, got, response.Code)
		}
	}
}

// Goal: an endpoint at a fixed address is served there. The program bypasses every proxy then, so it is no dependency.
func TestEndpointAtAFixedAddress(t *testing.T) {
	s, taken := feederAt(t, 0).supervisor, httptest.NewServer(nil)
	defer taken.Close()
	if err := s.serveEndpoint(&spec.Sink{Name: "calls", Endpoint: taken.URL}); err == nil {
		t.Error("an address that is in use is no error")
	}
	if err := s.serveEndpoint(&spec.Sink{Name: "calls", Endpoint: "http://127.0.0.1:0"}); err != nil || len(s.dependencies) > 0 {
		t.Errorf("%d dependencies: %v", len(s.dependencies), err)
	}
	s.closeEnds()
}
