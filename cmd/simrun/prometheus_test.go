package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/promtest"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

var simulatedFigure = regexp.MustCompile(`([\d,.]+)( MB/s)? \(([\d,.]+)( MB/s)?\) (on the network|Produce requests)`)

// Goal: the fitted producers send about as many requests and bytes as the metrics show, with and without keys, and in small and
// large batches. A fitted cpu_speed is in the scenario and is named. A check begins with the same lines, and repeats no password.
// It adds the files of the current directory, if they are of one cluster.
func TestMetricsAreFitted(t *testing.T) {
	testtier.Long(t)
	clusters := map[string]struct{ perBatch, requests, cores float64 }{
		"keys": {10, 80, 0.1}, "no-keys": {10, 800, 0.9}, "single": {1.05, 4000, 0.1}, "large": {30, 270, 0.1},
	}
	end := time.Date(2025, 3, 17, 0, 0, 0, 0, time.UTC)
	url := promtest.Serve(t, "testdata/prometheus.json.gz", func() promtest.Data {
		data := promtest.Data{From: end.Add(-time.Hour), To: end}
		for name, c := range clusters {
			k := promtest.Kafka{Cores: c.cores, ProduceRequests: c.requests, Topics: []promtest.Topic{
				{Name: "orders", Records: 8000, RecordBytes: 1000, RecordsPerBatch: c.perBatch, Shares: promtest.Even(30), Readers: 2},
			}}
			k.Target = func(broker int) map[string]string {
				return map[string]string{"cluster": name, "instance": fmt.Sprint(name, broker)}
			}
			data.Series = append(data.Series, k.Series()...)
		}
		return data
	})
	flags := func(cluster string) []string {
		return []string{
			"--prometheus", strings.Replace(url, "//", "//ann:hunter2@", 1), "--prometheus-select", "cluster=" + cluster,
			"--since", "2025-03-16T23:00:00Z", "--until", "2025-03-17T00:00:00Z",
		}
	}
	number := func(text string) float64 {
		value, _ := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
		return value
	}
	for name, c := range clusters {
		text, importErr := exec.CommandContext(t.Context(), binary, append([]string{"import"}, flags(name)...)...).Output()
		s, err := spec.Load(text, name)
		if importErr != nil || err != nil {
			t.Fatalf("%s: %v, %v", name, importErr, err)
		}
		notes := fmt.Sprint(s.ImportNotes())
		t.Log(name, notes)
		figures := simulatedFigure.FindAllStringSubmatch(notes, -1)
		for _, f := range figures {
			least, most := 0.7, 1.4
			if f[5] == "on the network" { // the simulated bytes include the headers of requests
				least, most = 0.98, 1.15
			}
			if ratio := number(f[1]) / number(f[3]); ratio < least || ratio > most {
				t.Errorf("%s: %s", name, f[0])
			}
		}
		isBusy, speed := c.cores > 0.2, s.Cluster.Brokers.CPUSpeed
		if len(figures) != 2 || (speed != 0 && speed != 100) != isBusy || strings.Contains(notes, "Fitted: cpu_speed") != isBusy {
			t.Errorf("%s: cpu_speed is %d%%, with the notes %s", name, speed, notes)
		}
	}
	t.Chdir(t.TempDir()) // a check also reads the current directory
	check := append([]string{"check", "--runs", "1", "--quiet", "--no-cache"}, flags("keys")...)
	_, screen := simrun(t, append(check, "--drill", "broker-crash", "--risks-only", "--details")...)
	t.Log(screen)
	hasLoad := strings.HasPrefix(screen, "Measured peak") && strings.Contains(screen, "\nSimulated (and measured)")
	if !hasLoad || strings.Contains(screen, "hunter2") {
		t.Errorf("check prints:\n%s", screen)
	}
	for _, environment := range []string{"prod", "staging"} {
		if err := os.WriteFile("kafka-"+environment+".yaml", []byte(strimziCluster), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	refusal, _ := exec.CommandContext(t.Context(), binary, check...).CombinedOutput()
	if !strings.Contains(string(refusal), "the metrics are those of one. Choose it:\n  --cluster ") {
		t.Errorf("with two environments: %s", refusal)
	}
	_, drill := simrun(t, append(check, "--cluster", "prod", "--show", "broker-crash")...)
	if !strings.Contains(drill, "managed_by: strimzi") || !strings.Contains(drill, "name: to-orders") {
		t.Errorf("the drill lacks the files or the metrics:\n%s", drill)
	}
}

const strimziCluster = `
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: { name: events }
spec: { kafka: { replicas: 3, config: { min.insync.replicas: 2 } } }
`

// Goal: a check names the cluster of its metrics. A capacity drill that passes with complete metrics does not pass with a hole in them.
func TestMetricsWithAHole(t *testing.T) {
	testtier.Long(t)
	end := time.Date(2025, 3, 17, 0, 0, 0, 0, time.UTC)
	url := promtest.Serve(t, "testdata/prometheus-hole.json.gz", func() promtest.Data {
		k := promtest.Kafka{Topics: []promtest.Topic{{Name: "orders", Records: 30, RecordBytes: 1000, Shares: promtest.Even(3), Readers: 1}}}
		k.Target = func(broker int) map[string]string {
			return map[string]string{"strimzi_io_cluster": "events", "instance": fmt.Sprint(broker)}
		}
		k.IsSilent = func(_ int, at time.Time) bool { return at.Hour() == 22 }
		return promtest.Data{From: end.Add(-3 * time.Hour), To: end, Series: k.Series()}
	})
	file := t.TempDir() + "/kafka.yaml"
	cluster := strings.Replace(strimziCluster, "replicas: 3,", "replicas: 3, storage: { type: persistent-claim, size: 500Gi },", 1)
	if err := os.WriteFile(file, []byte(cluster), 0o644); err != nil {
		t.Fatal(err)
	}
	for since, want := range map[string]string{"23": `\nPASS`, "21": `\nINCONCLUSIVE.*\nGap +Prometheus has no samples.*--init`} {
		_, screen := simrun(t, "check", file, "--drill", "disk-space", "--runs", "1", "--quiet", "--no-cache",
			"--prometheus", url, "--since", "2025-03-16T"+since+":00:00Z", "--until", "2025-03-17T00:00:00Z")
		t.Log(screen)
		if !regexp.MustCompile(`(?s)strimzi_io_cluster="events".*` + want).MatchString(screen) {
			t.Errorf("since %s:00, want %s", since, want)
		}
	}
}
