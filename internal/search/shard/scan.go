package shard

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/windtunnel/windtunnel/internal/system/output"
)

// formatVersion changes when an older simrun would misread a journal.
const formatVersion = 1

// fileBytesMax bounds the time to read a journal, as output.FileBytesMax bounds the memory for one of its lines.
const fileBytesMax = 64 << 30

// headerStart is how each journal begins.
const headerStart = `{"format":`

// unitsMax bounds what a header may announce.
const unitsMax = 1 << 24

type headerLine struct {
	Format int `json:"format"`
	Spec
	Header
}

type recordLine[T any] struct {
	Unit *int `json:"unit"`
	Data T    `json:"data"`
}

type finishLine struct {
	Finished bool `json:"finished"`
	Records  int  `json:"records"`
}

// location is where a record is. Records are read on demand, because all of them together
// may not fit into memory.
type location struct {
	unit   int
	path   string
	line   int
	offset int64
	length int
}

// contents is the index of one journal.
type contents struct {
	path         string
	header       *headerLine // nil if the shard was killed before it had written one
	records      []location
	finished     bool
	validBytes   int64 // up to a torn last line
	lacksNewline bool
}

var errLineTooLong = fmt.Errorf("the line has more than %d MiB, which is the limit", output.FileBytesMax>>20)

// zerosMax is the most that a power loss leaves of a header: zeros in the place of a scenario's text.
const zerosMax = 1 << 20

// scanOpen indexes a journal, unless the file is too large or is no journal.
func scanOpen(file *os.File) (*contents, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() > fileBytesMax {
		return nil, fmt.Errorf("%s has more than %d GiB, which is the limit for the file of a shard; use more shards",
			file.Name(), fileBytesMax>>30)
	}
	return scan(file, file.Name())
}

// beginsAsJournal accepts a header, and what a kill or a power loss can leave of a header.
func beginsAsJournal(reader *bufio.Reader) bool {
	start, _ := reader.Peek(len(headerStart))
	if strings.HasPrefix(headerStart, string(start)) {
		return true
	}
	all, _ := reader.Peek(zerosMax)
	return len(all) < zerosMax && strings.HasPrefix(headerStart, string(bytes.TrimRight(all, "\x00")))
}

// scan indexes a journal. Only its last line may be damaged.
func scan(file io.Reader, path string) (*contents, error) {
	c := &contents{path: path}
	reader := bufio.NewReaderSize(file, zerosMax)
	if bom, _ := reader.Peek(3); string(bom) == "\uFEFF" {
		skipped, _ := reader.Discard(len(bom))
		c.validBytes = int64(skipped)
	}
	if !beginsAsJournal(reader) {
		return nil, fmt.Errorf("%s is not the file of a shard", path)
	}
	var line []byte
	var damage error
	for number := 1; ; number++ {
		var err error
		if line, err = readLine(reader, line[:0]); errors.Is(err, io.EOF) {
			return c, nil
		} else if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, number, err)
		}
		blank := len(bytes.TrimSpace(line)) == 0
		switch {
		case damage != nil && blank:
			continue
		case damage != nil:
			return nil, damage
		case !blank && !json.Valid(line):
			damage = fmt.Errorf("%s:%d: the line is not valid JSON; delete the file and run the shard again", path, number)
			continue
		case !blank:
			if err := c.addLine(line, number); err != nil {
				return nil, fmt.Errorf("%s:%d: %w", path, number, err)
			}
		}
		c.validBytes += int64(len(line))
		c.lacksNewline = !bytes.HasSuffix(line, []byte("\n"))
	}
}

// readLine returns io.EOF only if nothing is left.
func readLine(reader *bufio.Reader, line []byte) ([]byte, error) {
	for len(line) <= output.FileBytesMax {
		part, err := reader.ReadSlice('\n')
		line = append(line, part...)
		if errors.Is(err, io.EOF) && len(line) > 0 {
			return line, nil
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
	return nil, errLineTooLong
}

func (c *contents) addLine(line []byte, number int) error {
	if c.header == nil {
		return c.addHeader(line)
	}
	var parsed struct {
		Unit *int `json:"unit"`
		finishLine
	}
	err := json.Unmarshal(line, &parsed)
	switch {
	case err == nil && parsed.Finished:
		c.finished = parsed.Records == len(c.records)
		return nil
	case err != nil || parsed.Unit == nil:
		return errors.New("this line is not the result of a run; check that each shard writes to a file of its own")
	}
	if unit := *parsed.Unit; unit < 0 || !c.header.Owns(unit) || c.header.Units > 0 && unit >= c.header.Units {
		return fmt.Errorf("unit %d does not belong to shard %s", unit, &c.header.Spec)
	}
	c.finished = false
	c.records = append(c.records, location{*parsed.Unit, c.path, number, c.validBytes, len(line)})
	return nil
}

func (c *contents) addHeader(line []byte) error {
	h := new(headerLine)
	err := json.Unmarshal(line, h)
	switch {
	case h.Format > formatVersion:
		return fmt.Errorf("the file has format %d, and this simrun reads format %d; use the simrun that ran the shards", h.Format, formatVersion)
	case err != nil || h.Format < 1 || h.Index < 1 || h.Index > h.Count || h.Count > CountMax || h.Units < 0 || h.Units > unitsMax:
		return errors.New("the file does not hold a shard's results; simrun writes such files with --shard I/N --out DIR")
	}
	c.header = h
	return nil
}

// progress returns how many of the shard's units have a record, and how many it has (0 if unknown).
func (c *contents) progress() (done, total int) {
	seen := map[int]bool{}
	for _, r := range c.records {
		seen[r.unit] = true
	}
	return len(seen), (c.header.Units + c.header.Count - c.header.Index) / c.header.Count
}
