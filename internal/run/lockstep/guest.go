//go:build linux && amd64

package lockstep

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Command is a program that runs as a host of its own.
type Command struct {
	// Name is the host's name, and stands for the guest in messages.
	Name string
	// Args has the program and its arguments. Env is its whole environment, and Dir its working directory.
	Args, Env []string
	Dir       string
	// Mounts shows the guest other files or directories at some paths, such as its own /etc/hosts. A path must exist, or be
	// that of a directory in /dev/shm.
	Mounts []Mount
	// Input is the program's standard input. Output receives its standard output, and Errors its standard error. Each may be nil.
	Input          []byte
	Output, Errors io.Writer
	// HasOutsideInput says that the program's real input is a terminal, a pipe or a file outside the machine. A read of the
	// standard input is then a Failure.
	HasOutsideInput bool
	// Address is the host's IPv4 address. Network carries its connections to other hosts; without one they are refused.
	Address netip.Addr
	Network Network
	// Disk, unless it is nil, gives the guest the directory DiskDir, and decides about each change of its files.
	Disk Disk
	// SeesHugePages tells the program that it can ask for transparent huge pages. A kernel that has none ignores that request.
	SeesHugePages bool
}

// Mount shows the file or directory Source at Target.
type Mount struct{ Source, Target string }

// Guest is a started command with all its descendants.
type Guest struct {
	m       *Machine
	name    string
	number  int
	random  *rand.ChaCha8
	clock   *clockPage
	address netip.Addr
	network Network

	disk       Disk // may be nil
	diskRoot   *os.Root
	diskDevice uint64

	init      *thread  // the first process of the namespace, which only keeps the namespace alive
	root      *process // the command
	processes []*process
	status    *syscall.WaitStatus // of the command, once it has ended

	outsideInput *fileID // stands in for an input outside the machine; may be nil

	resolver int       // its DNS server
	outputs  [2]output // standard output and error
	isPaused bool
	held     []*thread // that became ready while the guest was paused

	files      map[uint64]*virtualFile // by inode
	filesSwept int                     // how many were left after the last sweep
	nextPort   uint16
	inodes     map[fileID]*seenFile
}

// output is a pipe from a guest, and the receiver of its bytes.
type output struct {
	to   io.Writer
	pipe int // -1 once it has ended
}

// Start starts a command. Its first instruction runs when the seed gives it a turn.
func (m *Machine) Start(c Command) (*Guest, error) {
	g := &Guest{
		m: m, name: c.Name, address: c.Address, network: c.Network, nextPort: firstEphemeralPort, resolver: -1, disk: c.Disk,
		outputs: [...]output{{c.Output, -1}, {c.Errors, -1}},
		files:   map[uint64]*virtualFile{}, inodes: map[fileID]*seenFile{},
	}
	if !g.address.IsValid() {
		g.address = loopback
	}
	var seed [32]byte
	for i := range seed {
		seed[i] = byte(m.random.Uint32())
	}
	g.number, g.random = int(m.random.Uint32()), rand.NewChaCha8(seed)
	m.guests = append(m.guests, g)
	if err := g.start(c); err != nil {
		g.Kill()
		return nil, fmt.Errorf("start %s: %w", c.Name, err)
	}
	m.hasNews = true
	return g, nil
}

func (g *Guest) start(c Command) (err error) {
	if g.clock, err = newClockPage(g.m.config.Epoch); err != nil {
		return err
	}
	if err := g.startFirstProcess(c); err != nil {
		return err
	}
	const options = unix.PTRACE_O_TRACESECCOMP | unix.PTRACE_O_TRACEEXEC | unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK |
		unix.PTRACE_O_TRACEVFORK | unix.PTRACE_O_TRACESYSGOOD | unix.PTRACE_O_EXITKILL
	if err := unix.PtraceSetOptions(g.init.tid, options); err != nil {
		return &Forbidden{What: "trace a program", Err: err}
	}
	if err := g.prepareHost(c); err != nil {
		return err
	}
	if c.SeesHugePages {
		if err := g.showHugePages(); err != nil {
			return err
		}
	}
	if g.disk != nil {
		if err := g.prepareDisk(); err != nil {
			return err
		}
	}
	return g.forkCommand()
}

