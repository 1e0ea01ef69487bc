package output

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
)

// refusal names a file that is in the way of an output.
type refusal struct {
	path   string
	reason string
}

// The reasons of a refusal.
const (
	anInput          = "is an input of this command"
	present          = "exists already"
	notOurs          = "Windtunnel did not write"
	changed          = "was changed after Windtunnel wrote it"
	notOursOrChanged = notOurs + ", or which was changed since"
)

func (r *refusal) Error() string { return fmt.Sprintf("would replace %s, which %s", r.path, r.reason) }

// explained is an error that has its place and its cure.
type explained struct {
	text  string
	cause error
}

func (e *explained) Error() string { return e.text }
func (e *explained) Unwrap() error { return e.cause }

// Explain adds to an error of an output what was attempted, where, and what helps. flag is how the user names the output.
// It returns nil for nil.
func Explain(action, path, flag string, err error) error {
	if _, isExplained := errors.AsType[*explained](err); err == nil || isExplained {
		return err
	}
	if refused, is := errors.AsType[*refusal](err); is {
		return &explained{fmt.Sprintf("%s %v; move that file away, or give another path", flag, refused), err}
	}
	cure := "give another path with " + flag
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		cure = "free some space, or " + cure
	case errors.Is(err, fs.ErrPermission):
		cure = "make it writable, or " + cure
	case errors.Is(err, syscall.ENOTDIR), errors.Is(err, syscall.EEXIST):
		cure = "a file is where a directory is needed; remove it, or " + cure
	case errors.Is(err, fs.ErrNotExist):
		cure = "create the parent directory, or " + cure
	case errors.Is(err, syscall.EISDIR):
		cure = "it is a directory; add the name of a file"
	}
	// The message has the path once, and not the path of a temporary file.
	reason := err
	if at, is := errors.AsType[*fs.PathError](err); is {
		reason = at.Err
	} else if link, is := errors.AsType[*os.LinkError](err); is {
		reason = link.Err
	}
	firstLine, _, _ := strings.Cut(reason.Error(), "\n")
	return &explained{fmt.Sprintf("cannot %s %s: %s (%s)", action, path, firstLine, cure), err}
}

func isAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}
