// Package clientdriver runs real client libraries in processes of their own, and speaks one line protocol with them. It holds and
// installs the drivers of librdkafka, sarama, franz-go and kafkajs; kafkajvm has Java's. It knows nothing of scenarios or checkers.
package clientdriver

import (
	"bufio"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
)

// Driver is one process that runs clients of one library. Requests and replies are lines of
// tab-separated fields; bytes and free text are base64, and "-" is null.
//
//	request   CALL CLIENT VERB ARGUMENT...
//	reply     CALL ok [OFFSET]                  ends the call
//	          CALL error CLASS MESSAGE          ends the call
//	          CALL queued                       send has returned; the callback may come first
//	          CALL record TOPIC PARTITION OFFSET KEY VALUE [HEADER VALUE]...
//	          CALL position TOPIC PARTITION OFFSET
//	          CALL moved TOPIC PARTITION        assigned, revoked or lost
//	          CALL generation NUMBER
//
// Each client has a thread of its own, which takes its calls in order. The verbs are producer and consumer with the
// settings, then send, flush, init, begin, commit and abort, or subscribe, poll and commitSync, and close.
// A library that calls a handler for each record returns from that handler when the call after the poll arrives.
type Driver struct {
	Process *os.Process

	kill func()
	done chan struct{} // closed when every call has ended

	writing  sync.Mutex
	requests io.Writer

	mu      sync.Mutex
	calls   map[uint64]*call
	numbers uint64 // of calls and clients
	ended   bool
	killed  bool
	failure error
}

// call receives the replies to one request, on the goroutine that reads them.
type call struct {
	reply func(kind string, f *fields) // may be nil
	end   func(f *fields, err error)
}

// ErrEnded ends the calls that were in flight when the process ended, and all later ones.
var ErrEnded = errors.New("the process of the client has ended")

// Exception is an error that a library has thrown, returned or passed to a callback.
type Exception struct {
	Class   string // Java's class without its package, or the name of an error code
	Message string
}

// Error leaves out the message, which holds times and counts: a report adds up equal errors.
func (e *Exception) Error() string { return e.Class }

// Start starts a driver, which logs to log. It exits by itself if this process does.
func Start(cmd *exec.Cmd, log io.Writer) (*Driver, error) {
	cmd.Stderr = log
	requests, inErr := cmd.StdinPipe()
	replies, outErr := cmd.StdoutPipe()
	err := errors.Join(inErr, outErr)
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start the driver: %w", err)
	}
	d := newDriver(requests, replies, sync.OnceFunc(func() {
		_ = cmd.Process.Kill() // it may have ended already
		go func() { _ = cmd.Wait() }()
	}))
	d.Process = cmd.Process
	return d, nil
}

func newDriver(requests io.Writer, replies io.Reader, kill func()) *Driver {
	d := &Driver{kill: kill, done: make(chan struct{}), requests: requests, calls: map[uint64]*call{}}
	go d.readReplies(replies)
	return d
}

// Kill ends the process as kill -9 does, and returns when every call has ended.
func (d *Driver) Kill() {
	d.mu.Lock()
	d.killed = true
	d.mu.Unlock()
	d.kill()
	<-d.done
}

// Err reports why the process has ended, unless Kill ended it.
func (d *Driver) Err() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.failure
}

func (d *Driver) readReplies(replies io.Reader) {
	defer close(d.done)
	var err error
	for lines := bufio.NewReaderSize(replies, 64<<10); err == nil; {
		var line string
		if line, err = lines.ReadString('\n'); err == nil {
			err = d.dispatch(strings.TrimSuffix(line, "\n"))
		}
	}
	d.mu.Lock()
	calls := d.calls
	d.calls, d.ended = nil, true
	if !d.killed {
		d.failure = fmt.Errorf("its driver ended unexpectedly: %w", err)
	}
	d.mu.Unlock()
	d.kill()
	for _, c := range calls {
		c.end(&fields{}, ErrEnded)
	}
}

func (d *Driver) dispatch(line string) error {
	f := &fields{rest: strings.Split(line, "\t")}
	id, kind := uint64(f.number()), f.text()
	d.mu.Lock()
	c := d.calls[id]
	if kind == "ok" || kind == "error" {
		delete(d.calls, id)
	}
	d.mu.Unlock()
	switch {
	case c == nil: // a send that ended before it was queued
	case kind == "ok":
		c.end(f, nil)
	case kind == "error":
		c.end(f, &Exception{Class: f.text(), Message: string(f.bytes())})
	case c.reply != nil:
		c.reply(kind, f)
	}
	if f.bad {
		return fmt.Errorf("it wrote the malformed line %.80q", line)
	}
	return nil
}

// client is the handle of one producer or consumer.
type client struct {
	driver *Driver
	number uint64
}

// Property is one setting of a client.
type Property struct{ Name, Value string }

// open constructs a client; of two properties with one name the later counts.
func (d *Driver) open(ctx context.Context, verb string, properties []Property) (client, error) {
	d.mu.Lock()
	d.numbers++
	c := client{d, d.numbers}
	d.mu.Unlock()
	var args []string
	for _, p := range properties {
		args = append(args, encode([]byte(p.Name)), encode([]byte(p.Value)))
	}
	return c, c.do(ctx, nil, verb, args...)
}

// start sends a request. c.end is called exactly once.
func (cl client) start(c *call, verb string, args ...string) {
	d := cl.driver
	d.mu.Lock()
	if d.ended {
		d.mu.Unlock()
		c.end(&fields{}, ErrEnded)
		return
	}
	d.numbers++
	id := d.numbers
	d.calls[id] = c
	d.mu.Unlock()
	line := append([]string{strconv.FormatUint(id, 10), strconv.FormatUint(cl.number, 10), verb}, args...)
	d.writing.Lock()
	defer d.writing.Unlock()
	_, _ = io.WriteString(d.requests, strings.Join(line, "\t")+"\n") // if the process is gone, readReplies ends the call
}

// do sends a request and waits for its end. The library's call goes on if ctx ends first.
func (cl client) do(ctx context.Context, reply func(string, *fields), verb string, args ...string) error {
	ended := make(chan error, 1)
	cl.start(&call{reply: reply, end: func(_ *fields, err error) { ended <- err }}, verb, args...)
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Close closes the client. A producer fails what it has not sent; a consumer leaves its group.
func (cl client) Close(ctx context.Context) error { return cl.do(ctx, nil, "close") }

// fields reads a reply from left to right, and remembers whether a field was missing or malformed.
type fields struct {
	rest []string
	bad  bool
}

func (f *fields) text() (s string) {
	if len(f.rest) == 0 {
		f.bad = true
		return ""
	}
	s, f.rest = f.rest[0], f.rest[1:]
	return s
}

func (f *fields) number() int64 {
	n, err := strconv.ParseInt(f.text(), 10, 64)
	f.bad = f.bad || err != nil
	return n
}

func (f *fields) bytes() []byte {
	s := f.text()
	if s == "-" {
		return nil
	}
	b, err := base64.StdEncoding.DecodeString(s)
	f.bad = f.bad || err != nil
	return b
}

func encode(b []byte) string {
	if b == nil {
		return "-"
	}
	return base64.StdEncoding.EncodeToString(b)
}
