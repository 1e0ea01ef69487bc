//go:build linux && amd64

package lockstep

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	auditArch = unix.AUDIT_ARCH_X86_64
	// lastKnownCall is the highest number of a call whose effects the machine knows. Newer calls seem not to exist.
	lastKnownCall = unix.SYS_MSEAL
)

// callInstruction is the instruction syscall.
var callInstruction = [2]byte{0x0f, 0x05}

// registers are those of a stopped thread.
type registers struct{ unix.PtraceRegs }

func (r *registers) call() uint64              { return r.Orig_rax }
func (r *registers) replaceCall(number uint64) { r.Orig_rax = number }
func (r *registers) skipCall()                 { r.Orig_rax = math.MaxUint64 }
func (r *registers) result() int64             { return int64(r.Rax) }
func (r *registers) setResult(result int64)    { r.Rax = uint64(result) }
func (r *registers) stack() uint64             { return r.Rsp }
func (r *registers) instruction() uint64       { return r.Rip }

// prepareCall makes callInstruction perform a call.
func (r *registers) prepareCall(number uint64) { r.Rax, r.Orig_rax = number, math.MaxUint64 }

// repeatCall makes a thread perform the call again from which it is about to return.
func (r *registers) repeatCall() { r.Rax, r.Rip = r.Orig_rax, r.Rip-uint64(len(callInstruction)) }

func (r *registers) argument(i int) *uint64 {
	return [...]*uint64{&r.Rdi, &r.Rsi, &r.Rdx, &r.R10, &r.R8, &r.R9}[i]
}

func isNativeProgram(r *registers) bool {
	const codeSegment64 = 0x33
	return r.Cs == codeSegment64
}

// legacyCalls are the older forms of calls that newer processors have only once.
var legacyCalls = []call{
	{unix.SYS_TIME, "time", (*Machine).seconds, nil},
	{unix.SYS_ALARM, "alarm", (*Machine).alarm, nil},
	{unix.SYS_PAUSE, "pause", func(m *Machine, t *thread) bool { return m.await(t, &wait{deadline: Never}) }, nil},
	{unix.SYS_POLL, "poll", (*Machine).pollMillis, &argumentTest{argument: 2}},
	{unix.SYS_SELECT, "select", func(m *Machine, t *thread) bool { return m.selectFiles(t, time.Microsecond, nil) }, nil},
	{unix.SYS_EPOLL_WAIT, "epoll_wait", func(m *Machine, t *thread) bool { return m.epollWait(t, nil) }, &argumentTest{argument: 3}},
	{unix.SYS_SIGNALFD, "signalfd", func(m *Machine, t *thread) bool { return m.signalFile(t, 0) }, nil},
	{unix.SYS_STAT, "stat", statInto(1), nil},
	{unix.SYS_LSTAT, "lstat", statInto(1), nil},
}

// legacyDiskCalls are the same for diskCalls.
var legacyDiskCalls = []call{
	{unix.SYS_OPEN, "open", func(m *Machine, t *thread) bool { return m.openFile(t, t.pathIn(0), t.intArg(1)) }, nil},
	{unix.SYS_MKDIR, "mkdir", func(m *Machine, t *thread) bool { return m.makeDirectory(t, t.pathIn(0)) }, nil},
	{unix.SYS_UNLINK, "unlink", func(m *Machine, t *thread) bool { return m.remove(t, t.pathIn(0), false) }, nil},
	{unix.SYS_RMDIR, "rmdir", func(m *Machine, t *thread) bool { return m.remove(t, t.pathIn(0), true) }, nil},
	{unix.SYS_RENAME, "rename", func(m *Machine, t *thread) bool { return m.rename(t, t.pathIn(0), t.pathIn(1)) }, nil},
}

// trapTimestampCounter makes the instructions that read the processor's clock raise SIGSEGV.
func trapTimestampCounter(in *injector) {
	in.call("trap rdtsc", unix.SYS_PRCTL, unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV, 0, 0, 0)
}

