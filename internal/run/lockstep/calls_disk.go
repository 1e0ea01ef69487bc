//go:build linux && amd64

package lockstep

import (
	"bytes"
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// diskCalls are trapped only in a guest whose command has a Disk. Reads are not among them: they come from the page cache.
var diskCalls = append([]call{
	{unix.SYS_WRITE, "write", (*Machine).writeFile, nil},
	{unix.SYS_WRITEV, "writev", (*Machine).writeFile, nil},
	{unix.SYS_PWRITE64, "pwrite64", (*Machine).writeFile, nil},
	{unix.SYS_FTRUNCATE, "ftruncate", (*Machine).resizeFile, nil},
	{unix.SYS_FSYNC, "fsync", (*Machine).syncFile, nil},
	{unix.SYS_FDATASYNC, "fdatasync", (*Machine).syncFile, nil},
	{unix.SYS_MSYNC, "msync", (*Machine).syncMapping, nil},
	{unix.SYS_OPENAT, "openat", func(m *Machine, t *thread) bool { return m.openFile(t, t.pathAt(0), t.intArg(2)) }, nil},
	{unix.SYS_MKDIRAT, "mkdirat", func(m *Machine, t *thread) bool { return m.makeDirectory(t, t.pathAt(0)) }, nil},
	{unix.SYS_UNLINKAT, "unlinkat", func(m *Machine, t *thread) bool {
		return m.remove(t, t.pathAt(0), t.arg(2)&unix.AT_REMOVEDIR != 0)
	}, nil},
	{unix.SYS_RENAMEAT, "renameat", func(m *Machine, t *thread) bool { return m.rename(t, t.pathAt(0), t.pathAt(2)) }, nil},
	// The Disk would miss what these calls change. Each has an older call that programs fall back on.
	absent(unix.SYS_RENAMEAT2, "renameat2"),
	absent(unix.SYS_OPENAT2, "openat2"),
	absent(unix.SYS_PWRITEV, "pwritev"),
	absent(unix.SYS_PWRITEV2, "pwritev2"),
	absent(unix.SYS_FALLOCATE, "fallocate"),
	absent(unix.SYS_COPY_FILE_RANGE, "copy_file_range"),
}, legacyDiskCalls...)

// syncCalls succeed without any work in a guest without a Disk. No fault takes the real page cache, so a sync would only cost real time.
var syncCalls = []uint32{unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_SYNC_FILE_RANGE, unix.SYS_SYNCFS, unix.SYS_SYNC}

func (m *Machine) writeFile(t *thread) bool {
	ours := t.process.copyFile(t.intArg(0))
	defer closeFile(ours)
	name, stat := t.guest.diskFile(ours)
	if name == "" || stat.Mode&unix.S_IFMT != unix.S_IFREG {
		return true
	}
	op := &FileOp{Kind: WriteFile, Path: name}
	flags, _ := unix.FcntlInt(uintptr(ours), unix.F_GETFL, 0) // an open file has flags
	switch {
	case flags&unix.O_ACCMODE == unix.O_RDONLY:
		return true
	case flags&unix.O_APPEND != 0:
		op.Offset = stat.Size
	case t.regs.call() == unix.SYS_PWRITE64:
		op.Offset = int64(t.arg(3))
	default:
		op.Offset, _ = unix.Seek(ours, 0, unix.SEEK_CUR) // a regular file has a position
	}
	op.Data, _ = writtenData(t)
	return len(op.Data) == 0 || op.Offset < 0 || m.submit(t, op)
}

func (m *Machine) resizeFile(t *thread) bool {
	name, _ := t.diskFileAt(0)
	size := int64(t.arg(1))
	return name == "" || size < 0 || m.submit(t, &FileOp{Kind: ResizeFile, Path: name, Offset: size})
}

func (m *Machine) syncFile(t *thread) bool {
	switch name, stat := t.diskFileAt(0); {
	case name == "":
		return true
	case stat.Mode&unix.S_IFMT == unix.S_IFDIR:
		return m.submit(t, &FileOp{Kind: SyncDirectory, Path: name})
	default:
		return m.submit(t, &FileOp{Kind: SyncFile, Path: name})
	}
}

func (m *Machine) syncMapping(t *thread) bool {
	process, err := procfs.NewProc(t.process.pid)
	if !m.check("open a process", err) {
		return false
	}
	mappings, err := process.ProcMaps()
	if !m.check("read the mappings of a process", err) {
		return false
	}
	for _, one := range mappings {
		isThere := uint64(one.StartAddr) <= t.arg(0) && t.arg(0) < uint64(one.EndAddr)
		if name := t.guest.onDisk(one.Pathname); isThere && name != "" && t.guest.hasFile(name) {
			return m.submit(t, &FileOp{Kind: SyncMapping, Path: name})
		}
	}
	return true
}

// The next four functions leave a call to the kernel if it changes nothing on the disk, or if it must fail.

func (m *Machine) openFile(t *thread, name string, flags int) bool {
	if name == "" || flags&(unix.O_CREAT|unix.O_TRUNC) == 0 {
		return true
	}
	info, err := t.guest.diskRoot.Stat(name)
	switch {
	case err != nil && flags&unix.O_CREAT != 0 && t.guest.hasFile(path.Dir(name)):
		return m.submit(t, &FileOp{Kind: CreateFile, Path: name})
	case err == nil && info.Mode().IsRegular() && flags&unix.O_TRUNC != 0 && flags&unix.O_EXCL == 0:
		return m.submit(t, &FileOp{Kind: ResizeFile, Path: name})
	}
	return true
}

func (m *Machine) makeDirectory(t *thread, name string) bool {
	if name == "" || t.guest.hasFile(name) || !t.guest.hasFile(path.Dir(name)) {
		return true
	}
	return m.submit(t, &FileOp{Kind: MakeDirectory, Path: name})
}

func (m *Machine) remove(t *thread, name string, wantsDirectory bool) bool {
	info, err := t.guest.diskRoot.Stat(name)
	if err != nil || info.IsDir() != wantsDirectory || wantsDirectory && t.guest.hasEntries(name) {
		return true
	}
	return m.submit(t, &FileOp{Kind: Remove, Path: name})
}

func (m *Machine) rename(t *thread, from, to string) bool {
	g := t.guest
	if (from == "") != (to == "") {
		return t.refuse(unix.EXDEV)
	}
	if from == "" || !g.hasFile(from) || !g.hasFile(path.Dir(to)) || g.hasEntries(to) {
		return true
	}
	return m.submit(t, &FileOp{Kind: Rename, Path: from, NewPath: to})
}

// onDisk returns the name of a guest's absolute path on its disk, or "" if the path is elsewhere.
func (g *Guest) onDisk(absolute string) string {
	if absolute == DiskDir {
		return "."
	}
	if name, isBelow := strings.CutPrefix(absolute, DiskDir+"/"); isBelow {
		return name
	}
	return ""
}

// diskFile returns the name of an open file on the disk. The name is "" for a file elsewhere, and for a file that has been removed.
func (g *Guest) diskFile(ours int) (name string, stat unix.Stat_t) {
	if unix.Fstat(ours, &stat) != nil || stat.Dev != g.diskDevice || stat.Nlink == 0 {
		return "", stat
	}
	absolute, _ := os.Readlink(fmt.Sprint("/proc/self/fd/", ours)) // an open file has a name
	return g.onDisk(absolute), stat
}

// diskFileAt is diskFile for the descriptor in an argument.
func (t *thread) diskFileAt(argument int) (name string, stat unix.Stat_t) {
	ours := t.process.copyFile(t.intArg(argument))
	defer closeFile(ours)
	return t.guest.diskFile(ours)
}

// pathAt returns the name on the disk of a directory's descriptor and a path, which are two arguments in a row.
func (t *thread) pathAt(argument int) string {
	return t.diskPath(t.intArg(argument), t.arg(argument+1))
}

// pathIn is pathAt for a path without a descriptor.
func (t *thread) pathIn(argument int) string { return t.diskPath(unix.AT_FDCWD, t.arg(argument)) }

func (t *thread) diskPath(directory int, at uint64) string {
	text, _, _ := bytes.Cut(t.read(at, unix.PathMax), []byte{0})
	if bytes.HasPrefix(text, []byte("/")) {
		return t.guest.onDisk(path.Clean(string(text)))
	}
	link := fmt.Sprint("/proc/", t.tid, "/fd/", directory)
	if directory == unix.AT_FDCWD {
		link = fmt.Sprint("/proc/", t.tid, "/cwd")
	}
	base, _ := os.Readlink(link) // a wrong descriptor leads to no file of the disk
	return t.guest.onDisk(path.Join(base, string(text)))
}

func (g *Guest) hasFile(name string) bool {
	_, err := g.diskRoot.Stat(name)
	return err == nil
}

func (g *Guest) hasEntries(name string) bool {
	directory, err := g.diskRoot.Open(name)
	if err != nil {
		return false
	}
	defer func() { _ = directory.Close() }() // it was only read
	first, _ := directory.Readdirnames(1)    // a file has no entries
	return len(first) > 0
}
