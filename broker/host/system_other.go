//go:build !unix

package host

import (
	"errors"
	"os"
	"runtime"
)

// checkSystem refuses to run a node: its logs rename and remove open files and sync directories.
func checkSystem() error {
	return errors.New("a node needs a Unix file system and does not run on " + runtime.GOOS + "; run it in WSL or in a Linux container")
}

func sendNow(uintptr, [][]byte) (int, error) { return 0, errors.ErrUnsupported }

func lockExclusively(*os.File) error { return errors.ErrUnsupported }

func descriptorsMax() int { return 0 }
