// Package fixedpoint computes with integers what floating-point numbers would round differently on different architectures.
package fixedpoint

import "math/bits"

// Log2 is log2(n) with so many fractional bits, rounded down. n is at least 1.
func Log2(n uint64, fractionalBits int) uint64 {
	whole := uint64(bits.Len64(n) - 1)
	x := n << (63 - whole) // [1, 2) with 63 fractional bits
	out := whole
	for range fractionalBits {
		high, _ := bits.Mul64(x, x) // [1, 4) with 62
		out <<= 1
		if high>>63 != 0 {
			out |= 1
			x = high
		} else {
			x = high << 1
		}
	}
	return out
}
