package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

var quickTiering = []string{"remote.log.manager.task.interval.ms=50", "log.retention.check.interval.ms=50", "log.initial.task.delay.ms=0"}

func tieringNode(data string, overrides ...string) []string {
	args := []string{"--dev", "--data", data, "--listen", "localhost:0", "--override", "windtunnel.admin.listener=localhost:0"}
	for _, property := range append(overrides, quickTiering...) {
		args = append(args, "--override", property)
	}
	return args
}

const tieredRecords = 4

// writeTiered creates the topic "tiered", with one segment for each record. Only the last record needs to stay on the disk.
func writeTiered(t *testing.T, client *kgo.Client) {
	configs := map[string]*string{"remote.storage.enable": new("true"), "local.retention.bytes": new("1"), "segment.ms": new("1000")}
	if created, err := kadm.NewClient(client).CreateTopic(t.Context(), 1, -1, configs, "tiered"); err != nil {
		t.Fatal(err, created.ErrMessage)
	}
	for i := range tieredRecords {
		record := &kgo.Record{Topic: "tiered", Value: fmt.Append(nil, "value ", i), Timestamp: time.Now().Add(time.Duration(i-9) * time.Minute)}
		if err := client.ProduceSync(t.Context(), record).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
}

func awaitLocalStart(t *testing.T, client *kgo.Client, want int64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for wait.Sleep(ctx, 20*time.Millisecond) {
		listed, _ := kadm.NewClient(client).ListLocalLogStartOffsets(ctx, "tiered")
		if start, ok := listed.Lookup("tiered", 0); ok && start.Offset == want {
			return
		}
	}
	t.Fatalf("the local log does not start at offset %d", want)
}

func (p *process) readTiered() {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	client, got := p.client(kgo.ConsumeTopics("tiered")), []string{}
	for len(got) < tieredRecords && ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { got = append(got, string(r.Value)) })
	}
	if strings.Join(got, ",") != "value 0,value 1,value 2,value 3" {
		p.t.Fatalf("read %q", got)
	}
}

func (p *process) expectMetrics(lines ...string) {
	p.t.Helper()
	metrics := get(p.t, "http://"+p.admin+"/metrics", http.StatusOK)
	for _, line := range lines {
		if !strings.Contains(metrics, line+"\n") {
			p.t.Errorf("%s is missing:\n%s%s", line, grep(metrics, "_remote"), grep(metrics, "object_store"))
		}
	}
}

// Goal: --dev tiers to a directory without any setting, serves the records from there, and counts them.
func TestDevTiersToADirectory(t *testing.T) {
	t.Parallel()
	p := run(t, tieringNode(t.TempDir())...)
	writeTiered(t, p.client())
	awaitLocalStart(t, p.client(), tieredRecords-1)
	p.readTiered()
	p.expectMetrics(`remotelogsizebytes{topic="tiered"} 225`, // three batches: a header of 61 bytes, and a record of 14
		`remotecopylagbytes{topic="tiered"} 0`, `object_store_requests_total{operation="put"} 3`)
}

// Goal: after kill -9 a broker starts without its store, and does not create the store again. It reports a damaged object, and serves
// the object once it is restored. Without tiered storage the broker says why it is refused.
func TestStoreIsMissingOrDamaged(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	data := t.TempDir()
	p, store := run(t, tieringNode(data)...), filepath.Join(data, "object-store")
	writeTiered(t, p.client())
	awaitLocalStart(t, p.client(), tieredRecords-1)
	p.end(syscall.SIGKILL)
	objects, _ := filepath.Glob(filepath.Join(store, "tiered", "*", "0", "*"))
	sound := readFile(t, objects[0])
	damaged := strings.Replace(sound, "value", "VALUE", 1)
	if err := errors.Join(os.WriteFile(objects[0], []byte(damaged), 0o600), os.Rename(store, store+".away")); err != nil {
		t.Fatal(err)
	}
	p = run(t, tieringNode(data)...)
	p.awaitLog("mount or create it")
	if err := os.Rename(store+".away", store); err != nil {
		t.Fatal(err)
	}
	p.client(kgo.ConsumeTopics("tiered"))
	p.awaitLog("the object is damaged; restore it")
	if err := os.WriteFile(objects[0], []byte(sound), 0o600); err != nil {
		t.Fatal(err)
	}
	p.readTiered()
	p.end(syscall.SIGTERM)

	refused := &process{t: t, cmd: command(t, tieringNode(data, "remote.log.storage.system.enable=false")...), log: newOutput()}
	refused.cmd.Stderr = refused.log
	if err := refused.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	refused.awaitLog("This broker lacks tiered storage")
	refused.end(syscall.SIGKILL)
	run(t, tieringNode(data)...).readTiered()
}

