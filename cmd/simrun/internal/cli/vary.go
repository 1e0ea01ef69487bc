package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// variantsMax bounds the grid of a sweep.
const variantsMax = 1000

// axis is one --vary.
type axis struct {
	path   string
	values []string
}

// varyFlag collects each --vary.
type varyFlag []axis

func (v *varyFlag) Type() string   { return "PATH=A,B,C" }
func (v *varyFlag) String() string { return "" }

// digitGroup is what is left of 5,000/s behind the comma.
var digitGroup = regexp.MustCompile(`^0\d\d`)

func (v *varyFlag) Set(text string) error {
	path, list, found := strings.Cut(text, "=")
	next := axis{strings.TrimSpace(path), splitValues(list)}
	switch {
	case !found || next.path == "":
		return errors.New("write PATH=A,B,C, such as topics.orders.config.min.insync.replicas=1,2")
	case next.path == "seed" || next.path == "runs":
		return errors.New("all variants run on the same seeds; choose them with --seed and --runs")
	case slices.ContainsFunc(*v, func(other axis) bool { return other.path == next.path }):
		return errors.New("another --vary has this path; list all of its values in one --vary")
	case len(next.values) > variantsMax/len(v.grid()):
		return fmt.Errorf("the grid would have %d variants; the limit is %d", len(next.values)*len(v.grid()), variantsMax)
	}
	for i, value := range next.values {
		switch {
		case value == "":
			return errors.New("a value is empty; separate the values with commas and no spaces; to try the default value, write null")
		case i > 0 && digitGroup.MatchString(value):
			return errors.New("a comma separates values, so write numbers without thousands separators")
		case slices.Contains(next.values[:i], value):
			return fmt.Errorf("%q is listed twice", value)
		}
	}
	*v = append(*v, next)
	return nil
}

// splitValues splits at the commas that are outside brackets, braces and quotes.
func splitValues(list string) (values []string) {
	start, depth := 0, 0
	var quote byte
	for i := 0; i < len(list); i++ {
		switch c := list[i]; {
		case quote == '"' && c == '\\':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case (c == '"' || c == '\'') && (depth > 0 || strings.TrimSpace(list[start:i]) == ""):
			quote = c
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth = max(0, depth-1)
		case c == ',' && depth == 0:
			values, start = append(values, strings.TrimSpace(list[start:i])), i+1
		}
	}
	return append(values, strings.TrimSpace(list[start:]))
}

// grid returns every combination of values. The last axis changes fastest.
func (v varyFlag) grid() [][]yamltree.Setting {
	grid := [][]yamltree.Setting{nil}
	for _, axis := range v {
		var larger [][]yamltree.Setting
		for _, settings := range grid {
			for _, value := range axis.values {
				larger = append(larger, append(slices.Clone(settings), yamltree.Setting{Path: axis.path, Value: value}))
			}
		}
		grid = larger
	}
	return grid
}

// options returns the flags as a user would write them, without secrets.
func (v varyFlag) options() (options []string) {
	for _, axis := range v {
		var values []string
		for _, value := range axis.values {
			values = append(values, yamltree.Setting{Path: axis.path, Value: value}.Shown().Value)
		}
		options = append(options, "--vary "+shellQuote(axis.path+"="+strings.Join(values, ",")))
	}
	return options
}