// readTimestampCounter performs rdtsc or rdtscp for a thread, with one cycle for each nanosecond. It reports whether the thread rests at
// one.
func (m *Machine) readTimestampCounter(t *thread) bool {
	switch code := t.read(t.regs.Rip, 3); {
	case bytes.HasPrefix(code, []byte{0x0f, 0x31}):
		t.regs.Rip += 2
	case bytes.Equal(code, []byte{0x0f, 0x01, 0xf9}):
		t.regs.Rip, t.regs.Rcx = t.regs.Rip+3, 0
	default:
		return false
	}
	m.now += callCost
	cycles := uint64(m.now + uptimeAtStart)
	t.regs.Rax, t.regs.Rdx = cycles&math.MaxUint32, cycles>>32
	t.storeRegisters()
	return true
}

// clockAddress is where every program has the clock's page. The code below has this address in it.
const clockAddress = 0x60000

// tickCode counts a read, and leaves the time in rax. After too many reads it jumps over so many bytes, to a trapped call.
func tickCode(toTrap byte) []byte {
	return []byte{
		0x48, 0xff, 0x0c, 0x25, 0x08, 0x00, 0x06, 0x00, // dec qword [reads]
		0x78, toTrap, // js trap
		0x48, 0x81, 0x04, 0x25, 0x00, 0x00, 0x06, 0x00, 0xe8, 0x03, 0x00, 0x00, // add qword [now], 1000
		0x48, 0x8b, 0x04, 0x25, 0x00, 0x00, 0x06, 0x00, // mov rax, [now]
	}
}

// divideCode leaves the quotient of rax in rax, and the remainder in rdx.
func divideCode(divisor uint32) []byte {
	return slices.Concat([]byte{0x31, 0xd2, 0xb9}, encode(divisor), []byte{0x48, 0xf7, 0xf1}) // xor edx, edx; mov ecx, divisor; div rcx
}

// callCode makes a system call, and returns.
func callCode(number uint32) []byte {
	return slices.Concat([]byte{0xb8}, encode(number), callInstruction[:], []byte{0xc3}) // mov eax, number; syscall; ret
}

// clockFunctions replace those of the vDSO, so that a read of the clock needs no stop.
var clockFunctions = []clockFunction{
	{"__vdso_clock_gettime", slices.Concat(
		[]byte{0x83, 0xff, clocksInPage - 1, 0x77, 0x3c}, // cmp edi, 7; ja trap
		tickCode(0x32),
		[]byte{0x89, 0xff, 0x48, 0x03, 0x04, 0xfd, 0x10, 0x00, 0x06, 0x00}, // mov edi, edi; add rax, [offsets+8*rdi]
		divideCode(1e9),
		[]byte{0x48, 0x89, 0x06, 0x48, 0x89, 0x56, 0x08, 0x31, 0xc0, 0xc3}, // mov [rsi], rax; mov [rsi+8], rdx; xor eax, eax; ret
		callCode(unix.SYS_CLOCK_GETTIME),
	)},
	{"__vdso_gettimeofday", slices.Concat(
		[]byte{0x48, 0x85, 0xff, 0x74, 0x44}, // test rdi, rdi; jz trap
		tickCode(0x3a),
		[]byte{0x48, 0x03, 0x04, 0x25, 0x10, 0x00, 0x06, 0x00}, // add rax, [offsets]
		divideCode(1e3), divideCode(1e6),
		[]byte{0x48, 0x89, 0x07, 0x48, 0x89, 0x57, 0x08, 0x31, 0xc0, 0xc3}, // mov [rdi], rax; mov [rdi+8], rdx; xor eax, eax; ret
		callCode(unix.SYS_GETTIMEOFDAY),
	)},
	{"__vdso_time", callCode(unix.SYS_TIME)},
	{"__vdso_getcpu", callCode(unix.SYS_GETCPU)},
	{"__vdso_getrandom", []byte{0x48, 0xc7, 0xc0, 0xda, 0xff, 0xff, 0xff, 0xc3}}, // mov rax, -ENOSYS; ret
}

// jumpCode jumps to an address in the clock's page.
func jumpCode(to uint32) []byte {
	return append(binary.LittleEndian.AppendUint32([]byte{0xb8}, to), 0xff, 0xe0) // mov eax, to; jmp rax
}
