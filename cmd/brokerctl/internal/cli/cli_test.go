package cli

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// The transcripts run commands against franz-go's fake cluster, which shares no
// code with our broker, and show what a user sees: stdout, stderr behind "! ",
// and the exit status when it is not 0.

// transcriptTime is the time of every transcript.
var transcriptTime = time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)

// columnsMax is what a text table may take for names that are not longer than
// those of the transcripts.
const columnsMax = 80

func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		waits := slices.Contains([]string{"health", "groups", "failures"}, filepath.Base(path))
		testtier.LongUnless(t, !waits)
		w := &workbench{t: t, directory: t.TempDir(), variables: map[string]string{}}
		defer w.close()
		datadriven.RunTest(t, path, w.run)
	})
}

func TestVersion(t *testing.T) {
	var stdout bytes.Buffer
	app := &App{Stdout: &stdout}
	if status := app.Main(t.Context(), []string{"--version"}); status != 0 || !strings.HasPrefix(stdout.String(), "brokerctl version ") {
		t.Errorf("status %d, %q", status, stdout.String())
	}
}

// workbench is the world of one transcript.
type workbench struct {
	t         *testing.T
	directory string
	variables map[string]string
	cluster   *kfake.Cluster
	members   []*kgo.Client
	fault     *kfake.FaultHandle
}

func (w *workbench) close() {
	for _, member := range w.members {
		member.Close()
	}
	if w.cluster != nil {
		w.cluster.Close()
	}
}

