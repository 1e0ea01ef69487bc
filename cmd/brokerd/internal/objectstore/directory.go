// Package objectstore owns brokerd's side of the store of tiered storage: the store in a directory, and the guard against a wrong store.
// The S3 client has a package of its own, so that only brokerd links it. No store knows what its objects hold.
package objectstore

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"runtime"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
)

const (
	// ownPrefix begins the keys that are no segments. In a segment's key the second part is a topic id, so no topic collides with them.
	ownPrefix = "__windtunnel/"
	// partialDir holds the objects that are being written.
	partialDir = ownPrefix + "partial"
	// syncBytes keeps each fsync short, because the host gives up an upload that stops reading.
	syncBytes = 32 << 20
)

// Directory is a store with one file for each object. It never creates the directory itself, which may be a missing mount.
type Directory string

// Put implements host.ObjectStore.
func (d Directory) Put(ctx context.Context, key string, content *io.SectionReader) error {
	return d.use(func(root *os.Root) error {
		partial := partialPrefix(key) + rand.Text()
		defer func() { _ = root.Remove(partial) }() // it is gone after a success, and Delete tries again
		if err := writeSynced(ctx, root, partial, content); err != nil {
			return err
		}
		if err := root.MkdirAll(path.Dir(key), host.DirMode); err != nil {
			return err
		}
		if err := root.Rename(partial, key); err != nil {
			return err
		}
		return syncParents(root, key)
	})
}

// Get implements host.ObjectStore.
func (d Directory) Get(_ context.Context, key string, part host.ByteRange, into io.Writer) error {
	return d.use(func(root *os.Root) error {
		file, err := root.Open(key)
		if errors.Is(err, fs.ErrNotExist) {
			return host.StoreFailuref(edge.StoreNotFound, "%s has no such file", d)
		}
		if err != nil {
			return err
		}
		_, err = io.Copy(into, io.NewSectionReader(file, part.Offset, part.Length))
		return errors.Join(err, file.Close())
	})
}

// Delete implements host.ObjectStore. It also removes what a killed broker has written of the object, and empty directories.
func (d Directory) Delete(_ context.Context, key string) error {
	return d.use(func(root *os.Root) error {
		partials, _ := fs.Glob(root.FS(), partialPrefix(key)+"*") // the pattern is valid
		for _, name := range append(partials, key) {
			err := root.Remove(name)
			if err == nil {
				err = syncDirectory(root, path.Dir(name))
			}
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
		for dir := path.Dir(key); dir != "." && root.Remove(dir) == nil; {
			dir = path.Dir(dir)
		}
		return nil
	})
}

// use opens the directory for each operation, so that a new mount takes effect.
func (d Directory) use(operation func(*os.Root) error) error {
	if info, err := os.Stat(string(d)); errors.Is(err, fs.ErrNotExist) || err == nil && !info.IsDir() {
		return host.StoreFailuref(edge.StoreRefused, "there is no directory %s: mount or create it, or correct %s", d, config.ObjectStoreProperty)
	}
	root, err := os.OpenRoot(string(d))
	if err == nil {
		err = errors.Join(operation(root), root.Close())
	}
	if errors.Is(err, fs.ErrPermission) {
		return host.StoreFailuref(edge.StoreRefused, "%v: let the user of brokerd read and write %s", err, d)
	}
	return err
}

func partialPrefix(key string) string {
	return fmt.Sprintf("%s/%x-", partialDir, sha256.Sum256([]byte(key)))
}

// writeSynced fails if ctx has ended, so that an upload that was given up does not appear much later.
func writeSynced(ctx context.Context, root *os.Root, name string, content *io.SectionReader) error {
	if err := root.MkdirAll(path.Dir(name), host.DirMode); err != nil {
		return err
	}
	file, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, host.FileMode)
	if err != nil {
		return err
	}
	for left := content.Size(); left > 0 && err == nil; left -= syncBytes {
		_, err = io.CopyN(file, content, min(left, syncBytes))
		err = errors.Join(err, file.Sync(), ctx.Err())
	}
	return errors.Join(err, file.Close())
}

func syncParents(root *os.Root, name string) (err error) {
	for name != "." && err == nil {
		name = path.Dir(name)
		err = syncDirectory(root, name)
	}
	return err
}

func syncDirectory(root *os.Root, name string) error {
	if runtime.GOOS == "windows" { // which cannot sync a directory
		return nil
	}
	dir, err := root.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