// Goal: the nodes of dev-cluster share their store, so another leader serves what the first leader has uploaded.
func TestDevClusterSharesItsStore(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	c := devCluster(t, quickTiering...)
	all := &process{t: t, bootstrap: c.bootstrap}
	writeTiered(t, all.client())
	awaitLocalStart(t, all.client(), tieredRecords-1)
	topics, err := kadm.NewClient(all.client()).ListTopics(t.Context(), "tiered")
	if err != nil {
		t.Fatal(err)
	}
	c.kill(c.nodes[topics["tiered"].Partitions[0].Leader-1])
	awaitLocalStart(t, all.client(), tieredRecords-1)
	all.readTiered()
}

// Goal: a broker with a wrong store does not start, and names the cure.
func TestWrongStoreSettings(t *testing.T) {
	t.Parallel()
	for property, want := range map[string]string{
		"windtunnel.object.store=":                                       "needs a store: set windtunnel.object.store",
		"windtunnel.object.store=" + filepath.Join(t.TempDir(), "mount"): "mount or create it",
		"windtunnel.object.store=http://127.0.0.1/bucket":                "belongs in windtunnel.object.store.endpoint",
		"windtunnel.object.store.region=here":                            "must be s3://BUCKET/PREFIX",
	} {
		args := []string{"--config", os.DevNull}
		for _, p := range []string{
			property, "node.id=1", "process.roles=broker,controller", "log.dirs=" + t.TempDir(), "remote.log.storage.system.enable=true",
			"listeners=PLAINTEXT://localhost:0,CONTROLLER://localhost:0",
		} {
			args = append(args, "--override", p)
		}
		if status, complaint := fails(t, args...); status != 2 || !strings.Contains(complaint, want) {
			t.Errorf("%s: status %d: %s", property, status, complaint)
		}
	}
}

// Goal: a broker starts while S3 is down, hides its keys, and keeps its segments while S3 refuses the keys.
// A new broker does not start with those keys.
func TestS3IsDownOrRefuses(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	var isUp atomic.Bool
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !isUp.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(w, "<Error><Code>InvalidAccessKeyId</Code></Error>")
	}))
	defer service.Close()
	const store, cure = "windtunnel.object.store", "correct windtunnel.object.store.access.key"
	s3 := []string{store + ".endpoint=" + service.URL, store + ".region=us-east-1", store + ".access.key=sesame", store + ".secret.key=sesame"}
	cmd := command(t, append(tieringNode(t.TempDir(), s3...), "--kafka-env")...)
	cmd.Env = []string{"KAFKA_WINDTUNNEL_OBJECT_STORE=s3://segments"}
	p := start(t, cmd)
	p.awaitLog("starting without the object store")
	isUp.Store(true)
	writeTiered(t, p.client())
	p.log.await(cure, 5)
	awaitLocalStart(t, p.client(), 0)
	p.readTiered()
	p.expectMetrics(`remotelogsizebytes{topic="tiered"} 0`, `remotecopylagbytes{topic="tiered"} 225`)
	described, err := kadm.NewClient(p.client()).DescribeBrokerConfigs(t.Context(), 1)
	if got := valuesOf(t, described, err); got[store] != "s3://segments" || strings.Contains(fmt.Sprint(got, p.log), "sesame") {
		t.Errorf("the broker shows %v", got)
	}
	status, text := fails(t, tieringNode(t.TempDir(), append(s3, store+"=s3://segments")...)...)
	if status != 2 || !strings.Contains(text, cure) {
		t.Errorf("status %d: %s", status, text)
	}
}

// Goal: a new broker does not start on a web server that responds to every request with one page.
func TestEndpointThatKeepsNothing(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Last-Modified", "Mon, 04 Jan 2027 00:00:00 GMT")
		_, _ = io.WriteString(w, "<html>Please log in</html>")
	}))
	defer web.Close()
	const store = "windtunnel.object.store"
	status, text := fails(t, tieringNode(t.TempDir(), store+"=s3://segments", store+".endpoint="+web.URL, store+".region=us-east-1",
		store+".access.key=made-up", store+".secret.key=made-up")...)
	if status != 2 || !strings.Contains(text, "returns an object that does not exist") {
		t.Errorf("status %d: %s", status, text)
	}
}

// Goal: the metadata knows the cluster's store, so a broker that has forgotten its own store still refuses another one.
// The data directory is closed to older releases for as long as a topic has a property of tiered storage.
func TestClusterKnowsItsStore(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	data := t.TempDir()
	stopWithVersion := func(p *process, want string) {
		t.Helper()
		p.end(syscall.SIGTERM)
		if got := readFile(t, filepath.Join(data, "meta.properties")); !strings.Contains(got, "\nversion="+want) {
			t.Errorf("want version %s in\n%s", want, got)
		}
	}
	stopWithVersion(run(t, tieringNode(data)...), "1")
	p := run(t, tieringNode(data)...)
	writeTiered(t, p.client())
	p.awaitLog("the cluster's object store is that of broker 1")
	stopWithVersion(p, "2")
	if err := os.Remove(filepath.Join(data, "object-store.joined")); err != nil {
		t.Fatal(err)
	}
	run(t, tieringNode(data, "windtunnel.object.store="+t.TempDir())...).awaitLog("this is not the cluster's store")
}
