package main

import (
	"errors"
	"fmt"
	"log"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// settings are those of one client, under the simulator's names. What is not among them keeps the library's default.
type settings struct {
	left map[string]string // not yet applied
	err  error
}

func readSettings(args []string) *settings {
	s := &settings{left: map[string]string{}}
	for i := 0; i+1 < len(args); i += 2 {
		s.left[string(decode(args[i]))] = string(decode(args[i+1]))
	}
	return s
}

// take returns a setting, and marks it as applied.
func (s *settings) take(name string) (value string, given bool) {
	value, given = s.left[name]
	delete(s.left, name)
	return value, given
}

// set stores a setting in a field, if it is given.
func set[T any](s *settings, name string, field *T, convert func(string) T) {
	if value, given := s.take(name); given {
		*field = convert(value)
	}
}

// oneOf converts a word.
func oneOf[T any](s *settings, choices map[string]T) func(string) T {
	return func(word string) T {
		choice, known := choices[word]
		if !known {
			s.err = errors.Join(s.err, fmt.Errorf("the library does not offer %s", word))
		}
		return choice
	}
}

// listOf converts words with commas between them.
func listOf[T any](convert func(string) T) func(string) []T {
	return func(words string) (list []T) {
		for word := range strings.SplitSeq(words, ",") {
			list = append(list, convert(word))
		}
		return list
	}
}

// check fails unless every setting was applied.
func (s *settings) check() error {
	if len(s.left) > 0 {
		return fmt.Errorf("the driver cannot apply %s", strings.Join(slices.Sorted(maps.Keys(s.left)), ", "))
	}
	return s.err
}

func text(value string) string { return value }

func isTrue(value string) bool { return value == "true" }

func number(value string) int {
	n, err := strconv.Atoi(value)
	if err != nil {
		log.Fatal(err)
	}
	return n
}

func number32(value string) int32 { return int32(number(value)) }

func millis(value string) time.Duration { return time.Duration(number(value)) * time.Millisecond }

// zeroIfUnlimited converts a value for which the simulator writes no limit as the largest int32, and the library as 0.
func zeroIfUnlimited[T any](convert func(string) T) func(string) T {
	return func(value string) T {
		if number(value) == math.MaxInt32 {
			value = "0"
		}
		return convert(value)
	}
}
