package runner

import (
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/reports"
)

// Amendment is what the caller of Run knows and the run cannot: that a second process did something else, for example.
type Amendment = verdict.Amendment

// Amend adds reasons to a result. Its verdict can only get worse, and a failure stays one.
func Amend(result *reports.Result, a Amendment) { verdict.Amend(result, a) }

// Crash is the amendment for a run that panicked with a value.
func Crash(value any) Amendment { return verdict.Crash(value) }