func (w *workbench) run(t *testing.T, d *datadriven.TestData) string {
	switch d.Cmd {
	case "cluster":
		return w.startCluster(d)
	case "sick":
		return w.makeSick()
	case "offline":
		return w.takeOffline()
	case "pin":
		return w.pin(d)
	case "write":
		return w.write(d)
	case "join":
		return w.join(d)
	case "transact":
		return w.transact(d)
	case "unread":
		return w.unread(d)
	case "unseat":
		return w.unseat()
	case "fault":
		return w.injectFault(d)
	case "heal":
		w.fault.Remove()
		return ""
	case "env":
		for _, arg := range d.CmdArgs {
			w.variables[arg.Key] = arg.Vals[0]
		}
		return ""
	case "file":
		if err := os.WriteFile(w.path(d.CmdArgs[0].Key), []byte(d.Input+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		return ""
	case "ctl":
		return w.ctl(d)
	}
	d.Fatalf(t, "unknown command %s", d.Cmd)
	return ""
}

func (w *workbench) path(name string) string { return filepath.Join(w.directory, name) }

// startCluster starts a fake cluster: brokers=3, and with sasl one that wants a
// login.
func (w *workbench) startCluster(d *datadriven.TestData) string {
	brokers := 1
	d.MaybeScanArgs(w.t, "brokers", &brokers)
	options := []kfake.Opt{kfake.NumBrokers(brokers), kfake.ClusterID("fake"), kfake.DefaultNumPartitions(2)}
	if d.HasArg("sasl") {
		options = append(options, kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-256", "admin", "secret"),
			kfake.User("PLAIN", "alice", "wonder"), kfake.EnableACLs())
	}
	if d.HasArg("tls") {
		options = append(options, kfake.TLS(certify(w.t, w.path("ca.pem"))))
	}
	cluster, err := kfake.NewCluster(options...)
	if err != nil {
		w.t.Fatal(err)
	}
	if w.cluster != nil {
		w.cluster.Close()
	}
	w.cluster = cluster
	w.variables["BROKERCTL_BROKERS"] = strings.Join(cluster.ListenAddrs(), ",")
	return ""
}

// pin gives each partition of a topic the leader that its number says; the fake
// cluster draws them.
func (w *workbench) pin(d *datadriven.TestData) string {
	for _, arg := range d.CmdArgs {
		for _, p := range w.cluster.PartitionInfos(arg.Key) {
			if err := w.cluster.MoveTopicPartition(arg.Key, p.Partition, p.Partition%int32(len(w.cluster.ListenAddrs()))); err != nil {
				w.t.Fatal(err)
			}
		}
	}
	return ""
}

// write puts each word of the input into a batch of its own: how brokerctl produce
// batches them depends on its speed, and with it the size of the log.
func (w *workbench) write(d *datadriven.TestData) string {
	var topic string
	var partition int
	d.ScanArgs(w.t, "topic", &topic)
	d.ScanArgs(w.t, "partition", &partition)
	client, err := kgo.NewClient(kgo.SeedBrokers(w.cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		w.t.Fatal(err)
	}
	defer client.Close()
	for _, value := range strings.Fields(d.Input) {
		record := &kgo.Record{Topic: topic, Partition: int32(partition), Value: []byte(value), Timestamp: transcriptTime}
		if err := client.ProduceSync(w.t.Context(), record).FirstErr(); err != nil {
			w.t.Fatal(err)
		}
	}
	return ""
}

// join starts a member of a group and waits until it has its partitions:
// classic, with consumer-protocol of KIP-848, or with share of a share group.
func (w *workbench) join(d *datadriven.TestData) string {
	var group, topic string
	d.ScanArgs(w.t, "group", &group)
	d.ScanArgs(w.t, "topic", &topic)
	options := []kgo.Opt{kgo.SeedBrokers(w.cluster.ListenAddrs()...), kgo.ClientID("worker"), kgo.ConsumeTopics(topic)}
	var fetched chan struct{}
	switch {
	case d.HasArg("share"):
		options = append(options, kgo.ShareGroup(group))
		fetched = make(chan struct{}) // only from then on the group has a start in its partitions
		w.cluster.ControlKey(kmsg.ShareFetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			w.cluster.DropControl()
			close(fetched)
			return nil, nil, false
		})
	case d.HasArg("consumer-protocol"):
		options = append(options, kgo.ConsumerGroup(group), kgo.DisableAutoCommit(), kgo.ServerSideBalancer())
	default:
		options = append(options, kgo.ConsumerGroup(group), kgo.DisableAutoCommit())
	}
	member, err := kgo.NewClient(options...)
	if err != nil {
		w.t.Fatal(err)
	}
	w.members = append(w.members, member)
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	if _, err := w.cluster.WaitGroupStable(ctx, group, 1); err != nil {
		w.t.Fatal(err)
	}
	if fetched != nil {
		select {
		case <-fetched:
		case <-ctx.Done():
			w.t.Fatalf("the member of %s has not fetched", group)
		}
	}
	return ""
}

// unread has the fake cluster tell once, as Kafka does, that no member of a share group has read
// the first partition of a topic yet.
func (w *workbench) unread(d *datadriven.TestData) string {
	topic := d.CmdArgs[0].Key
	w.cluster.ControlKey(kmsg.DescribeShareGroupOffsets.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
		response.Groups = []kmsg.DescribeShareGroupOffsetsResponseGroup{{
			GroupID: request.(*kmsg.DescribeShareGroupOffsetsRequest).Groups[0].GroupID,
			Topics: []kmsg.DescribeShareGroupOffsetsResponseGroupTopic{{
				Topic: topic, Partitions: []kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{{StartOffset: -1, Lag: -1}},
			}},
		}}
		return response, nil, true
	})
	return ""
}

// unseat has the coordinator of groups be another one when the next member asks for its partitions,
// for longer than brokerctl tries with a --timeout of 500ms.
func (w *workbench) unseat() string {
	var until time.Time
	w.cluster.ControlKey(kmsg.SyncGroup.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.KeepControl()
		if until.IsZero() {
			until = time.Now().Add(time.Second)
		}
		response := request.ResponseKind().(*kmsg.SyncGroupResponse)
		response.ErrorCode = kerr.NotCoordinator.Code
		return response, nil, time.Now().Before(until)
	})
	return ""
}

// transact writes a record in a transaction that stays open.
func (w *workbench) transact(d *datadriven.TestData) string {
	id, topic := d.CmdArgs[0].Key, d.CmdArgs[1].Key
	client, err := kgo.NewClient(kgo.SeedBrokers(w.cluster.ListenAddrs()...), kgo.TransactionalID(id), kgo.DefaultProduceTopic(topic))
	if err != nil {
		w.t.Fatal(err)
	}
	w.members = append(w.members, client)
	if err := client.BeginTransaction(); err != nil {
		w.t.Fatal(err)
	}
	if err := client.ProduceSync(w.t.Context(), kgo.StringRecord("open")).FirstErr(); err != nil {
		w.t.Fatal(err)
	}
	return ""
}

