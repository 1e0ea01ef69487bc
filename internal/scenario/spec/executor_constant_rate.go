package spec

import (
	"math"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// ConstantRate is the executor constant-arrival-rate.
type ConstantRate struct {
	Rate Rate `key:"rate" need:"yes" doc:"records or bytes a second, for all of the entry's producers together."`
}

func init() {
	defineExecutor(&ConstantRate{}, executorInfo{name: "constant-arrival-rate", impliedBy: "rate", precedence: 3})
}

// OffersMost implements Executor.
func (c *ConstantRate) OffersMost(sending time.Duration) float64 {
	return math.Ceil(c.Rate.float() * sending.Seconds())
}

func (c *ConstantRate) check(l *loader, path string) *yamltree.Error {
	if c.Rate.Count == 0 {
		return l.Refuse(path+"/rate", "the rate must be above zero")
	}
	return nil
}

func (c *ConstantRate) scale(n Scale) { c.Rate = n.rate(c.Rate) }

func (c *ConstantRate) draw(g *Generator) { c.Rate = g.rate("rate", 50) }
