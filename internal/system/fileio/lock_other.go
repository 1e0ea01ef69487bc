//go:build !linux && !darwin

package fileio

import "os"

// TryLock locks nothing on this system.
func TryLock(*os.File) bool { return true }
