package source_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"golang.org/x/tools/txtar"

	"github.com/windtunnel/windtunnel/importer/internal/clusterfile"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
)

func readProgram(t *testing.T, name, text string) (*inventory.Description, error) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return clusterfile.Read([]string{"."}, userfile.Options{})
}

const python = "from confluent_kafka import Producer\n# Producer({'acks': 0})\nProducer({\n\t'acks': 1,\n})\n"

// Goal: a program gives the same client, with the same line, however an editor has saved it.
func TestSavedForms(t *testing.T) {
	wide := "\xff\xfe"
	for _, unit := range utf16.Encode([]rune(python)) {
		wide += string([]byte{byte(unit), byte(unit >> 8)})
	}
	for _, text := range []string{
		python, "\ufeff" + strings.ReplaceAll(python, "\n", "\r\n"), strings.ReplaceAll(python, "\n", "\r"), wide, python + "# caf\xe9",
	} {
		d, err := readProgram(t, "a.py", text)
		if err != nil || len(d.Clients) != 1 || d.Clients[0].Config[0].Value != "1" || d.Clients[0].Config[0].At.Line != 4 {
			t.Errorf("%q: %v, %+v", text, err, d)
		}
	}
}

// Goal: a program that cannot be read is named, with the reason.
func TestProgramsThatAreNotRead(t *testing.T) {
	const start = "const {Kafka}=require('kafkajs');new Kafka({}).producer();"
	for why, rest := range map[string]string{
		"minified": strings.Repeat("f();", 2000), "larger than": strings.Repeat("\n", 1<<20), "brackets": "}", "nested": strings.Repeat("[", 300),
	} {
		if _, err := readProgram(t, "a.js", start+rest); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v", why, err)
		}
	}
}

// Goal: no program stops the reader or its edits, and no password leaves a program.
func FuzzProgram(f *testing.F) {
	names := []string{"a.go", "a.java", "a.kt", "a.py", "a.js", "a.ts", "a.cs"}
	for _, sample := range filetest.Samples(f) {
		for _, file := range txtar.Parse([]byte(sample)).Files {
			for i, name := range names {
				if strings.HasSuffix(file.Name, name[1:]) {
					f.Add(uint8(i), string(file.Data))
				}
			}
		}
	}
	f.Fuzz(func(t *testing.T, language uint8, text string) {
		d, err := readProgram(t, names[int(language)%len(names)], text)
		if err != nil {
			return
		}
		for _, c := range d.Clients {
			for _, p := range c.Config {
				if strings.Contains(strings.ToLower(p.Name), "passw") {
					t.Errorf("%s has left the program", p.Name)
				}
				c.Code.Edits(p.Name, "1")
				c.Code.Edits(p.Name, "null")
			}
			c.Code.Edits("retry.retries", "9")
			c.Code.Edits("acks", "all")
		}
	})
}

// Goal: a log settles a client whose code could not be read, and closes its gap.
func TestLogSettlesClient(t *testing.T) {
	recorded, err := os.ReadFile("../kafkalog/testdata/tools/kafka/clients-4.2.0.log")
	if err != nil {
		t.Fatal(err)
	}
	blocks := strings.SplitN(string(recorded), "ProducerConfig values:", 3)
	d, err := filetest.Read(t, ". app.log\n-- Shop.java --\nimport org.apache.kafka.clients.producer.KafkaProducer;\n"+
		"class Shop { Object make(Properties p) { return new KafkaProducer<>(p); } }\n-- app.log --\nProducerConfig values:"+blocks[1])
	if err != nil || d.Clients[0].At.File != "Shop.java" || len(d.Notes.Gaps()) > 0 {
		t.Errorf("%v: %s", err, filetest.Describe(t, d))
	}
}

// Goal: no edit removes a setting whose key the file reads elsewhere. Its value can still change.
func TestKeyThatIsReadAgain(t *testing.T) {
	const start = "from confluent_kafka import Producer\nc = {\n  'linger.ms': 5,\n}\nProducer(c)\n"
	for rest, isRemoved := range map[string]bool{
		"": true, "d['linger.ms'] = 1": true, `wait(c["linger.ms"])`: false, "c.get('linger.ms')": false,
	} {
		d, err := readProgram(t, "a.py", start+rest)
		if err != nil {
			t.Fatal(err)
		}
		edits, name := d.Clients[0].Code.Edits, d.Clients[0].Config[0].Name
		if (edits(name, "null") != nil) != isRemoved || !strings.Contains(fmt.Sprint(edits(name, "777")), "777") {
			t.Errorf("%q: removal %v, change %v", rest, edits(name, "null"), edits(name, "777"))
		}
	}
}

