// Package configlog finds the configurations in a log of Kafka's Java programs, and in the output of kafka-configs --describe.
// It reads a stream of any length in bounded memory, and keeps nothing of the log but those configurations.
package configlog

import (
	"bytes"
	"io"
	"slices"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Log is the configurations that a text has.
type Log struct {
	// Blocks are in the order of their first lines. Blocks that differ only in the number of an instance are there once.
	Blocks []*Block
	// Skipped has the first places at which a configuration could not be read.
	Skipped []Skip
	// IsOfProgram is set if a program has logged a block of any class, even one that is not kept.
	IsOfProgram bool
	// HasRecords is set if the text begins with lines such as a logger writes.
	HasRecords bool
	// OtherOutput is the first line of a manifest or of the output of another of Kafka's tools, or 0.
	OtherOutput int
}

// Class says whose configuration a block is.
type Class uint8

// The classes. Blocks of any other class, such as a serializer or an admin client, are not kept.
const (
	other Class = iota
	Producer
	Consumer
	ShareConsumer
	Streams
	Worker
	Broker
	// These are the sections of kafka-configs.
	DescribedBroker
	DescribedTopic
)

// Block is one configuration.
type Block struct {
	Class Class
	// Line is that of the heading. LastLine is that of the heading of the last equal block.
	Line, LastLine int
	// Entity is the topic or the broker's id of a section of kafka-configs. It is empty for the default of all brokers.
	Entity string
	// OnlyDynamic is set for a section of kafka-configs without --all.
	OnlyDynamic bool
	Entries     []Entry
	// Version is that of the next line "Kafka version:" from the same process, such as 3.9.1, or empty.
	Version string
}

// Entry is a property as the log has it. Its value can be any text, and so must not reach an output unchecked.
type Entry struct {
	Name, Value string
	Line        int
	// IsCut is set if the value may lack its end.
	IsCut bool
	// IsOfTopic is set if kafka-configs says that the topic itself sets the value.
	IsOfTopic bool
}

// Find returns the entry of a name.
func (b *Block) Find(name string) (Entry, bool) {
	found := lists.First(b.Entries, func(e Entry) bool { return e.Name == name })
	return found, found != Entry{}
}

// Skip is a place at which a configuration could not be read.
type Skip struct {
	Line   int
	Reason Reason
}

// Reason says why a configuration could not be read.
type Reason uint8

// The reasons.
const (
	NoHeading Reason = iota
	Interleaved
	LongLine
	TooMany
)

// The limits of a scan.
const (
	// LineBytesMax is 50 times the size of a broker's block in one record of JSON.
	LineBytesMax = 1 << 20
	// keptBytesMax admits the description of 10,000 topics.
	keptBytesMax = 64 << 20
	// valueBytesMax admits the addresses of 50 brokers.
	valueBytesMax = 4096
	nameBytesMax  = 100
	entriesMax    = 2000
	skipsMax      = 10
)

// Scan reads a text to its end. The text may be in UTF-8 or UTF-16, with any line ends.
func Scan(in io.Reader) (*Log, error) {
	s := &scanner{log: &Log{}, known: map[string]*Block{}}
	err := eachLine(in, s.readLine)
	s.closeIdle(0) // the end of the text ends every block
	slices.SortStableFunc(s.log.Blocks, func(a, b *Block) int { return a.Line - b.Line })
	return s.log, err
}

// HasConfiguration reports whether the text has a block or a section, or a part of one that has lost its heading.
func (l *Log) HasConfiguration() bool { return l.IsOfProgram || len(l.Blocks)+len(l.Skipped) > 0 }

// MayHaveConfiguration is a fast test of a text in UTF-8. If it fails, so does HasConfiguration.
func MayHaveConfiguration(text []byte) bool {
	return headingMarks.areIn(text) || lastEntryMarks.areIn(text)
}

// WithoutSections returns a text with empty lines in place of the output of kafka-configs.
func WithoutSections(text string) string {
	lines := bytes.Split([]byte(text), []byte("\n"))
	for i, line := range lines {
		if bytes.Contains(line, []byte(sensitiveMark)) || bytes.Contains(line, []byte(sectionMark)) {
			lines[i] = nil
		}
	}
	return string(bytes.Join(lines, []byte("\n")))
}
