package compat

import (
	"net/http"
	"strings"
	"testing"
)

// startServe starts simrun serve with the topic orders, and returns the line with its addresses.
func startServe(t *testing.T, simrun string, flags ...string) result {
	args := append([]string{"serve", "--ignore-stdin", "--fast-failover", "--topic", "orders:1"}, flags...)
	return parseResult(t, start(t, command(t, simrun, args...)).lineWith(t, "{"))
}

const (
	pauseEvent   = `{ fault: pause, target: { node: broker-3 } }`
	expectations = `"no_duplicates": true, "no_reordering": true, "allow_skipped": true, "allow_loss": false, "allow_lag": true`
)

// serveRequests use every route, parameter and key of a body, in an order in which each has its status. simrun serve refuses a
// parameter or a key that it does not know.
var serveRequests = []struct {
	route, body string
	status      int
	contains    string // in the response
}{
	{"GET /health?timeout=60s", "", 200, `"healthy":true`},
	{"GET /", "", 200, `"bootstrap_servers":"127.0.0.1:`},
	{"POST /topics?timeout=60", `{"name": "bills", "partitions": 2, "replication_factor": 2, "config": {"retention.ms": -1}}`, 200, ""},
	{"GET /topics", "", 200, `"bills"`},
	{"GET /topics/bills", "", 200, `"partition":1`},
	{"POST /marks", "", 200, `"mark":1`},
	{"POST /topics/orders/records?timeout=60s", `{"records": [
		{"partition": 0, "timestamp": 1700000000000, "key": "1", "value": "paid", "headers": [{"key": "h", "value": "1"}]},
		{"key_base64": "/w==", "value_base64": "/g==", "headers": [{"key": "h", "value_base64": "/Q=="}]}]}`, 200, `"offset":1`},
	{"GET /topics/orders/records?isolation=read_committed", "", 200, `"value":"paid"`},
	{"GET /topics/orders/records?isolation=read_uncommitted&timeout=60s", "", 200, `"value_base64":"/g=="`},
	{"POST /wait", `{"groups": ["billing"], "settle": "1ms",
		"work": [{"from": "orders", "to": "bills", "match": "key", "in": "header:id", "exactly_once": true}]}`, 503, ""},
	{"POST /processed", `{"topic": "orders", "partition": 0, "offset": 0}`, 200, ""},
	{"POST /processed", `{"topic": "orders", "partition": 0, "offset": 1}`, 200, ""},
	{"POST /wait?since=1", `{"work": [{"from": "orders"}], ` + expectations + `}`, 200, `"done":true`},
	{"POST /verdict?since=1", `{"work": [{"from": "orders"}], "settle": 60, ` + expectations + `}`, 200, `"verdict":"pass"`},
	{"DELETE /topics/bills?timeout=60s", "", 200, ""},
	{"GET /topics/bills", "", 404, ""},
	{"POST /topics", `{"no_such_key": 1, "name": "other"}`, 400, ""},
	{"GET /topics?no_such_parameter=1", "", 400, ""},
	{"POST /events", pauseEvent, 200, `"event":1`},
	{"GET /events/1?timeout=60s", "", 200, `"waiting":false`},
	{"DELETE /events/1", "", 200, `"event":1`},
	{"POST /", pauseEvent, 200, `"event":2`},
	{"DELETE /2", "", 200, `"event":2`},
	{"POST /failures", `{"api": "OffsetCommit", "error": "REQUEST_TIMED_OUT", "topic": "orders", "partitions": [0], "group": "billing",
		"client_id": "shop", "broker": 1, "skip": 1, "times": -1, "applied": true}`, 200, `"hits":0`},
	{"DELETE /events?timeout=60s", "", 200, `"healthy":true`},
	{"DELETE /", "", 200, `"healthy":true`},
	{"POST /verdict", "", 200, `"verdict":"inconclusive"`}, // no request has matched the failure
}

// simrun serve still takes each request of a release, and its responses have all their keys.
func TestServeRoutes(t *testing.T) {
	withLastRelease(t, func(t *testing.T, r release) {
		r.requireNames(t, "serve.txt", "simrun", func(simrun string) []string {
			cluster := startServe(t, simrun)
			names := jsonKeys("stdout ", cluster.root)
			for _, step := range serveRequests {
				method, path, _ := strings.Cut(step.route, " ")
				status, text := request(t, method, cluster.text("url")+path, step.body)
				if status != step.status || !strings.Contains(text, step.contains) {
					t.Errorf("%s: want status %d with %q, got %d %s", step.route, step.status, step.contains, status, text)
				}
				if status == http.StatusOK {
					names = append(names, responseKeys(step.route, parseResult(t, text))...)
				}
			}
			return names
		})
	})
}

// responseKeys leaves out the keys below a verdict's program and faults. Which of them appear depends on the findings, and
// TestResultKeys guards them all.
func responseKeys(route string, response result) (keys []string) {
	for _, key := range jsonKeys("", response.root) {
		for _, part := range []string{".program", ".faults"} {
			if strings.HasPrefix(key, part+".") {
				key = part
			}
		}
		keys = append(keys, route+" "+key)
	}
	return keys
}
