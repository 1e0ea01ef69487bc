package mirror

import (
	"slices"
	"time"
)

// kafkaRun is one line of the record.
type kafkaRun struct {
	Setup   string `json:"setup"`
	Hash    string `json:"hash"`
	Against string `json:"against"`
	Machine string `json:"machine"`
	Jobs    int    `json:"jobs"` // set-ups that ran at the same time, each on its own clusters
	counts
	Observed observed `json:"observed"`
	Note     string   `json:"note,omitempty"` // added afterwards: what a reader of the figures must know
}

// observed holds the inputs that a set-up cannot fix. Instants are seconds from the first start of the source task.
type observed struct {
	SourceTaskStarts     []float64 `json:"source_task_starts"`
	CheckpointTaskStarts []float64 `json:"checkpoint_task_starts"`
	GroupJoined          float64   `json:"group_joined"`
	LastCommit           float64   `json:"last_commit"`
	LastCheckpoint       float64   `json:"last_checkpoint,omitempty"`
	SourceKilled         float64   `json:"source_killed"`

	// RestartToTask and RestartToCopy are seconds from the launch of the second worker.
	RestartToTask float64 `json:"restart_to_task,omitempty"`
	RestartToCopy float64 `json:"restart_to_copy,omitempty"`

	CheckpointedOffsets offsets `json:"checkpointed_offsets"` // the source offsets that the last checkpoints translated
	ResumedOffsets      offsets `json:"resumed_offsets"`      // where the group starts on the target

	// Starved is how long any process waited for a processor, in seconds, during the starvationWindow before the kill.
	Starved float64 `json:"starved"`
}

const starvationWindow = 5 * time.Second

// runsOf returns the stored runs of a set-up as it is now.
func runsOf(s setup, stored []kafkaRun) []kafkaRun {
	return slices.DeleteFunc(slices.Clone(stored), func(r kafkaRun) bool { return r.Hash != s.hash() })
}

// secondsSince is rounded to milliseconds. It is 0 for an event that never happened.
func secondsSince(start, event time.Time) float64 {
	if event.IsZero() {
		return 0
	}
	return float64(event.Sub(start).Milliseconds()) / 1000
}
