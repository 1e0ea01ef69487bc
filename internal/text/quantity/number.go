// Package quantity reads numbers, durations, sizes and rates in the spellings that people use, and spells durations.
// It never guesses: a text with two plausible readings is a Problem that names both.
package quantity

import (
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// Problem says why a text cannot be read.
type Problem struct {
	Message    string
	Suggestion string // a text that can be read; may be empty
}

func problemf(format string, args ...any) *Problem {
	return &Problem{Message: fmt.Sprintf(format, args...)}
}

// textBytesMax bounds the arithmetic on one text.
const textBytesMax = 80

var (
	numberPrefix = regexp.MustCompile(`^[-+]?(?:[0-9]+|[.][0-9]+)(?:[.,_'’ ][0-9]+)*(?:[eE][-+]?[0-9]{1,2})?`)
	// grouped matches 1,000,000.5 and the like: the separator of thousands, then the decimal sign.
	grouped = regexp.MustCompile(`^[1-9][0-9]{0,2}((?:[.,'’ ][0-9]{3})+)(?:([.,])([0-9]+))?$`)
	decimal = regexp.MustCompile(`^[0-9]*[.,]?[0-9]+$`)
)

// pointRule says how to read a point before exactly three digits, as in 5.000.
type pointRule bool

const (
	// pointIsDecimal is for measurements, in which 1.250s is usual.
	pointIsDecimal pointRule = false
	// pointIsAmbiguous is for counts, in which 5.000 may be five thousand.
	pointIsAmbiguous pointRule = true
)

// clean trims a text and turns every kind of space and minus sign into the ASCII one.
func clean(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case r == '−':
			return '-'
		}
		return r
	}, text))
}

// cutNumber reads the number that a clean text begins with. Both results are nil if there is none.
func cutNumber(text string, rule pointRule) (value *big.Rat, rest string, problem *Problem) {
	written := numberPrefix.FindString(text)
	if written == "" || len(text) > textBytesMax {
		return nil, text, nil
	}
	rest = strings.TrimSpace(text[len(written):])
	digits := strings.TrimLeft(written, "+-")
	sign, exponent := written[:len(written)-len(digits)], ""
	if at := strings.IndexAny(digits, "eE"); at >= 0 {
		digits, exponent = digits[:at], digits[at:]
	}
	digits, problem = plainDigits(strings.ReplaceAll(digits, "_", ""), rule, text[len(written):])
	if problem != nil {
		return nil, rest, problem
	}
	value, _ = new(big.Rat).SetString(sign + digits + exponent)
	return value, rest, nil
}

// plainDigits removes separators of thousands, and makes the decimal sign a point.
func plainDigits(digits string, rule pointRule, unit string) (string, *Problem) {
	parts := grouped.FindStringSubmatch(digits)
	if parts == nil {
		if !decimal.MatchString(digits) {
			return "", problemf("%s is not a number; write it without separators, like 1500 or 1.5", digits)
		}
		return strings.Replace(digits, ",", ".", 1), nil
	}
	groups, point, fraction := parts[1], parts[2], parts[3]
	separator := string([]rune(groups)[0])
	whole := strings.ReplaceAll(strings.TrimSuffix(digits, point+fraction), separator, "")
	single := len(groups) == len(",000") && point == ""
	switch {
	case point == separator || strings.Trim(whole, "0123456789") != "" || strings.ContainsAny(whole, ".,'’ "):
		return "", problemf("%s mixes separators; write it like 1500 or 1.5", digits)
	case single && separator == "." && rule == pointIsDecimal:
		return digits, nil
	case single && (separator == "," || separator == "."):
		small := strings.TrimSuffix(strings.TrimRight(strings.Replace(digits, ",", ".", 1), "0"), ".")
		name := map[string]string{",": "comma", ".": "point"}[separator]
		return "", problemf("%s is ambiguous: the %s may separate thousands or decimals; write %s%s or %s%s", digits, name, whole, unit, small, unit)
	case point != "":
		return whole + "." + fraction, nil
	}
	return whole, nil
}

func times(value *big.Rat, factor int64) *big.Rat {
	return new(big.Rat).Mul(value, new(big.Rat).SetInt64(factor))
}

// exact returns a value that is a whole number of 64 bits.
func exact(value *big.Rat) (int64, bool) {
	return value.Num().Int64(), value.IsInt() && value.Num().IsInt64()
}

// rounded returns the nearest whole number. It fails if that is too large, or zero for a value that is not.
func rounded(value *big.Rat) (int64, bool) {
	whole, _ := new(big.Int).SetString(value.FloatString(0), 10)
	return whole.Int64(), whole.IsInt64() && whole.Sign() == value.Sign()
}

// multipliers may follow a count. A small m is left out because it is also minutes and milli.
var multipliers = map[string]int64{
	"": 1, "k": 1e3, "K": 1e3, "M": 1e6, "G": 1e9, "thousand": 1e3, "million": 1e6, "billion": 1e9, "bn": 1e9, "Bn": 1e9, "trillion": 1e12,
}

// NotWhole is the Problem of a text that is not a whole number in any reading.
var NotWhole = &Problem{Message: "not a whole number"}

// Count reads a whole number: 5000, 5_000, 5k, 1.5M, 1e6 or 1,000,000.
func Count(text string) (int64, *Problem) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, nil
	}
	value, rest, problem := cutNumber(clean(text), pointIsAmbiguous)
	if problem != nil {
		return 0, problem
	}
	if factor, known := multipliers[rest]; known && value != nil {
		if n, ok := exact(times(value, factor)); ok {
			return n, nil
		}
	}
	return 0, NotWhole
}

// Decimal reads a number such as 1.5 and multiplies it by factor, which must give a whole number.
func Decimal(text string, factor int64) (int64, bool) {
	value, rest, _ := cutNumber(clean(text), pointIsDecimal)
	if value == nil || rest != "" {
		return 0, false
	}
	return exact(times(value, factor))
}

// Percent reads a percentage as parts per million.
func Percent(text string) (int64, *Problem) {
	value, rest, problem := cutNumber(clean(text), pointIsDecimal)
	switch {
	case problem != nil:
		return 0, problem
	case value != nil && rest == "" && value.Sign() != 0:
		return 0, &Problem{"a percentage needs a % sign", clean(text) + "%"}
	case value == nil || rest != "" && rest != "%" && !strings.EqualFold(rest, "percent"):
		return 0, problemf("not a percentage; write it like 1%% or 0.5%%")
	}
	ppm, ok := exact(times(value, 10_000))
	if !ok {
		return 0, problemf("a percentage has at most four decimals")
	}
	return ppm, nil
}