// Goal: each way to read a key again keeps it from being removed, and a warning names the read if it is of the client's own settings.
func TestWaysToReadAKey(t *testing.T) {
	const python = "from kafka import KafkaProducer\nc = dict(\n  linger_ms=5,\n)\nKafkaProducer(**c)\n"
	const node = "const K = require('node-rdkafka')\nconst c = {\n  acks: 1,\n}\nnew K.Producer(c)\n"
	const java = "import org.apache.kafka.clients.producer.*;\nclass A { void f() {\nProperties c = new Properties();\n" +
		"c.put(ProducerConfig.LINGER_MS_CONFIG, 5);\nnew KafkaProducer<>(c);\n"
	for _, c := range []struct {
		name, text        string
		isKept, isWarning bool
	}{
		{"a.py", python + "wait(c['linger_ms'])", true, true},
		{"a.py", python + "wait(c.get('linger_ms'))", true, true},
		{"a.py", python + "wait(other['linger_ms'])", true, false},
		{"a.py", python + "show('linger_ms')", false, false},
		{"a.py", python + "names = ['linger_ms', 'a']", false, false},
		{"a.py", python + "names = ['a', 'linger_ms']", false, false},
		{"a.py", python + "wait(c['retries'])", false, false},
		{"a.js", node + "show(c.acks)", true, true},
		{"a.js", node + "show(acks)", false, false},
		{"a.js", node + "other.acks = 2", false, false},
		{"a.js", strings.Replace(node, "acks", "'acks'", 1) + "show(c.acks)", true, true},
		{"a.py", python + "wait(c[_linger_ms])", false, false},
		{"a.py", python + "show(c.get, 'linger_ms')", false, false},
		{"a.py", "from confluent_kafka import Producer\nclass Keys:\n  acks = 'acks'\nProducer({\n  Keys.acks: 1,\n})", false, false},
		{"A.java", java + `c.get("linger.ms"); } }`, true, true},
		{"A.java", java + "show(ProducerConfig.LINGER_MS_CONFIG); } }", false, false},
	} {
		d, err := readProgram(t, c.name, c.text)
		if err != nil {
			t.Fatal(err)
		}
		isKept := d.Clients[0].Code.Edits(d.Clients[0].Config[0].Name, "null") == nil
		if isKept != c.isKept || strings.Contains(fmt.Sprint(d.Notes.List), "do not remove it") != c.isWarning {
			t.Errorf("%s\nkept %t: %v", c.text, isKept, d.Notes.List)
		}
	}
}

// Goal: Micronaut's section is no client only if the application has code and a build file, and neither uses Micronaut's Kafka.
func TestUseOfMicronaut(t *testing.T) {
	const code, build = "-- a/src/main/java/A.java --\nclass A { /* sends to Kafka */ }\n", "-- a/build.gradle --\nimplementation "
	checkOutcomes(t, func(d *inventory.Description) []string { return []string{fmt.Sprint(len(d.Clients) - 1)} },
		"-- producer.properties --\nacks=all\n-- a/src/main/resources/application.yml --\nmicronaut: { application: { name: a } }\n"+
			"kafka: { producers: { p: { retries: 1 } } }\nCODE",
		code+build+"'a:kafka-tools'", "0",
		build+"'a:kafka-tools'", "1",
		code, "1",
		code+build+"'io.micronaut.kafka:micronaut-kafka'", "1",
		strings.Replace(code, "Kafka", "io.micronaut.configuration.kafka", 1)+build+"'a:kafka-tools'", "1",
	)
}

// Goal: Watermill's settings are edited only in a file that has sarama's names.
func TestEditsUnderWatermill(t *testing.T) {
	const program = "package a\nimport \"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka\"\n%s\nfunc f() {\n" +
		"c := kafka.DefaultSaramaSyncPublisherConfig()\nc.Producer.RequiredAcks = 1\n" +
		"kafka.NewPublisher(kafka.PublisherConfig{OverwriteSaramaConfig: c}, logger)\n}\n"
	for imported, want := range map[string]bool{`import "github.com/IBM/sarama"`: true, "": false} {
		d, err := readProgram(t, "a.go", fmt.Sprintf(program, imported))
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Clients[0].Code.Edits("Producer.Retry.Max", "20"); (got != nil) != want {
			t.Errorf("%q: got %v", imported, got)
		}
	}
}
