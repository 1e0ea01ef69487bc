// Package loadgen is the load generator for real clusters. A scenario's producers, bench and the k6 module all send through it.
//
// A [Schedule] says when each record is due, and a [Pacer] waits for that time. [Keys] draws the record's key. A [Stamp] in the value
// tells a reader which record it is and when it was due, and shows any change to the value.
//
// The load is open: a record is due whatever became of those before it, and its latency counts from then.
package loadgen
