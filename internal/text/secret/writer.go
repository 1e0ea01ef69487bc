package secret

import (
	"bytes"
	"io"
	"strings"
	"sync"
)

// Writer hides the secrets in a program's output, line by line. It is safe for concurrent use.
type Writer struct {
	mu      sync.Mutex
	secrets *Set
	to      io.Writer
	partial []byte
	inKey   bool // between the first and the last line of a private key
}

// lineBytesMax bounds the memory for a line that never ends.
const lineBytesMax = 1 << 20

// NewWriter returns a Writer that passes each complete line on. Call Flush after the last write.
func (s *Set) NewWriter(to io.Writer) *Writer { return &Writer{secrets: s, to: to} }

func (w *Writer) Write(data []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for line := range bytes.Lines(data) {
		w.partial = append(w.partial, line...)
		if line[len(line)-1] != '\n' && len(w.partial) < lineBytesMax {
			continue
		}
		if err := w.writeLine(); err != nil {
			return 0, err
		}
	}
	return len(data), nil
}

// Flush passes on a last line that has no line end.
func (w *Writer) Flush() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.writeLine()
}

func (w *Writer) writeLine() error {
	line := string(w.partial)
	w.partial = w.partial[:0]
	text := strings.TrimSpace(line)
	switch {
	case line == "":
		return nil
	case strings.Contains(line, "PRIVATE KEY-----"):
		w.inKey = !strings.Contains(line, "-----END")
	case w.inKey && !strings.Contains(text, " "):
		line = Hidden + "\n"
	default:
		w.inKey = false
	}
	_, err := io.WriteString(w.to, w.secrets.Hide(line))
	return err
}
