package logdirs

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/windtunnel/windtunnel/broker/host"
)

// temporarySuffix is of files that are not complete.
const temporarySuffix = ".tmp"

// WriteFile replaces a file of a data directory as a whole, durably. The temporary file has a fixed name, so crashes leave at most one.
func WriteFile(path string, data []byte) error {
	temporary := path + temporarySuffix
	file, err := create(temporary)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(temporary, path); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// create is os.Create for a file that other users cannot read.
func create(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, host.FileMode)
}

// copyFile makes a copy on stable storage.
func copyFile(from, into string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }() // it was only read
	target, err := create(into)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Sync(), target.Close())
}

// syncDir makes the names in a directory stable.
func syncDir(dir string) error {
	file, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
