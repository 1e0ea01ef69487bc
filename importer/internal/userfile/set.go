// Package userfile finds and loads the user's files within the import's limits, and tells their syntaxes apart. It resolves
// placeholders, and names each file that has Kafka's settings and that no reader understands.
package userfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/configlog"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Request is the arguments of Read, without the variables, which may be secrets.
type Request struct {
	Paths    []string
	Cluster  string
	Profiles []string
}

// The limits of an import. docs/reference/import.md states them.
const (
	// FileBytesMax admits the description of 100,000 partitions.
	FileBytesMax  = 16 << 20
	totalBytesMax = 64 << 20
	// filesMax bounds the files that may concern Kafka, and entriesMax all files and directories of a tree.
	filesMax   = 20_000
	entriesMax = 1_000_000
	DepthMax   = 64
	// ValuesMax bounds the YAML values of all files, with aliases expanded.
	ValuesMax  = 2_000_000
	NodesMax   = 300
	ClientsMax = 2000
)

// Options are the choices that files leave to their user.
type Options struct {
	// Cluster chooses among several clusters and environments: a name, an environment or a path, or several with commas.
	Cluster string
	// IsExploring is set if Cluster is not the user's choice, but one of all the choices that a check makes in turn.
	IsExploring bool
	// Profiles are Spring's active profiles.
	Profiles []string
	// Variables are the values of Terraform's variables and of ${NAME} placeholders.
	Variables map[string]string
	// Command and Flags stand before and after the paths of a suggested command. The flags are quoted, and lack --cluster.
	Command string
	Flags   []string
	// Stdin is read for the path "-".
	Stdin io.Reader
	// Progress may be nil. It receives the bytes that have been read of a named file or of Stdin, which may be a large log.
	Progress func(name string, bytes int64)
	// FilesWin keeps a log from overriding what the files declare, so that an edit of a file can be read back.
	FilesWin bool
	// Overlay may be nil. It returns what to read in place of a file's content, so that an edit can be tried in memory.
	Overlay func(name, content string) string
	// SkipsBrokenFiles makes a gap, and no error, of a broken file that concerns Kafka and that the user has not named.
	SkipsBrokenFiles bool
	// Directories may be nil. Otherwise the import leaves out each file that it finds outside these directories.
	Directories map[string]bool
	// ReadsAll lifts the limit on the work of reading every cluster and environment.
	ReadsAll bool
	// Disk may be nil. Imports that share it list each directory, and read and parse each file, only once.
	Disk *Disk
}

// File is a text with line feeds as its line ends.
type File struct {
	Name, Text string
	// Key is the name of a file that another file holds, as a ConfigMap does.
	Key string
	// indent is how many columns the text of each line has lost.
	indent int
	// Found is set if the file was in a directory, and not named by the user.
	Found bool
	// Log is set for a log, and for the output of kafka-configs. Text then has at most the output of other tools.
	Log *configlog.Log
}

func (f File) At(line int) fact.Origin { return fact.Origin{File: f.Name, Line: line} }

// After is the place from which a parser counts the lines and columns of a text that begins after a line.
func (f File) After(line int) fact.Origin {
	return fact.Origin{File: f.Name, Line: line, Column: f.indent}
}

// ErrorLinesMax bounds the lines of an error that lists files or clusters.
const ErrorLinesMax = 10

// ListError returns an error with a line for each item, as far as there is room. No name in it can move a terminal's cursor.
func ListError(title string, items []string) error {
	if len(items) >= ErrorLinesMax {
		shown := ErrorLinesMax - 2
		items = append(items[:shown:shown], fmt.Sprintf("and %d more", len(items)-shown))
	}
	lines := append([]string{title}, items...)
	for i, line := range lines {
		lines[i] = strings.Map(yamltree.Printable, line)
	}
	return errors.New(strings.Join(lines, "\n  "))
}

func (f File) OwnName() string { return cmp.Or(f.Key, f.Name) }

func BaseName(path string) string {
	return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
}

// FileOf returns a text within a file as a file in which each line keeps its number.
func FileOf(t *tree.Node) File {
	return File{Name: t.At.File, Text: strings.Repeat("\n", max(t.At.Line-1, 0)) + t.Text, indent: t.Before().Column, Found: true}
}

// Format is a kind of file that is recognised by its name or its content.
type Format struct {
	// Name completes "FILE is".
	Name string
	// Matches is nil if only read can tell.
	Matches func(File) bool
	// Read reports whether the file said anything about Kafka.
	Read func(File) (recognised bool, err error)
}

// Set is the files of one import, and what their readers have noted. Each syntax adds what it has parsed.
type Set struct {
	fact.Notes
	Options Options
	Request Request
	// Files are those that were recognised.
	Files []string
	// bytes and Values count against the limits.
	bytes, Values int
	// Resources are those of Kubernetes. They refer to each other, so they are kept until all are there.
	Resources []*tree.Node
	// These are by absolute path. included has the files that another file has read, and environments has names such as prod.
	Loaded       map[string]File
	Included     map[string]bool
	Environments map[string]string
	// outputs has the tools' outputs by the absolute path of their source, and sourceOf has the source by the output's name.
	outputs  map[string]File
	SourceOf map[string]string
	// OverlayTerms are the terms of --cluster that name an overlay of Kustomize, with the overlay's environment.
	OverlayTerms map[string]string
	// Variants has, by the place of a gap, the files that apply only on request. Each would settle that gap.
	Variants map[fact.Origin][]string
	// Selecting has the variables that select an environment and lack the value of production, each with its likely value.
	Selecting []fact.Property
	// sampleDirectories has the results of SampleDirectoryOf.
	sampleDirectories map[string]string
	// Failed is an error in a file that another file refers to. It ends the import.
	Failed error
}

// NewSet returns a set that has loaded nothing yet.
func NewSet(paths []string, options Options) *Set {
	options.Disk = cmp.Or(options.Disk, &Disk{})
	if disk := options.Disk; disk.contents == nil { // this is the disk's first import
		disk.listings, disk.contents, disk.logs = map[string]listing{}, map[string]string{}, map[string]File{}
		disk.derived, disk.examined = map[derivation]derivedValue{}, map[examination]bool{}
	}
	return &Set{
		Options: options, Request: Request{paths, options.Cluster, options.Profiles},
		Loaded: map[string]File{}, Included: map[string]bool{}, Environments: map[string]string{},
		outputs: map[string]File{}, SourceOf: map[string]string{}, OverlayTerms: map[string]string{},
		Variants: map[fact.Origin][]string{}, sampleDirectories: map[string]string{},
	}
}
