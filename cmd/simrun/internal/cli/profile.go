package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/pprof"

	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/internal/system/output"
)

// recording is what is written while a run lasts, beside its result: the trace
// and the profiles. All files are opened before the run.
type recording struct {
	trace                     *bufio.Writer
	traceFile                 *os.File
	cpu, heap                 *os.File
	peak                      *memory.PeakProfile
	traceOut, cpuOut, heapOut output.File
}

const traceBufferBytes = 1 << 20

// heapSampleBytes is the default of Go, which the program has switched off.
const heapSampleBytes = 512 << 10

func (a *App) newRecording(f *outputFlags) *recording {
	return &recording{
		traceOut: a.outFile(f.trace, "--trace", output.IsEventTrace),
		cpuOut:   a.outFile(f.cpuProfile, "--cpuprofile", output.IsProfile),
		heapOut:  a.outFile(f.memProfile, "--memprofile", output.IsProfile),
	}
}

// check refuses before any of the files is opened.
func (r *recording) check() error {
	return cmp.Or(r.traceOut.Check(), r.cpuOut.Check(), r.heapOut.Check())
}

func (r *recording) start() (err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, r.discard())
		}
	}()
	if r.traceOut.Path != "" {
		if r.traceFile, err = r.traceOut.Create(); err != nil {
			return err
		}
		r.trace = bufio.NewWriterSize(r.traceFile, traceBufferBytes)
	}
	if r.heapOut.Path != "" {
		runtime.MemProfileRate = heapSampleBytes
		if r.heap, err = r.heapOut.Create(); err != nil {
			return err
		}
	}
	if r.cpuOut.Path != "" {
		if r.cpu, err = r.cpuOut.Create(); err != nil {
			return err
		}
		if err = pprof.StartCPUProfile(r.cpu); err != nil {
			return fmt.Errorf("profile: %w", err)
		}
	}
	if r.heap != nil {
		r.peak = memory.StartPeakProfile()
	}
	return nil
}

func (r *recording) discard() error {
	var errs []error
	for _, file := range []*os.File{r.traceFile, r.heap, r.cpu} {
		if file != nil {
			errs = append(errs, file.Close())
		}
	}
	return errors.Join(errs...)
}

// finish completes the files.
func (r *recording) finish() error {
	var errs []error
	if r.cpu != nil {
		pprof.StopCPUProfile()
		if err := r.cpu.Close(); err != nil {
			errs = append(errs, r.cpuOut.Explain(err))
		}
	}
	if r.heap != nil {
		if err := errors.Join(r.peak.Finish(r.heap), r.heap.Close()); err != nil {
			errs = append(errs, r.heapOut.Explain(err))
		}
	}
	if r.trace != nil {
		if err := errors.Join(r.trace.Flush(), r.traceFile.Close()); err != nil {
			errs = append(errs, r.traceOut.Explain(err))
		}
	}
	return errors.Join(errs...)
}
