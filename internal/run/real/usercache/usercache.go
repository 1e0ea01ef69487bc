// Package usercache builds what real runs need, such as a client library and its driver, once, in the user's cache directory.
package usercache

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
)

// Entry is a directory that is built from embedded sources. Its name changes with them.
type Entry struct {
	Dir     string
	sources fs.FS
}

// Find returns the entry of a kind. key is whatever else its content depends on.
func Find(kind, key string, sources fs.FS) (Entry, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return Entry{}, fmt.Errorf("find a cache directory: %w", err)
	}
	sum := []byte(key)
	entries, _ := fs.ReadDir(sources, ".") // embedded at build time
	for _, entry := range entries {
		text, _ := fs.ReadFile(sources, entry.Name())
		sum = append(sum, text...)
	}
	hash := sha256.Sum256(sum)
	return Entry{filepath.Join(root, "windtunnel", fmt.Sprintf("%s-%x", kind, hash[:8])), sources}, nil
}

// Built reports whether the directory exists.
func (e Entry) Built() bool {
	_, err := os.Stat(e.Dir)
	return err == nil
}

// Build runs a command in a copy of the sources and renames that to Dir, so that a concurrent run never sees half of the result.
func (e Entry) Build(cmd *exec.Cmd) error {
	if err := os.MkdirAll(filepath.Dir(e.Dir), 0o755); err != nil {
		return err
	}
	work, err := os.MkdirTemp(filepath.Dir(e.Dir), "building-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }() // after the rename there is nothing to remove
	if err := os.CopyFS(work, e.sources); err != nil {
		return err
	}
	cmd.Dir = work
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, bytes.TrimSpace(out))
	}
	if err := os.Rename(work, e.Dir); err != nil && !e.Built() { // otherwise another run was faster
		return err
	}
	return nil
}
