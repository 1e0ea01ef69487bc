package verdict

import (
	"testing"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: no election has to explain what acks=0 or a shared sequence loses. That loss still fails a scenario that expects none.
func TestLossThatNoElectionExplains(t *testing.T) {
	sharesSequence := func(s *scripted) {
		lose(0)(s)
		s.SharesSequences = true
	}
	const noAcks = "workload.producers.shop.config={ acks: 0, enable.idempotence: false }"
	checkVerdicts(t, map[string]verdictCase{
		"a shared sequence":             {[]string{acksOne, "expect.loss=predicted"}, sharesSequence, reports.Pass, ""},
		"a shared sequence, unexpected": {[]string{acksOne}, sharesSequence, reports.Fail, "records_lost"},
		"no acks":                       {[]string{noAcks, "expect.loss=predicted"}, lose(0), reports.Pass, ""},
	})
}
