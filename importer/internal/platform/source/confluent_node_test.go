package source_test

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
)

// Goal: the block kafkaJS sets the properties that version 1.4.0 of the library gives librdkafka, and an edit uses the block's own keys.
func TestBlockOfConfluentsClient(t *testing.T) {
	for _, c := range []struct{ call, property, want, cure, edit string }{
		{"producer({ kafkaJS: { acks: 1 } })", "acks", "1", "all", "-1"},
		{"producer({ acks: 0, kafkaJS: { acks: 1 } })", "acks", "0", "all", "-1"},
		{"producer({ kafkaJS: { acks: -1 } })", "enable.idempotence", "", "true", ", idempotent: true"},
		{"producer({ kafkaJS: { acks: -1 } })", "retries", "5", "15", ", retry: { retries: 15 }"},
		{"producer({ kafkaJS: { acks: -1 } })", "linger.ms", "", "5", ""},
		{"producer({ kafkaJS: { retry: { retries: 2 } } })", "retries", "2", "15", "15"},
		{"producer()", "retries", "", "15", "{ 'retries': 15 }"},
		{"consumer({ kafkaJS: { groupId: 'a', fromBeginning: false } })", "auto.offset.reset", "latest", "earliest", "true"},
		{"consumer({ kafkaJS: { groupId: 'a' } })", "auto.offset.reset", "", "earliest", ", fromBeginning: true"},
		{"consumer({ kafkaJS: { groupId: 'a' } })", "session.timeout.ms", "30000", "9000", ", sessionTimeout: 9000"},
	} {
		d, err := filetest.Read(t, "-- a.js --\nconst { Kafka } = require('@confluentinc/kafka-javascript').KafkaJS\n"+
			"const kafka = new Kafka({})\nkafka."+c.call)
		if err != nil {
			t.Fatal(err)
		}
		var edits []string
		for _, e := range d.Clients[0].Code.Edits(c.property, c.cure) {
			edits = append(edits, e.Text)
		}
		if got, _ := fact.Find(d.Clients[0].Config, c.property); got.Value != c.want || strings.Join(edits, "") != c.edit {
			t.Errorf("%+v: got %q, and the edits %q", c, got.Value, edits)
		}
	}
}
