//go:build !windows

package memory

import (
	"errors"
	"os"
)

// createUnnamed creates a file and unlinks it at once.
func createUnnamed(dir string) (*os.File, error) {
	file, err := os.CreateTemp(dir, "simrun-*")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}
