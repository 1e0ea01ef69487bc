// Package real runs a scenario on real processes on this machine: brokerd or Apache Kafka behind proxies that inject
// the network's faults, the workload on real clients, and the same checkers and verdict as a simulation. The user's own
// program can take part (Guest), and is then checked by the frames on its connections.
//
// What one machine cannot do is reported: a power loss keeps unsynced data, because the page cache survives it; clock
// faults, most disk faults and a lack of processors make the run inconclusive. Time passes at its real pace, so Shorten
// cuts long quiet periods.
package real
