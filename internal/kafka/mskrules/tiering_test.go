package mskrules

import "testing"

// Goal: MSK's guide offers tiered storage for 2.8.2.tiered and from 3.6.0 on, and not on kafka.t3.small.
func TestOffersTiering(t *testing.T) {
	for release, want := range map[string]bool{"": true, "2.8.1": false, "2.8.2.tiered": true, "3.5.1": false, "3.6.0": true, "3.9.x": true} {
		if OffersTiering("kafka.m5.large", release) != want || OffersTiering("kafka.t3.small", release) {
			t.Errorf("wrong for %q", release)
		}
	}
}
