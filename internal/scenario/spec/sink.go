package spec

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// BufferedSink is an application that keeps its results in memory and writes them out later, as the sinks of Kafka Connect do.
type BufferedSink struct {
	FlushEvery   time.Duration `key:"flush_every" need:"yes" min:"1ms" max:"24h" doc:"Time between two flushes."`
	FlushRecords int64         `key:"flush_records" min:"1" max:"1000000000" doc:"A member also flushes once it holds so many records."`
	FlushTime    time.Duration `key:"flush_time" default:"0s" min:"0s" max:"1h" doc:"How long a flush keeps a member from polling."`
	Commit       string        `key:"commit" default:"after_flush" enum:"after_flush|before_flush" doc:"When offsets are committed."`
}

// The values of a sink's key commit.
const (
	AfterFlush  = "after_flush"
	BeforeFlush = "before_flush"
)

// CommitsEarly reports whether the consumers' commits can include records that they have not finished.
func (c *Consumer) CommitsEarly() bool {
	if c.Sink != nil {
		return c.Sink.Commit == BeforeFlush
	}
	return c.Settings.EnableAutoCommit && c.Settings.CommitsUnprocessed && !c.WritesChangelog()
}

// FinishesLater reports whether time can pass between the delivery of a record and the end of the work on it.
func (s *Scenario) FinishesLater(c *Consumer) bool {
	return !c.Share && (c.Sink != nil || s.SlowestProcessing(c) > 0 || s.Poisons(c))
}

func (l *loader) checkBufferedSink(c *Consumer, path string) *yamltree.Error {
	if c.Sink != nil && (c.CopyTo != "" || c.State != nil) {
		return l.Refuse(path+"/sink", "a sink writes its results outside Kafka; remove sink, or copy_to and state")
	}
	return nil
}
