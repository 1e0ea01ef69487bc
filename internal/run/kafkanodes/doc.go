// Package kafkanodes runs Apache Kafka's JVMs as the brokers and controllers of a simulated cluster.
//
// Each JVM is a guest of the lockstep machine, which takes its turns as one timeline of the simulated world. A relay passes the guest's
// frames to the simulated network, its files are on its host's simulated disk, and a plugin gives it the simulated object store.
// So the clients, the faults and the checkers are those of any simulation.
//
// The package never asks Kafka anything. It learns the metadata and the elections from Kafka's files, and the offsets of the logs
// from the responses to Fetch and ListOffsets.
package kafkanodes
