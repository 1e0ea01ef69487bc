package container_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/container"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
)

// Goal: a node is ephemeral at the line that puts its logs beside its persistent volume. An unknown directory is a gap.
func TestLogDirectories(t *testing.T) {
	pod := func(image, name, value string) string {
		return fmt.Sprintf(`-- kafka.yaml --
apiVersion: apps/v1
kind: Deployment
spec:
  template:
    spec:
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }, { name: scratch, emptyDir: {} }]
      containers:
        - image: %s
          env: [{ name: KAFKA_%s, value: %q }]
          volumeMounts: [{ name: data, mountPath: /var/lib/kafka/data/ }, { name: scratch, mountPath: /var/lib/kafka/data/tmp }]
`, image, name, value)
	}
	const apache, confluent = "apache/kafka", "confluentinc/cp-kafka"
	const chart = "-- values.yaml --\nkraft: { enabled: true }\n"
	for _, c := range []struct {
		input      string
		line, gaps int
	}{
		{pod(apache, "LOG_DIRS", "/var/lib/kafka/data"), 0, 0},
		{pod(apache, "LOG_DIR", "/var/lib/kafka/data/$(POD)"), 0, 0},
		{pod(apache, "LOG_DIRS", "/var/lib/kafka/data2"), 9, 0},
		{pod(apache, "LOG_DIRS", "/var/lib/kafka/data/a, /tmp/$(POD)"), 9, 0},
		{pod(apache, "LOG_DIRS", "/var/lib/kafka/data/tmp/a"), 9, 0},
		{pod(apache, "LOG_DIRS", "/var/$(REST)"), 0, 1},
		{pod(apache, "NODE_ID", "1"), 10, 0},
		{pod(confluent, "NODE_ID", "1"), 0, 0},
		{pod("shop/kafka", "NODE_ID", "1"), 0, 1},
		{pod("shop/kafka", "METADATA_LOG_DIR", "/var/lib/kafka/data"), 0, 1},
		{pod("shop/kafka", "LOG_DIRS", "/var/lib/kafka/data"), 0, 0},
		{pod(confluent, "METADATA_LOG_DIR", "/metadata"), 9, 0},
		{chart + "extraConfig: log.dirs=/data\nimage: { tag: 3.9.0 }", 2, 0},
		{chart + "extraConfig: log.dirs=/data", 0, 1},
		{chart + "extraConfig: log.dirs=/data/a\ncontroller: { persistence: { mountPath: /data } }", 0, 0},
		{chart + "controller: { persistence: { mountPath: /data } }", 0, 0},
		{chart + "replicaCount: 3\nlogsDirs: /data\nimage: { tag: 3.4.0 }", 3, 0},
	} {
		d, err := filetest.Read(t, c.input)
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Cluster.Nodes[0].Ephemeral; got.Value != (c.line > 0) || got.At.Line != c.line || len(d.Notes.Gaps()) != c.gaps {
			t.Errorf("%+v: got %+v and %v", c, got, d.Notes.Gaps())
		}
	}
}

// Goal: the cure for logs beside a volume is a directory in that volume. With two volumes the choice is the user's.
func TestCureOfStrayLogs(t *testing.T) {
	const pod = `-- kafka.yaml --
apiVersion: v1
kind: Pod
spec:
  volumes: [{ name: a, persistentVolumeClaim: { claimName: a } }, { name: b, persistentVolumeClaim: { claimName: b } }]
  containers: [{ image: apache/kafka, env: [{ name: KAFKA_LOG_DIRS, value: /tmp/logs }], volumeMounts: [%s] }]
`
	for mounts, want := range map[string]string{
		"{ name: a, mountPath: /a }":                             "/a/logs",
		"{ name: a, mountPath: /a }, { name: b, mountPath: /b }": "",
		"{ name: a, mountPath: /a, readOnly: true }":             "",
	} {
		d, err := filetest.Read(t, fmt.Sprintf(pod, mounts))
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Cluster.Nodes[0].BetterLogDirectory; got != want {
			t.Errorf("%s: the cure is %q, want %q", mounts, got, want)
		}
		limit := container.WorkloadLimits(&d.Cluster, inventory.Change{Name: inventory.SettingStorage})
		if limit.Verdict != inventory.Manual || strings.Contains(limit.Text, "log.dirs="+want) != (want != "") {
			t.Errorf("%s: %+v", mounts, limit)
		}
	}
}

// Goal: the mount of a socket or a file is no place for logs, whatever the image.
func TestMountsThatHoldNoLogs(t *testing.T) {
	for _, image := range []string{"bitnami/kafka", "shop/kafka"} {
		d, err := filetest.Read(t, "-- k.yaml --\napiVersion: v1\nkind: Pod\nspec:\n  volumes: [{ name: a, hostPath: { path: /a } }]\n"+
			"  containers: [{ image: "+image+", volumeMounts: [{ name: a, mountPath: /var/run/docker.sock }] }]\n")
		if err != nil {
			t.Fatal(err)
		}
		if n := d.Cluster.Nodes[0]; !n.Ephemeral.Value || n.BetterLogDirectory != "" {
			t.Errorf("%s: %+v", image, n)
		}
	}
}