// forking is held for writing while a new process has copies of all descriptors of this process. Until then a close would have no
// effect, so a machine on another thread would not repeat.
var forking sync.RWMutex

func (g *Guest) startFirstProcess(c Command) error {
	files, err := g.openStandardFiles(c)
	defer func() {
		for _, fd := range files {
			closeFile(int(fd))
		}
	}()
	if err != nil {
		return err
	}
	forking.Lock()
	defer forking.Unlock()
	pid, err := spawn(c, append(slices.Clip(files), uintptr(g.clock.file)))
	if err != nil {
		return err
	}
	var status unix.WaitStatus
	for err = unix.EINTR; err == unix.EINTR; {
		_, err = unix.Wait4(pid, &status, unix.WALL, nil)
	}
	if err != nil || !status.Stopped() {
		return errors.New("it ended before its first instruction")
	}
	g.init = &thread{guest: g, tid: pid, process: &process{guest: g, pid: pid, pidfd: -1}}
	g.m.threads[pid] = g.init
	return nil
}

// openStandardFiles returns the guest's ends of its standard input, output and error. After an error it returns those that are open.
func (g *Guest) openStandardFiles(c Command) (files []uintptr, err error) {
	fd, err := memoryFile("input", c.Input)
	if err != nil {
		return nil, err
	}
	files = append(files, uintptr(fd))
	if c.HasOutsideInput {
		var stat unix.Stat_t
		if err := unix.Fstat(fd, &stat); err != nil {
			return files, err
		}
		g.outsideInput = &fileID{stat.Dev, stat.Ino}
	}
	for i := range g.outputs {
		var pipe [2]int
		if err := unix.Pipe2(pipe[:], unix.O_CLOEXEC); err != nil {
			return files, err
		}
		g.outputs[i].pipe, files = pipe[0], append(files, uintptr(pipe[1]))
		g.m.watched.watch(pipe[0], unix.POLLIN)
		if err := unix.SetNonblock(pipe[0], true); err != nil {
			return files, err
		}
	}
	return files, nil
}

// User is the user and the group of every guest. It is not root, because servers such as PostgreSQL refuse to run as root.
const User = 1000

// clockDescriptor is the file of the clock page in the first process, from which each new program maps that page.
const clockDescriptor = 3

// spawn starts the program in new namespaces, stopped in front of its first instruction.
func spawn(c Command, files []uintptr) (pid int, err error) {
	path, err := exec.LookPath(c.Args[0])
	if err != nil {
		return 0, err
	}
	pid, err = syscall.ForkExec(path, c.Args, &syscall.ProcAttr{
		Dir: c.Dir, Env: c.Env, Files: files,
		Sys: &syscall.SysProcAttr{
			Ptrace: true, Pdeathsig: unix.SIGKILL, Setsid: true,
			Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWPID | unix.CLONE_NEWNS | unix.CLONE_NEWNET | unix.CLONE_NEWIPC | unix.CLONE_NEWUTS,
			UidMappings: []syscall.SysProcIDMap{{ContainerID: User, HostID: os.Geteuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{ContainerID: User, HostID: os.Getegid(), Size: 1}},
			AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN},
		},
	})
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EINVAL) {
		return 0, &Forbidden{What: "create a user namespace", Err: err}
	}
	return pid, err
}

