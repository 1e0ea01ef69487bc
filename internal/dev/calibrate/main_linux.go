package main

import "github.com/windtunnel/windtunnel/internal/dev/calibrate/window"

// The delayed link needs a network namespace.
func init() { subjects["window"] = window.Command }
