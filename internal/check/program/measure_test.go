package program

import (
	"testing"
	"time"
)

// Goal: a stall that begins after a fault has healed counts for the fault. A stall before the fault does not.
func TestStallAfterTheWindow(t *testing.T) {
	p := newPlay(t, Config{})
	c := p.connect(p.Process("program-1"))
	stall := func(length time.Duration) {
		late := c.batch(length.String())
		p.now = p.now.Add(length)
		c.produceBatch(late)
	}
	stall(time.Minute)
	p.BeginFault(p.now.Add(time.Second)).Heal(p.now.Add(2 * time.Second))
	p.now = p.now.Add(5 * time.Second)
	stall(20 * time.Second)
	if got := time.Duration(p.Measure(ProduceStall, "max", true).Amount); got.Round(time.Second) != 20*time.Second {
		t.Errorf("the longest stall of the fault is %v", got)
	}
}

// Goal: a write that never gets its response has stalled until its connection closed.
func TestStallWithoutAResponse(t *testing.T) {
	p := newPlay(t, Config{})
	c := p.connect(p.Process("program-1"))
	c.attempt(c.batch("a"))
	c.conn.Close(p.now.Add(6 * time.Second))
	if got := time.Duration(p.Measure(ProduceStall, "max", false).Amount); got.Round(time.Second) != 6*time.Second {
		t.Errorf("the longest stall is %v", got)
	}
}
