package load

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/check/registry"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/template"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// recordTemplates make the records of a producer with the key record. Such a record has its payload in a header, as text.
type recordTemplates struct {
	values    []string
	key       *template.Template // nil: there is none
	headers   []*template.Template
	encode    registry.Encoder // nil without a schema
	seed      uint64
	producers int64 // of the whole workload
	base      int64 // see Workload.NumberBase
}

func (w *Workload) newTemplates(group *spec.Producer) *recordTemplates {
	r := group.Record
	if r == nil {
		return nil
	}
	t := &recordTemplates{values: r.Values, encode: w.Encoders[r], seed: w.Seed, base: w.NumberBase, producers: int64(len(w.Plan.Producers))}
	if r.Key != "" {
		t.key = template.MustParse(r.Key)
	} else if group.Keys.Distribution != "none" {
		t.key = template.MustParse("{{key}}")
	}
	for _, h := range r.Headers {
		t.headers = append(t.headers, template.MustParse(h.Value))
	}
	return t
}

// NumberBase keeps {{n}} of a run with sources or sinks apart from other runs, whose results may be in the same database
// and would hide a loss. The numbers fit in 31 bits.
func NumberBase(p *spec.Program, random uint64) int64 {
	const least, most = 1_000_000_000, 2_000_000_000
	if p == nil || len(p.Sources)+len(p.Sinks) == 0 {
		return 0
	}
	return least + int64(random%(most-least))
}

// Records returns a function that makes the next record of a producer with templates, for a caller that sends it by itself.
func (w *Workload) Records(group *spec.Producer) func() *kgo.Record {
	s := w.newSender(group, 0)
	return func() *kgo.Record {
		r := s.compose(lin.Keyed{Key: s.random.Int64N(max(1, group.Keys.Cardinality))})
		s.sent++
		return r
	}
}

// fill makes a record from the templates. One with a key moves to the partition that the producer's library would choose.
func (s *Sender) fill(r *journal.Record) *kgo.Record {
	out := s.compose(r.Keyed)
	if s.templates.key != nil {
		r.Partition.Index = s.partitionOf(out.Key)
	}
	out.Partition = r.Partition.Index
	id := fmt.Appendf(nil, "%x/%d", newPayload(loadgen.StampBytes, r.ID, r.Intended, r.Partition), r.Key)
	out.Headers = append(out.Headers, kgo.RecordHeader{Key: spec.RecordIDHeader, Value: id})
	return out
}

// compose fills in the templates.
func (s *Sender) compose(r lin.Keyed) *kgo.Record {
	t := s.templates
	number := t.base + s.sent*t.producers + int64(s.number) + 1
	facts := &template.Record{Number: number, Key: r.Key, Seed: t.seed, Time: s.scheduler.Now(), Random: s.random}
	line := (s.sent*s.group.Count + int64(s.number)%s.group.Count) % int64(len(t.values))
	facts.Value = template.MustParse(t.values[line]).Fill(facts)
	out := &kgo.Record{}
	if !r.Tombstone {
		out.Value = t.encoded(facts.Value)
	}
	if s.sent+1 == s.group.Record.Malformed {
		// The header has a value, because some clients cannot forward a null to a dead-letter topic.
		out.Value, out.Headers = []byte(`{"malformed`), []kgo.RecordHeader{{Key: spec.MalformedHeader, Value: []byte("true")}}
	}
	if t.key != nil {
		out.Key = t.key.Fill(facts)
	}
	for i, h := range t.headers {
		out.Headers = append(out.Headers, kgo.RecordHeader{Key: s.group.Record.Headers[i].Name, Value: h.Fill(facts)})
	}
	return out
}

// identify returns the payload and the key's number of a record that was made from a template, and no payload for any other.
func identify(r *kgo.Record) (payload []byte, key int64, err error) {
	at := slices.IndexFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == spec.RecordIDHeader })
	if at < 0 {
		return nil, 0, nil
	}
	payloadText, keyText, _ := strings.Cut(string(r.Headers[at].Value), "/")
	payload, err1 := hex.DecodeString(payloadText)
	key, err2 := strconv.ParseInt(keyText, 10, 64)
	return payload, key, errors.Join(err1, err2)
}
