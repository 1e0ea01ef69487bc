// Command measure finds the processor time that Apache Kafka and its clients take for each unit of work, and what else delays
// a request. It runs from the root of the repository, in three steps, because the last needs a build with the new costs:
//
//	measure run [PART...]  appends runs on Kafka to the record: of every part, or of the named parts
//	measure fit            derives costs.json and path.json from the record
//	measure compare        predicts the held-out workloads, and writes the tables of docs/appendix/costs.md
//
// The parts are broker, clients, pauses, latency, busy, watchers, breakdown, flushes, replication and busy-replication.
// make cpu-costs runs all three steps. docs/appendix/costs.md describes the method, each part, and the limits of the figures.
package main
