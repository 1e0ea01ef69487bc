package runtime

// A simulated process has its own sync.Mutex and sync.RWMutex, for two reasons. Go's locks decide by the real clock which waiter
// comes next. And a killed host must not take a lock with it that it shares with other hosts, such as a logger's lock.

import "unsafe"

// SeededMutex lies over the first eight bytes of a sync.Mutex or a sync.RWMutex.
type SeededMutex struct {
	writer  int32 // the host of the writer plus one, or 0
	waiters int32
}

// seededLockWait is the lock for which a goroutine waits.
type seededLockWait struct {
	mutex    *SeededMutex
	isReader bool
}

type seededReader struct {
	mutex *SeededMutex
	host  int32
}

var (
	seededReaders     []seededReader // of all locks
	seededLockWaiters []*g           // of all locks, the oldest first
)

// Lock takes the lock for the code at a return address.
func (m *SeededMutex) Lock(isReader bool, caller uintptr) {
	if seededIsOfModule(caller) {
		seededAtLock.reach()
	}
	if m.TryLock(isReader) {
		return
	}
	getg().seeded.wait = seededLockWait{m, isReader}
	seededLockWaiters = seededWith(seededLockWaiters, getg())
	m.waiters++
	gopark(nil, nil, waitReasonSyncMutexLock, traceBlockSync, 0)
	m.noteAcquired(isReader)
}

// TryLock takes the lock if it is free, and no goroutine waits for it.
func (m *SeededMutex) TryLock(isReader bool) bool {
	if m.waiters > 0 || !m.take(getg().seeded.host, isReader) {
		return false
	}
	m.noteAcquired(isReader)
	return true
}

func (m *SeededMutex) take(host int32, isReader bool) bool {
	if m.writer != 0 && seededHosts[m.writer-1] != seededKilled {
		return false
	}
	if isReader {
		seededReaders = seededWith(seededReaders, seededReader{m, host})
		return true
	}
	if m.findReader(host) >= 0 {
		return false
	}
	m.writer = host + 1
	return true
}

// findReader returns the index of a reader, if possible on a given host; or -1.
func (m *SeededMutex) findReader(host int32) int {
	found := -1
	for i, reader := range seededReaders {
		if reader.mutex == m && (found < 0 || reader.host == host) {
			found = i
		}
	}
	return found
}

// noteAcquired informs the race detector. Writers release the address of the first field, and readers that of the second.
func (m *SeededMutex) noteAcquired(isReader bool) {
	if !raceenabled {
		return
	}
	raceacquire(unsafe.Pointer(&m.writer))
	if !isReader {
		raceacquire(unsafe.Pointer(&m.waiters))
	}
}

// Unlock releases a writer's lock.
func (m *SeededMutex) Unlock() {
	if m.writer == 0 {
		fatal("sync: unlock of unlocked mutex")
	}
	if raceenabled {
		racerelease(unsafe.Pointer(&m.writer))
	}
	m.writer = 0
	m.handOver()
}

// RUnlock releases a reader's lock.
func (m *SeededMutex) RUnlock() {
	i := m.findReader(getg().seeded.host)
	if i < 0 {
		fatal("sync: RUnlock of unlocked RWMutex")
	}
	if raceenabled {
		racereleasemerge(unsafe.Pointer(&m.waiters))
	}
	seededReaders = seededWithout(seededReaders, i)
	m.handOver()
}

// handOver gives the lock to its oldest waiters.
func (m *SeededMutex) handOver() {
	for i := 0; m.waiters > 0 && i < len(seededLockWaiters); {
		gp := seededLockWaiters[i]
		if gp.seeded.wait.mutex != m {
			i++
			continue
		}
		isAlive := seededHosts[gp.seeded.host] != seededKilled
		if isAlive && !m.take(gp.seeded.host, gp.seeded.wait.isReader) {
			return
		}
		seededLockWaiters = seededWithout(seededLockWaiters, i)
		m.waiters--
		if isAlive {
			goready(gp, 0)
		}
	}
}

// seededReleaseLocks releases the locks of a host that has been killed, as a database does when a connection ends.
func seededReleaseLocks(host int32) {
	for i := len(seededReaders) - 1; i >= 0; i-- {
		if seededReaders[i].host == host {
			seededReaders = seededWithout(seededReaders, i)
		}
	}
	for i := 0; i < len(seededLockWaiters); i++ {
		before := len(seededLockWaiters)
		seededLockWaiters[i].seeded.wait.mutex.handOver()
		if len(seededLockWaiters) < before {
			i = -1 // the list has changed
		}
	}
}

// seededWith and seededWithout avoid append and copy, which would show the runtime's own lists to the race detector.
func seededWith[T any](list []T, item T) []T {
	if len(list) == cap(list) {
		larger := make([]T, len(list), 2*len(list)+1)
		for i := range list {
			larger[i] = list[i]
		}
		list = larger
	}
	list = list[:len(list)+1]
	list[len(list)-1] = item
	return list
}

func seededWithout[T any](list []T, index int) []T {
	for i := index + 1; i < len(list); i++ {
		list[i-1] = list[i]
	}
	return list[:len(list)-1]
}
