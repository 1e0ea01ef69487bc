package main

import "slices"

// The figures are those that Confluent and StreamNative published in 2020 for Apache Kafka 2.6.0, in
// github.com/confluentinc/openmessaging-benchmark (blog/results/kafka) and in github.com/streamnative/openmessaging-benchmark
// at commit 5e1cbd40 (results). The settings are those of the deployment and driver files beside the results.
//
// The newer rows are Jack Vanlightly's of May 2023 for Apache Kafka 3.4.0, in parts 4 and 5 of "Kafka vs Redpanda Performance" on
// jack-vanlightly.com. Their settings are those of github.com/Vanlightly/openmessaging-benchmark-custom at commit b09c45d.

// row is one published run.
type row struct {
	Name string
	driver
	cloud
	Partitions, Groups int
	Clients            int // producers, and consumers in each group
	Fsync              bool
	Backlog            bool // the consumers catch up on 512 GB
	Offered            int  // records a second
	// Newer rows have larger brokers, and ten consumers that commit every 5 s. They do not count towards the aims or the error.
	Newer, Keyed bool

	// Kafka has the latencies of a run at a fixed rate, or the rate of a run that offers more than the cluster takes.
	Kafka figures
}

// figures are what a run measures.
type figures struct {
	P50, P99, P999 float64 // publish latency in ms
	Rate           float64 // acknowledged records a second
}

func (r *row) seeksHighestRate() bool { return r.Kafka.Rate > 0 }

// driver is a driver file of the OpenMessaging Benchmark.
type driver struct {
	Source, Acks           string
	LingerMillis           int
	BatchBytes, FetchBytes int
}

// Confluent's results do not name their driver files, so these are the closest ones.
var (
	confluentLatency = driver{Source: "Confluent", Acks: "all", LingerMillis: 1, BatchBytes: 128 << 10, FetchBytes: 128 << 10}
	confluentRate    = driver{Source: "Confluent", Acks: "all", LingerMillis: 10, BatchBytes: 1 << 20, FetchBytes: 1 << 20}
	streamNativeAll  = driver{Source: "StreamNative", Acks: "all", LingerMillis: 1, BatchBytes: 1 << 20, FetchBytes: 128 << 10}
	streamNativeOne  = driver{Source: "StreamNative", Acks: "1", LingerMillis: 1, BatchBytes: 1 << 20, FetchBytes: 1 << 20}
	vanlightlyOne    = driver{Source: "Vanlightly", Acks: "1", LingerMillis: 1, BatchBytes: 128 << 10, FetchBytes: 128 << 10}
	vanlightlyAll    = driver{Source: "Vanlightly", Acks: "all", LingerMillis: 1, BatchBytes: 128 << 10, FetchBytes: 128 << 10}
)

const fixedRate = 200_000

var rows = slices.Concat(benchmarkRows, cloudRows)

