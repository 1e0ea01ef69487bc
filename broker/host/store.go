package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// ObjectStore holds the objects of edge.StoreOp. Its methods run side by side. An error that wraps no *StoreFailure counts as
// edge.StoreUnavailable.
type ObjectStore interface {
	// Put creates or replaces an object atomically, and returns once the object is durable. Put may read the content several times.
	Put(ctx context.Context, key string, content *io.SectionReader) error
	// Get writes a part of an object. It writes less, or nothing, if the object ends early.
	Get(ctx context.Context, key string, part ByteRange, into io.Writer) error
	// Delete succeeds for a missing object too.
	Delete(ctx context.Context, key string) error
}

// ByteRange is a part of an object.
type ByteRange struct{ Offset, Length int64 }

// StoreFailure is an error of an ObjectStore whose kind is known.
type StoreFailure struct {
	Kind   edge.StoreError
	Detail string // the reason and its cure
}

func (f *StoreFailure) Error() string { return f.Detail }

// StoreFailuref returns a *StoreFailure.
func StoreFailuref(kind edge.StoreError, format string, args ...any) error {
	return &StoreFailure{Kind: kind, Detail: fmt.Sprintf(format, args...)}
}

// StoreErrorOf returns the kind of an ObjectStore's error.
func StoreErrorOf(err error) edge.StoreError {
	if failure, ok := errors.AsType[*StoreFailure](err); ok {
		return failure.Kind
	}
	if err != nil {
		return edge.StoreUnavailable
	}
	return edge.StoreOK
}

// StoreOutcome is one way in which an operation can end.
type StoreOutcome struct {
	Op  edge.StoreOpKind
	Err edge.StoreError
}

// StoreCount counts the operations with one outcome. Only successful operations have bytes.
type StoreCount struct{ Operations, Bytes uint64 }

// storeCallsMax bounds the calls that have not returned. A call into a hung mount keeps its thread after the host has given it up.
const storeCallsMax = 1024

// store performs the operations on the object store, each on its own goroutine.
type store struct {
	objects   ObjectStore // may be nil
	volumes   volumes
	buffers   *edge.Pool
	stallTime time.Duration
	calls     chan struct{} // a token for each call that has not returned

	mu     sync.Mutex
	counts map[StoreOutcome]StoreCount
}

// StoreCounts counts the operations on the object store that have ended.
func (h *Host) StoreCounts() map[StoreOutcome]StoreCount {
	h.store.mu.Lock()
	defer h.store.mu.Unlock()
	return maps.Clone(h.store.counts)
}

// perform returns when the operation has ended or has stalled, or when ctx ends.
func (s *store) perform(ctx context.Context, op *edge.StoreOp) *edge.StoreResult {
	data, err := s.watch(ctx, op)
	result := &edge.StoreResult{Token: op.Token, Op: op.Kind, Err: StoreErrorOf(err), Data: data}
	s.mu.Lock()
	defer s.mu.Unlock()
	outcome := StoreOutcome{op.Kind, result.Err}
	count := s.counts[outcome]
	count.Operations++
	switch {
	case err != nil:
		result.Detail = err.Error()
	case op.Kind == edge.StoreGet:
		count.Bytes += uint64(data.Len())
	case op.Kind == edge.StorePut:
		count.Bytes += uint64(op.Length) + uint64(len(op.Tail))
	}
	s.counts[outcome] = count
	return result
}

// watch calls the store on another goroutine, because a file system cannot be interrupted. A call that is given up keeps its buffer,
// which therefore never reaches the machine or the pool.
func (s *store) watch(ctx context.Context, op *edge.StoreOp) (*edge.Buffer, error) {
	select {
	case s.calls <- struct{}{}:
	default:
		return nil, fmt.Errorf("%d earlier requests have not ended", cap(s.calls))
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(s.stallTime, func() { cancel(fmt.Errorf("the %s made no progress for %v", op.Kind, s.stallTime)) })
	defer stall.Stop()
	var data *edge.Buffer
	ended := make(chan error, 1)
	go func() {
		var err error
		data, err = s.call(ctx, op, func() { stall.Reset(s.stallTime) })
		<-s.calls
		ended <- err
	}()
	select {
	case err := <-ended:
		return data, err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

func (s *store) call(ctx context.Context, op *edge.StoreOp, progress func()) (*edge.Buffer, error) {
	switch {
	case s.objects == nil:
		return nil, StoreFailuref(edge.StoreRefused, "this node has no object store")
	case op.Kind == edge.StorePut:
		return nil, s.put(ctx, op, progress)
	case op.Kind == edge.StoreDelete:
		return nil, s.objects.Delete(ctx, op.Key)
	}
	data := s.buffers.Get(int(op.Length))
	into := download{room: data.Bytes(), progress: progress}
	if err := s.objects.Get(ctx, op.Key, ByteRange{op.Offset, op.Length}, &into); err != nil {
		return nil, err
	}
	data.Shorten(data.Len() - len(into.room))
	return data, nil
}

func (s *store) put(ctx context.Context, op *edge.StoreOp, progress func()) error {
	file, err := os.Open(s.volumes.path(op.Path))
	if err != nil {
		return StoreFailuref(edge.StoreSourceFailed, "%v", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	content := &upload{file: file, fileBytes: op.Length, tail: op.Tail, progress: progress}
	return s.objects.Put(ctx, op.Key, io.NewSectionReader(content, 0, op.Length+int64(len(op.Tail))))
}

// upload is the beginning of a file, followed by a tail.
type upload struct {
	file      *os.File
	fileBytes int64
	tail      []byte
	progress  func()
}

// ReadAt is never asked for bytes after the tail, because a SectionReader limits it.
func (u *upload) ReadAt(b []byte, offset int64) (int, error) {
	u.progress()
	fromFile := min(int64(len(b)), max(u.fileBytes-offset, 0))
	n, err := u.file.ReadAt(b[:fromFile], offset)
	if err != nil { // also io.EOF, which must not pass for the end of the object
		return n, StoreFailuref(edge.StoreSourceFailed, "read %d bytes of %s: %v", u.fileBytes, u.file.Name(), err)
	}
	return n + copy(b[n:], u.tail[max(offset-u.fileBytes, 0):]), nil
}

// download fills a buffer.
type download struct {
	room     []byte
	progress func()
}

func (d *download) Write(b []byte) (int, error) {
	if len(b) > len(d.room) {
		return 0, errors.New("the store has sent more than the requested range")
	}
	d.progress()
	d.room = d.room[copy(d.room, b):]
	return len(b), nil
}
