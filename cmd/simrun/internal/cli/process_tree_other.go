//go:build !unix

package cli

import (
	"errors"
	"os/exec"
)

// processTree needs Unix signals. Real runs are refused before one is started.
type processTree struct{}

func startTree(*exec.Cmd, bool) (*processTree, error) { return nil, errors.ErrUnsupported }

func (*processTree) kill()         {}
func (*processTree) pause()        {}
func (*processTree) resume()       {}
func (*processTree) terminate()    {}
func (*processTree) running() bool { return false }
