//go:build linux && amd64

package lockstep

import (
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// SharedDir is a directory in memory, of which each guest has its own. DiskDir is the part of it that a Disk follows.
const (
	SharedDir = "/dev/shm"
	DiskDir   = SharedDir + "/disk"
)

// Disk decides how long each change below a guest's DiskDir takes, and whether the change fails. It sees the changes in the order
// in which the files get them, so it can keep a copy, and know what a power loss would leave. It sees no write to a mapped file.
type Disk interface {
	// Submit is called when a thread begins a change. The disk must call Finish later.
	Submit(*FileOp)
}

// FileOpKind says what a FileOp does.
type FileOpKind uint8

// The kinds of operation. The fields that each one uses besides Path stand behind it.
const (
	CreateFile FileOpKind = iota + 1
	MakeDirectory
	WriteFile  // Offset, Data
	ResizeFile // Offset is the new size
	SyncFile
	SyncDirectory
	SyncMapping
	Rename // NewPath
	Remove // of a file, or of an empty directory
)

// FileOp is a system call that waits for a Disk.
type FileOp struct {
	Kind          FileOpKind
	Path, NewPath string // relative to DiskDir
	Offset        int64
	Data          []byte
	Thread        int // the id of the caller

	caller *thread
}

// OpenShared opens the guest's SharedDir. The directory outlives the guest until it is closed.
func (g *Guest) OpenShared() (*os.Root, error) {
	return os.OpenRoot(fmt.Sprint("/proc/", g.init.tid, "/root", SharedDir))
}

// prepareDisk creates the guest's DiskDir.
func (g *Guest) prepareDisk() error {
	shared, err := g.OpenShared()
	if err != nil {
		return err
	}
	defer func() { _ = shared.Close() }() // a directory has nothing to write
	name := DiskDir[len(SharedDir)+1:]
	if err := shared.Mkdir(name, 0o700); err != nil {
		return err
	}
	info, err := shared.Stat(name)
	if err != nil {
		return err
	}
	g.diskDevice = info.Sys().(*syscall.Stat_t).Dev
	g.diskRoot, err = shared.OpenRoot(name)
	return err
}

// submit lets a thread wait for the disk. As with a real disk, no signal ends that wait.
func (m *Machine) submit(t *thread, op *FileOp) bool {
	op.caller, op.Thread = t, t.id
	t.guest.disk.Submit(op)
	return m.park(t, &wait{deadline: Never, isBetweenCalls: true})
}

// Finish changes the file, and lets the thread go on. With an error other than 0 the call fails, and changes nothing but the first
// bytes of a write, which written counts.
func (op *FileOp) Finish(written int64, errno unix.Errno) {
	t := op.caller
	if t.isGone {
		return
	}
	m := t.guest.m
	if op.Kind == WriteFile {
		m.check("write to the disk of "+t.guest.name+", which lies in this machine's memory", op.write(written))
	}
	switch {
	case errno != 0:
		t.refuse(errno)
	case op.Kind == WriteFile:
		t.answer(written)
	default:
		m.perform(t)
	}
	if !t.isGone {
		m.wake(t)
	}
	m.hasNews = true
}

func (op *FileOp) write(length int64) error {
	t := op.caller
	ours := t.process.copyFile(t.intArg(0))
	if ours < 0 { // another thread has closed the file
		return nil
	}
	defer closeFile(ours)
	for done := int64(0); done < length; {
		n, err := unix.Pwrite(ours, op.Data[done:length], op.Offset+done)
		if err != nil {
			return err
		}
		done += int64(n)
	}
	if t.regs.call() == unix.SYS_PWRITE64 {
		return nil
	}
	_, err := unix.Seek(ours, op.Offset+length, unix.SEEK_SET)
	return err
}
