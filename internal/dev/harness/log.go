package harness

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
)

// Log is the path of a NAME.jsonl, to which runs can only be added. NAME.seal has the number of its runs and their hash, so that
// one cannot be removed or changed unnoticed.
type Log string

func (l Log) sealPath() string { return strings.TrimSuffix(string(l), ".jsonl") + ".seal" }

// Read returns the stored runs, and fails if one that was sealed is gone or has changed.
func Read[Run any](l Log) ([]Run, error) {
	lines, err := l.Lines()
	runs := make([]Run, len(lines))
	for i, line := range lines {
		if err := json.Unmarshal([]byte(line), &runs[i]); err != nil {
			return nil, fmt.Errorf("%s, run %d: %w", l, i+1, err)
		}
	}
	return runs, err
}

// Lines is Read without decoding.
func (l Log) Lines() ([]string, error) {
	text, err := readIfExists(string(l))
	seal, sealErr := readIfExists(l.sealPath())
	if err := errors.Join(err, sealErr); err != nil {
		return nil, err
	}
	lines := slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	var sealed int
	_, _ = fmt.Sscan(seal, &sealed) // without a number the comparison fails
	if seal != "" && (sealed < 0 || sealed > len(lines) || strings.TrimSpace(seal) != sealOf(lines[:sealed])) {
		return nil, fmt.Errorf("%s is append-only, and one of its first %d runs was removed or changed; restore it from git", l, sealed)
	}
	return lines, nil
}

// CheckSealed fails unless the seal covers every run.
func (l Log) CheckSealed() error {
	lines, err := l.Lines()
	seal, sealErr := os.ReadFile(l.sealPath())
	if err := errors.Join(err, sealErr); err != nil {
		return err
	}
	if strings.TrimSpace(string(seal)) != sealOf(lines) {
		return fmt.Errorf("%s does not cover every run of %s", l.sealPath(), l)
	}
	return nil
}

func readIfExists(path string) (string, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(text), err
}

func sealOf(lines []string) string {
	hash := sha256.New()
	for _, line := range lines {
		hash.Write([]byte(MeasurementOf(line)))
	}
	return fmt.Sprintf("%d %x", len(lines), hash.Sum(nil))
}

// MeasurementOf is a stored run without its note, which may be added later.
func MeasurementOf(line string) string {
	var fields map[string]json.RawMessage
	if json.Unmarshal([]byte(line), &fields) != nil {
		return line
	}
	delete(fields, "note")
	text, _ := json.Marshal(fields) // they have just been read
	return string(text)
}

// Hash identifies the definition of what is measured. A stored run counts only for the definition that it ran.
func Hash(definition []byte) string {
	sum := sha256.Sum256(definition)
	return fmt.Sprintf("%x", sum[:6])
}

// appending keeps runs that end together apart.
var appending sync.Mutex

// Append stores a run and seals it.
func (l Log) Append(run any) error {
	appending.Lock()
	defer appending.Unlock()
	f, err := os.OpenFile(string(l), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return fmt.Errorf("store a run: %w", err)
	}
	if err := errors.Join(json.NewEncoder(f).Encode(run), f.Close()); err != nil {
		return err
	}
	return l.Seal()
}

// Seal extends the seal to the runs that were appended.
func (l Log) Seal() error {
	lines, err := l.Lines()
	if err != nil {
		return err
	}
	return os.WriteFile(l.sealPath(), []byte(sealOf(lines)+"\n"), 0o644)
}
