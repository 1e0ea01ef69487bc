package spec

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/quantity"
)

func (l *loader) decodeScalar(n *node, path string, f field, v reflect.Value) *Error {
	var problem *quantity.Problem
	switch out := v.Addr().Interface().(type) {
	case *time.Duration, *Size, *Bandwidth, *PPM, *int64:
		var number int64
		if number, problem = parseNumber(n.text, f, v.Type()); problem == nil {
			problem = checkBounds(number, f, v.Type())
		}
		if problem == nil { // so that later checks see the default, and no absurd value
			v.SetInt(number)
		}
	case *Hundredths:
		number, ok := quantity.Decimal(strings.TrimSuffix(n.text, "x"), 100)
		most, _ := quantity.Decimal(cmp.Or(f.maximum, "5"), 100)
		if *out = Hundredths(number); !ok || number < 1 || number > most {
			problem = &quantity.Problem{Message: fmt.Sprintf("%s must be a number from 0.01 to %d, with at most two decimals", f.key, most/100)}
		}
	case *Scale:
		*out, problem = parseScale(n.text)
	case *Rate:
		problem = l.decodeRate(n.text, path, out)
	case *Range:
		*out, problem = parseRange(n.text)
	case *Flush:
		var message, suggestion string
		if *out, message, suggestion = parseFlush(n.text); message != "" {
			problem = &quantity.Problem{Message: message, Suggestion: suggestion}
		}
	case *Seed:
		var err error
		if *out, err = ParseSeed(n.text); err != nil {
			problem = &quantity.Problem{Message: err.Error()}
		}
	case *bool:
		var ok bool
		if *out, ok = parseBool(n.text); !ok {
			problem = &quantity.Problem{Message: f.key + " must be true or false", Suggestion: nearest(n.text, []string{"true", "false"})}
		}
	case *string:
		*out, problem = parseWord(n.text, f)
	default:
		panic(fmt.Sprintf("scenarios: no decoder for %T of key %s", out, f.key))
	}
	if problem != nil {
		return l.failAt(n, problem.Message, problem.Suggestion)
	}
	return nil
}

// parseNumber reads a value of one of the types that are a number of some unit.
func parseNumber(text string, f field, of reflect.Type) (int64, *quantity.Problem) {
	switch of {
	case reflect.TypeFor[time.Duration]():
		return parseNanos(text)
	case reflect.TypeFor[Size]():
		return parseBytes(text, f)
	case reflect.TypeFor[Bandwidth]():
		return quantity.Bandwidth(text)
	case reflect.TypeFor[PPM]():
		return quantity.Percent(text)
	}
	return parseCount(text, f.key)
}

func parseNanos(text string) (int64, *quantity.Problem) {
	d, problem := quantity.Duration(text)
	return int64(d), problem
}

func parseBytes(text string, f field) (int64, *quantity.Problem) {
	if f.bare && strings.Trim(text, "0123456789_,") == "" {
		return quantity.Count(text)
	}
	if f.perSecond {
		bits, problem := quantity.Bandwidth(text)
		return bits / 8, problem
	}
	return quantity.Size(text)
}

func parseCount(text, what string) (int64, *quantity.Problem) {
	n, problem := quantity.Count(text)
	if problem == quantity.NotWhole {
		problem = &quantity.Problem{Message: what + " must be a whole number"}
	}
	return n, problem
}

// decodeRate reads a rate. One in bytes is noted, and converted once the producer's message_size is known.
func (l *loader) decodeRate(text, path string, out *Rate) *quantity.Problem {
	if !quantity.IsByteRate(text) || !strings.HasPrefix(path, "workload/") {
		rate, problem := quantity.ParseRate(text)
		*out = Rate(rate)
		return problem
	}
	bytes, problem := parseBytes(text, field{perSecond: true})
	l.byteRates[path] = bytes
	return problem
}

// parseBool knows the words of YAML 1.1 for true and false.
func parseBool(text string) (value, ok bool) {
	switch strings.ToLower(text) {
	case "true", "yes", "on":
		return true, true
	case "false", "no", "off":
		return false, true
	}
	return false, false
}

// parseWord reads a text, which must be one of the field's words if it has any.
func parseWord(text string, f field) (string, *quantity.Problem) {
	word := spelled(text, f.words)
	switch {
	case text == "":
		return "", &quantity.Problem{Message: f.key + " must not be empty"}
	case len(f.words) == 0 || slices.Contains(f.words, word):
		return word, nil
	}
	return "", &quantity.Problem{Message: fmt.Sprintf("unknown %s; choose from: %s", f.key, strings.Join(f.words, ", ")), Suggestion: nearest(text, f.words)}
}

// checkBounds compares a number with the min and max of its tag, which are written in its own unit.
func checkBounds(number int64, f field, of reflect.Type) *quantity.Problem {
	limit := func(text string) int64 {
		n, problem := parseNumber(text, f, of)
		if problem != nil {
			panic("scenarios: bound of " + f.key + ": " + problem.Message)
		}
		return n
	}
	low, high := f.minimum, f.maximum
	if of == reflect.TypeFor[PPM]() {
		low, high = cmp.Or(low, "0%"), cmp.Or(high, "100%")
	} else if of != reflect.TypeFor[int64]() {
		low = cmp.Or(low, "0")
	}
	switch {
	case low != "" && number < limit(low):
		return &quantity.Problem{Message: fmt.Sprintf("%s must be at least %s", f.key, low)}
	case high != "" && number > limit(high):
		return &quantity.Problem{Message: fmt.Sprintf("%s must be at most %s", f.key, high)}
	}
	return nil
}