// prepareHost has the first process set up the namespaces, and give up the privileges that this has needed.
func (g *Guest) prepareHost(c Command) (err error) {
	t := g.init
	if t.process.pidfd, err = unix.PidfdOpen(t.tid, 0); err != nil {
		return &Forbidden{What: "open a process", Err: err}
	}
	t.loadRegisters()
	in := t.injector()
	in.call("set a host's name", unix.SYS_SETHOSTNAME, in.text(c.Name), uint64(len(c.Name)))
	mount := func(source, target, kind string, flags uint64) {
		in.call("mount "+target, unix.SYS_MOUNT, in.text(source), in.text(target), in.text(kind), flags, 0)
	}
	mount("none", "/", "", unix.MS_REC|unix.MS_PRIVATE)
	mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC)
	mount("tmpfs", "/sys", "tmpfs", 0) // which would show the real processors, memory and control groups
	mount("tmpfs", "/dev/shm", "tmpfs", 0)
	if in.err != nil {
		return &Forbidden{What: in.failed, Err: in.err}
	}
	for _, m := range c.Mounts {
		if strings.HasPrefix(m.Target, "/dev/shm/") {
			in.call("create "+m.Target, unix.SYS_MKDIRAT, 0, in.text(m.Target), 0o700)
		}
		mount(m.Source, m.Target, "", unix.MS_BIND|unix.MS_REC)
	}
	g.raiseLoopback(in)
	const capabilitiesVersion3 = 0x20080522
	in.call("drop capabilities", unix.SYS_CAPSET, in.words(capabilitiesVersion3), in.words(0, 0, 0))
	in.call("forbid core dumps", unix.SYS_PRLIMIT64, 0, unix.RLIMIT_CORE, in.words(0, 0), 0)
	in.call("forbid new privileges", unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
	return in.result()
}

// showHugePages writes the same files on every machine, so that the kernel's setting does not change a run.
func (g *Guest) showHugePages() error {
	dir := fmt.Sprint("/proc/", g.init.tid, "/root/sys/kernel/mm/transparent_hugepage/")
	return errors.Join(os.MkdirAll(dir, 0o755),
		os.WriteFile(dir+"enabled", []byte("always [madvise] never\n"), 0o444),
		os.WriteFile(dir+"hpage_pmd_size", []byte("2097152\n"), 0o444))
}

// raiseLoopback starts the guest's own loopback interface, which carries its UDP. No other interface exists.
// The interface also gets the host's address, without which glibc resolves no name for a program that sets AI_ADDRCONFIG.
func (g *Guest) raiseLoopback(in *injector) {
	fd := in.call("open a socket", unix.SYS_SOCKET, unix.AF_INET, unix.SOCK_DGRAM, 0)
	if ours := g.init.process.copyFile(int(fd)); ours >= 0 {
		request, _ := unix.NewIfreq("lo") // the name is short enough
		request.SetUint16(unix.IFF_UP | unix.IFF_LOOPBACK | unix.IFF_RUNNING)
		in.note("start the loopback interface", unix.IoctlIfreq(ours, unix.SIOCSIFFLAGS, request))
		if !g.address.IsLoopback() {
			in.note("give the host its address", addAddress(ours, g.address))
		}
		g.resolver = ours
		g.m.watched.watch(ours, unix.POLLIN)
		in.note("open the port of the DNS server", unix.Bind(ours, &unix.SockaddrInet4{Addr: loopback.As4(), Port: resolverPort}))
	}
	in.call("close a socket", unix.SYS_CLOSE, fd)
}

func addAddress(socket int, address netip.Addr) error {
	request, _ := unix.NewIfreq("lo:1") // the name is short enough
	set := func(what uint, value []byte) error {
		return errors.Join(request.SetInet4Addr(value), unix.IoctlIfreq(socket, what, request))
	}
	return errors.Join(set(unix.SIOCSIFADDR, address.AsSlice()), set(unix.SIOCSIFNETMASK, []byte{255, 255, 255, 255}))
}

// forkCommand lets the program continue in a child of the first process. The kernel treats the first process of a namespace
// specially: a signal without a handler would not end it.
func (g *Guest) forkCommand() error {
	in := g.init.injector()
	in.call("fork", unix.SYS_CLONE, uint64(unix.SIGCHLD), 0, 0, 0, 0)
	t := in.child
	if err := in.result(); err != nil || t == nil {
		return errors.Join(err, g.m.err)
	}
	g.root = t.process
	t.regs = g.init.regs
	t.storeRegisters()
	t.poke(t.regs.instruction(), in.original[:])
	in = t.injector()
	in.call("close the clock's file", unix.SYS_CLOSE, clockDescriptor)
	trapTimestampCounter(in)
	if err := errors.Join(in.result(), g.prepareImage(t)); err != nil {
		return err
	}
	in = t.injector()
	in.call("install a seccomp filter", unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, in.filter(g.disk != nil))
	if in.err != nil {
		return &Forbidden{What: in.failed, Err: in.err}
	}
	return nil
}