// Goal: an edit waits if Compose would replace a container of an installation, and with it the broker's logs.
func TestLogsBesideTheVolumesOfCompose(t *testing.T) {
	const always, inData = "restart: always, ", `environment: { KAFKA_LOG_DIRS: /data/logs }, `
	for service, waits := range map[string]bool{
		always + `image: apache/kafka, volumes: ["d:/var/lib/kafka/data"]`:                         true,
		`image: apache/kafka, volumes: ["d:/var/lib/kafka/data"]`:                                  false,
		always + `image: confluentinc/cp-kafka, volumes: ["d:/other"]`:                             false,
		always + inData + `image: apache/kafka, volumes: ["d:/data:rw"]`:                           false,
		always + inData + `image: apache/kafka, volumes: ["/data"]`:                                false,
		always + inData + `image: apache/kafka, volumes: ["/data:/other"]`:                         true,
		always + inData + `image: apache/kafka, volumes: ["d:/data:ro", "e:/e"]`:                   true,
		always + inData + `image: apache/kafka, volumes: [{ source: d, target: /data }]`:           false,
		always + inData + `image: apache/kafka, volumes: [{ type: tmpfs, target: /data }, "e:/e"]`: true,
		always + inData + `image: a/kafka, volumes: [{ target: /data, read_only: true }, "e:/e"]`:  true,
		always + `image: apache/kafka, volumes: ["/a.sock:/a.sock"]`:                               false,
		always + `environment: { KAFKA_LOG_DIRS: logs }, image: apache/kafka, volumes: ["d:/d"]`:   false,
	} {
		d, err := filetest.Read(t, "-- compose.yaml --\nservices: { kafka: { "+service+" } }\n")
		if err != nil {
			t.Fatal(err)
		}
		verdictOf := func(change inventory.Change) inventory.Verdict {
			if d.Cluster.Limits == nil {
				return inventory.Accepted
			}
			return d.Cluster.Limits(&d.Cluster, change).Verdict
		}
		if (verdictOf(inventory.Change{IsProperty: true}) == inventory.AfterStep) != waits {
			t.Errorf("%s: want %t", service, waits)
		}
		if verdictOf(inventory.Change{IsProperty: true, OfTopic: true})+verdictOf(inventory.Change{}) != inventory.Accepted {
			t.Errorf("%s: only a property of the brokers waits", service)
		}
	}
}

// Goal: a volume in Compose proves nothing about an unknown image, unless a property puts the logs on that volume.
func TestUnknownLogDirectoryInCompose(t *testing.T) {
	const volume = `, volumes: ["d:/data"]`
	for service, isGap := range map[string]bool{
		`image: shop/kafka`:          true,
		`image: shop/kafka` + volume: true,
		`image: shop/kafka, environment: { KAFKA_LOG_DIRS: /data/logs }` + volume: false,
		`image: apache/kafka, environment: { KAFKA_LOG_DIRS: logs }` + volume:     true,
		`image: confluentinc/cp-kafka` + volume:                                   false,
	} {
		d, err := filetest.Read(t, "-- compose.yaml --\nservices: { kafka: { "+service+" } }\n")
		if err != nil {
			t.Fatal(err)
		}
		if gaps := fmt.Sprint(d.Notes.Gaps()); strings.Contains(gaps, "the log directory is not known") != isGap {
			t.Errorf("%s: the gaps are %s", service, gaps)
		}
	}
}

// Goal: only the directories that a node's roles need must be on a volume. A broker fetches its metadata again.
func TestLogDirectoriesOfRoles(t *testing.T) {
	const pod = `-- kafka.yaml --
apiVersion: v1
kind: Pod
spec:
  volumes: [{ name: a, persistentVolumeClaim: { claimName: a } }]
  containers:
    - image: %s
      volumeMounts: [{ name: a, mountPath: /kept }]
      env: [{ name: KAFKA_PROCESS_ROLES, value: %q }, { name: KAFKA_%s, value: %s }, { name: KAFKA_METADATA_LOG_DIR, value: %s }]
`
	const apache, confluent = "apache/kafka", "confluentinc/cp-kafka"
	for _, c := range []struct {
		image, roles, key, data, metadata string
		isEphemeral                       bool
	}{
		{apache, "broker", "LOG_DIRS", "/kept", "/lost", false},
		{apache, "broker", "LOG_DIRS", "/lost", "/kept", true},
		{apache, "controller", "LOG_DIRS", "/lost", "/kept", false},
		{apache, "controller", "LOG_DIRS", "/kept", "/lost", true},
		{apache, "broker,controller", "LOG_DIRS", "/kept", "/lost", true},
		{apache, "broker,controller", "LOG_DIRS", "/lost", "/kept", true},
		{apache, "broker", "LOG_DIR", "/kept", "/kept", false},
		{confluent, "broker", "LOG_DIR", "/kept", "/kept", true}, // the image sets log.dirs, which wins over log.dir
	} {
		d, err := filetest.Read(t, fmt.Sprintf(pod, c.image, c.roles, c.key, c.data, c.metadata)+"-- broker.yaml --\n"+
			"{ apiVersion: v1, kind: Pod, spec: { containers: [{ image: apache/kafka, env: [{ name: KAFKA_PROCESS_ROLES, value: broker }] }] } }\n")
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(d.Cluster.Nodes, func(n inventory.Node) bool { return n.At.File == "kafka.yaml" })
		if i < 0 || d.Cluster.Nodes[i].Ephemeral.Value != c.isEphemeral {
			t.Errorf("%+v: got %+v", c, d.Cluster.Nodes)
		}
	}
}
