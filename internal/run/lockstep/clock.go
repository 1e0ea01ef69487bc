//go:build linux && amd64

package lockstep

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// clockPage is memory that a guest's programs share with the machine. Its first page has the time, and its second page the code with
// which the programs read the time.
type clockPage struct {
	file   int
	memory []byte

	driftPPM int64
	// driftRest is the drift that is less than a nanosecond so far, in millionths of one.
	driftRest int64
}

// The words of the first page.
const (
	nowWord     = iota
	readsWord   // how many reads are left before a trapped call
	offsetWords // for each clock, what to add to the time
)

const (
	pageSize     = 4096
	clocksInPage = 8 // those with the ids from 0
	// readsInAStep ends a loop that only reads the clock: the next read is a trapped call, after which another thread may run.
	readsInAStep = 100
	// uptimeAtStart is how long each host seems to have been up when the machine starts.
	uptimeAtStart = 1000 * time.Second
	functionSize  = 128
)

var monotonicClocks = []int{unix.CLOCK_MONOTONIC, unix.CLOCK_MONOTONIC_RAW, unix.CLOCK_MONOTONIC_COARSE, unix.CLOCK_BOOTTIME}

// clockFunction is the code that replaces a function of the vDSO.
type clockFunction struct {
	name string
	code []byte
}

func newClockPage(epoch time.Time) (*clockPage, error) {
	content := make([]byte, 2*pageSize)
	for i, f := range clockFunctions {
		copy(content[pageSize+i*functionSize:], f.code)
	}
	file, err := memoryFile("clock", content)
	if err != nil {
		return nil, err
	}
	memory, err := unix.Mmap(file, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		closeFile(file)
		return nil, err
	}
	c := &clockPage{file: file, memory: memory}
	for _, id := range monotonicClocks {
		c.set(offsetWords+id, uptimeAtStart)
	}
	if !epoch.IsZero() {
		c.shift(time.Duration(epoch.UnixNano()))
	}
	return c, nil
}

func (c *clockPage) close() {
	if c != nil {
		_ = unix.Munmap(c.memory) // the mapping is ours
		closeFile(c.file)
	}
}

func (c *clockPage) get(word int) time.Duration {
	return time.Duration(binary.LittleEndian.Uint64(c.memory[8*word:]))
}

func (c *clockPage) set(word int, value time.Duration) {
	binary.LittleEndian.PutUint64(c.memory[8*word:], uint64(value))
}

// lend gives the time to the thread that is about to run. Each of its reads moves the time on.
func (c *clockPage) lend(now time.Duration) {
	c.catchUp(now)
	c.set(readsWord, readsInAStep)
}

const million = 1_000_000

// catchUp moves the page to the machine's time. The clocks drift only over that span, and never during the reads of one step, so
// that no monotonic clock goes back.
func (c *clockPage) catchUp(now time.Duration) {
	elapsed := int64(now - c.time())
	c.set(nowWord, now)
	if c.driftPPM == 0 {
		return
	}
	rest := elapsed%million*c.driftPPM + c.driftRest
	gain := time.Duration(elapsed/million*c.driftPPM + rest/million)
	c.driftRest = rest % million
	c.shift(gain)
	for _, id := range monotonicClocks {
		c.set(offsetWords+id, c.offset(id)+gain)
	}
}

// trueLength is how long the machine takes for a span on the guest's clocks.
func (c *clockPage) trueLength(span time.Duration) time.Duration {
	if c.driftPPM == 0 {
		return span
	}
	const longest = 100 * 365 * 24 * time.Hour // so that nothing overflows at half the speed
	span, rate := min(span, longest), time.Duration(million+c.driftPPM)
	return span/rate*million + (span%rate*million+rate-1)/rate
}

func (c *clockPage) time() time.Duration { return c.get(nowWord) }

// offset is what a clock shows at the machine's start. The clocks of processor time show the machine's time.
func (c *clockPage) offset(clockID int) time.Duration {
	switch {
	case clockID == unix.CLOCK_TAI:
		clockID = unix.CLOCK_REALTIME
	case clockID < 0 || clockID >= clocksInPage:
		return 0
	}
	return c.get(offsetWords + clockID)
}

func (c *clockPage) shift(by time.Duration) {
	for _, id := range []int{unix.CLOCK_REALTIME, unix.CLOCK_REALTIME_COARSE} {
		c.set(offsetWords+id, c.offset(id)+by)
	}
}

// prepareImage gives a new program the machine's clock, and takes the kernel's 16 random bytes from the seed.
func (g *Guest) prepareImage(t *thread) error {
	const randomEntry, vdsoEntry, randomBytes = 25, 33, 16
	in := t.injector()
	fd := in.call("open the clock", unix.SYS_OPENAT, 0, in.text(fmt.Sprint("/proc/1/fd/", clockDescriptor)), unix.O_RDWR)
	const everything = unix.PROT_READ | unix.PROT_WRITE | unix.PROT_EXEC
	in.call("map the clock", unix.SYS_MMAP, clockAddress, 2*pageSize, everything, unix.MAP_SHARED|unix.MAP_FIXED_NOREPLACE, fd, 0)
	in.call("close the clock", unix.SYS_CLOSE, fd)

	at := t.regs.stack() + 8*(t.word(t.regs.stack())+2) // behind the arguments
	for t.word(at) != 0 {                               // and the environment
		at += 8
	}
	err := in.result()
	for at += 8; t.word(at) != 0; at += 16 {
		switch value := t.word(at + 8); t.word(at) {
		case vdsoEntry:
			err = errors.Join(err, redirectVDSO(t, value))
		case randomEntry:
			t.write(value, g.randomBytes(randomBytes))
		}
	}
	return err
}

// redirectVDSO makes the functions of the kernel's clock jump to ours.
func redirectVDSO(t *thread, vdso uint64) error {
	const sizeMax = 4 * pageSize
	image, err := elf.NewFile(bytes.NewReader(t.read(vdso, sizeMax)))
	if err != nil {
		return fmt.Errorf("read the vDSO: %w", err)
	}
	symbols, err := image.DynamicSymbols()
	if err != nil {
		return fmt.Errorf("read the vDSO: %w", err)
	}
	for _, symbol := range symbols {
		for i, f := range clockFunctions {
			if f.name == symbol.Name {
				t.poke(vdso+symbol.Value, jumpCode(uint32(clockAddress+pageSize+i*functionSize)))
			}
		}
	}
	return nil
}

func (g *Guest) randomBytes(length uint64) []byte {
	b := make([]byte, min(length, bytesMax))
	_, _ = g.random.Read(b) // ChaCha8 never fails
	return b
}
