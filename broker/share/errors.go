package share

import (
	"errors"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/log"
)

// failure is an error as a client is told of it.
type failure struct {
	code    int16
	message string // why, if there is more to say than the code does
}

// keeping turns the code of a share coordinator into the one that a member is given. Fenced is
// whoever leads the partition no more, or holds a state that has been replaced meanwhile.
func keeping(code int16, message string) failure {
	switch code {
	case errcode.None:
		return failure{}
	case errcode.NotCoordinator, errcode.CoordinatorNotAvailable, errcode.CoordinatorLoadInProgress:
		code = errcode.CoordinatorNotAvailable
	case errcode.GroupIDNotFound, errcode.UnknownTopicOrPartition:
	case errcode.FencedLeaderEpoch, errcode.FencedStateEpoch:
		code = errcode.NotLeaderForPartition
	default:
		code = errcode.UnknownServerError
	}
	return failure{code, message}
}

// fences says that this broker's share-partition is not what the group goes on with.
func (f failure) fences() bool {
	return f.code == errcode.NotLeaderForPartition || f.code == errcode.GroupIDNotFound || f.code == errcode.UnknownTopicOrPartition
}

// refused is what a member is told whose acknowledgement has not been taken.
func refused(err error) failure {
	code := errcode.InvalidRecordState
	if errors.Is(err, inflight.ErrNotInFlight) {
		code = errcode.InvalidRequest
	}
	return failure{code, err.Error()}
}

// unread is what a member is told of a log that cannot be read.
func unread(err error) failure {
	if errors.Is(err, log.ErrCorrupt) {
		return failure{errcode.CorruptMessage, err.Error()}
	}
	return failure{errcode.KafkaStorageError, err.Error()}
}
