package lossguard

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/logdirs"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/properties"
)

// MemoryFile is in the data directory. Older releases ignore it.
const MemoryFile = "last-start.properties"

const (
	startsKey        = "starts"
	logIDKey         = "metadata.log.id"
	offsetKey        = "metadata.offset"
	registrationsKey = "metadata.registrations"
	// startsMax bounds the remembered starts. More than one is needed, because a start can end before its registration is committed.
	startsMax = 8
)

// memory is what a data directory remembers of the latest starts on it.
type memory struct {
	starts  []string // newest first
	limits  limitValues
	history history
}

// readMemory returns nil if the directory has no memory.
func readMemory(dir string) (*memory, error) {
	path := filepath.Join(dir, MemoryFile)
	entries, err := properties.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%w; remove %s to start without a comparison with the last start", err, path)
	}
	find := func(key string) (string, bool) {
		e := lists.First(entries, func(e properties.Entry) bool { return e.Key == key })
		return e.Value, e.Key != ""
	}
	starts, _ := find(startsKey)
	logID, _ := find(logIDKey)
	offset, _ := find(offsetKey)
	registrations, _ := find(registrationsKey)
	h := history{logID: logID, registrations: lists.Split(registrations)}
	if h.offset, err = strconv.ParseInt(offset, 10, 64); err != nil {
		h.offset = -1
	}
	return &memory{starts: lists.Split(starts), limits: decodeLimits(find), history: h}, nil
}

// remember stores this start, its limits and the history, and keeps the registered start. A failure is only logged: a full disk must not
// stop the start that would free it.
func (g *Guard) remember(registered string) bool {
	starts := lists.Split(g.id + "," + registered)
	if g.memory != nil {
		starts = append(starts, lists.Filter(g.memory.starts, func(id string) bool { return id != registered })...)
	}
	var text strings.Builder
	fmt.Fprintln(&text, "# brokerd compares its next start with this file, and refuses a start that would lose data.")
	fmt.Fprintln(&text, properties.Line(startsKey, strings.Join(starts[:min(len(starts), startsMax)], ",")))
	fmt.Fprintln(&text, properties.Line(logIDKey, g.history.logID))
	fmt.Fprintln(&text, properties.Line(offsetKey, decimal(g.history.offset)))
	fmt.Fprintln(&text, properties.Line(registrationsKey, strings.Join(g.history.registrations, ",")))
	for _, kv := range limitsOf(&g.Settings.Broker).encode() {
		fmt.Fprintln(&text, properties.Line(kv.Name, kv.Value))
	}
	err := logdirs.WriteFile(filepath.Join(g.Dir, MemoryFile), []byte(text.String()))
	if err != nil {
		g.Logger.Error("cannot remember this start, so the next one is compared with an earlier one", "cause", err)
	}
	return err == nil
}

// logsIn returns the partitions that have a log in some log directories.
func logsIn(dirs []string) (map[log.Partition]bool, error) {
	logs := map[log.Partition]bool{}
	for _, dir := range dirs {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return nil, fmt.Errorf("read the data directory: %w", err)
		}
		for _, e := range entries {
			if p, ok := log.ParseDir(e.Name()); ok && e.IsDir() {
				logs[p] = true
			}
		}
	}
	return logs, nil
}

func topicsOf(logs map[log.Partition]bool) (topics []string) {
	for p := range logs {
		topics = append(topics, p.Topic)
	}
	slices.Sort(topics)
	return usersFirst(slices.Compact(topics))
}
