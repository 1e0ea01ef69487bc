package spec

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Each executor has one file, executor_NAME.go, as each verb has. It declares a struct of the executor's keys, passes it
// to defineExecutor, and gives it the methods of Executor and of those interfaces below that apply.

// Executor is the keys that shape a producer's load: a pointer to the struct of its executor.
type Executor interface {
	// OffersMost bounds the records that the producers offer while they send. It is infinite if only the run can tell.
	OffersMost(sending time.Duration) float64
	// scale divides the load for a scale model.
	scale(n Scale)
}

// What an Executor may also implement.
type (
	// loadChecker has rules beyond its tags. path is the producer's.
	loadChecker interface {
		check(l *loader, path string) *yamltree.Error
	}
	// scaleChecker cannot be divided by every scale.
	scaleChecker interface {
		indivisible(p *Producer, n Scale) (why string)
	}
	// loadDrawer draws its keys for the swarm.
	loadDrawer interface {
		draw(g *Generator)
	}
)

// executorInfo describes an executor.
type executorInfo struct {
	name string
	// A producer without the key executor gets the one whose impliedBy key it has. The highest precedence wins.
	impliedBy  string
	precedence int
	// untimed executors end by themselves, and do not take the key for.
	untimed bool
	// keepsTiming tells a scale model to leave linger.ms, the requests in flight and the size of a record as they are.
	keepsTiming bool

	*variant
}

var (
	executors       family[Producer, Executor]
	executorsByName = map[string]*executorInfo{}
)

func defineExecutor(keys Executor, info executorInfo) {
	info.variant = executors.add(info.name, keys)
	executorsByName[info.name] = &info
}

// Executors lists the names of the executors.
func Executors() []string { return slices.Clone(executors.names) }

// executor is that of a loaded producer. One that was built in code may name none, and then has a rate.
func (p *Producer) executor() *executorInfo {
	return cmp.Or(executorsByName[p.Executor], executorsByName[rampingRate])
}

// ExecutorOf returns a copy of the keys that shape a producer's load.
func ExecutorOf(p *Producer) Executor { return executors.load(p.executor().variant, p) }

// updateLoad lets change work on a producer's executor if that implements T, and keeps the result.
func updateLoad[T any](p *Producer, change func(T)) {
	executor := ExecutorOf(p)
	if keys, ok := executor.(T); ok {
		change(keys)
		executors.store(p.executor().variant, p, executor)
	}
}

// checkExecutor finds a producer's executor, and refuses the keys of the others.
func (l *loader) checkExecutor(p *Producer, path string) *yamltree.Error {
	var choices []choice
	var implied executorInfo
	for _, name := range executors.names {
		x := executorsByName[name]
		if l.Has(path+"/"+x.impliedBy) && x.precedence > implied.precedence {
			implied = *x
		}
		c := choice{word: name, must: x.keys("need", "yes"), may: x.keys("need", "")}
		if !x.untimed {
			c.may = append(c.may, "for")
		}
		choices = append(choices, c)
	}
	if p.Executor = cmp.Or(p.Executor, implied.name); p.Executor == "" {
		return l.Refuse(path, "a producer needs a load: give it a rate, such as rate: 1000/s, or an executor")
	}
	return l.checkChoice(choices, "executor", p.Executor, path)
}

// DrawLoad gives a producer without a load an executor and its keys.
func (g *Generator) DrawLoad(p *Producer) {
	drawable := slices.DeleteFunc(Executors(), func(name string) bool {
		return !reflect.PointerTo(executorsByName[name].typ).Implements(reflect.TypeFor[loadDrawer]())
	})
	p.Executor = pick(g, "executor", drawable...)
	updateLoad(p, func(keys loadDrawer) { keys.draw(g) })
}

// rate draws one that a small cluster sustains.
func (g *Generator) rate(what string, least int64) Rate {
	return Rate{Count: g.number(what, least, 200), Per: time.Second}
}
