package mskrules

import "testing"

// Goal: M7g needs Kafka 2.8.2, or 3.3.2 and later, and M5 runs every release.
func TestOffers(t *testing.T) {
	for release, want := range map[string]bool{
		"2.8.1": false, "2.8.2.tiered": true, "3.2": false, "3.3.1": false, "3.3.2": true, "3.7.x.kraft": true, "3.10.0": true, "": true,
	} {
		if Offers("kafka.m7g.large", release) != want || !Offers("kafka.m5.large", release) {
			t.Errorf("%q: want %t", release, want)
		}
	}
}

// Goal: provisioned throughput begins at kafka.m5.4xlarge and kafka.m7g.2xlarge.
func TestProvisionsThroughput(t *testing.T) {
	for machine, want := range map[string]bool{
		"kafka.t3.small": false, "kafka.m5.large": false, "kafka.m7g.xlarge": false, "kafka.m5.2xlarge": false,
		"kafka.m5.4xlarge": true, "kafka.m7g.2xlarge": true, "": true,
	} {
		if ProvisionsThroughput(machine) != want {
			t.Errorf("%q: want %t", machine, want)
		}
	}
}
