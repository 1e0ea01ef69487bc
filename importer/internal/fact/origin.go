// Package fact has values that know where they come from, and the notes on what an import could not settle.
package fact

import (
	"fmt"
	"slices"
)

// Origin says where a value comes from. A reader can report a value only as a [Fact] or a [Property], and both have an
// Origin. The zero Origin means that nothing is known.
type Origin struct {
	Kind Kind
	// IsUnknown is set for an unresolved value, and for each assumption that takes the place of such a value.
	IsUnknown bool
	// IsInherited is set for a topic's value that comes from the brokers. It is as certain as the brokers' value.
	IsInherited bool
	// File, Line and Column are where the user would change the value. Line is 0 for a whole file, and Column for a whole line.
	File         string
	Line, Column int
	// Why is the product of a default or the source of a measurement. For an assumed or unresolved value it is a sentence,
	// which ends with the flag or command that resolves the value.
	Why string
}

// Kind says how certain a value is.
type Kind uint8

// The kinds of Origin.
const (
	// Stated means that a file or a flag has the value.
	Stated Kind = iota
	// Measured means that the running cluster has reported the value.
	Measured
	// Default means that the files leave the value to a named product.
	Default
	// Assumed means that the value may be wrong.
	Assumed
	// Unresolved means that a file sets the value, but through something that could not be evaluated. There is no value,
	// and whatever the importer uses instead is an assumption.
	Unresolved
)

// String returns the file and the line.
func (o Origin) String() string {
	if o.Line == 0 {
		return o.File
	}
	return fmt.Sprintf("%s:%d", o.File, o.Line)
}

// InDoubt reports whether the value is assumed or unresolved.
func (o Origin) InDoubt() bool { return o.Kind == Assumed || o.Kind == Unresolved }

// DefaultOf returns the origin of a product's default that follows from this place. What follows from a doubt stays in doubt.
func (o Origin) DefaultOf(product string) Origin {
	if o.InDoubt() {
		return o.Assuming("%s", o.Why)
	}
	o.Kind, o.Why = Default, product
	return o
}

// Assuming returns the origin of a value that is assumed for this place.
func (o Origin) Assuming(format string, args ...any) Origin {
	o.Kind, o.Why = Assumed, fmt.Sprintf(format, args...)
	return o
}

// FollowingFromGap returns the origin of a value that a gap may override. A scenario's reader knows this sentence.
func (o Origin) FollowingFromGap(gap Origin) Origin {
	return o.Assuming("%s was not applied, and may set other values.", gap)
}

// UnresolvedBy returns the origin of a value that this place sets in a way that could not be evaluated.
func (o Origin) UnresolvedBy(format string, args ...any) Origin {
	o.Kind, o.IsUnknown, o.Why = Unresolved, true, fmt.Sprintf(format, args...)
	return o
}

// OfVariableFlag is the origin of a value that --var gives.
func OfVariableFlag(name string) Origin { return Origin{File: "--var " + name} }

// Fact is a value and its origin. The zero Fact is a value that no file mentions.
type Fact[T comparable] struct {
	Value T
	At    Origin
}

// Of returns a value with its origin.
func Of[T comparable](value T, at Origin) Fact[T] { return Fact[T]{value, at} }

// Known reports whether there is a value, which may be a default or an assumption.
func (f Fact[T]) Known() bool { return f.At != Origin{} && f.At.Kind != Unresolved }

// DependingOn makes a value an assumption if it follows from a value in doubt.
func (o Origin) DependingOn(others ...Origin) Origin {
	if i := slices.IndexFunc(others, Origin.InDoubt); i >= 0 && !o.InDoubt() {
		return o.Assuming("%s", others[i].Why)
	}
	return o
}

// WholeLine is for a computed value: a column promises that the value is written there.
func (o Origin) WholeLine() Origin {
	o.Column = 0
	return o
}
