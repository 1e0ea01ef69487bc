//go:build linux && amd64

package lockstep

import (
	"slices"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var timerCalls = []call{
	{unix.SYS_SETITIMER, "setitimer", (*Machine).setIntervalTimer, nil},
	{unix.SYS_GETITIMER, "getitimer", (*Machine).getIntervalTimer, nil},
	{unix.SYS_TIMER_CREATE, "timer_create", (*Machine).createTimer, nil},
	{unix.SYS_TIMER_SETTIME, "timer_settime", ofTimer(posixTimer, (*Machine).setTimer), nil},
	{unix.SYS_TIMER_GETTIME, "timer_gettime", ofTimer(posixTimer, (*Machine).getTimer), nil},
	{unix.SYS_TIMER_GETOVERRUN, "timer_getoverrun",
		ofTimer(posixTimer, func(_ *Machine, t *thread, _ *timer) bool { return t.answer(0) }), nil},
	{unix.SYS_TIMER_DELETE, "timer_delete", ofTimer(posixTimer, (*Machine).deleteTimer), nil},
	{unix.SYS_TIMERFD_CREATE, "timerfd_create", (*Machine).createTimerFile, nil},
	{unix.SYS_TIMERFD_SETTIME, "timerfd_settime", ofTimer(timerOfFile, (*Machine).setTimerFile), nil},
	{unix.SYS_TIMERFD_GETTIME, "timerfd_gettime", ofTimer(timerOfFile, (*Machine).getTimer), nil},
}

// timer is a timer of any kind. One that measures processor time never expires, because computing takes no time.
type timer struct {
	clockID       int
	due, interval time.Duration // due is Never while it is not armed
	expire        func(times uint64)
}

// timerValue is struct itimerspec, or struct itimerval.
type timerValue struct{ Interval, Left timeValue }

func (m *Machine) valueOf(x *timer, unit time.Duration) timerValue {
	if x == nil || x.due == Never {
		return timerValue{}
	}
	return timerValue{timeValueOf(x.interval, unit), timeValueOf(max(x.due-m.now, unit), unit)}
}

func (m *Machine) arm(x *timer, due, interval time.Duration) {
	m.disarm(x)
	x.due, x.interval = due, interval
	if x.clockID >= 0 && x.clockID != unix.CLOCK_PROCESS_CPUTIME_ID && x.clockID != unix.CLOCK_THREAD_CPUTIME_ID {
		m.timers = append(m.timers, x)
	}
}

func (m *Machine) disarm(x *timer) {
	if x != nil {
		x.due = Never
		m.timers = slices.DeleteFunc(m.timers, func(other *timer) bool { return other == x })
	}
}

// fireTimers returns when the next timer is due.
func (m *Machine) fireTimers() (next time.Duration) {
	next = Never
	for _, x := range slices.Clone(m.timers) {
		switch late := m.now - x.due; {
		case late < 0:
		case x.interval == 0:
			m.disarm(x)
			x.expire(1)
		default:
			times := late/x.interval + 1
			x.due += times * x.interval
			x.expire(uint64(times))
		}
		next = min(next, x.due)
	}
	return next
}

// setAlarm sets a process's timer of real time, and returns its former value.
func (m *Machine) setAlarm(p *process, value timerValue) (former timerValue) {
	former = m.valueOf(p.alarm, time.Microsecond)
	if p.alarm == nil {
		p.alarm = &timer{clockID: unix.CLOCK_MONOTONIC, expire: func(uint64) { m.send(p, unix.SIGALRM) }}
	}
	m.disarm(p.alarm)
	if left := value.Left.duration(time.Microsecond); left > 0 {
		c := p.guest.clock
		m.arm(p.alarm, m.now+c.trueLength(left), c.trueLength(value.Interval.duration(time.Microsecond)))
	}
	return former
}

func (m *Machine) alarm(t *thread) bool {
	former := m.setAlarm(t.process, timerValue{Left: timeValue{Seconds: int64(uint32(t.arg(0)))}}).Left.duration(time.Microsecond)
	if former == 0 {
		return t.answer(0)
	}
	return t.answer(int64(max(former.Round(time.Second)/time.Second, 1)))
}

func (m *Machine) setIntervalTimer(t *thread) bool {
	var former timerValue
	if t.intArg(0) == unix.ITIMER_REAL {
		former = m.setAlarm(t.process, load[timerValue](t, t.arg(1)))
	}
	if t.arg(2) == 0 {
		return t.answer(0)
	}
	return t.answerWith(t.arg(2), encode(former), 0)
}

func (m *Machine) getIntervalTimer(t *thread) bool {
	var value timerValue
	if t.intArg(0) == unix.ITIMER_REAL {
		value = m.valueOf(t.process.alarm, time.Microsecond)
	}
	return t.answerWith(t.arg(1), encode(value), 0)
}

// signalEvent is the beginning of struct sigevent.
type signalEvent struct {
	Value                  uint64
	Signal, Notify, Thread int32
}

// The values of signalEvent.Notify besides a signal to the process.
const (
	notifyNobody = 1
	notifyThread = 4
)

func (m *Machine) createTimer(t *thread) bool {
	p, id := t.process, int32(0)
	for p.timers[id] != nil {
		id++
	}
	event := signalEvent{Value: uint64(id), Signal: int32(unix.SIGALRM)}
	if t.arg(1) != 0 {
		event = load[signalEvent](t, t.arg(1))
	}
	if p.timers == nil {
		p.timers = map[int32]*timer{}
	}
	p.timers[id] = &timer{clockID: t.intArg(0), due: Never, expire: func(uint64) { m.notify(p, id, event) }}
	return t.answerWith(t.arg(2), encode(id), 0)
}

// notify sends the signal of a POSIX timer, unless its last one is still pending.
func (m *Machine) notify(p *process, id int32, event signalEvent) {
	const sentByTimer = -2
	i := slices.IndexFunc(p.threads, func(t *thread) bool { return event.Notify != notifyThread || t.id == int(event.Thread) })
	if event.Notify == notifyNobody || i < 0 || signalsOf(p.threads[i]).pending&setOf(syscall.Signal(event.Signal)) != 0 {
		return
	}
	info := &signalInfo{Signal: uint32(event.Signal), Code: sentByTimer, Sender: uint32(id), Value: event.Value}
	// Both calls fail only for a receiver that has ended.
	if event.Notify == notifyThread {
		_, _, _ = unix.Syscall6(unix.SYS_RT_TGSIGQUEUEINFO, uintptr(p.pid), uintptr(p.threads[i].tid), uintptr(event.Signal),
			uintptr(unsafe.Pointer(info)), 0, 0)
	} else {
		_, _, _ = unix.Syscall(unix.SYS_RT_SIGQUEUEINFO, uintptr(p.pid), uintptr(event.Signal), uintptr(unsafe.Pointer(info)))
	}
	p.mayHaveSignals = true
}

// ofTimer serves a call whose first argument names a timer.
func ofTimer(find func(*thread) *timer, serve func(*Machine, *thread, *timer) bool) func(*Machine, *thread) bool {
	return func(m *Machine, t *thread) bool {
		if x := find(t); x != nil {
			return serve(m, t, x)
		}
		return t.refuse(unix.EINVAL)
	}
}

func posixTimer(t *thread) *timer { return t.process.timers[int32(t.arg(0))] }

func timerOfFile(t *thread) *timer {
	if f := t.virtualFileAt(t.intArg(0)); f != nil {
		return f.timer
	}
	return nil
}

func (m *Machine) setTimer(t *thread, x *timer) bool {
	value, former := load[timerValue](t, t.arg(2)), m.valueOf(x, time.Nanosecond)
	if !value.Left.isValid(time.Nanosecond) || !value.Interval.isValid(time.Nanosecond) {
		return t.refuse(unix.EINVAL)
	}
	left := value.Left.duration(time.Nanosecond)
	if t.arg(1)&unix.TIMER_ABSTIME != 0 {
		left -= m.read(t, x.clockID)
	}
	m.disarm(x)
	if value.Left != (timeValue{}) {
		m.arm(x, m.deadlineIn(t, left), t.guest.clock.trueLength(value.Interval.duration(time.Nanosecond)))
	}
	if t.arg(3) == 0 {
		return t.answer(0)
	}
	return t.answerWith(t.arg(3), encode(former), 0)
}

func (m *Machine) getTimer(t *thread, x *timer) bool {
	return t.answerWith(t.arg(1), encode(m.valueOf(x, time.Nanosecond)), 0)
}

func (m *Machine) deleteTimer(t *thread, x *timer) bool {
	m.disarm(x)
	delete(t.process.timers, int32(t.arg(0)))
	return t.answer(0)
}

// deleteTimers deletes the POSIX timers of a process that ends, or runs another program.
func (m *Machine) deleteTimers(p *process) {
	for _, x := range p.timers { // the order has no effect
		m.disarm(x)
	}
	p.timers = nil
}

func (m *Machine) createTimerFile(t *thread) bool {
	clockID := t.intArg(0)
	if f := m.openRaisable(t, timerKind, t.arg(1)); f != nil {
		f.timer = &timer{clockID: clockID, due: Never, expire: func(times uint64) {
			f.expirations += times
			f.raise()
		}}
	}
	return true
}

func (m *Machine) setTimerFile(t *thread, x *timer) bool {
	f := t.virtualFileAt(t.intArg(0))
	f.expirations = 0
	f.lower(t)
	return m.setTimer(t, x)
}

// readExpirations serves a read of a timerfd.
func (f *virtualFile) readExpirations(t *thread) bool {
	switch {
	case t.regs.call() != unix.SYS_READ || t.arg(2) < 8:
		return t.refuse(unix.EINVAL)
	case f.expirations == 0:
		return t.refuse(unix.EAGAIN)
	}
	times := f.expirations
	f.expirations = 0
	f.lower(t)
	return t.answerWith(t.arg(1), encode(times), 8)
}