// Exited returns how the command has ended, or nil while it runs. Its descendants may still run.
func (g *Guest) Exited() *syscall.WaitStatus { return g.status }

// ProcessorTime is the real processor time that the command has used, without its descendants. It is 0 once the command has ended.
func (g *Guest) ProcessorTime() time.Duration {
	const ofScheduler = 2 // with the inverted id of a process, this names its clock, as clock_getcpuclockid does
	var used unix.Timespec
	if g.status == nil && g.root != nil {
		_ = unix.ClockGettime(^int32(g.root.pid)<<3|ofScheduler, &used) // it fails for a process that has ended
	}
	return time.Duration(used.Nano())
}

// Signal sends a signal to the command.
func (g *Guest) Signal(signal syscall.Signal) {
	if g.status == nil && g.root != nil {
		g.m.send(g.root, signal)
	}
}

// Running reports whether the command or any of its descendants is left.
func (g *Guest) Running() bool { return len(g.processes) > 0 }

// SignalAll sends a signal to the command and its descendants.
func (g *Guest) SignalAll(signal syscall.Signal) {
	for _, p := range slices.Clone(g.processes) {
		g.m.send(p, signal)
	}
}

// Pause stops all threads of the guest, while its clocks go on. Resume lets them continue.
func (g *Guest) Pause() { g.isPaused = true }

// Resume ends a pause.
func (g *Guest) Resume() {
	g.m.ready = append(g.m.ready, g.held...)
	g.isPaused, g.held, g.m.hasNews = false, nil, true
}

// ShiftClock moves the guest's time of day. Its monotonic clock and the waits that have begun stay as they are.
func (g *Guest) ShiftClock(by time.Duration) { g.clock.shift(by) }

// SetDrift lets the guest's clocks gain so many parts per million from now on, or lose them. The waits that have begun keep their ends.
func (g *Guest) SetDrift(ppm int64) {
	if ppm != g.clock.driftPPM {
		g.clock.catchUp(g.m.now)
		g.clock.driftPPM = ppm
	}
}

// Kill ends all processes of the guest at once. Their connections end as those of killed processes do.
func (g *Guest) Kill() {
	m := g.m
	if !slices.Contains(m.guests, g) {
		return
	}
	if g.init != nil && !g.init.isGone {
		_ = unix.Kill(g.init.tid, unix.SIGKILL) // which ends the namespace; it fails only if that has ended already
		m.awaitEnd(g.init.process)
	}
	g.drainOutput()
	m.guests = slices.DeleteFunc(m.guests, func(other *Guest) bool { return other == g })
	g.sweepFiles()
	for _, o := range g.outputs {
		m.watched.closeFile(o.pipe)
	}
	m.watched.closeFile(g.resolver)
	g.clock.close()
	if g.diskRoot != nil {
		_ = g.diskRoot.Close() // a directory has nothing to write
	}
	m.hasNews = true
}

// drainOutput passes on what the guest has printed.
func (g *Guest) drainOutput() {
	for i := range g.outputs {
		g.drain(&g.outputs[i])
	}
}

func (g *Guest) drain(o *output) {
	for o.pipe >= 0 {
		n, err := unix.Read(o.pipe, g.m.printed)
		if n == 0 && err == nil {
			g.m.watched.closeFile(o.pipe)
			o.pipe = -1
		}
		if n <= 0 {
			return
		}
		g.m.digest.Write(g.m.printed[:n])
		if o.to != nil {
			_, _ = o.to.Write(g.m.printed[:n]) // a receiver that fails must not change the run
		}
	}
}

// memoryFile returns a file without a name, which is read from its beginning.
func memoryFile(name string, content []byte) (int, error) {
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC)
	if err != nil {
		return -1, err
	}
	if _, err := unix.Pwrite(fd, content, 0); err != nil {
		closeFile(fd)
		return -1, err
	}
	return fd, nil
}

// closeFile closes one of the machine's own descriptors, none of which has unwritten data. It ignores -1.
func closeFile(fd int) {
	if fd >= 0 {
		forking.RLock()
		defer forking.RUnlock()
		_ = unix.Close(fd)
	}
}
