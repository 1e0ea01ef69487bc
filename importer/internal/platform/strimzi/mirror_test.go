package strimzi_test

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
)

// Goal: a patch edits a mirror as YAML, and gives a property the key that KafkaMirrorMaker2 has for it.
func TestKeysOfAMirror(t *testing.T) {
	d, err := filetest.Read(t, `-- mm2.yaml --
kind: KafkaMirrorMaker2
spec: { target: { alias: b }, mirrors: [{ source: { alias: a }, sourceConnector: {} }] }`)
	if err != nil {
		t.Fatal(err)
	}
	mirror := d.Mirrors[0]
	if !mirror.InManifest {
		t.Error("the mirror is taken to be in a .properties file")
	}
	for name, want := range map[string]string{
		"groups":                    "/groupsPattern",
		"producer.max.request.size": "sourceConnector.config/producer.override.max.request.size",
	} {
		if key := mirror.KeyOf(name); key.Section+"/"+key.Name != want {
			t.Errorf("%s: got %+v, want %s", name, key, want)
		}
	}
}

// Goal: the checkpoint connector has a topic filter of its own, over which only the patterns of the mirror's entry win.
func TestFilterOfTheCheckpointConnector(t *testing.T) {
	for entry, want := range map[string]string{
		"sourceConnector: {}, checkpointConnector: { config: { topics.exclude: orders } }":           "topics.exclude=orders",
		"sourceConnector: {}, checkpointConnector: { config: { topics.blacklist: orders } }":         "topics.exclude=orders",
		"sourceConnector: {}, checkpointConnector: { config: { topics: orders } }":                   "topics=orders",
		"sourceConnector: {}, checkpointConnector: { config: { topics: orders } }, topicsPattern: a": "",
		"sourceConnector: {}, checkpointConnector: { config: { topics: orders }, state: stopped }":   "",
		"sourceConnector: { config: { topics: a } }, checkpointConnector: { config: { topics: a } }": "",

		"sourceConnector: { config: { topics.exclude: a } }, checkpointConnector: {}": `topics.exclude=mm2.*\.internal,.*\.replica,__.*`,
	} {
		d, err := filetest.Read(t, "-- mm2.yaml --\nkind: KafkaMirrorMaker2\n"+
			"spec: { target: { alias: b }, mirrors: [{ source: { alias: a }, "+entry+" }] }")
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, p := range d.Mirrors[0].Config {
			if name, isOwn := strings.CutPrefix(p.Name, mirrorconfig.CheckpointPrefix); isOwn {
				got += name + "=" + p.Value
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", entry, got, want)
		}
	}
}

// Goal: a note says that no failed task restarts in the scenario, if Strimzi would restart one.
func TestAutoRestartIsNamed(t *testing.T) {
	for restart, notes := range map[string]int{"{}": 1, "{ enabled: true }": 1, "{ enabled: false }": 0} {
		d, err := filetest.Read(t, "-- mm2.yaml --\nkind: KafkaMirrorMaker2\n"+
			"spec: { target: { alias: b }, mirrors: [{ source: { alias: a }, sourceConnector: { autoRestart: "+restart+" } }] }")
		if err != nil || len(d.Notes.List) != notes {
			t.Errorf("%s: %v, %+v", restart, err, d)
		}
	}
}
