//go:build linux && amd64

package lockstep

import (
	"encoding/binary"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// process is one process of a guest.
type process struct {
	guest       *Guest
	pid         int // outside the guest
	id          int // inside
	pidfd       int
	parent      *process
	threads     []*thread
	vforkParent *thread // which waits until this process ends or runs another program
	// childEvents counts the ends of its children.
	childEvents int
	// mayHaveSignals is set from the sending of a signal until the machine has seen that none is pending.
	mayHaveSignals bool
	alarm          *timer
	timers         map[int32]*timer // those of timer_create
	signalFiles    []*virtualFile
}

// thread is one thread of a guest. It rests in a ptrace stop, unless it has the turn.
type thread struct {
	guest   *Guest
	process *process
	tid     int // outside the guest
	id      int // inside
	regs    registers
	signal  syscall.Signal // to deliver when it runs again
	wait    *wait          // while it is parked
	woken   *wait          // which may be over, while the thread is ready
	// busyCalls counts its calls since its last wait or pause, and busyPause is that pause.
	busyCalls int
	busyPause time.Duration
	// idleWakes counts its short waits for events that have found none.
	idleWakes int
	// blockedFor is how long it has tried a call that blocks.
	blockedFor time.Duration
	// childEventsSeen is set while the thread repeats a wait for a child that has just found none.
	childEventsSeen *int
	// hasTriedExec is set once the thread has called execve, in which it can lose its id.
	hasTriedExec bool
	isGone       bool
}

func (p *process) name() string {
	name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", p.pid)) // a process that is gone has no name
	return strings.TrimSpace(string(name))
}

func (p *process) canCopyFiles() error {
	ours, err := unix.PidfdGetfd(p.pidfd, 0, 0)
	if err == nil {
		closeFile(ours)
	}
	return err
}

// taskStatus is the text of /proc/TID/status.
type taskStatus string

func statusOf(tid int) taskStatus {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", tid)) // a thread that is gone has only zeros
	return taskStatus(text)
}

// number returns the last number of a line, which for an id is the one inside the guest.
func (s taskStatus) number(key string, base int) uint64 {
	_, rest, _ := strings.Cut(string(s), "\n"+key+":")
	line, _, _ := strings.Cut(rest, "\n")
	n, _ := strconv.ParseUint(line[strings.LastIndexAny(line, " \t")+1:], base, 64)
	return n
}

// poke writes to memory that may be read-only. It fails only for a thread that was killed.
func (t *thread) poke(at uint64, b []byte) { _, _ = unix.PtracePokeText(t.tid, uintptr(at), b) }

// arg returns an argument of the call at which the thread rests.
func (t *thread) arg(i int) uint64 { return *t.regs.argument(i) }

// intArg is arg for an argument of the type int.
func (t *thread) intArg(i int) int { return int(int32(t.arg(i))) }

// answer skips the call at which the thread rests, and gives it a result. It returns true, because the thread may go on.
func (t *thread) answer(result int64) bool {
	t.regs.skipCall()
	t.regs.setResult(result)
	t.storeRegisters()
	return true
}

func (t *thread) refuse(errno unix.Errno) bool { return t.answer(-int64(errno)) }

// answerWith is answer for a call that returns some bytes at an address.
func (t *thread) answerWith(at uint64, b []byte, result int64) bool {
	if !t.write(at, b) {
		return t.refuse(unix.EFAULT)
	}
	return t.answer(result)
}

// bytesMax bounds what the machine copies for one call, whatever length a program passes.
const bytesMax = 1 << 26

// read returns some of the thread's memory. What cannot be read is zero.
func (t *thread) read(at, length uint64) []byte {
	b := make([]byte, min(length, bytesMax))
	if len(b) > 0 {
		local, remote := unix.Iovec{Base: &b[0], Len: uint64(len(b))}, unix.RemoteIovec{Base: uintptr(at), Len: len(b)}
		_, _ = unix.ProcessVMReadv(t.tid, []unix.Iovec{local}, []unix.RemoteIovec{remote}, 0)
	}
	return b
}

// write reports whether the memory could be written.
func (t *thread) write(at uint64, b []byte) bool {
	if len(b) == 0 {
		return true
	}
	local, remote := unix.Iovec{Base: &b[0], Len: uint64(len(b))}, unix.RemoteIovec{Base: uintptr(at), Len: len(b)}
	n, err := unix.ProcessVMWritev(t.tid, []unix.Iovec{local}, []unix.RemoteIovec{remote}, 0)
	return err == nil && n == len(b)
}

var littleEndian = binary.LittleEndian

func (t *thread) word(at uint64) uint64     { return binary.LittleEndian.Uint64(t.read(at, 8)) }
func (t *thread) halfWord(at uint64) uint32 { return binary.LittleEndian.Uint32(t.read(at, 4)) }

// load reads a structure of the kernel's, which has no pointers, from the thread's memory.
func load[T any](t *thread, at uint64) (value T) {
	memory := bytesOf(unsafe.Slice(&value, 1))
	copy(memory, t.read(at, uint64(len(memory))))
	return value
}

// encode returns the bytes of such a structure.
func encode[T any](value T) []byte { return bytesOf([]T{value}) }

// bytesOf returns the memory of some such structures, with their padding.
func bytesOf[T any](values []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&values[0])), len(values)*int(unsafe.Sizeof(values[0])))
}
