//go:build !linux

package memory

import "errors"

// Resident is how much memory the process occupies now, as far as the Go runtime knows.
func Resident() int64 { return runtimeResident() }

func addressRoom() (uint64, error) { return 0, errors.ErrUnsupported }

func useHugePages() {}
