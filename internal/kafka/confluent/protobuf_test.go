package confluent

import (
	"strings"
	"testing"
)

// Goal: every file for which Confluent registers no reference needs none, and any other file does.
func TestEveryKnownImport(t *testing.T) {
	text := `syntax = "proto3"; import "google/protobuf/timestamp.proto";`
	for _, file := range googleTypes {
		text += `import "` + file.Path() + `";`
	}
	for path := range confluentFiles() {
		text += `import "` + path + `";`
	}
	if _, err := CompileProtobuf(text, nil); err != nil {
		t.Error(err)
	}
	_, err := CompileProtobuf(text+`import "shop/money.proto";`, nil)
	if err == nil || !strings.Contains(err.Error(), "shop/money.proto is not among") {
		t.Errorf("got %v", err)
	}
}

// Goal: a position has the zigzag bytes of Confluent's wire format, and one outside the schema is an error.
func TestPositions(t *testing.T) {
	p, err := CompileProtobuf(`syntax = "proto3"; message A {} message B { message C {} }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	for position, name := range map[string]string{"\x00": "A", "\x02\x02": "B", "\x04\x02\x00": "B.C"} {
		message, rest, err := p.ReadPosition([]byte(position + "rest"))
		if err != nil || string(message.FullName()) != name || string(rest) != "rest" || string(Position(message)) != position {
			t.Errorf("%q: %v, %q, %v", position, message, rest, err)
		}
	}
	for _, position := range []string{"", "\x01", "\x02\x04", "\x02\x01", "\x04\x00\x00"} {
		if _, _, err := p.ReadPosition([]byte(position)); err == nil {
			t.Errorf("%q names a message", position)
		}
	}
}
