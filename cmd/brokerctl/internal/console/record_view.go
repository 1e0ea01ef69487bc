package console

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// How much of a record a page shows.
const (
	previewBytesMax = 200
	textBytesMax    = 32 << 10
	dumpBytesMax    = 2 << 10
	headersMax      = 50
)

type recordView struct {
	// URL is the beginning of the links that download the record's parts.
	URL        string
	Partition  int32
	Offset     int64
	Time       time.Time
	Key, Value content
	// Headers are the first of HeaderCount.
	Headers     []headerView
	HeaderCount int
}

type headerView struct{ Name, Value content }

// content is a key, a value or a header as text.
type content struct {
	// Format is null, empty, JSON, text or binary.
	Format string
	Size   show.Bytes
	// Preview is the beginning on one line. Full is indented JSON, the text, or a hex dump.
	Preview, Full string
	// Cut is set if Full is only the beginning.
	Cut bool
}

func viewRecord(r *kgo.Record) recordView {
	v := recordView{Partition: r.Partition, Offset: r.Offset, Time: r.Timestamp, Key: viewContent(r.Key), Value: viewContent(r.Value), HeaderCount: len(r.Headers)}
	v.URL = fmt.Sprintf("%s/records/%d/%d", topicURL(r.Topic), r.Partition, r.Offset)
	for _, h := range r.Headers[:min(len(r.Headers), headersMax)] {
		v.Headers = append(v.Headers, headerView{viewContent([]byte(h.Key)), viewContent(h.Value)})
	}
	return v
}

func viewContent(data []byte) content {
	c := content{Format: "text", Size: show.Bytes(len(data))}
	switch {
	case data == nil:
		c.Format = "null"
	case len(data) == 0:
		c.Format = "empty"
	case !utf8.Valid(data) || bytes.ContainsFunc(data, func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }):
		c.Format, c.Cut = "binary", len(data) > dumpBytesMax
		shown := min(len(data), previewBytesMax/2)
		c.Preview = "0x" + hex.EncodeToString(data[:shown]) + moreBytes(len(data)-shown)
		c.Full = hex.Dump(data[:min(len(data), dumpBytesMax)])
	default:
		c.Preview = beginning(data, previewBytesMax)
		if indented, ok := indentJSON(data); ok {
			c.Format, data = "JSON", indented
		}
		c.Full, c.Cut = beginning(data, textBytesMax), len(data) > textBytesMax
	}
	return c
}

// indentJSON indents an object or array. Numbers and the order of keys stay as they were written.
func indentJSON(data []byte) ([]byte, bool) {
	trimmed := bytes.TrimSpace(data)
	// Each level of nesting adds to every line, so a run of brackets would grow to its length squared.
	const bracketsMax = 1000
	if len(trimmed) == 0 || len(trimmed) > textBytesMax || trimmed[0] != '{' && trimmed[0] != '[' ||
		bytes.Count(trimmed, []byte("["))+bytes.Count(trimmed, []byte("{")) > bracketsMax {
		return nil, false
	}
	var out bytes.Buffer
	err := json.Indent(&out, trimmed, "", "  ")
	return out.Bytes(), err == nil
}

// beginning returns at most limit bytes of valid UTF-8, and counts the rest.
func beginning(text []byte, limit int) string {
	if len(text) <= limit {
		return string(text)
	}
	shown := strings.ToValidUTF8(string(text[:limit]), "")
	return shown + moreBytes(len(text)-len(shown))
}

func moreBytes(n int) string {
	if n == 0 {
		return ""
	}
	return " (and " + plural.Of(n, "more byte") + ")"
}
