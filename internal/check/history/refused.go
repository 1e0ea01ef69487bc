package history

import "github.com/twmb/franz-go/pkg/kerr"

// RefusedAcknowledgement reports whether an error means that an acknowledgement was refused before anything was written.
// INVALID_SHARE_SESSION_EPOCH is no such error, because a broker checks the epoch again after the write, when the fetch ends.
func RefusedAcknowledgement(code int16) bool {
	switch code {
	case kerr.InvalidRecordState.Code, kerr.InvalidRequest.Code, kerr.ShareSessionNotFound.Code:
		return true
	}
	return false
}
