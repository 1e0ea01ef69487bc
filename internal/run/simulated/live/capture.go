package live

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/system/memory"
)

// capture is everything that the clients have sent and received, in a temporary file. It has its own lock, so that a
// replay does not stop the simulation.
type capture struct {
	mu   sync.Mutex
	file memory.TempFile
	err  error // the first; nothing is added after it
}

// captureBytesMax bounds the file. Beyond it no check can be made.
const captureBytesMax = 16 << 30

type entryKind uint8

const (
	entryRequest entryKind = iota
	entryResponse
	entryClose
	entryRefusal   // a broker has closed the connection instead of responding
	entryProcessed // its data is the partition, the offset and the topic
	entrySent      // its data is the topic, a zero byte and the value
)

// entry is one thing that has happened.
type entry struct {
	kind entryKind
	conn uint32
	data []byte
	at   time.Time // set by add
}

// entryHeaderBytes hold the kind, the connection, the time and the length of the data.
const entryHeaderBytes = 1 + 4 + 8 + 4

func (c *capture) add(e entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil && c.file.Size() > captureBytesMax {
		c.err = fmt.Errorf("the clients have sent and received more than %d GiB; start a new cluster", captureBytesMax>>30)
	}
	header := binary.BigEndian.AppendUint32([]byte{byte(e.kind)}, e.conn)
	header = binary.BigEndian.AppendUint64(header, uint64(time.Now().UnixNano()))
	header = binary.BigEndian.AppendUint32(header, uint32(len(e.data)))
	for _, part := range [][]byte{header, e.data} {
		if c.err == nil && len(part) > 0 {
			_, c.err = c.file.WriteAt(part, c.file.Size())
		}
	}
}

// end is the position of the next entry.
func (c *capture) end() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.file.Size()
}

func (c *capture) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.err = errStopped
	_ = c.file.Close() // nobody reads it any more
}

// ReadAt implements io.ReaderAt.
func (c *capture) ReadAt(b []byte, off int64) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return 0, c.err
	}
	return c.file.ReadAt(b, off)
}

// each visits the entries between two positions.
func (c *capture) each(from, to int64, visit func(entry)) error {
	r := bufio.NewReaderSize(io.NewSectionReader(c, from, to-from), 256<<10)
	var header [entryHeaderBytes]byte
	for from < to {
		if _, err := io.ReadFull(r, header[:]); err != nil {
			return err
		}
		e := entry{kind: entryKind(header[0]), conn: binary.BigEndian.Uint32(header[1:])}
		e.at = time.Unix(0, int64(binary.BigEndian.Uint64(header[5:])))
		e.data = make([]byte, binary.BigEndian.Uint32(header[13:]))
		if _, err := io.ReadFull(r, e.data); err != nil {
			return err
		}
		visit(e)
		from += entryHeaderBytes + int64(len(e.data))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Processed reports that the code under test has finished its work for a record, outside Kafka.
func (c *Cluster) Processed(topic string, partition int32, offset int64) {
	data := binary.BigEndian.AppendUint32(nil, uint32(partition))
	data = binary.BigEndian.AppendUint64(data, uint64(offset))
	c.capture.add(entry{kind: entryProcessed, data: append(data, topic...)})
}

// Sent reports that the code under test takes a record for sent.
func (c *Cluster) Sent(topic string, value []byte) {
	c.capture.add(entry{kind: entrySent, data: append([]byte(topic+"\x00"), value...)})
}

// processName stands for all clients in the findings.
const processName = "test"

// replay feeds entries to a checker.
type replay struct {
	process *program.Process
	conns   map[uint32]*program.Conn
}

func (r *replay) feed(e entry) {
	if e.kind == entryProcessed {
		r.process.Processed(string(e.data[12:]), int32(binary.BigEndian.Uint32(e.data)), int64(binary.BigEndian.Uint64(e.data[4:])))
		return
	}
	if e.kind == entrySent {
		topic, value, _ := bytes.Cut(e.data, []byte{0})
		r.process.Sent(string(topic), value)
		return
	}
	if r.conns[e.conn] == nil {
		r.conns[e.conn] = r.process.Connect()
	}
	switch conn := r.conns[e.conn]; e.kind {
	case entryRequest:
		conn.Request(e.data, e.at)
	case entryResponse:
		conn.Response(e.data, e.at)
	case entryRefusal:
		conn.ClosedByBroker(e.at)
		delete(r.conns, e.conn)
	case entryClose:
		conn.Close(e.at)
		delete(r.conns, e.conn)
	}
}

// finish ends the process, and with it the wait for any response.
func (r *replay) finish(at time.Time) {
	for _, conn := range r.conns {
		conn.Close(at)
	}
	r.process.LeaveRunning(at)
}
