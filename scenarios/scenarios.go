// Package scenarios holds the shipped scenarios, and reads and writes scenario files.
//
// [Load] turns the text of a file into a [Scenario], which package runner simulates and package real runs on real
// processes. [Apply] changes keys of a file as simrun's --set does, and [Marshal] writes a Scenario back.
//
// The loader never fills a gap by guessing. What it does not understand is an [Error] with the file, line and column,
// the offending text and the nearest valid word.
//
// docs/appendix/scenarios.md describes every key. Each key is a field of one of the types here, which are aliases:
// `go doc ./scenarios/internal/model/spec Scenario` lists the fields and methods of one.
package scenarios

import (
	"github.com/windtunnel/windtunnel/internal/secret"
	"github.com/windtunnel/windtunnel/scenarios/internal/model/spec"
)

// Load reads and checks a scenario. name is used in errors and reports, and traces are looked for
// beside it. The error is an [*Error], whose Next leads to the file's other errors.
func Load(data []byte, name string) (*Scenario, error) { return spec.Load(data, name) }

// Marshal writes a Scenario as a file that [Load] reads back to the same Scenario.
// Keys that hold their default are left out, and the secrets in a program's commands are hidden.
func Marshal(s *Scenario) []byte { return spec.Marshal(s) }

// WithoutSecrets returns the text of a scenario file as it may be copied into a report: with HIDDEN for each password or token.
// The copy simulates as the original does. A file that has a secret loses its comments. known are further secrets.
func WithoutSecrets(data []byte, known ...string) []byte {
	return spec.WithoutSecrets(data, secret.NewSet(known...))
}

// Apply returns the text of a scenario file with the settings applied in order. [Load] accepts the result,
// which has none of the file's comments. Without settings it is data itself.
//
// The error is a [*SettingError] if one setting is at fault, and otherwise an [*Error] that points into data.
func Apply(data []byte, name string, settings []Setting) ([]byte, error) {
	return spec.Apply(data, name, settings)
}

// LoadWith loads a scenario file with the settings applied in order. It has the errors of [Apply].
func LoadWith(data []byte, name string, settings []Setting) (*Scenario, error) {
	return spec.LoadWith(data, name, settings)
}

// Follow returns the keys by which [Apply] reaches the value of a setting, each with its place in the file. It serves programs
// that edit the file's text. It returns no step if the path does not fit the file, or if there is nothing to remove.
func Follow(data []byte, setting Setting) []SettingStep { return spec.Follow(data, setting) }

// ParseSetting reads PATH=VALUE.
func ParseSetting(text string) (Setting, error) { return spec.ParseSetting(text) }

// ParseSeed reads a seed, in a file as on the command line: 010 is ten.
func ParseSeed(text string) (Seed, error) { return spec.ParseSeed(text) }

// ParsePartition reads topic/partition, such as orders/3.
func ParsePartition(text string) (topic string, partition int32, ok bool) {
	return spec.ParsePartition(text)
}

// Verbs lists the names of all faults and operator actions.
func Verbs() []string { return spec.Verbs() }

// Metrics lists everything that a threshold can measure.
func Metrics() []Metric { return spec.Metrics() }

// Sends reports whether a request of this name may go from one role to another, as reports name them.
func Sends(from, to, name string) bool { return spec.Sends(from, to, name) }

// TraceCopy returns the path of the copy of a producer's trace beside a scenario file.
// A report directory has such copies, and the loader prefers them to the path in the file.
func TraceCopy(scenarioFile string, p *Producer) string { return spec.TraceCopy(scenarioFile, p) }

// Reference returns docs/appendix/scenarios.md, the reference of the scenario file.
func Reference() []byte { return spec.Reference() }

// ConfigReference returns docs/appendix/config.md, the reference of the Kafka properties.
func ConfigReference() []byte { return spec.ConfigReference() }

// Schema returns the JSON Schema (2020-12) of a scenario file, for editors.
// It is looser than the loader, which also checks one key against another.
func Schema() []byte { return spec.Schema() }
