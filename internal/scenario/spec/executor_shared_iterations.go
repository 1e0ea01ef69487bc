package spec

import "time"

// SharedIterations is the executor shared-iterations.
type SharedIterations struct {
	Records int64 `key:"records" need:"yes" min:"1" max:"1000000000000" doc:"records in total, sent as fast as the cluster accepts them."`
	VUs     int64 `key:"vus" min:"1" max:"10000" doc:"records in flight at a time in each producer. Without this key a producer has 128 batches in flight."`
}

func init() {
	defineExecutor(&SharedIterations{}, executorInfo{name: "shared-iterations", impliedBy: "records", precedence: 2, untimed: true})
}

// OffersMost implements Executor.
func (s *SharedIterations) OffersMost(time.Duration) float64 { return float64(s.Records) }

func (s *SharedIterations) scale(n Scale) {
	divide(&s.Records, n, 1)
	divide(&s.VUs, n, 1)
}

func (s *SharedIterations) draw(g *Generator) { s.Records = g.number("records", 1, 3000) }
