package textlayout

import (
	"os"
	"strings"
	"testing"
)

// Goal: the locale decides as POSIX says, and a CI server without a locale keeps UTF-8.
func TestHasUnicode(t *testing.T) {
	type env = map[string]string
	for _, c := range []struct {
		env              env
		isTerminal, want bool
	}{
		{env{"LANG": "en_US.UTF-8"}, true, true},
		{env{"LANG": "C", "LC_CTYPE": "de_DE.utf8"}, true, true},
		{env{"LANG": "en_US.UTF-8", "LC_ALL": "C"}, false, false},
		{env{"LANG": "de_DE.ISO-8859-1"}, true, false},
		{env{"LANG": "C.UTF-8", "TERM": "dumb"}, true, false},
		{env{"LANG": "C.UTF-8", "TERM": "dumb"}, false, true},
		{env{}, false, true},
	} {
		if got := hasUnicode(func(name string) string { return c.env[name] }, c.isTerminal); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// Goal: only our own symbols change, and only on their way to a file or a terminal.
func TestForTerminal(t *testing.T) {
	t.Setenv("LC_ALL", "C")
	const text = "Zürich · 5 µs ▁█"
	if got := ForTerminal(os.Stdout, text); got != "Zürich | 5 us .#" {
		t.Error(got)
	}
	if got := ForTerminal(new(strings.Builder), text); got != text {
		t.Error(got)
	}
}
