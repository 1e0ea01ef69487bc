package memory

import (
	"crypto/rand"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// createUnnamed creates a file that Windows deletes with its last handle.
func createUnnamed(dir string) (*os.File, error) {
	return os.OpenFile(filepath.Join(dir, "simrun-"+rand.Text()), os.O_RDWR|os.O_CREATE|os.O_EXCL|windows.O_FILE_FLAG_DELETE_ON_CLOSE, 0o600)
}
