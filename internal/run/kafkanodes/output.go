//go:build linux && amd64

package kafkanodes

import (
	"bytes"
	"fmt"
)

// outputBytesMax is how much of a node's log a run keeps.
const outputBytesMax = 8 << 20

// output keeps the end of what the processes of a node have printed.
type output struct {
	text    []byte
	dropped int // bytes before the text
}

func (o *output) Write(data []byte) (int, error) {
	o.text = append(o.text, data...)
	if len(o.text) > outputBytesMax {
		cut := len(o.text) - outputBytesMax/2
		cut += bytes.IndexByte(o.text[cut:], '\n') + 1
		o.text, o.dropped = append(o.text[:0], o.text[cut:]...), o.dropped+cut
	}
	return len(data), nil
}

// length counts all that has been printed.
func (o *output) length() int { return o.dropped + len(o.text) }

// since returns what has been printed after the output had some length.
func (o *output) since(length int) string { return string(o.text[max(0, length-o.dropped):]) }

func (o *output) file() []byte {
	if o.dropped == 0 {
		return o.text
	}
	return append(fmt.Appendf(nil, "(The first %d bytes are left out.)\n", o.dropped), o.text...)
}
