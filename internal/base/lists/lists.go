// Package lists has the operations on short slices that package slices lacks.
package lists

import (
	"slices"
	"strings"
)

// AppendNew appends the items that a list does not have yet.
func AppendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// Filter returns a new list with the items to keep.
func Filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return !keep(item) })
}

// First returns the first item that matches, or the zero value.
func First[T any](list []T, matches func(T) bool) (first T) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i]
	}
	return first
}

// Without returns a new list with the items that are not among some others.
func Without[T comparable](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return slices.Contains(others, item) })
}

// Split returns the items of a list with commas, as Kafka's properties have them. It drops spaces around them, and empty items.
func Split(text string) (items []string) {
	for item := range strings.SplitSeq(text, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}
