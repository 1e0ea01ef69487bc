//go:build linux && amd64

package lockstep

import (
	"time"

	"golang.org/x/sys/unix"
)

// This file has the calls that are not trapped although they can block: writes, file locks, semaphores, and the opening of a FIFO.
// The watchdog has interrupted such a call, and the kernel starts it again when the thread goes on.

// restartUnlessHandled is the kernel's ERESTARTNOHAND: a result that starts the call again, unless a signal's handler runs first.
const restartUnlessHandled = -514

// The pause before a blocked call is tried again is a tenth of the time that the thread has been blocked, within these bounds.
const (
	retryPauseMin = 10 * time.Millisecond
	retryPauseMax = time.Second
)

func (m *Machine) parkBlocked(t *thread) bool {
	m.record(t, "blocked in "+nameOfCall(t.regs.call()))
	result := t.regs.result()
	if result == -int64(unix.EINTR) { // which semaphores return even for a signal that is never delivered
		t.setResult(restartUnlessHandled)
	}
	if data, isWrite := writtenData(t); isWrite {
		if result > 0 {
			return m.finishWrite(t, data[min(result, int64(len(data))):], result)
		}
		w := &wait{deadline: Never}
		w.watch(t, t.intArg(0), unix.POLLOUT)
		return m.park(t, w)
	}
	if result >= 0 { // it has done a part, as recv with MSG_WAITALL may
		return true
	}
	t.blockedFor += t.retryPause()
	return m.park(t, &wait{deadline: m.now + t.retryPause()})
}

func (t *thread) retryPause() time.Duration {
	return min(max(t.blockedFor/10, retryPauseMin), retryPauseMax)
}

// writtenData returns all bytes of the write at which a thread rests.
func writtenData(t *thread) (data []byte, isWrite bool) {
	var vectors []ioVector
	switch t.regs.call() {
	case unix.SYS_WRITE, unix.SYS_PWRITE64, unix.SYS_SENDTO:
		vectors = []ioVector{{t.arg(1), t.arg(2)}}
	case unix.SYS_WRITEV:
		vectors = loadVectors(t, t.arg(1), t.arg(2))
	case unix.SYS_SENDMSG:
		const vectorsField = 16
		vectors = loadVectors(t, t.word(t.arg(1)+vectorsField), t.word(t.arg(1)+vectorsField+8))
	default:
		return nil, false
	}
	for _, v := range vectors {
		data = append(data, t.read(v.Base, v.Length)...)
	}
	return data, true
}

// ioVector is struct iovec.
type ioVector struct{ Base, Length uint64 }

func loadVectors(t *thread, at, count uint64) (vectors []ioVector) {
	const vectorsMax, size = 1024, 16
	for i := range min(count, vectorsMax) {
		vectors = append(vectors, load[ioVector](t, at+i*size))
	}
	return vectors
}

// finishWrite writes the rest of a blocking write, of which the kernel had done a part. A signal or an error ends it with the count so far.
func (m *Machine) finishWrite(t *thread, rest []byte, written int64) bool {
	const pieceMax = 4096 // a pipe or socket that is ready takes so much without blocking
	w := &wait{deadline: Never, interrupted: func() bool { return t.setResult(written) }}
	w.proceed = func() bool {
		ours := t.process.copyFile(t.intArg(0))
		defer closeFile(ours)
		for len(rest) > 0 && pollNow([]unix.PollFd{{Fd: int32(ours), Events: unix.POLLOUT}}) > 0 {
			n, err := unix.Write(ours, rest[:min(len(rest), pieceMax)])
			if err != nil {
				return t.setResult(written)
			}
			rest, written = rest[n:], written+int64(n)
		}
		return m.finishWrite(t, rest, written)
	}
	if len(rest) == 0 || !w.watch(t, t.intArg(0), unix.POLLOUT) {
		return t.setResult(written)
	}
	return m.park(t, w)
}
