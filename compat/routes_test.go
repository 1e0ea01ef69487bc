package compat

import (
	"bufio"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"
)

// The routes of brokerd's admin listener and of the console still exist, and brokerctl still finds a cluster through
// its variables.
func TestRoutes(t *testing.T) {
	eachBuildSince(t, secondRelease, func(t *testing.T, program func(*testing.T, string) string) {
		b := openData(t, program(t, "brokerd"), firstRelease.unpack(t, "data"))
		for _, route := range []string{"/metrics", "/healthz", "/readyz"} {
			requireStatus(t, http.StatusOK, "GET", "http://"+b.admin+route, "")
		}
		cmd := command(t, program(t, "brokerctl"), "console", "--listen", "127.0.0.1:0")
		cmd.Env = append(cmd.Env, "KAFKA_URL=kafka://"+b.address)
		console, token, hasToken := strings.Cut(start(t, cmd).lineWith(t, "http://"), "/?")
		if hasToken {
			requireStatus(t, http.StatusForbidden, "GET", console+"/topics", "")
		}
		address := func(route string) string {
			if strings.Contains(route, "?") {
				return console + route + "&" + token
			}
			return console + route + "?" + token
		}
		await(t, "the console has polled the cluster", func() bool {
			_, page := request(t, "GET", address("/topics"), "")
			return strings.Contains(page, "orders")
		})
		for _, route := range []string{
			"/", "/status", "/topics/orders", "/topics/orders/settings", "/topics/orders/records", "/topics/orders/follow",
			"/groups", "/group?name=billing", "/what-if", "/assets/console.css",
		} {
			requireStatus(t, http.StatusOK, "GET", address(route), "")
		}
		await(t, "the console has measured the load for /scenario.yaml", func() bool {
			status, _ := request(t, "GET", address("/scenario.yaml"), "")
			return status == http.StatusOK
		})
		// A form without its token is refused by the route's own handler.
		for _, route := range []string{
			"/topics", "/topics/orders/partitions", "/topics/orders/retention", "/topics/orders/compaction", "/topics/orders/config",
			"/topics/orders/delete", "/topics/orders/produce", "/group/preview", "/group/reset",
		} {
			requireStatus(t, http.StatusForbidden, "POST", address(route), "")
		}
		requireStatus(t, http.StatusMethodNotAllowed, "POST", address("/no-such-route"), "")
		b.stop(t)
	})
}

// simrun exec still gives a program its variables, and takes events from it over HTTP.
func TestExecVariablesAndRoutes(t *testing.T) {
	const script = `echo "variables ${KAFKA_BOOTSTRAP_SERVERS:?} ${KAFKA_URL:?} ${SIMRUN_PROCESSED:?}" \
		"${SIMRUN_INSTANCE:?} ${SIMRUN_SEED:?} ${SIMRUN_EVENTS:?}"; cat`
	eachBuildSince(t, secondRelease, func(t *testing.T, program func(*testing.T, string) string) {
		cmd := command(t, program(t, "simrun"), "exec", "testdata/runs/exec.yaml", "--out", t.TempDir(), "--", "sh", "-c", script)
		stdin, err := cmd.StdinPipe()
		check(t, err)
		output := start(t, cmd)
		values := strings.Fields(output.lineWith(t, "variables "))
		if values[2] != "kafka://"+values[1] || values[4] != "1" || values[5] != "7" {
			t.Errorf("the program got %q", values)
		}
		events := values[6]
		status, body := request(t, "POST", events, "{ fault: pause, target: { node: broker-1 } }")
		if status != http.StatusOK || !strings.Contains(body, `"event":1`) || !strings.Contains(body, `"what":`) {
			t.Errorf("POST of an event: %d %s", status, body)
		}
		requireStatus(t, http.StatusOK, "DELETE", events+"/1", "")
		requireStatus(t, http.StatusOK, "DELETE", events, "")
		check(t, stdin.Close())
		for output.Scan() { // until simrun has stopped its brokers
		}
	})
}

// brokerd still takes its properties from WINDTUNNEL_ variables, and from those of Kafka's container image.
func TestBrokerVariables(t *testing.T) {
	eachBuildSince(t, secondRelease, func(t *testing.T, program func(*testing.T, string) string) {
		addresses := freeAddresses(t, 3)
		cmd := command(t, program(t, "brokerd"), "--kafka-env")
		cmd.Env = append(cmd.Env,
			"CLUSTER_ID=MkU3OEVBNTcwNTJENDM2Qg", "KAFKA_NODE_ID=1", "KAFKA_PROCESS_ROLES=broker,controller", "KAFKA_LOG_DIRS="+t.TempDir(),
			"KAFKA_LISTENERS=PLAINTEXT://"+addresses[0]+",CONTROLLER://"+addresses[1], "KAFKA_CONTROLLER_QUORUM_VOTERS=1@"+addresses[1],
			"WINDTUNNEL_WINDTUNNEL_ADMIN_LISTENER="+addresses[2])
		if line := start(t, cmd).lineWith(t, "bootstrap.servers="); !strings.HasSuffix(line, addresses[0]) {
			t.Errorf("brokerd serves on %s, want %s", line, addresses[0])
		}
		requireStatus(t, http.StatusOK, "GET", "http://"+addresses[2]+"/healthz", "")
	})
}

// lines is the standard output of a running command.
type lines struct{ *bufio.Scanner }

// start starts a command that ends with the test at the latest.
func start(t *testing.T, cmd *exec.Cmd) lines {
	stdout, err := cmd.StdoutPipe()
	check(t, err)
	cmd.Stderr = t.Output()
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test's context has killed it
	return lines{bufio.NewScanner(stdout)}
}

func (l lines) lineWith(t *testing.T, prefix string) string {
	t.Helper()
	for l.Scan() {
		if strings.HasPrefix(l.Text(), prefix) {
			return l.Text()
		}
	}
	t.Fatalf("the command exited before it printed %q", prefix)
	return ""
}

func request(t *testing.T, method, url, body string) (status int, text string) {
	t.Helper()
	req, err := http.NewRequestWithContext(bounded(t), method, url, strings.NewReader(body))
	check(t, err)
	response, err := http.DefaultClient.Do(req)
	check(t, err)
	read, err := io.ReadAll(response.Body)
	check(t, err)
	check(t, response.Body.Close())
	return response.StatusCode, string(read)
}

func requireStatus(t *testing.T, want int, method, url, body string) {
	t.Helper()
	if status, text := request(t, method, url, body); status != want {
		t.Errorf("%s %s: status %d, want %d\n%.300s", method, url, status, want, text)
	}
}
