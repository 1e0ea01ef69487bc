package template

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"
)

func sample() *Record {
	return &Record{Number: 7, Key: 3, Time: time.UnixMilli(1500), Random: rand.New(rand.NewPCG(1, 2)), Value: []byte(`{"to":{"name":"ann"}}`)}
}

// Goal: each placeholder is filled in, and the braces of JSON stay as they are.
func TestFill(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":{"id":{{n}}}}`:          `\{"a":\{"id":7\}\}`,
		`{{ key }}/{{value.to.name}}`: `3/ann`,
		`{{time}} {{millis}}`:         `1970-01-01T00:00:01.500Z 1500`,
		`{{int -2 -2}} {{int 1 9}}`:   `-2 [1-9]`,
		`{{choice red green}}`:        `red|green`,
		`{{uuid}}`:                    `[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}`,
		`{{"broken": 1}}`:             `\{\{"broken": 1\}\}`,
	} {
		template, err := Parse(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := template.Fill(sample()); !regexp.MustCompile("^(" + want + ")$").Match(got) {
			t.Errorf("%s became %s", text, got)
		}
	}
}

// Goal: a wrong placeholder is named.
func TestWrongPlaceholders(t *testing.T) {
	for _, text := range []string{"{{id}}", "{{n 1}}", "{{int 5}}", "{{int 5 1}}", "{{choice}}", "{{value.}}"} {
		if _, err := Parse("a" + text); err == nil || !strings.HasPrefix(err.Error(), text) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// Goal: no text makes a template panic.
func FuzzTemplate(f *testing.F) {
	f.Add(`{"a":{{int 1 2}},"b":"{{choice x y}}{{value.a.0}}"}`)
	f.Fuzz(func(_ *testing.T, text string) {
		if template, err := Parse(text); err == nil {
			template.Fill(sample())
		}
	})
}
