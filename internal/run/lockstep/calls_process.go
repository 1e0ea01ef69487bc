//go:build linux && amd64

package lockstep

import (
	"golang.org/x/sys/unix"
)

// The kernel itself stops a thread that has created a thread or a process, or has started a program: see Machine.step.
var processCalls = []call{
	{unix.SYS_EXIT, "exit", (*Machine).exitThread, nil},
	{unix.SYS_EXIT_GROUP, "exit_group", (*Machine).exitProcess, nil},
	{unix.SYS_EXECVE, "execve", (*Machine).expectProgram, nil},
	{unix.SYS_EXECVEAT, "execveat", (*Machine).expectProgram, nil},
	{unix.SYS_WAIT4, "wait4", func(m *Machine, t *thread) bool { return m.waitForChild(t, 2, 3, hasReapedChild) }, nil},
	{unix.SYS_WAITID, "waitid", func(m *Machine, t *thread) bool { return m.waitForChild(t, 3, 4, hasFilledInfo) }, nil},
}

func (*Machine) expectProgram(t *thread) bool {
	t.hasTriedExec = true
	return true
}

func (m *Machine) exitThread(t *thread) bool {
	p := t.process
	if t.tid == p.pid && len(p.threads) > 1 { // the kernel would report the first thread's end only after all others
		return m.park(t, &wait{deadline: Never, isBetweenCalls: true, isOver: func() bool { return len(p.threads) == 1 }})
	}
	_ = unix.PtraceCont(t.tid, 0) // fails for a thread that was killed
	m.nextStop(t)
	m.wakeJoiners(p)
	return false
}

func (m *Machine) exitProcess(t *thread) bool {
	_ = unix.PtraceCont(t.tid, 0) // fails for a thread that was killed
	m.awaitEnd(t.process)
	return false
}

// waitForChild first lets the kernel look for a child without waiting. If no child has ended, the thread repeats its call, and then rests
// in front of it until one does.
func (m *Machine) waitForChild(t *thread, optionsArgument, usageArgument int, hasFound func(*thread, int64) bool) bool {
	p, options := t.process, t.arg(optionsArgument)
	look := func() bool {
		result := m.perform(t, change{optionsArgument, options | unix.WNOHANG})
		isFound := result >= 0 && hasFound(t, result)
		if usage := t.arg(usageArgument); isFound && usage != 0 {
			t.write(usage, encode(unix.Rusage{}))
		}
		if result == 0 && !isFound && options&unix.WNOHANG == 0 {
			t.childEventsSeen = new(p.childEvents)
			t.regs.repeatCall()
			t.storeRegisters()
		}
		return true
	}
	seen := t.childEventsSeen
	if seen == nil {
		return look()
	}
	t.childEventsSeen = nil
	return m.await(t, &wait{deadline: Never, isOver: func() bool { return p.childEvents != *seen }, proceed: look})
}

func hasReapedChild(_ *thread, result int64) bool { return result > 0 }

// hasFilledInfo also clears the processor times in the result of waitid.
func hasFilledInfo(t *thread, _ int64) bool {
	const timesField = 32
	info := t.arg(2)
	if info == 0 {
		return true
	}
	t.write(info+timesField, make([]byte, 16))
	return load[signalInfo](t, info).Sender != 0
}
