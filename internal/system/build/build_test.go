package build

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersion(t *testing.T) {
	setting := func(key, value string) debug.BuildSetting { return debug.BuildSetting{Key: key, Value: value} }
	for want, info := range map[string]debug.BuildInfo{
		"(devel), go1.26.0":                         {GoVersion: "go1.26.0"},
		"v1.2.3, go1.26.0":                          {GoVersion: "go1.26.0", Main: debug.Module{Version: "v1.2.3"}},
		"v1.2.3, revision 0123abcd, go1.26.0":       {GoVersion: "go1.26.0", Main: debug.Module{Version: "v1.2.3"}, Settings: []debug.BuildSetting{setting("vcs.revision", "0123abcd"), setting("vcs.modified", "false")}},
		"(devel), revision 01 with changes, go1.26": {GoVersion: "go1.26", Settings: []debug.BuildSetting{setting("vcs.modified", "true"), setting("vcs.revision", "01")}},
	} {
		if got := versionOf(&info); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if !strings.Contains(Version(), "go1.") {
		t.Errorf("this test is %s", Version())
	}
}
