package supervisor

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/internal/wait"
)

// positionsFile is the file to which a process appends the position of each record that it has processed.
type positionsFile struct {
	path    string
	file    *os.File
	reader  *bufio.Reader
	to      processedSink
	partial []byte // a line whose end has not been written yet
	lines   int
	err     error // the first
}

type processedSink interface {
	Processed(topic string, partition int32, offset int64)
}

const (
	positionsEvery = 100 * time.Millisecond
	// positionBytesMax is longer than a line with the longest topic name.
	positionBytesMax = 1024
)

// position accepts the usual ways to print one: "orders 3 17", "orders/3/17", "orders,3,17", "orders-3@17", "orders[3]@17".
var position = regexp.MustCompile(`^[\s"'(\[]*([\w.-]+?)["']?(?:[\s,;:/|@#\[]+|-)(\d+)\]?(?:[\s,;:/|@#]+|-)(\d+)[\s)\]]*$`)

func createPositionsFile(path string, to processedSink) (*positionsFile, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return nil, err
	}
	return &positionsFile{path: path, file: file, reader: bufio.NewReader(file), to: to}, nil
}

// follow reads new lines as they come, until stop is called.
func (p *positionsFile) follow() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() {
		for wait.Sleep(ctx, positionsEvery) {
			p.readLines()
		}
	})
	return func() { cancel(); following.Wait() }
}

func (p *positionsFile) readLines() {
	for {
		piece, err := p.reader.ReadSlice('\n')
		p.partial = append(p.partial, piece[:min(len(piece), positionBytesMax-len(p.partial))]...)
		switch {
		case err == nil:
			p.takeLine()
		case errors.Is(err, io.EOF):
			return
		case !errors.Is(err, bufio.ErrBufferFull):
			p.err = cmp.Or(p.err, err)
			return
		}
	}
}

func (p *positionsFile) takeLine() {
	line := bytes.TrimSpace(bytes.TrimPrefix(p.partial, []byte("\ufeff")))
	p.partial, p.lines = p.partial[:0], p.lines+1
	if len(line) == 0 {
		return
	}
	if m := position.FindSubmatch(line); m != nil {
		partition, err1 := strconv.ParseInt(string(m[2]), 10, 32)
		offset, err2 := strconv.ParseInt(string(m[3]), 10, 41)
		if err1 == nil && err2 == nil {
			p.to.Processed(string(m[1]), int32(partition), offset)
			return
		}
	}
	if p.err == nil {
		p.err = fmt.Errorf("%s:%d: %.60q is not a position; write one line for each record, such as \"orders 3 17\" for topic, partition and offset", p.path, p.lines, line)
	}
}

// close reads the rest. The last line of a killed process may be torn, so it counts only with its newline.
func (p *positionsFile) close(killed bool) error {
	if p.readLines(); !killed {
		p.takeLine()
	}
	open, err1 := p.file.Stat()
	named, err2 := os.Stat(p.path)
	if err1 == nil && err2 == nil && !os.SameFile(open, named) {
		p.err = cmp.Or(p.err, fmt.Errorf("%s was replaced; append to it instead", p.path))
	}
	return errors.Join(p.err, p.file.Close())
}
