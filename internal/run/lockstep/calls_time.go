//go:build linux && amd64

package lockstep

import (
	"time"

	"golang.org/x/sys/unix"
)

var timeCalls = []call{
	{unix.SYS_CLOCK_GETTIME, "clock_gettime", (*Machine).clockTime, nil},
	{unix.SYS_GETTIMEOFDAY, "gettimeofday", (*Machine).timeOfDay, nil},
	{unix.SYS_NANOSLEEP, "nanosleep", (*Machine).nanosleep, nil},
	{unix.SYS_CLOCK_NANOSLEEP, "clock_nanosleep", (*Machine).clockSleep, nil},
	{unix.SYS_SCHED_YIELD, "sched_yield", (*Machine).yieldProcessor, nil},
}

// timeValue is struct timespec, or struct timeval. Fraction counts nanoseconds or microseconds.
type timeValue struct{ Seconds, Fraction int64 }

func timeValueOf(d, unit time.Duration) timeValue {
	return timeValue{int64(d / time.Second), int64(d % time.Second / unit)}
}

// duration is at most two hundred years, so that no sum with it overflows.
func (v timeValue) duration(unit time.Duration) time.Duration {
	const secondsMax = 200 * 365 * 24 * 3600
	return time.Duration(min(v.Seconds, secondsMax))*time.Second + time.Duration(v.Fraction)*unit
}

func (v timeValue) isValid(unit time.Duration) bool {
	return v.Seconds >= 0 && v.Fraction >= 0 && v.Fraction < int64(time.Second/unit)
}

// read returns what a clock of a thread's host shows.
func (m *Machine) read(t *thread, clockID int) time.Duration {
	return m.now + t.guest.clock.offset(clockID)
}

// deadlineIn returns when a span will have passed on the clocks of a thread's host.
func (m *Machine) deadlineIn(t *thread, span time.Duration) time.Duration {
	return m.now + t.guest.clock.trueLength(span)
}

// after returns the deadline of a timeout in a thread's memory. A null pointer means no timeout.
func (m *Machine) after(t *thread, at uint64, unit time.Duration) time.Duration {
	if at == 0 {
		return Never
	}
	return m.deadlineIn(t, load[timeValue](t, at).duration(unit))
}

// when is after for a time on a clock.
func (m *Machine) when(t *thread, at uint64, clockID int) time.Duration {
	if at == 0 {
		return Never
	}
	return m.deadlineIn(t, load[timeValue](t, at).duration(time.Nanosecond)-m.read(t, clockID))
}

// afterMillis is after for an argument in milliseconds, of which a negative one means no timeout.
func (m *Machine) afterMillis(t *thread, millis int) time.Duration {
	if millis < 0 {
		return Never
	}
	return m.deadlineIn(t, time.Duration(millis)*time.Millisecond)
}

// writeRemaining tells a thread how much of its timeout is left.
func (m *Machine) writeRemaining(t *thread, at uint64, deadline, unit time.Duration) {
	if at != 0 {
		t.write(at, encode(timeValueOf(max(deadline-m.now, 0), unit)))
	}
}

func (m *Machine) clockTime(t *thread) bool {
	return t.answerWith(t.arg(1), encode(timeValueOf(m.read(t, t.intArg(0)), time.Nanosecond)), 0)
}

func (m *Machine) timeOfDay(t *thread) bool {
	if t.arg(0) == 0 {
		return true
	}
	return t.answerWith(t.arg(0), encode(timeValueOf(m.read(t, unix.CLOCK_REALTIME), time.Microsecond)), 0)
}

func (m *Machine) seconds(t *thread) bool {
	seconds := int64(m.read(t, unix.CLOCK_REALTIME) / time.Second)
	if t.arg(0) == 0 {
		return t.answer(seconds)
	}
	return t.answerWith(t.arg(0), encode(seconds), seconds)
}

func (m *Machine) nanosleep(t *thread) bool {
	return m.sleep(t, t.arg(0), m.after(t, t.arg(0), time.Nanosecond), t.arg(1))
}

func (m *Machine) clockSleep(t *thread) bool {
	if t.arg(1)&unix.TIMER_ABSTIME != 0 {
		return m.sleep(t, t.arg(2), m.when(t, t.arg(2), t.intArg(0)), 0)
	}
	return m.sleep(t, t.arg(2), m.after(t, t.arg(2), time.Nanosecond), t.arg(3))
}

func (m *Machine) sleep(t *thread, request uint64, deadline time.Duration, remaining uint64) bool {
	if request == 0 || !load[timeValue](t, request).isValid(time.Nanosecond) {
		return true // the kernel has the error
	}
	return m.await(t, &wait{
		deadline: deadline, timedOut: func() bool { return t.answer(0) },
		interrupted: func() bool {
			m.writeRemaining(t, remaining, deadline, time.Nanosecond)
			return t.refuse(unix.EINTR)
		},
	})
}

// yieldProcessor pauses a thread, so that a loop which yields until some time has come also ends.
func (m *Machine) yieldProcessor(t *thread) bool {
	const pause = 10 * time.Microsecond
	t.answer(0)
	return m.park(t, &wait{deadline: m.now + pause, isBetweenCalls: true})
}
