package meta

import (
	"strings"
)

// A broker can leave notes in its registration, for its next process and for other brokers. A note travels as the name of a supported
// feature, which the controllers of every release store without reading it.
const notePrefix = "windtunnel.note."

// NoteFeature returns the name of the feature that carries a note.
func NoteFeature(note ConfigValue) string { return notePrefix + note.Name + "=" + note.Value }

// Note returns the value of a note in the broker's registration. The broker may be nil.
func (b *Broker) Note(name string) (value string, ok bool) {
	if b == nil {
		return "", false
	}
	for _, f := range b.Features {
		if value, ok := strings.CutPrefix(f.Name, NoteFeature(ConfigValue{Name: name})); ok {
			return value, true
		}
	}
	return "", false
}
