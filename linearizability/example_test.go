package linearizability_test

import (
	"fmt"

	"github.com/windtunnel/windtunnel/linearizability"
)

// Check a history of your own, in which two batches were acknowledged and the log has only the first at the end.
// The last argument of each call numbers the event, for messages.
func Example() {
	checker := linearizability.NewChecker(linearizability.Config{Asserted: linearizability.Asserted{NoLostAcks: true}})
	orders := linearizability.Partition{Topic: 0, Index: 0}
	const producer, reader, records = 1, 1, 3
	first, second := linearizability.NewBatchID(producer, 1), linearizability.NewBatchID(producer, 2)

	checker.Invoke(orders, first, records, true, 1)
	checker.Acked(orders, first, 0, 2)
	checker.Invoke(orders, second, records, true, 3)
	checker.Acked(orders, second, records, 4)
	checker.ReadBatch(reader, orders, 0, records, first, 0, 5)
	checker.Drained(reader, orders, records, 6)

	report := checker.Finish()
	fmt.Printf("%d acknowledged, %d lost\n", report.Acked, report.Lost)
	// Output: 6 acknowledged, 3 lost
}
