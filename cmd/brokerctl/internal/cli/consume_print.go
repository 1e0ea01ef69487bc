package cli

import (
	"bufio"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/layout"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// The layouts of consume's text formats. Tail's order is Heroku's: topic,
// partition, offset, length, body.
const (
	layoutTail = `%t %p %o %V %v\n`
	layoutWide = `%t %p %o %d{go#2006-01-02T15:04:05.000Z#} %k %V %v %h\n`
)

// tailLengthDefault is how many characters of a value tail prints.
const tailLengthDefault = 80

type recordView struct {
	Topic     string       `json:"topic" doc:"name of the topic"`
	Partition int32        `json:"partition" doc:"number of the partition"`
	Offset    int64        `json:"offset" doc:"offset of the record"`
	Timestamp int64        `json:"timestamp" doc:"its time in milliseconds since 1970"`
	Key       *string      `json:"key" doc:"its key, or null; invalid UTF-8 is replaced, so use -f '%k{base64}' for binary keys"`
	Value     *string      `json:"value" doc:"its value, or null for a tombstone; invalid UTF-8 is replaced"`
	Headers   []headerView `json:"headers" doc:"its headers in their order"`
}

type headerView struct {
	Key   string  `json:"key" doc:"name of the header"`
	Value *string `json:"value" doc:"its value, or null"`
}

// recordPrinter writes one record in the chosen format.
func (a *App) recordPrinter(f *consumeFlags) (func(*bufio.Writer, *kgo.Record) error, error) {
	format, cut := f.layout, f.cut
	switch {
	case format != "":
	case a.format == formatTail:
		format = layoutTail
		if cut == 0 {
			cut = tailLengthDefault
		}
	case a.format == formatFlag(show.FormatWide):
		format = layoutWide
	case a.format == formatFlag(show.FormatJSON):
		return printJSON, nil
	case a.format == formatFlag(show.FormatYAML):
		return func(out *bufio.Writer, r *kgo.Record) error { return printYAML(out, viewRecord(r)) }, nil
	default:
		format = layoutTail
	}
	l, err := layout.New(format, f.null, cut)
	if err != nil {
		return nil, problem.Input("--layout: %w; brokerctl consume --help lists the verbs", err)
	}
	if a.StdoutIsTerminal {
		l.Escape = show.Escape
	}
	return func(out *bufio.Writer, r *kgo.Record) error {
		_, err := out.Write(l.Append(out.AvailableBuffer(), r))
		return err
	}, nil
}

func printJSON(out *bufio.Writer, r *kgo.Record) error {
	data, err := json.Marshal(viewRecord(r))
	if err == nil {
		_, err = out.Write(append(show.EscapeJSON(data), '\n'))
	}
	return err
}

// printYAML writes one document of a stream.
func printYAML(out *bufio.Writer, view any) error {
	data, err := show.Encode(show.FormatYAML, view)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "---\n%s", data)
	return err
}

func viewRecord(r *kgo.Record) recordView {
	view := recordView{
		Topic: r.Topic, Partition: r.Partition, Offset: r.Offset, Timestamp: r.Timestamp.UnixMilli(),
		Key: textOf(r.Key), Value: textOf(r.Value), Headers: []headerView{},
	}
	for _, h := range r.Headers {
		view.Headers = append(view.Headers, headerView{h.Key, textOf(h.Value)})
	}
	return view
}

func textOf(data []byte) *string {
	if data == nil {
		return nil
	}
	return new(strings.ToValidUTF8(string(data), "\uFFFD"))
}
