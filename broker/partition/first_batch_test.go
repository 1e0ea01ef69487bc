package partition

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
)

// Goal: no batch overtakes the first batch of its own transaction, and a refused batch holds up nothing else.
func TestFirstBatchIsNotOvertaken(t *testing.T) {
	const passes, retry, tooEarly = errcode.None, errcode.NotEnoughReplicas, errcode.OutOfOrderSequenceNumber
	for name, c := range map[string]struct {
		next       firstBatch
		code, want int16
	}{
		"the retry":            {firstBatch{sequence: 5}, passes, passes},
		"a later batch":        {firstBatch{sequence: 6}, passes, tooEarly},
		"an unverified batch":  {firstBatch{sequence: 6}, retry, retry},
		"a new producer epoch": {firstBatch{sequence: 6, txn: transaction{epoch: 1}}, passes, passes},
		"a new leader epoch":   {firstBatch{sequence: 6, leaderEpoch: 1}, passes, passes},
		"another partition":    {firstBatch{sequence: 6, key: log.Partition{Index: 1}}, passes, passes},
		"version 2 from 0":     {firstBatch{txn: transaction{joins: true}}, passes, passes},
		"version 2 from 1":     {firstBatch{sequence: 1, txn: transaction{joins: true}}, passes, tooEarly},
	} {
		var x verifications
		x.keepOrder(firstBatch{sequence: 5}, retry)
		x.keepOrder(firstBatch{sequence: 9}, retry)
		if got := x.keepOrder(c.next, c.code); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
		if x.overtake(log.Partition{}, 0, 0); len(x.refused) > 0 {
			t.Errorf("%s: a marker has left %v", name, x.refused)
		}
	}
}

// Goal: the leader remembers a refused batch until that same producer writes to that same partition.
func TestOtherWritersLeaveARefusedBatch(t *testing.T) {
	var x verifications
	x.keepOrder(firstBatch{sequence: 5}, errcode.NotEnoughReplicas)
	x.keepOrder(firstBatch{key: log.Partition{Index: 1}}, errcode.None)
	x.keepOrder(firstBatch{txn: transaction{producer: 1}}, errcode.None)
	if got := x.keepOrder(firstBatch{sequence: 6}, errcode.None); got != errcode.OutOfOrderSequenceNumber {
		t.Errorf("the later batch gets %d", got)
	}
}
