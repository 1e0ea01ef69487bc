//go:build linux && amd64

package lockstep

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file has the machine's most frequent system calls. None of them blocks, so they bypass Go's scheduler, whose monitor thread would
// otherwise wake up for each of them. A call of ptrace fails only for a thread that was killed. The machine learns of that when it
// waits for the thread.

func (t *thread) resume(request int, signal unix.Signal) {
	_, _, _ = unix.RawSyscall6(unix.SYS_PTRACE, uintptr(request), uintptr(t.tid), 0, uintptr(signal), 0, 0)
}

func (t *thread) moveRegisters(request int) {
	_, _, _ = unix.RawSyscall6(unix.SYS_PTRACE, uintptr(request), uintptr(t.tid), 0, uintptr(unsafe.Pointer(&t.regs.PtraceRegs)), 0, 0)
}

func (t *thread) loadRegisters()  { t.moveRegisters(unix.PTRACE_GETREGS) }
func (t *thread) storeRegisters() { t.moveRegisters(unix.PTRACE_SETREGS) }

// pollStatus returns 0 unless a thread has changed already. It usually has, because it shares the machine's processor.
func pollStatus(awaited int, status *unix.WaitStatus) (tid int) {
	const flags = unix.WALL | unix.WNOTHREAD | unix.WNOHANG
	pid, _, errno := unix.RawSyscall6(unix.SYS_WAIT4, uintptr(awaited), uintptr(unsafe.Pointer(status)), flags, 0, 0, 0)
	if errno != 0 {
		return 0
	}
	return int(pid)
}

// pollNow asks the kernel which files are ready, without waiting.
func pollNow(files []unix.PollFd) (ready int) {
	var noTime unix.Timespec
	for len(files) > 0 {
		n, _, errno := unix.RawSyscall6(unix.SYS_PPOLL, uintptr(unsafe.Pointer(&files[0])), uintptr(len(files)),
			uintptr(unsafe.Pointer(&noTime)), 0, 0, 0)
		if errno != unix.EINTR {
			return int(n)
		}
	}
	return 0
}

// copyFile returns the machine's own descriptor for a file of the process, or -1 if the process has no such file.
func (p *process) copyFile(fd int) int {
	ours, _, errno := unix.RawSyscall(unix.SYS_PIDFD_GETFD, uintptr(p.pidfd), uintptr(fd), 0)
	if errno != 0 {
		return -1
	}
	return int(ours)
}

func isNonblocking(fd int) bool {
	flags, _, _ := unix.RawSyscall(unix.SYS_FCNTL, uintptr(fd), unix.F_GETFL, 0) // an open file has flags
	return flags&unix.O_NONBLOCK != 0
}
