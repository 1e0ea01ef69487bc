// Package simcluster assembles the simulated cluster of a scenario and its clients, and connects them to a history.
// It also offers the view into the cluster that only a simulator has, and predicts loss from elections. It injects no
// fault and decides no verdict.
//
// docs/reference/fast-runs.md says how a fast or a large run saves time, and what goes into the temporary file.
//
// Two costs grow quadratically. Every broker applies the registration of every other broker, as in Kafka. The YAML library
// copies a mapping for each of its keys.
package simcluster
