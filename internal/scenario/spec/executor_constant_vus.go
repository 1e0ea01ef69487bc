package spec

import (
	"fmt"
	"math"
	"time"
)

// ConstantVUs is the executor constant-vus.
type ConstantVUs struct {
	VUs       int64         `key:"vus" need:"yes" min:"1" max:"10000" doc:"records in flight at a time in each producer."`
	ThinkTime time.Duration `key:"think_time" default:"0s" min:"0s" max:"1h" doc:"pause after an acknowledgement before the next record."`
}

func init() {
	// The latency sets the rate, so a model must not change it.
	defineExecutor(&ConstantVUs{}, executorInfo{name: "constant-vus", impliedBy: "vus", precedence: 1, keepsTiming: true})
}

// OffersMost implements Executor.
func (*ConstantVUs) OffersMost(time.Duration) float64 { return math.Inf(1) }

func (c *ConstantVUs) indivisible(p *Producer, n Scale) (why string) {
	if c.VUs%int64(n) != 0 {
		return fmt.Sprintf("the %d vus of producer %s cannot be divided by %d; choose a scale that divides them, or give a rate",
			c.VUs, p.Name, int64(n))
	}
	return ""
}

func (c *ConstantVUs) scale(n Scale) { divide(&c.VUs, n, 1) }

func (c *ConstantVUs) draw(g *Generator) {
	c.VUs = g.number("vus", 1, 2)
	c.ThinkTime = g.millis("think time", 20*time.Millisecond, 200*time.Millisecond)
}
