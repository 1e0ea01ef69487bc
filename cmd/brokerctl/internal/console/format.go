package console

import (
	"fmt"
	"html/template"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

var templateFuncs = template.FuncMap{
	"int":        func(n int) string { return plural.Number(int64(n)) },
	"number":     plural.Number,
	"count":      plural.Of[int],
	"total":      total,
	"size":       size,
	"records":    recordCount,
	"recordRate": recordRate,
	"byteRate":   byteRate,
	"offset":     offsetText,
	"clock":      func(t time.Time) string { return t.UTC().Format("15:04:05 UTC") },
	"timestamp":  func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05.000") },
	"duration":   func(d time.Duration) string { return quantity.SecondsText(d.Seconds()) },
	"join":       strings.Join,
	"topicURL":   topicURL,
	"groupURL":   groupURL,
}

const unknown = "unknown"

// sumText writes a sum so that a missing term never passes for zero.
func sumText(sum survey.Sum, text string) string {
	switch {
	case sum.Missing == 0:
		return text
	case sum.Counted == 0:
		return unknown
	}
	return "≥ " + text
}

func total(sum survey.Sum) string { return sumText(sum, plural.Number(sum.Value)) }

// recordCount writes how many records a topic has. Compaction removes records and keeps their offsets, so it leaves only a bound.
func recordCount(t topicRow) string {
	if records := t.Stored.Records; t.Compacted && records.Missing == 0 && records.Value > 0 {
		return "≤ " + total(records)
	}
	return total(t.Stored.Records)
}

func size(sum survey.Sum) string { return sumText(sum, show.Bytes(sum.Value).String()) }

func recordRate(sum survey.Sum) string {
	if sum.Value > 0 && sum.Value < 10*rateScale {
		return sumText(sum, fmt.Sprintf("%.2g/s", float64(sum.Value)/rateScale))
	}
	return sumText(sum, plural.Number((sum.Value+rateScale/2)/rateScale)+"/s")
}

func byteRate(sum survey.Sum) string {
	return sumText(sum, show.Bytes(sum.Value/rateScale).String()+"/s")
}

// offsetText writes an offset without separators, since people copy it. A negative one is not known.
func offsetText(offset int64) string {
	if offset < 0 {
		return unknown
	}
	return strconv.FormatInt(offset, 10)
}

func address(b kadm.BrokerDetail) string { return net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))) }

func brokerName(id int32) string { return fmt.Sprintf("broker %d", id) }

func topicURL(name string) string { return "/topics/" + url.PathEscape(name) }

func groupURL(name string) string { return "/group?name=" + url.QueryEscape(name) }

// containsFold reports whether text contains a search term, in any case.
func containsFold(text, term string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(strings.TrimSpace(term)))
}
