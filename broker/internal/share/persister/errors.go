package persister

import "github.com/windtunnel/windtunnel/broker/internal/errcode"

// differsAtEachStart says of a code that another attempt may do better, as in Kafka.
func differsAtEachStart(code int16) bool {
	switch code {
	case errcode.UnknownTopicOrPartition, errcode.RequestTimedOut, errcode.NetworkException, errcode.CoordinatorLoadInProgress, errcode.CoordinatorNotAvailable, errcode.NotCoordinator:
		return true
	}
	return false
}
