package host

import (
	"container/list"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// handles holds the files that the machine has opened. It may open more than the process has
// descriptors for: the least recently used idle file gives its descriptor up, and is opened
// again by its name when an operation needs it. Closing loses nothing, because a sync covers
// all of a file's written pages, whichever descriptor wrote them.
type handles struct {
	volumes volumes
	// descriptorsMax returns how many descriptors the files may hold at the moment.
	descriptorsMax func() int

	// renaming is held for writing while a name changes, and for reading while one is opened.
	renaming sync.RWMutex

	mu          sync.Mutex
	byID        map[edge.FileID]*handle
	root        entry
	idle        list.List // of handles that can be closed, least recently used first
	descriptors int
}

// handle is one file that the machine has opened.
type handle struct {
	file  *os.File // nil while it has no descriptor
	users int      // operations in progress
	dir   *dataDir
	// entry is the file's name. It is nil once the file has been removed or replaced; then the
	// descriptor is the only way to it, and stays open.
	entry  *entry
	idle   *list.Element
	closed bool // by the machine
}

// entry is a file or directory on the way to a handle. They form a tree, so that the rename
// of a directory takes its files along.
type entry struct {
	name     string
	parent   *entry
	children map[string]*entry
	handles  []*handle
}

// errNotOpen is the result of operations on a file whose open has failed, and in a data directory that could not be opened.
var errNotOpen = errors.New("not open")

func (t *handles) path(name string) string { return t.volumes.path(name) }

// count returns how many descriptors the files hold.
func (t *handles) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.descriptors
}

