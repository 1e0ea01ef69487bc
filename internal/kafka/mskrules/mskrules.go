// Package mskrules has the rules of Amazon MSK's Standard brokers that a size must follow. All are from MSK's developer guide.
package mskrules

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// NetworkThreads and ReplicaFetchers are the defaults of num.network.threads and num.replica.fetchers.
	NetworkThreads, ReplicaFetchers = "5", "2"
	// ZonesMin and ZonesMax bound the subnets of a cluster.
	ZonesMin, ZonesMax = 2, 3
	// KRaftBrokers and ZooKeeperBrokers are the default quotas of a cluster.
	KRaftBrokers, ZooKeeperBrokers = 60, 30
	// ProcessorPercent is the use of the processors below which a cluster should stay.
	ProcessorPercent = 60
)

// IsStandard reports whether a machine is a size of Standard brokers.
func IsStandard(machine string) bool { return strings.HasPrefix(machine, "kafka.") }

// Offers reports whether a size runs a release of Kafka, such as 2.8.1 or 3.7.x.kraft. An unknown release counts as a new one.
func Offers(machine, release string) bool {
	version := versionOf(release)
	if version == nil {
		return true
	}
	runsOnM7g := slices.Equal(version, []int{2, 8, 2}) || slices.Compare(version, []int{3, 3, 2}) >= 0
	return runsOnM7g || !strings.HasPrefix(machine, "kafka.m7g.")
}

// ProvisionsThroughput reports whether the volumes of a size can have provisioned throughput. An unknown size counts as a large one.
func ProvisionsThroughput(machine string) bool {
	_, size, _ := strings.Cut(strings.TrimPrefix(machine, "kafka."), ".")
	return !slices.Contains([]string{"small", "large", "xlarge"}, size) && machine != "kafka.m5.2xlarge"
}

// IsExpress reports whether a machine is a size of Express brokers.
func IsExpress(machine string) bool { return strings.HasPrefix(machine, "express.") }

// versionOf returns the three numbers of a release, or nil if the release is unknown.
func versionOf(release string) []int {
	version := make([]int, 3)
	if parts, _ := fmt.Sscanf(release, "%d.%d.%d", &version[0], &version[1], &version[2]); parts < 2 {
		return nil
	}
	return version
}
