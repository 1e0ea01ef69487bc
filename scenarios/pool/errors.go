package pool

import (
	"errors"
	"slices"
	"syscall"

	"github.com/windtunnel/windtunnel/internal/search/shard"
)

// pathErrors mean that a path is wrong, which another attempt does not change.
var pathErrors = []syscall.Errno{
	syscall.ENOENT, syscall.ENOTDIR, syscall.EISDIR, syscall.EEXIST, syscall.ENAMETOOLONG, syscall.ELOOP, syscall.EINVAL,
	syscall.EACCES, syscall.EPERM, syscall.EROFS,
}

// IsIOError reports whether the machine is at fault for an error, and not the input: a full or failing disk, for example.
func IsIOError(err error) bool {
	if stored := new(Failure); errors.As(err, &stored) {
		return stored.IO
	}
	var errno syscall.Errno
	return errors.Is(err, shard.ErrBusy) || errors.As(err, &errno) && !slices.Contains(pathErrors, errno)
}

// Failure is an error as it passes between processes.
type Failure struct {
	Text string `json:"error,omitempty"`
	IO   bool   `json:"io_error,omitempty"`
}

func (f *Failure) Error() string { return f.Text }

func failureOf(err error) Failure {
	if err == nil {
		return Failure{}
	}
	return Failure{Text: err.Error(), IO: IsIOError(err)}
}

// err is nil for the zero Failure.
func (f *Failure) err() error {
	if f.Text == "" {
		return nil
	}
	return &Failure{f.Text, f.IO}
}
