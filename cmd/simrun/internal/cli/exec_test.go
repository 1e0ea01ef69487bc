package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a program is told where the brokers are, and how it ends counts.
func TestExec(t *testing.T) {
	file, out := scenarioFile(t, "good", "pass"), t.TempDir()
	simrun(t, "exec", "--out", out, file, "--", "sh", "-c", "echo brokers at $KAFKA_BOOTSTRAP_SERVERS and $KAFKA_URL, events at $SIMRUN_EVENTS").want(t, exitPass,
		"brokers at one:1,two:2 and kafka://one:1,kafka://two:2, events at http://", "PASS  good", "simrun exec "+file+" -- sh -c")
	if res, err := reports.Read(out); err != nil || !res.Real {
		t.Errorf("the report: %v", err)
	}
	simrun(t, "replay", out).want(t, exitInput, "start a new one with simrun exec "+file)
	simrun(t, "exec", file, "--", "sh", "-c", "exit 7").want(t, exitFail, "→ sh ended with exit status 7")
	for want, args := range map[string][]string{
		"after --, a command":       {file},
		"executable file not found": {file, "--", filepath.Base(t.TempDir()) + "-is-no-program"},
		"--zone x: the zones of":    {"--zone", "x", file, "--", "true"},
	} {
		simrun(t, append([]string{"exec"}, args...)...).want(t, exitInput, want)
	}
}

// Goal: what a program has started ends with it. Method: a grandchild of a shell holds standard
// error open, which is read to its end, and says there how it has ended.
func TestExecEndsDescendants(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("descendants are found in /proc")
	}
	const grandchild = `trap "echo asked to end >&2; exit" TERM; sleep 60 & echo 0 acked >&2; wait`
	interrupted(t, syscall.SIGTERM, 1, nil, "exec", scenarioFile(t, "good", "pass"), "--", "sh", "-c", "(sh -c '"+grandchild+"'; true); true").
		want(t, exitSignal+int(syscall.SIGTERM), "asked to end")
}

// Goal: a program's events happen, and what is wrong with them is told. Method: over HTTP, as it does.
func TestEvents(t *testing.T) {
	s := httptest.NewServer(eventsOf(toyVisit{}))
	defer s.Close()
	for _, x := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"POST", "/", "a fault", http.StatusOK, `{"event":7,"what":"hit one"}`},
		{"POST", "/", "nothing", http.StatusBadRequest, "no fault: nothing"},
		{"POST", "/", strings.Repeat("x", eventBytesMax+1), http.StatusBadRequest, "http: request body too large"},
		{"DELETE", "/", "", http.StatusOK, ""},
		{"DELETE", "/7", "", http.StatusOK, ""},
		{"DELETE", "/8", "", http.StatusBadRequest, "no such event"},
		{"DELETE", "/-7", "", http.StatusBadRequest, "events are numbered from 1"},
	} {
		req, err := http.NewRequest(x.method, s.URL+x.path, strings.NewReader(x.body))
		if err != nil {
			t.Fatal(err)
		}
		resp, err := s.Client().Do(req)
		if err != nil {
			t.Fatal(err)
		}
		said, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if err != nil || resp.StatusCode != x.status || strings.TrimSpace(string(said)) != x.want {
			t.Errorf("%s %s %.10s: %d %s, %v", x.method, x.path, x.body, resp.StatusCode, said, err)
		}
	}
}

// Goal: a web page that the user has open cannot inject faults.
func TestEventsRefuseForeignOrigin(t *testing.T) {
	request := httptest.NewRequest("POST", "http://127.0.0.1:4000/", strings.NewReader("a fault"))
	request.Header.Set("Origin", "https://other.example")
	response := httptest.NewRecorder()
	eventsOf(toyVisit{}).ServeHTTP(response, request)
	if response.Code != http.StatusForbidden {
		t.Errorf("status %d: %s", response.Code, response.Body)
	}
}

// Goal: --runs runs consecutive seeds, each with its own report and a command that repeats it, and the worst counts.
func TestExecSeeds(t *testing.T) {
	file, out := scenarioFile(t, "good", "pass"), t.TempDir()
	simrun(t, "exec", "--seed", "5", "--runs", "3", "--out", out, file, "--", "sh", "-c", "test $SIMRUN_SEED$SIMRUN_INSTANCE$SIMRUN_PROCESSED != 61positions").
		want(t, exitFail, "--seed 6 --", "3 runs", "seeds 5 7", "bit for bit")
	if res, err := reports.Read(filepath.Join(out, "good-6")); err != nil || res.Verdict != reports.Fail {
		t.Errorf("the report of seed 6: %+v, %v", res, err)
	}
}
