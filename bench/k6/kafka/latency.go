package kafka

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/windtunnel/windtunnel/internal/check/percentile"
	"github.com/windtunnel/windtunnel/internal/system/output"
)

// logFolderVariable names the folder for histogram logs.
const logFolderVariable = "KAFKA_HLOG_DIR"

// Percentiles are a histogram's figures in milliseconds.
type Percentiles struct {
	Count int64   `js:"count"`
	P50   float64 `js:"p50"`
	P95   float64 `js:"p95"`
	P99   float64 `js:"p99"`
	P999  float64 `js:"p999"`
	Max   float64 `js:"max"`
}

func percentilesOf(h *hdrhistogram.Histogram) Percentiles {
	at := func(q float64) float64 {
		return milliseconds(time.Duration(percentile.Of(h, q)).Round(time.Microsecond))
	}
	return Percentiles{h.TotalCount(), at(50), at(95), at(99), at(99.9), at(100)}
}

// latencies is for handleSummary: those of all VUs from the intended send.
func (r *run) latencies() map[string]Percentiles {
	produce, endToEnd := r.recorder.Histograms()
	return map[string]Percentiles{"produce": percentilesOf(produce), "end_to_end": percentilesOf(endToEnd)}
}

func (r *run) logOutput() output.Dir {
	return output.Dir{Path: cmp.Or(r.env[logFolderVariable], os.Getenv(logFolderVariable)), Kind: output.K6Logs, Flag: logFolderVariable}
}

// writeLogs leaves produce.hlog and end-to-end.hlog, HdrHistogram's V2 format,
// where KAFKA_HLOG_DIR names a folder.
func (r *run) writeLogs() {
	if r.logOutput().Path == "" {
		return
	}
	produce, endToEnd := r.recorder.Histograms()
	var produceLog, endToEndLog bytes.Buffer
	err := errors.Join(writeLog(&produceLog, produce, r.created), writeLog(&endToEndLog, endToEnd, r.created))
	if err == nil {
		err = r.logOutput().Write(
			output.Content{Name: "produce.hlog", Data: produceLog.Bytes()}, output.Content{Name: "end-to-end.hlog", Data: endToEndLog.Bytes()})
	}
	if err != nil {
		r.logger.Errorf("write the histogram logs: %v", err)
	}
}

func writeLog(to io.Writer, h *hdrhistogram.Histogram, begin time.Time) error {
	h.SetStartTimeMs(begin.UnixMilli())
	h.SetEndTimeMs(time.Now().UnixMilli())
	w := hdrhistogram.NewHistogramLogWriter(to)
	return errors.Join(w.OutputComment("[nanoseconds from the intended send]"), w.OutputLogFormatVersion(),
		w.OutputStartTime(begin.UnixMilli()), w.OutputLegend(), w.OutputIntervalHistogram(h))
}
