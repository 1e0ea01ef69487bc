package console

import (
	"math"
	"slices"
	"strconv"
	"sync"
	"time"
)

// historyPoints is how many polls a chart shows: a quarter of an hour at the default refresh.
const historyPoints = 450

type metric uint8

const (
	clusterRecords metric = iota
	clusterBytes
	clusterLag
	topicRecords
	topicBytes
	groupLag
)

// series names the values of one chart.
type series struct {
	metric metric
	name   string // of the topic or group
}

// history holds the recent values of every chart.
type history struct {
	lock  sync.Mutex
	times []time.Time
	// values are aligned with the end of times. NaN is a value that is not known.
	values map[series][]float64
}

// add appends a point to every series. A series without one gets a gap, and is dropped when it has nothing but gaps.
func (h *history) add(at time.Time, points map[series]float64) {
	h.lock.Lock()
	defer h.lock.Unlock()
	if h.values == nil {
		h.values = map[series][]float64{}
	}
	h.times = appendBounded(h.times, at)
	for key, values := range h.values {
		if _, ok := points[key]; ok {
			continue
		}
		h.values[key] = appendBounded(values, math.NaN())
		if !slices.ContainsFunc(h.values[key], func(v float64) bool { return !math.IsNaN(v) }) {
			delete(h.values, key)
		}
	}
	for key, value := range points {
		h.values[key] = appendBounded(h.values[key], value)
	}
}

func appendBounded[T time.Time | float64](values []T, value T) []T {
	if len(values) == historyPoints {
		values = slices.Delete(values, 0, 1)
	}
	return append(values, value)
}

// json returns a series in uPlot's format, [[Unix times], [values]], with null for a gap.
func (h *history) json(key series) string {
	h.lock.Lock()
	defer h.lock.Unlock()
	values := h.values[key]
	var xs, ys []byte
	for i, at := range h.times {
		if i > 0 {
			xs, ys = append(xs, ','), append(ys, ',')
		}
		xs = strconv.AppendFloat(xs, float64(at.UnixMilli())/1000, 'f', 1, 64)
		if j := i - (len(h.times) - len(values)); j >= 0 && !math.IsNaN(values[j]) {
			ys = strconv.AppendFloat(ys, values[j], 'f', -1, 64)
		} else {
			ys = append(ys, "null"...)
		}
	}
	return "[[" + string(xs) + "],[" + string(ys) + "]]"
}

// chart is one chart of a page.
type chart struct {
	ID, Title string
	// Now is the current value as text.
	Now   string
	Bytes bool
	Data  string
}

// rateCharts are the charts of records and bytes written.
func (h *history) rateCharts(records, bytes series, now rate) []chart {
	return []chart{
		{ID: "records", Title: "Records in", Now: recordRate(now.Records), Data: h.json(records)},
		{ID: "bytes", Title: "Bytes in", Now: byteRate(now.Bytes), Bytes: true, Data: h.json(bytes)},
	}
}
