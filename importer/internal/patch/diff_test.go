package patch

import (
	"errors"
	"os"
	"strings"
	"testing"
)

// Goal: a patch has no secret of the file, wherever the secret stands. It stays readable if it can, and git applies and reverts it.
func TestDiffHasNoSecret(t *testing.T) {
	padding := strings.Repeat("# a line with \xe4, in Latin-1\r\n", 3000)
	for before, isReadable := range map[string]bool{
		"a: 1\nacks: OLD\nb: 2\n":                                                           true,
		"password: MADE-UP\na: 1\nb: 2\nacks: OLD\nc: 3\n":                                  true,
		"a: 1\nacks: OLD\nb: 2\n- name: DB_PASSWORD\n  value: MADE-UP\n":                    true,
		"- name: DB_PASSWORD\n  value: MADE-UP\nacks: OLD\n":                                false,
		"a: 1\nacks: OLD\nssl.key.password: MADE-UP":                                        false,
		padding + "{ acks: OLD, url: 'https://me:MADE-UP@host', retries: OLD }\n" + padding: false,
	} {
		after := strings.ReplaceAll(before, "OLD", "all"+strings.Repeat("!", 200))
		patch := Heading + fileDiff{"a/first", "b/first", before, after}.text() + fileDiff{"a/second", "b/second", before, after}.text()
		hasSecret := strings.Contains(patch+string(deltaOf(before, after))+string(deltaOf(after, before)), "MADE-UP")
		if hasSecret || strings.Contains(patch, "GIT binary patch") == isReadable || !strings.Contains(patch, "all!") {
			t.Errorf("got\n%s", patch)
		}
		t.Chdir(t.TempDir())
		if err := errors.Join(os.WriteFile("first", []byte(before), 0o644), os.WriteFile("second", []byte(before), 0o644)); err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct{ flag, want string }{{"--verbose", after}, {"--reverse", before}} {
			git(t, []byte(patch), "apply", step.flag)
			if got, err := os.ReadFile("second"); string(got) != step.want {
				t.Fatalf("git apply %s gives another text (%v):\n%s", step.flag, err, patch)
			}
		}
	}
}
