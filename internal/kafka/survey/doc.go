// Package survey reads the state of any Kafka cluster: brokers, topics, offsets, sizes and groups.
// It sends only read-only requests, in batches, and reports what it could not read as unknown.
package survey