// open opens or creates a file and returns its size.
func (t *handles) open(id edge.FileID, name string) (int64, error) {
	t.renaming.RLock()
	defer t.renaming.RUnlock()
	t.makeRoom()
	file, err := os.OpenFile(t.path(name), os.O_RDWR|os.O_CREATE, FileMode)
	if err != nil {
		return 0, err
	}
	info, err := file.Stat()
	if err != nil {
		return 0, errors.Join(err, file.Close())
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	h := &handle{file: file, dir: t.volumes.of(name), entry: t.root.find(name, true)}
	h.entry.handles = append(h.entry.handles, h)
	h.idle = t.idle.PushBack(h)
	t.byID[id] = h
	t.descriptors++
	return info.Size(), nil
}

// acquire returns a handle whose file stays open until release.
func (t *handles) acquire(id edge.FileID) (*handle, error) {
	t.mu.Lock()
	h := t.byID[id]
	if h == nil {
		t.mu.Unlock()
		return nil, errNotOpen
	}
	h.users++
	open := h.file != nil
	t.mu.Unlock()
	if open {
		return h, nil
	}
	t.renaming.RLock()
	defer t.renaming.RUnlock()
	if err := t.reopen(h); err != nil {
		t.release(h)
		return nil, err
	}
	return h, nil
}

// reopen gives a handle that is in use a descriptor. The caller holds renaming.
func (t *handles) reopen(h *handle) error {
	t.makeRoom()
	t.mu.Lock()
	open, name := h.file != nil, h.entry.path()
	t.mu.Unlock()
	if open {
		return nil
	}
	file, err := os.OpenFile(t.path(name), os.O_RDWR, 0)
	if isGone(err) {
		// The machine believes that the file is open, so to it this is an I/O error.
		return fmt.Errorf("%s was removed by another program while the node was using it", t.path(name))
	}
	if err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if h.file != nil {
		return file.Close() // another operation was faster
	}
	h.file = file
	t.descriptors++
	return nil
}

// release ends an operation.
func (t *handles) release(h *handle) {
	t.mu.Lock()
	h.users--
	var file *os.File
	switch {
	case h.users > 0 || h.file == nil:
	case h.closed:
		file = t.takeDescriptor(h)
	case h.idle != nil:
		t.idle.MoveToBack(h.idle)
	case h.entry != nil:
		h.idle = t.idle.PushBack(h)
	}
	t.mu.Unlock()
	if file != nil {
		_ = file.Close() // the machine has closed it already
	}
}

// takeDescriptor takes a handle's file, for the caller to close. The caller holds mu.
func (t *handles) takeDescriptor(h *handle) *os.File {
	t.unlist(h)
	file := h.file
	h.file = nil
	t.descriptors--
	return file
}

func (t *handles) unlist(h *handle) {
	if h.idle != nil {
		t.idle.Remove(h.idle)
		h.idle = nil
	}
}

// makeRoom closes idle files until one more may be opened.
func (t *handles) makeRoom() { t.closeIdle(t.descriptorsMax() - 1) }

// closeIdle closes idle files until at most keep descriptors are left, and reports whether it closed any.
func (t *handles) closeIdle(keep int) bool {
	var files []*os.File
	t.mu.Lock()
	for t.descriptors > keep && t.idle.Len() > 0 {
		if h := t.idle.Front().Value.(*handle); h.users == 0 {
			files = append(files, t.takeDescriptor(h))
		} else {
			t.unlist(h) // release lists it again
		}
	}
	t.mu.Unlock()
	for _, file := range files {
		_ = file.Close() // a failed writeback is reported by the next sync
	}
	return len(files) > 0
}

// close ends a handle. One whose open has failed is unknown, and has been reported.
func (t *handles) close(id edge.FileID) error {
	t.mu.Lock()
	var file *os.File
	if h := t.byID[id]; h != nil {
		delete(t.byID, id)
		h.closed = true
		if h.entry != nil {
			h.entry.handles = slices.DeleteFunc(h.entry.handles, func(o *handle) bool { return o == h })
			h.entry.prune()
		}
		if h.users == 0 && h.file != nil {
			file = t.takeDescriptor(h)
		}
	}
	t.mu.Unlock()
	if file == nil {
		return nil
	}
	return file.Close()
}

// closeAll ends all handles. No operation may be in progress.
func (t *handles) closeAll() {
	for id := range t.byID {
		_ = t.close(id) // what matters has been synced
	}
}

// rename renames a file or a directory, and with it the handles in it.
func (t *handles) rename(from, to string) error {
	if !t.knows(from) && !t.knows(to) {
		return os.Rename(t.path(from), t.path(to))
	}
	t.renaming.Lock()
	defer t.renaming.Unlock()
	if err := t.disown(to); err != nil {
		return err
	}
	if err := os.Rename(t.path(from), t.path(to)); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.root.find(from, false); e != nil {
		e.detach()
		place := t.root.find(to, true)
		e.name, e.parent = place.name, place.parent
		e.parent.children[e.name] = e
	}
	return nil
}

// remove removes a file, or a directory with all that it holds.
func (t *handles) remove(name string) error {
	if t.knows(name) {
		t.renaming.Lock()
		err := t.disown(name)
		t.renaming.Unlock() // a large file takes long to remove
		if err != nil {
			return err
		}
	}
	return os.RemoveAll(t.path(name))
}

// knows reports whether a handle is at or below a name.
func (t *handles) knows(name string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.root.find(name, false) != nil
}

// disown prepares the handles at and below a name for losing it: each gets a descriptor that
// it keeps until the machine closes it. The caller holds renaming for writing.
func (t *handles) disown(name string) error {
	t.mu.Lock()
	e := t.root.find(name, false)
	all := e.collect(nil)
	for _, h := range all {
		h.users++
	}
	t.mu.Unlock()
	var err error
	for _, h := range all {
		err = errors.Join(err, t.reopen(h))
	}
	t.mu.Lock()
	if e != nil && err == nil {
		e.detach()
		for _, h := range all {
			t.unlist(h)
			h.entry = nil
		}
	}
	t.mu.Unlock()
	for _, h := range all {
		t.release(h)
	}
	return err
}

// find returns the entry of a path below e; without create, nil if there is none.
func (e *entry) find(path string, create bool) *entry {
	for name := range strings.SplitSeq(path, "/") {
		child := e.children[name]
		if child == nil {
			if !create {
				return nil
			}
			if e.children == nil {
				e.children = make(map[string]*entry)
			}
			// The machine cuts its paths from large strings, which a name would keep alive.
			child = &entry{name: strings.Clone(name), parent: e}
			e.children[child.name] = child
		}
		e = child
	}
	return e
}

func (e *entry) path() string {
	if e == nil || e.parent == nil {
		return ""
	}
	return filepath.Join(e.parent.path(), e.name)
}

// collect appends the handles at and below e.
func (e *entry) collect(all []*handle) []*handle {
	if e == nil {
		return all
	}
	all = append(all, e.handles...)
	for _, child := range e.children {
		all = child.collect(all)
	}
	return all
}

// detach takes e out of the tree, if it is in it.
func (e *entry) detach() {
	if e.parent != nil && e.parent.children[e.name] == e {
		delete(e.parent.children, e.name)
		e.parent.prune()
	}
}

// prune detaches e if no handle is at or below it.
func (e *entry) prune() {
	if len(e.handles) == 0 && len(e.children) == 0 {
		e.detach()
	}
}
