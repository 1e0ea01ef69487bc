//go:build linux && amd64

package lockstep

import (
	"math"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// A wait with a timeout of 0 needs no stop: what is ready follows from the order of the threads.
var pollCalls = []call{
	{unix.SYS_EPOLL_PWAIT, "epoll_pwait", func(m *Machine, t *thread) bool { return m.epollWait(t, maskAt(t, t.arg(4))) },
		&argumentTest{argument: 3}},
	{unix.SYS_PPOLL, "ppoll", (*Machine).pollTimed, nil},
	{unix.SYS_PSELECT6, "pselect6", (*Machine).selectWithMask, nil},
}

// noTimeout is -1 as an argument.
const noTimeout = math.MaxUint64

// waitForFiles returns a wait whose timeout is one argument of the call. A signal lets the kernel perform the call without a timeout,
// so that the kernel applies the call's mask. The call returns at once, because that signal is pending.
func (m *Machine) waitForFiles(t *thread, deadline time.Duration, mask *signalSet, none change) *wait {
	return &wait{deadline: deadline, mask: mask, interrupted: func() bool {
		if result := m.perform(t, none); result < 0 {
			return t.setResult(-int64(unix.EINTR)) // and never a restart, which would begin the timeout again
		}
		return true
	}}
}

// An event loop that keeps waking up for nothing, as that of kafkajs 2 does every millisecond, would take most of a run's real time.
// Once idleWakesMin more of its short waits have timed out than have found an event, each lasts idleWaitMillis, as on a busy host.
// An event still ends the wait at once.
const idleWakesMin, idleWaitMillis = 500, 10

func (m *Machine) epollWait(t *thread, mask *signalSet) bool {
	millis := t.intArg(3)
	isShort := millis > 0 && millis < idleWaitMillis
	if isShort && t.idleWakes >= idleWakesMin {
		millis = idleWaitMillis
	}
	w := m.waitForFiles(t, m.afterMillis(t, millis), mask, change{3, noTimeout})
	w.timedOut = func() bool {
		if isShort {
			t.idleWakes = min(t.idleWakes+1, 2*idleWakesMin)
		} else {
			t.idleWakes = 0
		}
		return t.answer(0)
	}
	w.proceed = func() bool {
		t.idleWakes = max(t.idleWakes-1, 0)
		return true
	}
	return !w.watch(t, t.intArg(0), unix.POLLIN) || m.await(t, w)
}

func (m *Machine) pollMillis(t *thread) bool {
	return m.pollFiles(t, m.waitForFiles(t, m.afterMillis(t, t.intArg(2)), nil, change{2, noTimeout}))
}

func (m *Machine) pollTimed(t *thread) bool {
	w := m.waitForFiles(t, m.after(t, t.arg(2), time.Nanosecond), maskAt(t, t.arg(3)), change{2, 0})
	m.keepRealTimeOut(t, w, 2, time.Nanosecond)
	return m.pollFiles(t, w)
}

// keepRealTimeOut has the machine, and not the kernel, write how much of a timeout is left.
func (m *Machine) keepRealTimeOut(t *thread, w *wait, argument int, unit time.Duration) {
	at := t.arg(argument)
	if at == 0 {
		return
	}
	interrupted := w.interrupted
	w.interrupted = func() bool {
		m.writeRemaining(t, at, w.deadline, unit)
		return interrupted()
	}
	// With a timeout of 0 the kernel does not block, and clears the results of the files that are not ready.
	w.proceed = func() bool {
		t.write(at, encode(timeValue{}))
		m.perform(t)
		m.writeRemaining(t, at, w.deadline, unit)
		return true
	}
	w.timedOut = w.proceed
}

func (m *Machine) pollFiles(t *thread, w *wait) bool {
	const entrySize, entriesMax = 8, 1 << 20
	at := t.arg(0)
	entries := t.read(at, entrySize*min(t.arg(1), entriesMax))
	for entry := range slices.Chunk(entries, entrySize) {
		fd, events := int(int32(littleEndian.Uint32(entry))), int16(littleEndian.Uint16(entry[4:]))
		if fd >= 0 && !w.watch(t, fd, events) {
			w.isOver = always // the kernel reports a closed file at once
		}
		clear(entry[6:])
	}
	if w.timedOut == nil {
		w.timedOut = func() bool { return t.answerWith(at, entries, 0) }
	}
	return m.await(t, w)
}

func always() bool { return true }

func (m *Machine) selectWithMask(t *thread) bool {
	var mask *signalSet
	if t.arg(5) != 0 {
		mask = maskAt(t, t.word(t.arg(5)))
	}
	return m.selectFiles(t, time.Nanosecond, mask)
}

func (m *Machine) selectFiles(t *thread, unit time.Duration, mask *signalSet) bool {
	const timeoutArgument, filesMax = 4, 1 << 20
	count := min(max(t.intArg(0), 0), filesMax)
	w := m.waitForFiles(t, m.after(t, t.arg(timeoutArgument), unit), mask, change{timeoutArgument, 0})
	m.keepRealTimeOut(t, w, timeoutArgument, unit)
	for i, events := range []int16{unix.POLLIN, unix.POLLOUT, unix.POLLPRI} {
		if t.arg(i+1) == 0 {
			continue
		}
		bits := t.read(t.arg(i+1), uint64(count+7)/8)
		for fd := range count {
			if bits[fd/8]>>(fd%8)&1 != 0 && !w.watch(t, fd, events) {
				w.isOver = always // the kernel has the error
			}
		}
	}
	return m.await(t, w)
}
