//go:build linux && amd64

package lockstep

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
)

// slowDisk takes a second for each operation. It is the world of its machine.
type slowDisk struct {
	m       *Machine
	seen    []string
	pending *FileOp
	due     time.Duration
	fails   func(*FileOp) (written int64, errno unix.Errno)
}

func (d *slowDisk) Submit(op *FileOp) {
	kinds := []string{"", "create", "mkdir", "write", "resize", "sync", "syncdir", "msync", "rename", "remove"}
	d.seen = append(d.seen, strings.Join(strings.Fields(fmt.Sprintln(kinds[op.Kind], op.Path, op.NewPath, op.Offset, string(op.Data))), " "))
	d.pending, d.due = op, d.m.Now()+time.Second
}

func (d *slowDisk) Next() time.Duration {
	if d.pending == nil {
		return Never
	}
	return d.due
}

func (d *slowDisk) RunUntil(now time.Duration) {
	if op := d.pending; op != nil && d.due <= now {
		d.pending = nil
		op.Finish(d.fails(op))
	}
}

func (d *slowDisk) run(t *testing.T, name string) (output string) {
	t.Helper()
	needMachine(t)
	var printed bytes.Buffer
	c := self(name)
	c.Output, c.Errors, c.Disk = &printed, &printed, d
	err := Run(Config{}, func(m *Machine) error {
		d.m = m
		g, err := m.Start(c)
		if err != nil {
			return err
		}
		return m.RunUntil(time.Hour, d, func() bool { return g.Exited() != nil })
	})
	if err != nil {
		t.Fatal(err, printed.String())
	}
	return printed.String()
}

var diskProgram = program("disk", func() {
	check(os.Chdir(cmp.Or(os.Getenv("DIR"), DiskDir)))
	fmt.Println(os.Mkdir("d", 0o700), os.Mkdir("d", 0o700), os.Mkdir("no/d", 0o700))
	file := must(os.Create("d/a"))
	fmt.Println(file.WriteString("12345"))
	fmt.Println(file.WriteAt([]byte("x"), 1))
	fmt.Println(unix.Writev(int(file.Fd()), [][]byte{[]byte("6"), []byte("7")}))
	fmt.Println(file.Sync(), file.Truncate(6), unix.Fsync(99), os.Rename("d/a", "d/b"), os.Rename("d/a", "d/c"))
	mapped := must(unix.Mmap(int(file.Fd()), 0, 6, unix.PROT_WRITE, unix.MAP_SHARED))
	mapped[0] = 'm'
	fmt.Println(unix.Msync(mapped, unix.MS_SYNC), must(os.Open("d")).Sync(), unix.Rmdir("d"))
	fmt.Println(must(os.OpenFile("d/b", os.O_APPEND|os.O_WRONLY, 0)).WriteString("!"))
	fmt.Println(string(must(os.ReadFile("d/b"))), os.WriteFile("d/b", nil, 0o600), os.Remove("d/b"), os.Remove("d"))
	fmt.Println(file.WriteString("removed"))
})

// Goal: a Disk sees each change that succeeds and no other, and the program gets the kernel's results.
func TestDisk(t *testing.T) {
	d := &slowDisk{fails: func(op *FileOp) (int64, unix.Errno) { return int64(len(op.Data)), 0 }}
	got := d.run(t, diskProgram)
	direct := exec.Command(self(diskProgram).Args[0])
	direct.Env = append(self(diskProgram).Env, "DIR="+t.TempDir())
	if diff := gocmp.Diff(string(must(direct.CombinedOutput())), got); diff != "" {
		t.Errorf("(-kernel +machine):\n%s", diff)
	}
	want := []string{
		"mkdir d 0", "create d/a 0", "write d/a 0 12345", "write d/a 1 x", "write d/a 5 67", "sync d/a 0", "resize d/a 6", "rename d/a d/b 0",
		"msync d/b 0", "syncdir d 0", "write d/b 6 !", "resize d/b 0", "remove d/b 0", "remove d 0",
	}
	if diff := gocmp.Diff(want, d.seen); diff != "" {
		t.Error(diff)
	}
}

var failingDiskProgram = program("failing disk", func() {
	began, file := time.Now(), must(os.Create(DiskDir+"/a"))
	_, err := file.WriteString("12345")
	fmt.Println(err, string(must(os.ReadFile(file.Name()))), os.Mkdir(DiskDir+"/d", 0o700), len(must(os.ReadDir(DiskDir))))
	fmt.Println(time.Since(began).Round(time.Second))
})

// Goal: the program waits for its Disk, gets the disk's errors, and finds only what a failed operation has left.
func TestFailingDisk(t *testing.T) {
	d := &slowDisk{fails: func(op *FileOp) (int64, unix.Errno) {
		return 2, map[FileOpKind]unix.Errno{WriteFile: unix.ENOSPC, MakeDirectory: unix.EIO}[op.Kind]
	}}
	const want = "write /dev/shm/disk/a: no space left on device 12 mkdir /dev/shm/disk/d: input/output error 1\n3s\n"
	if got := d.run(t, failingDiskProgram); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

var driftProgram = program("drift", func() {
	began, last := time.Now(), time.Now()
	check(unix.Nanosleep(&unix.Timespec{Sec: 60}, nil))
	for range 1000 {
		now := time.Now()
		if now.Before(last) {
			fmt.Println("back")
		}
		last = now
	}
	fmt.Println(time.Since(began).Round(time.Second), time.Now().Round(0).Sub(began).Round(time.Second))
})

// Goal: a guest's waits and both of its clocks drift together, and a slow monotonic clock never goes back.
func TestDrift(t *testing.T) {
	needMachine(t)
	for ppm, want := range map[int64]time.Duration{-500_000: 2 * time.Minute, 500_000: 40 * time.Second} {
		var printed bytes.Buffer
		c := self(driftProgram)
		c.Output, c.Errors = &printed, &printed
		check(Run(Config{Epoch: epoch}, func(m *Machine) error {
			g := must(m.Start(c))
			g.SetDrift(ppm)
			err := m.RunUntil(time.Hour, nil, func() bool { return g.Exited() != nil })
			if took := m.Now().Round(time.Second); took != want || printed.String() != "1m0s 1m0s\n" {
				t.Errorf("at %d ppm a minute took %s, and the guest saw %q", ppm, took, printed.String())
			}
			return err
		}))
	}
}
