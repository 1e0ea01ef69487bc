package real

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/windtunnel/windtunnel/internal/run/real/process"
)

// FindBrokerd finds the brokerd to run: the one that was named, or beside this
// program, or in bin/, or on the PATH.
func FindBrokerd(named string) (string, error) {
	if err := process.CheckSystem(); err != nil {
		return "", err
	}
	if named != "" {
		if _, err := os.Stat(named); err != nil {
			return "", fmt.Errorf("--brokerd: %w", err)
		}
		return filepath.Abs(named)
	}
	candidates := []string{filepath.Join("bin", "brokerd")}
	if self, err := os.Executable(); err == nil {
		candidates = append([]string{filepath.Join(filepath.Dir(self), "brokerd")}, candidates...)
	}
	for _, path := range candidates {
		if _, err := os.Stat(path); err == nil {
			return filepath.Abs(path)
		}
	}
	if path, err := exec.LookPath("brokerd"); err == nil {
		return filepath.Abs(path)
	}
	return "", errors.New("--real needs brokerd: build it with `make build`, or name it with --brokerd PATH")
}
