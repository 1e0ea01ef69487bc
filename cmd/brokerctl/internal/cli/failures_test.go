package cli

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// injectFault makes the fake cluster fail requests until the command heal: key=Fetch error=NAME, and optionally a topic and a partition.
func (w *workbench) injectFault(d *datadriven.TestData) string {
	var key, name string
	partition := -1
	fault := kfake.Fault{Count: -1}
	d.ScanArgs(w.t, "key", &key)
	d.ScanArgs(w.t, "error", &name)
	d.MaybeScanArgs(w.t, "topic", &fault.Topic)
	if d.MaybeScanArgs(w.t, "partition", &partition) {
		fault.Partitions = []int32{int32(partition)}
	}
	for number := range int16(kmsg.MaxKey) {
		if kmsg.NameForKey(number) == key {
			fault.Keys = []kmsg.Key{kmsg.Key(number)}
		}
	}
	const errorCodeMax = 100
	for code := int16(-1); code < errorCodeMax && fault.Err == nil; code++ {
		if known := kerr.TypedErrorForCode(code); known != nil && known.Message == name {
			fault.Err = known
		}
	}
	if fault.Keys == nil || fault.Err == nil {
		d.Fatalf(w.t, "unknown request or error")
	}
	w.fault = w.cluster.Fault(fault)
	return ""
}

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) {
	return 0, &fs.PathError{Op: "write", Path: "/dev/stdout", Err: syscall.ENOSPC}
}

// interrupter presses Ctrl-C at the first output.
type interrupter struct{ cancel context.CancelFunc }

func (i interrupter) Write(data []byte) (int, error) {
	i.cancel()
	return len(data), nil
}

// newApp returns a program for a fake cluster with the topic orders. Its stdout and stderr go to the buffer.
func newApp(t *testing.T) (*App, *kfake.Cluster, *bytes.Buffer) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	variables, directory := map[string]string{"BROKERCTL_BROKERS": cluster.ListenAddrs()[0]}, t.TempDir()
	var output bytes.Buffer
	return &App{
		Stdout: &output, Stderr: &output, Now: time.Now,
		Env: func(name string) string { return variables[name] }, ConfigDir: func() (string, error) { return directory, nil },
	}, cluster, &output
}

// Goal: Ctrl-C ends a tail with status 0, but not a read that has fewer records than were requested.
func TestInterruptedRead(t *testing.T) {
	app, _, output := newApp(t)
	if status := app.Main(t.Context(), []string{"produce", "orders", "hello"}); status != 0 {
		t.Fatal(output)
	}
	for line, want := range map[string]int{"consume orders": 0, "consume orders -n 2": 130} {
		ctx, cancel := context.WithCancel(t.Context())
		app.Stdout = interrupter{cancel}
		if status := app.Main(ctx, strings.Fields(line)); status != want {
			t.Errorf("%s: status %d, want %d", line, status, want)
		}
	}
}

// Goal: a command fails if the cluster accepts its request, but does not delete one of the ACLs.
func TestFailedDeletionOfOneACL(t *testing.T) {
	app, cluster, output := newApp(t)
	runAll(t, app, "acl create --allow alice --operation read --topic orders")
	cluster.ControlKey(kmsg.DeleteACLs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.DeleteACLsResponse)
		acl := kmsg.DeleteACLsResponseResultMatchingACL{ErrorCode: kerr.UnknownServerError.Code, Principal: "User:alice", ResourceName: "orders"}
		response.Results = make([]kmsg.DeleteACLsResponseResult, len(request.(*kmsg.DeleteACLsRequest).Filters))
		response.Results[0].MatchingACLs = append(response.Results[0].MatchingACLs, acl)
		return response, nil, true
	})
	status := app.Main(t.Context(), strings.Fields("acl delete --allow alice"))
	if status != 1 || !strings.Contains(output.String(), "delete ACL for User:alice on orders") {
		t.Errorf("status %d: %s", status, output)
	}
}

// Goal: a reassignment fails if the cluster refuses one of its moves.
func TestPartlyRefusedReassignment(t *testing.T) {
	app, cluster, output := newApp(t)
	if _, _, err := cluster.AddNode(-1, 0); err != nil {
		t.Fatal(err)
	}
	runAll(t, app, "topic create events -p 2 -r 1")
	cluster.ControlKey(kmsg.AlterPartitionAssignments.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
		partitions := []kmsg.AlterPartitionAssignmentsResponseTopicPartition{{}, {Partition: 1, ErrorCode: kerr.PolicyViolation.Code}}
		response.Topics = []kmsg.AlterPartitionAssignmentsResponseTopic{{Topic: "events", Partitions: partitions}}
		return response, nil, true
	})
	status := app.Main(t.Context(), strings.Fields("topic replication-factor events 2"))
	if status != 1 || !strings.Contains(output.String(), "accepted the change of 1 partition, and refused 1") {
		t.Errorf("status %d: %s", status, output)
	}
}

// Goal: a secret that is given in any place reaches neither stdout nor stderr, also after a mistake or in a broker's refusal.
func TestNoSecretInAnyOutput(t *testing.T) {
	const planted = "hunter2hunter2"
	app, cluster, output := newApp(t)
	file := t.TempDir() + "/client.properties"
	properties := "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=Module required password=\"" + planted
	if err := os.WriteFile(file, []byte(properties), 0o600); err != nil {
		t.Fatal(err)
	}
	check := func(line string) {
		output.Reset()
		app.Main(t.Context(), strings.Fields(strings.ReplaceAll(line, "SECRET", planted)+" --timeout 200ms"))
		if output.Len() == 0 || strings.Contains(output.String(), planted) {
			t.Errorf("%s printed: %s", line, output)
		}
	}
	for _, line := range []string{
		"config set broker/0 listener.name.a.ssl.key.password=SECRET",
		"config set brokers --set sasl.jaas.config=SECRET --dry-run",
		"config get broker/0 --all --format json",
		"config set broker/0 ssl.key.password:SECRET",
		"config set ssl.key.password=SECRET",
		"topic create other -c ssl.key.password=SECRET",
		"user create alice --password SECRET",
		"user create alice --password SECRET --iterations 1",
		"user list password=SECRET",
		"topic list --brokers alice:SECRET@127.0.0.1:1",
		"topic list --brokers kafka://alice:SECRET@127.0.0.1:1",
		"topic list --sasl-pasword=SECRET",
		"topic list --sasl-password SECRET",
		"topic list --sasl-user alice --sasl-password SECRET",
		"topic list --sasl-token SECRET",
		"topic list --command-config " + file,
		"profile create prod --brokers alice:SECRET@127.0.0.1:1",
		"profile create prod --brokers 127.0.0.1:1 --sasl-user alice --sasl-password SECRET",
		"profile show prod --format json",
		"profile list",
	} {
		check(line)
	}
	cluster.ControlKey(kmsg.IncrementalAlterConfigs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		refusal := kmsg.IncrementalAlterConfigsResponseResource{ErrorCode: kerr.InvalidConfig.Code, ErrorMessage: new("Invalid value " + planted)}
		response.Resources = append(response.Resources, refusal)
		return response, nil, true
	})
	if status := app.Main(t.Context(), []string{"profile", "delete", "prod"}); status != 0 {
		t.Fatal(output)
	}
	if check("config set brokers ssl.key.password=SECRET"); !strings.Contains(output.String(), "Invalid value HIDDEN") {
		t.Errorf("the refusal is %s", output)
	}
}
