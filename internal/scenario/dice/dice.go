// Package dice lets a spec.Generator draw from rapid, which then shrinks its events. It is a package of its own to keep
// rapid and its flags out of simrun.
package dice

import "pgregory.net/rapid"

// Rapid implements spec.Dice.
type Rapid struct{ T *rapid.T }

// Below implements spec.Dice.
func (d Rapid) Below(what string, n int64) int64 { return rapid.Int64Range(0, n-1).Draw(d.T, what) }

// Chance implements spec.Dice.
func (d Rapid) Chance(what string, percent int) bool { return d.Evenly(what, 100) >= 100-percent }

// Evenly returns a number from 0 to n-1, each about as often. It flips coins, because rapid's own numbers favour the
// small ones and the ends of their range.
func (d Rapid) Evenly(what string, n int) int { return coins.Draw(d.T, what) * n >> coinCount }

const coinCount = 8

var coins = rapid.Map(rapid.SliceOfN(rapid.Bool(), coinCount, coinCount), func(flips []bool) (drawn int) {
	for _, heads := range flips {
		drawn *= 2
		if heads {
			drawn++
		}
	}
	return drawn
})
