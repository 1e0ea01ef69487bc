package spec

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// registerScalars tells a schema how to read and write each type that is a single value.
func registerScalars(s *yamltree.Schema) {
	registerNumber[time.Duration](s, number{parse: parseDuration, min: "0", format: inUnits(quantity.Durations)})
	registerNumber[Size](s, number{parse: parseSize, min: "0", format: inUnits(quantity.Sizes)})
	registerNumber[Bandwidth](s, number{parse: plain(quantity.Bandwidth), min: "0", format: inUnits(bandwidthUnits)})
	registerNumber[PPM](s, number{parse: plain(quantity.Percent), min: "0%", max: "100%", format: func(n int64) string { return decimal(n, 4) + "%" }})
	registerNumber[int64](s, number{parse: parseWhole, format: func(n int64) string { return strconv.FormatInt(n, 10) }})
	yamltree.RegisterScalar(s, parseHundredths, func(n Hundredths) string { return decimal(int64(n), 2) })
	yamltree.RegisterScalar(s, parseRate, func(r Rate) string { return fmt.Sprintf("%d/%s", r.Count, perText(r.Per)) })
	yamltree.RegisterScalar(s, plain(parseSeed), func(n Seed) string { return strconv.FormatUint(uint64(n), 10) })
	yamltree.RegisterScalar(s, plain(parseScale), Scale.String)
	yamltree.RegisterScalar(s, plain(parseRange), Range.String)
	yamltree.RegisterScalar(s, plain(parseResults), Results.String)
	yamltree.RegisterScalar(s, plain(parseFlush), Flush.String)
}

// plain adapts a parser that is the same for every key.
func plain[T any](parse func(string) (T, *quantity.Problem)) func(string, *yamltree.Field) (T, *quantity.Problem) {
	return func(text string, _ *yamltree.Field) (T, *quantity.Problem) { return parse(text) }
}

// number is a kind of value with a unit. Its bounds apply to a key that has none of its own.
type number struct {
	parse    func(text string, f *yamltree.Field) (int64, *quantity.Problem)
	format   func(int64) string
	min, max string
}

func registerNumber[T ~int64](s *yamltree.Schema, kind number) {
	parse := func(text string, f *yamltree.Field) (T, *quantity.Problem) {
		n, problem := kind.parse(text, f)
		if problem == nil {
			problem = kind.checkBounds(n, f)
		}
		return T(n), problem
	}
	yamltree.RegisterScalar(s, parse, func(n T) string { return kind.format(int64(n)) })
}

// checkBounds compares a number with the min and max of its key, which are written in its own unit.
func (kind number) checkBounds(n int64, f *yamltree.Field) *quantity.Problem {
	limit := func(text string) int64 {
		n, problem := kind.parse(text, f)
		if problem != nil {
			panic("scenarios: bound of " + f.Key + ": " + problem.Message)
		}
		return n
	}
	switch low, high := cmp.Or(f.Min, kind.min), cmp.Or(f.Max, kind.max); {
	case low != "" && n < limit(low):
		return &quantity.Problem{Message: fmt.Sprintf("%s must be at least %s", f.Key, low)}
	case high != "" && n > limit(high):
		return &quantity.Problem{Message: fmt.Sprintf("%s must be at most %s", f.Key, high)}
	}
	return nil
}

func inUnits(table []quantity.Unit) func(int64) string {
	return func(n int64) string { return quantity.Format(n, table) }
}

func parseDuration(text string, _ *yamltree.Field) (int64, *quantity.Problem) {
	return parseNanos(text)
}

func parseWhole(text string, f *yamltree.Field) (int64, *quantity.Problem) {
	return parseCount(text, f.Key)
}

func parseNanos(text string) (int64, *quantity.Problem) {
	d, problem := quantity.Duration(text)
	return int64(d), problem
}

func parseCount(text, what string) (int64, *quantity.Problem) {
	n, problem := quantity.Count(text)
	if problem == quantity.NotWhole {
		problem = &quantity.Problem{Message: what + " must be a whole number"}
	}
	return n, problem
}

// isBare reports whether a size may be written without a unit, as in Kafka.
func isBare(f *yamltree.Field) bool { return f.Tag.Get("bare") == "yes" }

// isPerSecond reports whether a size is the bytes of a second, and so may be written as a bandwidth.
func isPerSecond(f *yamltree.Field) bool { return f.Tag.Get("per") == "second" }

func parseSize(text string, f *yamltree.Field) (int64, *quantity.Problem) {
	switch {
	case isBare(f) && strings.Trim(text, "0123456789_,") == "":
		return quantity.Count(text)
	case isPerSecond(f):
		return parseByteRate(text)
	}
	return quantity.Size(text)
}

func parseByteRate(text string) (int64, *quantity.Problem) {
	bits, problem := quantity.Bandwidth(text)
	return bits / 8, problem
}

func parseHundredths(text string, f *yamltree.Field) (Hundredths, *quantity.Problem) {
	n, ok := quantity.Decimal(strings.TrimSuffix(text, "x"), 100)
	most, _ := quantity.Decimal(cmp.Or(f.Max, "5"), 100)
	if !ok || n < 1 || n > most {
		return 0, &quantity.Problem{Message: fmt.Sprintf("%s must be a number from 0.01 to %d, with at most two decimals", f.Key, most/100)}
	}
	return Hundredths(n), nil
}

// parseRate leaves a producer's rate in bytes at zero. convertByteRate reads it once the message_size is known.
func parseRate(text string, f *yamltree.Field) (Rate, *quantity.Problem) {
	if quantity.IsByteRate(text) && f.Owner != reflect.TypeFor[Event]() {
		_, problem := parseByteRate(text)
		return Rate{}, problem
	}
	rate, problem := quantity.ParseRate(text)
	return Rate(rate), problem
}

func parseSeed(text string) (Seed, *quantity.Problem) {
	seed, err := ParseSeed(text)
	if err != nil {
		return 0, &quantity.Problem{Message: err.Error()}
	}
	return seed, nil
}
