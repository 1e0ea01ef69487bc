package record

import "github.com/windtunnel/windtunnel/broker/edge"

// CheckSharedCRC is CheckCRC for a batch that begins at a position of a buffer. The CRC is computed once for all who share the buffer.
// It is computed again if the batch has got another one since, as by SetMaxTimestamp.
func (b Batch) CheckSharedCRC(in *edge.Buffer, at int) error {
	part := in.Slice(at, at+len(b))
	if sum, isKnown := part.Checksum(); isKnown && sum == b.CRC() {
		return nil
	}
	err := b.CheckCRC()
	if err == nil {
		part.NoteChecksum(b.CRC())
	}
	return err
}
