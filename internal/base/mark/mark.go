// Package mark has coverage marks: the code that a regression is about names that regression, and the regression's
// test asserts that its run passes the mark. A scenario that no longer reaches its case then fails, instead of passing
// without testing anything. The idea is TigerBeetle's.
//
// A mark's name is that of a file in scenarios/testdata/regressions. Marks never influence a run.
package mark

import "sync"

var (
	// reached collects the marks that were passed. It is nil outside Record.
	reached map[string]bool
	// writing guards the contents of reached, because a run's checker has a goroutine of its own.
	writing sync.Mutex
)

// Hit marks a place in the code.
func Hit(regression string) {
	if reached != nil {
		writing.Lock()
		defer writing.Unlock()
		reached[regression] = true
	}
}

// If marks a place if a condition holds, and returns the condition.
func If(condition bool, regression string) bool {
	if condition {
		Hit(regression)
	}
	return condition
}

// Record calls run, and returns the marks that it passed. It is for tests, and nothing that has marks may run beside it.
func Record(run func()) map[string]bool {
	reached = map[string]bool{}
	defer func() { reached = nil }()
	run()
	return reached
}
