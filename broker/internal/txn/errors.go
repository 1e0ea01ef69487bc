package txn

import "github.com/windtunnel/windtunnel/broker/internal/errcode"

// fenced is PRODUCER_FENCED as an older client knows it: since is the first version of
// the request whose clients know the code itself (KIP-588).
func fenced(code, version, since int16) int16 {
	if code == errcode.ProducerFenced && version < since {
		return errcode.InvalidProducerEpoch
	}
	return code
}
