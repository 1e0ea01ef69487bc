package spec

import (
	"os"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const withoutEvents = `
name: ways
duration: 2m
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1, config: { remote.log.storage.system.enable: true } } }
topics: { orders: { partitions: 3, replication.factor: 3, config: { remote.storage.enable: true } } }
workload:
  producers: [{ name: writer, topic: orders, rate: 100/s }]
  consumers: [{ name: reader, group: readers, topic: orders }]
`

func loadWithLine(line string) error {
	_, err := Load([]byte(withoutEvents+line+"\n"), "ways.yaml")
	return err
}

func loadWithSetting(text string) (*Scenario, error) {
	setting, err := yamltree.ParseSetting(text)
	if err != nil {
		return nil, err
	}
	s, _, err := LoadForHunt([]byte(withoutEvents), "ways.yaml", []yamltree.Setting{setting})
	return s, err
}

// Goal: every event and key that a scenario lacks is refused with advice, and with an example that loads.
func TestEveryRefusalNamesTheNearestWay(t *testing.T) {
	testtier.Long(t)
	check := func(way nearestWay, name string, err error) {
		t.Helper()
		if way.advice == "" || way.example == "" || err == nil || !strings.Contains(err.Error(), way.advice+", as in "+way.example) {
			t.Errorf("%s is not refused with a way: %v", name, err)
		}
	}
	for _, way := range nearestEvents {
		for name := range strings.FieldsSeq(way.names) {
			check(way, name, loadWithLine("timeline: [{ at: 10s, fault: "+name+" }]"))
			check(way, name, loadWithLine("timeline: [{ at: 10s, operator: "+strings.ToUpper(name)+" }]"))
		}
	}
	for _, way := range nearestEvents {
		if err := loadWithLine("timeline: [" + way.example + "]"); err != nil {
			t.Errorf("the example for %s: %v", way.names, err)
		}
	}
	for _, way := range nearestKeys {
		for name := range strings.FieldsSeq(way.names) {
			check(way, name, loadWithLine(name+": true"))
			check(way, name, loadWithLine("timeline: [{ at: 10s, fault: disk, "+strings.TrimSuffix(name, "s")+": x }]"))
			check(way, name, loadWithLine("timeline: [{ at: 10s, fault: kill, target: "+name+" }]"))
			node := strings.ReplaceAll(strings.TrimSuffix(name, "s"), "_", "-") + "-1"
			check(way, name, loadWithLine("timeline: [{ at: 10s, fault: kill, target: { node: "+node+" } }]"))
			_, err := loadWithSetting("cluster.brokers." + name + "=true")
			check(way, name, err)
		}
		_, err := loadWithSetting(way.example)
		if text, noFile := os.ReadFile("../../../" + way.example); noFile == nil {
			_, err = Load(text, way.example)
		}
		if err != nil {
			t.Errorf("the example for %s: %v", way.names, err)
		}
	}
}

// Goal: a fault that is written as an operator's action, or the reverse, is refused with the right key.
func TestVerbUnderTheOtherKey(t *testing.T) {
	for written, want := range map[string]string{"fault: restart": "write operator: restart", "operator: kill": "write fault: kill"} {
		if err := loadWithLine("timeline: [{ at: 10s, " + written + " }]"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", written, err)
		}
	}
}

// Goal: several log directories are accepted with the nearest way, and a single directory needs no advice.
func TestSeveralLogDirectories(t *testing.T) {
	for dirs, want := range map[string]bool{`"/a,/b"`: true, "/a": false} {
		s, err := loadWithSetting("cluster.brokers.config.log.dirs=" + dirs)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(strings.Join(s.Warnings(), " "), severalDisks) != want {
			t.Errorf("log.dirs=%s: %q", dirs, s.Warnings())
		}
	}
}
