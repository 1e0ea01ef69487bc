package textlayout

import "testing"

// Goal: a shell reads each text back as one word, and plain words stay plain.
func TestShellWord(t *testing.T) {
	for text, want := range map[string]string{
		"host:9092,a/b=1%": "host:9092,a/b=1%",
		"":                 "''",
		"a b":              "'a b'",
		"a$(b)c":           "'a$(b)c'",
		"a\n":              "'a\n'",
		"it's":             `'it'\''s'`,
	} {
		if got := ShellWord(text); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
