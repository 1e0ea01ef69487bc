package cli

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/windtunnel/windtunnel/internal/run/program/virtual"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// isVirtual reports whether the runs take place in virtual time, which is tried first.
func (f *execFlags) isVirtual() bool { return f.time != timeReal }

// inBestTime runs the whole command in virtual time. If that is impossible and the flags allow it, the command runs in real time.
func (a *App) inBestTime(f *execFlags, run func() error) error {
	if err := f.checkTimeValue(); err != nil {
		return err
	}
	err := run()
	obstacle, isObstacle := errors.AsType[*virtual.Obstacle](err)
	switch {
	case !isObstacle:
		return err
	case f.needsVirtualTime != "":
		return fmt.Errorf("%w\n%s only in virtual time.", obstacle, f.needsVirtualTime) //nolint:staticcheck // it is a whole sentence
	case f.time == timeVirtual:
		return fmt.Errorf("%w\nTo run in real time, leave out --time virtual.", obstacle) //nolint:staticcheck // likewise
	}
	a.warn("%s%s\n", realTimeNote, a.secrets.Hide(obstacle.Why))
	f.time = timeReal
	return run()
}

// checkTime returns why a scenario cannot run in the chosen time.
func (a *App) checkTime(s *spec.Scenario, f *execFlags) error {
	switch {
	case f.searches() || f.caseFile != "":
		f.needsVirtualTime = "--cases, --for and --case work"
	case s.Program != nil && len(s.Program.Servers) > 0:
		f.needsVirtualTime = "--with and program.servers work"
	case s.Program.IsSecured():
		f.needsVirtualTime = "program.tls and program.sasl work"
	}
	switch {
	case !f.isVirtual() && f.needsVirtualTime != "":
		return fmt.Errorf("%s only in virtual time; leave out --time real", f.needsVirtualTime)
	case !f.isVirtual():
		return nil
	case f.brokerd != "":
		return &virtual.Obstacle{Why: "--brokerd starts real brokers."}
	case f.time == "" && !supervises(s) && isPipe(a.Stdin):
		// What writes to the pipe may also use the program's addresses, before the program's first read shows that.
		return &virtual.Obstacle{Why: "the program's standard input is a pipe. If it needs no input, add < /dev/null."}
	}
	return a.World.CheckVirtualTime(s, f.against == againstKafka)
}

func isPipe(input io.Reader) bool {
	file, isFile := input.(*os.File)
	if !isFile {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}

// timeText is for the command that repeats a run, with a leading space.
func (f *execFlags) timeText() string {
	if f.time == "" {
		return ""
	}
	return " --time " + f.time
}
