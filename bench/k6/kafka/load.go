package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/grafana/sobek"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
)

const (
	generateMax  = 1 << 40
	generateSize = 16 << 20
	// zipfKeysMax bounds the table of a Zipf distribution.
	zipfKeysMax = 1_000_000
)

// load is what generate makes.
type load struct {
	N        int64    `json:"n"`        // how many records
	Duration duration `json:"duration"` // or for how long
	Rate     float64  `json:"rate"`     // records a second; 0 without stages is as many as are acknowledged
	Stages   []struct {
		Duration duration `json:"duration"`
		Target   float64  `json:"target"`
	} `json:"stages"` // the rate goes to each target linearly, and then stays
	Size  int    `json:"size"`  // of each value in bytes
	Topic string `json:"topic"` // instead of the Producer's

	Keys            int      `json:"keys"`        // how many different keys; 0 is none
	HotKeyShare     float64  `json:"hotKeyShare"` // of the first key
	Zipf            float64  `json:"zipf"`        // the exponent
	Compressibility *float64 `json:"compressibility"`

	ramp *loadgen.Ramp // nil without a rate
	keys loadgen.Keys
}

// zipfTable is the keys of a Zipf distribution, which take long to work out.
type zipfTable struct {
	count    int
	exponent float64
	keys     loadgen.Keys
}

func (p *Producer) load(config sobek.Value) (*load, error) {
	l := &load{Topic: p.cfg.Topic, Size: 100}
	if err := decode([]sobek.Value{config}, "generate", l); err != nil {
		return nil, err
	}
	if err := errors.Join(l.check(), p.checkGenerate()); err != nil {
		return nil, err
	}
	l.plan()
	switch {
	case l.Zipf > 0:
		if p.zipf == nil || p.zipf.exponent != l.Zipf || p.zipf.count != l.Keys {
			p.zipf = &zipfTable{l.Keys, l.Zipf, loadgen.ZipfKeys(int64(l.Keys), l.Zipf)}
		}
		l.keys = p.zipf.keys
	case l.HotKeyShare > 0:
		l.keys = loadgen.HotKeys(int64(l.Keys), int64(math.Round(l.HotKeyShare*1e6)))
	default:
		l.keys = loadgen.UniformKeys(int64(l.Keys))
	}
	return l, nil
}

func (l *load) check() error {
	switch {
	case l.N < 0 || l.N > generateMax || l.N == 0 && l.Duration <= 0 && len(l.Stages) == 0:
		return fmt.Errorf("generate: n %d is not in 1..%d; give n, duration or stages", l.N, int64(generateMax))
	case l.Duration != 0 && time.Duration(l.Duration) < time.Millisecond:
		return errors.New(`generate: duration is under a millisecond; a number is nanoseconds, so write text such as "30s"`)
	case l.Size < audit.TimeBytes || l.Size > generateSize:
		return fmt.Errorf("generate: size %d is not in %d..%d", l.Size, audit.TimeBytes, generateSize)
	case l.Rate < 0 || l.Keys < 0:
		return errors.New("generate: rate and keys must not be negative")
	case l.Topic == "":
		return errors.New("generate: names no topic, and neither does the Producer")
	case l.HotKeyShare < 0 || l.HotKeyShare > 1, l.Compressibility != nil && (*l.Compressibility < 0 || *l.Compressibility > 1):
		return errors.New("generate: hotKeyShare and compressibility are shares from 0 to 1")
	case l.Zipf < 0, l.Zipf > 0 && (l.Keys == 0 || l.Keys > zipfKeysMax), l.HotKeyShare > 0 && (l.Keys == 0 || l.Zipf > 0):
		return fmt.Errorf("generate: give either hotKeyShare or a positive zipf, with keys; zipf takes at most %d", zipfKeysMax)
	}
	for _, stage := range l.Stages {
		if time.Duration(stage.Duration) < time.Millisecond || stage.Target < 0 {
			return errors.New(`generate: each stage needs a duration such as "30s" and a target that is not negative`)
		}
	}
	return nil
}

// plan works out the schedule of a load with a rate, and how many records it has.
func (l *load) plan() {
	limited := l.N > 0
	if !limited {
		l.N = generateMax
	}
	if l.Rate == 0 && len(l.Stages) == 0 {
		return
	}
	var stages []loadgen.Stage
	for _, stage := range l.Stages {
		stages = append(stages, loadgen.Stage{Duration: time.Duration(stage.Duration), Target: stage.Target})
	}
	l.ramp = loadgen.NewRamp(l.Rate, stages...)
	if !limited && l.Duration == 0 {
		l.Duration = duration(l.ramp.Length())
	}
	l.N = min(l.N, l.ramp.DueBefore(l.end()))
}

// end is the time after which no record is due.
func (l *load) end() time.Duration { return cmp.Or(time.Duration(l.Duration), loadgen.Never) }
