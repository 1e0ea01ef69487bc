package edge

import (
	"strconv"
	"strings"
)

// A machine with several data directories sees them as one tree of files. The first is the root, and the host mounts each further one
// below the root, under a name that no topic can have. Each is a volume of its own: no rename leads from one to another.
const mountPrefix = "@"

// VolumeRoot returns the path of a data directory, counted from 0.
func VolumeRoot(volume int) string {
	if volume == 0 {
		return ""
	}
	return mountPrefix + strconv.Itoa(volume)
}

// VolumePath returns the path of an entry of a data directory.
func VolumePath(volume int, name string) string {
	if volume == 0 {
		return name
	}
	return VolumeRoot(volume) + "/" + name
}

// SplitVolume returns the data directory in which a path lies, and the path relative to that directory.
func SplitVolume(path string) (volume int, name string) {
	mounted, isMounted := strings.CutPrefix(path, mountPrefix)
	if !isMounted {
		return 0, path
	}
	number, name, _ := strings.Cut(mounted, "/")
	volume, err := strconv.Atoi(number)
	if err != nil || volume < 1 {
		return 0, path
	}
	return volume, name
}
