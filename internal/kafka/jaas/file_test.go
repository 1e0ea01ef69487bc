package jaas

import (
	"reflect"
	"strings"
	"testing"
)

const sampleFile = "/* users */\r\nKafkaServer{\r\n  a.Plain required // ours\r\n  user_x=\"p;}\\\"\";\r\n  a.Scram optional;\r\n};\r\n" +
	"\"Client\" { b.Digest required useKeyTab=true; }"

// Goal: sections keep their names, lines and modules, whatever the layout.
func TestParseFile(t *testing.T) {
	want := []Section{
		{"KafkaServer", 2, []*Login{{"a.Plain", []Option{{"user_x", `p;}"`}}}, {Module: "a.Scram"}}},
		{"Client", 7, []*Login{{"b.Digest", []Option{{"useKeyTab", "true"}}}}},
	}
	if got, err := ParseFile(sampleFile); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}

// Goal: a mistake is named with its line, and without a password.
func TestFileErrors(t *testing.T) {
	for text, want := range map[string]string{
		"A {\n m required password=\"hush\"\n};":      "line 3: the entry must end with a semicolon",
		"A {\n m required password=\"hush\";":         "line 2: the section A has no closing brace",
		"# hush\nA { };":                              "line 1: expected a section",
		"A { };\nA { };":                              "line 2: the section A is there twice",
		"A { m required a=b;\n password=\"hush\"; };": "line 2: expected the control flag",
	} {
		if _, err := ParseFile(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// Goal: any login of a file means the same as a property.
func FuzzParseFile(f *testing.F) {
	f.Add(sampleFile)
	f.Fuzz(func(t *testing.T, text string) {
		sections, _ := ParseFile(text)
		for _, s := range sections {
			for _, login := range s.Logins {
				if again, err := ParseLogin(login.Property()); err != nil || !reflect.DeepEqual(again, login) {
					t.Errorf("%+v became %+v, %v", login, again, err)
				}
			}
		}
	})
}
