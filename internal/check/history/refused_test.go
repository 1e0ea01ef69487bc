package history

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

func TestOnlyErrorsBeforeTheWriteRefuseAnAcknowledgement(t *testing.T) {
	for err, want := range map[*kerr.Error]bool{
		kerr.InvalidRecordState: true, kerr.InvalidRequest: true, kerr.ShareSessionNotFound: true,
		kerr.InvalidShareSessionEpoch: false, kerr.NotLeaderForPartition: false, kerr.NetworkException: false,
	} {
		if got := RefusedAcknowledgement(err.Code); got != want {
			t.Errorf("%s: got %t", err.Message, got)
		}
	}
}
