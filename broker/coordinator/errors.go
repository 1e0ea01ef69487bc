package coordinator

import "github.com/windtunnel/windtunnel/broker/internal/errcode"

// clientCode is what a client hears of an append that failed: nothing of the
// coordinator's partition concerns it, only whether to look for another
// coordinator or to try again, and what is wrong with its transaction.
func clientCode(code int16) int16 {
	switch code {
	case errcode.UnknownTopicOrPartition, errcode.NotEnoughReplicas, errcode.NotEnoughReplicasAfterAppend, errcode.RequestTimedOut:
		return errcode.CoordinatorNotAvailable
	case errcode.NotLeaderForPartition, errcode.KafkaStorageError:
		return errcode.NotCoordinator
	case errcode.MessageTooLarge, errcode.RecordListTooLarge:
		return errcode.MessageTooLarge
	case errcode.NetworkException:
		// The transaction could not be confirmed. Older clients do not expect this code.
		return errcode.CoordinatorLoadInProgress
	case errcode.CoordinatorLoadInProgress, errcode.CoordinatorNotAvailable, errcode.NotCoordinator, errcode.InvalidProducerEpoch, errcode.InvalidTxnState, errcode.InvalidProducerIDMapping,
		errcode.ConcurrentTransactions, errcode.TransactionCoordinatorFenced, errcode.ProducerFenced, errcode.TransactionAbortable:
		return code
	}
	return errcode.UnknownServerError
}
