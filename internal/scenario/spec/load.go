package spec

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/secret"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// loader decodes a file, and checks the result.
type loader struct {
	*yamltree.Decoder
	topics  map[string]int // the index of each topic
	clients map[string]bool
	// faultsFollow is set if a hunt will add the faults.
	faultsFollow bool
	root         *yamltree.Node // with everything written out
	parts        []*Scenario    // of a scenario with several clusters
}

func newLoader(name string) *loader {
	return &loader{Decoder: schema.NewDecoder(name), clients: map[string]bool{}}
}

// Load reads and checks a scenario. name is used in errors and reports, and traces are looked for
// beside it. The error is an *Error, whose Next leads to the file's other errors.
func Load(data []byte, name string) (*Scenario, error) { return newLoader(name).load(data, name) }

// LoadForHunt is Load with some settings applied, for a scenario whose faults are yet to be drawn: it may have
// expectations about faults without any. It also returns the changed text.
func LoadForHunt(data []byte, name string, settings []yamltree.Setting) (*Scenario, []byte, error) {
	var s *Scenario
	text, err := schema.Apply(data, name, settings, func(text []byte) (err error) {
		l := newLoader(name)
		l.faultsFollow = true
		s, err = l.load(text, name)
		return err
	})
	return s, text, err
}

func (l *loader) load(data []byte, name string) (*Scenario, error) {
	root, err := l.Parse(data)
	if err != nil {
		return nil, err
	}
	if root, err = expand(&l.Source, l.Canonical(root, &schema, schema.Root)); err != nil {
		l.Record(err)
		return nil, l.Errors()
	}
	s := l.decode(root, name)
	if !l.Failed("duration", "timeline") {
		repeated, err := l.repeatEvents(root, s)
		if l.Report("timeline", err) && repeated != nil {
			s = l.decode(repeated, name)
		}
	}
	if root.Kind == yamltree.Mapping {
		l.check(s)
	}
	if err := l.Errors(); err != nil {
		return nil, err
	}
	s.Description = secret.Hide(s.Description) // each report repeats it
	s.PropertyWarnings = append(l.propertyWarnings(), l.Notes(assumedOfTraces)...)
	s.PropertyWarnings = append(s.PropertyWarnings, l.Notes(similarTopics)...)
	s.ForLibrdkafka = l.Notes(librdkafkaEntries)
	return s, nil
}

func (l *loader) decode(root *yamltree.Node, name string) *Scenario {
	l.root = root
	s := &Scenario{File: name}
	l.Decode(root, "", "the scenario", s)
	return s
}

// Marshal writes a Scenario as a file that Load reads back to the same Scenario, except for the secrets in a program's commands.
func Marshal(s *Scenario) []byte {
	return yamltree.Print(yamltree.HideSecrets(s.encode(), nil))
}

// WithoutSecrets returns the text of a scenario as it may be copied into a report. The copy simulates as the original does.
func WithoutSecrets(data []byte, known *secret.Set) []byte { return schema.WithoutSecrets(data, known) }

// Apply returns the text of a scenario file with the settings applied in order; see [yamltree.Schema.Apply].
func Apply(data []byte, name string, settings []yamltree.Setting) ([]byte, error) {
	text, _, err := applyAndLoad(data, name, settings)
	return text, err
}

// LoadWith is Load of what Apply returns, and loads the text only once.
func LoadWith(data []byte, name string, settings []yamltree.Setting) (*Scenario, error) {
	_, s, err := applyAndLoad(data, name, settings)
	return s, err
}

func applyAndLoad(data []byte, name string, settings []yamltree.Setting) (text []byte, s *Scenario, err error) {
	text, err = schema.Apply(data, name, inFirstCluster(data, settings), func(text []byte) (err error) {
		s, err = Load(text, name) // the last call has the final text
		return err
	})
	if err != nil {
		return text, nil, err
	}
	return text, s, nil
}

// Follow returns the steps by which Apply reaches the value of a setting in a file; see [yamltree.Schema.Follow].
func Follow(data []byte, setting yamltree.Setting) []yamltree.Step {
	return schema.Follow(data, inFirstCluster(data, []yamltree.Setting{setting})[0])
}

// Settings lists every key and property of the scenario that differs from its default, in the
// form that Apply takes.
func (s *Scenario) Settings() []yamltree.Setting { return yamltree.Settings(s.encode()) }

// Warnings returns what a user should know before the scenario runs: which Kafka properties were
// ignored or translated, and which machines cannot sustain the load.
func (s *Scenario) Warnings() []string {
	return slices.Concat(s.PropertyWarnings, s.replayWarnings(), s.compressionWarnings(), s.ClusterWarnings())
}

// ClusterWarnings are those of Warnings that a report repeats: the cluster is weaker than it seems.
func (s *Scenario) ClusterWarnings() []string {
	if len(s.Clusters) > 0 {
		return s.warningsOfClusters()
	}
	return slices.Concat(s.importWarnings(), s.minISRWarnings(), s.transactionWarnings(), s.sizeWarnings(), s.releaseWarnings(),
		s.tieringWarnings(),
		s.libraryWarnings(), s.machineWarnings(), s.throttleWarnings(), s.Overloads())
}

// The subjects of the decoder's notes.
const (
	ignoredProperties    = "ignored"
	translatedProperties = "translated"
	librdkafkaEntries    = "librdkafka"
	assumedOfTraces      = "traces"
	severalLogDirs       = "log.dirs"
	similarTopics        = "topics"
)

func nearest(word string, candidates []string) string { return config.Nearest(word, candidates) }
