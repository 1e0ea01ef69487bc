//go:build linux && amd64

package lockstep

import (
	"fmt"
	"slices"

	"golang.org/x/sys/unix"
)

// call is a system call that the machine traps. Every other call goes to the kernel without a stop.
type call struct {
	number uint64
	name   string
	// serve handles the call, and reports whether the thread may go on. If it leaves the thread as it is, the kernel performs the call.
	serve func(*Machine, *thread) bool
	// unless, if it is set, describes the uses of the call that need no stop.
	unless *argumentTest
}

// argumentTest holds if the low half of an argument has any of some bits. With no bits, it holds if that half is 0.
type argumentTest struct {
	argument int
	bits     uint32
}

// calls has the trapped calls by their numbers.
var calls [lastKnownCall + 1]*call

func init() {
	families := slices.Concat(timeCalls, timerCalls, futexCalls, pollCalls, readCalls, signalCalls, processCalls, hostCalls, statCalls,
		socketCalls, diskCalls, refusedCalls, legacyCalls)
	for i := range families {
		calls[families[i].number] = &families[i]
	}
}

// refusedCalls have no place in the machine. A program either has another way, or must run in real time.
var refusedCalls = []call{
	absent(unix.SYS_IO_URING_SETUP, "io_uring_setup"),
	absent(unix.SYS_IO_SETUP, "io_setup"),
	absent(unix.SYS_RSEQ, "rseq"), // which tells a thread its processor
	absent(unix.SYS_EPOLL_PWAIT2, "epoll_pwait2"),
	absent(unix.SYS_FUTEX_WAITV, "futex_waitv"),
	absent(unix.SYS_FUTEX_WAIT, "futex_wait"),
	absent(unix.SYS_FUTEX_WAKE, "futex_wake"),
	absent(unix.SYS_FUTEX_REQUEUE, "futex_requeue"),
	absent(unix.SYS_PERF_EVENT_OPEN, "perf_event_open"),
	absent(unix.SYS_USERFAULTFD, "userfaultfd"),
	absent(unix.SYS_PIDFD_SEND_SIGNAL, "pidfd_send_signal"),
	absent(unix.SYS_PIDFD_OPEN, "pidfd_open"),
	absent(unix.SYS_ADJTIMEX, "adjtimex"),
	absent(unix.SYS_CLOCK_ADJTIME, "clock_adjtime"),
	unrepeatable(unix.SYS_PTRACE, "ptrace"),
	unrepeatable(unix.SYS_MQ_TIMEDRECEIVE, "mq_timedreceive"),
	unrepeatable(unix.SYS_MQ_TIMEDSEND, "mq_timedsend"),
	{unix.SYS_SEMTIMEDOP, "semtimedop", func(m *Machine, t *thread) bool { return t.arg(3) == 0 || m.unsupported(t, "semtimedop") }, nil},
}

// absent is a call that the machine's kernel seems to lack, as older kernels do.
func absent(number uint64, name string) call {
	return call{number, name, func(_ *Machine, t *thread) bool { return t.refuse(unix.ENOSYS) }, nil}
}

func unrepeatable(number uint64, name string) call {
	return call{number, name, func(m *Machine, t *thread) bool { return m.unsupported(t, name) }, nil}
}

// untrappedNames name the untrapped calls in which a thread can block.
var untrappedNames = map[uint64]string{
	unix.SYS_WRITE: "write", unix.SYS_WRITEV: "writev", unix.SYS_SENDTO: "sendto", unix.SYS_SENDMSG: "sendmsg", unix.SYS_FLOCK: "flock",
	unix.SYS_FCNTL: "fcntl", unix.SYS_OPENAT: "openat", unix.SYS_SEMOP: "semop", unix.SYS_SENDFILE: "sendfile", unix.SYS_SPLICE: "splice",
}

func nameOfCall(number uint64) string {
	if number <= lastKnownCall && calls[number] != nil {
		return calls[number].name
	}
	if name := untrappedNames[number]; name != "" {
		return name
	}
	return fmt.Sprint("system call ", number)
}

// serve handles the trapped call at which a thread rests, and reports whether the thread may go on.
func (m *Machine) serve(t *thread) bool {
	number := t.regs.call()
	if number > lastKnownCall || calls[number] == nil { // a newer call, or one of another ABI
		return t.refuse(unix.ENOSYS)
	}
	m.now += callCost
	t.blockedFor = 0
	m.record(t, calls[number].name)
	return calls[number].serve(m, t) && !t.isGone
}

// filter places the seccomp program that traps the calls, and returns its address.
func (in *injector) filter(hasDisk bool) uint64 {
	const numberField, archField, argumentsField = 0, 4, 16
	loadField := func(offset int) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: uint32(offset)}
	}
	jump := func(test uint16, value uint32, ifTrue, ifFalse uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | test, K: value, Jt: ifTrue, Jf: ifFalse}
	}
	trap, allow := unix.SockFilter{Code: unix.BPF_RET,
		K: unix.SECCOMP_RET_TRACE}, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW}
	refuse := unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)}
	program := []unix.SockFilter{
		loadField(archField), jump(unix.BPF_JEQ, auditArch, 1, 0), refuse,
		loadField(numberField), jump(unix.BPF_JGT, lastKnownCall, 0, 1), refuse,
	}
	succeed := unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO}
	for _, c := range diskCalls {
		if hasDisk {
			program = append(program, jump(unix.BPF_JEQ, uint32(c.number), 0, 1), trap)
		}
	}
	for _, number := range syncCalls {
		program = append(program, jump(unix.BPF_JEQ, number, 0, 1), succeed)
	}
	for _, c := range calls {
		switch {
		case c == nil, slices.ContainsFunc(diskCalls, func(other call) bool { return other.number == c.number }):
		case c.unless == nil:
			program = append(program, jump(unix.BPF_JEQ, uint32(c.number), 0, 1), trap)
		default:
			test := jump(unix.BPF_JSET, c.unless.bits, 0, 1)
			if c.unless.bits == 0 {
				test = jump(unix.BPF_JEQ, 0, 0, 1)
			}
			program = append(program, jump(unix.BPF_JEQ, uint32(c.number), 0, 4), loadField(argumentsField+8*c.unless.argument), test, allow, trap)
		}
	}
	program = append(program, allow)
	return in.words(uint64(len(program)), in.bytes(bytesOf(program)))
}
