package output

import (
	"fmt"
	"os"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// FileBytesMax is the limit on one file of an output that is read back, and on one line of a shard's results.
const FileBytesMax = 256 << 20

// Read returns a file of an earlier output. It refuses a file past the limit without reading it.
func Read(path string) ([]byte, error) {
	tooLarge := fmt.Errorf("%s has more than %d MiB, which is the limit for a file of a report; check the path", path, FileBytesMax>>20)
	if info, err := os.Stat(path); err == nil && info.Size() > FileBytesMax {
		return nil, tooLarge
	}
	data, err := fileio.ReadStart(path, FileBytesMax+1)
	if len(data) > FileBytesMax { // a device or a pipe has no size
		return nil, tooLarge
	}
	return data, err
}
