package patch

import (
	"bytes"
	"compress/zlib"
	"crypto/sha1"
	"encoding/binary"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/windtunnel/windtunnel/internal/text/secret"
)

// fileDiff is the change of one file. from and to are its names in a patch.
type fileDiff struct{ from, to, before, after string }

// text returns the change in git's format, without any secret of the file. git needs the changed lines and at least one neighbour.
// If one of those has a secret, the change becomes a delta, after a comment that shows the change.
func (d fileDiff) text() string {
	var secrets secret.Set
	secrets.AddText(d.before)
	header := fmt.Sprintf("diff --git %s %s\n", d.from, d.to)
	edits, unified := udiff.Lines(d.before, d.after), ""
	for context := udiff.DefaultContextLines; context > 0; context-- {
		unified, _ = udiff.ToUnified(d.from, d.to, d.before, edits, context) // the edits fit the text
		if _, hunks, _ := strings.Cut(unified, "\n@@"); secrets.Hide(hunks) == hunks {
			return header + unified
		}
	}
	comment := "The next change is encoded, because its lines have a secret. It applies only to the file as it is now.\n"
	comment += strings.TrimSuffix(secrets.Hide(unified), "\n")
	return fmt.Sprintf("# %s\n%sindex %s..%s\nGIT binary patch\n%s%s", strings.ReplaceAll(comment, "\n", "\n# "), header,
		blobID(d.before), blobID(d.after), binaryHunk(deltaOf(d.before, d.after)), binaryHunk(deltaOf(d.after, d.before)))
}

func blobID(content string) string {
	return fmt.Sprintf("%x", sha1.Sum(fmt.Appendf(nil, "blob %d\x00%s", len(content), content)))
}

// deltaOf returns the instructions of git's delta format that make one text out of another: copy a range, or insert some bytes.
// It copies whatever the source has, so the delta holds no text of the source.
func deltaOf(source, target string) []byte {
	delta := binary.AppendUvarint(binary.AppendUvarint(nil, uint64(len(source))), uint64(len(target)))
	done := 0
	for _, e := range udiff.Lines(source, target) {
		delta, done = appendCopy(delta, done, e.Start-done), e.End
		for rest := e.New; rest != ""; {
			length := sort.Search(len(rest), func(n int) bool { return !strings.Contains(source, rest[:n+1]) })
			if length == 0 {
				const insertOneByte = 1
				delta, rest = append(delta, insertOneByte, rest[0]), rest[1:]
				continue
			}
			delta, rest = appendCopy(delta, strings.Index(source, rest[:length]), length), rest[length:]
		}
	}
	return appendCopy(delta, done, len(source)-done)
}

func appendCopy(delta []byte, offset, length int) []byte {
	const opcode, lengthMax = 0xff, 1<<24 - 1 // the opcode announces four bytes of offset and three of length
	for length > 0 {
		n := min(length, lengthMax)
		delta = binary.LittleEndian.AppendUint32(append(delta, opcode), uint32(offset))
		delta = append(delta, byte(n), byte(n>>8), byte(n>>16))
		offset, length = offset+n, length-n
	}
	return delta
}

// binaryHunk returns a delta compressed and in git's own base 85. Each line begins with a letter for its number of bytes.
func binaryHunk(delta []byte) string {
	const lengths = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	const digits = "0123456789" + lengths + "!#$%&()*+-;<=>?@^_`{|}~"
	var packed bytes.Buffer
	packer := zlib.NewWriter(&packed)
	_, _ = packer.Write(delta) // a buffer cannot fail
	_ = packer.Close()
	hunk := fmt.Appendf(nil, "delta %d\n", len(delta))
	for line := range slices.Chunk(packed.Bytes(), len(lengths)) {
		hunk = append(hunk, lengths[len(line)-1])
		for group := range slices.Chunk(line, 4) {
			value := binary.BigEndian.Uint32(append(group, 0, 0, 0))
			for place := uint32(85 * 85 * 85 * 85); place > 0; place /= 85 {
				hunk = append(hunk, digits[value/place%85])
			}
		}
		hunk = append(hunk, '\n')
	}
	return string(hunk) + "\n"
}
