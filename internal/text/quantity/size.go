package quantity

import (
	"math/big"
	"regexp"
	"strings"
)

// dataUnit is a prefix, an optional i for powers of 1024, and a word for bytes or bits.
var dataUnit = regexp.MustCompile(`^(?:([kKmMgGtTpP])([iI])?)? ?((?i:bytes?|bits?|b)?)$`)

// spelledPrefix keeps the first letter of the prefix in gigabytes or megabit.
var spelledPrefix = regexp.MustCompile(`(?i)^(?:(k)ilo|(m)ega|(g)iga|(t)era|(p)eta)(bytes?|bits?)$`)

// cutDataUnit returns the factor of a unit's prefix and the word after it.
func cutDataUnit(name string) (factor int64, word string, ok bool) {
	parts := dataUnit.FindStringSubmatch(spelledPrefix.ReplaceAllString(name, "$1$2$3$4$5$6"))
	if parts == nil {
		return 0, "", false
	}
	base := int64(1000)
	if parts[2] != "" {
		base = 1024
	}
	factor = 1
	if parts[1] != "" {
		for range 1 + strings.Index("kmgtp", strings.ToLower(parts[1])) {
			factor *= base
		}
	}
	return factor, parts[3], true
}

func isBits(word string) bool { return strings.HasPrefix(strings.ToLower(word), "bit") }

// Size reads a number of bytes: 100B, 1KB and 1k (1000), 1KiB and 1Ki (1024). Only zero needs no unit.
func Size(text string) (int64, *Problem) {
	value, name, problem := cutNumber(clean(text), pointIsDecimal)
	if problem != nil {
		return 0, problem
	}
	factor, word, known := cutDataUnit(name)
	switch {
	case value == nil:
		return 0, problemf("not a size; write it like 100B, 16KiB or 1MB")
	case name == "" && value.Sign() != 0:
		return 0, problemf("a size needs a unit, such as B, kB, KiB, MB, MiB or GB")
	case !known || isBits(word):
		return 0, problemf("unknown unit %q in a size; use B, kB, MB, GB, TB or KiB, MiB, GiB, TiB, PiB", name)
	}
	bytes, ok := rounded(times(value, factor))
	if !ok {
		return 0, problemf("a size is at least one byte, and less than 8,000 PiB")
	}
	return bytes, nil
}

// Bandwidth reads bits a second: 5Gbit, 10Gbps, 100Mb/s, or bytes as in 100MB/s and 100MB.
func Bandwidth(text string) (int64, *Problem) {
	amount, per, problem := cutPeriod(clean(text))
	if problem != nil {
		return 0, problem
	}
	bits, problem := bitsOf(amount, strings.HasSuffix(strings.ToLower(clean(text)), "bps"))
	if problem != nil {
		return 0, problem
	}
	if per != 0 {
		bits.Mul(bits, big.NewRat(1e9, int64(per)))
	}
	n, ok := rounded(bits)
	if !ok || max(n, -n) > 1<<60 {
		return 0, problemf("a bandwidth is at least one bit a second, and at most 1,000,000Tbit")
	}
	return n, nil
}

// bitsOf reads an amount of data. In mb it is not clear what b is, except as part of mbps.
func bitsOf(text string, bps bool) (*big.Rat, *Problem) {
	value, name, problem := cutNumber(text, pointIsDecimal)
	if problem != nil {
		return nil, problem
	}
	factor, word, known := cutDataUnit(name)
	switch {
	case value == nil:
		return nil, problemf("not a bandwidth; write it like 100MB/s or 10Gbps")
	case value.Sign() == 0 && known:
		return value, nil
	case name == "":
		return nil, problemf("a bandwidth needs a unit, such as MB/s or Gbps")
	case !known:
		return nil, problemf("unknown unit %q in a bandwidth; use bytes, as in 100MB/s, or bits, as in 10Gbps", name)
	case word == "" && !strings.HasSuffix(name, "i"), word == "b" && name == strings.ToLower(name) && !bps:
		number, prefix := strings.TrimSpace(strings.TrimSuffix(text, name)), strings.ToUpper(strings.TrimSuffix(name, word))
		return nil, problemf("%s is ambiguous: write %s%sB/s for bytes or %[2]s%[3]sbit for bits", text, number, prefix)
	case word == "b" || isBits(word):
		return times(value, factor), nil
	}
	return times(value, 8*factor), nil
}