var benchmarkRows = []row{
	{Name: "c-all", driver: confluentLatency, Partitions: 100, Groups: 1, Clients: 4,
		Offered: fixedRate, Kafka: figures{P50: 2.2, P99: 4.4, P999: 17.4}},
	{Name: "c-all-fsync", driver: confluentLatency, Partitions: 100, Groups: 1, Clients: 4, Fsync: true,
		Offered: fixedRate, Kafka: figures{P50: 3.2, P99: 19.7, P999: 62.3}},
	{Name: "s-1", driver: streamNativeOne, Partitions: 100, Groups: 1, Clients: 2,
		Offered: fixedRate, Kafka: figures{P50: 1.6, P99: 3.1, P999: 9.9}},
	{Name: "s-all", driver: streamNativeAll, Partitions: 100, Groups: 1, Clients: 2,
		Offered: fixedRate, Kafka: figures{P50: 2.8, P99: 8.5, P999: 15.6}},
	{Name: "s-1-fsync", driver: streamNativeOne, Partitions: 100, Groups: 1, Clients: 2, Fsync: true,
		Offered: fixedRate, Kafka: figures{P50: 2.0, P99: 11.4, P999: 18.7}},
	{Name: "s-all-fsync", driver: streamNativeAll, Partitions: 100, Groups: 1, Clients: 2, Fsync: true,
		Offered: fixedRate, Kafka: figures{P50: 5.7, P99: 58.8, P999: 164}},
	{Name: "s-all-10-groups", driver: streamNativeAll, Partitions: 100, Groups: 10, Clients: 2,
		Offered: fixedRate, Kafka: figures{P50: 17.6, P99: 1281, P999: 1956}},
	{Name: "s-1-fsync-10-groups", driver: streamNativeOne, Partitions: 100, Groups: 10, Clients: 2, Fsync: true,
		Offered: fixedRate, Kafka: figures{P50: 2.4, P99: 15.1, P999: 61.0}},
	{Name: "s-all-5000", driver: streamNativeAll, Partitions: 5000, Groups: 1, Clients: 2,
		Offered: fixedRate, Kafka: figures{P50: 10.2, P99: 121, P999: 336}},
	{Name: "s-1-10000", driver: streamNativeOne, Partitions: 10000, Groups: 1, Clients: 2,
		Offered: fixedRate, Kafka: figures{P50: 5.3, P99: 41.8, P999: 59.3}},
	{Name: "s-all-10000", driver: streamNativeAll, Partitions: 10000, Groups: 1, Clients: 2,
		Offered: fixedRate, Kafka: figures{P50: 103, P99: 1718, P999: 2790}},
	{Name: "s-all-backlog", driver: streamNativeAll, Partitions: 100, Groups: 1, Clients: 2, Backlog: true,
		Offered: fixedRate, Kafka: figures{P50: 2.8, P99: 8.8, P999: 34.9}},
	{Name: "s-1-fsync-backlog", driver: streamNativeOne, Partitions: 100, Groups: 1, Clients: 2, Fsync: true, Backlog: true,
		Offered: fixedRate, Kafka: figures{P50: 2.0, P99: 148, P999: 491}},

	{Name: "rate-c-all", driver: confluentRate, Partitions: 100, Groups: 1, Clients: 4,
		Offered: 1_000_000, Kafka: figures{Rate: 619_000}},
	{Name: "rate-c-all-fsync", driver: confluentRate, Partitions: 100, Groups: 1, Clients: 4, Fsync: true,
		Offered: 1_000_000, Kafka: figures{Rate: 591_000}},
	{Name: "rate-s-all", driver: streamNativeAll, Partitions: 100, Groups: 1, Clients: 2,
		Offered: 700_000, Kafka: figures{Rate: 506_000}},
	{Name: "rate-s-1", driver: streamNativeOne, Partitions: 100, Groups: 1, Clients: 2,
		Offered: 700_000, Kafka: figures{Rate: 626_000}},
	{Name: "rate-s-1-fsync", driver: streamNativeOne, Partitions: 100, Groups: 1, Clients: 2, Fsync: true,
		Offered: 700_000, Kafka: figures{Rate: 610_000}},
	{Name: "rate-s-all-2000", driver: streamNativeAll, Partitions: 2000, Groups: 1, Clients: 2,
		Offered: 700_000, Kafka: figures{Rate: 304_000}},
	{Name: "rate-s-all-single", driver: streamNativeAll, Partitions: 1, Groups: 1, Clients: 2,
		Offered: 700_000, Kafka: figures{Rate: 185_000}},
	{Name: "rate-s-1-single", driver: streamNativeOne, Partitions: 1, Groups: 1, Clients: 2,
		Offered: 700_000, Kafka: figures{Rate: 314_000}},
	{Name: "rate-s-1-fsync-single-client", driver: streamNativeOne, Partitions: 1, Groups: 1, Clients: 1, Fsync: true,
		Offered: 700_000, Kafka: figures{Rate: 237_000}},
	{Name: "rate-s-all-single-client", driver: streamNativeAll, Partitions: 1, Groups: 1, Clients: 1,
		Offered: 200_000, Kafka: figures{Rate: 120_000}},

	{Name: "rate-v-1", driver: vanlightlyOne, Newer: true, Partitions: 288, Groups: 1, Clients: 10,
		Offered: 2_600_000, Kafka: figures{Rate: 1_945_600}},
	{Name: "rate-v-all-keys", driver: vanlightlyAll, Newer: true, Keyed: true, Partitions: 100, Groups: 1, Clients: 100,
		Offered: 512_000, Kafka: figures{Rate: 512_000}},
}
