package configlog

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Several processes may write into one log, so several blocks may be open. An entry belongs to the block of its source, which
// is what its prefix says about the process. Kafka prints the entries of a block sorted by name, which shows where blocks are mixed.

// openBlock is a block that may get more entries.
type openBlock struct {
	*Block
	// source is that of the heading until the first entry, and then that of the entries, which lacks the logger's own prefix.
	source string
	// lastName and lastLine are those of the last entry. The name is empty before the first entry.
	lastName string
	lastLine int
	// interrupts is set if the block began while another block of its source was not finished.
	interrupts bool
	isSection  bool
	bytes      int
}

const (
	// A block ends once idleLinesMax lines of other processes have passed.
	idleLinesMax = 20_000
	openMax      = 300
	// brokersLastName is the last decisive property in a broker's block.
	brokersLastName = "unclean.leader.election.enable"
	// entryBytes is the size of an Entry without its texts.
	entryBytes = 48
)

// isFinished errs towards false, which only makes the next block of the source more suspect.
func (b *openBlock) isFinished() bool {
	return b.lastName >= brokersLastName
}

func (s *scanner) openBlock(source string, b *Block) *openBlock {
	if len(s.open) == openMax {
		s.closeBlock(s.open[0])
	}
	b.Line, b.LastLine = s.number, s.number
	opened := &openBlock{Block: b, source: source, lastLine: s.number}
	s.open = append(s.open, opened)
	return opened
}

func (s *scanner) openSection(source string, b *Block) {
	if earlier := s.sectionOf(source); earlier != nil {
		s.closeBlock(earlier)
	}
	s.openBlock(source, b).isSection = true
}

func (s *scanner) sectionOf(source string) *openBlock {
	return lists.First(s.open, func(b *openBlock) bool { return b.isSection && b.source == source })
}

// addSectionEntry reports whether the entry has a section. A name that comes again is of a section that has lost its heading.
func (s *scanner) addSectionEntry(source string, e Entry) bool {
	b := s.sectionOf(source)
	if b == nil {
		return false
	}
	if _, isRepeated := b.Find(e.Name); isRepeated {
		s.closeBlock(b)
		return false
	}
	s.keepEntry(b, e)
	return true
}

// addEntry reports whether the entry has a block.
func (s *scanner) addEntry(source string, e Entry) bool {
	own := lists.Filter(s.open, func(b *openBlock) bool {
		return !b.isSection && (b.source == source || b.lastName == "" && strings.HasPrefix(b.source, source))
	})
	if len(own) == 0 {
		return false
	}
	b := own[len(own)-1]
	for _, earlier := range own[:len(own)-1] {
		b.interrupts = b.interrupts || !earlier.isFinished() && earlier.Class != other
		s.closeBlock(earlier)
	}
	if e.Name > b.lastName {
		s.log.IsOfProgram = true
		b.source = source
		s.keepEntry(b, e)
		return true
	}
	if b.interrupts {
		s.skip(b.Line, Interleaved)
		b.Class = other
	}
	s.closeBlock(b)
	return false
}

// keepEntry leaves out the properties of logins and of TLS, which are half of a block and hold its secrets.
func (s *scanner) keepEntry(b *openBlock, e Entry) {
	e.Name = strings.Clone(e.Name)
	b.lastName, b.lastLine = e.Name, s.number
	if b.Class == other || strings.HasPrefix(e.Name, "ssl.") || strings.HasPrefix(e.Name, "sasl.") {
		return
	}
	if len(e.Value) > valueBytesMax {
		e.Value, e.IsCut = "", true
	}
	size := entryBytes + len(e.Name) + len(e.Value)
	if len(b.Entries) == entriesMax || s.openBytes+size > keptBytesMax {
		s.skipOnce(TooMany)
		return
	}
	e.Value = strings.Clone(e.Value)
	b.Entries = append(b.Entries, e)
	b.bytes += size
	s.openBytes += size
}

// setVersion gives a version to the blocks that the same process has logged since its last version.
func (s *scanner) setVersion(source, version string) {
	for _, b := range slices.Concat(s.open, s.unversioned) {
		if b.Version == "" && b.lastName != "" && strings.HasPrefix(source, b.source) {
			b.Version = strings.Clone(version)
		}
	}
	s.unversioned = slices.DeleteFunc(s.unversioned, func(b *openBlock) bool { return b.Version != "" })
}

// closeIdle closes the blocks that have had no entry for at least some lines.
func (s *scanner) closeIdle(lines int) {
	for _, b := range lists.Filter(s.open, func(b *openBlock) bool { return s.number-b.lastLine >= lines }) {
		s.closeBlock(b)
	}
}

// closeBlock keeps a block, unless an equal one is kept.
func (s *scanner) closeBlock(b *openBlock) {
	s.open = slices.DeleteFunc(s.open, func(o *openBlock) bool { return o == b })
	s.openBytes -= b.bytes
	if b.Class == other {
		return
	}
	content := contentOf(b.Block)
	if equal := s.known[content]; equal != nil {
		equal.LastLine = max(equal.LastLine, b.Line)
		return
	}
	const blockBytes = 256
	if s.keptBytes += blockBytes + b.bytes + len(content); s.keptBytes > keptBytesMax {
		s.skipOnce(TooMany)
		return
	}
	s.known[content] = b.Block
	s.log.Blocks = append(s.log.Blocks, b.Block)
	if b.Version == "" && !b.isSection {
		s.unversioned = append(s.unversioned[max(0, len(s.unversioned)-openMax):], b)
	}
}

var (
	// instance matches the parts of an id that tell the threads and the pods of an application apart.
	instance = regexp.MustCompile(`[A-Za-z]*\d[A-Za-z0-9]*`)
	uuid     = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
)

// contentOf is equal for the blocks of all instances of one client.
func contentOf(b *Block) string {
	var text strings.Builder
	fmt.Fprintln(&text, b.Class, b.Entity, b.OnlyDynamic)
	for _, e := range b.Entries {
		switch e.Name {
		case "client.id", "transactional.id", "group.instance.id":
			e.Value = instance.ReplaceAllString(uuid.ReplaceAllString(e.Value, "0"), "0")
		case "group.id":
			e.Value = uuid.ReplaceAllString(e.Value, "0")
		}
		text.WriteString(e.Name + "=" + e.Value + "\n")
	}
	return text.String()
}
