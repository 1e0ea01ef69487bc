package load

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/registry"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/template"
)

// Encoders has the encoder of each record template with a schema.
type Encoders map[*spec.Record]registry.Encoder

// trialRecords is how many values of a producer are tried at least, since placeholders are random.
const trialRecords = 200

// RegisterSchemas registers the producers' schemas, and refuses a template whose values do not fit its schema.
func RegisterSchemas(s *plan.Cluster, in *registry.Registry) (Encoders, error) {
	encoders := Encoders{}
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		r := p.Record
		if r == nil || r.Schema == "" {
			continue
		}
		encode, err := in.Register(p.Topic, registry.File{Name: r.Schema, Text: r.SchemaText, Message: r.Message})
		if err != nil {
			return nil, fmt.Errorf("%s is not a valid schema: %w", r.Schema, err)
		}
		facts := &template.Record{Number: 1, Time: time.Now(), Random: rand.New(rand.NewPCG(1, 1))}
		for n := range max(trialRecords, len(r.Values)) {
			value := template.MustParse(r.Values[n%len(r.Values)]).Fill(facts)
			malformedOnPurpose := r.File != "" && !json.Valid(value)
			if _, err := encode(value); err != nil && !malformedOnPurpose {
				return nil, fmt.Errorf("the record %.200q does not fit %s; write it as JSON with the schema's fields: %w", value, r.Schema, err)
			}
		}
		encoders[r] = encode
	}
	return encoders, nil
}

// encoded leaves a value that does not fit the schema as it is, so that a file can hold malformed records.
func (t *recordTemplates) encoded(value []byte) []byte {
	if t.encode != nil {
		if framed, err := t.encode(value); err == nil {
			return framed
		}
	}
	return value
}
