//go:build unix

package host

import (
	"bytes"
	"errors"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// Goal: the machine cannot tell that idle files give up their descriptors, whatever is renamed,
// replaced or removed meanwhile. Method: the same random operations on two directories, one
// without a limit and one with two descriptors, must have the same results.
func TestClosingIdleFilesChangesNothing(t *testing.T) {
	const descriptors = 2
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		free := newFiles(newVolumes([]string{t.TempDir()}), new(edge.Pool), slog.New(slog.DiscardHandler))
		tight := newFiles(newVolumes([]string{t.TempDir()}), new(edge.Pool), slog.New(slog.DiscardHandler))
		tight.descriptorsMax = func() int { return descriptors }
		for step := range 200 {
			op := drawDiskOp(random, edge.FileID(step), slices.Sorted(maps.Keys(free.byID)))
			var want, got edge.DiskResult
			free.perform(&op, &want)
			tight.perform(&op, &got)
			if got.Err != want.Err || got.Length != want.Length || got.Data != nil && !bytes.Equal(got.Data.Bytes(), want.Data.Bytes()) {
				t.Fatalf("seed %d, step %d, %+v: got %+v, want %+v", seed, step, op, got, want)
			}
			if n := tight.idle.Len(); n > descriptors && op.Kind == edge.OpOpen {
				t.Fatalf("seed %d, step %d: %d idle files are open", seed, step, n)
			}
		}
		free.closeAll()
		if tight.closeAll(); tight.count() != 0 || len(tight.root.children) != 0 {
			t.Errorf("seed %d: %d descriptors and the names %v are left", seed, tight.count(), tight.root.children)
		}
	}
}

func drawDiskOp(random *rand.Rand, fresh edge.FileID, open []edge.FileID) edge.DiskOp {
	dir := func() string { return string(rune('a' + random.IntN(3))) }
	path := func() string { return dir() + "/" + dir() }
	file := fresh
	if len(open) > 0 {
		file = open[random.IntN(len(open))]
	}
	write := edge.DiskOp{Kind: edge.OpWrite, File: file, Offset: random.Int64N(8), Data: edge.NewBuffer([]byte{byte(fresh)}).Whole()}
	read := edge.DiskOp{Kind: edge.OpRead, File: file, Length: 8}
	ops := []edge.DiskOp{
		write, write, write, read, read, read,
		{Kind: edge.OpMkdir, Path: dir()}, {Kind: edge.OpMkdir, Path: dir()},
		{Kind: edge.OpOpen, File: fresh, Path: path()}, {Kind: edge.OpOpen, File: fresh, Path: path()}, {Kind: edge.OpOpen, File: fresh, Path: path()},
		{Kind: edge.OpClose, File: file},
		{Kind: edge.OpRename, Path: path(), NewPath: path()}, {Kind: edge.OpRename, Path: dir(), NewPath: dir()},
		{Kind: edge.OpRemove, Path: []string{path(), path(), dir()}[random.IntN(3)]},
	}
	return ops[random.IntN(len(ops))]
}

// Goal: a closed segment that an operator has removed is an I/O error that names it. It must
// not come back as an empty file.
func TestRemovedIdleFileIsAnError(t *testing.T) {
	var log bytes.Buffer
	f := newFiles(newVolumes([]string{t.TempDir()}), new(edge.Pool), slog.New(slog.NewTextHandler(&log, nil)))
	var r edge.DiskResult
	f.perform(&edge.DiskOp{Kind: edge.OpOpen, File: 1, Path: "segment"}, &r)
	f.closeIdle(0)
	if err := os.Remove(f.path("segment")); err != nil {
		t.Fatal(err)
	}
	f.perform(&edge.DiskOp{Kind: edge.OpRead, File: 1, Length: 1}, &r)
	_, err := os.Stat(f.path("segment"))
	if r.Err != edge.ErrIO || !errors.Is(err, os.ErrNotExist) || !strings.Contains(log.String(), "segment was removed") {
		t.Errorf("%v, %v, %s", r.Err, err, log.String())
	}
}
