package objectstore

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
)

func content(text string) *io.SectionReader {
	return io.NewSectionReader(strings.NewReader(text), 0, int64(len(text)))
}

func expect(t *testing.T, err error, kind edge.StoreError, text string) {
	t.Helper()
	if host.StoreErrorOf(err) != kind || !strings.Contains(fmt.Sprint(err), text) {
		t.Fatalf("got %q (%v), want %q with %q", host.StoreErrorOf(err), err, kind, text)
	}
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	expect(t, err, edge.StoreOK, "")
}

// Goal: an object is replaced whole or not at all, and its deletion leaves nothing, not even what a killed broker has written.
func TestDirectory(t *testing.T) {
	ctx, d := t.Context(), Directory(t.TempDir())
	givenUp, giveUp := context.WithCancel(ctx)
	giveUp()
	succeeds(t, d.Put(ctx, "a/b/c", content("older")))
	succeeds(t, d.Put(ctx, "a/b/c", content("abc")))
	expect(t, d.Put(givenUp, "a/b/c", content("late")), edge.StoreUnavailable, "canceled")
	expect(t, d.Put(ctx, "a/b/c", io.NewSectionReader(content("short"), 0, 9)), edge.StoreUnavailable, "EOF")
	for offset, want := range []string{"ab", "bc", "c", "", ""} {
		var got strings.Builder
		if err := d.Get(ctx, "a/b/c", host.ByteRange{Offset: int64(offset), Length: 2}, &got); err != nil || got.String() != want {
			t.Errorf("from %d: %q, %v", offset, &got, err)
		}
	}
	succeeds(t, os.WriteFile(filepath.Join(string(d), partialPrefix("a/b/c")+"killed"), nil, 0o600))
	succeeds(t, d.Delete(ctx, "a/b/c"))
	succeeds(t, d.Delete(ctx, "a/b/c"))
	expect(t, d.Get(ctx, "a/b/c", host.ByteRange{}, io.Discard), edge.StoreNotFound, "")
	for _, pattern := range []string{"a", partialDir + "/*"} {
		if left, _ := fs.Glob(os.DirFS(string(d)), pattern); len(left) > 0 {
			t.Errorf("%v are left", left)
		}
	}
}

// Goal: an object that takes several syncs is written to its last byte.
func TestLargeObject(t *testing.T) {
	d, end := Directory(t.TempDir()), new(strings.Builder)
	succeeds(t, d.Put(t.Context(), "a", content(strings.Repeat("x", syncBytes)+"y")))
	succeeds(t, d.Get(t.Context(), "a", host.ByteRange{Offset: syncBytes - 1, Length: 9}, end))
	if end.String() != "xy" {
		t.Errorf("the object ends with %q", end)
	}
}
