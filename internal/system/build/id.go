package build

import (
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/zeebo/xxh3"
)

// ID identifies the running build: its Version and a hash of the executable.
// The hash distinguishes builds that have no VCS stamp or have uncommitted changes.
func ID() string { return id() }

var id = sync.OnceValue(func() string {
	// /proc/self/exe is still the running program after a rebuild has replaced its file.
	sum, err := hashFile("/proc/self/exe")
	if err != nil {
		path, _ := os.Executable() // an empty path fails below
		sum, err = hashFile(path)
	}
	if err != nil {
		return Version()
	}
	return Version() + ", executable " + sum
})

func hashFile(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }() // only read
	hash := xxh3.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", err
	}
	return fmt.Sprintf("%016x", hash.Sum64()), nil
}