// ctl runs a command line. Lines after << are its stdin. With sorted the lines of stdout are
// put in order: partitions answer as they like. With operator, stdin is a terminal, and with full-disk, stdout fails.
func (w *workbench) ctl(d *datadriven.TestData) string {
	line, stdin, _ := strings.Cut(d.Input, "\n<<\n")
	args := splitWords(strings.ReplaceAll(line, "$DIR", w.directory))
	for i := range args {
		args[i] = strings.NewReplacer("<ESC>", "\x1b", "<LF>", "\n", "<CSI>", "\u009b").Replace(args[i])
	}
	var stdout, stderr bytes.Buffer
	app := &App{
		Stdin: strings.NewReader(stdin), Stdout: &stdout, Stderr: &stderr,
		Env:              func(name string) string { return w.variables[name] },
		ConfigDir:        func() (string, error) { return w.directory, nil },
		StdoutIsTerminal: d.HasArg("terminal"),
		Terminal:         d.HasArg("operator"),
		Now:              func() time.Time { return transcriptTime },
	}
	if d.HasArg("full-disk") {
		app.Stdout = fullDisk{}
	}
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	status := app.Main(ctx, args)
	w.checkWidth(d, args, stdout.String())
	out := strings.NewReplacer("\x1b", "<ESC>", "\u009b", "<CSI>").Replace(stdout.String())
	if d.HasArg("sorted") {
		out = strings.Join(slices.Sorted(strings.Lines(out)), "")
	}
	for _, line := range strings.Split(strings.TrimSuffix(stderr.String(), "\n"), "\n") {
		if line != "" {
			out += "! " + line + "\n"
		}
	}
	if status != 0 {
		out += fmt.Sprintf("[exit %d]\n", status)
	}
	return w.normalize(out)
}

// checkWidth holds tables for people to what a terminal shows. Records are as
// long as they are.
func (w *workbench) checkWidth(d *datadriven.TestData, args []string, stdout string) {
	for _, arg := range args {
		if strings.HasPrefix(arg, "--format") || arg == "consume" {
			return
		}
	}
	for line := range strings.SplitSeq(stdout, "\n") {
		if n := utf8.RuneCountInString(line); n > columnsMax {
			d.Fatalf(w.t, "%d columns are more than %d: %s", n, columnsMax, line)
		}
	}
}

var drawn = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`), "UUID"},
	{regexp.MustCompile(`\b[A-Z2-7]{26}\b`), "PASSWORD"},
	{regexp.MustCompile(`("id": "|ID +|  |id: )[A-Za-z0-9_-]{22}("|\n)`), "${1}TOPIC-ID-TOPIC-ID-TOPI$2"},
	{regexp.MustCompile(`(Started +)\S+Z\b`), "${1}JUST-NOW"},
}

// normalize replaces what differs from run to run by something as wide.
func (w *workbench) normalize(out string) string {
	out = strings.ReplaceAll(out, w.directory, "$DIR")
	if w.cluster != nil {
		for i, address := range w.cluster.ListenAddrs() {
			_, port, err := net.SplitHostPort(address)
			if err != nil {
				w.t.Fatal(err)
			}
			out = regexp.MustCompile(`\b`+port+`\b`).ReplaceAllString(out, strings.Repeat("P", len(port)-1)+fmt.Sprint(i))
		}
	}
	for _, d := range drawn {
		out = d.pattern.ReplaceAllString(out, d.replacement)
	}
	return out
}

// splitWords splits a line as a shell does, with single quotes only.
func splitWords(line string) []string {
	var out []string
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			out[len(out)-1] += part
			continue
		}
		words := strings.Fields(part)
		if i > 0 && len(words) > 0 && !strings.HasPrefix(part, " ") {
			out[len(out)-1] += words[0]
			words = words[1:]
		}
		out = append(out, words...)
		if strings.HasSuffix(part, " ") {
			out = append(out, "")
		}
	}
	if n := len(out); n > 0 && out[n-1] == "" && strings.HasSuffix(line, " ") {
		out = out[:n-1]
	}
	return out
}
