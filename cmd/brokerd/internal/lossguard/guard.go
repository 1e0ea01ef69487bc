// Package lossguard stops a broker whose start would lose data, until the operator confirms that very loss. A start loses data if its
// static settings delete more than before, if its data directory is not the one that has the only copy of a partition, or if the
// cluster's metadata is not the one that the directory belongs to.
package lossguard

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Start describes one start of a broker.
type Start struct {
	Dir string
	// MoreDirs are the further log directories that can be read. HasOfflineDir is set if there is another one.
	MoreDirs      []string
	HasOfflineDir bool
	Settings      *config.Settings
	// IsDisposable confirms every loss, for a harness that destroys disks on purpose.
	IsDisposable bool
	Logger       *slog.Logger
}

// Guard checks one start. It implements broker.Admission.
type Guard struct {
	Start
	id        string   // of this start, in the registration and in the directory's memory
	memory    *memory  // nil if the directory has none
	history   history  // of the directory
	topics    []string // that have a log in any directory
	logs      map[log.Partition]bool
	isCurrent bool // the broker's latest process ran on this directory
	// replaced confirms the loss of the directory that was registered before this start.
	replaced string
	refusal  error
}

// Open refuses settings that delete more than those with which the directory's data was last served. The caller must hold the
// directory's lock.
func Open(s Start) (*Guard, error) {
	g := &Guard{Start: s, id: rand.Text()}
	var err error
	if g.memory, err = readMemory(s.Dir); err != nil {
		return nil, err
	}
	dirs := append([]string{s.Dir}, s.MoreDirs...)
	for _, dir := range dirs { // the first disk may be a new one
		if g.history, err = readHistory(dir, g.memory); err != nil {
			return nil, err
		}
		if g.history.logID != "" {
			break
		}
	}
	if g.logs, err = logsIn(dirs); err != nil {
		return nil, err
	}
	g.topics = topicsOf(g.logs)
	if g.memory == nil || len(g.topics) == 0 {
		return g, nil
	}
	return g, g.checkLimits([]limitValues{g.memory.limits}, "at this node's last start", "This node has logs of "+abridged(g.topics))
}

// BeforeRegistration implements broker.Admission. A refusal here leaves the cluster as it was.
func (g *Guard) BeforeRegistration(image *meta.Image) ([]meta.ConfigValue, error) {
	if g.refusal = g.checkHistory(image); g.refusal != nil {
		return nil, g.refusal
	}
	registered := image.Broker(g.nodeID())
	last, _ := registered.Note(startNote)
	g.isCurrent, g.replaced = g.isDirectoryOf(last), g.directoryConfirmation(image)
	if g.refusal = g.checkDirectory(image); g.refusal != nil {
		return nil, g.refusal
	}
	if g.refusal = g.checkLimitsOfNewcomer(image); g.refusal != nil {
		return nil, g.refusal
	}
	notes := limitsOf(&g.Settings.Broker).encode()
	if g.isCurrent && !g.remember(last) {
		return notes, nil // the next start would not recognize this one
	}
	return append(notes, meta.ConfigValue{Name: startNote, Value: g.id}), nil
}

// AfterRegistration implements broker.Admission. Other replicas may have failed while the broker registered, so it checks again.
// Only then does a new directory become the broker's own, and the metadata the directory's.
func (g *Guard) AfterRegistration(image *meta.Image) error {
	if g.refusal = cmp.Or(g.checkHistory(image), g.checkDirectory(image)); g.refusal == nil {
		g.follow(image)
	}
	return g.refusal
}

// Refusal returns the error with which the guard has halted the node, or nil. The node must have ended.
func (g *Guard) Refusal() error { return g.refusal }

func (g *Guard) nodeID() int32 { return int32(g.Settings.Node.NodeID) }

func (g *Guard) isConfirmed(confirmation string) bool {
	return g.IsDisposable || slices.Contains(lists.Split(g.Settings.Node.ConfirmedLosses), confirmation)
}

// howToConfirm names the flag that adds confirmations to those which are given already.
func (g *Guard) howToConfirm(missing ...string) string {
	all := strings.Join(slices.Concat(lists.Filter(lists.Split(g.Settings.Node.ConfirmedLosses), isPlainWord), missing), ",")
	return fmt.Sprintf("start once with --override %s=%s (or set that property in the file, or as %s)",
		config.ConfirmLossProperty, all, confirmVariable)
}

const confirmVariable = "WINDTUNNEL_WINDTUNNEL_CONFIRM_DATA_LOSS"

// isPlainWord reports whether a text can be pasted into a shell as it is.
func isPlainWord(text string) bool {
	return strings.Trim(text, "abcdefghijklmnopqrstuvwxyz0123456789.:+-") == ""
}

// namesMax bounds the topics or partitions in a message.
const namesMax = 20

// abridged lists names, and counts those that do not fit.
func abridged(names []string) string {
	if len(names) <= namesMax {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:namesMax], ", "), len(names)-namesMax)
}

// usersFirst moves internal topics to the end, so that their many partitions do not hide the user's.
func usersFirst(names []string) []string {
	isInternal := func(name string) bool { return strings.HasPrefix(name, "__") }
	return slices.Concat(slices.DeleteFunc(slices.Clone(names), isInternal), lists.Filter(names, isInternal))
}
