package lossguard

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// history is a point in the metadata log that has given a directory its partitions. Only metadata that continues from that point can
// tell that a partition was deleted or moved. Any other may never have known the partition.
type history struct {
	logID  string // empty if unknown
	offset int64  // -1 if unknown
	// registrations are those that were current at the offset. They tell the log from a restored one that has grown as long.
	registrations []string
}

func historyOf(image *meta.Image) history {
	h := history{logID: hex.EncodeToString(image.LogID[:]), offset: image.Offset}
	for _, b := range image.Brokers {
		h.registrations = append(h.registrations, registrationOf(b))
	}
	return h
}

func registrationOf(b *meta.Broker) string {
	return fmt.Sprintf("%d-%d-%x", b.ID, b.Epoch, b.Incarnation[:4])
}

// readHistory returns what a directory knows of its metadata log. An older release leaves only the log's id.
func readHistory(dir string, m *memory) (history, error) {
	if m != nil && m.history.logID != "" {
		return m.history, nil
	}
	id, err := os.ReadFile(filepath.Join(dir, log.MetadataLogFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return history{}, fmt.Errorf("read the data directory: %w", err)
	}
	return history{logID: hex.EncodeToString(id), offset: -1}, nil
}

// contradiction says why an image does not continue the history of a directory with logs of some topics. It is empty if the image may.
func (h history) contradiction(image *meta.Image, topics []string) string {
	isKnown := func(t *meta.Topic) bool { return slices.Contains(topics, t.Name) }
	isUnseen := func(b *meta.Broker) bool {
		return b.Epoch <= h.offset && !slices.Contains(h.registrations, registrationOf(b))
	}
	switch {
	case h.logID == "" && !slices.ContainsFunc(image.Topics, isKnown):
		return "know none of its topics"
	case h.logID != "" && h.logID != historyOf(image).logID:
		return "have another metadata log, as after a start on empty directories"
	case image.Offset < h.offset || slices.ContainsFunc(image.Brokers, isUnseen):
		return "lack metadata that this broker has acted upon, as after a start on older copies of their directories"
	}
	return ""
}

// checkHistory refuses metadata that is not the directory's own, because the broker gives up each log that the metadata lacks.
func (g *Guard) checkHistory(image *meta.Image) error {
	why := g.history.contradiction(image, g.topics)
	if why == "" || len(g.topics) == 0 {
		return nil
	}
	confirmation := fmt.Sprintf("metadata-log-%x-offset-%d", image.LogID[:4], max(g.history.offset, 0))
	if g.isConfirmed(confirmation) {
		g.Logger.Warn("giving up the logs that the controllers do not know, as confirmed", "topics", abridged(g.topics))
		return nil
	}
	return fmt.Errorf("refusing to start: %s does not belong to the cluster's metadata: the controllers %s.\n"+
		"The broker would delete or set aside each partition that they do not assign to it. It has logs of %s.\n"+
		"To keep their records, check log.dirs and the volume of every controller, and start the controllers on their own directories.\n"+
		"If that metadata is gone, accept the loss: %s", g.Dir, why, abridged(g.topics), g.howToConfirm(confirmation))
}

// Stopped remembers the last metadata that the broker has acted upon. The node must have ended, and the caller must hold the
// directory's lock.
func (g *Guard) Stopped(image *meta.Image) {
	if image.Offset >= 0 {
		g.follow(image)
	}
}

func (g *Guard) follow(image *meta.Image) {
	g.history = historyOf(image)
	g.remember("")
}
