package fidelity

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/reports"
)

// MissedRow is a row of the calibration that is out of tolerance. It has either a library or a release.
type MissedRow struct {
	Library string                    `json:"library,omitempty"`
	Release string                    `json:"release,omitempty"` // of the brokers and their Java clients
	Misses  []reports.CalibrationMiss `json:"misses"`
}

// calibrationJSON lists the known misses. Their scenarios are in internal/dev/calibration.
//
//go:embed calibration.json
var calibrationJSON []byte

var missedRows = sync.OnceValue(func() (rows []MissedRow) {
	if err := json.Unmarshal(calibrationJSON, &rows); err != nil {
		panic(fmt.Sprintf("fidelity: calibration.json: %v", err))
	}
	return rows
})

// outOfTolerance returns the misses of the rows whose library or release a scenario uses, and whose kind of fault it has.
func outOfTolerance(s *plan.Cluster, rows []MissedRow) (out []reports.CalibrationMiss) {
	for _, row := range rows {
		if !row.concerns(s) {
			continue
		}
		for _, miss := range row.Misses {
			fault, known := row.faultOf(miss.Scenario)
			if known && !fault.occursIn(s) {
				continue
			}
			miss.Fault = fault.words
			if miss.Of = row.Library; miss.Of == "" {
				miss.Of = "Kafka " + row.Release
			}
			out = append(out, miss)
		}
	}
	return out
}

func (r *MissedRow) concerns(s *plan.Cluster) bool {
	if r.Library != "" {
		return slices.ContainsFunc(s.Libraries(), func(l clientconfig.Library) bool { return l.Family.String() == r.Library })
	}
	isOfRelease := func(l clientconfig.Library) bool { return l.Family == clientconfig.Java && l.Version() == r.Release }
	return s.BehavesAsKafka() && (s.Brokers.Settings.Release.String() == r.Release || slices.ContainsFunc(s.Libraries(), isOfRelease))
}
